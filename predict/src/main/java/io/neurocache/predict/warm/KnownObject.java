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
 * <p>It follows one variant. Only that is refreshed, and only its hits can earn. Requests that earn
 * are at least a lifetime apart for each variant. A cache without warming misses at the first
 * chance after each lifetime, so it has at least as many misses, whatever clients send.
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

    private final long firstClient;
    private boolean isShared;
    private double wait;

    /** When the origin last responded. Requests that arrived before then were collapsed. */
    private double respondedAt = Double.NEGATIVE_INFINITY;

    /** The same for all other variants. */
    private double othersRespondedAt = Double.NEGATIVE_INFINITY;

    /** Whether it would expire at {@link #coldExpires} without warming, or at the same time. */
    private boolean isWarmed;

    /**
     * Whether it has left the cache. Without warming, one node would then ask the origin and the
     * others would copy from it, so only the node whose fetch reaches the origin may earn.
     */
    private boolean isLost;

    private double coldExpires;
    private boolean hasReserve;

    /** A fetch that is paid for. */
    static final class Fetch {
        final Reason reason;
        final double worth;
        private final double start;
        private boolean wasWarmed;
        private boolean hasVisitorWaited;

        private Fetch(Reason reason, double worth, double start) {
            this.reason = reason;
            this.worth = worth;
            this.start = start;
        }
    }

    KnownObject(Request first, OriginBudget origin, long hash, long number) {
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

    /** Accounts for the response to a visitor. */
    void served(long client, Response response, double budget, double now) {
        isShared |= client != firstClient;
        if (response.variant() != variant) {
            if (!prefers(response, now)) {
                servedOther(response, budget, now);
                return;
            }
            follow(response.variant(), now);
        }
        lifetime = response.lifetimeSeconds();
        if (lifetime == 0) {
            // Without a lifetime, nothing shows when it would expire.
            abandon(now);
        }
        Source source = response.source();
        // A request that joins a refresh gets what that gets from a peer.
        if (source == Source.CACHE
                || source == Source.ORIGIN
                || source == Source.COLLAPSED
                || (source == Source.PEER && fetch != null && !isLost)) {
            compare(response, budget, now);
        } else {
            // Without warming, it might not have needed this validation.
            if (source == Source.STALE && isWarmed) {
                origin.spend();
            }
            isWarmed = false;
        }
        isLost &= fetch != null;
        unusedFetches = 0;
        expires = now + response.freshSeconds();
        reserve(now);
    }

    /** Returns whether to follow the variant of a response instead. */
    private boolean prefers(Response other, double now) {
        boolean isWanted = isWarmed && lifetime > 0 && unusedFetches <= 1;
        return fetch == null && (expires <= now || (!isWanted && other.lifetimeSeconds() > 0));
    }

    private void follow(long other, double now) {
        abandon(now);
        variant = other;
        respondedAt = Math.max(respondedAt, othersRespondedAt);
        othersRespondedAt = respondedAt;
    }

    /** Accounts for a variant that fares as it would without warming. */
    private void servedOther(Response response, double budget, double now) {
        if (response.source() != Source.ORIGIN) {
            return;
        }
        double waited = response.waitedSeconds();
        origin.waited(waited);
        origin.wouldHaveWaited(waited);
        if (now - waited >= othersRespondedAt) {
            othersRespondedAt = now;
            origin.earn(budget, now);
            origin.spend();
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

    private void compare(Response response, double budget, double now) {
        double waited = response.waitedSeconds();
        double arrival = now - waited;
        boolean isMiss =
                response.source() == Source.ORIGIN || response.source() == Source.COLLAPSED;
        boolean isCollapsed =
                response.source() == Source.COLLAPSED
                        || (isMiss && (fetch != null || arrival < respondedAt));
        boolean reachedOrigin = isMiss && !isCollapsed;
        // A miss before the expiry was evicted or purged, which warming does not change.
        boolean wouldReachOrigin =
                isWarmed
                        ? arrival >= coldExpires || (reachedOrigin && arrival < expires)
                        : reachedOrigin;
        if (wouldReachOrigin) {
            origin.earn(budget, now);
            origin.wouldHaveWaited(reachedOrigin ? waited : Math.max(waited, waitSeconds()));
            // So one stored response earns at most once.
            coldExpires = Math.max(arrival + lifetime, now + response.freshSeconds());
            isWarmed &= !reachedOrigin;
        } else if (isCollapsed) {
            origin.wouldHaveWaited(waited);
        }
        if (unusedFetches > 0 && !reachedOrigin) {
            origin.used();
        }
        if (isMiss) {
            origin.waited(waited);
            if (fetch != null) {
                fetch.hasVisitorWaited = true;
            }
        }
        if (reachedOrigin) {
            origin.spend();
            responded(waited, now);
        }
    }

    private void responded(double waited, double now) {
        respondedAt = now;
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
        Fetch started = new Fetch(reason, worth, now);
        started.wasWarmed = isWarmed;
        warm();
        fetch = started;
        unusedFetches++;
        origin.withhold(1);
        reserve(now);
    }

    /** Records that another node's warmer has requested it. */
    void fetchedByPeer() {
        if (!isLost) {
            warm();
        }
    }

    /** Records that its expiry is about to change because of warming. */
    private void warm() {
        if (!isWarmed) {
            isWarmed = true;
            coldExpires = expires;
        }
        if (fetch != null) {
            fetch.wasWarmed = true;
        }
    }

    /** Accounts for the end of its fetch. */
    void endFetch(Response response, double now) {
        Fetch ended = fetch();
        fetch = null;
        origin.withhold(-1);
        Source source = response.source();
        if (source == Source.ORIGIN || source == Source.UNCACHEABLE) {
            origin.spend();
            responded(response.waitedSeconds(), now);
        } else if (ended.hasVisitorWaited && source == Source.CACHE) {
            // The visitor was first, and its request was taken for a collapsed one.
            origin.spend();
        } else if (source == Source.CACHE) {
            isWarmed &= ended.wasWarmed;
        }
        isWarmed &= !isLost || source == Source.ORIGIN;
        isLost = false;
        lifetime = response.lifetimeSeconds();
        if (response.freshSeconds() > 0) {
            if (response.variant() != variant) {
                follow(response.variant(), now);
            }
            expires = now + response.freshSeconds();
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
        double freshUntil = fetch == null ? expires : fetch.start + lifetime;
        boolean isNeeded = isWarmed && coldExpires > Math.max(freshUntil, now);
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
