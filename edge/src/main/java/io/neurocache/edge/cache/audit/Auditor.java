package io.neurocache.edge.cache.audit;

import io.netty.channel.EventLoop;
import io.neurocache.base.ContentKind;
import io.neurocache.base.LruTable;
import io.neurocache.base.Sha256;
import io.neurocache.edge.cache.forwarding.PassThrough;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.request.HeapCopy;
import io.neurocache.edge.cache.request.StoredResponses;
import io.neurocache.edge.cache.upstream.ClientRequest;
import io.neurocache.edge.cache.upstream.OriginProbe;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Signatures;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.store.ObjectRef;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks cached responses against the origin. The results are only reported, and never change what
 * is served or stored.
 *
 * <p>A check needs the origin's response to a visitor's unmodified request, and the node never
 * repeats such a request. The auditor therefore selects a small share of hits to be forwarded, and
 * {@link Observer} supplies their responses, as it does for all hits of a trial. A {@link
 * CheckedPage} judges them, for which it may want the answers to a few of the node's own requests.
 *
 * <p>This class is thread-safe. Responses are compared on a background worker.
 */
public final class Auditor {
    private static final Logger LOG = LoggerFactory.getLogger(Auditor.class);

    /**
     * Only one in this many hits updates the site's budget, so that event loops rarely contend for
     * it.
     */
    private static final int HITS_PER_DRAW = 16;

    /**
     * The factor by which a static file is less likely to be checked than a page. Files make up
     * most hits, but are rarely personalized.
     */
    private static final int FILE_ODDS = 8;

    private static final int FOLLOW_UPS = 16;
    private static final int MAX_URL_CHARS = 2_048;
    private static final int MAX_PAGE_BYTES = 8 << 20;
    private static final int MAX_QUEUED_BYTES = 8 << 20;

    /**
     * The fixed overhead, in bytes, that is charged for each queued response on top of its size. It
     * keeps the queue short, because even a small compressed body can be slow to compare.
     */
    private static final int CHECK_OVERHEAD_BYTES = 32 << 10;

    /**
     * The errors for a malformed request, a precondition or a rate limit, which say nothing about a
     * page.
     */
    private static final Set<Integer> REJECTIONS =
            Set.of(400, 406, 408, 412, 413, 414, 416, 421, 425, 429, 431);

    /** The headers that tell visitors apart, together with their addresses. */
    private static final List<String> IDENTIFYING =
            List.of("Cookie", "Authorization", "User-Agent", "Accept-Language");

    private final EdgeContext context;
    private final StoredResponses stored;
    private final UpstreamSelector upstreams;
    private final Worker worker;
    private final Map<String, CheckBudget> budgets = new ConcurrentHashMap<>();

    /** Limits the responses that are waiting for the worker, with one permit per byte. */
    private final Semaphore queueSpace = new Semaphore(MAX_QUEUED_BYTES);

    /** For each site, the page that most recently had an unexplained difference. */
    private final Map<String, Suspect> suspects = new ConcurrentHashMap<>();

    /** The evidence about each variant of a page. Confined to the worker. */
    private LruTable<CheckedPage> pages = new LruTable<>(MAX_PAGE_BYTES);

    /**
     * A page whose next few hits are checked if they are signed in or come from the given network.
     */
    private record Suspect(String key, long network, AtomicInteger checksLeft) {}

    /** Creates an auditor that has not seen any pages yet. */
    public Auditor(
            EdgeContext context,
            StoredResponses stored,
            UpstreamSelector upstreams,
            Worker worker) {
        this.context = context;
        this.stored = stored;
        this.upstreams = upstreams;
        this.worker = worker;
    }

    /**
     * Counts a request that has found a copy, and returns whether it should be checked if it is a
     * hit. Call {@link #tryClaim} before forwarding it.
     */
    public boolean isDue(Exchange exchange, CacheRequest request, ObjectRef copy) {
        Route route = request.route();
        if (route == null || request.peer() != null || !route.mayCheck(copy.head().terms())) {
            return false;
        }
        return (isFollowUp(exchange, request, route) || isDrawn(route, copy))
                && isComparable(copy)
                && isComparable(exchange, request)
                && !request.isOnlyIfCached()
                && !request.head().fields().contains("Range")
                && !upstreams.origins().isFailing(request.group())
                && !upstreams.origins().isLimited(request.group());
    }

    private boolean isFollowUp(Exchange exchange, CacheRequest request, Route route) {
        Suspect suspect = suspects.get(route.site());
        return suspect != null
                && suspect.checksLeft.get() > 0
                && suspect.key.equals(request.key())
                && (suspect.network == exchange.visitor().network() || request.isSignedIn());
    }

    private boolean isDrawn(Route route, ObjectRef copy) {
        RandomGenerator random = context.environment().random();
        return random.nextInt(HITS_PER_DRAW) == 0
                && budgetOf(route).countHits(HITS_PER_DRAW)
                && (random.nextInt(FILE_ODDS) == 0
                        || ContentKind.ofMediaType(copy.head().fields().first("Content-Type"))
                                != ContentKind.FILE);
    }

    private static boolean isComparable(ObjectRef copy) {
        return !copy.head().isSliced() && copy.bodyLength() <= RecordedResponse.MAX_BYTES;
    }

    /**
     * Returns whether a request can be checked. Requests whose URL differs from the cache key are
     * skipped, because many pages contain their own URL and would look personalized.
     */
    private static boolean isComparable(Exchange exchange, CacheRequest request) {
        return CacheKey.isPage(request.key())
                && request.key().length() <= MAX_URL_CHARS
                && !request.differsFromKey()
                && request.head().method().equals("GET")
                && !Signatures.isSigned(request.head())
                && !PassThrough.hasLogin(exchange, request);
    }

    /**
     * Pays for a check that {@link #isDue}, or returns false if the site's rate limit forbids it.
     */
    public boolean tryClaim(Exchange exchange, CacheRequest request) {
        Route route = Objects.requireNonNull(request.route());
        Suspect suspect = suspects.get(route.site());
        if (suspect != null && isFollowUp(exchange, request, route)) {
            suspect.checksLeft.decrementAndGet();
        }
        boolean isPaid = budgetOf(route).tryCheck();
        if (isPaid) {
            context.counters().checkRequests.increment();
        }
        return isPaid;
    }

    /** Counts a page view of a trial, which earns part of a request. */
    void viewed(Route route) {
        budgetOf(route).countView();
    }

    /**
     * Starts one of the node's own requests, if the route and the site's budget allow it.
     *
     * @param send sends the request, and runs its argument when the request has ended
     */
    void ifAllowed(CacheRequest own, SharingTerms terms, Consumer<Runnable> send) {
        Route route = Objects.requireNonNull(own.route());
        CheckBudget budget = budgetOf(route);
        // The request still has a visitor's credentials if the response varies by them.
        if (route.mayCheck(terms)
                && !own.isSignedIn()
                && !upstreams.origins().isFailing(own.group())
                && budget.tryStartRequest(route)) {
            context.counters().checkRequests.increment();
            send.accept(budget::requestEnded);
        }
    }

    private CheckBudget budgetOf(Route route) {
        CheckBudget known = budgets.get(route.site());
        return known != null
                ? known
                : budgets.computeIfAbsent(route.site(), _ -> new CheckBudget(context.clock()));
    }

    /** Discards all state, because the new routes may have different sites and origins. */
    public void routesReplaced() {
        budgets.clear();
        suspects.clear();
        worker.execute(() -> pages = new LruTable<>(MAX_PAGE_BYTES));
    }

    /**
     * A hit that the origin has answered instead of the cache.
     *
     * @param copyChecksum the checksum of the stored body that the cache would have served
     * @param saved what a trial has counted as saved by this hit
     */
    record Forwarded(RecordedResponse response, int copyChecksum, AuditLog.Load saved) {}

    /**
     * Compares a visitor's response with the copy, unless that has been replaced in the meantime.
     * Must be called on the exchange's event loop.
     *
     * @param then runs on the event loop once the copy is no longer needed
     */
    void check(Exchange exchange, CacheRequest request, Forwarded hit, Runnable then) {
        if (!isComparable(exchange, request) || isFailure(hit.response)) {
            then.run();
            return;
        }
        var check = new PendingCheck(exchange, request);
        int bytes =
                CHECK_OVERHEAD_BYTES
                        + hit.response.length()
                        + (int) exchange.request().fields().sizeBytes();
        if (!queueSpace.tryAcquire(bytes)) {
            check.giveUp();
            then.run();
            return;
        }
        worker.execute(() -> {
            queueSpace.release(bytes);
            check.compare(hit);
            exchange.execute(then);
        });
    }

    private static boolean isFailure(RecordedResponse response) {
        int status = response.head().status();
        return status >= 500 || REJECTIONS.contains(status);
    }

    /** A check in progress. It is created on an event loop and continues on the worker. */
    private final class PendingCheck {
        private final EventLoop loop;
        private final CacheRequest request;
        private final Route route;
        private final Visitor visitor;
        private final Fields sent;

        PendingCheck(Exchange exchange, CacheRequest request) {
            this.loop = exchange.eventLoop();
            this.request = request;
            this.route = Objects.requireNonNull(request.route());
            this.visitor = exchange.visitor();
            this.sent = exchange.request().fields();
        }

        void compare(Forwarded hit) {
            try (ObjectRef copy = stored.acquire(request)) {
                if (copy != null
                        && copy.checksum() == hit.copyChecksum
                        && isComparable(copy)
                        && copy.head().verdict(context.cluster().activePurges(), request.key())
                                != ActivePurges.Verdict.PURGED) {
                    compare(hit, copy);
                }
            } catch (IOException e) {
                LOG.debug("cannot compare {}: {}", UrlText.of(request.key()), e.getMessage());
                giveUp();
            }
        }

        private void compare(Forwarded hit, ObjectRef copy) throws IOException {
            CacheRequest own = request.asOwn(Purpose.CHECK, copy.head());
            SharingTerms terms = copy.head().terms();
            CheckedPage page = pageOf(own);
            if (route.isObserved() && terms.storedFrom() == Sender.NODE) {
                page.usedStandIn(hit.saved);
            }
            RecordedResponse cached = HeapCopy.of(copy);
            PageVersion received = versionOf(hit.response);
            String identity =
                    visitor.address() + " " + IDENTIFYING.stream().map(sent::all).toList();
            page.compare(
                    ByteBuffer.wrap(Sha256.of(identity)).getLong(),
                    received,
                    hit.response.isSameAs(cached) ? received : versionOf(cached),
                    context.clock().millis());
            updateSuspect(page);
            if (page.wantsSample()) {
                sample(page, own, terms);
            }
        }

        private PageVersion versionOf(RecordedResponse response) throws IOException {
            return PageVersion.of(
                    response, route.get(RouteKey.IGNORE_RANDOM), context.clock().wallMillis());
        }

        void giveUp() {
            context.counters()
                    .audit
                    .checked(route.site(), request.key(), AuditLog.Result.INCONCLUSIVE, 1);
        }

        private CheckedPage pageOf(CacheRequest own) {
            var text = new StringBuilder(own.key()).append('\n').append(route.identity());
            own.head()
                    .without("Accept-Encoding")
                    .fields()
                    .forEach((name, value) ->
                            text.append('\n').append(Tokens.lower(name)).append(':').append(value));
            String variant = Sha256.hex(text.toString());
            long now = context.clock().millis();
            CheckedPage page = pages.get(variant);
            if (page == null || page.isExpired(now)) {
                page = new CheckedPage(context.counters().audit, route.site(), own.key(), now);
                pages.put(variant, page, CheckedPage.BYTES + own.key().length());
            }
            return page;
        }

        private void updateSuspect(CheckedPage page) {
            Suspect known = suspects.get(route.site());
            boolean isKnown = known != null && known.key.equals(request.key());
            if (page.isUnexplained() && !isKnown) {
                suspects.put(
                        route.site(),
                        new Suspect(
                                request.key(), visitor.network(), new AtomicInteger(FOLLOW_UPS)));
            } else if (!page.isUnexplained() && isKnown) {
                suspects.remove(route.site());
            }
        }

        private void sample(CheckedPage page, CacheRequest own, SharingTerms terms) {
            ifAllowed(
                    own,
                    terms,
                    ended ->
                            send(
                                    own,
                                    response -> {
                                        ended.run();
                                        // The evidence is discarded if the routes change during the
                                        // request.
                                        if (page.equals(pageOf(own))
                                                && response.isPresent()
                                                && tryAdd(page, response.get())
                                                // In a trial, the next visitors confirm an edit at
                                                // no cost.
                                                && page.mayBeEdited()
                                                && !route.isObserved()) {
                                            sample(page, own, terms);
                                        }
                                    }));
        }

        private boolean tryAdd(CheckedPage page, RecordedResponse sample) {
            if (isFailure(sample)) {
                return false;
            }
            try {
                page.sampled(versionOf(sample), context.clock().millis());
                updateSuspect(page);
                return true;
            } catch (IOException e) {
                LOG.debug(
                        "cannot read a sample of {}: {}",
                        UrlText.of(request.key()),
                        e.getMessage());
                return false;
            }
        }

        /** Sends the node's own request, and passes the response to a callback on the worker. */
        private void send(CacheRequest own, Consumer<Optional<RecordedResponse>> callback) {
            ClientRequest client = own.client(Visitor.none(CacheKey.scheme(own.key())));
            Caller caller = Caller.of(Caller.EDGE, null, Purpose.CHECK, own.urls(), own.route());
            // The extra byte reveals a body that is too large to compare.
            int limit = RecordedResponse.MAX_BYTES + 1;
            try {
                var _ =
                        OriginProbe.collect(upstreams, loop, client, caller, limit)
                                .thenApply(
                                        response -> response.filter(each -> each.length() < limit))
                                .thenAccept(response ->
                                        worker.execute(() -> callback.accept(response)));
            } catch (RejectedExecutionException closed) {
                LOG.debug("skipped a check because the edge has been closed");
            }
        }
    }
}
