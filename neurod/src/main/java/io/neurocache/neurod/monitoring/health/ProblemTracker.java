package io.neurocache.neurod.monitoring.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns what checks find into problems that do not flap: a problem starts when it was found for as
 * long as its kind is tolerated, and ends when it was not found for {@link #CALM_MILLIS}, or when a
 * check knows that it is over.
 *
 * <p>Updates are confined to one thread. {@link #problems} is safe from any thread.
 */
final class ProblemTracker {
    /** How long a problem must be absent before it ends. */
    static final long CALM_MILLIS = 10_000;

    /** How often a problem that only counts on is reported. */
    static final long REPORT_MILLIS = 10_000;

    /** Beyond this number, a problem is only tracked if it is the first of its kind. */
    static final int MAX_PROBLEMS = 100;

    enum Change {
        STARTED,
        CHANGED,
        ENDED
    }

    private static final Comparator<Problem> WORST_FIRST =
            Comparator.comparing(Problem::severity).thenComparingLong(Problem::sinceMillis);

    private final BiConsumer<Problem, Change> listener;
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private volatile List<Problem> problems = List.of();

    /** A problem that was found, whether or not it has started. */
    private static final class Entry {
        private Finding finding;
        private final long firstMillis;
        private final long sinceMillis;
        private long lastMillis;
        private long count;
        private long reportedMillis;

        /** As last reported; null before the problem starts. */
        private @Nullable Problem reported;

        Entry(Finding finding, long nowMillis, long sinceMillis) {
            this.sinceMillis = sinceMillis;
            this.finding = finding;
            this.firstMillis = nowMillis;
        }

        Problem problem() {
            return new Problem(
                    finding.id(),
                    finding.severity(),
                    finding.subject(),
                    sinceMillis,
                    Math.max(1, count),
                    finding.message(),
                    finding.hint());
        }
    }

    ProblemTracker(BiConsumer<Problem, Change> listener) {
        this.listener = listener;
    }

    /** Returns the current problems, the worst first. */
    List<Problem> problems() {
        return problems;
    }

    /**
     * Uses what all checks have found now. To be called every second.
     *
     * @param ended the ids of problems that are over for sure
     * @param nowMillis a monotonic time, for durations
     * @param wallMillis the time since 1970, which operators see as the start of a new problem
     */
    void update(List<Finding> findings, Set<String> ended, long nowMillis, long wallMillis) {
        for (Finding finding : findings) {
            Entry entry = entries.get(finding.id());
            if (entry == null && hasRoomFor(finding)) {
                entry = new Entry(finding, nowMillis, wallMillis);
                entries.put(finding.id(), entry);
            }
            if (entry != null) {
                entry.finding = finding;
                entry.lastMillis = nowMillis;
                entry.count += finding.events();
            }
        }
        List<Problem> current = new ArrayList<>();
        for (Iterator<Entry> each = entries.values().iterator(); each.hasNext(); ) {
            Entry entry = each.next();
            long absentMillis = nowMillis - entry.lastMillis;
            boolean isOver = entry.reported == null || ended.contains(entry.finding.id());
            if (isOver ? absentMillis > 0 : absentMillis >= CALM_MILLIS) {
                each.remove();
                if (entry.reported != null) {
                    listener.accept(entry.problem(), Change.ENDED);
                }
            } else if (entry.reported != null
                    || nowMillis - entry.firstMillis >= entry.finding.kind().toleratedMillis) {
                report(entry, nowMillis);
                current.add(entry.problem());
            }
        }
        current.sort(WORST_FIRST);
        problems = List.copyOf(current);
    }

    private boolean hasRoomFor(Finding finding) {
        return entries.size() < MAX_PROBLEMS
                || entries.values().stream()
                        .noneMatch(each -> each.finding.kind() == finding.kind());
    }

    private void report(Entry entry, long nowMillis) {
        Problem last = entry.reported;
        Problem now = entry.problem();
        boolean mayCount = nowMillis - entry.reportedMillis >= REPORT_MILLIS;
        if (last == null || !now.looksLike(last) || (mayCount && now.count() != last.count())) {
            entry.reported = now;
            entry.reportedMillis = nowMillis;
            listener.accept(now, last == null ? Change.STARTED : Change.CHANGED);
        }
    }
}
