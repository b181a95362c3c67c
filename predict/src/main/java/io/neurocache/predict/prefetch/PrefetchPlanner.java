package io.neurocache.predict.prefetch;

import io.neurocache.predict.nextkey.Ranking;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Decides what to prefetch, and tracks the outcome.
 *
 * <p>Every prefetch is tracked until it is used, late (requested while it is being fetched) or
 * unused. If the share of useful ones among the last {@value PrefetchPrecision#WINDOW} falls below
 * the configured minimum, prefetching stops for {@value #PAUSE_REQUESTS} requests. Then it starts
 * again with empty statistics, because only new prefetches can show whether it has become useful.
 *
 * <p>At most {@value #MAX_TRACKED} prefetches are tracked; beyond that, the oldest counts as
 * unused.
 */
public final class PrefetchPlanner {
    /** The expected size of an object whose size is unknown. */
    public static final long UNKNOWN = -1;

    /** The expected size of an object that must not be prefetched, or would not be stored. */
    public static final long NOT_STORED = -2;

    private static final int MAX_TRACKED = 8_192;
    private static final int PAUSE_REQUESTS = 10_000;

    /** Maximum unspent allowance, in objects of mean size. */
    private static final double BURST_OBJECTS = 64;

    /** Takes the place of the probability when an object is refreshed. */
    private static final float REFRESH = Float.NaN;

    private PrefetchConfig config;
    private final PrefetchCache prefetchCache;
    private final ToLongFunction<String> expectedBytes;
    private final PrefetchPrecision prefetchPrecision = new PrefetchPrecision();

    /** The tracked prefetches, oldest first. */
    private final Map<String, Prefetch> tracked = new LinkedHashMap<>();

    private long requests;
    private double requestedBytes;
    private double allowance;
    private long resumesAt;
    private boolean isPaused;

    private long prefetches;
    private long used;
    private long late;
    private long unused;
    private long touched;
    private long overBudget;
    private long busy;
    private long pauses;
    private long refreshes;
    private double prefetchedBytes;
    private double wastedBytes;

    /** A tracked prefetch. */
    private static final class Prefetch {
        final long bytes;
        final boolean isRefresh;
        boolean hasArrived;

        Prefetch(long bytes, boolean isRefresh) {
            this.bytes = bytes;
            this.isRefresh = isRefresh;
        }

        /**
         * A request during a refresh is served from the cache, so it does not settle the outcome.
         */
        boolean endsWithRequest() {
            return hasArrived || !isRefresh;
        }
    }

    /**
     * Creates a planner.
     *
     * @param expectedBytes returns the size of a key's object, {@link #UNKNOWN} or {@link
     *     #NOT_STORED}
     */
    public PrefetchPlanner(
            PrefetchConfig config,
            PrefetchCache prefetchCache,
            ToLongFunction<String> expectedBytes) {
        this.expectedBytes = expectedBytes;
        this.config = config;
        this.prefetchCache = prefetchCache;
        this.allowance = maxAllowance();
    }

    /** Uses other limits from now on. */
    public void use(PrefetchConfig next) {
        if (!next.equals(config)) {
            config = next;
            allowance = Math.min(allowance, maxAllowance());
        }
    }

    /** Records a client's request for a key of this size. */
    public void requested(String key, long bytes) {
        requests++;
        requestedBytes += bytes;
        allowance = Math.min(allowance + config.budget() * bytes, maxAllowance());
        Prefetch prefetch = tracked.get(key);
        if (prefetch != null && prefetch.endsWithRequest()) {
            tracked.remove(key);
            // The object had to be fetched anyway; the budget is for unused prefetches.
            allowance = Math.min(allowance + prefetch.bytes, maxAllowance());
            if (prefetch.hasArrived) {
                used++;
                prefetchCache.prefetchEnded(key, PrefetchCache.End.USED);
            } else {
                late++;
                prefetchCache.prefetchEnded(key, PrefetchCache.End.LATE);
            }
            resolve(true);
        }
        if (isPaused && requests >= resumesAt) {
            isPaused = false;
            prefetchPrecision.clear();
        }
    }

    /** Prefetches or touches those of a client's likely next keys that are worth it. */
    public void decide(Ranking ranking) {
        for (int rank = 0; rank < ranking.size(); rank++) {
            consider(ranking.key(rank), ranking.probability(rank));
        }
    }

    /** Prefetches or touches a candidate if it is worth it. */
    public void consider(String key, float probability) {
        if (probability < Math.min(config.rule().floor(), config.touchFloor())) {
            return;
        }
        if (prefetchCache.holds(key)) {
            if (probability >= config.touchFloor()) {
                prefetchCache.touch(key);
                touched++;
            }
            return;
        }
        // A prefetched object that arrived but is no longer held has expired without an event.
        evicted(key);
        if (!isPaused && !tracked.containsKey(key)) {
            considerFetching(key, probability);
        }
    }

    private void considerFetching(String key, float probability) {
        long expected = expectedBytes.applyAsLong(key);
        if (expected == NOT_STORED || !prefetchCache.mayPrefetch(key)) {
            return;
        }
        double mean = meanBytes();
        long bytes = expected == UNKNOWN ? (long) mean : expected;
        if (config.rule().isWorth(probability, bytes, mean)) {
            fetch(key, bytes, probability);
        }
    }

    /**
     * Refreshes a stored object before it becomes stale, because it will be requested again.
     *
     * @return whether the fetch has started
     */
    public boolean refresh(String key, long bytes) {
        if (isPaused || tracked.containsKey(key) || !fetch(key, bytes, REFRESH)) {
            return false;
        }
        refreshes++;
        return true;
    }

    private boolean fetch(String key, long bytes, float odds) {
        if (config.budget() == 0 || bytes > allowance) {
            overBudget++;
            return false;
        }
        if (prefetchCache.isBusy()) {
            busy++;
            return false;
        }
        allowance -= bytes;
        prefetches++;
        prefetchedBytes += bytes;
        track(key, new Prefetch(bytes, Float.isNaN(odds)));
        prefetchCache.prefetchStarted(key, odds);
        prefetchCache.prefetch(key);
        return true;
    }

    private void track(String key, Prefetch prefetch) {
        if (tracked.size() == MAX_TRACKED) {
            Map.Entry<String, Prefetch> oldest = tracked.entrySet().iterator().next();
            tracked.remove(oldest.getKey());
            wasted(oldest.getKey(), oldest.getValue());
        }
        tracked.put(key, prefetch);
    }

    private void wasted(String key, Prefetch prefetch) {
        prefetchCache.prefetchEnded(key, PrefetchCache.End.UNUSED);
        unused++;
        wastedBytes += prefetch.bytes;
        resolve(false);
    }

    private double maxAllowance() {
        return config.budget() == PrefetchConfig.NO_BUDGET
                ? Double.POSITIVE_INFINITY
                : BURST_OBJECTS * meanBytes();
    }

    private double meanBytes() {
        return requests == 0 ? 0 : requestedBytes / requests;
    }

    /** Records that a prefetched object has been stored. */
    public void arrived(String key) {
        Prefetch prefetch = tracked.get(key);
        if (prefetch != null) {
            prefetch.hasArrived = true;
        }
    }

    /**
     * Records that an object was evicted or became stale. Has no effect unless it was prefetched
     * and not used yet.
     *
     * <p>During a prefetch, the object evicted under its key is the stale one that it replaces.
     */
    public void evicted(String key) {
        Prefetch prefetch = tracked.get(key);
        if (prefetch != null && prefetch.hasArrived) {
            failed(key);
        }
    }

    /** Records that a prefetch failed, or that its object could not be stored. */
    public void failed(String key) {
        Prefetch prefetch = tracked.remove(key);
        if (prefetch != null) {
            wasted(key, prefetch);
        }
    }

    /** Finds tracked prefetches that have left the cache; costs one lookup each. */
    public void checkEvictions() {
        tracked.entrySet()
                .removeIf(each -> {
                    Prefetch prefetch = each.getValue();
                    boolean hasLeft = prefetch.hasArrived && !prefetchCache.holds(each.getKey());
                    if (hasLeft) {
                        wasted(each.getKey(), prefetch);
                    }
                    return hasLeft;
                });
    }

    /** Pauses prefetching, after it was found to be harmful. */
    public void pause() {
        if (!isPaused) {
            isPaused = true;
            pauses++;
            resumesAt = requests + PAUSE_REQUESTS;
        }
    }

    private void resolve(boolean wasUseful) {
        prefetchPrecision.add(wasUseful);
        if (prefetchPrecision.isBelow(config.minPrecision())) {
            pause();
        }
    }

    public PrefetchStats stats() {
        return new PrefetchStats(
                prefetches,
                used,
                late,
                unused,
                touched,
                refreshes,
                overBudget,
                busy,
                pauses,
                prefetchedBytes,
                wastedBytes,
                prefetchPrecision.precision(),
                isPaused);
    }
}
