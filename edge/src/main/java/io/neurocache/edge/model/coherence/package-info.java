/**
 * Keeps the edges of a cluster from serving purged objects: purges, the table of the active ones,
 * the lease that an edge needs to serve from its cache, and the catalog of uploads.
 *
 * <p>Only decisions, without clocks, threads or sockets, so that a simulator can run them.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.model.coherence;
