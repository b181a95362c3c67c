package io.neurocache.edge.cache.fill;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.base.Budget;
import io.neurocache.base.Check;
import io.neurocache.base.InvariantViolation;
import io.neurocache.edge.cache.fill.FillState.AwaitingHead;
import io.neurocache.edge.cache.fill.FillState.Calling;
import io.neurocache.edge.cache.fill.FillState.Closed;
import io.neurocache.edge.cache.fill.FillState.Created;
import io.neurocache.edge.cache.fill.FillState.Flushing;
import io.neurocache.edge.cache.fill.FillState.Freshening;
import io.neurocache.edge.cache.fill.FillState.Passing;
import io.neurocache.edge.cache.fill.FillState.Starting;
import io.neurocache.edge.cache.fill.FillState.Storing;
import io.neurocache.edge.cache.fill.FillState.Streaming;
import io.neurocache.edge.cache.fill.KeyHints.Hint;
import io.neurocache.edge.cache.fill.ResponsePlan.Freshen;
import io.neurocache.edge.cache.fill.ResponsePlan.Pass;
import io.neurocache.edge.cache.fill.ResponsePlan.ServeStale;
import io.neurocache.edge.cache.fill.ResponsePlan.Store;
import io.neurocache.edge.cache.fill.ResponsePlan.StoreSliced;
import io.neurocache.edge.cache.fill.ResponsePlan.StoreUpload;
import io.neurocache.edge.cache.fill.ResponseRules.Received;
import io.neurocache.edge.cache.upstream.FetchPath;
import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.cache.upstream.FetchRequest;
import io.neurocache.edge.cache.upstream.RangeProbe;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.cache.upstream.UpstreamCall;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.Priority;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.ChangeRecord;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ByteRanges;
import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.http.rules.Conditional;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.Storability.Reason;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.BodyReader;
import io.neurocache.edge.store.BodyWriter;
import io.neurocache.edge.store.Pins;
import io.neurocache.edge.store.PurgeGuard;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.SelectedResponse;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredHead.Provenance;
import io.neurocache.edge.store.Variants;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A single upstream fetch whose response is shared by all requests waiting for the same object, a
 * technique known as request collapsing. The request that starts the fill is its <i>initiator</i>.
 * Prefetches and background revalidations have no initiator. Later requests either <i>join</i> the
 * fill to share its response, or are <i>deferred</i> and repeat their lookup afterward.
 *
 * <p>When the response headers arrive, {@link ResponseRules} decides what to do with the response.
 * The fill carries out that plan, moving through the following {@linkplain FillState states}:
 *
 * <pre>
 * State         Event                                  Result
 * ------------  -------------------------------------  ----------------------------------------
 * AwaitingHead  the response is cacheable              Streaming: sent to all waiting requests
 *               the first request for a peer's object  Passing: served from a {@link BufferedBody}
 *               the eviction policy rejects it         Passing: served without being written
 *               the response is to be sliced           Flushing: only the metadata is stored
 *               a part of an object that is not sliced Closed: requests retry without a range
 *               304 for the stored validators          Freshening
 *               an error, and stale-if-error applies   Closed: stale responses are served
 *               any other response                     Passing: all but the initiator retry
 *               the upstream fails or times out        Closed: a stale response or an error
 *               the origin is slow                     continues for the initiator only
 *               superseded, with no waiting requests   Closed
 * Freshening    the new metadata is written            Closed: the stored response is served
 *               the 304 is for a different response    Closed: object removed, requests retry
 * Streaming     the body ends, or the upstream fails   Flushing
 *               out of space, superseded or timed out  continues for current readers only
 *               as above, with no readers left         Closed: nothing is stored
 *               a large new body has no readers        Closed: nothing is stored
 * Flushing      a complete body is written             Closed: the response is published
 *               an incomplete body is written          Closed: client responses are aborted
 * Passing       there is no initiator                  Closed: the response is dropped
 *               the visitor's request was replaced     Closed: the visitor's request follows
 *               200 to a conditional or range request  continues with an {@link Excerpt}
 *               the body ends, or the upstream fails   Closed: the response ends or is aborted
 *               the client disconnects or is done      Closed: the upstream call is canceled
 * </pre>
 *
 * <p>Writes run on a disk thread, so a transition that stores data takes effect only when the write
 * completes or times out.
 *
 * <p>If a purge matches the response after the fill has started, joined requests retry instead of
 * sharing the response. Such a purge also prevents the response from being published (see {@link
 * PurgeGuard}).
 *
 * <p>A fill sends either a visitor's request or the node's own request. This {@linkplain
 * FillRequest#purpose purpose} never changes.
 *
 * <p>Client requests join a read-ahead, which they often catch up with, and send their own request
 * if it fails. They never join another prefetch, but are deferred until the prefetch ends or one
 * second has passed, after which the prefetch continues only for peers. No request waits for a
 * {@linkplain FillRequest#isCopyingAhead copy}, whose source may be farther away than the origin.
 * The request starts its own fill, which supersedes the copy.
 *
 * <p>The fill owns the upstream call, its {@link FillBudget} account, a reference to the response
 * being validated, the space for the new response, and the waiting requests. Every fill ends
 * through {@link #close}, which releases all these resources.
 *
 * <p>A fill normally continues after all its clients have disconnected, so that later requests find
 * the response in the cache. However, it stops if new requests can no longer join it or too many
 * background fills are running. It also stops if much of the body has yet to arrive and the object
 * has not been requested before.
 *
 * <p>A HEAD request can start or join a fill, but is never a reason to finish downloading a large
 * body.
 *
 * <p>The fetched bytes are charged to the client that started the fill (see {@link FetchCharge}).
 *
 * <p>Unless a method states otherwise, it must be called on the fill's event loop, which is also
 * the initiator's loop.
 */
final class Fill implements OriginListener {
    /** How long a body may take to arrive before the fill stops accepting new requests. */
    private static final Duration MAX_BODY_TIME = Duration.ofHours(1);

    /**
     * How long client requests wait for a prefetch. The timeout is short because an origin may
     * throttle prefetches as bot traffic.
     */
    private static final Duration PREFETCH_WAIT_TIMEOUT = Duration.ofSeconds(1);

    /** How long a validation may take before the requests that joined it get the stale response. */
    private static final Duration SLOW_VALIDATION = Duration.ofSeconds(5);

    private final SteadyClock clock;
    private final Cluster cluster;
    private final EdgeCounters counters;
    private final UpstreamSelector upstreams;
    private final ResponseStore store;
    private final FillStore fillStore;
    private final Slicing slicing;
    private final KeyHints hints;
    private final FillBudget budget;
    private final FillReports reports;
    private final Consumer<Fill> onDetached;

    private final boolean isShared;
    private final FillRequest request;
    private final EventLoop loop;
    private final Object client;
    private final long number;
    private final long startMillis;
    private final PurgeGuard purgeGuard;
    private final WaitingRequests waiting;
    private final FillDelivery delivery;

    /** The validation of the stale response, or null if no stored response can be validated. */
    private final @Nullable Validation validation;

    private final FetchPath path;
    private final FetchCharge charge;

    private final List<Consumer<Closed>> whenClosed = new ArrayList<>(1);
    private FillState state = new Created();

    /**
     * The fill's account in the {@link FillBudget}, or null while the fill is charged to a client's
     * exchange.
     */
    private Budget.@Nullable Account account;

    /** Whether a large body should still be fetched when no client is reading it. */
    private boolean isWanted;

    /**
     * Whether the fill is closed to new requests, in which case it continues only while it has
     * readers.
     */
    private boolean isDetached;

    /**
     * Whether the key's owner has responded, and this edge remembers no earlier response for the
     * key.
     */
    private boolean isFirstFromOwner;

    /** Whether the key's owner has responded. */
    private boolean isFromOwner;

    /** The response to use instead of sending a request, or null for an ordinary fill. */
    private final @Nullable RecordedResponse recorded;

    /** Whether the origin request has already been reported to the cache observer. */
    private boolean isReported;

    /** Whether the response was reported as cacheable, in which case its size is reported too. */
    private boolean isReportedCacheable;

    /** Whether a file is fetched in one piece whenever it fits; see {@link Slicing}. */
    private boolean isDownload;

    /** Whether the request has the range of a {@link RangeProbe}. */
    private boolean isProbe;

    /** The bytes that a probe has received, or null if the response is complete. */
    private ByteRanges.@Nullable Single part;

    private @Nullable Future<?> deadline;
    private @Nullable Future<?> prefetchTimer;
    private @Nullable Future<?> slowValidationTimer;

    /**
     * Creates a fill. Call {@link #start} to send the request.
     *
     * @param onDetached removes a shared fill from the table of joinable fills
     * @param isShared whether other requests may join the fill
     * @param loop the event loop that runs the fill
     * @param number the fill's sequence number
     * @param stale a stored response to validate, or null. The caller retains ownership of its
     *     reference.
     */
    Fill(
            EdgeContext context,
            UpstreamSelector upstreams,
            ResponseStore store,
            FillStore fillStore,
            Slicing slicing,
            ChangeTracker changes,
            KeyHints hints,
            FillBudget budget,
            FillReports reports,
            Consumer<Fill> onDetached,
            WaitingRequests waiting,
            FetchCharge charge,
            boolean isShared,
            FillRequest request,
            EventLoop loop,
            long number,
            @Nullable StaleResponse stale,
            @Nullable RecordedResponse recorded) {
        this.clock = context.clock();
        this.cluster = context.cluster();
        this.counters = context.counters();
        this.upstreams = upstreams;
        this.store = store;
        this.fillStore = fillStore;
        this.slicing = slicing;

        this.hints = hints;
        this.budget = budget;
        this.reports = reports;
        this.onDetached = onDetached;
        this.isShared = isShared;
        this.request = request;
        this.recorded = recorded;
        this.loop = loop;
        this.client = request.caller().client();
        this.charge = charge;
        this.number = number;
        this.startMillis = clock.millis();
        this.purgeGuard = fillStore.guard(request);
        this.waiting = waiting;
        this.delivery =
                new FillDelivery(
                        waiting,
                        purgeGuard,
                        request.own() != null,
                        stale == null ? CacheStatus.Reason.URI_MISS : CacheStatus.Reason.STALE,
                        clock,
                        number,
                        startMillis,
                        clock.nanoTime());
        this.validation =
                stale != null && fillStore.mayValidate(stale, request, purgeGuard)
                        ? new Validation(
                                context,
                                store,
                                fillStore,
                                changes,
                                request,
                                purgeGuard,
                                number,
                                stale)
                        : null;

        boolean usesPeers = isShared && mayUsePeers();
        this.path =
                usesPeers && request.isCopyingAhead() && request.firstHop() != Hop.ORIGIN
                        ? upstreams.pathTo(request.key(), request.holders())
                        : upstreams.path(
                                request.client(),
                                usesPeers ? request.firstHop() : Hop.ORIGIN,
                                validation == null ? null : validation.stored());
    }

    /**
     * Returns whether to try peers before the origin. Peers are skipped if this edge has no lease
     * from the leader, because the peers are then probably unreachable. They are also skipped when
     * validating against a failing origin, because only a direct request tells this edge that the
     * origin has recovered.
     */
    private boolean mayUsePeers() {
        OriginGroup origins = request.origins();
        return !hints.has(request.key(), Hint.UNSLICED)
                && cluster.isLeased(cluster.appliedIndex())
                && (validation == null
                        || origins == null
                        || !upstreams.origins().isFailing(origins));
    }

    /** Returns the fill's sequence number. Any thread may call this. */
    long number() {
        return number;
    }

    /**
     * Returns whether a new request may join this fill. Joining is no longer possible once the
     * object has been purged or replaced by a PUT. Any thread may call this method.
     *
     * @param needsVisitor whether the request refuses to wait for a prefetch
     * @param firstHop the hop that this fill must already have reached
     */
    boolean isJoinable(boolean needsVisitor, Hop firstHop) {
        return purgeGuard.isCurrent()
                && !request.isCopyingAhead()
                && path.hasReached(firstHop)
                && !(needsVisitor && request.isPrefetch());
    }

    /** Returns whether {@link #defer} would make a request wait. Any thread may call this. */
    boolean isDeferring() {
        return waiting.isDeferring();
    }

    /**
     * Sends the upstream request. Must be called exactly once, before the fill handles any other
     * event.
     */
    void start(@Nullable WaitingRequest initiator) {
        Check.invariant(state instanceof Created, "the fill has already been started");
        transitionTo(new Starting());
        budget.started();
        isWanted =
                initiator == null
                        || (request.wantsBody()
                                && (validation != null
                                        || Slice.isKey(request.key())
                                        || hints.has(request.key(), Hint.UNREAD)));
        // A background fill keeps the form of the copy that it replaces.
        isDownload =
                initiator == null
                        ? validation == null || !validation.isSliced()
                        : Slicing.isDownload(initiator.head());
        if (initiator == null) {
            continueUnattended();
        } else if (initiator.isGone()) {
            close(initiator::cancel);
        } else {
            waiting.setInitiator(initiator);
        }
        if (state instanceof Starting) {
            send();
        }
        if (initiator != null) {
            prioritizeFor(initiator);
        }
    }

    /** Lets the fetch queue at a busy origin with the priority of a request that waits for it. */
    private void prioritizeFor(WaitingRequest waitingRequest) {
        if (state instanceof AwaitingHead awaiting) {
            Purpose purpose = waitingRequest.toFetch().purpose();
            awaiting.call().prioritize(Priority.of(purpose, waitingRequest.head()));
        }
    }

    private void send() {
        boolean mayWaitLonger =
                waiting.initiator() != null && validation == null && request.mayWaitLonger();
        try {
            OriginGroup origins = request.origins();
            deadline =
                    schedule(
                            this::onDeadline,
                            mayWaitLonger && origins != null
                                    ? origins.responseTimeout()
                                    : request.timeout());
            FetchRequest fetch = request.toFetch(upstreams.requests(), path, mayWaitForRestart());
            fetch = validation == null ? withProbe(fetch) : validation.withValidators(fetch);
            fetch = isDownload && !request.isReadAhead() ? fetch : Slicing.markAsPart(fetch);
            charge.started();
            OriginListener listener = upstreams.observed(request.client().route(), this);
            UpstreamCall call =
                    recorded == null
                            ? upstreams.fetch(loop, fetch, listener)
                            : upstreams.replay(loop, fetch, recorded, listener);
            transitionTo(new AwaitingHead(call, mayWaitLonger));
        } finally {
            if (state instanceof Starting) {
                fail(Kind.UNREACHABLE, "the request could not be sent");
            }
        }
    }

    /** Limits a fetch to the initiator's range, if it has one. */
    private FetchRequest withProbe(FetchRequest fetch) {
        WaitingRequest initiator = waiting.initiator();
        if (initiator == null || initiator.attempts() > ActiveFills.MAX_ATTEMPTS) {
            return fetch;
        }
        RangeProbe probe = RangeProbe.of(initiator.head());
        Fields asked = initiator.head().fields();
        // If-Range may call for the whole body, and a single-use link cannot be requested twice.
        if (probe == null
                || (asked.contains("If-Range") && Excerpt.isAlwaysPossible(asked))
                || hints.has(request.key(), Hint.PROBED)
                || hints.has(request.key(), Hint.UNSLICED)) {
            return fetch;
        }
        isProbe = true;
        return probe.addTo(fetch);
    }

    /**
     * Returns whether this fill may wait for a restarting origin. It does not wait if a stale
     * response can be served instead. A fill for a peer never waits, because that peer may have a
     * stale response or another way to reach the origin. If it has neither, the peer does the
     * waiting.
     */
    private boolean mayWaitForRestart() {
        return !request.isForPeer() && (validation == null || !validation.canReplaceFailure());
    }

    /** Returns whether this fill is probably waiting for a restarting origin. */
    private boolean isWaitingForRestart() {
        OriginGroup origins = request.origins();
        return state instanceof AwaitingHead
                && origins != null
                && mayWaitForRestart()
                && upstreams.origins().isFailing(origins);
    }

    private Future<?> schedule(Runnable action, Duration delay) {
        return loop.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Changes the fill's state. A closed fill must stay closed, because it would otherwise release
     * its resources twice.
     */
    private void transitionTo(FillState next) {
        Check.invariant(!(state instanceof Closed), "a fill changed state after it was closed");
        state = next;
    }

    /**
     * Handles the deadline for the response headers. The deadline spans all upstream attempts. If
     * the body is already being stored, this method releases the deferred requests and schedules
     * the fill to stop accepting new requests in an hour.
     */
    private void onDeadline() {
        switch (state) {
            case AwaitingHead awaiting when awaiting.mayWaitLonger() -> waitLonger(awaiting.call());
            case AwaitingHead _ ->
                    fail(Kind.TIMEOUT, "no upstream server responded before the timeout");
            case Storing _ -> {
                stopDeferring();
                deadline = schedule(this::dismiss, MAX_BODY_TIME);
            }
            case Created _, Starting _, Freshening _, Passing _, Closed _ -> {}
        }
    }

    /**
     * Gives a slow fetch more time, but only for its initiator. The request must not be sent twice,
     * because it may be a long poll or a request for an expensive report. However, the fetch may
     * also be stuck, so other requests must not keep waiting for it. This method runs just before
     * the upstream call would time out.
     */
    private void waitLonger(UpstreamCall call) {
        transitionTo(new AwaitingHead(call, /* mayWaitLonger= */ false));
        OriginGroup origins = Objects.requireNonNull(request.origins());
        if (waiting.initiator() == null) {
            deadline =
                    schedule(this::onDeadline, request.timeout().minus(origins.responseTimeout()));
            return;
        }
        deadline =
                schedule(this::onDeadline, request.timeout().plus(origins.rules().headTimeout()));
        call.waitForClient();
        detach();
        delivery.dismissJoined(
                new OriginFailure(
                        Kind.TIMEOUT, call.upstream(), "timed out waiting for the response"));
    }

    /**
     * Adds a request that will share the response. A request that arrives too late to join is
     * retried. Any thread may call this method.
     */
    void join(WaitingRequest waitingRequest) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> join(waitingRequest));
            return;
        }
        isWanted |= !waitingRequest.head().method().equals("HEAD");
        if (waitingRequest.isGone()) {
            waitingRequest.cancel();
        } else if (isPrefetchFor(waitingRequest)) {
            // Clients use a prefetch only once it is complete, because the origin may throttle its
            // body as well as its headers.
            defer(waitingRequest);
        } else if (isDetached) {
            waitingRequest.retry();
        } else if (state instanceof Storing storing && storing.response().isDelivered()) {
            delivery.share(waitingRequest, storing.response(), sourceOf(storing.call()));
        } else if (isWaitingForRestart() && waitingRequest.toFetch().isForPeer()) {
            var failure =
                    new OriginFailure(Kind.UNREACHABLE, call().upstream(), "the origin is down");
            waitingRequest.fail(failure, !purgeGuard.isCurrent());
        } else if (isSlowValidation() && hasCopyForOutage(waitingRequest)) {
            var failure =
                    new OriginFailure(Kind.TIMEOUT, call().upstream(), "it is slow to respond");
            waitingRequest.fail(failure, /* isPurged= */ false);
        } else {
            waiting.join(waitingRequest);
            prioritizeFor(waitingRequest);
            if (validation != null && slowValidationTimer == null) {
                slowValidationTimer =
                        schedule(this::onSlowValidation, Duration.ofMillis(untilSlowMillis()));
            }
        }
    }

    /**
     * Serves the stale response to each joined client that would also get it after a timeout. An
     * origin whose database hangs still serves files, so it is never considered down, and all
     * visitors would otherwise wait for the full timeout. The initiator keeps waiting.
     */
    private void onSlowValidation() {
        if (isSlowValidation()) {
            waiting.takeJoined().forEach(this::join);
        }
    }

    private boolean isSlowValidation() {
        return validation != null && state instanceof AwaitingHead && untilSlowMillis() <= 0;
    }

    private long untilSlowMillis() {
        return startMillis + SLOW_VALIDATION.toMillis() - clock.millis();
    }

    private boolean hasCopyForOutage(WaitingRequest joined) {
        StaleResponse stale = joined.stale();
        FillRequest own = joined.toFetch();
        return stale != null
                && stale.fallback() == StaleResponse.Fallback.ALLOWED
                && !own.isForPeer()
                && purgeGuard.isCurrent()
                && stale.object().isCurrent()
                && !StaleIfError.isOutage(stale.head().status())
                && own.staleIfError()
                        .mayReplace(Kind.TIMEOUT.status(), stale.head().freshness(), clock.millis())
                && !stale.head().freshnessUnder(cluster.activePurges(), own.key()).isSoftPurged();
    }

    private boolean isPrefetchFor(WaitingRequest visitor) {
        return request.isPrefetch() && !request.isReadAhead() && !visitor.toFetch().isPrefetch();
    }

    /**
     * Releases the clients that are waiting for this prefetch, so that they can send their own
     * request.
     */
    private void onPrefetchTimeout() {
        prefetchTimer = null;
        if (waiting.hasDeferred()) {
            detach();
            continueForReaders();
        }
    }

    /**
     * Adds a request that will repeat its lookup when this fill ends. Any thread may call this
     * method.
     */
    void defer(WaitingRequest waitingRequest) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> defer(waitingRequest));
        } else if (waitingRequest.isGone()) {
            waitingRequest.cancel();
        } else if (waiting.isDeferring()) {
            waiting.defer(waitingRequest);
            prioritizeFor(waitingRequest);
            if (isPrefetchFor(waitingRequest)) {
                waitingRequest.waitsForPrefetch();
                if (prefetchTimer == null) {
                    prefetchTimer = schedule(this::onPrefetchTimeout, PREFETCH_WAIT_TIMEOUT);
                }
            }
        } else {
            waitingRequest.retry();
        }
    }

    /** Removes a waiting request whose client has disconnected. Any thread may call this method. */
    void leave(WaitingRequest waitingRequest) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> leave(waitingRequest));
            return;
        }
        boolean wasInitiator = waitingRequest.equals(waiting.initiator());
        if (waiting.remove(waitingRequest)) {
            waitingRequest.cancel();
        }
        if ((wasInitiator && (isDetached || !isShared)) || isQueuedForNobody()) {
            close(Fill::deliverNothing);
        } else if (wasInitiator) {
            continueUnattended();
        }
    }

    /** Returns whether the fetch would take a busy origin's time although nobody waits for it. */
    private boolean isQueuedForNobody() {
        return state instanceof AwaitingHead awaiting
                && awaiting.call().isQueued()
                && waiting.isEmpty()
                && !request.isPrefetch();
    }

    /**
     * Charges this fill to the budget for background fills, or {@linkplain #dismiss dismisses} the
     * fill if the budget is exhausted.
     */
    private void continueUnattended() {
        if (account == null) {
            account = budget.charge(request, this::dismissLater);
            if (account == null) {
                dismiss();
            }
        }
    }

    private void dismissLater() {
        loop.execute(this::dismiss);
    }

    /**
     * Restricts the fill to the clients that are already reading the response. Requests that are
     * still waiting repeat their lookup.
     */
    private void dismiss() {
        switch (state) {
            case Created _, Starting _, AwaitingHead _, Freshening _ -> close(Fill::deliverNothing);
            case Storing _ -> {
                detach();
                continueForReaders();
            }
            case Passing _, Closed _ -> {}
        }
    }

    /** Registers an action to run when the fill closes. Any thread may call this method. */
    void whenClosed(Consumer<Closed> action) {
        if (!loop.inEventLoop()) {
            loop.execute(() -> whenClosed(action));
        } else if (state instanceof Closed closed) {
            action.accept(closed);
        } else {
            whenClosed.add(action);
        }
    }

    /**
     * Notifies this fill that a newer fill has replaced it. This fill continues only for the
     * requests that are already using it. Any thread may call this method.
     */
    void superseded() {
        loop.execute(() -> {
            if (waiting.isEmpty()) {
                dismiss();
            }
        });
    }

    @Override
    public void interim(ResponseHead head) {
        WaitingRequest initiator = waiting.initiator();
        if (initiator != null) {
            initiator.interim(head);
        }
    }

    @Override
    public void head(ResponseHead sent, long bodyLength) {
        charge.responded(sourceOf(call()), bodyLength);
        RangeProbe.Part probed = isProbe ? RangeProbe.partIn(sent, bodyLength) : null;
        if (probed != null) {
            part = probed.isComplete() ? null : probed.range();
            handle(receive(probed.whole(), probed.wholeBytes()));
        } else if (isProbe && call().peerInfo() == null && RangeProbe.hasShaped(sent)) {
            retryWithoutProbe();
        } else {
            handle(receive(sent, bodyLength));
        }
    }

    private void retryWithoutProbe() {
        hints.add(request.key(), Hint.PROBED);
        close(Fill::deliverNothing);
    }

    /**
     * Returns whether a response is a redirect or an error that the probe's range may have caused.
     * The storage rules cannot tell, because the range is not among the headers of a peer's request
     * or of the node's own.
     */
    private boolean mayBeCausedByRange(Received received) {
        return isProbe && !received.isCopy() && received.head().status() >= 300;
    }

    /** Handles a cacheable response that can be stored only after a request without a range. */
    private void refetchWhole(Received received, Storability.Store response) {
        Reason obstacle = slicing.whyNotRefetch(request, response, received.bodyLength());
        if (obstacle == null) {
            reportForwarded(true);
            retryWithoutProbe();
        } else {
            hints.add(request.key(), Hint.PROBED);
            pass(received, obstacle);
        }
    }

    /** Carries out the plan that {@link ResponseRules} chooses for a response. */
    private void handle(Received received) {
        long bodyLength = received.bodyLength();
        ResponseHead head = received.head();
        isFromOwner = received.isCopy() && !path.hasReached(Hop.SHIELD);
        isFirstFromOwner = isFromOwner && hints.outlook(request.key()) == null;
        switch (ResponseRules.decide(request, received, new CurrentFacts())) {
            case Store _ when mayBeCausedByRange(received) -> pass(received, Reason.ONE_REQUEST);
            case Store(var response, _) when part != null -> refetchWhole(received, response);
            case Store(var response, var decision) -> {
                reportForwarded(true);
                learn(head, decision);
                store(
                        head,
                        response,
                        Provenance.ORIGIN,
                        Objects.requireNonNull(decision.terms()),
                        bodyLength);
            }
            case StoreSliced(var response, var decision) -> {
                reportForwarded(true);
                learn(head, decision);
                Storability.Store sliced = slicing.headOf(response, bodyLength);
                store(
                        sliced.head(),
                        sliced,
                        Provenance.ORIGIN,
                        Objects.requireNonNull(decision.terms()),
                        0);
            }
            case StoreUpload(var response) ->
                    store(head, response, Provenance.UPLOAD, SharingTerms.UNRESTRICTED, bodyLength);
            case Freshen() -> freshen(received);
            case ServeStale() -> {
                if (waiting.initiator() != null) {
                    reports.replacedError(request.key(), call().upstream(), head.status());
                }
                close(() -> delivery.serveStale(head.status()));
            }
            case Pass(var reason, var decision) -> {
                if (validation != null && request.sender().isAnonymous()) {
                    hints.add(request.key(), Hint.CHANGED);
                }
                learn(head, decision);
                pass(received, reason);
            }
        }
    }

    /**
     * Records the source of a response, and determines the timestamps from which its age is
     * calculated.
     */
    private Received receive(ResponseHead head, long bodyLength) {
        long now = clock.millis();
        PeerResponseInfo peer = call().peerInfo();
        // The Age of a peer's copy already includes the time spent waiting for the origin, so avoid
        // adding that time again at each hop.
        boolean isCopy = peer != null && peer.asOfIndex() != PeerResponseInfo.NOW;
        var times = new ResponseTimes(isCopy ? now : startMillis, now, clock.wallMillis());
        if (peer == null) {
            return new Received(Slicing.withoutField(head), bodyLength, times, null);
        }
        counters.peerFills.increment();
        if (isCopy) {
            purgeGuard.lowerIndex(peer.asOfIndex());
        }
        return new Received(head, bodyLength, times, peer);
    }

    /**
     * Applies a 304 to the stored response, and closes the fill once the new metadata has been
     * written.
     */
    private void freshen(Received received) {
        Validation stale = Objects.requireNonNull(validation);
        UpstreamCall call = call();
        transitionTo(new Freshening(call));
        reportForwarded(true);
        var updated = stale.notModified(received);
        stopFetching(state);
        if (updated != null) {
            learn(updated.head(), updated.decision());
        }
        if (!stale.isRenewed() && updated != null) {
            fallBack();
        }
        if (!stale.isRenewed() && received.sender(request).isAnonymous()) {
            hints.expect(request.key(), stale.inDoubt());
            if (updated == null) {
                hints.add(request.key(), Hint.CHANGED);
                // The copy is still there, so another lookup could get the same 304.
                close(() -> waiting.takeAll(WaitingRequest::forward, WaitingRequest::retry));
                return;
            }
        }
        Runnable outcome =
                updated != null
                        ? () -> delivery.serve(stale, sourceOf(call))
                        : Fill::deliverNothing;
        stale.store(loop, () -> close(outcome));
    }

    /**
     * Updates the hints and the stale copy after the sharing rules have judged a response. A
     * prefetch that gets nothing changes neither, because the origin may have declined it for being
     * a prefetch.
     */
    private void learn(ResponseHead head, SharingRules.Decision decision) {
        boolean isStored = decision.notStored() == null;
        if (request.isPrefetch() && !isStored) {
            return;
        }
        hints.responded(request.client(), request.sender(), head, decision);
        if (request.isReplacement() && decision.terms() == null) {
            hints.refused(request, head);
        }
        if (validation == null || isStored || StaleIfError.isServerTrouble(head)) {
            return;
        }
        if (decision.removesCopy()) {
            validation.withdraw();
        } else if (request.sender().isAnonymous()) {
            hints.expect(request.key(), validation.inDoubt());
        }
    }

    /** Passes through a response that {@link ResponseRules} has decided not to store. */
    private void pass(Received received, Reason reason) {
        if (reason == Reason.OVER_ALLOWANCE) {
            counters.overAllowance.increment();
        }
        if (reason == Reason.OVER_ALLOWANCE || reason == Reason.FIRST_VISIT) {
            reportForwarded(true);
        }
        if (request.own() == null && reason != Reason.OVER_ALLOWANCE) {
            // Resuming would repeat the visitor's request for a response that is meant only for
            // that visitor.
            call().forbidResuming();
        }
        passOn(received.head(), received.bodyLength(), reason);
    }

    /**
     * Reports the request to the cache observer if it was sent to an origin. Only the first call
     * has any effect.
     */
    private void reportForwarded(boolean isCacheable) {
        if (!isReported && outcome() == Outcome.MISS) {
            reports.forwarded(request, startMillis, isCacheable);
            isReportedCacheable = isCacheable;
        }
        isReported = true;
    }

    /** Returns the upstream call. The fill must be in a {@link Calling} state. */
    private UpstreamCall call() {
        if (state instanceof Calling calling) {
            return calling.call();
        }
        throw new InvariantViolation("a cache fill received a response without an upstream call");
    }

    private static ResponseSource sourceOf(UpstreamCall call) {
        return ResponseSource.of(call.peerInfo(), call.upstream());
    }

    /**
     * Returns the outcome that describes which upstream, if any, was used; see {@link
     * Closed#outcome}.
     */
    private Outcome outcome() {
        return switch (state) {
            case Created _, Starting _ -> Outcome.HIT;
            case Calling calling ->
                    sourceOf(calling.call()).isPeerCache() ? Outcome.PEER : Outcome.MISS;
            case Closed closed -> closed.outcome();
        };
    }

    /**
     * Starts writing a response to the cache.
     *
     * @param received the status and headers to pass through if the response cannot be stored
     */
    private void store(
            ResponseHead received,
            Storability.Store storable,
            Provenance provenance,
            SharingTerms terms,
            long bodyLength) {
        if (!VaryKey.isUsable(storable.head().fields())) {
            passOn(received, bodyLength, Reason.VARY);
            return;
        }
        if (!terms.allowStoringFrom(request.sender())) {
            // This is a peer's copy. The origin's answer to this visitor must not become part of
            // it.
            call().forbidResuming();
        }
        Fields fields = received.fields();
        long[] tags = call().peerInfo() == null ? TagHashes.of(fields) : TagHashes.ofPeer(fields);
        purgeGuard.setTags(
                provenance == Provenance.UPLOAD ? tags : request.withSiteTags(fields, tags));
        CompressionChoice choice = CompressionChoice.of(request, storable, provenance, bodyLength);
        byte[] meta =
                FillStore.encode(
                        provenance,
                        choice.head(),
                        storable.freshness(),
                        terms,
                        purgeGuard,
                        choice.copies(),
                        provenance == Provenance.UPLOAD
                                ? ChangeRecord.NONE
                                : changesOf(received, bodyLength, storable.freshness()));
        Variants.Placement placement = fillStore.place(request, choice.selecting());
        StoredHead head = StoredHead.of(meta);
        if (provenance == Provenance.ORIGIN
                && isRequestedOnce()
                && tryServeUnstored(received, head, placement, bodyLength, Reason.ON_PEER)) {
            return;
        }
        Reason obstacle = fillStore.makeRoom(client, placement.key(), meta, bodyLength);
        if (obstacle != null) {
            hints.suspendReplacing(request);
            passOn(received, bodyLength, obstacle);
            return;
        }
        var admission = new Admission(store, request, placement.key(), meta, isRequestedAgain());
        if (!head.isSliced()
                && admission.rejects(bodyLength)
                && trySkipWriting(received, head, placement, bodyLength)) {
            return;
        }
        charge.storing(bodyLength);
        BodyWriter writer =
                new BodyWriter(store, placement.key(), meta, bodyLength, loop, this::written);
        FillBody body = new FillBody(store, writer, bodyLength, loop, this::continueForReaders);
        var response =
                new FillResponse(
                        clock,
                        store,
                        fillStore,
                        hints,
                        reports,
                        purgeGuard,
                        placement,
                        admission,
                        writer,
                        meta,
                        body,
                        slicing.suits(request, storable, bodyLength, Slices.MAX_WHOLE_BYTES));

        transitionTo(new Streaming(call(), response, /* isPaused= */ false));
        if (response.isSliced()) {
            stopFetching(state);
            end(Fields.EMPTY);
        } else if (!response.isShort()) {
            stopDeferring();
        }
    }

    /**
     * Returns whether this is the first and only request on this edge for an object that came from
     * its owner. The second request is recognized by the key's outlook in {@link KeyHints}. This
     * method therefore returns false if the response has left no outlook, as is the case for
     * slices.
     */
    private boolean isRequestedOnce() {
        return isFirstFromOwner
                && !waiting.hasOthers()
                && whenClosed.isEmpty()
                && hints.outlook(request.key()) != null;
    }

    /**
     * Returns whether several requests have needed the response. The eviction policy sees only one
     * of them, and would therefore underrate it.
     */
    private boolean isRequestedAgain() {
        return waiting.hasOthers()
                || (isFromOwner && !isFirstFromOwner && waiting.initiator() != null);
    }

    /**
     * Delivers a response that the eviction policy has rejected. Returns false if the body must
     * still be written to the slab so that it can be read from there, for example because the
     * budget for {@link BufferedBody} is used up.
     */
    private boolean trySkipWriting(
            ResponseHead received, StoredHead head, Variants.Placement placement, long bodyLength) {
        if (bodyLength > BufferedBody.MAX_TOTAL_BYTES && mayPassOn(head, placement)) {
            counters.notAdmitted.increment();
            passOn(received, bodyLength, Reason.NOT_ADMITTED);
            return true;
        }
        return tryServeUnstored(received, head, placement, bodyLength, Reason.NOT_ADMITTED);
    }

    /**
     * Returns whether a cacheable response can be passed through without a second fetch. A transfer
     * between edges never is, because it needs a checksum and must not wait for a slow client.
     */
    private boolean mayPassOn(StoredHead head, Variants.Placement placement) {
        WaitingRequest initiator = waiting.initiator();
        return initiator == null
                || (!request.isForPeer()
                        && call().peerInfo() == null
                        && Excerpt.isAlwaysPossible(initiator.head().fields())
                        && (!initiator.isReplaced() || suits(initiator, head, placement)));
    }

    private static boolean suits(
            WaitingRequest receiver, StoredHead head, Variants.Placement placement) {
        return receiver.mayGet(head) && placement.matches(head, receiver.head().fields());
    }

    /**
     * Serves the initiator from memory, and returns false if the response has to be stored instead.
     */
    private boolean tryServeUnstored(
            ResponseHead received,
            StoredHead head,
            Variants.Placement placement,
            long bodyLength,
            Reason reason) {
        WaitingRequest initiator = waiting.initiator();
        if (initiator == null
                || initiator.stale() != null
                || head.isSliced()
                || !suits(initiator, head, placement)) {
            return false;
        }
        BufferedBody body = fillStore.tryBuffer(bodyLength, () -> abandonUnstored(bodyLength));
        if (body == null) {
            return false;
        }
        charge.storing(bodyLength);
        var passing = new Passing(call(), new PassedResponse(charge));
        transitionTo(passing);
        detach();
        passing.response().start(body, received, bodyLength, null);
        delivery.serveUnstored(
                new SelectedResponse(head, body, bodyLength),
                sourceOf(passing.call()),
                placement.vary(),
                reason);
        reports.notStored(request.key(), reason);
        return true;
    }

    /**
     * Stops fetching a body that its only client no longer reads. If much of it is missing, the
     * next fill continues without readers, as it does after a stored body was abandoned.
     */
    private void abandonUnstored(long bodyLength) {
        if (bodyLength - charge.receivedBytes() > Pins.LARGE_BYTES) {
            hints.add(request.key(), Hint.UNREAD);
        }
        // Close in a separate task, so that a call whose body has already arrived is not canceled.
        loop.execute(() -> close(Fill::deliverNothing));
    }

    /**
     * Returns the change record to store with a new response. A peer's record is preferred, because
     * the edge that contacts the origin has seen more of the object's refetches.
     */
    private ChangeRecord changesOf(ResponseHead head, long bodyLength, Freshness freshness) {
        ChangeRecord own =
                validation == null
                        ? ChangeRecord.NONE
                        : validation.refetch().replacing(head, bodyLength, freshness);
        PeerResponseInfo peer = call().peerInfo();
        return peer == null ? own : peer.changes().orElse(own);
    }

    /** Called when the writer has written more bytes, committed the response, or failed. */
    private void written() {
        if (!(state instanceof Storing storing)) {
            throw new InvariantViolation("a cache writer is still open after its fill has ended");
        }
        FillResponse response = storing.response();
        BodyWriter writer = response.writer();
        boolean shouldContinue = false;
        try {
            response.reserve(client, this::dismissLater);
            if (!response.isDelivered()) {
                deliver(storing);
            }
            if (state instanceof Streaming && writer.isActive() && charge.isDenied()) {
                response.passOnOverAllowance();
                detach();
            } else if (state instanceof Storing && writer.result() != WriteResult.OK) {
                response.overflow(request);
                detach();
            } else if (state instanceof Flushing flushing
                    && flushing.isComplete()
                    && writer.isDone()) {
                response.committed(sourceOf(flushing.call()).peer(), number);
                if (validation != null) {
                    validation.refetch().received(writer.slabWriter().checksum());
                }
            }
            response.body().wakeReaders();
            continueForReaders();
            shouldContinue = state instanceof Streaming || writer.isActive();
        } finally {
            if (!shouldContinue) {
                close(Fill::deliverNothing);
            }
        }
    }

    /**
     * Hands the response to the waiting requests. A small body is often stored by now. It can then
     * be sent in one write, and a peer gets its checksum in the headers instead of a trailer.
     */
    private void deliver(Storing storing) {
        FillResponse response = storing.response();
        if (storing instanceof Flushing flushing
                && flushing.isComplete()
                && response.writer().isDone()) {
            response.body().end(BodyReader.State.COMPLETE);
        }
        delivery.stream(response, sourceOf(storing.call()));
        response.markDelivered();
    }

    @Override
    public void data(ByteBuf data) {
        switch (state) {
            case Streaming(var call, var response, _) -> {
                charge.received(data.readableBytes());
                if (response.body().append(data)) {
                    transitionTo(new Streaming(call, response, /* isPaused= */ true));
                    call.pause();
                }
                continueForReaders();
            }
            case Passing(_, var response) -> {
                response.data(data);
                endIfCutOff(response);
            }
            case Created _, Starting _, AwaitingHead _, Freshening _, Flushing _, Closed _ ->
                    data.release();
        }
    }

    /**
     * Resumes the upstream call if buffer space is available again. If no readers remain, decides
     * whether the fill should continue. This runs whenever bytes arrive or a reader advances or
     * disconnects.
     */
    private void continueForReaders() {
        if (!(state instanceof Streaming(var call, var response, boolean isPaused))
                || !response.isDelivered()) {
            return;
        }
        if (isPaused && response.body().wantsMore()) {
            transitionTo(new Streaming(call, response, /* isPaused= */ false));
            // Resume in a separate task, because the call may deliver data synchronously.
            loop.execute(call::resume);
        }
        if (response.body().hasReaders()) {
            return;
        }
        if (isDetached
                || (request.isReadAhead()
                        && response.writer().received() > CacheRefresher.MAX_BODY_BYTES)) {
            close(Fill::deliverNothing);
        } else if (!isWanted && response.isFarFromComplete()) {
            hints.add(request.key(), Hint.UNREAD);
            response.notStored(Reason.NOT_READ);
            close(Fill::deliverNothing);
        } else {
            continueUnattended();
        }
    }

    @Override
    public void end(Fields trailers) {
        switch (state) {
            case Storing storing -> {
                FillResponse response = storing.response();
                transitionTo(new Flushing(storing.call(), response, /* isComplete= */ true));
                if (response.writer().isActive()) {
                    // The fill remains joinable until the response is published, so a new request
                    // always finds either the fill or the stored response.
                    response.commit(delivery.startNanos());
                } else {
                    close(Fill::deliverNothing);
                }
            }
            case Passing(_, var response) -> close(() -> response.end(trailers));
            case Created _, Starting _, AwaitingHead _, Freshening _, Closed _ ->
                    close(Fill::deliverNothing);
        }
    }

    /**
     * Passes a response through to the initiator only, and makes all other requests repeat their
     * lookup.
     */
    private void passOn(ResponseHead head, long bodyLength, Reason reason) {
        // Later requests should not wait for a response that they probably cannot share.
        if (Storability.mayCollapse(request.head()) && !mayBeSharedNextTime(head, reason)) {
            hints.notStored(request, head.status());
        }
        if (!request.wantsBody()) {
            charge.discardingBody();
        }
        var passing = new Passing(call(), new PassedResponse(charge));
        transitionTo(passing);
        detach();
        handOver(passing, head, bodyLength, reason);
    }

    private boolean mayBeSharedNextTime(ResponseHead head, Reason reason) {
        return switch (reason) {
            case OVER_ALLOWANCE, NOT_ADMITTED -> true;
            case FIRST_VISIT -> !hints.isReplacingSuspended(request.client());
            // The visitor's request follows, and the others can share its result in an outage.
            default -> request.isReplacement() && StaleIfError.isServerTrouble(head);
        };
    }

    /**
     * Streams the response to the initiator, or forwards the initiator's original request if this
     * response cannot satisfy that request.
     */
    private void handOver(Passing passing, ResponseHead head, long bodyLength, Reason reason) {
        WaitingRequest initiator = waiting.takeInitiator();
        waiting.takeJoined().forEach(WaitingRequest::retry);
        UpstreamCall call = passing.call();
        RequestHead asked = initiator == null ? request.head() : initiator.head();
        boolean wantsPart =
                part != null
                        || (head.status() == 200
                                && Conditional.mayGetPartialResponse(asked.fields()));
        Excerpt excerpt = wantsPart ? excerptFor(asked, head, bodyLength) : null;
        if (initiator == null) {
            if (request.isPrefetch()) {
                reports.discarded(request, head, reason, call.upstream(), startMillis);
            }
            close(Fill::deliverNothing);

        } else if (reason != Reason.NOT_ADMITTED && needsFallback(initiator)) {
            close(initiator::fallBack);
        } else if (head.fields().contains(Slices.FIELD)) {
            // A peer sent only the metadata of a sliced response, so there is no body to pass
            // through.
            close(initiator::forward);
        } else if (wantsPart && excerpt == null && !call.isForUpload()) {
            // The response lacks the requested bytes, so the origin must still evaluate the
            // original range or preconditions. Record why the object is uncacheable now, since the
            // response to the forwarded request will not reveal the reason.
            reports.discarded(request, head, reason, call.upstream(), startMillis);
            close(initiator::forward);
        } else {
            OriginListener receiver =
                    initiator.pass(head, call, () -> close(Fill::deliverNothing), reason);
            if (receiver == null) {
                close(Fill::deliverNothing);
            } else {
                passing.response().start(receiver, head, bodyLength, excerpt);
                endIfCutOff(passing.response());
            }
        }
    }

    /**
     * Returns what to send of a response that is not stored, or null if the request must be
     * forwarded.
     */
    private @Nullable Excerpt excerptFor(RequestHead asked, ResponseHead head, long bodyLength) {
        if (request.isForPeer()) {
            return part == null ? null : Excerpt.ofPart(head, bodyLength, part, part.first());
        }
        Excerpt excerpt = Excerpt.of(asked, head, bodyLength, part, clock.millis());
        // An origin that has ignored the range would ignore it again.
        boolean isIgnored = isProbe && part == null && call().peerInfo() == null;
        return excerpt == null && isIgnored ? new Excerpt(head, 0, bodyLength) : excerpt;
    }

    /** Returns whether the initiator's own request must follow a response that cannot be stored. */
    private boolean needsFallback(WaitingRequest initiator) {
        return request.isReplacement() && !call().isForUpload() && initiator.isReplaced();
    }

    /** Closes the fill once the client has received the part of the response that it requested. */
    private void endIfCutOff(PassedResponse response) {
        if (response.isCutOff()) {
            close(() -> response.end(Fields.EMPTY));
        }
    }

    private void fail(Kind kind, String detail) {
        failed(new OriginFailure(kind, request.key(), detail));
    }

    @Override
    public void failed(OriginFailure cause) {
        OriginFailure failure =
                isAwaitingUpload()
                        ? new OriginFailure(Kind.ABSENT, cause.origin(), cause.detail())
                        : cause;
        if (!request.isCopyingAhead()) {
            reports.failed(request.key(), failure, state instanceof Storing);
        }
        switch (state) {
            case Created _, Starting _, AwaitingHead _, Freshening _ -> {
                if (failure.kind().mayDependOnRequest()) {
                    // This particular request may have caused the failure, so stop collapsing
                    // requests for the key, as we do after an error response.
                    hints.notStored(request, failure.kind().status());
                    // Some origins reject an address by closing the connection.
                    if (fallBack()) {
                        hints.dropped(request);
                    }
                }
                close(() -> deliverFailure(failure));
            }
            case Storing storing -> {
                transitionTo(
                        new Flushing(storing.call(), storing.response(), /* isComplete= */ false));
                storing.response().body().failed(failure);
                BodyWriter writer = storing.response().writer();
                if (writer.isActive()) {
                    // Flush the bytes that have already arrived, so that readers still receive
                    // them.
                    writer.finish(SlabWriter::abort);
                    detach();
                } else {
                    close(Fill::deliverNothing);
                }
            }
            case Passing(_, var response) -> close(() -> response.fail(failure));
            case Closed _ -> {}
        }
    }

    private void deliverFailure(OriginFailure failure) {
        if (request.isReadAhead()) {
            // The URL may not have existed yet when it was guessed.
            waiting.takeJoined().forEach(WaitingRequest::retry);
        } else if (failure.kind() == Kind.UNREACHABLE && request.isForPeer()) {
            // A fill for a peer does not wait for the origin to restart, but the requests that
            // joined the fill may be allowed to wait.
            delivery.dismissJoined(failure);
        }
        delivery.fail(failure);
    }

    /**
     * Arranges for the initiator's own request to be sent once this fill has closed. Returns false
     * if there is no initiator whose request has been replaced.
     */
    private boolean fallBack() {
        WaitingRequest initiator = waiting.initiator();
        if (initiator == null || !request.isReplacement() || !initiator.isReplaced()) {
            return false;
        }
        waiting.remove(initiator);
        whenClosed.add(_ -> initiator.fallBack());
        return true;
    }

    /** Returns whether the fill is waiting for an object that only other edges can supply. */
    private boolean isAwaitingUpload() {
        return switch (state) {
            case Created _, Starting _ -> request.origins() == null;
            case Storing _, Passing _, Closed _ -> false;
            case Calling calling -> request.origins() == null || calling.call().isForUpload();
        };
    }

    /**
     * Makes the fill invisible to new requests and releases the deferred requests. The response may
     * continue for its current readers.
     */
    private void detach() {
        isDetached = true;
        if (isShared) {
            onDetached.accept(this);
        }
        releaseDeferred();
    }

    /**
     * Releases the deferred requests so that they do not wait for a long download. If this fill is
     * a prefetch, they keep waiting until {@link #PREFETCH_WAIT_TIMEOUT} has elapsed.
     */
    private void stopDeferring() {
        if (!request.isPrefetch() || request.isReadAhead()) {
            releaseDeferred();
        }
    }

    /** Retries all deferred requests, and stops deferring new requests. */
    private void releaseDeferred() {
        waiting.stopDeferring().forEach(WaitingRequest::retry);
    }

    private void stopFetching(FillState from) {
        if (deadline != null) {
            deadline.cancel(false);
        }
        if (from instanceof Calling calling) {
            calling.call().cancel();
        }
    }

    /**
     * An outcome for {@link #close} that serves no response, so that any waiting requests retry.
     */
    private static void deliverNothing() {}

    /**
     * Ends the fill and releases everything it owns. Subsequent calls have no effect. The fill is
     * removed from {@link ActiveFills} first, because a client may send its next request as soon as
     * it has the response.
     *
     * @param outcome delivers the result to the waiting requests. Any request that it does not
     *     handle is retried.
     */
    private void close(Runnable outcome) {
        FillState last = state;
        if (last instanceof Closed) {
            return;
        }
        var closed = new Closed(outcome(), charge.receivedBytes());

        transitionTo(closed);
        charge.close();
        reportForwarded(false);
        if (isReportedCacheable) {
            reports.transferred(request, closed.bodyBytes());
        }
        if (prefetchTimer != null) {
            prefetchTimer.cancel(false);
        }
        if (slowValidationTimer != null) {
            slowValidationTimer.cancel(false);
        }
        stopFetching(last);
        try {
            detach();
            outcome.run();
        } finally {
            waiting.takeAll(WaitingRequest::retry, WaitingRequest::retry);
            release(last);
            whenClosed.forEach(action -> action.accept(closed));
        }
    }

    /**
     * Releases the resources held by the state that the fill was in before it closed, followed by
     * the resources common to all states.
     */
    private void release(FillState last) {
        switch (last) {
            case Streaming streaming -> streaming.response().end(/* isReceived= */ false);
            case Flushing flushing -> flushing.response().end(flushing.isComplete());
            case Created _, Passing _, Starting _, AwaitingHead _, Freshening _, Closed _ -> {}
        }
        if (validation != null) {
            validation.close();
        }
        purgeGuard.close();
        if (account != null) {
            budget.release(account);
        }
        if (!(last instanceof Created)) {
            budget.ended();
        }
    }

    /** Provides {@link ResponseRules} with information about this fill. */
    private final class CurrentFacts implements ResponseRules.Facts {
        @Override
        public boolean isConditional() {
            return validation != null;
        }

        @Override
        public boolean mayServeStale(int status) {
            return validation != null && validation.canReplace(status);
        }

        @Override
        public boolean suitsSlices(Storability.Store response, long bodyLength) {
            return slicing.suits(request, response, bodyLength, maxWholeBytes());
        }

        private long maxWholeBytes() {
            if (isDownload) {
                return request.isReadAhead() ? CacheRefresher.MAX_BODY_BYTES : Long.MAX_VALUE;
            }
            return part == null ? Slices.MAX_WHOLE_BYTES : Slices.MAX_SLICE_BYTES;
        }

        @Override
        public boolean isOverAllowance() {
            return charge.isDenied();
        }
    }
}
