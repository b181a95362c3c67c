/**
 * A server of the cluster: replies to clients, replicates their writes, and coordinates the caches.
 *
 * <pre>{@code
 * try (ClusterServer server = new ClusterServer(config)) {
 *     server.start(listener, null);
 *     server.status(); // safe from any thread
 * }
 * }</pre>
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the event loop, unless it says otherwise.
 */
package io.neurocache.cluster.server;
