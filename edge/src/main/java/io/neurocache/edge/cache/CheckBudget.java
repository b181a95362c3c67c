package io.neurocache.edge.cache;

import io.neurocache.edge.model.config.Route;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the extra requests that the {@link Auditor} sends to one site's origins to check cached
 * responses. Each cache hit adds one credit to a balance. A routine check starts only once enough
 * credit has accumulated, so a site with little traffic gets no extra requests. Investigating a
 * difference may overdraw the balance, which postpones the next routine check.
 *
 * <p>This class is thread-safe.
 */
final class CheckBudget {
    private static final long HITS_PER_CHECK = 1_000;
    private static final long HITS_PER_REQUEST = 100;
    private static final long MAX_BALANCE = 2 * HITS_PER_CHECK;

    /** The credit for a forwarded request. Four forwarded requests pay for one extra request. */
    private static final long HITS_PER_FORWARDED = HITS_PER_REQUEST / 4;

    private static final long OVERDRAFT_REQUESTS = 100;

    /**
     * The larger overdraft for an observed site, whose operator is waiting for the first results.
     */
    private static final long OBSERVED_OVERDRAFT_REQUESTS = 500;

    private static final int MAX_BURST = 30;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private static final int MAX_COMPARISON_BURST = 60;
    private static final Duration COMPARISON_INTERVAL = Duration.ofMillis(500);

    /** The maximum number of requests in flight. Further requests wait for their turn. */
    private static final int MAX_RUNNING = 4;

    private final AtomicLong balance = new AtomicLong();

    /**
     * The earliest time for the next routine check, which hits can read without taking the lock.
     */
    private volatile long nextCheckNanos;

    // Guarded by this. The overdraft limits the length of the queue.
    private final Pace pace;
    private final Pace comparisons;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    CheckBudget(long nowNanos) {
        pace = new Pace(MAX_BURST, CHECK_INTERVAL, nowNanos);
        comparisons = new Pace(MAX_COMPARISON_BURST, COMPARISON_INTERVAL, nowNanos);
        nextCheckNanos = nowNanos;
    }

    void earnHits(long hits) {
        if (balance.get() < MAX_BALANCE) {
            balance.addAndGet(hits);
        }
    }

    void earnForwarded() {
        earnHits(HITS_PER_FORWARDED);
    }

    /**
     * Returns whether a response that bypassed the cache may be compared. Comparisons are
     * rate-limited because they take CPU time even if they need no extra request.
     */
    synchronized boolean tryCompare(long nowNanos) {
        return comparisons.tryTake(nowNanos);
    }

    boolean isCheckDue(long nowNanos) {
        return balance.get() >= HITS_PER_CHECK && nowNanos - nextCheckNanos >= 0;
    }

    /** Pays for a routine check if one is due. The check's request is paid for separately. */
    synchronized boolean tryStartCheck(long nowNanos) {
        if (!isCheckDue(nowNanos)) {
            return false;
        }
        balance.addAndGet(HITS_PER_REQUEST - HITS_PER_CHECK);
        pace.take(nowNanos);
        nextCheckNanos = nowNanos + pace.delayNanos(nowNanos);
        return true;
    }

    /**
     * Pays for a request and starts it as soon as there is room, or returns false if the budget is
     * exhausted.
     *
     * @param send schedules the request, which must eventually call {@link #ended}
     */
    synchronized boolean trySend(Route route, Runnable send) {
        if (!tryPay(route)) {
            return false;
        }
        waiting.add(send);
        startNext();
        return true;
    }

    /**
     * Pays for a request that the caller sends itself, or returns false if the budget is exhausted.
     */
    synchronized boolean tryPay(Route route) {
        long overdraft = route.isObserved() ? OBSERVED_OVERDRAFT_REQUESTS : OVERDRAFT_REQUESTS;
        if (balance.get() <= -overdraft * HITS_PER_REQUEST || waiting.size() >= overdraft) {
            return false;
        }
        balance.addAndGet(-HITS_PER_REQUEST);
        return true;
    }

    synchronized void ended() {
        running--;
        startNext();
    }

    private void startNext() {
        if (running < MAX_RUNNING && !waiting.isEmpty()) {
            running++;
            waiting.remove().run();
        }
    }
}
