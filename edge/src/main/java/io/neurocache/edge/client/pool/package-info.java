/**
 * Requests to origins (HTTP/1.1, HTTP/2) and peers (HTTP/3) over pooled connections, with failover,
 * timeouts and back-pressure in both directions.
 *
 * <p>{@link OriginPool} and {@link PeerPool} start a {@link PooledCall}. It gets an {@link
 * OriginExchange} from the {@link ConnectionPool} of its address: an HTTP/1.1 connection, or a
 * {@link SharedStream}. Origins and peers differ in their {@link Connector}, and in what their
 * calls do about a failure.
 *
 * <p>Records and enums are safe from any thread. Any other class is confined to the event loop of
 * its call or connection, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.edge.client.pool;
