/**
 * What happened in the last 90 days: incidents, purges, deployments, and changes of the
 * configuration and the cluster (docs/reference/events.md).
 *
 * <p>Each node writes reports of what it sees, and copies those of the others. They do not go
 * through Raft, because a cluster without a leader has the most to report. {@link
 * io.neurocache.neurod.monitoring.events.archive.EventArchive} merges the reports into entries, so
 * every node that has the same reports shows the same entries.
 */
@NullMarked
package io.neurocache.neurod.monitoring.events.archive;

import org.jspecify.annotations.NullMarked;
