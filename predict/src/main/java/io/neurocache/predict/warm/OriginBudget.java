package io.neurocache.predict.warm;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.warm.OriginStats.Load;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the prefetch budget, queue, track records and statistics for one origin.
 *
 * <p>The budget works like an account whose balance is measured in requests. Every request that the
 * origin would have received without prefetching adds 1 plus the budget fraction, for example 1.25
 * for a budget of 25%. Every request that the origin actually receives subtracts 1. A prefetch may
 * start only if the balance is at least 1, which makes the budget a hard limit.
 *
 * <p>A second balance counts response bytes in the same way. A prefetch must also leave the
 * combined {@link FetchCost} of both balances non-negative, so that small misses cannot pay for
 * large refreshes. Unspent requests can therefore pay for bytes, but never the reverse, because a
 * single large download would otherwise buy thousands of extra requests.
 */
final class OriginBudget {
    private static final double RECENT_SECONDS = 86_400;

    /**
     * The balance is capped at the recently earned budget or at this value, whichever is larger.
     * This floor on the cap lets a low-traffic site save enough credit to refill its cache after a
     * purge.
     */
    private static final double MIN_SAVINGS = 100;

    /**
     * The number of distinct paths that must fail in a row before prefetching is suspended.
     * Prefetching resumes once a request to the origin succeeds. Paths are counted rather than
     * requests so that a single broken page is not mistaken for an outage.
     */
    private static final int MAX_FAILURES = 3;

    /** The weight of each new measurement in the moving average of the origin's latency. */
    private static final double SMOOTHING = .02;

    final String name;

    /** The objects whose prefetch has been approved but has not started yet. */
    final Deque<KnownObject> queue = new ArrayDeque<>(0);

    int running;

    /** The time of the most recent request that was attributed to this origin. */
    double requestedAt;

    private final Set<String> failedPaths = new HashSet<>(0);
    private final Map<TrackRecord.Group, TrackRecord> records = new HashMap<>(0);
    private double lastBudget;
    private double balance;
    private double recentBudget;
    private double byteBalance;
    private double recentByteBudget;
    private double earnedAt = Double.NEGATIVE_INFINITY;
    private double meanWait;
    private Load with = Load.NONE;
    private Load without = Load.NONE;

    OriginBudget(String name) {
        this.name = name;
    }

    TrackRecord trackRecord(TrackRecord.Group group) {
        return records.computeIfAbsent(group, TrackRecord::new);
    }

    private double meanBytes() {
        return recentBudget == 0 ? 0 : recentByteBudget / recentBudget;
    }

    /** Returns whether the budget covers the given number of further requests and bytes. */
    boolean canAfford(FetchCost cost, int requests, long bytes) {
        return balance >= requests && cost.of(balance - requests, byteBalance - bytes) >= 0;
    }

    /** Sets aside credit for requests and bytes. Negative numbers return credit to the balances. */
    void withhold(int requests, long bytes) {
        balance -= requests;
        byteBalance -= bytes;
    }

    /** Adds credit for a request that the origin would have received even without prefetching. */
    void earn(double budget, double now) {
        double decay = Math.exp((earnedAt - now) / RECENT_SECONDS);
        recentBudget = recentBudget * decay + budget;
        recentByteBudget *= decay;
        earnedAt = now;
        lastBudget = budget;
        balance = Math.min(balance + budget, Math.max(MIN_SAVINGS, recentBudget)) + 1;
        without = without.plus(0, 0, 1);
        byteBalance = Math.min(byteBalance, Math.max(MIN_SAVINGS * meanBytes(), recentByteBudget));
    }

    /** Adds credit for the response body of a request that was passed to {@link #earn}. */
    void earnBytes(long bytes) {
        recentByteBudget += lastBudget * bytes;
        byteBalance += (1 + lastBudget) * bytes;
    }

    /**
     * Deducts the credit for one request and its response body, to cancel out a call to {@link
     * #earn} that should not count.
     */
    void forfeit(long bytes) {
        byteBalance -= (1 + lastBudget) * bytes;
        balance -= 1 + lastBudget;
    }

    /** Charges the balance for a request that the origin actually received. */
    void spend() {
        balance--;
        with = with.plus(0, 0, 1);
    }

    /** Charges for a response body that the origin actually sent. */
    void spendBytes(long bytes) {
        byteBalance -= bytes;
    }

    /** Records that a client had to wait for a response from the origin. */
    void waited(double seconds) {
        succeeded();
        with = with.plus(1, seconds, 0);
        meanWait += (seconds - meanWait) * Math.max(SMOOTHING, 1.0 / with.waits());
    }

    /** Records that a client would have had to wait for the origin if there were no prefetching. */
    void wouldHaveWaited(double seconds) {
        without = without.plus(1, seconds, 0);
    }

    long waitsAvoided() {
        return without.waits() - with.waits();
    }

    double meanWait() {
        return meanWait;
    }

    void succeeded() {
        failedPaths.clear();
    }

    void failed(String key) {
        if (!isFailing()) {
            int query = key.indexOf('?');
            failedPaths.add(query < 0 ? key : key.substring(0, query));
        }
    }

    boolean isFailing() {
        return failedPaths.size() >= MAX_FAILURES;
    }

    OriginStats stats() {
        return new OriginStats(name, with, without);
    }
}
