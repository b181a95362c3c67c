package io.neurocache.edge.cache;

import io.netty.channel.EventLoop;
import io.neurocache.base.Sha256;
import io.neurocache.base.staleness.ContentKind;
import io.neurocache.edge.cache.audit.Comparisons;
import io.neurocache.edge.cache.audit.Network;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Signatures;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.edge.store.ObjectRef;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks cached responses against the origin and acts on the results.
 *
 * <p>A check needs the origin's response to a visitor's unmodified request. For a small share of
 * hits, the auditor sends that request in the background. A request with credentials is forwarded
 * instead, because its response may contain something that is sent only once, such as a renewed
 * login cookie. A request for a stale response is also forwarded, because serving it would start a
 * revalidation that replaces the response before it can be compared. For all forwarded requests,
 * {@link Observer} supplies the response. In both cases, {@link Comparisons} classifies the
 * difference, {@link AuditLog} counts it.
 *
 * <p>This class is thread-safe. Responses are compared on a background worker.
 */
final class Auditor {
    private static final Logger LOG = LoggerFactory.getLogger(Auditor.class);

    /**
     * The sampling interval for hits. Only one in this many hits updates the site's budget, so that
     * event loops rarely contend for it.
     */
    private static final int HITS_PER_DRAW = 16;

    /**
     * The factor by which a static file is less likely to be checked than a page. Files make up
     * most hits, but are rarely personalized.
     */
    private static final int FILE_ODDS = 8;

    private static final int MAX_QUEUED_BYTES = 8 << 20;

    /**
     * The fixed overhead, in bytes, that is charged for each queued response on top of its size. It
     * keeps the queue short, because even a small compressed body can be slow to compare.
     */
    private static final int CHECK_OVERHEAD_BYTES = 32 << 10;

    /** The estimated heap usage of a header line, not counting its text. */
    private static final int LINE_OVERHEAD_BYTES = 128;

    private final EdgeContext context;
    private final ErrorBarrier barrier;
    private final StoredResponses stored;
    private final UpstreamSelector upstreams;
    private final Forwarder forwarder;
    private final Worker worker;
    private final Comparisons comparisons;
    private final Map<String, CheckBudget> budgets = new ConcurrentHashMap<>();

    /** Limits the responses that are waiting for the worker, with one permit per byte. */
    private final Semaphore queueSpace = new Semaphore(MAX_QUEUED_BYTES);

    Auditor(
            EdgeContext context,
            StoredResponses stored,
            UpstreamSelector upstreams,
            Forwarder forwarder,
            Worker worker) {
        this.context = context;
        this.barrier = new ErrorBarrier("checking a hit", context.clock()::nanoTime);
        this.stored = stored;
        this.upstreams = upstreams;

        this.forwarder = forwarder;

        this.worker = worker;
        this.comparisons = new Comparisons(context.clock(), worker);
    }

    /**
     * Counts a hit toward the next check, and occasionally selects it for that check. The caller
     * remains responsible for closing {@code object}.
     *
     * @param isStale whether serving the hit would start a revalidation
     * @return true if the caller must pass the request to {@link Observer#diverted} instead of
     *     serving it
     */
    boolean divertsHit(Exchange exchange, CacheRequest request, ObjectRef object, boolean isStale) {
        try {
            return startCheck(exchange, request, object, isStale);
        } catch (RuntimeException | Error e) {
            barrier.report(e);
            return false;
        }
    }

    private boolean startCheck(
            Exchange exchange, CacheRequest request, ObjectRef object, boolean isStale) {
        Route route = request.route();
        if (route == null || request.peer() != null) {
            return false;
        }
        if (isStale && request.head().fields().contains("Range")) {
            // Forwarding this request would yield a partial response, which cannot be compared.
            return false;
        }
        if (!isRoutineCheck(exchange, request, route, object)) {
            return false;
        }
        if (isStale || sendsCredentials(exchange, request, route)) {
            boolean isPaid = budgetOf(route, budgets).tryPay(route, network(exchange));
            if (isPaid) {
                charge(route, object.bodyLength());
            }
            return isPaid;
        }
        var check =
                new PendingCheck(
                        exchange,
                        request,
                        route,
                        budgetOf(route, budgets),
                        object.head().fields(),
                        context.clock().nanoTime(),
                        /* isRepeatable= */ true);
        int checksum = object.checksum();
        check.repeat(response -> response.ifPresent(own -> check.compareWithCache(own, checksum)));
        return false;
    }

    /** Returns whether any of the visitor's credentials reach the origin if a hit is checked. */
    private static boolean sendsCredentials(Exchange exchange, CacheRequest request, Route route) {
        Fields sent =
                route.requestFields().without(request.unshared(exchange.request()).head().fields());
        return Credentials.areForwarded(sent);
    }

    private static Network network(Exchange exchange) {
        return Network.of(exchange.visitor());
    }

    private static boolean isFile(Fields response) {
        return ContentKind.ofMediaType(response.first("Content-Type")) == ContentKind.FILE;
    }

    private void charge(Route route, long bodyBytes) {
        context.counters().checkRequests.increment();
    }

    /** Returns the anonymous request for the variant that the given response belongs to. */
    private static CacheRequest anonymize(CacheRequest request, Fields response) {
        return request.asOwn(Purpose.CHECK, Tokens.list(response, "Vary"));
    }

    private boolean isRoutineCheck(
            Exchange exchange, CacheRequest request, Route route, ObjectRef object) {
        RandomGenerator random = context.environment().random();
        if (random.nextInt(HITS_PER_DRAW) != 0 || !route.get(RouteKey.CHECK_HITS)) {
            return false;
        }
        CheckBudget budget = budgetOf(route, budgets);
        budget.earnHits(HITS_PER_DRAW);
        Network network = network(exchange);

        return budget.isCheckDue(network)
                && maySample(exchange, request, route, object)
                && (random.nextInt(FILE_ODDS) == 0 || !isFile(object.head().fields()))
                && budget.tryStartCheck(network);
    }

    private boolean maySample(
            Exchange exchange, CacheRequest request, Route route, ObjectRef object) {
        return route.get(RouteKey.CHECK_HITS)
                && isComparable(object)
                && isComparable(exchange, request)
                && !request.isOnlyIfCached()
                && !(request.head().fields().contains("Range")
                        && sendsCredentials(exchange, request, route))
                && !upstreams.origins().isFailing(request.group())
                && !upstreams.origins().isLimited(request.group());
    }

    private static boolean isComparable(ObjectRef object) {
        return !object.head().isSliced() && object.bodyLength() <= RecordedResponse.MAX_BYTES;
    }

    /**
     * Returns whether a request can be checked. Requests whose URL differs from the cache key are
     * skipped, because many pages contain their own URL and would look personalized.
     */
    private static boolean isComparable(Exchange exchange, CacheRequest request) {
        return CacheKey.isPage(request.key())
                && request.key().length() <= 2048
                && !request.differsFromKey()
                && request.head().method().equals("GET")
                && !Signatures.isSigned(request.head())
                && !PassThrough.hasLogin(exchange, request);
    }

    private CheckBudget budgetOf(Route route, Map<String, CheckBudget> bySite) {
        CheckBudget known = bySite.get(route.site());
        return known != null
                ? known
                : bySite.computeIfAbsent(
                        route.site(), _ -> new CheckBudget(context.clock(), context.observer()));
    }

    /**
     * Discards the state for each site, because the new routes may have different sites and
     * origins.
     */
    void routesReplaced() {
        budgets.clear();
    }

    /**
     * Checks a response that a client has received from the origin. Must be called on the
     * exchange's event loop.
     *
     * @param cachedChecksum the checksum of the stored body that the cache would have served, or
     *     empty if the client is {@linkplain #excludes excluded}
     * @param then runs on the event loop once the stored response is no longer needed
     */
    void forwarded(
            Exchange exchange,
            CacheRequest request,
            RecordedResponse own,
            long requestedNanos,
            OptionalInt cachedChecksum,
            Runnable then) {
        Route route = Objects.requireNonNull(request.route());
        boolean isExcluded = cachedChecksum.isEmpty();
        CheckBudget budget = budgetOf(route, budgets);
        if (route.isObserved()) {
            budget.earnObserved(network(exchange));
        }
        int bytes =
                CHECK_OVERHEAD_BYTES + own.length() + (int) exchange.request().fields().sizeBytes();
        if (!isComparable(exchange, request)
                || (isExcluded && !budget.tryCompare(network(exchange)))) {
            then.run();
            return;
        }
        if (!queueSpace.tryAcquire(bytes)) {
            if (!isExcluded) {
                context.counters()
                        .audit
                        .checked(route.site(), request.key(), AuditLog.Result.INCONCLUSIVE, 1);
            }
            then.run();
            return;
        }
        // The origin has already acted on this request, and must not do so twice for a signed-in
        // visitor.
        var check =
                new PendingCheck(
                        exchange,
                        request,
                        route,
                        budget,
                        own.head().fields(),
                        requestedNanos,
                        !sendsCredentials(exchange, request, route));
        worker.execute(() -> {
            queueSpace.release(bytes);
            if (cachedChecksum.isPresent()) {
                check.compareWithCache(own, cachedChecksum.getAsInt());
            }
            exchange.execute(then);
        });
    }

    /**
     * A check in progress. It is created on an event loop and continues on the worker. The
     * visitor's headers are kept only until it ends.
     */
    private final class PendingCheck implements Comparisons.Subject {
        private final EventLoop loop;
        private final CacheRequest request;
        private final Route route;
        private final CheckBudget budget;
        private final Visitor visitor;
        private final RequestHead original;
        private final long requestedNanos;
        private final boolean isRepeatable;

        /**
         * The request with all visitor-specific information removed, except for the headers that
         * select the variant.
         */
        private CacheRequest anonymous;

        private boolean isOfCachedResponse;
        private boolean mayOwnCopy;

        /** Whether the budget has allowed this check to start sending requests. */
        private boolean isAdmitted;

        private int prepaidRequests;

        PendingCheck(
                Exchange exchange,
                CacheRequest request,
                Route route,
                CheckBudget budget,
                Fields response,
                long requestedNanos,
                boolean isRepeatable) {
            this.loop = exchange.eventLoop();
            this.request = request;
            this.route = route;
            this.budget = budget;
            this.visitor = exchange.visitor();

            RequestHead sent = Observer.withKnownCodings(forwarder.toOrigin(exchange, request));
            this.original =
                    sent.withFields(
                            sent.fields()
                                    .without(line ->
                                            line.is(FieldKind.NOT_SHARED)
                                                    && !line.isNamed("Host")));
            this.requestedNanos = requestedNanos;
            this.isRepeatable = isRepeatable;
            this.isAdmitted = !route.isObserved();
            this.anonymous =
                    anonymize(request, route.storePolicy().keyFields().addToVary(response));
        }

        /**
         * Compares a response with the stored response, unless the stored response has been
         * replaced in the meantime.
         */
        void compareWithCache(RecordedResponse own, int checksum) {
            try (ObjectRef object = stored.acquire(request)) {
                if (object != null
                        && object.checksum() == checksum
                        && isComparable(object)
                        && object.head().verdict(context.cluster().activePurges(), request.key())
                                != ActivePurges.Verdict.PURGED) {
                    // The stored Vary header decides who shares this response, even if the
                    // visitor's response lists more headers.
                    anonymous = anonymize(request, object.head().fields());
                    isOfCachedResponse = true;
                    mayOwnCopy =
                            !isFile(object.head().fields())
                                    && Credentials.find(request.unkeyedFields()) != null;
                    comparisons.compare(this, own, HeapCopy.of(object));
                }
            } catch (IOException e) {
                LOG.debug(
                        "cannot read {} for a check: {}",
                        UrlText.of(request.key()),
                        e.getMessage());
            }
        }

        /** Returns whether {@code Vary} already keeps other visitors from getting this response. */
        private boolean variesByCredentials() {
            // A header such as HX-Request selects a page fragment, which all visitors share.
            Fields identifying =
                    anonymous
                            .unkeyedFields()
                            .without(line ->
                                    line.is(FieldKind.SELECTOR) && !line.is(FieldKind.SECRET));
            return !isRepeatable && Credentials.find(identifying) != null;
        }

        @Override
        public String variant() {
            StringBuilder text =
                    new StringBuilder(request.key()).append('\n').append(route.identity());
            anonymous
                    .head()
                    .without("Accept-Encoding")
                    .fields()
                    .forEach((name, value) ->
                            text.append('\n').append(Tokens.lower(name)).append(':').append(value));
            return HexFormat.of().formatHex(Sha256.of(text.toString()));
        }

        @Override
        public long requestedNanos() {
            return requestedNanos;
        }

        @Override
        public boolean hasCredentials() {
            return !isRepeatable;
        }

        @Override
        public boolean mayOwnCopy() {
            return mayOwnCopy && !variesByCredentials();
        }

        @Override
        public int bytes() {
            return bytesOf(original.fields()) + bytesOf(request.head().fields());
        }

        private static int bytesOf(Fields fields) {
            return (int) fields.sizeBytes() + fields.count() * LINE_OVERHEAD_BYTES;
        }

        @Override
        public Freshness.Source lifetimeSource(ResponseHead response) {
            long now = context.clock().millis();
            var times = new ResponseTimes(now, now, context.clock().wallMillis());
            return Storability.decide(anonymous.head(), response, times, request.storePolicy())
                                    instanceof Storability.Store(_, Freshness freshness)
                            && (freshness.isServable(now)
                                    || freshness.staleWhileRevalidateSeconds() > 0)
                    ? freshness.source()
                    : Freshness.Source.NONE;
        }

        @Override
        public void repeat(Consumer<Optional<RecordedResponse>> callback) {
            send(
                    isRepeatable
                            ? original
                            : upstreams
                                    .requests()
                                    .shared(request.withCredentialsOf(anonymous).client(visitor)),
                    callback);
        }

        @Override
        public void sample(Consumer<Optional<RecordedResponse>> callback) {
            Visitor stranger = Visitor.none(CacheKey.scheme(request.key())).asStranger();
            send(upstreams.requests().shared(anonymous.client(stranger)), callback);
        }

        private void send(RequestHead toOrigin, Consumer<Optional<RecordedResponse>> callback) {
            var extra =
                    new CheckRequest((response, bytes) -> {
                        budget.ended();
                        charge(route, bytes);
                        worker.execute(() -> callback.accept(response));
                    });
            Runnable start =
                    () -> {
                        try {
                            loop.execute(() -> extra.send(upstreams, loop, request, toOrigin));
                        } catch (RejectedExecutionException closed) {
                            LOG.debug("skipped a check because the edge has been closed");
                        }
                    };
            if (variesByCredentials()
                    || upstreams.origins().isFailing(request.group())
                    || !tryPay()
                    || !budget.trySend(upstreams.origins().isLimited(request.group()), start)) {
                worker.execute(() -> callback.accept(Optional.empty()));
            }
        }

        private boolean tryPay() {
            if (!isAdmitted && budget.allowsInvestigation(route, network())) {
                isAdmitted = true;
                prepaidRequests = route.isObserved() ? budget.prepay(network()) : 0;
            }
            if (prepaidRequests > 0) {
                prepaidRequests--;
                return true;
            }
            return isAdmitted && budget.tryPay(route, network());
        }

        @Override
        public void stoppedRequesting() {
            budget.addToAllowance(network(), prepaidRequests);
            prepaidRequests = 0;
        }

        @Override
        public void concluded(AuditLog.Result result, boolean isCopyWrong) {
            if (isOfCachedResponse) {
                context.counters().audit.checked(route.site(), request.key(), result, 1);
            }
        }

        @Override
        public void differed() {
            context.counters()
                    .audit
                    .raiseAlarm(route.site(), request.key(), context.clock().millis());
        }

        @Override
        public Network network() {
            return Network.of(visitor);
        }
    }
}
