/**
 * Sends requests to origins (over HTTP/1.1 and HTTP/2) and to peers (over HTTP/3 or HTTP/1.1) on
 * pooled connections, with failover, timeouts and backpressure in both directions.
 *
 * <h2>Ownership</h2>
 *
 * <p>The classes form five tiers. A class may use its own tier and the tiers below it, but never a
 * higher tier.
 *
 * <ol>
 *   <li>The <b>clients</b>, {@link OriginPool} and {@link PeerPool}, are the public entry points.
 *       They own the pools and the state of each server ({@link Origins}, {@link PeerTracker}), and
 *       they create a call for each request.
 *   <li>A <b>call</b> ({@link PooledCall}) owns one transfer. It decides which server receives the
 *       request and whether a failed attempt is retried. Each attempt uses exactly one pool. A
 *       {@link HealthCheck} is a call that the node makes on its own behalf. {@link
 *       PeerConnections} holds the state that the calls to peers share.
 *   <li>A <b>pool</b> ({@link ConnectionPool}) owns the connections from one event loop to one
 *       server. It decides which transfer uses which connection, and when. These decisions are
 *       implemented as pure functions in {@link PoolPolicy}. A {@link RequestLimit} applies the
 *       same queue to all of an origin's pools together.
 *   <li>A <b>connection</b> ({@link OriginConnection}, {@link SharedConnection}) owns a socket and
 *       its streams, and implements one protocol. Connections are opened by a {@link Connector}.
 *   <li>A <b>transfer</b> ({@link Transfer}) owns the request's buffers and the listener. While it
 *       has a connection, it is paired with an {@link OriginExchange}, and body data flows between
 *       the two without passing through the pool.
 * </ol>
 *
 * <p>Commands travel down the tiers as ordinary method calls. Events travel up, and only to the
 * owner: a connection reports to its {@link ConnectionOwner}, and the outcome of an attempt is
 * reported to the {@link Transfer.Owner}. Pools and connections only borrow a transfer. They can
 * fail an attempt but cannot start a new one, and they are unaware of failover and server health.
 *
 * <p>Events are delivered synchronously, and an owner may issue a command from within its callback.
 * For example, closing a connection frees capacity in the pool, which starts the next waiting
 * transfer. Every class must therefore update its own state before it reports an event.
 *
 * <h2>Threads</h2>
 *
 * <p>Records and enums are immutable. Unless documented otherwise, every other class is confined to
 * the event loop of its call or connection.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.edge.client.pool;
