package io.neurocache.edge.cache.fill;

import io.netty.channel.EventLoop;
import io.neurocache.base.Check;
import io.neurocache.edge.cache.fill.KeyHints.Hint;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.edge.store.Acquired;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.Variants;
import io.neurocache.edge.store.compression.Compressor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the {@linkplain Fill fills} (shared upstream fetches) in progress, so that concurrent
 * requests for an object are collapsed into one fetch. A request either joins the running fill for
 * its object or starts a new fill.
 *
 * <p>A request that joins a running fill may receive a response that the origin sent before the
 * request arrived. This is safe as long as the node is allowed to serve from its cache, because no
 * purge can then be confirmed without this node's knowledge. While the node is not allowed to serve
 * from its cache, new requests are deferred until the running fill ends. The first deferred request
 * then starts another fill, whose response all the deferred requests can use (see {@link
 * #isFilledSince}). If the body is long or its length is unknown, the next fill starts as soon as
 * the headers have arrived. In all these cases, only one request at a time is waiting for the
 * origin to respond.
 *
 * <p>A fill is charged to the exchange that started it, and waits for an origin connection like any
 * other request. Background fills share a {@link FillBudget}, whose size is set by {@code
 * max-fills}.
 *
 * <p>This class is thread-safe. Each request is handled on its own event loop.
 */
public final class ActiveFills {
    /**
     * The number of fills that a request may wait for, without getting a usable response, before it
     * is given a dedicated fill.
     */
    public static final int MAX_ATTEMPTS = 3;

    /** The key of a fill that other requests cannot join. */
    private static final String EXCLUSIVE = "";

    private final Cluster cluster;
    private final EdgeCounters counters;
    private final Variants variants;
    private final KeyHints hints;
    private final Slicing slicing;
    private final FillBudget budget;
    private final FillServices services;

    private final List<FillOutcome.Observer> observers = new CopyOnWriteArrayList<>();
    private final RecentFills recent = new RecentFills();
    private final AtomicInteger waiting = new AtomicInteger();
    private final ConcurrentHashMap<String, Fill> joinable = new ConcurrentHashMap<>();

    private final AtomicLong lastNumber = new AtomicLong();

    /** Creates an instance with no running fills and no observers. */
    public ActiveFills(
            EdgeContext context,
            StoredObjects objects,
            UpstreamSelector upstreams,
            Compressor compressor,
            FailedRefreshes failedRefreshes,
            KeyHints hints,
            OriginAllowance allowance) {
        this.cluster = context.cluster();
        this.counters = context.counters();
        this.variants = objects.variants();
        this.hints = hints;
        this.budget = new FillBudget(context.limits().getInt(Limit.MAX_FILLS));

        ResponseStore store = objects.store();
        var fillStore = new FillStore(context, store, variants, compressor, recent);
        this.slicing = new Slicing(context, store, hints);

        this.services =
                new FillServices(
                        context,
                        upstreams,
                        store,
                        fillStore,
                        slicing,
                        failedRefreshes,
                        hints,
                        budget,
                        allowance,
                        observers,
                        waiting);
    }

    /**
     * Adds an observer of all later outcomes. Observers are called in the order in which they were
     * added. Each runs behind an error barrier, so that its bugs cannot keep a fill from releasing
     * its resources, or the other observers from learning.
     */
    public void observe(FillOutcome.Observer observer) {
        var barrier = new ErrorBarrier("observing a fetch", services.context().clock()::nanoTime);
        observers.add((request, startMillis, outcome) ->
                barrier.run(() -> observer.learn(request, startMillis, outcome)));
    }

    /** Creates a fill, given the key under which other requests can find it. */
    private Fill create(
            String key, FillRequest request, EventLoop loop, @Nullable StaleResponse stale) {
        Consumer<Fill> onDetached =
                key.equals(EXCLUSIVE) ? null : fill -> joinable.remove(key, fill);
        return new Fill(services, request, loop, lastNumber.incrementAndGet(), onDetached, stale);
    }

    /** Lets a request join a running fill, or starts one. Call this on the request's event loop. */
    public void fetch(WaitingRequest request) {
        fetch(request, variants.vary(request.key()));
    }

    /**
     * Joins or starts the fill for a particular variant. Use this overload when the headers that
     * select the variant are known from a response that has not been stored yet.
     */
    public void fetch(WaitingRequest request, VaryKey vary) {
        FillRequest toFetch = request.toFetch();
        // A visitor's validation of a copy that is never fresh is of no use to other requests.
        StaleResponse stale = request.stale();
        boolean isAlone =
                stale != null && stale.head().freshness().isNeverFresh() && toFetch.own() == null;
        // A patient request may stay at the back of a crowded queue, so nobody must join it.
        // Its fill also skips the peers, which would send it back again.
        String key =
                isAlone || toFetch.standing().isPatient() || request.attempts() >= MAX_ATTEMPTS
                        ? EXCLUSIVE
                        : sharedKey(toFetch, vary);
        if (key.equals(EXCLUSIVE)) {
            Fill own = create(key, toFetch, request.eventLoop(), request.stale());
            request.whenGone(() -> own.leave(request));
            own.start(request);
            return;
        }

        // Read the index before looking for a fill, so that we notice if any purge up to that index
        // has superseded the fill.
        long seenIndex = cluster.appliedIndex();
        boolean mayJoin = cluster.isLeased(seenIndex) || toFetch.mayReuse(cluster, seenIndex);
        Predicate<Fill> mayShare =
                running -> mayJoin || running.number() > request.fillsAtArrival();
        // A client request waits for at most one prefetch.
        boolean needsVisitor = request.hasWaitedForPrefetch();
        Joined joined =
                joinOrCreate(
                        key,
                        running ->
                                running.isJoinable(needsVisitor, toFetch.firstHop())
                                        && (mayShare.test(running) || running.isDeferring()),
                        () ->
                                isStoredMeanwhile(request)
                                        ? null
                                        : create(
                                                key,
                                                toFetch,
                                                request.eventLoop(),
                                                request.stale()));
        Fill fill = joined.fill();
        if (fill == null) {
            counters.collapsed.increment();
            request.retry();
            return;
        }
        request.whenGone(() -> fill.leave(request));
        if (joined.isNew()) {
            fill.start(request);
            return;
        }
        counters.collapsed.increment();
        if (mayShare.test(fill)) {
            fill.join(request);
        } else {
            fill.defer(request);
        }
    }

    /**
     * Returns whether another fill has stored a response since this request's lookup. A fill stores
     * its response before it leaves the table of running fills, so the request can repeat its
     * lookup instead of fetching the object again. This check applies only to the first attempt,
     * because the request may be unable to use the stored response.
     */
    private boolean isStoredMeanwhile(WaitingRequest request) {
        return request.attempts() == 0 && hasNewResponse(request);
    }

    /** Returns whether the cache has changed since a request's lookup, so that it may now hit. */
    public boolean hasNewResponse(WaitingRequest request) {
        StaleResponse stale = request.stale();
        if (stale != null) {
            return !stale.object().isCurrent();
        }
        try (ObjectRef stored =
                variants.acquire(request.key(), request.routeIdentity(), request.head().fields())) {
            return stored != null && !mustFetchWhole(request.key(), request.head(), stored.head());
        }
    }

    /**
     * Returns whether a request must treat a stored response as absent, because the request
     * downloads a file that can be fetched in one piece, and only some of its slices are stored.
     */
    public boolean mustFetchWhole(String key, RequestHead request, StoredHead stored) {
        return slicing.mustFetchWhole(request, stored) && !hasAllSlices(key, stored);
    }

    private boolean hasAllSlices(String key, StoredHead stored) {
        Slices slices = Objects.requireNonNull(stored.slices());
        long position = 0;
        while (position < slices.length()) {
            Slice slice =
                    slices.at(position, 1)
                            .largestCovering(
                                    each -> isSliceStored(each.key(key), stored.routeIdentity()));
            if (slice == null) {
                return false;
            }
            position = slice.last() + 1;
        }
        return true;
    }

    /** Returns whether a slice is in the cache, whether in memory or on disk. */
    public boolean isSliceStored(String sliceKey, long routeIdentity) {
        Acquired found = variants.tryAcquire(sliceKey, routeIdentity, Fields.EMPTY);
        if (found instanceof ObjectRef slice) {
            slice.close();
        }
        return found != Acquired.Nothing.ABSENT;
    }

    /**
     * Returns whether another fill has stored a response since the lookup that preceded a refresh.
     * A stale response that was merely removed still has to be fetched again.
     */
    private boolean isStoredMeanwhile(FillRequest request, @Nullable StaleResponse stale) {
        if (stale != null && stale.object().isCurrent()) {
            return false;
        }
        try (ObjectRef stored =
                variants.acquire(request.key(), request.routeIdentity(), request.head().fields())) {
            return stored != null;
        }
    }

    /**
     * Fetches or validates an object in the background. If a fill for the object is already
     * running, or has stored a response since the caller's lookup, no new fill is started.
     *
     * @param loop the current event loop, on which the fill will run
     * @param stale a stored response to validate, or null. The caller retains ownership of its
     *     reference.
     * @param whenClosed a callback that is invoked on an arbitrary event loop when the fill ends.
     *     It receives {@link Outcome#HIT} if this call sent no request, {@link Outcome#PEER} if the
     *     response came from a peer's cache, and {@link Outcome#MISS} otherwise. Its second
     *     argument is the number of body bytes that arrived.
     */
    public void refresh(
            FillRequest request,
            EventLoop loop,
            @Nullable StaleResponse stale,
            ObjLongConsumer<Outcome> whenClosed) {
        String key = sharedKey(request, variants.vary(request.key()));
        Predicate<Fill> isSuitable =
                running -> running.isJoinable(!request.terms().isSpeculative(), request.firstHop());
        Supplier<@Nullable Fill> newFill =
                () -> isStoredMeanwhile(request, stale) ? null : create(key, request, loop, stale);
        Joined joined =
                key.equals(EXCLUSIVE)
                        ? new Joined(newFill.get(), true)
                        : joinOrCreate(key, isSuitable, newFill);
        Fill fill = joined.fill();
        if (fill == null) {
            whenClosed.accept(Outcome.HIT, 0);
            return;
        }
        if (joined.isNew()) {
            fill.whenClosed(end -> whenClosed.accept(end.outcome(), end.bodyBytes()));
            fill.start(null);
        } else {
            fill.whenClosed(_ -> whenClosed.accept(Outcome.HIT, 0));
        }
    }

    /**
     * Works like {@link #refresh}, but uses the response that the origin has already sent for this
     * request. That response is older than the fill, so it is not protected against concurrent
     * purges. It may therefore be stored only on an observed route, whose cached responses never
     * reach a client.
     */
    public void replay(
            FillRequest request,
            RecordedResponse response,
            EventLoop loop,
            @Nullable StaleResponse stale) {
        Route route = request.client().route();
        Check.argument(
                route != null && route.isObserved(),
                "only an observed route may store a recorded response");
        refresh(request.answeredBy(response), loop, stale, (_, _) -> {});
    }

    /**
     * Returns the key under which requests share a fill, or {@link #EXCLUSIVE} if they must not.
     */
    private String sharedKey(FillRequest request, VaryKey vary) {
        if (hints.has(request.key(), Hint.NOT_STORED) || !Storability.mayCollapse(request.head())) {
            return EXCLUSIVE;
        }
        Fields fields = request.head().fields();
        return CacheKey.ofFetch(request.key(), request.routeIdentity(), vary, fields);
    }

    /**
     * The result of looking for a fill to join.
     *
     * @param fill the fill, or null if no fetch is needed
     * @param isNew whether the fill was just created, in which case the caller must start it
     */
    private record Joined(@Nullable Fill fill, boolean isNew) {}

    /**
     * Returns the running fill for a key, or creates a new fill if there is none that can be
     * joined.
     *
     * @param isSuitable tests whether the caller can wait for a running fill. If not, that fill is
     *     replaced.
     * @param newFill creates the fill, or returns null if a fetch is no longer needed
     */
    private Joined joinOrCreate(
            String key, Predicate<Fill> isSuitable, Supplier<@Nullable Fill> newFill) {
        @Nullable Fill found = joinable.get(key);
        if (found != null && isSuitable.test(found)) {
            return new Joined(found, false);
        }
        @Nullable Fill[] replaced = {null};
        boolean[] isNew = {false};
        @Nullable Fill fill =
                joinable.compute(
                        key,
                        (_, other) -> {
                            if (other != null && isSuitable.test(other)) {
                                return other;
                            }
                            replaced[0] = other;
                            isNew[0] = true;
                            return newFill.get();
                        });
        Fill old = replaced[0];
        if (old != null) {
            old.superseded();
        }
        return new Joined(fill, isNew[0]);
    }

    /**
     * Returns the sequence number of the most recent fill. Any fill that starts after this call has
     * a higher number.
     */
    public long lastNumber() {
        return lastNumber.get();
    }

    /**
     * Returns whether an object was stored or validated by a fill that started after the fill with
     * the given number.
     *
     * @param sequence the object's {@linkplain ObjectRef#sequence sequence number}
     */
    public boolean isFilledSince(long sequence, long number) {
        return recent.isNewerThan(sequence, number);
    }

    /** Returns the number of fills in progress. */
    public int running() {
        return budget.running();
    }

    /** Returns how much of the {@code max-fills} budget background fills are using. */
    public int unattended() {
        return budget.unattended();
    }

    /** Returns how much of the {@code max-fills} budget one client's background fills are using. */
    public long unattendedOf(Object client) {
        return budget.heldBy(client);
    }

    /** Returns the number of requests that are waiting for a fill. */
    public int waiting() {
        return waiting.get();
    }

    /** Returns whether a shared fill is running for a key that has no variants. */
    public boolean isRunning(String key, long routeIdentity) {
        return joinable.containsKey(
                CacheKey.ofFetch(key, routeIdentity, variants.vary(key), Fields.EMPTY));
    }
}
