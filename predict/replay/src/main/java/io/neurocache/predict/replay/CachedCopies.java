package io.neurocache.predict.replay;

import io.neurocache.base.ContentKind;
import io.neurocache.predict.trace.Trace;

/**
 * Tracks the age of each cached copy in a replay, and whether the origin has replaced its content.
 *
 * <p>Times are in seconds since the first request. This class is not thread-safe.
 */
final class CachedCopies {
    private final Trace trace;
    private final Lifetime lifetime;

    private final double[] fetchedAt;
    private final boolean[] outdated;

    CachedCopies(Trace trace, Lifetime lifetime) {
        this.trace = trace;
        this.lifetime = lifetime;
        this.fetchedAt = new double[trace.keys()];

        this.outdated = new boolean[trace.keys()];
    }

    void changedAtOrigin(int key) {
        outdated[key] = true;
    }

    boolean isOutdated(int key) {
        return outdated[key];
    }

    double expiresAt(int key) {
        return fetchedAt[key] + lifetime.seconds();
    }

    /** Returns whether an expired copy may be served at the given time. */
    boolean allowsStale(int key, double time) {
        return time < expiresAt(key) + lifetime.staleSeconds();
    }

    /** Fetches an object that is not cached, and returns the number of bytes transferred. */
    long fetch(int key, double now) {
        fetchedAt[key] = now;
        outdated[key] = false;
        return trace.size(key);
    }

    /**
     * Revalidates a cached copy and returns the number of bytes transferred. The origin is assumed
     * to support conditional requests for files, and for other objects only if the log contains a
     * 304 response for them.
     */
    long revalidate(int key, double now) {
        boolean hasValidator =
                ContentKind.ofPath(trace.keyName(key)) == ContentKind.FILE
                        || trace.wasRevalidated(key);
        boolean isConfirmed = hasValidator && !isOutdated(key);
        long bytes = fetch(key, now);
        return isConfirmed ? 0 : bytes;
    }
}
