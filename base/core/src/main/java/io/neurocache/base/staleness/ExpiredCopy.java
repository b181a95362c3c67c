package io.neurocache.base.staleness;

/**
 * Describes a cached response that has outlived its freshness lifetime.
 *
 * @param history the object's history as of its most recent fetch
 * @param ageMillis the time since the origin last sent or confirmed this copy
 * @param lifetimeMillis the time for which the copy was fresh
 */
public record ExpiredCopy(
        ContentKind kind, ChangeHistory history, long ageMillis, long lifetimeMillis) {

    /** Returns the time since the copy expired, which is never negative. */
    long staleMillis() {
        return Math.max(0, ageMillis - lifetimeMillis);
    }
}
