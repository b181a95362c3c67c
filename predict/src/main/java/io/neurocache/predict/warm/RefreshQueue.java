package io.neurocache.predict.warm;

import io.neurocache.predict.warm.RefreshResult.Ending;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The URLs of one origin that are due for a refresh, with the highest rank first. This class
 * decides when the next refresh may start, so that the origin's visitors come first and its {@link
 * DailyAllowance} holds.
 */
final class RefreshQueue {
    /** The least that a refresh costs, which also limits the number of requests in a day. */
    static final double MIN_COST_SECONDS = .5;

    /** How long no refresh starts after a visitor's miss. */
    static final double GIVE_WAY_SECONDS = 1;

    /** The longest delay that misses can cause, so that a busy site is still warmed slowly. */
    private static final double MAX_GIVE_WAY_SECONDS = 10;

    /** A render of at most this length holds up no visitor for long, so it needs no rest. */
    private static final double FAST_SECONDS = 1;

    /** A render that takes longer than this shows that the origin is struggling. */
    private static final double SLOW_SECONDS = 10;

    /** The number of failures in a row that are blamed on single URLs instead of the origin. */
    private static final int TOLERATED_FAILURES = 2;

    /**
     * The number of URLs that may be gone, or discarded by a purge, before a short pause. Both
     * often happen many times in a row, but a firewall's answers can look the same.
     */
    private static final int TOLERATED_LOSSES = 20;

    private static final double MIN_BACKOFF_SECONDS = 60;
    private static final double MAX_BACKOFF_SECONDS = 3_600;

    /**
     * The longest pause after responses with status 200 that the cache has rejected. They may be a
     * firewall's challenges, but also pages whose title or layout has changed.
     */
    private static final double MAX_REJECTION_BACKOFF_SECONDS = 300;

    /** The number of refreshes over which their cost is averaged. */
    private static final int RECENT_REFRESHES = 8;

    final DailyAllowance allowance = new DailyAllowance();

    private final NavigableSet<KnownUrl> due =
            new TreeSet<>(Comparator.comparingInt(url -> url.rank));

    private @Nullable KnownUrl running;

    /** The earliest start of the next refresh, unless visitors delay it. */
    private double restUntil = Double.NEGATIVE_INFINITY;

    private double missedAt = Double.NEGATIVE_INFINITY;

    /** When the misses that delay the next refresh began to do so. */
    private double givingWaySince = Double.NEGATIVE_INFINITY;

    private int failures;
    private int losses;
    private double lastSeconds = Double.POSITIVE_INFINITY;
    private double costSeconds = MIN_COST_SECONDS;

    private int nextRank;
    private boolean hasWarmPages;

    /**
     * Forgets all ranks, so that the URLs can be {@linkplain #addToRanking added} in a new order.
     */
    void clearRanking() {
        due.clear();
        nextRank = 0;
        hasWarmPages = false;
    }

    /** Gives a URL the rank below all others. */
    void addToRanking(KnownUrl url) {
        url.rank = nextRank++;
        hasWarmPages |= url.isKeptWarm;
    }

    /** Returns whether the origin has no ranked URL, and nothing about it has to be remembered. */
    boolean isUnused(double now) {
        return nextRank == 0 && running == null && allowance.spent(now) == 0;
    }

    void add(KnownUrl url) {
        due.add(url);
    }

    KnownUrl first() {
        return due.getFirst();
    }

    void removeFirst() {
        due.removeFirst();
    }

    /** Returns whether a URL is waiting for its refresh or is being refreshed. */
    boolean holds(KnownUrl url) {
        return due.contains(url) || url.equals(running);
    }

    /**
     * Returns whether the allowance covers a URL's refresh beyond the reserve for the URLs that
     * rank higher. Every further edit will expire all of those. The reserve grows with the square
     * root of the rank, so that it lasts the best ten pages for about twenty edits, and the best
     * thousand for two.
     *
     * <p>A single popular file with a short lifetime could use up any allowance. Where pages are
     * kept warm, other URLs therefore leave half of it alone.
     */
    boolean canAfford(KnownUrl url, double allowedSeconds, double now) {
        double reserve = Math.sqrt(url.rank * costSeconds * allowedSeconds / 2);
        if (hasWarmPages && !url.isKeptWarm) {
            reserve = Math.max(reserve, allowedSeconds / 2);
        }
        return allowance.spent(now) + nextCost(now) + reserve <= allowedSeconds;
    }

    /** Returns what the next refresh may cost. The average alone is too low after a restart. */
    private double nextCost(double now) {
        return Math.max(costSeconds, allowance.lastCost(now));
    }

    /** Returns when the next refresh may start, or infinity if that depends on something else. */
    double nextStart(double allowedSeconds, double now) {
        if (running != null || due.isEmpty() || allowedSeconds == 0) {
            return Double.POSITIVE_INFINITY;
        }
        if (!canAfford(first(), allowedSeconds, now)) {
            return allowance.nextRelease();
        }
        double afterVisitors =
                Math.min(missedAt + GIVE_WAY_SECONDS, givingWaySince + MAX_GIVE_WAY_SECONDS);
        return Math.max(restUntil, afterVisitors);
    }

    /** Delays the next refresh, because a visitor is waiting for the origin. */
    void giveWay(double now) {
        if (now >= missedAt + GIVE_WAY_SECONDS) {
            givingWaySince = now;
        }
        missedAt = now;
    }

    void restUntil(double time) {
        restUntil = Math.max(restUntil, time);
    }

    /**
     * Records the start of a refresh.
     *
     * @return whether a new deposit has been made, which must be saved before the refresh starts
     */
    boolean started(KnownUrl url, double newDeposit, double now) {
        running = url;
        boolean isNeeded = allowance.deposit() < nextCost(now);
        if (isNeeded) {
            allowance.setDeposit(nextCost(now) + newDeposit);
        }
        return isNeeded;
    }

    /** Takes the deposit back, unless a running refresh still needs it. */
    void stop(double now) {
        allowance.setDeposit(running == null ? 0 : nextCost(now));
    }

    boolean isRefreshing(String key) {
        return running != null && running.key.equals(key);
    }

    /**
     * Pays for the running refresh, and returns its URL.
     *
     * @param purgedAt the time of the latest purge
     * @param nodes the number of nodes that send refreshes to the origin
     */
    KnownUrl ended(RefreshResult result, double purgedAt, int nodes, double now) {
        KnownUrl url = Objects.requireNonNull(running);
        running = null;
        if (result.ending() == Ending.NOT_NEEDED) {
            return url;
        }
        double cost = Math.max(MIN_COST_SECONDS, result.tookSeconds());
        allowance.spend(cost, now);
        costSeconds += (cost - costSeconds) / RECENT_REFRESHES;

        // This rest leaves even a single worker to the visitors for half of the time. A single slow
        // render says little, so the faster of the last two counts.
        double seconds = Math.min(result.tookSeconds(), lastSeconds);
        lastSeconds = result.tookSeconds();
        if (seconds > FAST_SECONDS) {
            restUntil(now + (2 * nodes - 1) * Math.min(seconds, SLOW_SECONDS));
        }
        givingWaySince = now;
        if (seconds > SLOW_SECONDS) {
            backOff(MAX_BACKOFF_SECONDS, now);
        } else if (result.lifetimeSeconds() > 0) {
            failures = 0;
            losses = 0;
        } else if (result.ending() != Ending.GONE && !url.wasDiscarded(result, purgedAt)) {
            backOff(
                    result.ending() == Ending.ANSWERED
                            ? MAX_REJECTION_BACKOFF_SECONDS
                            : MAX_BACKOFF_SECONDS,
                    now);
        } else if (++losses % TOLERATED_LOSSES == 0) {
            pause(now);
        }
        return url;
    }

    /** Starts no refresh for a minute. */
    void pause(double now) {
        restUntil(now + MIN_BACKOFF_SECONDS);
    }

    private void backOff(double maxSeconds, double now) {
        failures++;
        if (failures > TOLERATED_FAILURES) {
            double seconds = Math.scalb(MIN_BACKOFF_SECONDS, failures - TOLERATED_FAILURES - 1);
            restUntil(now + Math.min(seconds, maxSeconds));
        }
    }
}
