/**
 * What the cache sees of origins and peers: clients, calls, listeners, failures and options.
 *
 * <p>A call and its listener are confined to the event loop on which it was started. All other
 * types are safe from any thread.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.edge.client;
