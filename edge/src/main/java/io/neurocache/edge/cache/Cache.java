package io.neurocache.edge.cache;

import io.neurocache.edge.cache.fill.ActiveFills;
import io.neurocache.edge.cache.fill.FailedRefreshes;
import io.neurocache.edge.cache.fill.KeyHints;
import io.neurocache.edge.cache.fill.OriginAllowance;
import io.neurocache.edge.cache.forwarding.ChangeDetector;
import io.neurocache.edge.cache.forwarding.Forwarder;
import io.neurocache.edge.cache.purging.Invalidator;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.request.OriginLog;
import io.neurocache.edge.cache.request.StoredResponses;
import io.neurocache.edge.cache.request.Throttle;
import io.neurocache.edge.cache.response.CacheErrors;
import io.neurocache.edge.cache.response.RefusalHandler;
import io.neurocache.edge.cache.response.Responder;
import io.neurocache.edge.cache.slices.SliceSource;
import io.neurocache.edge.cache.slices.SlicedBody;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UpstreamFields;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.edge.model.insight.RequestHistory;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.SelectedResponse;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.compression.Compressor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The entry point to the HTTP cache. It serves requests from the slab (the memory-mapped cache
 * file) when it can, and otherwise validates the stored response, fetches a new one, or forwards
 * the request. This class is thread-safe.
 *
 * <h2>The purge guarantee</h2>
 *
 * Once a purge is confirmed, no node may serve the old content to a later request (see
 * docs/reference/purge.md). The difficulty is that a hit neither contacts other nodes nor shares a
 * lock with the Raft thread, which applies purges concurrently. In addition, a node may be
 * partitioned without knowing it, and any thread may be suspended indefinitely between two steps.
 *
 * <h2>Purges and leases</h2>
 *
 * A purge is an entry in the replicated log. To apply a hard purge of individual keys, a node hides
 * those keys from lookups until their objects have been removed from the slab. Any other purge is
 * added to {@link ActivePurges}. Only then does the node advance {@link Cluster#appliedIndex}, so a
 * thread that reads the applied index sees every purge up to that index. Each stored response has
 * an <i>as-of index</i>, which is the applied index just before the response was requested. Only
 * purges with a higher index can match the response.
 *
 * <p>A <i>lease</i> is the leader's promise that, for a limited time, it will not confirm a purge
 * until this node has applied it. The lease carries a log index that is at least as high as that of
 * every purge committed before the lease was granted. A route can extend this period with {@code
 * stale-when-partitioned}, in which case the leader waits correspondingly longer.
 *
 * <h2>Lookups</h2>
 *
 * {@link Lookup} performs four steps, in this order:
 *
 * <ol>
 *   <li>Read the applied index.
 *   <li>Acquire a reference to the stored response, which keeps it readable even if it is removed.
 *   <li>Check the response's as-of index against the active purges.
 *   <li>Check that the lease has not expired, and that its index does not exceed the index read in
 *       step 1.
 * </ol>
 *
 * Suppose that a purge was confirmed before the request arrived, and that step 4 succeeds. If the
 * purge was committed before the lease was granted, the lease's index includes the purge. If it was
 * committed later, the lease was still valid when the purge was confirmed, so the leader must have
 * waited for this node to apply the purge. Either way, the purge was applied before step 1. It
 * follows that either step 2 finds no response or step 3 detects the purge.
 *
 * <p>No other order is safe. If the index were read after step 2, a partitioned node could acquire
 * a purged response, stall, rejoin the cluster, and pass step 4 with its new lease. For this
 * reason, a lookup restarts if it could pass step 4 only with a newer index. A lookup also restarts
 * if it races with a sweep, the background scan that removes purged objects. A purge is dropped
 * from the active purges once the sweep is complete, so a response acquired before the sweep and
 * checked after it would otherwise appear valid.
 *
 * <h2>Misses</h2>
 *
 * A fetch must never bring purged content back into the cache. The following safeguards ensure
 * this:
 *
 * <ul>
 *   <li><b>Storing and sharing.</b> A fill (an upstream fetch shared by concurrent requests) reads
 *       the applied index before it sends its request; see {@link
 *       io.neurocache.edge.store.PurgeGuard}. If a later purge matches the response, the response
 *       is not published and goes only to the request that started the fill. This is safe because
 *       that request arrived before the purge was confirmed. All other waiting requests repeat
 *       their lookup.
 *   <li><b>Validation.</b> An origin may change its content without changing its validators. A
 *       response that may have been purged is therefore refetched unconditionally, and is never
 *       served in place of an error.
 *   <li><b>Expired leases.</b> A node without a lease may have missed purges. In that state, a
 *       request can use only a fill that started after the request arrived; see {@link
 *       ActiveFills#isFilledSince}.
 *   <li><b>Peers.</b> A response copied from a peer keeps its original as-of index. A node responds
 *       to a peer only after applying every purge that the peer has applied.
 *   <li><b>Slices.</b> The {@link Slices} of a large response can be reached only through its
 *       stored metadata, and are always fetched after that metadata.
 * </ul>
 *
 * <h2>Cost</h2>
 *
 * If there has been no purge since the response was fetched, the guarantee adds only a few volatile
 * reads and one clock read to a hit. {@code NodeSimulationTest} runs this code under pauses and
 * partitions, and {@code NodeBug} lists deliberate bugs that the simulation must detect.
 */
public final class Cache {
    /**
     * How often this node checks whether it has caught up with a peer. The peer may apply a purge a
     * few milliseconds before this node does.
     */
    private static final long CATCH_UP_MILLIS = 2;

    private static final int MAX_CATCH_UP_CHECKS = 50;

    private final Cluster cluster;
    private final EdgeCounters counters;
    private final Uploads uploads;
    private final KeyHints hints;

    private final CacheErrors errors;
    private final Responder responder;
    private final Forwarder forwarder;
    private final SliceSource sliceSource;
    private final Interceptor interceptor;
    private final Lookup lookup;
    private final ErrorBarrier barrier;
    private final List<BiConsumer<Exchange, CacheRequest>> requestObservers;

    /**
     * The optional features, which the cache knows only through these interfaces.
     *
     * @param interceptor creates the interceptor, which may use the cache's forwarder
     * @param requestObservers see each request of a client after its lookup has started. They run
     *     on the exchange's event loop, and must not block.
     * @param refusals may take over the requests that a busy origin's queue has turned away
     */
    public record Features(
            ChangeDetector changeDetector,
            Function<Forwarder, Interceptor> interceptor,
            List<BiConsumer<Exchange, CacheRequest>> requestObservers,
            RefusalHandler refusals) {}

    /**
     * Creates a cache from the given components. The caller remains responsible for closing them.
     */
    public Cache(
            EdgeContext context,
            StoredObjects objects,
            Compressor compressor,
            UpstreamSelector upstreams,
            ActiveFills fills,
            FailedRefreshes failedRefreshes,
            KeyHints hints,
            OriginAllowance allowance,
            Invalidator invalidator,
            Uploads uploads,
            RequestHistory history,
            SyntheticResponses responses,
            Features features,
            Supplier<Routes> routes) {
        this.cluster = context.cluster();
        this.counters = context.counters();
        this.uploads = uploads;
        this.hints = hints;
        this.requestObservers = List.copyOf(features.requestObservers());
        this.barrier = new ErrorBarrier("observing a request", context.clock()::nanoTime);

        SteadyClock clock = context.clock();
        var stored = new StoredResponses(objects.store(), objects.variants());
        var throttle = new Throttle(allowance, counters);
        var originLog = new OriginLog(clock, history);
        var backoff = new UploadBackoff(cluster);
        var stalePolicy = new StalePolicy(cluster, failedRefreshes, fills, upstreams.origins());
        this.errors = new CacheErrors(responses, upstreams::self, features.refusals());
        this.responder = new Responder(clock, upstreams, allowance, compressor);
        this.forwarder =
                new Forwarder(
                        context,
                        upstreams,
                        features.changeDetector(),
                        hints,
                        throttle,
                        originLog,
                        errors,
                        routes);
        this.sliceSource =
                new SliceSource(
                        stored,
                        objects.variants(),
                        objects.scrubber(),
                        compressor,
                        fills,
                        throttle,
                        invalidator,
                        hints,
                        upstreams);

        SlicedBody.Factory slicedBodies =
                (exchange, request, head) ->
                        new SlicedBody(
                                context,
                                sliceSource,
                                throttle,
                                responder,
                                originLog,
                                errors,
                                exchange,
                                request,
                                head);
        Miss.Factory misses =
                (owner, exchange, request, attempt) ->
                        new Miss(
                                clock,
                                stored,
                                fills,
                                hints,
                                invalidator,
                                uploads,
                                backoff,
                                throttle,
                                stalePolicy,
                                forwarder,
                                responder,
                                slicedBodies,
                                originLog,
                                errors,
                                owner,
                                exchange,
                                request,
                                attempt);
        this.interceptor = features.interceptor().apply(forwarder);
        this.lookup =
                new Lookup(
                        context,
                        stored,
                        objects.scrubber(),
                        fills,
                        hints,
                        invalidator,
                        upstreams.origins(),
                        stalePolicy,
                        responder,
                        slicedBodies,
                        errors,
                        interceptor,
                        misses);
    }

    /**
     * Forgets which keys had only private or uncacheable responses. Call this when the routes
     * change, because the new routes may allow those responses to be stored.
     */
    public void routesReplaced() {
        hints.routesReplaced();
    }

    /**
     * Serves a GET or HEAD request from a client or a peer. Must be called on the exchange's event
     * loop.
     */
    public void serve(Exchange exchange, CacheRequest received) {
        PeerRequestInfo peer = received.peer();
        CacheRequest request = withTrust(exchange, received);
        if (peer == null) {
            lookup.start(exchange, request, Attempt.FIRST);
            notifyObservers(exchange, request);
        } else {
            counters.peerRequests.increment();
            Slice slice = Slice.ofPeer(exchange.request().fields());
            if (slice == null) {
                serveWhenCaughtUp(exchange, request.forPeer(peer), peer, MAX_CATCH_UP_CHECKS);
            } else {
                serveSlice(exchange, request.forPeer(peer), slice);
            }
        }
    }

    /** Calls the request observers without allocating, because this also runs for every hit. */
    @SuppressWarnings("CatchingUnchecked") // A bug in an observer must not affect the request.
    private void notifyObservers(Exchange exchange, CacheRequest request) {
        for (int i = 0; i < requestObservers.size(); i++) {
            try {
                requestObservers.get(i).accept(exchange, request);
            } catch (RuntimeException | Error e) {
                barrier.report(e);
            }
        }
    }

    private CacheRequest withTrust(Exchange exchange, CacheRequest request) {
        // A peer forwards proxy headers only if it received them from a trusted proxy.
        boolean trustsKeyHeaders =
                !request.keyHeaders().isEmpty()
                        && (request.peer() != null
                                || trust(exchange) == UpstreamFields.Trust.TRUSTED_PROXY);
        return trustsKeyHeaders ? request.trustingKeyHeaders() : request;
    }

    private void serveSlice(Exchange exchange, CacheRequest request, Slice slice) {
        Slice covering =
                Objects.requireNonNullElse(sliceSource.findCovering(request, slice), slice);
        sliceSource.lookup(exchange, request, covering).servePeer(slice, responder, errors);
    }

    /**
     * Serves a peer's request once this node has applied every purge that the peer has applied.
     * Without this wait, the peer could receive and store an object that it has already purged.
     */
    private void serveWhenCaughtUp(
            Exchange exchange, CacheRequest request, PeerRequestInfo peer, int checksLeft) {
        if (cluster.appliedIndex() >= peer.lastPurgeIndex()) {
            lookup.start(exchange, request, Attempt.FIRST);
        } else if (checksLeft == 0) {
            errors.behindPeer(exchange);
        } else {
            Runnable again = () -> serveWhenCaughtUp(exchange, request, peer, checksLeft - 1);
            var _ = exchange.eventLoop().schedule(again, CATCH_UP_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Sends a staged (stored but not yet published) version of an uploaded object to the peer that
     * is replicating it. Responds with 404 if that version is not staged on this node.
     */
    public void serveStaged(Exchange exchange, CacheRequest request, long version) {
        ObjectRef staged = uploads.openStaged(request.key(), version);
        if (staged == null) {
            errors.noOrigin(exchange);
            return;
        }
        SelectedResponse response = SelectedResponse.published(staged, Fields.EMPTY);
        responder.send(exchange, request, response, new CacheStatus.Hit(0, ""));
    }

    /**
     * Forwards a request to the origin, bypassing the cache. If the request has an unsafe method
     * and succeeds, the affected responses are invalidated (RFC 9111 §4.4).
     */
    public void forward(Exchange exchange, CacheRequest request) {
        Route route = request.route();
        CacheStatus.Reason reason =
                route != null && !route.isCached()
                        ? CacheStatus.Reason.BYPASS
                        : exchange.request().isRead()
                                ? CacheStatus.Reason.REQUEST
                                : CacheStatus.Reason.METHOD;
        exchange.missed(Reason.UNCACHEABLE);
        if (!interceptor.takesOver(exchange, request, reason)) {
            forwarder.forward(exchange, request, reason);
        }
    }

    /**
     * Returns whether the request comes from a trusted proxy and has a header that identifies a
     * signed-in user. The response to such a request is treated as personalized.
     */
    public boolean namesUser(Exchange exchange, RequestHead request) {
        return trust(exchange) == UpstreamFields.Trust.TRUSTED_PROXY
                && UpstreamFields.namesUser(request.fields());
    }

    /** Returns whether a request comes from a trusted proxy or directly from a client. */
    public UpstreamFields.Trust trust(Exchange exchange) {
        return forwarder.trust(exchange);
    }
}
