/**
 * Writes the requests to origins and peers, and checks their responses.
 *
 * <p>Records and classes without state are safe from any thread. Any other class is confined to the
 * event loop of its call.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.edge.client.message;
