package io.neurocache.neurod.monitoring.health;

import io.neurocache.base.Histogram;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.OriginStats.Result;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Notices that an origin gets more requests than it can serve, and estimates how many it can serve
 * at once. An origin counts as overloaded if it gets at least twice its usual number of requests,
 * and either fails many of them or is slow and keeps getting slower. A limit would not help an
 * origin that is merely broken, and it would harm one that has slow endpoints or long polls.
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
    private record Sample(
            int active, long ended, long failed, long canceled, Histogram latencies) {}

    /**
     * The calls that have ended between two samples.
     *
     * @param growth the increase in the number of active calls
     * @param medianMillis the median latency, or NaN if no response has arrived
     */
    private record Period(
            int seconds, long ended, long failed, long canceled, int growth, double medianMillis) {
        static Period between(Sample from, Sample to, int seconds) {
            return new Period(
                    seconds,
                    to.ended - from.ended,
                    to.failed - from.failed,
                    to.canceled - from.canceled,
                    to.active - from.active,
                    to.latencies.since(from.latencies).quantileMillis(0.5));
        }

        long succeeded() {
            return ended - failed - canceled;
        }

        boolean isFailing() {
            return ended >= MANY && 3 * failed >= ended;
        }

        boolean isSlow() {
            return medianMillis >= SLOW_MILLIS || (ended >= MANY && 2 * canceled >= ended);
        }
    }

    private final Deque<Sample> window = new ArrayDeque<>();

    /** The average number of calls per second while the origin keeps up with its load. */
    private double usualCalls;

    /** The average number of those calls that are in progress at the same time. */
    private double usualWork;

    private int usualSeconds;
    private int suggestedLimit;

    /** The state in which the origin became slow, or null if it is not slow. */
    private @Nullable Slowness slowSince;

    /** The backlog of an origin, and its median latency or NaN if no response has arrived. */
    private record Slowness(int active, double medianMillis) {}

    /**
     * Takes a sample, which must happen once a second.
     *
     * @param active the number of calls to the origin that are in progress
     * @return a starting value for {@code max-requests}, or 0 if the origin is not overloaded. The
     *     value stays the same for as long as the overload lasts.
     */
    int update(OriginStats stats, int active) {
        var now =
                new Sample(
                        active,
                        stats.calls(),
                        stats.errors(),
                        stats.calls(Result.CANCELED),
                        stats.latencies());
        window.addLast(now);
        Sample then = window.getFirst();
        Period period = Period.between(then, now, Math.max(1, window.size() - 1));
        boolean isWorsening =
                trackSlowness(period.isSlow(), new Slowness(active, period.medianMillis));
        if (!isUnusuallyBusy(period, active) || !(period.isFailing() || period.isSlow())) {
            suggestedLimit = 0;
        } else if (suggestedLimit == 0 && (period.isFailing() || isWorsening)) {
            suggestedLimit = limitFor((double) period.succeeded() / period.seconds);
        }
        if (window.size() > WINDOW_SECONDS) {
            window.removeFirst();
            if (suggestedLimit == 0 && !period.isFailing() && period.growth < MANY) {
                learnUsual(then, window.getFirst());
            }
        }
        return suggestedLimit;
    }

    private boolean isUnusuallyBusy(Period period, int active) {
        double usual = usualCalls * period.seconds;
        // An origin that rejects its excess at once has few active calls, but keeps serving many.
        boolean isBusy = active >= MANY || (usualSeconds > 0 && period.succeeded() > usual);
        return isBusy && period.ended + period.growth >= 2 * usual;
    }

    /**
     * Returns whether the backlog or the latency has grown considerably since the origin became
     * slow. At an origin that has enough workers, both stop growing once slow calls start to end.
     */
    private boolean trackSlowness(boolean isSlow, Slowness now) {
        Slowness start = Objects.requireNonNullElse(slowSince, now);
        slowSince = isSlow ? start : null;
        return now.active >= start.active + start.active / 4 + MANY
                || now.medianMillis >= 2 * Math.max(start.medianMillis, SLOW_MILLIS);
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
