/**
 * Types that keep the nodes in a cluster from serving purged content. They include the table of
 * active purges, the catalog of uploaded objects, and the lease, which is a node's time-limited
 * permission to serve from its cache.
 *
 * <p>This package does not use clocks, threads or sockets, so its logic can run in a simulation.
 *
 * <p>Classes in this package are thread-safe unless documented otherwise.
 */
package io.neurocache.edge.model.coherence;
