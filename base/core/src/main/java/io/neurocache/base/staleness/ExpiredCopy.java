package io.neurocache.base.staleness;

import java.time.Duration;

/**
 * Describes a cached response that has outlived its freshness lifetime.
 *
 * @param history the object's history as of its most recent fetch
 * @param ageMillis the time since the origin last sent or confirmed this copy
 * @param lifetimeMillis the time for which the copy was fresh
 */
public record ExpiredCopy(
        ContentKind kind, ChangeHistory history, long ageMillis, long lifetimeMillis) {

    /**
     * The maximum age at which pages and data may be served stale on a site that uses an
     * application preset. See {@link #mayHaveExpiredTokens}.
     */
    public static final Duration MAX_APPLICATION_AGE = Duration.ofHours(10);

    /**
     * Returns whether any tokens that an application has put into this copy may have expired.
     * WordPress, for example, accepts a form's nonce for only 12 to 24 hours.
     */
    public boolean mayHaveExpiredTokens() {
        return kind != ContentKind.FILE && ageMillis > MAX_APPLICATION_AGE.toMillis();
    }

    /** Returns whether the copy expired too long ago to be served, however rarely it changes. */
    public boolean isTooStale() {
        return staleMillis() > StaleRule.MAX_STALE_MILLIS;
    }

    /** Returns the time since the copy expired, which is never negative. */
    long staleMillis() {
        return Math.max(0, ageMillis - lifetimeMillis);
    }
}
