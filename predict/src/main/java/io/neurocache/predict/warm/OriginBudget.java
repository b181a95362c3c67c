package io.neurocache.predict.warm;

import io.neurocache.base.Tally;
import io.neurocache.predict.warm.OriginStats.Load;
import io.neurocache.predict.warm.WarmedCache.Reason;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/**
 * The account of one origin, and its fetches.
 *
 * <p>A request that the origin would have got without warming earns 1 plus the budget. A request
 * that it does get costs 1. A fetch needs a balance of 1, which is the hard limit.
 *
 * <p>The price falls exponentially as the balance grows, which is dual descent: the balance settles
 * where fetches spend what is earned. Its scale is a share of about a day's budget, so the
 * controller works alike on small and large sites, and leaves less than a tenth unspent.
 */
final class OriginBudget {
    /** The price at a balance of 0. Such an object is used with a probability of 95 %. */
    private static final double MAX_PRICE = 3;

    /** Below this, hardly any refresh is used. The budget is a limit, not a goal. */
    private static final double MIN_PRICE = .01;

    /** The balance that divides the price by e, as a share of the recent budget. */
    private static final double SCALE = .02;

    private static final double MIN_SCALE = 1;
    private static final double RECENT_SECONDS = 86_400;

    /** The balance may reach the recent budget or this, so that quiet sites survive a purge. */
    private static final double MIN_SAVINGS = 100;

    /**
     * After failures for this many paths in a row, only a visitor's request tries the origin. One
     * broken page is no failing origin.
     */
    private static final int MAX_FAILURES = 3;

    /** The weight of a new wait in the mean. */
    private static final double SMOOTHING = .02;

    final String name;

    /** Fetches that are paid for and have not started. */
    final Deque<KnownObject> queue = new ArrayDeque<>(0);

    int running;
    private final Set<String> failedPaths = new HashSet<>(0);
    private double lastBudget;
    private double balance;
    private double recentBudget;
    private double earnedAt = Double.NEGATIVE_INFINITY;
    private double meanWait;
    private Load with = Load.NONE;
    private Load without = Load.NONE;
    private final Tally<Reason> fetches = new Tally<>(Reason.class);
    private long usedFetches;

    OriginBudget(String name) {
        this.name = name;
    }

    double price() {
        double scale = Math.max(MIN_SCALE, SCALE * recentBudget);
        return Math.clamp(MAX_PRICE * Math.exp(-balance / scale), MIN_PRICE, MAX_PRICE);
    }

    double balance() {
        return balance;
    }

    /** Takes requests from the balance, or returns them if their number is negative. */
    void withhold(int requests) {
        balance -= requests;
    }

    /** Records a request that the origin would have got without warming. */
    void earn(double budget, double now) {
        recentBudget = recentBudget * Math.exp((earnedAt - now) / RECENT_SECONDS) + budget;
        earnedAt = now;
        lastBudget = budget;
        balance = Math.min(balance + budget, Math.max(MIN_SAVINGS, recentBudget)) + 1;
        without = without.plus(0, 0, 1);
    }

    /** Takes back in advance what one request will earn. */
    void forfeit() {
        balance -= 1 + lastBudget;
    }

    /** Records a request that the origin has got. */
    void spend() {
        balance--;
        with = with.plus(0, 0, 1);
    }

    /** Records that a visitor has waited for a response of the origin. */
    void waited(double seconds) {
        succeeded();
        with = with.plus(1, seconds, 0);
        meanWait += (seconds - meanWait) * Math.max(SMOOTHING, 1.0 / with.waits());
    }

    /** Records that a visitor would have waited without warming. */
    void wouldHaveWaited(double seconds) {
        without = without.plus(1, seconds, 0);
    }

    double meanWait() {
        return meanWait;
    }

    void started(Reason reason) {
        running++;
        fetches.count(reason);
    }

    void used() {
        usedFetches++;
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
        long refreshes = fetches.of(Reason.EXPIRY);
        long pages = fetches.of(Reason.PAGE);
        long purges = fetches.of(Reason.PURGE);
        return new OriginStats(name, with, without, refreshes, pages, purges, usedFetches, price());
    }
}
