package io.neurocache.neurod.monitoring.events.archive;

import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Merges the nodes' reports into archive entries, so that an incident appears only once even if
 * several nodes report it.
 */
final class Entries {
    /**
     * Two reports with the same ID are merged into one entry if they are at most this far apart.
     */
    static final long SLACK_MILLIS = 10_000;

    /**
     * How long an open report may go unconfirmed before its node is assumed to be gone and the
     * report is treated as ended.
     */
    static final long STALE_MILLIS = 90_000;

    /**
     * Error responses that begin up to this long before an origin failure are still attributed to
     * that failure. {@link #AFTER_MILLIS} is the corresponding limit for errors that start or end
     * later than the failure.
     */
    private static final long BEFORE_MILLIS = 5_000;

    private static final long AFTER_MILLIS = 45_000;

    private Entries() {}

    /**
     * Merges reports of a single kind into entries. The reports must be sorted oldest first, and
     * the entries are returned in the same order.
     */
    static List<Archived> merge(List<Report> reports, long nowMillis) {
        List<Archived> entries = new ArrayList<>();
        Map<String, Integer> latest = new HashMap<>();
        for (Report report : reports) {
            Archived next = report.entry();
            if (next.open() && nowMillis - next.until() >= STALE_MILLIS) {
                next = next.cutShort();
            }
            Integer place = latest.get(next.id());
            if (place != null && reaches(entries.get(place), next.since() - SLACK_MILLIS)) {
                entries.set(place, union(entries.get(place), next));
            } else {
                latest.put(next.id(), entries.size());
                entries.add(next);
            }
        }
        return withoutExplainedErrors(entries);
    }

    static boolean reaches(Archived entry, long millis) {
        return entry.open() || entry.until() >= millis;
    }

    /**
     * Combines two entries into one that spans both. The result keeps the first entry's text,
     * because the last seconds of an outage are rarely representative. The later entry's text is
     * used only if that entry is more severe, or is equally severe and dates from the first few
     * seconds of the incident.
     */
    static Archived union(Archived first, Archived later) {
        boolean isReplaced =
                first.severity().equals(later.severity())
                        ? later.until() - first.since() <= BEFORE_MILLIS
                        : later.severity().equals("error");
        Archived worst = isReplaced ? later : first;
        return new Archived(
                first.id(),
                first.kind(),
                first.since(),
                Math.max(first.until(), later.until()),
                first.open() || later.open(),
                worst.severity(),
                worst.text(),
                worst.note(),
                first.count() + later.count(),
                first.errors() + later.errors(),
                Stream.concat(first.nodes().stream(), later.nodes().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                (later.until() >= first.until() ? later : first).interrupted());
    }

    /**
     * Leaves out the errors sent to clients if an origin failure has counted them, so that an
     * outage appears as one incident instead of two.
     */
    private static List<Archived> withoutExplainedErrors(List<Archived> entries) {
        List<Archived> origins =
                entries.stream()
                        .filter(each ->
                                each.id().startsWith("origin-failing:") && each.errors() > 0)
                        .toList();
        return entries.stream()
                .filter(each ->
                        !each.id().equals("visitor-errors")
                                || origins.stream().noneMatch(origin -> isCause(origin, each)))
                .toList();
    }

    private static boolean isCause(Archived origin, Archived other) {
        return other.since() >= origin.since() - BEFORE_MILLIS
                && other.since() <= origin.since() + AFTER_MILLIS
                && reaches(origin, other.since())
                && reaches(origin, other.until() - AFTER_MILLIS);
    }
}
