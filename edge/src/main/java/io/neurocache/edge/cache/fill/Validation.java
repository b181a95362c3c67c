package io.neurocache.edge.cache.fill;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.FetchRequest;
import io.neurocache.edge.cache.upstream.StaleCopy;
import io.neurocache.edge.http.CopyVersion;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.Conditional;
import io.neurocache.edge.http.rules.Freshening;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.Label;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.http.rules.SharingTerms;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.PurgeGuard;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.SelectedResponse;
import io.neurocache.edge.store.StoredHead;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Validates a stale response on behalf of a {@link Fill}. If the upstream returns 304, the stored
 * metadata is updated, and after certain errors the stale response may be served instead. An
 * instance holds a reference to the response until it is closed.
 */
final class Validation implements StaleCopy, AutoCloseable {

    private final SteadyClock clock;
    private final Cluster cluster;
    private final EdgeCounters counters;
    private final ResponseStore store;
    private final FillStore fillStore;

    private final FillRequest request;
    private final PurgeGuard purgeGuard;
    private final long number;
    private final ObjectRef stale;
    private final StaleResponse.Fallback fallback;
    private final FailedRefreshes failedRefreshes;
    private final long startMillis;
    private final boolean isOutdated;

    private boolean hasReplacement;

    /** The encoded metadata after a 304 has been applied to it. */
    private byte[] meta = {};

    /**
     * The header values that a joined request must match to share the validated response, or null
     * if the response cannot be shared.
     */
    private @Nullable VaryKey selecting;

    /**
     * Creates a validation, which acquires its own reference to the stored response.
     *
     * @param number the fill's sequence number
     * @param stale the response to validate. The caller retains ownership of its reference.
     */
    Validation(
            FillServices services,
            FillRequest request,
            PurgeGuard purgeGuard,
            long number,
            StaleResponse stale) {
        EdgeContext context = services.context();
        this.clock = context.clock();
        this.cluster = context.cluster();
        this.counters = context.counters();
        this.store = services.store();
        this.fillStore = services.fillStore();

        this.request = request;
        this.purgeGuard = purgeGuard;
        this.number = number;
        this.stale = stale.object().share();
        this.fallback = stale.fallback();
        this.failedRefreshes = services.failedRefreshes();
        this.startMillis = clock.millis();
        this.isOutdated = freshness().isOutdatedByWrite();
        purgeGuard.setTags(stale.head().tags());
    }

    /** Records that the whole of a response that can replace the stored one has arrived. */
    void replacementReceived() {
        hasReplacement = true;
    }

    @Override
    public ResponseHead stored() {
        return stale.head().response();
    }

    @Override
    public long contentLength() {
        return stale.contentLength();
    }

    @Override
    public byte @Nullable [] startIfLoaded(int maxBytes) {
        return isSliced() ? null : stale.startOfBodyIfLoaded(maxBytes);
    }

    boolean isSliced() {
        return stale.head().isSliced();
    }

    /**
     * Makes a fetch conditional by adding the stored validators to the origin request and the
     * stored body's version to the peer request. The validators of a response that a write has
     * outdated are left out, because the write may not have changed them.
     */
    FetchRequest withValidators(FetchRequest fetch) {
        return fetch.validating(this)
                .withRequests(
                        toPeers ->
                                CopyVersion.of(stored(), stale.bodyLength(), stale.checksum())
                                        .addTo(toPeers),
                        isOutdated
                                ? fetch.toOrigin()
                                : Conditional.validationRequest(fetch.toOrigin(), stored()));
    }

    /**
     * Returns whether the stored response may replace an error with this status (RFC 5861 §4). A
     * cached error is never served stale, because it would keep newer errors from being cached.
     */
    boolean canReplace(int status) {
        if (status == 429 && request.sender() == Sender.SIGNED_IN) {
            // A client with credentials has its own rate limit, and needs to know that it has
            // exceeded it.

            return false;
        }
        long now = clock.millis();
        return fallback == StaleResponse.Fallback.ALLOWED
                && !StaleIfError.isOutage(stale.head().status())
                && request.staleIfError().mayReplace(status, freshness(), now);
    }

    /** Returns whether the stored response may be served if the origin is unreachable. */
    boolean canReplaceFailure() {
        return fallback == StaleResponse.Fallback.ALLOWED
                && request.staleIfError().covers(freshness(), clock.millis());
    }

    private Freshness freshness() {
        return stale.head().freshnessUnder(cluster.activePurges(), request.key());
    }

    /**
     * Applies a 304 to the stored response. If it comes from a peer that has an identical body, the
     * peer's headers and tags replace the stored ones, just as if the whole response had been
     * copied.
     *
     * @return the updated metadata, or null if the 304 refers to a different response or is
     *     specific to one client. The response must then be fetched again unconditionally. The
     *     stored copy is discarded, unless the 304 was only specific to an anonymous visitor.
     */
    @Nullable Freshening notModified(ResponseRules.Received received) {
        ResponseHead notModified = received.head();
        Fields fields = notModified.fields();
        PeerResponseInfo peer =
                received.peer() != null && received.peer().checksum().isPresent()
                        ? received.peer()
                        : null;
        // After the origin's 304, keep the existing tags as well, because the body has not changed.
        purgeGuard.setTags(
                request.withSiteTags(
                        fields,
                        peer == null
                                ? TagHashes.of(fields, purgeGuard.tags())
                                : TagHashes.ofPeer(fields)));
        ResponseHead stored = peer == null ? stored() : stored().withFields(fields);
        Route route = request.client().route();
        boolean isForAnother = !Freshening.validates(notModified, stored);
        if (isForAnother
                || (route != null && route.isForOneClient(fields))
                || purgeGuard.tags().length > CacheTag.MAX_TAGS) {
            if (isForAnother || !received.sender(request).isAnonymous()) {
                stale.discard();
            }
            return null;
        }
        counters.revalidated.increment();
        Freshening updated =
                Freshening.of(
                        received.sender(request),
                        request.headForStoring(),
                        stored,
                        notModified,
                        received.times(),
                        request.storePolicy());

        meta =
                FillStore.encode(
                        StoredHead.Provenance.ORIGIN,
                        updated.head(),
                        updated.freshness(),
                        Objects.requireNonNullElse(
                                updated.decision().terms(), SharingTerms.STRICTEST),
                        purgeGuard,
                        stale.head().copies());
        if (updated.decision().notStored() == null
                && (received.isCopy() || !request.dependsOnUnkeyed(updated.head().fields()))) {
            select(vary(updated.head()));
        }
        return updated;
    }

    /** Returns whether a 304 has renewed the stored response. */
    boolean isRenewed() {
        return selecting != null;
    }

    /** Returns the metadata after a 304 has been applied to it. */
    StoredHead confirmed() {
        return StoredHead.of(meta);
    }

    /**
     * Draws the consequences for the stored response from a response that does not replace it. It
     * is removed if the node's own request shows that it was taken down, or that a page which was
     * shared on proof has changed, so that it is not served during an outage either.
     *
     * @return the outlook that {@link #inDoubt} describes if only a visitor was turned away, or
     *     null
     */
    @Nullable Outlook judged(ResponseHead response, SharingRules.Decision decision) {
        Label label = Label.in(response.fields());
        if (request.own() != null && label.retires(stale.head().fields())) {
            stale.discard();
            return null;
        }
        // Only a visitor's request can confirm this change, so the copy must not keep visitors from
        // the origin. The window of a preset's page is left to the rule in close().
        if (request.own() != null
                && label.lacksConfirmation()
                && !stale.head().freshness().isPresetPage()) {
            failedRefreshes.endWindowOf(stale);
        }
        if (decision.notStored() == null
                || !request.terms().heeds(decision)
                || StaleIfError.isServerTrouble(response)) {
            return null;
        }
        if (decision.removesCopy()) {
            stale.discard();

            return null;
        }
        return request.sender().isAnonymous() ? inDoubt() : null;
    }

    /**
     * Returns an outlook that makes the node send its own request next, because only that may
     * remove the copy.
     */
    Outlook inDoubt() {
        return Outlook.of(stale.head().terms(), request.head(), stale.head().fields()).inDoubt();
    }

    /** Returns this request's values for the headers on which the response varies. */
    private VaryKey vary(ResponseHead response) {
        Fields fields = request.head().fields();
        return VaryKey.of(CompressionRules.selecting(response.fields(), fields), fields);
    }

    private void select(VaryKey vary) {
        VaryKey before = vary(stored());
        if (!before.names().containsAll(vary.names())
                || (before.allowsAnyOrigin() && !vary.allowsAnyOrigin())) {
            // The response now suits fewer requests than its variant key says, so it cannot be
            // renewed. This can happen when its CORS headers change.
            if (request.own() != null) {
                stale.discard();
            }
            return;
        }
        // The response is valid for the waiting requests even if a purge, a replacement or a lack
        // of space prevents it from being stored.
        selecting = vary;
    }

    /**
     * Writes the updated metadata, unless the response is no longer cacheable or has been purged,
     * and then runs an action on the event loop.
     */
    void store(EventLoop loop, Runnable then) {
        byte[] key = CacheKey.bytes(request.key());
        if (selecting == null || !store.isWritable(key)) {
            then.run();
            return;
        }
        // The task needs a separate reference, because it may outlive the fill.
        ObjectRef shared = stale.share();
        Runnable task =
                () -> {
                    try (shared) {
                        fillStore.renew(shared, meta, request.key(), purgeGuard, number);
                    }
                };
        store.change(key, task, loop, then);
    }

    /**
     * Returns whether the validated response may be served to a request that joined the fill,
     * judging its freshness at the given time.
     */
    boolean isServableTo(WaitingRequest joined, long atMillis) {
        StoredHead confirmed = confirmed();
        return selecting != null
                && selecting.matches(joined.head().fields())
                && joined.mayGet(confirmed)
                && confirmed.freshness().wasServableAt(atMillis);
    }

    /**
     * Opens the validated response for a request with the given headers. The caller must release
     * the result.
     */
    SelectedResponse open(Fields fields) {
        return SelectedResponse.published(stale.shareWith(StoredHead.of(meta)), fields);
    }

    /**
     * Ends the node's own window if an expired copy has been neither renewed nor replaced. Any
     * other window stays, because it is also meant to cover errors. Call this method after any new
     * response has been published.
     */
    @Override
    public void close() {
        try (stale) {
            // The purge sweeper also replaces copies, so the store alone cannot show a success.
            boolean isSettled = isRenewed() || (hasReplacement && !stale.isCurrent());
            // The response to a request with credentials says nothing about the shared copy.
            if (!isSettled
                    && stale.head().freshness().hasOwnWindow()
                    && request.sender() != Sender.SIGNED_IN
                    && !freshness().isFresh(startMillis)) {
                failedRefreshes.endWindowOf(stale);
            }
        }
    }
}
