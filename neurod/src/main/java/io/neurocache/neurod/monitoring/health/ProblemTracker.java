package io.neurocache.neurod.monitoring.health;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Debounces the findings of the health checks, so that the problems shown to operators do not flap.
 * A problem starts once its finding has persisted for the delay that its kind specifies. It ends
 * when the finding has been absent for {@link #RESOLVE_MILLIS}, or sooner if a check confirms that
 * it is resolved.
 *
 * <p>Updates must be made from a single thread, but {@link #problems} and {@link #find} are
 * thread-safe.
 */
final class ProblemTracker {
    /** How long a problem must be absent before it ends. */
    static final long RESOLVE_MILLIS = 10_000;

    /** The minimum interval between updates for a problem when only its count has changed. */
    static final long REPORT_MILLIS = 10_000;

    /**
     * The limit on reported problems. Once it is reached, a new problem is reported only if it is
     * the first of its kind and severity.
     */
    static final int MAX_PROBLEMS = 100;

    /** The transitions of a problem that are reported to the listener. */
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
    private volatile Map<String, Problem> problemsById = Map.of();

    /** The state of a tracked finding, which may not have been reported as a problem yet. */
    private static final class Entry {
        private Finding finding;
        private final long firstMillis;
        private final long sinceMillis;
        private long lastMillis;
        private long count;
        private VisitorEffect effect = VisitorEffect.NONE;
        private long reportedMillis;

        /**
         * The problem as it was last reported to the listener, or null if it has not been reported
         * yet.
         */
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
                    effect.errors(),
                    effect.stale(),
                    finding.message(),
                    finding.hint(),
                    finding.setting());
        }
    }

    ProblemTracker(BiConsumer<Problem, Change> listener) {
        this.listener = listener;
    }

    /** Returns the current problems, most severe first. */
    List<Problem> problems() {
        return problems;
    }

    /**
     * Returns the current problem with the given ID, or null if there is none. This also finds
     * problems that {@link #problems} omits because of {@link #MAX_PROBLEMS}.
     */
    @Nullable Problem find(String id) {
        return problemsById.get(id);
    }

    /**
     * Updates the problems with the latest findings of all checks. Call this method once a second.
     *
     * @param ended the IDs of the problems that are known to be resolved
     * @param nowMillis the current monotonic time, used to measure durations
     * @param wallMillis the current time since the epoch, used as the start time of new problems
     */
    void update(List<Finding> findings, Set<String> ended, long nowMillis, long wallMillis) {
        for (Finding finding : findings) {
            Entry entry =
                    entries.computeIfAbsent(
                            finding.id(), _ -> new Entry(finding, nowMillis, wallMillis));
            entry.finding = finding;
            entry.lastMillis = nowMillis;
            entry.count += finding.events();
            entry.effect = entry.effect.plus(finding.effect());
        }
        for (Iterator<Entry> each = entries.values().iterator(); each.hasNext(); ) {
            Entry entry = each.next();
            long absentMillis = nowMillis - entry.lastMillis;
            boolean isOver = entry.reported == null || ended.contains(entry.finding.id());
            if (isOver ? absentMillis > 0 : absentMillis >= RESOLVE_MILLIS) {
                each.remove();
                if (entry.reported != null) {
                    listener.accept(entry.problem(), Change.ENDED);
                }
            }
        }
        publish(nowMillis);
    }

    private void publish(long nowMillis) {
        List<Finding> admitted = new ArrayList<>();
        List<Problem> listed = new ArrayList<>();
        Map<String, Problem> byId = new HashMap<>();
        for (Entry entry : entries.values()) {
            boolean hasRoom = entry.reported != null || hasRoomFor(entry.finding, admitted);
            if (hasRoom) {
                admitted.add(entry.finding);
            }
            if (nowMillis - entry.firstMillis >= entry.finding.kind().toleratedMillis) {
                Problem problem = entry.problem();
                byId.put(problem.id(), problem);
                if (hasRoom) {
                    report(entry, nowMillis);
                    listed.add(problem);
                }
            }
        }
        listed.sort(WORST_FIRST);
        problemsById = byId;
        problems = List.copyOf(listed);
    }

    private static boolean hasRoomFor(Finding finding, List<Finding> admitted) {
        return admitted.size() < MAX_PROBLEMS
                || admitted.stream()
                        .filter(each -> each.kind() == finding.kind())
                        .noneMatch(each -> each.severity() == finding.severity());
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
