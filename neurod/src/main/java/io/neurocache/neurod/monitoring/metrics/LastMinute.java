package io.neurocache.neurod.monitoring.metrics;

import io.neurocache.base.Histogram;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Limits histograms to the last minute. Keeps a copy of each every ten seconds, so that old
 * durations leave step by step.
 */
final class LastMinute {
    private static final int PARTS = 6;
    private static final long PART_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The histograms at the start of each part, the oldest first. */
    private final Deque<Map<Object, Histogram>> starts = new ArrayDeque<>();

    private long startNanos;

    /**
     * Starts a new part if the last one is complete. To be called every second.
     *
     * @param all copies of the histograms since the start, by name
     */
    synchronized void advance(long nowNanos, Map<Object, Histogram> all) {
        starts.forEach(start -> start.keySet().retainAll(all.keySet()));
        if (starts.isEmpty() || nowNanos - startNanos >= PART_NANOS) {
            startNanos = nowNanos;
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
