package io.neurocache.neurod.prediction;

import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.edge.model.insight.Mechanism;
import io.neurocache.predict.warm.Response;
import io.neurocache.predict.warm.Response.Source;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.predict.warm.WarmedCache.State;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/**
 * Starts the prefetches that the warmers ask for, and brings their results back from the event
 * loops. This class is confined to the prediction thread.
 */
final class Prefetches {
    /**
     * The number of concurrent fetches for clients above which prefetching is suspended, so that it
     * does not compete with clients for the origins' capacity.
     */
    private static final int BUSY_FILLS = 32;

    private static final double NANOS = 1e9;
    private static final double MILLIS = 1e3;

    private final EdgeCore edge;
    private final LongSupplier clock;
    private final PredictionListener listener;

    /**
     * The completed prefetches that have yet to be reported. This queue is the only state that
     * event loops modify, and it holds at most one entry per outstanding prefetch.
     */
    private final Queue<Fetched> ended = new ConcurrentLinkedQueue<>();

    private int running;

    /** Receives the result of a prefetch on the prediction thread. */
    @FunctionalInterface
    interface Callback {
        /** Reports the result, the same in the warmers' terms, and the end time in seconds. */
        void fetched(CacheRefresher.Result result, Response response, double time);
    }

    /** What a warmer wants to have fetched, and the chance of a visit that it has forecast. */
    record Prefetch(String key, long variant, Reason reason, double chance) {}

    /** A completed prefetch with its start and end times. */
    private record Fetched(
            Callback callback, CacheRefresher.Result result, long startNanos, long nanos) {}

    /**
     * Creates an instance without running prefetches.
     *
     * @param clock a monotonic clock in nanoseconds, which any thread can read
     */
    Prefetches(EdgeCore edge, LongSupplier clock, PredictionListener listener) {
        this.edge = edge;
        this.clock = clock;
        this.listener = listener;
    }

    /**
     * Starts a prefetch.
     *
     * @param whenEnded runs on an event loop once the result is ready for {@link #endUntil}
     */
    void start(Prefetch prefetch, Callback callback, Runnable whenEnded) {
        running++;
        listener.prefetchStarted(prefetch.key, prefetch.reason, prefetch.chance);
        long start = clock.getAsLong();
        edge.refresher()
                .refresh(
                        prefetch.key,
                        prefetch.variant,
                        mechanism(prefetch.reason),
                        result -> {
                            ended.add(new Fetched(callback, result, start, clock.getAsLong()));
                            whenEnded.run();
                        });
    }

    /**
     * Reports the prefetches that had completed by the given time, so that the warmers receive all
     * events in chronological order.
     */
    void endUntil(long nanos) {
        while (!ended.isEmpty() && ended.element().nanos - nanos <= 0) {
            Fetched fetch = ended.remove();
            running--;
            Response response =
                    new Response(
                            sourceOf(fetch.result.source()),
                            fetch.result.freshMillis() / MILLIS,
                            fetch.result.lifetimeMillis() / MILLIS,
                            fetch.result.staleMillis() / MILLIS,
                            (fetch.nanos - fetch.startNanos) / NANOS,
                            fetch.result.variant());
            fetch.callback.fetched(fetch.result, response, fetch.nanos / NANOS);
        }
    }

    boolean isAnyRunning() {
        return running > 0;
    }

    /** Returns whether so many clients are waiting for origins that no prefetch should start. */
    boolean isNodeBusy() {
        return edge.activeFills() - running > BUSY_FILLS;
    }

    /** Counts the waits that prefetches have avoided, or have caused if the number is negative. */
    void avoided(Reason reason, long waits) {
        edge.counters().mechanisms.avoided(mechanism(reason), waits);
    }

    private static Mechanism mechanism(Reason reason) {
        return switch (reason) {
            case EXPIRY -> Mechanism.REFRESH;
            case PAGE -> Mechanism.PAGE_FILES;
            case PURGE -> Mechanism.REFILL;
        };
    }

    static Source sourceOf(Outcome outcome) {
        return switch (outcome) {
            case HIT -> Source.CACHE;
            case STALE -> Source.STALE;
            case PEER -> Source.PEER;
            case MISS, REVALIDATED -> Source.ORIGIN;
            case PASS, ERROR, LOCAL, TO_PEER, OPERATOR -> Source.UNCACHEABLE;
        };
    }

    static State stateOf(CacheRefresher.State state) {
        return switch (state) {
            case FRESH -> State.FRESH;
            case STALE -> State.STALE;

            case ABSENT -> State.ABSENT;
            case FORBIDDEN -> State.FORBIDDEN;
        };
    }
}
