package io.neurocache.neurod.monitoring.metrics;

import io.neurocache.base.Histogram;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Derives histograms for roughly the last minute from cumulative histograms. It saves a copy of
 * each histogram every ten seconds and subtracts the oldest copy from the current counts, so the
 * window slides in ten-second steps.
 */
final class LastMinute {
    private static final int PARTS = 6;
    private static final long PART_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The copies taken at the start of each ten-second interval, oldest first. */
    private final Deque<Map<Object, Histogram>> starts = new ArrayDeque<>();

    private long startNanos;

    /**
     * Starts a new interval if the current interval has ended. Call this method at least every ten
     * seconds.
     *
     * @param all copies of the cumulative histograms, keyed by name
     */
    synchronized void advance(long nowNanos, Map<Object, Histogram> all) {
        starts.forEach(start -> start.keySet().retainAll(all.keySet()));
        if (starts.isEmpty() || nowNanos - startNanos >= PART_NANOS) {
            // Keep to a fixed schedule, so that late calls do not lengthen the window.
            startNanos =
                    starts.isEmpty() ? nowNanos : nowNanos - (nowNanos - startNanos) % PART_NANOS;
            starts.addLast(new HashMap<>(all));
            if (starts.size() > PARTS) {
                starts.removeFirst();
            }
        }
    }

    synchronized Histogram of(Object name, Histogram all) {
        var earlier = starts.stream().map(start -> start.get(name)).filter(Objects::nonNull);
        return earlier.findFirst().map(all::since).orElse(all);
    }
}
