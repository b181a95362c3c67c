package io.neurocache.predict.warm;

import io.neurocache.base.LruTable;
import io.neurocache.predict.warm.Response.Source;
import io.neurocache.predict.warm.WarmedCache.Reason;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link Warmer} knows of one object: when it expires, and when it would expire if it had
 * never been warmed. Comparing the two for each request yields the waits that were saved, and the
 * requests that were extra.
 *
 * <p>It follows one variant. Only that is refreshed, and only its hits can earn. The requests that
 * earn, hits or {@linkplain #forwarded forwarded} ones, are at least a freshness lifetime apart. No
 * response is fresh for two of them, so a cache without warming sends at least as many to the
 * origin. A forwarded request that comes sooner is extra, and earns nothing.
 */
final class KnownObject {
    /** This object, and its entries in the table and among the timers. */
    private static final int BYTES = 288;

    private static final double SMOOTHING = .25;

    /** An object counts as at most this many times as slow or fast as its origin. */
    private static final double MAX_SLOWNESS = 4;

    /** A difference between waits that means nothing. */
    private static final double JITTER_SECONDS = .01;

    final String key;
    final long hash;

    /** Orders equal timers. */
    final long number;

    final OriginBudget origin;
    long variant;
    double lifetime;
    double expires = Double.NEGATIVE_INFINITY;

    /** The time of its timer; infinite without one. */
    double timer = Double.POSITIVE_INFINITY;

    /** What the timer is for; null if it only ends a reserve. */
    @Nullable Reason due;

    @Nullable Fetch fetch;
    @Nullable PageFiles files;

    /** The number of fetches since the last request. */
    int unusedFetches;

    /** Whether it is being fetched because a player has requested the segments before it. */
    boolean isNextSegment;

    private final long firstClient;
    private boolean isShared;
    private double wait;

    /** The last part of its lifetime, in which a request starts a validation. */
    private double stale;

    /** The freshness lifetime that visitors get. An origin may send prefetches another one. */
    private double coldLifetime;

    /** When a request has earned that may have renewed it. The next response shows whether. */
    private double forwardedAt = Double.NEGATIVE_INFINITY;

    /**
     * Whether it would become stale at {@link #coldExpires} without warming, or at the same time.
     */
    private boolean isWarmed;

    /**
     * Whether it has left the cache. Without warming, one node would then ask the origin and the
     * others would copy from it, so only the node whose fetch reaches the origin may earn.
     */
    private boolean isLost;

    /**
     * Whether this node has paid for the response. All nodes may have it, and only one may earn.
     */
    private boolean isPaid;

    /** When a visitor or a playlist last asked for it. */
    double requestedAt;

    private double coldExpires;
    private boolean hasReserve;

    /** A segment has no reserve, which would tie up a request for each that is played. */
    private boolean needsReserve = true;

    /** Whether it counts as warmed even if its fetch finds it in the cache. */
    private boolean wasWarmed;

    /** A fetch that is paid for. */
    record Fetch(Reason reason, double worth, double start) {}

    KnownObject(Request first, OriginBudget origin, long hash, long number, boolean isShared) {
        this.isShared = isShared;
        this.key = first.key();
        this.firstClient = first.client();
        this.origin = origin;
        this.hash = hash;
        this.number = number;
    }

    int bytes() {
        return BYTES + LruTable.bytesOf(key) + (files == null ? 0 : files.bytes());
    }

    /** Returns whether several clients have requested it. */
    boolean isShared() {
        return isShared;
    }

    /** Returns whether warming has changed when it expires. */
    boolean isWarmed() {
        return isWarmed;
    }

    /** Returns the seconds that a miss takes. */
    double waitSeconds() {
        return wait > 0 ? wait : origin.meanWait();
    }

    /** Returns how much more waiting time a miss costs than the mean one of its origin. */
    double slowness() {
        double ratio = (waitSeconds() + JITTER_SECONDS) / (origin.meanWait() + JITTER_SECONDS);
        return Math.clamp(ratio, 1 / MAX_SLOWNESS, MAX_SLOWNESS);
    }

    /** Returns from when a request for it is forwarded. */
    double staleAt() {
        return expires - stale;
    }

    /** Accounts for a request to the origin for any of its variants, other than its fetch. */
    void forwarded(double sentAt, boolean isCacheable, double budget, double now) {
        boolean isStale = sentAt >= staleAt() - Warmer.TOLERANCE_SECONDS;
        if (isWarmed && isStale && sentAt < coldExpires) {
            origin.spend();
        } else if (isCacheable) {
            origin.earn(budget, now);
            origin.spend();
            isWarmed &= !isStale;
            forwardedAt = sentAt;
            reserve(now);
        }
    }

    /** Accounts for the response to a visitor. */
    void served(long client, Response response, double budget, double now) {
        isShared |= client != firstClient;
        if (response.source() == Source.ORIGIN) {
            origin.waited(response.waitedSeconds());
        }
        if (response.variant() != variant) {
            if (!prefers(response, now)) {
                waitedAnyway(response);
                return;
            }
            follow(response.variant(), now);
        }
        if (response.lifetimeSeconds() == 0) {
            // Without a lifetime, nothing shows when it would expire.
            abandon(now);
        }
        double arrival = now - response.waitedSeconds();
        boolean hadExpired = arrival >= expires;
        update(response, now);
        if (isWarmed && isFromWarming(response.source())) {
            compare(response, arrival, budget, now);
        } else if (isWarmed
                && response.source() == Source.ORIGIN
                && hadExpired
                && arrival < coldExpires) {
            // Without warming, it would have been a hit.
            measure(response.waitedSeconds());
        } else {
            isWarmed = false;
            coldLifetime = lifetime - stale;
            waitedAnyway(response);
            if (response.source() == Source.ORIGIN) {
                measure(response.waitedSeconds());
            }
        }
        isLost &= fetch != null;
        unusedFetches = 0;
        reserve(now);
    }

    /** Returns whether a visitor has got what a fetch has stored, or has joined the fetch. */
    private boolean isFromWarming(Source source) {
        return switch (source) {
            case CACHE, STALE -> true;
            case ORIGIN -> fetch != null;
            case PEER -> fetch != null && !isLost;
            case UNCACHEABLE -> false;
        };
    }

    /** Takes over the times of the response that is stored now. */
    private void update(Response response, double now) {
        double until = now + response.freshSeconds();
        boolean isNew = Math.abs(until - expires) > Warmer.TOLERANCE_SECONDS;
        boolean isForwarded = forwardedAt > Double.NEGATIVE_INFINITY;
        isPaid = response.source() == Source.ORIGIN || (isNew ? isForwarded : isPaid);
        if (isForwarded && isNew) {
            if (isWarmed && forwardedAt < coldExpires) {
                // The request may have asked for a younger response than the warmed one.
                origin.forfeit();
            }
            coldExpires = Math.max(coldExpires, forwardedAt + lifetime - stale);
        }
        forwardedAt = Double.NEGATIVE_INFINITY;
        lifetime = response.lifetimeSeconds();
        stale = response.staleSeconds();
        expires = until;
    }

    /** Returns whether to follow the variant of a response instead. */
    private boolean prefers(Response other, double now) {
        boolean isWanted = isWarmed && lifetime > 0 && unusedFetches <= 1;
        return fetch == null && (expires <= now || (!isWanted && other.lifetimeSeconds() > 0));
    }

    private void follow(long other, double now) {
        abandon(now);
        variant = other;
        forwardedAt = Double.NEGATIVE_INFINITY;
    }

    private void waitedAnyway(Response response) {
        if (response.source() == Source.ORIGIN) {
            origin.wouldHaveWaited(response.waitedSeconds());
        }
    }

    /**
     * Ends the comparison. The miss that a reserve is for will look like any other, so it pays now.
     */
    void abandon(double now) {
        reserve(now);
        if (hasReserve) {
            origin.forfeit();
        }
        isWarmed = false;
        reserve(now);
    }

    private void compare(Response response, double arrival, double budget, double now) {
        if (arrival >= coldExpires + stale) {
            origin.wouldHaveWaited(Math.max(response.waitedSeconds(), waitSeconds()));
        } else {
            waitedAnyway(response);
        }
        // A stale response has saved no request: its validation is forwarded.
        if (arrival >= coldExpires && response.source() != Source.STALE) {
            if (isPaid) {
                origin.earn(budget, now);
            }
            // One stored response earns at most once, and so do requests that would share a miss.
            double seconds = Math.max(Math.max(coldLifetime, lifetime - stale), waitSeconds());
            coldExpires = Math.max(arrival + seconds, Math.max(staleAt(), now));
        }
        if (unusedFetches > 0) {
            origin.used();
        }
    }

    private void measure(double waited) {
        wait = waitSeconds() + (waited - waitSeconds()) * SMOOTHING;
    }

    /** Returns whether the balance of its origin pays for a fetch. */
    boolean isAffordable() {
        return origin.balance() + (hasReserve ? 1 : 0) >= 1;
    }

    /** Returns its fetch, which it must have. */
    Fetch fetch() {
        return Objects.requireNonNull(fetch, "no fetch");
    }

    /** Pays for a fetch. */
    void startFetch(Reason reason, double worth, double now) {
        wasWarmed = isWarmed;
        needsReserve = !isNextSegment;
        warm();
        fetch = new Fetch(reason, worth, now);
        unusedFetches++;
        origin.withhold(1);
        reserve(now);
    }

    /** Records that another node's warmer has requested it. */
    void fetchedByPeer() {
        if (!isLost) {
            warm();
            wasWarmed = true;
        }
    }

    /** Records that its expiry is about to change because of warming. */
    private void warm() {
        if (!isWarmed) {
            isWarmed = true;
            coldExpires = staleAt();
        }
    }

    /** Accounts for the end of its fetch. */
    void endFetch(Response response, double now) {
        Objects.requireNonNull(fetch, "no fetch");
        fetch = null;
        isNextSegment = false;
        origin.withhold(-1);
        Source source = response.source();
        if (source == Source.ORIGIN || source == Source.UNCACHEABLE) {
            origin.spend();
            measure(response.waitedSeconds());
        } else if (source == Source.CACHE) {
            isWarmed &= wasWarmed;
        }
        isWarmed &= !isLost || source == Source.ORIGIN;
        if (response.freshSeconds() > 0) {
            if (response.variant() != variant) {
                follow(response.variant(), now);
            }
            update(response, now);
        } else {
            lifetime = response.lifetimeSeconds();
        }
        reserve(now);
    }

    /** Records that it has left the cache, as it would have without warming. */
    void lost(double now) {
        expires = Math.min(expires, now);
        isWarmed = false;
        isLost = true;
        reserve(now);
    }

    /**
     * Withholds a request from the balance while the object would expire later without warming. A
     * miss in between is an extra request, and nothing can reject it.
     */
    void reserve(double now) {
        double freshUntil = (fetch == null ? expires : fetch.start + lifetime) - stale;
        boolean isNeeded = isWarmed && needsReserve && coldExpires > Math.max(freshUntil, now);
        if (isNeeded != hasReserve) {
            hasReserve = isNeeded;
            origin.withhold(isNeeded ? 1 : -1);
        }
    }

    /** Returns when its reserve ends; infinite without one. */
    double reserveEnd() {
        return hasReserve ? coldExpires : Double.POSITIVE_INFINITY;
    }
}
