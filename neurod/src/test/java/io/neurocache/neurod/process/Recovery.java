package io.neurocache.neurod.process;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures how long a cluster takes to recover from faults. This class is thread-safe.
 *
 * <p>An outage lasts from the start of a fault until the first acknowledgement of a write that was
 * sent after it. (An earlier write may have been acknowledged by a node that has failed since.) If
 * a leader was elected during an outage, the time from its start to that election is the time
 * without a leader.
 */
final class Recovery {
    private static final long NONE = Long.MIN_VALUE;

    private final List<Outage> outages = new ArrayList<>();
    private String fault = "";
    private long since = NONE;
    private long doneNanos = NONE;

    private record Outage(String fault, long startNanos, long endNanos) {}

    /** Records a fault that has taken effect, with its kind and start time. */
    synchronized void begin(String what, long beganNanos) {
        fault = what;
        since = beganNanos;
        doneNanos = System.nanoTime();
    }

    /** Records an acknowledged write. */
    synchronized void acknowledged(long calledNanos, long nowNanos) {
        if (since != NONE && calledNanos - doneNanos >= 0) {
            outages.add(new Outage(fault, since, nowNanos));
            since = NONE;
        }
    }

    /** Whether a write was acknowledged since the last fault. */
    synchronized boolean isOver() {
        return since == NONE;
    }

    /** Returns the lengths of the outages for each kind of fault and for all, one per line. */
    synchronized String outages() {
        return percentiles(outages);
    }

    /**
     * Returns the times without a leader in the same form.
     *
     * @param electionNanos when nodes became leader, by {@link System#nanoTime}
     */
    synchronized String timesWithoutLeader(List<Long> electionNanos) {
        List<Outage> leaderless = new ArrayList<>();
        for (Outage outage : outages) {
            long start = outage.startNanos();
            electionNanos.stream()
                    .mapToLong(elected -> elected - start)
                    .filter(after -> after >= 0 && after <= outage.endNanos() - start)
                    .max()
                    .ifPresent(after ->
                            leaderless.add(new Outage(outage.fault(), start, start + after)));
        }
        return percentiles(leaderless);
    }

    private static String percentiles(List<Outage> outages) {
        Map<String, List<Outage>> byFault = new TreeMap<>();
        for (Outage outage : outages) {
            byFault.computeIfAbsent(outage.fault(), _ -> new ArrayList<>()).add(outage);
        }
        StringBuilder lines = new StringBuilder();
        byFault.forEach((what, some) -> append(lines, what, some));
        append(lines, "all", outages);
        return lines.toString();
    }

    private static void append(StringBuilder lines, String what, List<Outage> outages) {
        if (!outages.isEmpty()) {
            List<Long> millis =
                    outages.stream()
                            .map(outage -> (outage.endNanos() - outage.startNanos()) / 1_000_000)
                            .sorted()
                            .toList();
            lines.append("\n  after ").append(what).append(": p50 ");
            lines.append(millis.get((millis.size() - 1) / 2)).append(", p99 ");
            lines.append(millis.get((millis.size() * 99 + 99) / 100 - 1));
            lines.append(" ms of ").append(millis.size());
        }
    }
}
