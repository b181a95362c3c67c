package io.neurocache.edge.cache;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.fill.ActiveFills;
import io.neurocache.edge.fill.FillRequest;
import io.neurocache.edge.fill.FillResult;
import io.neurocache.edge.fill.StaleResponse;
import io.neurocache.edge.fill.WaitingRequest;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.insight.CacheObserver.ResponseKind;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.insight.MissReason;
import io.neurocache.edge.rules.CacheControl;
import io.neurocache.edge.rules.CacheStatus;
import io.neurocache.edge.rules.StaleIfError;
import io.neurocache.edge.rules.Storability;
import io.neurocache.edge.rules.VaryKey;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.SelectedResponse;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Turns the outcome of a fill into the response to each request that waited for it.
 *
 * <p>Safe from any event loop; each exchange is handled on its own.
 */
public final class MissHandler {
    private final ActiveFills activeFills;
    private final PassThrough passThrough;
    private final Responder responder;
    private final SyntheticResponses syntheticResponses;
    private final ObserverNotifier observerNotifier;
    private final ResponseStore store;
    private final Cluster cluster;
    private final EdgeCounters counters;
    private final EdgeClock clock;

    /** Creates a handler. */
    public MissHandler(
            ActiveFills activeFills,
            PassThrough passThrough,
            Responder responder,
            SyntheticResponses syntheticResponses,
            ObserverNotifier observerNotifier,
            ResponseStore store,
            Cluster cluster,
            EdgeCounters counters,
            EdgeClock clock) {
        this.activeFills = activeFills;
        this.passThrough = passThrough;
        this.responder = responder;
        this.syntheticResponses = syntheticResponses;
        this.observerNotifier = observerNotifier;
        this.store = store;
        this.cluster = cluster;
        this.counters = counters;
        this.clock = clock;
    }

    /** Looks an object up again after a fill. */
    interface Retry {
        /** Called on the exchange's event loop, with the number of earlier attempts. */
        void lookUp(Exchange exchange, CacheRequest cacheRequest, int attempts);
    }

    /**
     * Lets a request wait for a fill.
     *
     * @param attempts the number of fills it has already waited for
     * @param stale the stored response that it found; takes over its reference
     */
    void fetch(
            Exchange exchange,
            CacheRequest cacheRequest,
            int attempts,
            @Nullable StaleResponse stale,
            Retry retry) {
        Miss miss = new Miss(exchange, cacheRequest, attempts, stale, retry);
        if (cacheRequest.route() != null && PassThrough.hasLogin(exchange, cacheRequest)) {
            miss.forward();
        } else {
            activeFills.fetch(miss);
        }
    }

    /**
     * Validates a stale response in the background, for later requests.
     *
     * @param stale remains the caller's
     */
    void refresh(Exchange exchange, CacheRequest cacheRequest, StaleResponse stale) {
        activeFills.refresh(toFetch(exchange, cacheRequest), exchange.eventLoop(), stale, () -> {});
    }

    private FillRequest toFetch(Exchange exchange, CacheRequest cacheRequest) {
        return RouteRules.toFetch(RouteRules.client(exchange, cacheRequest), cacheRequest);
    }

    /** A request that waits for a fill. Confined to one event loop at a time. */
    private final class Miss implements WaitingRequest, Exchange.Listener {
        private final Exchange exchange;
        private final CacheRequest cacheRequest;
        private final Retry retry;
        private final long startNanos = clock.nanoTime();
        private int attempts;
        private @Nullable StaleResponse stale;
        private Runnable whenGone = () -> {};
        private volatile boolean isGone;

        Miss(
                Exchange exchange,
                CacheRequest cacheRequest,
                int attempts,
                @Nullable StaleResponse stale,
                Retry retry) {
            this.exchange = exchange;
            this.cacheRequest = cacheRequest;
            this.attempts = attempts;
            this.stale = stale;
            this.retry = retry;
        }

        @Override
        public String key() {
            return cacheRequest.key();
        }

        @Override
        public long routeIdentity() {
            return cacheRequest.routeIdentity();
        }

        @Override
        public RequestHead head() {
            return cacheRequest.head();
        }

        @Override
        public EventLoop eventLoop() {
            return exchange.eventLoop();
        }

        @Override
        public long fillsAtArrival() {
            return cacheRequest.fillsAtArrival();
        }

        @Override
        public int attempts() {
            return attempts;
        }

        @Override
        public @Nullable StaleResponse stale() {
            return stale;
        }

        @Override
        public FillRequest toFetch() {
            return MissHandler.this.toFetch(exchange, cacheRequest);
        }

        @Override
        public void interim(ResponseHead head) {
            exchange.interim(head);
        }

        @Override
        public void whenGone(Runnable action) {
            whenGone = action;
            exchange.setListener(this);
        }

        @Override
        public boolean isGone() {
            return isGone;
        }

        @Override
        public void writable() {}

        @Override
        public void closed(boolean complete) {
            if (!complete) {
                isGone = true;
                whenGone.run();
            }
        }

        // ---- Outcomes.

        /** Continues on the exchange's event loop, at once if that is the current thread. */
        private void onLoop(Runnable work) {
            if (eventLoop().inEventLoop()) {
                work.run();
            } else {
                eventLoop().execute(work);
            }
        }

        /** Continues there without the stale response, which is no longer needed. */
        private void finish(Runnable work) {
            StaleResponse held = stale;
            stale = null;
            if (held != null) {
                store.slab().release(held.handle());
            }
            onLoop(work);
        }

        @Override
        public void serve(FillResult result) {
            LongAdder bytes =
                    result.kind() == ResponseKind.VALIDATED
                            ? counters.bytesFromCache
                            : result.source().isPeer()
                                    ? counters.bytesFromPeers
                                    : counters.bytesFromOrigin;
            finish(() -> {
                observerNotifier.fetched(exchange, cacheRequest, result);
                respond(result.response(), result.status(), bytes);
            });
        }

        private void respond(SelectedResponse response, CacheStatus status, LongAdder bytes) {
            responder.send(exchange, cacheRequest.peer(), response, status, bytes);
        }

        @Override
        public void serveStale(int originStatus) {
            StaleResponse held = stale;
            if (held == null || held.fallback() == StaleResponse.Fallback.FORBIDDEN) {
                retry();
                return;
            }
            if (cacheRequest.peer() != null) {
                // It could not tell that a soft purge has made the response stale.
                finish(() -> syntheticResponses.unavailable(exchange, "The origin has failed."));
                return;
            }
            counters.servedStale.increment();
            stale = null;
            SelectedResponse response =
                    SelectedResponse.published(store, held.handle(), held.head(), head().fields());
            CacheStatus status =
                    new CacheStatus.Forwarded(
                            CacheStatus.Reason.STALE,
                            originStatus,
                            CacheStatus.NO_TTL,
                            CacheStatus.Storing.NOT_STORED,
                            CacheStatus.Collapsing.ALONE,
                            originStatus == CacheStatus.NO_STATUS
                                    ? "unreachable"
                                    : "stale-if-error");
            onLoop(() -> {
                observerNotifier.stale(exchange, cacheRequest, response, startNanos);
                respond(response, status, counters.bytesFromCache);
            });
        }

        @Override
        public OriginListener pass(OriginCall call, Runnable unwanted, Storability.Reason reason) {
            exchange.missed(MissReason.UNCACHEABLE);
            Relay relay =
                    passThrough.relay(exchange, cacheRequest, CacheStatus.Reason.URI_MISS, reason);
            finish(() -> relay.startBodyless(call, unwanted));
            return relay;
        }

        @Override
        public void forward() {
            finish(() -> passThrough.forward(exchange, cacheRequest, CacheStatus.Reason.URI_MISS));
        }

        @Override
        public void retry() {
            finish(() -> retry.lookUp(exchange, cacheRequest, attempts + 1));
        }

        @Override
        public void retry(VaryKey vary) {
            onLoop(() -> {
                attempts++;
                activeFills.fetch(this, vary);
            });
        }

        @Override
        public void fail(OriginFailure failure, boolean isPurged) {
            if (failure.kind() == OriginFailure.Kind.ABSENT) {
                finish(this::retryUpload);
                return;
            }
            observerNotifier.originFailed(cacheRequest, failure);
            switch (decide(failure.kind(), isPurged)) {
                case StaleIfError.ServeStale() -> serveStale(CacheStatus.NO_STATUS);
                case StaleIfError.ForwardError() -> error(failure, failure.kind().status());
                case StaleIfError.Generate(int status) -> error(failure, status);
            }
        }

        /** Looks again until a holder serves the upload or the catalog no longer lists it. */
        private void retryUpload() {
            long waitedNanos = clock.nanoTime() - startNanos;
            int next = attempts + 1 + (int) (waitedNanos / UploadLookup.MAX_PAUSE.toNanos());
            if (!UploadLookup.retry(
                    exchange, cluster, next, () -> retry.lookUp(exchange, cacheRequest, next))) {
                observerNotifier.failed(exchange, cacheRequest, "");
                syntheticResponses.absent(exchange);
            }
        }

        /** Decides whether the stale response that it found replaces an error. */
        private StaleIfError decide(OriginFailure.Kind failure, boolean isPurged) {
            StaleResponse held = stale;
            if (held == null
                    || held.fallback() == StaleResponse.Fallback.FORBIDDEN
                    || isPurged
                    || isPurged(held)) {
                return new StaleIfError.Generate(failure.status());
            }
            StaleIfError.Kind kind =
                    switch (failure) {
                        case TIMEOUT -> StaleIfError.Kind.TIMEOUT;
                        case OVERLOADED -> StaleIfError.Kind.OVERLOADED;
                        default -> StaleIfError.Kind.BROKEN;
                    };
            CacheControl.Request directives = CacheControl.ofRequest(head().fields());
            return held.decide(
                    kind, head(), RouteRules.reuse(cacheRequest, directives), clock.millis());
        }

        private boolean isPurged(StaleResponse held) {
            ActivePurges purges = cluster.activePurges();
            return held.head().verdict(purges, key()) == Verdict.PURGED
                    || (held.head().asOfIndex() < purges.droppedIndex()
                            && !store.isCurrent(held.handle()));
        }

        private void error(OriginFailure failure, int status) {
            finish(() -> {
                observerNotifier.failed(exchange, cacheRequest, failure.origin());
                syntheticResponses.originFailed(exchange, failure, status);
            });
        }

        @Override
        public void cancel() {
            finish(() -> {});
        }
    }
}
