/**
 * What clients and servers of a cluster exchange: requests and replies, each a JSON object.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.cluster.protocol;
