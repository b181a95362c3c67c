package io.neurocache.predict.warm;

import io.neurocache.base.FetchCost;
import io.neurocache.base.LruTable;
import io.neurocache.predict.warm.Response.Source;
import io.neurocache.predict.warm.WarmedCache.Reason;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Warmer}'s state for one object. It tracks two times: when the object actually expires,
 * and when it would have expired without prefetching (the cold expiration time). Comparing each
 * request with these two times shows how much waiting prefetching has saved and how many extra
 * origin requests it has caused.
 *
 * <p>A request earns credit for the {@link OriginBudget} if it would have reached the origin even
 * without prefetching. Both hits and {@linkplain #forwarded forwarded} requests can earn credit,
 * but only if they are at least one freshness lifetime apart. No single response could have served
 * two such requests, so a cache without prefetching would have sent at least as many requests to
 * the origin. A forwarded request that comes sooner counts as extra and earns nothing.
 *
 * <p>If an object has several variants, only one variant is tracked. The other variants are not
 * refreshed, and their hits earn no credit.
 */
final class KnownObject {
    /**
     * The estimated heap size of an instance, including its entries in the warmer's object table
     * and timer set.
     */
    private static final int BYTES = 352;

    private static final double SMOOTHING = .25;

    final String key;
    final long hash;

    /** A unique sequence number that breaks ties between timers with the same deadline. */
    final long number;

    final OriginBudget origin;
    FetchCost cost;

    /** The size of the object's body, or -1 if it is not known yet. */
    long bodyBytes = -1;

    long variant;
    double lifetime;
    double expires = Double.NEGATIVE_INFINITY;

    /** When this object's timer fires, or infinity if no timer is set. */
    double timer = Double.POSITIVE_INFINITY;

    /**
     * The reason for prefetching when the timer fires, or null if the timer only releases
     * {@linkplain #reserve reserved credit}.
     */
    @Nullable Reason due;

    @Nullable Fetch fetch;
    @Nullable PageFiles files;

    /** The reason for the latest prefetch, which gets the credit for avoided waits. */
    Reason lastReason = Reason.EXPIRY;

    /** The number of times the object has been prefetched since a client last requested it. */
    int unusedFetches;

    private final long firstClient;
    private boolean isShared;
    private double wait;

    /**
     * The length of the stale window at the end of the object's lifetime, in seconds. A request
     * during this window triggers a revalidation.
     */
    private double stale;

    /**
     * The freshness lifetime of responses to client requests. It is tracked separately because an
     * origin may give prefetched responses a different lifetime.
     */
    private double coldLifetime;

    /**
     * The send time of the last forwarded request that earned credit. Whether that request
     * refreshed the object is not known until the next response is reported.
     */
    private double forwardedAt = Double.NEGATIVE_INFINITY;

    /**
     * Whether prefetching has changed the object's expiration time. If so, {@link #coldExpires}
     * holds the time when the object would have become stale without prefetching.
     */
    private boolean isWarmed;

    /**
     * Whether the object has been removed from the cache. If so, only the node whose fetch reaches
     * the origin may earn credit, because without prefetching one node would have contacted the
     * origin and the other nodes would have copied its response.
     */
    private boolean isLost;

    /**
     * Whether this node's budget paid for the stored response. Every node may have a copy, but only
     * the node that paid may earn credit from it.
     */
    private boolean isPaid;

    /** When the object was last requested by a client. */
    double requestedAt;

    private double coldExpires;
    private boolean hasReserve;

    /**
     * Whether the object should still count as warmed if the current prefetch finds that the object
     * is already cached.
     */
    private boolean wasWarmed;

    /** Whether the last fetch transferred no body, as is the case for a 304 response. */
    private boolean wasRevalidated;

    /**
     * Whether the last forwarded request was caused by prefetching, in which case its response body
     * earns no credit.
     */
    private boolean isForwardedExtra;

    /**
     * The size of the last body that was charged to the budget. It is credited back if the response
     * later prevents a miss.
     */
    private long unearnedBytes;

    /**
     * Whether a client has waited for the running prefetch. If so, the prefetch has replaced a
     * miss, and its body earns credit.
     */
    private boolean isFetchAwaited;

    private long reservedBytes;

    /**
     * Whether the cache serves this object after it has expired, as it does under {@code
     * stale-while-revalidate: auto}. Clients would then not wait even without prefetching.
     */
    private boolean isServedStale;

    /** The forecast that was made when the object last expired or was purged. */
    private TrackRecord.@Nullable Entry ownForecast;

    /** The forecast that was made when a page that uses the object was requested. */
    private TrackRecord.@Nullable Entry pageForecast;

    /** A queued or running prefetch for which credit has been set aside. */
    record Fetch(Reason reason, double chance, double start, long expectedBytes) {}

    KnownObject(Request first, OriginBudget origin, long hash, long number, boolean isShared) {
        this.isShared = isShared;
        this.key = first.key();
        this.cost = first.cost();
        this.firstClient = first.client();
        this.origin = origin;
        this.hash = hash;
        this.number = number;
    }

    int bytes() {
        return BYTES + LruTable.bytesOf(key) + (files == null ? 0 : files.bytes());
    }

    /** Returns whether more than one client has requested this object. */
    boolean isShared() {
        return isShared;
    }

    /** Returns whether prefetching has changed this object's expiration time. */
    boolean isWarmed() {
        return isWarmed;
    }

    /** Returns the estimated latency of a miss for this object, in seconds. */
    double waitSeconds() {
        return wait > 0 ? wait : origin.meanWait();
    }

    /**
     * Returns the time at which the object becomes stale, after which a client request causes an
     * origin request.
     */
    double staleAt() {
        return expires - stale;
    }

    /**
     * Updates the budget for an origin request that was not a prefetch. The request may be for any
     * variant of this object.
     */
    void forwarded(double sentAt, boolean isCacheable, double budget, double now) {
        boolean isStale = sentAt >= staleAt() - Warmer.TOLERANCE_SECONDS;
        isForwardedExtra = isWarmed && isStale && sentAt < coldExpires;
        // Assume a 304 until transferred() reports a body.
        wasRevalidated = isCacheable;
        if (isForwardedExtra) {
            origin.spend();
        } else if (isCacheable) {
            origin.earn(budget, now);
            origin.spend();
            isWarmed &= !isStale;
            unearnedBytes = isStale ? 0 : unearnedBytes;
            forwardedAt = sentAt;
            reserve(now);
        }
    }

    /**
     * Updates the budget for the response body of the last {@linkplain #forwarded forwarded}
     * request.
     */
    void transferred(long bytes) {
        received(bytes);
        if (isForwardedExtra) {
            unearnedBytes = bytes;
        } else {
            origin.earnBytes(bytes);
        }
    }

    private void received(long bytes) {
        origin.spendBytes(bytes);
        wasRevalidated = bytes == 0;
        bodyBytes = wasRevalidated ? bodyBytes : bytes;
    }

    private void earnBytes() {
        origin.earnBytes(unearnedBytes);
        unearnedBytes = 0;
    }

    /**
     * Estimates the bytes that the next fetch will transfer. This is the whole body, unless the
     * origin revalidated the stored response last time.
     */
    private long expectedBytes() {
        return wasRevalidated ? 0 : Math.max(0, bodyBytes);
    }

    /** Updates the budget and the expiration times after a response has been sent to a client. */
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
            // Stop tracking the cold expiration time, because it cannot be computed without a
            // lifetime.
            abandon(now);
        }
        double arrival = now - response.waitedSeconds();
        if (response.source() != Source.CACHE) {
            isServedStale = response.source() == Source.STALE && response.freshSeconds() == 0;
        }
        boolean hadExpired = arrival >= expires;
        update(response, now);
        if (isWarmed && isFromWarming(response.source())) {
            compare(response, arrival, budget, now);
        } else if (isWarmed
                && response.source() == Source.ORIGIN
                && hadExpired
                && arrival < coldExpires) {
            // This request would have been a hit without prefetching, so its wait does not count
            // toward the baseline.
            postponedWait();
            measure(response.waitedSeconds());
        } else {
            isWarmed = false;
            coldLifetime = lifetime - stale;
            if (response.source() != Source.CACHE) {
                needed(response.source(), arrival);
            }
            waitedAnyway(response);
            if (response.source() == Source.ORIGIN) {
                measure(response.waitedSeconds());
            }
        }
        isLost &= fetch != null;
        unusedFetches = 0;
        reserve(now);
    }

    /**
     * Returns whether the client was served a prefetched response or joined a prefetch that was in
     * progress.
     */
    private boolean isFromWarming(Source source) {
        return switch (source) {
            case CACHE, STALE -> true;
            case ORIGIN -> fetch != null;
            case PEER -> fetch != null && !isLost;
            case UNCACHEABLE -> false;
        };
    }

    /** Updates the lifetime and expiration time to match the currently stored response. */
    private void update(Response response, double now) {
        double until = now + response.freshSeconds();
        boolean isNew = Math.abs(until - expires) > Warmer.TOLERANCE_SECONDS;
        boolean isForwarded = forwardedAt > Double.NEGATIVE_INFINITY;
        isPaid = response.source() == Source.ORIGIN || (isNew ? isForwarded : isPaid);
        if (isForwarded && isNew) {
            if (isWarmed && forwardedAt < coldExpires) {
                // Give up the credit. The request may have been forwarded only because it demanded
                // a newer response than the prefetched copy.
                origin.forfeit(expectedBytes());
                isForwardedExtra = true;
            }
            coldExpires = Math.max(coldExpires, forwardedAt + lifetime - stale);
        }
        forwardedAt = Double.NEGATIVE_INFINITY;
        lifetime = response.lifetimeSeconds();
        stale = response.staleSeconds();
        expires = until;
    }

    /** Returns whether to switch to tracking the given response's variant. */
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
     * Stops tracking the cold expiration time. If credit is reserved for a possible extra miss,
     * that miss is charged now, because it could not be distinguished from an ordinary miss later.
     */
    void abandon(double now) {
        reserve(now);
        if (hasReserve) {
            origin.forfeit(reservedBytes);
        }
        isWarmed = false;
        reserve(now);
    }

    private void compare(Response response, double arrival, double budget, double now) {
        if (arrival >= coldExpires + stale && !isServedStale) {
            needed(response.source(), arrival);
            origin.wouldHaveWaited(Math.max(response.waitedSeconds(), waitSeconds()));
        } else {
            waitedAnyway(response);
        }
        // A stale hit earns nothing here, because it still triggers a revalidation request to the
        // origin.
        if (arrival >= coldExpires && response.source() != Source.STALE) {
            if (isPaid) {
                origin.earn(budget, now);
                isFetchAwaited = response.source() == Source.ORIGIN;
                if (!isFetchAwaited) {
                    earnBytes();
                }
            }
            // Advance the cold expiration time far enough that each stored response earns credit at
            // most once. This also ensures that concurrent requests count only once if they would
            // have shared a single miss.
            double seconds = Math.max(Math.max(coldLifetime, lifetime - stale), waitSeconds());
            coldExpires = Math.max(arrival + seconds, Math.max(staleAt(), now));
        }
    }

    /** Returns the origin's track record for forecasts like the given one. */
    TrackRecord trackRecord(Reason reason, double chance) {
        return origin.trackRecord(TrackRecord.Group.of(reason, chance, unusedFetches));
    }

    /** Enters the forecast of a request into the origin's track record. */
    void expectRequest(Reason reason, double chance, double now) {
        if (reason == Reason.EXPIRY
                && ownForecast != null
                && ownForecast.isOpen(expires + Warmer.TOLERANCE_SECONDS)) {
            // Each hit shortly before expiration leads to another forecast. Only one of them can
            // come true, so counting them all would give the most popular objects the worst record.
            return;
        }
        if (reason != Reason.PAGE) {
            ownForecast = trackRecord(reason, chance).enter(now, lifetime);
        } else if (pageForecast == null || !pageForecast.isOpen(now)) {
            // One prefetch would serve all page views during a lifetime, so only the first counts.
            pageForecast = trackRecord(reason, chance).enter(now, lifetime);
        }
    }

    /** Records a request for which a cache without prefetching had no fresh response. */
    private void needed(Source source, double arrival) {
        if (source == Source.STALE || source == Source.UNCACHEABLE) {
            return;
        }
        if (ownForecast != null) {
            ownForecast.needed(arrival);
        }
        if (pageForecast != null) {
            pageForecast.needed(arrival);
        }
    }

    private void postponedWait() {
        TrackRecord.Entry cause = lastReason == Reason.PAGE ? pageForecast : ownForecast;
        if (cause != null) {
            cause.postponedWait();
        }
    }

    private void measure(double waited) {
        wait = waitSeconds() + (waited - waitSeconds()) * SMOOTHING;
    }

    /** Returns whether the origin's budget has enough credit for a prefetch. */
    boolean isAffordable() {
        return origin.canAfford(cost, hasReserve ? 0 : 1, expectedBytes() - reservedBytes);
    }

    /**
     * Returns the current prefetch. Call this method only while a prefetch is queued or running.
     */
    Fetch fetch() {
        return Objects.requireNonNull(fetch, "no fetch");
    }

    /** Records the start of a prefetch and sets aside the credit for it. */
    void startFetch(Reason reason, double chance, double now) {
        wasWarmed = isWarmed;
        warm();
        fetch = new Fetch(reason, chance, now, expectedBytes());
        unusedFetches++;
        lastReason = reason;
        isServedStale = false;
        origin.withhold(1, fetch.expectedBytes);
        reserve(now);
    }

    /** Records that another node has requested this object as a prefetch. */
    void fetchedByPeer() {
        if (!isLost) {
            warm();
            wasWarmed = true;
        }
    }

    /** Saves the cold expiration time before prefetching changes the actual expiration time. */
    private void warm() {
        if (!isWarmed) {
            isWarmed = true;
            coldExpires = staleAt();
        }
    }

    /**
     * Records the result of the current prefetch, and charges the budget if the prefetch reached
     * the origin.
     */
    void endFetch(Response response, long bytes, double now) {
        origin.withhold(-1, -fetch().expectedBytes);
        fetch = null;

        Source source = response.source();
        if (source == Source.ORIGIN || source == Source.UNCACHEABLE) {
            origin.spend();
            received(bytes);
            unearnedBytes = bytes > 0 ? bytes : unearnedBytes;
            if (isFetchAwaited) {
                earnBytes();
            }
            measure(response.waitedSeconds());
        } else if (source == Source.CACHE) {
            isWarmed &= wasWarmed;
        }
        isFetchAwaited = false;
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

    /**
     * Records that the object has been removed from the cache. The removal would also have happened
     * without prefetching.
     */
    void lost(double now) {
        expires = Math.min(expires, now);
        isWarmed = false;
        isLost = true;
        wasRevalidated = false;
        unearnedBytes = 0;
        reserve(now);
    }

    /**
     * Reserves or releases the credit for one request. Credit is reserved while the actual
     * expiration time is earlier than the cold expiration time, because a miss between those two
     * times would be an extra origin request that the warmer cannot prevent.
     */
    void reserve(double now) {
        double freshUntil = (fetch == null ? expires : fetch.start + lifetime) - stale;
        boolean isNeeded = isWarmed && coldExpires > Math.max(freshUntil, now);
        if (isNeeded != hasReserve) {
            hasReserve = isNeeded;
            long bytes = isNeeded ? expectedBytes() : 0;
            origin.withhold(isNeeded ? 1 : -1, bytes - reservedBytes);
            reservedBytes = bytes;
        }
    }

    /**
     * Returns the time at which the reserved credit can be released, or infinity if no credit is
     * reserved.
     */
    double reserveEnd() {
        return hasReserve ? coldExpires : Double.POSITIVE_INFINITY;
    }
}
