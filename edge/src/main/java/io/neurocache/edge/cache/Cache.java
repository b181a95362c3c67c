package io.neurocache.edge.cache;

import io.neurocache.edge.cache.UploadLookup.Result;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.compression.Compressor;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.fill.ActiveFills;
import io.neurocache.edge.fill.StaleResponse;
import io.neurocache.edge.fill.StaleResponse.Fallback;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.insight.MissReason;
import io.neurocache.edge.rules.CacheControl;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.CacheStatus;
import io.neurocache.edge.rules.Freshness;
import io.neurocache.edge.rules.Reuse;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.Scrubber;
import io.neurocache.edge.store.SelectedResponse;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.Variants;
import io.neurocache.edge.upstream.UpstreamSelector;
import io.neurocache.slab.Slab;
import java.util.concurrent.TimeUnit;

/**
 * The cache: looks up the object of a request and serves it, validates it or fetches it.
 *
 * <p>Safe from any event loop; each exchange is handled on its own.
 */
public final class Cache {
    /** A peer may have applied a purge a few milliseconds before this edge. */
    private static final long CATCH_UP_MILLIS = 2;

    private static final int MAX_CATCH_UP_CHECKS = 50;

    /** Marks a hit in Cache-Status that no lease covers. */
    private static final String LEASE_LOST = "lease-lost";

    private final ResponseStore store;
    private final Variants variants;
    private final Scrubber scrubber;
    private final StagedPuts stagedPuts;
    private final UploadLookup uploadLookup;
    private final Cluster cluster;
    private final UpstreamSelector upstreams;
    private final ActiveFills activeFills;
    private final MissHandler missHandler;
    private final PassThrough passThrough;
    private final Responder responder;
    private final SyntheticResponses syntheticResponses;
    private final ObserverNotifier observerNotifier;
    private final Compressor compressor;
    private final EdgeCounters counters;
    private final EdgeClock clock;

    /**
     * Creates a cache. The caller keeps ownership of the objects.
     *
     * @param cluster provides purges and the lease
     * @param compressor compresses responses that have not been compressed yet
     */
    public Cache(
            StoredObjects objects,
            Cluster cluster,
            UpstreamSelector upstreams,
            ActiveFills activeFills,
            MissHandler missHandler,
            UploadLookup uploadLookup,
            PassThrough passThrough,
            Responder responder,
            SyntheticResponses syntheticResponses,
            ObserverNotifier observerNotifier,
            Compressor compressor,
            EdgeCounters counters,
            EdgeClock clock) {
        this.store = objects.store();
        this.variants = objects.variants();
        this.scrubber = objects.scrubber();
        this.stagedPuts = objects.stagedPuts();
        this.uploadLookup = uploadLookup;
        this.cluster = cluster;
        this.upstreams = upstreams;
        this.activeFills = activeFills;
        this.missHandler = missHandler;
        this.passThrough = passThrough;
        this.responder = responder;
        this.syntheticResponses = syntheticResponses;
        this.observerNotifier = observerNotifier;
        this.compressor = compressor;
        this.counters = counters;
        this.clock = clock;
    }

    /** Serves a GET or HEAD request of a client or a peer. */
    public void serve(Exchange exchange, CacheRequest cacheRequest) {
        PeerRequestInfo peer = cacheRequest.peer();
        if (peer == null) {
            counters.requests.increment();
            lookUp(exchange, cacheRequest, 0);
        } else {
            counters.peerRequests.increment();
            serveWhenCaughtUp(exchange, cacheRequest.forPeer(peer), peer, MAX_CATCH_UP_CHECKS);
        }
    }

    /** Sends a staged upload to the peer that makes its second copy. */
    public void serveStaged(Exchange exchange, CacheRequest cacheRequest, long version) {
        long handle = stagedPuts.acquire(cacheRequest.key(), version);
        StoredHead head = handle == Slab.NONE ? null : StoredHead.read(store.slab().meta(handle));
        if (head == null) {
            release(handle);
            syntheticResponses.noOrigin(exchange);
            return;
        }
        SelectedResponse response = SelectedResponse.published(store, handle, head, Fields.EMPTY);
        responder.send(
                exchange,
                cacheRequest.peer(),
                response,
                new CacheStatus.Hit(0, ""),
                counters.bytesToPeers);
    }

    private void release(long handle) {
        if (handle != Slab.NONE) {
            store.slab().release(handle);
        }
    }

    /**
     * Serves a peer after this edge has applied all purges that the peer has. Otherwise it could
     * send an object that the peer has already purged, and the peer would store it again.
     */
    private void serveWhenCaughtUp(
            Exchange exchange, CacheRequest cacheRequest, PeerRequestInfo peer, int checksLeft) {
        if (cluster.appliedIndex() >= peer.lastPurgeIndex()) {
            lookUp(exchange, cacheRequest, 0);
        } else if (checksLeft == 0) {
            syntheticResponses.unavailable(
                    exchange, "This edge has not applied the latest purge yet.");
        } else {
            var _ =
                    exchange.eventLoop()
                            .schedule(
                                    () ->
                                            serveWhenCaughtUp(
                                                    exchange, cacheRequest, peer, checksLeft - 1),
                                    CATCH_UP_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
    }

    /** Looks the object up, for the first time or after a fill whose response it could not use. */
    private void lookUp(Exchange exchange, CacheRequest cacheRequest, int attempts) {
        long seenIndex = cluster.appliedIndex();
        long handle =
                variants.acquire(
                        cacheRequest.key(),
                        cacheRequest.routeIdentity(),
                        cacheRequest.head().fields());
        StoredHead head = handle == Slab.NONE ? null : StoredHead.read(store.slab().meta(handle));
        if (head == null) {
            release(handle);
            missAbsent(exchange, cacheRequest, attempts);
        } else {
            handleFound(
                    exchange, cacheRequest, attempts, new LookupResult(handle, head, seenIndex));
        }
    }

    /**
     * The result of a successful lookup.
     *
     * @param handle in the slab, with a reference
     * @param seenIndex the applied log index before the lookup
     */
    private record LookupResult(long handle, StoredHead head, long seenIndex) {
        StaleResponse stale(Fallback fallback) {
            return new StaleResponse(handle, head, fallback);
        }
    }

    private void handleFound(
            Exchange exchange, CacheRequest cacheRequest, int attempts, LookupResult found) {
        CacheControl.Request directives = CacheControl.ofRequest(cacheRequest.head().fields());
        StoredHead head = found.head();
        Verdict verdict = head.verdict(cluster.activePurges(), cacheRequest.key());
        long now = clock.millis();
        Freshness stored = head.freshness().forRequest(cacheRequest.head().fields());
        Freshness freshness = verdict == Verdict.SOFT_PURGED ? stored.staleFrom(now) : stored;
        Reuse reuse =
                Reuse.decide(
                        directives, freshness, now, RouteRules.reuse(cacheRequest, directives));
        // Checked last, so that it covers any pause during the steps above.
        boolean leased = cluster.isLeased(found.seenIndex());
        HitDecision.Source source = source(cacheRequest, head);
        Route route = cacheRequest.route();
        long staleNanos =
                leased || route == null || source == HitDecision.Source.NONE
                        ? 0
                        : route.staleWhenPartitionedNanos();
        boolean mayServe = leased || cluster.mayServe(found.seenIndex(), staleNanos);
        boolean isSwept =
                head.asOfIndex() < cluster.activePurges().droppedIndex()
                        && !store.isCurrent(found.handle());
        if (isSwept || (!mayServe && cluster.mayServe(cluster.appliedIndex(), staleNanos))) {
            // A purge that the lookup missed may have left the table, or come with a new lease.
            store.slab().release(found.handle());
            lookUp(exchange, cacheRequest, attempts);
            return;
        }

        count(verdict);
        boolean isCovered = mayServe || isRecentlyFilled(found, cacheRequest);
        HitDecision decision =
                HitDecision.of(
                        verdict,
                        reuse,
                        isCovered
                                ? HitDecision.LeaseRule.SERVE
                                : RouteRules.withoutLease(cacheRequest),
                        source,
                        directives.onlyIfCached());
        if (cacheRequest.peer() != null) {
            decision = decision.forPeer(source, directives.onlyIfCached());
        } else if (decision == HitDecision.VALIDATE
                && RouteRules.mayServeStale(cacheRequest, directives, freshness, now)) {
            decision = decideDuringOutage(cacheRequest);
        }
        if (!isCovered) {
            counters.unleased.increment();
        }
        MissReason reason = verdict == Verdict.CURRENT ? MissReason.EXPIRED : MissReason.PURGED;
        act(
                decision,
                exchange,
                cacheRequest,
                attempts,
                found,
                reason,
                mayServe && !leased ? LEASE_LOST : "");
    }

    /**
     * While a response's origins are failing, serves it stale if allowed. One request at a time
     * revalidates it, which detects when an origin has recovered.
     */
    private HitDecision decideDuringOutage(CacheRequest cacheRequest) {
        OriginGroup group = RouteRules.group(cacheRequest);
        if (!upstreams.isFailing(group)) {
            return HitDecision.VALIDATE;
        }
        return upstreams.takeRetry(group)
                ? HitDecision.SERVE_AND_REVALIDATE
                : HitDecision.SERVE_STALE;
    }

    /** Returns where the response can be renewed. No origin knows an object that a client PUT. */
    private static HitDecision.Source source(CacheRequest cacheRequest, StoredHead head) {
        return cacheRequest.route() == null || head.provenance() == StoredHead.Provenance.UPLOAD
                ? HitDecision.Source.NONE
                : HitDecision.Source.ORIGIN;
    }

    /** Returns whether another request's fill validated the object after this request arrived. */
    private boolean isRecentlyFilled(LookupResult found, CacheRequest cacheRequest) {
        return activeFills.isFilledSince(
                store.slab().sequence(found.handle()), cacheRequest.fillsAtArrival());
    }

    private void count(Verdict verdict) {
        switch (verdict) {
            case CURRENT -> {}
            case SOFT_PURGED -> counters.foundSoftPurged.increment();

            case PURGED -> counters.foundPurged.increment();
        }
    }

    private void act(
            HitDecision decision,
            Exchange exchange,
            CacheRequest cacheRequest,
            int attempts,
            LookupResult found,
            MissReason reason,
            String detail) {
        switch (decision) {
            case SERVE -> hit(exchange, cacheRequest, attempts, found, ttl(found), detail);
            case SERVE_STALE -> {
                counters.servedStale.increment();
                hit(exchange, cacheRequest, attempts, found, staleTtl(found), detail);
            }
            case SERVE_AND_REVALIDATE -> {
                missHandler.refresh(exchange, cacheRequest, found.stale(Fallback.ALLOWED));
                counters.servedStale.increment();
                hit(exchange, cacheRequest, attempts, found, staleTtl(found), detail);
            }

            case VALIDATE -> {
                countMiss(exchange, cacheRequest, attempts, reason);
                validate(exchange, cacheRequest, attempts, found, Fallback.ALLOWED);
            }
            case REFETCH -> {
                countMiss(exchange, cacheRequest, attempts, reason);
                validate(exchange, cacheRequest, attempts, found, Fallback.FORBIDDEN);
            }
            case REMOVE -> {
                store.slab().remove(found.handle());
                store.slab().release(found.handle());
                countMiss(exchange, cacheRequest, attempts, reason);
                miss(exchange, cacheRequest, attempts);
            }
            case REJECT -> {
                store.slab().release(found.handle());
                countMiss(exchange, cacheRequest, attempts, reason);
                syntheticResponses.partitioned(exchange);
            }
            case GATEWAY_TIMEOUT -> {
                store.slab().release(found.handle());
                countMiss(exchange, cacheRequest, attempts, reason);
                syntheticResponses.onlyIfCached(exchange);
            }
        }
    }

    private void validate(
            Exchange exchange,
            CacheRequest cacheRequest,
            int attempts,
            LookupResult found,
            Fallback fallback) {
        missHandler.fetch(exchange, cacheRequest, attempts, found.stale(fallback), this::lookUp);
    }

    /** Counts a miss. Only a request's first lookup counts, not those after a fill. */
    private void countMiss(
            Exchange exchange, CacheRequest cacheRequest, int attempts, MissReason reason) {
        if (attempts == 0 && cacheRequest.peer() == null) {
            counters.misses.increment();
            exchange.missed(reason);
        }
    }

    private long ttl(LookupResult found) {
        return found.head().freshness().ttlSeconds(clock.millis());
    }

    /** Negative also after a soft purge, which is not in the stored head before the next sweep. */
    private long staleTtl(LookupResult found) {
        return Math.min(ttl(found), -1);
    }

    private void hit(
            Exchange exchange,
            CacheRequest cacheRequest,
            int attempts,
            LookupResult found,
            long ttl,
            String detail) {
        PeerRequestInfo peer = cacheRequest.peer();
        if (attempts == 0 && peer == null) {
            counters.hits.increment();
            if (!detail.isEmpty()) {
                counters.servedUnleased.increment();
            }
        }
        store.served(found.handle());
        scrubber.served(found.handle());
        compressor.submit(found.handle(), found.head());

        long length = found.head().bodyLength(store.slab().bodyLength(found.handle()));
        SelectedResponse selectedResponse =
                SelectedResponse.published(
                        store, found.handle(), found.head(), cacheRequest.head().fields());
        observerNotifier.hit(exchange, cacheRequest, found.head(), length, ttl, attempts);
        responder.send(
                exchange,
                peer,
                selectedResponse,
                new CacheStatus.Hit(ttl, detail),
                counters.bytesFromCache);
    }

    private void missAbsent(Exchange exchange, CacheRequest cacheRequest, int attempts) {
        if (attempts == 0) {
            countMiss(exchange, cacheRequest, attempts, whyAbsent(cacheRequest.key()));
        }
        miss(exchange, cacheRequest, attempts);
    }

    private MissReason whyAbsent(String cacheKey) {
        if (activeFills.isUncacheable(cacheKey)) {
            return MissReason.UNCACHEABLE;
        }
        byte[] key = CacheKey.bytes(cacheKey);
        MissReason removal = store.removedKeys().reason(store.slab().keyHash(key));
        return removal != null
                ? removal
                : variants.exists(key) ? MissReason.VARIANT : MissReason.FIRST;
    }

    private void miss(Exchange exchange, CacheRequest cacheRequest, int attempts) {
        String key = cacheRequest.key();
        // Fills look for uploads themselves, but only on other edges.
        if (CacheKey.isPage(key)
                || (!stagedPuts.isStaged(key)
                        && (cacheRequest.peer() != null || isFilled(cacheRequest)))) {
            forward(exchange, cacheRequest, attempts, isFilled(cacheRequest));
            return;
        }
        Runnable again = () -> lookUp(exchange, cacheRequest, attempts + 1);
        uploadLookup.find(
                exchange,
                cacheRequest,
                result -> {
                    switch (result) {
                        case Result.Here(long handle, StoredHead head, long seenIndex) ->
                                handleFound(
                                        exchange,
                                        cacheRequest,
                                        attempts + 1,
                                        new LookupResult(handle, head, seenIndex));
                        case Result.Listed() ->
                                forward(
                                        exchange,
                                        cacheRequest,
                                        attempts,
                                        cacheRequest.peer() == null
                                                || cacheRequest.route() != null);
                        case Result.Absent() ->
                                forward(exchange, cacheRequest, attempts, isFilled(cacheRequest));
                        case Result.Undecided() -> {
                            if (!UploadLookup.retry(exchange, cluster, attempts, again)) {
                                syntheticResponses.partitioned(exchange);
                            }
                        }
                        case Result.Unconfirmed() -> syntheticResponses.unconfirmed(exchange);
                    }
                });
    }

    /** Returns whether a fill gets the response of an origin for a request. */
    private boolean isFilled(CacheRequest cacheRequest) {
        return cacheRequest.route() != null
                && !passThrough.takes(cacheRequest.head(), cacheRequest);
    }

    private void forward(
            Exchange exchange, CacheRequest cacheRequest, int attempts, boolean byFill) {
        CacheControl.Request directives = CacheControl.ofRequest(cacheRequest.head().fields());
        if (!Reuse.mayForward(directives, RouteRules.reuse(cacheRequest, directives))) {
            syntheticResponses.onlyIfCached(exchange);
        } else if (byFill) {
            missHandler.fetch(exchange, cacheRequest, attempts, null, this::lookUp);
        } else if (cacheRequest.route() == null) {
            syntheticResponses.noOrigin(exchange);
        } else {
            passThrough.forward(exchange, cacheRequest, CacheStatus.Reason.URI_MISS);
        }
    }
}
