package io.neurocache.predict.replay;

import io.neurocache.base.staleness.ChangeHistory;
import io.neurocache.base.staleness.ContentKind;
import io.neurocache.base.staleness.ExpiredCopy;
import io.neurocache.base.staleness.Revalidation;
import io.neurocache.base.staleness.StaleRule;
import io.neurocache.predict.trace.Trace;
import java.util.List;

/**
 * Tracks the age of each cached copy in a replay, and whether the origin has replaced its content.
 * The whole trace is treated as one route, with the same {@link StaleRule} that a node uses.
 *
 * <p>Times are in seconds since the first request. This class is not thread-safe.
 */
final class CachedCopies {
    private final Trace trace;
    private final Lifetime lifetime;
    private final StaleRule rule = new StaleRule();
    private final double[] fetchedAt;
    private final boolean[] outdated;

    /** Each key's encoded {@link ChangeHistory}. */
    private final long[] histories;

    CachedCopies(Trace trace, Lifetime lifetime) {
        this.trace = trace;
        this.lifetime = lifetime;
        this.fetchedAt = new double[trace.keys()];
        this.histories = new long[trace.keys()];
        this.outdated = new boolean[trace.keys()];
    }

    void changedAtOrigin(int key) {
        outdated[key] = true;
    }

    boolean isOutdated(int key) {
        return outdated[key];
    }

    boolean keepsChanging(int key) {
        return new ChangeHistory(histories[key]).keepsChanging();
    }

    double expiresAt(int key) {
        return fetchedAt[key] + lifetime.seconds();
    }

    /** Returns whether an expired copy may be served to a client at the given time. */
    boolean allowsStale(int key, long client, double time) {
        return switch (lifetime.staleness()) {
            case Staleness.Fixed(long seconds) -> time < expiresAt(key) + seconds;
            case Staleness.Auto(double tolerance, boolean hasPreset) -> {
                ExpiredCopy copy = copyAt(key, time);
                yield !(hasPreset && copy.mayHaveExpiredTokens())
                        && rule.allows(copy, client, tolerance);
            }
        };
    }

    /** Fetches an object that is not cached, and returns the number of bytes transferred. */
    long fetch(int key, double now) {
        store(key, ChangeHistory.NONE, now);
        return trace.size(key);
    }

    /**
     * Revalidates a cached copy and returns the number of bytes transferred. The origin is assumed
     * to support conditional requests for files, and for other objects only if the log contains a
     * 304 response for them.
     *
     * @param staleResponses the number of times that the copy was served after its expiry
     * @param clients the client that requested the copy, or an empty list for a prefetch
     */
    long revalidate(int key, double now, int staleResponses, List<Long> clients) {
        ExpiredCopy old = copyAt(key, now);
        boolean changed = isOutdated(key);
        if (lifetime.staleness() instanceof Staleness.Auto auto && now >= expiresAt(key)) {
            rule.refetched(
                    new Revalidation(old, changed, staleResponses, clients),
                    /* hasWaited= */ false,
                    auto.tolerance());
        }
        store(key, old.history().after(old.ageMillis(), changed), now);
        boolean hasValidator = old.kind() == ContentKind.FILE || trace.wasRevalidated(key);
        return hasValidator && !changed ? 0 : trace.size(key);
    }

    private void store(int key, ChangeHistory history, double now) {
        histories[key] = history.bits();
        fetchedAt[key] = now;
        outdated[key] = false;
    }

    private ExpiredCopy copyAt(int key, double time) {
        return new ExpiredCopy(
                ContentKind.ofPath(trace.keyName(key)),
                new ChangeHistory(histories[key]),
                Math.round(1_000 * (time - fetchedAt[key])),
                Math.round(1_000 * lifetime.seconds()));
    }
}
