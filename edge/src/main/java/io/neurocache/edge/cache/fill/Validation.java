package io.neurocache.edge.cache.fill;

import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.FetchRequest;
import io.neurocache.edge.http.ChangeRecord;
import io.neurocache.edge.http.CopyVersion;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Audience;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.Conditional;
import io.neurocache.edge.http.rules.Freshening;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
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
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Validates a stale response on behalf of a {@link Fill}. If the upstream returns 304, the stored
 * metadata is updated, and after certain errors the stale response may be served instead. An
 * instance holds a reference to the response until it is closed.
 */
final class Validation implements AutoCloseable {
    private static final Set<Integer> WITHDRAWN = Set.of(401, 403, 404, 410, 451);

    /** The reasons for not storing a response that indicate personalized content. */
    private static final Set<Storability.Reason> PERSONAL =
            Set.of(
                    Storability.Reason.PRIVATE,
                    Storability.Reason.NO_STORE,
                    Storability.Reason.CREDENTIAL,
                    Storability.Reason.NOT_REUSABLE,
                    Storability.Reason.STATUS);

    private final SteadyClock clock;
    private final Cluster cluster;
    private final EdgeCounters counters;
    private final ResponseStore store;
    private final FillStore fillStore;
    private final GuestChecks guestChecks;

    private final FillRequest request;
    private final PurgeGuard purgeGuard;
    private final long number;
    private final ObjectRef stale;
    private final StaleResponse.Fallback fallback;
    private final Refetch refetch;
    private final boolean isInvalidated;

    /** The encoded metadata after a 304 has been applied to it. */
    private byte[] meta = {};

    /**
     * The header values that a joined request must match to share the validated response, or null
     * if the response cannot be shared.
     */
    private @Nullable VaryKey selecting;

    /**
     * Whether the request's credentials are the only reason why the 304 cannot renew the stored
     * response.
     */
    private boolean needsGuest;

    /**
     * Creates a validation, which acquires its own reference to the stored response.
     *
     * @param number the fill's sequence number
     * @param stale the response to validate. The caller retains ownership of its reference.
     */
    Validation(
            EdgeContext context,
            ResponseStore store,
            FillStore fillStore,
            GuestChecks guestChecks,
            ChangeTracker changes,
            FillRequest request,
            PurgeGuard purgeGuard,
            long number,
            StaleResponse stale) {
        this.clock = context.clock();
        this.cluster = context.cluster();
        this.counters = context.counters();
        this.store = store;
        this.fillStore = fillStore;
        this.guestChecks = guestChecks;
        this.request = request;
        this.purgeGuard = purgeGuard;
        this.number = number;
        this.stale = stale.object().share();
        this.fallback = stale.fallback();
        this.refetch = new Refetch(changes, request, this.stale, clock.millis());
        this.isInvalidated = freshness().isInvalidated();
        purgeGuard.setTags(stale.head().tags());
    }

    /**
     * Returns whether the stored response may depend on the client's address. If so, a 304 renews
     * it only if the request did not reveal that address.
     */
    boolean needsAddressCheck() {
        return request.storePolicy()
                .needsAddressCheck(stale.head().fields(), stale.head().freshness());
    }

    /** Returns the comparison that determines whether the response has changed. */
    Refetch refetch() {
        return refetch;
    }

    ResponseHead stored() {
        return stale.head().response();
    }

    /**
     * Returns whether to send the stored validators upstream. The validators are omitted if the
     * stored response has yet to be compared with the response for this client's credentials,
     * because a 304 would leave nothing to compare.
     */
    boolean isConditional() {
        return stale.head().isFor(request.unkeyedFields())
                || stale.head().audience().kind() == Audience.Kind.VALIDATED;
    }

    /**
     * Starts a second validation without credentials if the 304 applied only to a request with
     * credentials. Such a 304 cannot renew the stored response, because anonymous clients may have
     * lost access since the response was stored.
     */
    void renewAsGuest(ResponseTimes responseTimes, EventLoop loop) {
        if (needsGuest) {
            ResponseHead confirmed = StoredHead.of(meta).response();
            long length = stale.contentLength();
            GuestCheck check = guestChecks.start(request, confirmed, length, responseTimes, loop);
            if (check != null) {
                check.bodyEnded(false);
            }
        }
    }

    /**
     * Makes a fetch conditional by adding the stored validators to the origin request and the
     * stored body's version to the peer request. The validators of an invalidated response are left
     * out, because the write may not have changed them.
     */
    FetchRequest withValidators(FetchRequest fetch) {
        RequestHead toPeers = fetch.toPeers();
        return new FetchRequest(
                fetch.key(),
                fetch.routeHash(),
                fetch.path(),
                toPeers == null
                        ? null
                        : CopyVersion.of(stored(), stale.bodyLength(), stale.checksum())
                                .addTo(toPeers),
                isInvalidated
                        ? fetch.toOrigin()
                        : Conditional.validationRequest(fetch.toOrigin(), stored()),
                fetch.origins(),
                fetch.caller());
    }

    /**
     * Returns whether the stored response may replace an error with this status (RFC 5861 §4). A
     * cached error is never served stale, because it would keep newer errors from being cached.
     */
    boolean canReplace(int status) {
        if (status == 429 && !stale.head().isFor(request.unkeyedFields())) {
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
     * Applies a 304 to the stored response. If the 304 refers to a different response or is
     * specific to one client, this method discards the stored response and returns false. The
     * object must then be fetched again unconditionally.
     */
    boolean notModified(ResponseHead notModified, ResponseTimes responseTimes) {
        // Keep the existing tags as well, because the body has not changed.
        Fields fields = notModified.fields();
        purgeGuard.setTags(request.withSiteTags(fields, TagHashes.of(fields, purgeGuard.tags())));
        return update(stored(), notModified, responseTimes, ChangeRecord.NONE);
    }

    /**
     * Applies a 304 from a peer that has an identical body. The peer's headers and tags replace the
     * stored ones, just as if the whole response had been copied from the peer.
     */
    boolean sameAsPeer(
            ResponseHead notModified, ResponseTimes responseTimes, ChangeRecord changes) {
        Fields fields = notModified.fields();
        purgeGuard.setTags(request.withSiteTags(fields, TagHashes.ofPeer(fields)));
        return update(
                new ResponseHead(stale.head().status(), notModified.fields()),
                notModified,
                responseTimes,
                changes);
    }

    private boolean update(
            ResponseHead stored,
            ResponseHead notModified,
            ResponseTimes responseTimes,
            ChangeRecord peerChanges) {
        Route route = request.client().route();
        if (!Freshening.validates(notModified, stored)
                || (route != null && route.isForOneClient(notModified.fields()))
                || purgeGuard.tags().length > CacheTag.MAX_TAGS) {
            stale.discard();
            return false;
        }
        counters.revalidated.increment();
        Freshening updated =
                Freshening.of(
                        request.headForStoring(),
                        stored,
                        notModified,
                        responseTimes,
                        request.storePolicy());
        meta =
                FillStore.encode(
                        StoredHead.Provenance.ORIGIN,
                        updated.head(),
                        updated.freshness(),
                        Audience.of(updated.head(), updated.freshness(), request.storePolicy())
                                .keeping(stale.head().audience()),
                        purgeGuard,
                        stale.head().copies(),
                        peerChanges.orElse(refetch.confirmed(updated.freshness())));
        if (updated.notStored() == null) {
            select(vary(updated.head()));
        } else if (updated.notStored() == Storability.Reason.NOT_PUBLIC) {
            needsGuest = true;
        } else if (updated.notStored() != Storability.Reason.SET_COOKIE) {
            notStored(notModified.status(), updated.notStored());
        }
        return true;
    }

    /**
     * Discards the expired response if the origin has now sent an uncacheable response to a request
     * without credentials. If the response were kept, a page that was taken down could still be
     * served as stale content. Fresh and sliced responses are kept, because a client could
     * deliberately provoke a 403 to evict them.
     */
    void notStored(int status, Storability.Reason reason) {
        StoredHead old = stale.head();
        Fields fields = request.unkeyedFields();
        boolean isExpired =
                !old.freshness().isFresh(clock.millis())
                        || old.verdict(cluster.activePurges(), request.key()) != Verdict.CURRENT;
        boolean isGuest =
                Storability.mayCollapse(request.head())
                        && Credentials.find(fields) == null
                        && !fields.contains("Sec-Purpose");
        if ((status < 400 || WITHDRAWN.contains(status))
                && isExpired
                && isGuest
                && !old.isSliced()) {
            stale.discard();
            if ((status != 304 && status != old.status()) || PERSONAL.contains(reason)) {
                refetch.withdrawn();
            }
        }
    }

    /**
     * Stops serving the stored response to requests with this request's credentials if the origin
     * answered with a personalized response. Errors are ignored because any client can provoke
     * them. {@code Set-Cookie} is also ignored, because many origins send it simply to renew a
     * session.
     */
    void excludeIfPersonal(int status, Storability.Reason reason, EventLoop loop) {
        boolean isPersonal =
                reason == Storability.Reason.NOT_PUBLIC ? status >= 300 : PERSONAL.contains(reason);
        Audience before = stale.head().audience();
        byte[] key = CacheKey.bytes(request.key());
        if (!isPersonal || status >= 400 || !before.kind().isCompared()) {
            return;
        }
        Audience after = before.excluding(request.unkeyedFields());
        if (after.equals(before) || !store.isWritable(key)) {
            return;
        }

        change(object -> fillStore.replaceAudience(object, after, request.key()), loop, () -> {});
    }

    /** Returns this request's values for the headers on which the response varies. */
    private VaryKey vary(ResponseHead response) {
        Fields fields = request.head().fields();
        return VaryKey.of(CompressionRules.selecting(response.fields(), fields), fields);
    }

    private void select(VaryKey vary) {
        if (!vary(stored()).names().containsAll(vary.names())) {
            // Discard the response, because it now varies on a header that was not part of its
            // variant key. This can happen when the origin starts sending CORS headers.
            stale.discard();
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
        change(
                object -> fillStore.renew(object, meta, request.key(), purgeGuard, number),
                loop,
                then);
    }

    /**
     * Modifies the response on a disk thread. The task uses a separate reference because it may
     * outlive the fill.
     */
    private void change(Consumer<ObjectRef> change, EventLoop loop, Runnable then) {
        ObjectRef shared = stale.share();
        Runnable task =
                () -> {
                    try (shared) {
                        change.accept(shared);
                    }
                };
        store.change(CacheKey.bytes(request.key()), task, loop, then);
    }

    /**
     * Returns whether the validated response may be served to a request that joined the fill,
     * judging its freshness at the given time.
     */
    boolean isServableTo(WaitingRequest joined, long atMillis) {
        StoredHead confirmed = StoredHead.of(meta);
        return selecting != null
                && selecting.matches(joined.head().fields())
                && confirmed.isFor(joined.unkeyedFields())
                && confirmed.freshness().wasServableAt(atMillis);
    }

    /**
     * Opens the validated response for a request with the given headers. The caller must release
     * the result.
     */
    SelectedResponse open(Fields fields) {
        return SelectedResponse.published(stale.shareWith(StoredHead.of(meta)), fields);
    }

    @Override
    public void close() {
        try (stale) {
            refetch.end();
        }
    }
}
