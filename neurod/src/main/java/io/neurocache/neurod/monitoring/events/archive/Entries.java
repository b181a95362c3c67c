package io.neurocache.neurod.monitoring.events.archive;

import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Merges the reports of all nodes into one entry for each thing that happened. */
final class Entries {
    /** Reports with the same id are about the same thing unless they are further apart. */
    static final long SLACK_MILLIS = 10_000;

    /** An open report that was not confirmed for this long is of a node that is gone. */
    static final long STALE_MILLIS = 90_000;

    /** How long before and after the failure of an origin the errors of visitors belong to it. */
    private static final long BEFORE_MILLIS = 5_000;

    private static final long AFTER_MILLIS = 45_000;

    private Entries() {}

    /** Returns the entries for the reports of one kind. Both have the oldest first. */
    static List<Archived> merge(List<Report> reports, long nowMillis) {
        List<Archived> entries = new ArrayList<>();
        Map<String, Integer> latest = new HashMap<>();
        for (Report report : reports) {
            Archived next = report.entry();
            if (next.open() && nowMillis - next.until() >= STALE_MILLIS) {
                next = next.ended(next.until());
            }
            Integer place = latest.get(next.id());
            if (place != null && reaches(entries.get(place), next.since() - SLACK_MILLIS)) {
                entries.set(place, union(entries.get(place), next));
            } else {
                latest.put(next.id(), entries.size());
                entries.add(next);
            }
        }
        return withErrorsAtTheirCause(entries);
    }

    static boolean reaches(Archived entry, long millis) {
        return entry.open() || entry.until() >= millis;
    }

    /**
     * Returns an entry that spans two. It has the text of the first, unless the later one is more
     * severe or follows at once: the last seconds of an outage say little about it.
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
                        .toList());
    }

    /** One outage is one incident, although it is two problems. */
    private static List<Archived> withErrorsAtTheirCause(List<Archived> entries) {
        List<Archived> kept = new ArrayList<>();
        int cause = -1;
        for (Archived entry : entries) {
            if (entry.id().startsWith("origin-failing:")) {
                Archived before = kept.isEmpty() ? null : kept.getLast();
                if (before != null && isCause(entry, before)) {
                    entry = entry.withCounts(entry.count(), kept.removeLast().errors());
                }
                cause = kept.size();
            } else if (cause >= 0 && isCause(kept.get(cause), entry)) {
                Archived origin = kept.get(cause);
                kept.set(
                        cause, origin.withCounts(origin.count(), origin.errors() + entry.errors()));
                continue;
            }
            kept.add(entry);
        }
        return kept;
    }

    private static boolean isCause(Archived origin, Archived other) {
        return other.id().equals("visitor-errors")
                && other.since() >= origin.since() - BEFORE_MILLIS
                && other.since() <= origin.since() + AFTER_MILLIS
                && reaches(origin, other.since())
                && reaches(origin, other.until() - AFTER_MILLIS);
    }
}
