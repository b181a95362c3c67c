package io.neurocache.neurod.monitoring.metrics;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a node collects all of its metrics for the event stream and the history. Collecting
 * them every second would account for most of a quiet node's CPU use. Requests for {@code /metrics}
 * and {@code /metrics.json} always get current values, regardless of this schedule.
 *
 * <p>This class is not thread-safe.
 */
final class CollectionSchedule {
    /** How closely the metrics are being followed. */
    enum Demand {
        /** A client is reading the event stream of this node or of a peer. */
        WATCHED,
        /** The node has peers to report to, or has recently been active. */
        NORMAL,
        /** The node is idle and has no peers. */
        IDLE
    }

    private static final long NORMAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(5);

    /**
     * The collection interval for an idle node whose background values have changed. It is shorter
     * than the ten seconds between calls to {@link #isDue}, so that a slightly early call does not
     * postpone the collection.
     */
    private static final long BACKGROUND_NANOS = TimeUnit.SECONDS.toNanos(5);

    private List<?> lastUrgent = List.of();
    private List<?> lastBackground = List.of();
    private long collectedNanos;

    /**
     * Returns whether the caller must collect the metrics now, and if so, starts a new interval.
     *
     * @param urgent the values whose changes must be reported immediately
     * @param background the values whose changes must be reported within ten seconds
     */
    boolean isDue(Demand demand, List<?> urgent, List<?> background, long nowNanos) {
        long interval =
                switch (demand) {
                    case WATCHED -> 0;
                    case NORMAL -> NORMAL_NANOS;
                    case IDLE -> background.equals(lastBackground) ? IDLE_NANOS : BACKGROUND_NANOS;
                };
        if (urgent.equals(lastUrgent) && nowNanos - collectedNanos < interval) {
            return false;
        }
        lastUrgent = urgent;
        lastBackground = background;
        collectedNanos = nowNanos;
        return true;
    }
}
