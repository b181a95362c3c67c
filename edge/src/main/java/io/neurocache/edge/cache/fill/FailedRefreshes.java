package io.neurocache.edge.cache.fill;

import io.neurocache.base.Hashes;
import io.neurocache.base.LruTable;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.store.ObjectRef;

/**
 * Remembers the copies whose stale window a refresh has ended, so that the next visitor gets the
 * origin's response. Invalidating such a copy instead would make it less useful in an outage.
 * {@link Validation} decides which refreshes count.
 *
 * <p>This class is thread-safe. It takes a lock, but not for fresh hits.
 */
public final class FailedRefreshes {
    /** The heap limit. A copy that has been forgotten may be served during one more refresh. */
    private static final int MAX_BYTES = 3 << 20;

    private final SteadyClock clock;
    private final LruTable<Boolean> copies = new LruTable<>(MAX_BYTES);

    /** Creates an empty record. */
    public FailedRefreshes(SteadyClock clock) {
        this.clock = clock;
    }

    /**
     * Returns the freshness by which to judge a copy.
     *
     * @param freshness the copy's freshness after any soft purges
     */
    public Freshness afterFailedRefresh(ObjectRef copy, Freshness freshness) {
        return freshness.staleWhileRevalidateSeconds() > 0
                        && !freshness.isFresh(clock.millis())
                        && contains(copy)
                ? freshness.withoutStaleWindow()
                : freshness;
    }

    synchronized void endWindowOf(ObjectRef copy) {
        copies.put(keyOf(copy), true, 0);
    }

    private synchronized boolean contains(ObjectRef copy) {
        return copies.get(keyOf(copy)) != null;
    }

    /** Identifies a copy in a way that is not affected by its compression or by a sweep. */
    private static String keyOf(ObjectRef copy) {
        long fetchedMillis = copy.head().freshness().responseTimeMillis();
        long content = (long) copy.cacheKey().hashCode() << Integer.SIZE;
        return Long.toString(Hashes.mix(fetchedMillis) ^ (content + copy.checksum()));
    }
}
