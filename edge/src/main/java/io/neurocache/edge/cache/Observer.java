package io.neurocache.edge.cache;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.neurocache.base.staleness.ContentKind;
import io.neurocache.edge.cache.fill.ActiveFills;
import io.neurocache.edge.cache.fill.FillRequest;
import io.neurocache.edge.cache.fill.KeyHints;
import io.neurocache.edge.cache.fill.KeyHints.Hint;
import io.neurocache.edge.cache.fill.StaleResponse;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.AcceptEncoding;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Signatures;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.store.Acquired;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.StoredHead;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests to the origin and records the responses, so that the {@link Auditor} can check
 * them. This class handles requests on routes with {@code observe: on}, requests for pages that
 * differ between visitors, and hits that the auditor has diverted for a check.
 *
 * <p>On an observed route, the cache is updated after the client's response has arrived, so nothing
 * that the cache does can delay or change that response. Where possible, the client's response is
 * reused for this. Otherwise, the page is fetched again, but never with credentials.
 *
 * <p>This class is thread-safe. Each request is handled on its exchange's event loop.
 */
final class Observer {
    /**
     * How much of an HTML page counts toward the waiting time. Some applications send the headers
     * before they render the page, so the body must count too. Beyond this size, the time depends
     * more on the client's connection, which a cache cannot speed up.
     */
    private static final int MAX_TIMED_BYTES = 64 << 10;

    private final EdgeContext context;
    private final StoredResponses stored;
    private final ActiveFills fills;
    private final KeyHints hints;
    private final Invalidator invalidator;
    private final Forwarder forwarder;
    private final Auditor auditor;

    /** How a request would be handled if its route were not observed. */
    private enum Plan {
        /** Serve the stored response. */
        HIT,
        /** Serve a stale response, and revalidate it in the background. */
        HIT_AND_FETCH,
        /** Fetch the response and store it. */
        FETCH,
        /** Forward the request, because it is not cacheable. */
        BYPASS,

        /** Forward a hit, in order to compare the origin's response with the stored one. */
        CHECK;

        /** Returns whether the response may be personalized even if its headers allow sharing. */
        boolean isPrivate() {
            return this == CHECK;
        }
    }

    Observer(
            EdgeContext context,
            StoredResponses stored,
            ActiveFills fills,
            KeyHints hints,
            Invalidator invalidator,
            Forwarder forwarder,
            Auditor auditor) {
        this.context = context;
        this.stored = stored;
        this.fills = fills;
        this.hints = hints;
        this.invalidator = invalidator;
        this.forwarder = forwarder;
        this.auditor = auditor;
    }

    /**
     * Forwards an observed request for which the lookup found a response. This method takes
     * ownership of the reference.
     */
    void found(Exchange exchange, CacheRequest request, Action action, ObjectRef object) {
        Plan plan =
                action == Action.SERVE_AND_REVALIDATE
                        ? Plan.HIT_AND_FETCH
                        : action.isHit() ? Plan.HIT : Plan.FETCH;
        OptionalInt checksum =
                action.isHit() ? OptionalInt.of(object.checksum()) : OptionalInt.empty();
        if (action == Action.REMOVE) {
            object.discard();
        } else if (action.isHit()) {
            object.recordHit();
        }
        object.close();
        forward(exchange, request, plan, checksum);
    }

    /** Forwards an observed request for which nothing is stored. */
    void absent(Exchange exchange, CacheRequest request) {
        forward(exchange, request, Plan.FETCH, OptionalInt.empty());
    }

    /**
     * Forwards a hit that the auditor has {@linkplain Auditor#divertsHit diverted}. This method
     * takes ownership of the reference.
     *
     * @param fallback serves the request if the origin fails or is slow to respond
     */
    void diverted(Exchange exchange, CacheRequest request, ObjectRef object, Runnable fallback) {
        OptionalInt checksum = OptionalInt.of(object.checksum());
        object.close();
        forwarder.forwardHit(
                exchange,
                request,
                toOrigin(exchange, request, Plan.CHECK),
                next -> new Observation(exchange, request, Plan.CHECK, checksum, next),
                fallback);
    }

    /**
     * Forwards an observed request that is not cacheable, and counts it toward the site's traffic.
     */
    void bypassed(Exchange exchange, CacheRequest request, CacheStatus.Reason reason) {
        forwarder.forward(
                exchange,
                request,
                reason,
                null,
                forwarder.toOrigin(exchange, request),
                next -> new Observation(exchange, request, Plan.BYPASS, OptionalInt.empty(), next));
    }

    private void forward(Exchange exchange, CacheRequest request, Plan plan, OptionalInt checksum) {
        Storability.Reason why = Storability.Reason.OBSERVED;
        forwarder.forward(
                exchange,
                request,
                CacheStatus.Reason.BYPASS,
                why,
                toOrigin(exchange, request, plan),
                next -> new Observation(exchange, request, plan, checksum, next));
    }

    /**
     * Returns the request to forward. A page that may be personalized is requested without
     * validators, because all its versions may have the same ETag. A 304 response would then let
     * the client keep another visitor's version.
     */
    private RequestHead toOrigin(Exchange exchange, CacheRequest request, Plan plan) {
        RequestHead head = withKnownCodings(forwarder.toOrigin(exchange, request));
        return plan.isPrivate() && !Signatures.isSigned(head)
                ? head.without("If-None-Match").without("If-Modified-Since")
                : head;
    }

    /**
     * Restricts a request to the content codings that the edge can decode. A signed request is
     * returned unchanged.
     */
    static RequestHead withKnownCodings(RequestHead request) {
        if (!request.fields().contains("Accept-Encoding") || Signatures.isSigned(request)) {
            return request;
        }
        boolean acceptsGzip = AcceptEncoding.weight(request.fields(), AcceptEncoding.GZIP) > 0;
        return request.with(AcceptEncoding.NAME, acceptsGzip ? AcceptEncoding.GZIP : "identity");
    }

    /** Measures and records one response on its way to the client. */
    private final class Observation implements OriginListener {
        private final Exchange exchange;
        private final CacheRequest request;
        private final Plan plan;
        private final OptionalInt cachedChecksum;
        private final OriginListener next;
        private final long startNanos = context.clock().nanoTime();
        private final long purgeIndex = context.cluster().lastPurgeIndex();

        private @Nullable ResponseHead head;

        /** The body so far, or null if it is not being recorded. */
        private @Nullable ByteArrayOutputStream body;

        private long bodyBytes;
        private boolean isHtml;
        private long countedUntilNanos = startNanos;

        Observation(
                Exchange exchange,
                CacheRequest request,
                Plan plan,
                OptionalInt cachedChecksum,
                OriginListener next) {
            this.exchange = exchange;
            this.request = request;
            this.plan = plan;
            this.cachedChecksum = cachedChecksum;
            this.next = next;
        }

        @Override
        public void head(ResponseHead received, long bodyLength) {
            head = received;
            isHtml =
                    ContentKind.ofMediaType(received.fields().first("Content-Type"))
                            == ContentKind.PAGE;
            if (plan != Plan.BYPASS
                    && request.head().method().equals("GET")
                    && !isPartial(received)
                    && bodyLength <= RecordedResponse.MAX_BYTES) {
                body = new ByteArrayOutputStream();
            }
            count(new AuditLog.Load(1, 0, takeWaitMicros()));
            next.head(
                    plan.isPrivate()
                            ? PrivateResponses.mark(
                                    exchange, Objects.requireNonNull(request.route()), received)
                            : received,
                    bodyLength);
        }

        private static boolean isPartial(ResponseHead response) {
            return response.status() == 206 || response.status() == 304;
        }

        @Override
        public void data(ByteBuf data) {
            int bytes = data.readableBytes();
            boolean isTimed = isHtml && bodyBytes < MAX_TIMED_BYTES;
            bodyBytes += bytes;
            count(new AuditLog.Load(0, bytes, isTimed ? takeWaitMicros() : 0));
            if (body != null) {
                // The stream doubles its capacity as it grows, so twice the size is reserved.
                if (bodyBytes <= RecordedResponse.MAX_BYTES
                        && exchange.hasSpareMemory()
                        && exchange.hold(2L * bytes)) {
                    body.writeBytes(ByteBufUtil.getBytes(data));
                } else {
                    exchange.release(2L * body.size());
                    body = null;
                }
            }
            next.data(data);
        }

        /** Returns the time since the previous call, or since the request was forwarded. */
        private long takeWaitMicros() {
            long previousNanos = countedUntilNanos;
            countedUntilNanos = context.clock().nanoTime();
            return TimeUnit.NANOSECONDS.toMicros(countedUntilNanos - previousNanos);
        }

        private void count(AuditLog.Load load) {
            switch (plan) {
                case HIT -> report(load, load);
                case HIT_AND_FETCH -> report(load, new AuditLog.Load(0, 0, load.waitMicros()));
                case FETCH, BYPASS -> report(load, AuditLog.Load.NONE);
                case CHECK -> {}
            }
        }

        private void report(AuditLog.Load load, AuditLog.Load saved) {
            context.counters()
                    .audit
                    .observed(Objects.requireNonNull(request.route()).site(), load, saved);
        }

        @Override
        public void end(Fields trailers) {
            RecordedResponse own =
                    body == null
                            ? null
                            : new RecordedResponse(
                                    Objects.requireNonNull(head), body.toByteArray());
            body = null;
            next.end(trailers);
            Runnable update =
                    () -> {
                        if ((plan == Plan.FETCH || plan == Plan.HIT_AND_FETCH) && isFillable()) {
                            updateCache(own);
                        }
                    };
            if (own == null || plan == Plan.FETCH) {
                update.run();
            } else {
                auditor.forwarded(exchange, request, own, startNanos, cachedChecksum, update);
            }
        }

        private boolean isFillable() {
            return request.head().method().equals("GET")
                    && !request.isOnlyIfCached()
                    && !Signatures.isSigned(request.head())
                    && !PassThrough.hasLogin(exchange, request);
        }

        /** Runs the fill that this request would have started. */
        private void updateCache(@Nullable RecordedResponse own) {
            Acquired found = stored.tryAcquire(request);
            if (found == Acquired.Nothing.ON_DISK) {
                stored.load(request, exchange.eventLoop(), () -> updateCache(own));
                return;
            }
            try (ObjectRef object = found instanceof ObjectRef acquired ? acquired : null) {
                StaleResponse stale =
                        object == null
                                ? null
                                : new StaleResponse(object, StaleResponse.Fallback.FORBIDDEN);
                FillRequest fill = request.toFetch(exchange.visitor(), invalidator);
                if (object != null && isUsable(object)) {
                    filled(Outcome.HIT, own);
                } else if (own != null && isReusable()) {
                    // A response to a request with credentials is checked as soon as it is stored,
                    // because it may be personalized for a visitor who never requests the page
                    // again.
                    fills.replay(
                            fill,
                            own,
                            exchange.eventLoop(),
                            stale,
                            outcome ->
                                    exchange.onLoop(() ->
                                            filled(
                                                    outcome,
                                                    outcome == Outcome.HIT || hasCredentials()
                                                            ? own
                                                            : null)));
                } else if (isWorthFetching()) {
                    fetch(stale, own);
                }
            }
        }

        private void fetch(@Nullable StaleResponse stale, @Nullable RecordedResponse own) {
            CacheRequest guest = hasCredentials() ? request.withoutCredentials() : request;
            // Without credentials, the request may select a different variant than the one that was
            // found.
            boolean mayValidate =
                    stale != null
                            && (!hasCredentials()
                                    || (!stale.head()
                                                    .freshness()
                                                    .isServable(context.clock().millis())
                                            && StoredResponses.isRepeatable(
                                                    VaryKey.of(
                                                            stale.head().fields(),
                                                            request.head().fields()))));
            fills.refresh(
                    guest.toFetch(exchange.visitor(), invalidator),
                    exchange.eventLoop(),
                    mayValidate ? stale : null,
                    (outcome, _) -> {
                        exchange.onLoop(() -> filled(outcome, own));
                    });
        }

        private boolean isUsable(ObjectRef object) {
            StoredHead cached = object.head();
            return cached.verdict(context.cluster().activePurges(), request.key())
                            == ActivePurges.Verdict.CURRENT
                    && cached.freshness().isServable(context.clock().millis())
                    && request.mayGet(cached);
        }

        private boolean hasCredentials() {
            return Credentials.find(request.unkeyedFields()) != null;
        }

        /**
         * Returns whether the client's response can stand in for the response that a fill would
         * have received.
         */
        private boolean isReusable() {
            Fields sent = exchange.request().fields();
            Fields compared = hasCredentials() ? Credentials.withoutHarmlessCookies(sent) : sent;
            return context.cluster().lastPurgeIndex() == purgeIndex
                    && !request.differsFromKey()
                    && Tokens.cookies(compared).equals(Tokens.cookies(request.head().fields()));
        }

        /**
         * Returns whether a second request is safe and is likely to yield a response that can be
         * stored.
         */
        private boolean isWorthFetching() {
            ResponseHead received = Objects.requireNonNull(head);
            ResponseHead whole =
                    isPartial(received) ? new ResponseHead(200, received.fields()) : received;
            long now = context.clock().millis();
            var times = new ResponseTimes(now, now, context.clock().wallMillis());
            return !hints.has(request.key(), Hint.NOT_STORED)
                    && !hints.has(request.key(), Hint.TOO_LARGE)
                    && Storability.decide(
                                    request.withoutCredentials().head(),
                                    whole,
                                    times,
                                    request.storePolicy())
                            instanceof Storability.Store store
                    && store.freshness().isServable(now);
        }

        /**
         * Records the outcome of the fill.
         *
         * @param own the client's response if it should be compared with the newly stored response,
         *     otherwise null
         */
        private void filled(Outcome outcome, @Nullable RecordedResponse own) {
            if (!(stored.tryAcquire(request) instanceof ObjectRef object)) {
                return;
            }
            try (object) {
                if (!isUsable(object)) {
                    return;
                }
                if (outcome != Outcome.MISS) {
                    // The request would have shared another request's fetch or a peer's copy.
                    report(AuditLog.Load.NONE, new AuditLog.Load(1, bodyBytes, 0));
                }
                if (own != null && plan == Plan.FETCH) {
                    auditor.forwarded(
                            exchange,
                            request,
                            own,
                            startNanos,
                            OptionalInt.of(object.checksum()),
                            () -> {});
                }
            }
        }

        @Override
        public void interim(ResponseHead interim) {
            next.interim(interim);
        }

        @Override
        public void halfClosed() {
            next.halfClosed();
        }

        @Override
        public void failed(OriginFailure failure) {
            next.failed(failure);
        }

        @Override
        public void writable() {
            next.writable();
        }
    }
}
