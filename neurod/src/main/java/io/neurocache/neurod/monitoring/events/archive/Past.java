package io.neurocache.neurod.monitoring.events.archive;

import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What the archive knows about a past period, from which the dashboard shows a moment. This is the
 * response body of {@code /admin/past}.
 *
 * @param incidents the problems that each node had during the period
 * @param downtimes the times during the period at which this node was not running
 */
public record Past(List<Incident> incidents, List<Downtime> downtimes) {
    /** The limit on incidents, beyond which the earliest ones of the period are left out. */
    private static final int MAX_INCIDENTS = 1_000;

    /** How the IDs of a node's starts and stops begin, after their kind. */
    static final String STARTED = "started-";

    static final String STOPPED = "stopped-";

    /**
     * A problem of one node.
     *
     * @param own whether the problem concerns that node itself
     * @param until when the problem ended. If the node has not reported the end, this is when its
     *     next report was due.
     * @param series the counts over time, which are unknown outside of these points
     */
    public record Incident(
            String id,
            int node,
            String severity,
            String message,
            String hint,
            boolean own,
            long since,
            long until,
            List<CountSeries.Point> series) {}

    /**
     * A period during which this node was not running.
     *
     * @param cause "new" before the first recorded start, "stopped" after a shutdown, or "killed"
     *     if the node ended without one. In that case, {@code since} is the previous start.
     */
    public record Downtime(long since, long until, String cause) {}

    static Past between(long from, long to, ReportStore store, int self, Predicate<String> isOwn) {
        List<Incident> incidents =
                store.of(EventArchive.Kind.INCIDENT.text()).reversed().stream()
                        .map(each -> incident(each, isOwn))
                        .filter(each -> each.since <= to && each.until >= from)
                        .limit(MAX_INCIDENTS)
                        .toList();
        return new Past(
                incidents,
                downtimes(store.of(EventArchive.Kind.CLUSTER.text()), self).stream()
                        .filter(each -> each.since <= to && each.until >= from)
                        .toList());
    }

    private static Incident incident(Report report, Predicate<String> isOwn) {
        Archived entry = report.entry();
        boolean isEndKnown = !entry.open() && !entry.interrupted();
        return new Incident(
                entry.id(),
                report.node(),
                entry.severity(),
                entry.text(),
                entry.note(),
                isOwn.test(entry.id()),
                entry.since(),
                entry.until() + (isEndKnown ? 0 : EventArchive.CONFIRM_MILLIS),
                report.series());
    }

    private static List<Downtime> downtimes(List<Report> reports, int self) {
        List<Downtime> all = new ArrayList<>();
        long since = 0;
        String cause = "new";
        for (Report report : reports) {
            Archived entry = report.entry();
            if (isEvent(entry, STARTED, self)) {
                all.add(new Downtime(since, entry.since(), cause));
                since = entry.since();
                cause = "killed";
            } else if (isEvent(entry, STOPPED, self)) {
                since = entry.since();
                cause = "stopped";
            }
        }
        return all;
    }

    private static boolean isEvent(Archived entry, String event, int node) {
        return entry.id().startsWith(entry.kind() + ":" + event + "n" + node + "-");
    }
}
