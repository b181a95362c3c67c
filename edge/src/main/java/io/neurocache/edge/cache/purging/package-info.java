/**
 * Expires and purges responses without an operator asking. {@link WritePurges} reacts to writes,
 * {@link VanishedFiles} to style sheets and scripts that have been deleted, and {@link Poller} to
 * deployments and other changes that did not pass through the node. {@link Invalidator} submits
 * their purges to the cluster.
 *
 * <p>These four classes are thread-safe.
 */
package io.neurocache.edge.cache.purging;
