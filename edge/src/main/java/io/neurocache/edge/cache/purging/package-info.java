/**
 * Expires and purges responses without an operator asking. {@link WritePurges} reacts to writes,
 * {@link BuildWatcher} to deployments and {@link ContentWatcher} to changes that did not pass
 * through the node. {@link Invalidator} submits their purges to the cluster.
 *
 * <p>These four classes are thread-safe.
 */
package io.neurocache.edge.cache.purging;
