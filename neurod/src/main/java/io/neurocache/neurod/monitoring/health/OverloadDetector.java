package io.neurocache.neurod.monitoring.health;

import io.neurocache.base.Histogram;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.OriginStats.Result;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Notices that an origin gets more requests than it can serve, and estimates how many it can serve
 * at once. An origin counts as overloaded if it struggles while it gets at least twice its usual
 * number of requests. Struggling alone is not enough, because a limit does not help an origin that
 * is broken, and it harms one that holds long polls.
 *
 * <p>The result is only advice for the operator. An instance is confined to the health checks'
 * thread.
 */
final class OverloadDetector {
    private static final int WINDOW_SECONDS = 10;

    /** The time over which the usual traffic is averaged. */
    private static final int USUAL_SECONDS = 300;

    private static final int SLOW_MILLIS = 2_000;

    /** The number of requests below which an origin is never considered overloaded. */
    private static final int MANY = 20;

    private static final int MIN_LIMIT = 4;
    private static final int MAX_LIMIT = 100;

    /**
     * The suggestion for an origin that has been overloaded for as long as it has been observed.
     */
    private static final int DEFAULT_LIMIT = 10;

    /** The totals of an origin's calls at one moment. */
    private record Sample(int active, long ended, long failed, Histogram latencies) {}

    private final Deque<Sample> window = new ArrayDeque<>();

    /** The average number of calls per second while the origin is not struggling. */
    private double usualCalls;

    /** The average of the time that those calls took, in seconds per second. */
    private double usualWork;

    private int usualSeconds;
    private int suggestedLimit;

    /**
     * Takes a sample, which must happen once a second.
     *
     * @param active the number of calls to the origin that are in progress
     * @return a starting value for {@code max-requests}, or 0 if the origin is not overloaded. The
     *     value stays the same for as long as the overload lasts.
     */
    int update(OriginStats stats, int active) {
        long failed = stats.errors() + stats.calls(Result.CANCELED);
        var now = new Sample(active, stats.calls(), failed, stats.latencies());
        window.addLast(now);
        Sample then = window.getFirst();
        long ended = now.ended - then.ended;
        long succeeded = ended - (now.failed - then.failed);
        int growth = active - then.active;
        Histogram latencies = now.latencies.since(then.latencies);
        boolean isFailing = ended >= MANY && 3 * succeeded <= 2 * ended;
        boolean isSlow = latencies.quantileMillis(0.5) >= SLOW_MILLIS;

        int seconds = Math.max(1, window.size() - 1);
        // An origin that rejects its excess at once has few active calls, but keeps serving many.
        boolean isBusy = active >= MANY || (usualSeconds > 0 && succeeded > usualCalls * seconds);
        boolean isInDemand = ended + growth >= 2 * usualCalls * seconds;
        if (!isBusy || !(isFailing || isSlow)) {
            suggestedLimit = 0;
        } else if (suggestedLimit == 0 && isInDemand && (isFailing || growth >= MANY)) {
            suggestedLimit = limitFor((double) succeeded / seconds);
        }
        if (window.size() > WINDOW_SECONDS) {
            window.removeFirst();
            if (suggestedLimit == 0 && !isFailing && growth < MANY) {
                learnUsual(then, window.getFirst());
            }
        }
        return suggestedLimit;
    }

    /** Learns from the oldest second, which is the least likely to be the start of a flood. */
    private void learnUsual(Sample from, Sample to) {
        usualSeconds = Math.min(usualSeconds + 1, USUAL_SECONDS);
        double work = (to.latencies.totalNanos() - from.latencies.totalNanos()) / 1e9;
        usualCalls += (to.ended - from.ended - usualCalls) / usualSeconds;
        usualWork += (work - usualWork) / usualSeconds;
    }

    /**
     * Estimates the origin's workers by Little's law, from its throughput under overload and its
     * usual latency. The result is doubled, because scrapers request slower pages than visitors do.
     */
    private int limitFor(double callsPerSecond) {
        if (usualCalls == 0) {
            return DEFAULT_LIMIT;
        }
        double workers = callsPerSecond * usualWork / usualCalls;
        return Math.clamp(Math.round(2 * workers), MIN_LIMIT, MAX_LIMIT);
    }
}
