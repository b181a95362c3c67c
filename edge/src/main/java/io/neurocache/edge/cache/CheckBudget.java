package io.neurocache.edge.cache;

import io.neurocache.edge.cache.audit.Network;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.insight.CacheObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the extra requests that the {@link Auditor} sends to one site's origins to check cached
 * responses.
 *
 * <p>One routine check is allowed per thousand hits, so a site with little traffic gets no extra
 * requests. All requests also share a rate limit, which is lower while the origin's prefetch budget
 * is exhausted. If a check finds a difference, it starts an <i>investigation</i>, which requests
 * the page several more times to find the cause. An investigation may exceed the rate in a burst,
 * which postpones the next routine check. Pages that take more requests to check are therefore
 * checked less often.
 *
 * <p>A site in observe mode is not rate-limited, because its operator is waiting for results.
 * Instead, it has an <i>allowance</i> of requests, which is replenished as its responses are
 * compared. This class is thread-safe.
 */
final class CheckBudget {
    private static final long HITS_PER_CHECK = 1_000;
    private static final Duration REQUEST_INTERVAL = Duration.ofSeconds(10);

    /**
     * The interval between requests while the origin's budget is exhausted. Checks slow down
     * instead of stopping, because only misses replenish that budget, and a fully cached site would
     * otherwise never be checked.
     */
    private static final Duration EXHAUSTED_INTERVAL = Duration.ofMinutes(1);

    // The burst limits, expressed as the time that the requests would take at the normal rate. They
    // apply to starting a routine check, starting a follow-up check, and continuing a check,
    // respectively.
    private static final Duration ROUTINE_BACKLOG = Duration.ofMinutes(5);
    private static final Duration FOLLOW_UP_BACKLOG = Duration.ofMinutes(60);
    private static final Duration MAX_BACKLOG = Duration.ofMinutes(75);

    /** The burst limit for checks that must not delay the routine ones. */
    private static final Duration SPARE_BACKLOG = Duration.ofSeconds(30);

    private static final Duration COMPARISON_INTERVAL = Duration.ofMillis(500);
    private static final Duration COMPARISON_BACKLOG = Duration.ofSeconds(30);

    private static final int OBSERVED_REQUESTS = 2_500;
    private static final double REQUESTS_PER_OBSERVED_RESPONSE = 0.25;

    /**
     * The number of requests that one network may take from an observed site's allowance. It is
     * less than half of the total, because a client may have both an IPv4 and an IPv6 address. It
     * is enough for an operator testing from a single address to find about a hundred personalized
     * pages.
     */
    private static final int OBSERVED_REQUESTS_PER_NETWORK = 1_000;

    /**
     * The minimum allowance needed to start an investigation. Without a minimum, each newly earned
     * request would start an investigation that cannot finish.
     */
    private static final int OBSERVED_RESERVE = 20;

    /**
     * The number of requests that are paid for in advance when an investigation starts on an
     * observed site. Otherwise, a burst of investigations could use up the allowance before any of
     * them finishes.
     */
    private static final int PREPAID_REQUESTS = 9;

    /** The maximum number of requests in flight. Further requests wait for their turn. */
    private static final int MAX_RUNNING = 4;

    private static final int MAX_WAITING = 500;

    private final CacheObserver origins;
    private final FairPace requests;
    private final FairPace comparisons;
    private final AtomicLong hits = new AtomicLong();
    private volatile @Nullable Network lastChecked;

    // Guarded by this.
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private int running;
    private double observedRequests = OBSERVED_REQUESTS;
    private final double[] spentByNetwork = new double[FairPace.SLOTS];

    /** A request that may start once fewer than {@code maxRunning} requests are in flight. */
    private record Waiting(Runnable send, int maxRunning) {}

    CheckBudget(SteadyClock clock, CacheObserver origins) {
        this.origins = origins;
        this.requests = new FairPace(clock);
        this.comparisons = new FairPace(clock);
    }

    void earnHits(long count) {
        if (hits.get() < 2 * HITS_PER_CHECK) {
            hits.addAndGet(count);
        }
    }

    void earnObserved(Network network) {
        addToAllowance(network, REQUESTS_PER_OBSERVED_RESPONSE);
    }

    /**
     * Pays in advance for a typical investigation on an observed site, and returns the number of
     * requests that are paid for. The caller returns the unused ones with {@link #addToAllowance}.
     */
    int prepay(Network network) {
        addToAllowance(network, -PREPAID_REQUESTS);
        return PREPAID_REQUESTS;
    }

    /** Adds requests to an observed site's allowance, or deducts them if the count is negative. */
    synchronized void addToAllowance(Network network, double count) {
        int slot = FairPace.slotOf(network);
        spentByNetwork[slot] = Math.max(0, spentByNetwork[slot] - count);
        observedRequests = Math.min(OBSERVED_REQUESTS, observedRequests + count);
    }

    /**
     * Returns whether a response that bypassed the cache may be compared. Comparisons are
     * rate-limited because they take CPU time even if they need no extra request.
     */
    boolean tryCompare(Network network) {
        boolean isAllowed = comparisons.isBelow(COMPARISON_BACKLOG, network);
        if (isAllowed) {
            comparisons.add(COMPARISON_INTERVAL, network);
        }
        return isAllowed;
    }

    /**
     * Returns whether a hit may get a routine check. The network that was checked last has to wait
     * for twice as many hits, so that it cannot monopolize the checks by timing its requests.
     */
    boolean isCheckDue(Network network) {
        return hits.get() >= (network.equals(lastChecked) ? 2 : 1) * HITS_PER_CHECK
                && allowsRoutineRequest(network);
    }

    /**
     * Returns whether enough of the budget is left to start investigating a response that a visitor
     * has received from the origin. Each of the investigation's requests must still be paid for.
     */
    boolean allowsInvestigation(Route route, Network network) {
        return route.isObserved()
                ? allowanceOf(network) >= OBSERVED_RESERVE
                : allowsRoutineRequest(network);
    }

    private synchronized double allowanceOf(Network network) {
        return Math.min(
                observedRequests,
                OBSERVED_REQUESTS_PER_NETWORK - spentByNetwork[FairPace.slotOf(network)]);
    }

    private boolean allowsRoutineRequest(Network network) {
        return requests.isBelow(ROUTINE_BACKLOG, network);
    }

    /** Returns whether the other checks have left part of the rate unused. */
    boolean hasSpareRequest(Network network) {
        return requests.isBelow(SPARE_BACKLOG, network);
    }

    boolean allowsFollowUp(Network network) {
        return requests.isBelow(FOLLOW_UP_BACKLOG, network);
    }

    /**
     * Charges a follow-up check to the network that caused it, so that a client cannot exhaust the
     * rate limit by provoking mismatches.
     */
    void chargeFollowUp(Route route, Network cause) {
        requests.addToShare(intervalOf(route), cause);
    }

    private Duration intervalOf(Route route) {
        return REQUEST_INTERVAL;
    }

    /**
     * Returns whether a routine check is due and, if so, deducts it from the hit count. The check's
     * requests must still be charged with {@link #tryPay}.
     */
    synchronized boolean tryStartCheck(Network network) {
        if (!isCheckDue(network)) {
            return false;
        }
        hits.addAndGet(-HITS_PER_CHECK);
        lastChecked = network;
        return true;
    }

    /**
     * Starts a request that has been paid for, as soon as few enough requests are in flight.
     * Returns false if too many requests are already waiting.
     *
     * @param isLimited whether the origin has {@code max-requests}, in which case the request waits
     *     until no other request is in flight
     * @param send schedules the request, which must eventually call {@link #ended}
     */
    synchronized boolean trySend(boolean isLimited, Runnable send) {
        if (waiting.size() >= MAX_WAITING) {
            return false;
        }
        waiting.add(new Waiting(send, isLimited ? 1 : MAX_RUNNING));
        startNext();
        return true;
    }

    /** Pays for a request, or returns false if the budget is exhausted. */
    synchronized boolean tryPay(Route route, Network network) {
        if (route.isObserved() ? allowanceOf(network) < 1 : !requests.isBelow(MAX_BACKLOG)) {
            return false;
        }
        if (route.isObserved()) {
            addToAllowance(network, -1);
        } else {
            requests.add(intervalOf(route), network);
        }
        return true;
    }

    synchronized void ended() {
        running--;
        startNext();
    }

    private void startNext() {
        while (!waiting.isEmpty() && running < waiting.element().maxRunning()) {
            running++;
            waiting.remove().send().run();
        }
    }
}
