/**
 * Keeps a 90-day history of incidents, purges, deployments, configuration changes and cluster
 * changes. See docs/reference/monitoring.md#events for the API.
 *
 * <p>Each node writes reports about what it observes, and copies the reports of the other nodes.
 * Reports are not replicated through Raft, because incidents must be recorded even when the cluster
 * has no leader. {@link io.neurocache.neurod.monitoring.events.archive.EventArchive} merges the
 * reports into entries deterministically, so nodes that have the same reports show the same
 * entries.
 */
@NullMarked
package io.neurocache.neurod.monitoring.events.archive;

import org.jspecify.annotations.NullMarked;
