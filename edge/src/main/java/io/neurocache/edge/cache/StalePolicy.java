package io.neurocache.edge.cache;

import io.neurocache.base.ContentKind;
import io.neurocache.edge.cache.RequestRules.StaleUse;
import io.neurocache.edge.cache.fill.ActiveFills;
import io.neurocache.edge.cache.fill.FailedRefreshes;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.request.Expiry;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.CopyVersion;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.StoredHead;

/**
 * Supplements the HTTP caching rules by deciding which requesters may receive a stale response, and
 * which of them cause a refresh. This class is thread-safe.
 */
final class StalePolicy {
    /**
     * The number of background fills that a client may cause at once. At this limit, the client
     * must wait for data with an estimated lifetime to be revalidated, and gets a preset's pages
     * without refreshing them.
     */
    private static final int MAX_FILLS = 8;

    /**
     * The corresponding limit for static files. It is higher because browsers request many files at
     * once.
     */
    private static final int MAX_FILLS_FOR_FILES = 64;

    private final Cluster cluster;
    private final FailedRefreshes failedRefreshes;
    private final ActiveFills fills;
    private final OriginClient origins;

    StalePolicy(
            Cluster cluster,
            FailedRefreshes failedRefreshes,
            ActiveFills fills,
            OriginClient origins) {
        this.cluster = cluster;
        this.failedRefreshes = failedRefreshes;
        this.fills = fills;
        this.origins = origins;
    }

    /**
     * Returns the freshness by which to judge a copy for a request. Nobody has asked for the window
     * of an estimated lifetime, so it applies only in normal operation: not while the origin is
     * failing, not without a lease, and not to a client that limits the age of responses.
     *
     * @param freshness the copy's freshness after any soft purges
     */
    Freshness withRemainingWindow(
            Exchange exchange,
            CacheRequest request,
            ObjectRef object,
            Freshness freshness,
            long nowMillis) {
        boolean isSuspended =
                freshness.hasEstimatedWindow()
                        && !freshness.isFresh(nowMillis)
                        && (request.route() == null
                                || origins.isFailing(request.group())
                                || !cluster.isLeased(cluster.appliedIndex())
                                || CacheControl.ofRequest(request.head().fields()).maxAge()
                                        != CacheControl.ABSENT
                                || hasTooManyFills(exchange, object.head()));
        return isSuspended
                ? freshness.withoutStaleWindow()
                : failedRefreshes.afterFailedRefresh(object, freshness);
    }

    /**
     * Decides what a requester gets of a response that may be served while it is revalidated.
     *
     * <p>A peer gets a preset's page together with its age, from which it can tell that the page is
     * stale. It could not tell that of a purged page, and a peer that wants to renew its own copy
     * gains nothing from an old one.
     */
    StaleUse staleUse(
            Exchange exchange,
            CacheRequest request,
            ObjectRef object,
            Freshness freshness,
            long nowMillis) {
        if (request.peer() != null
                && (!freshness.isPresetPage() || mayBeSoftPurged(request, object))) {
            return StaleUse.WAIT;
        }
        if (!freshness.isPresetPage()) {
            return StaleUse.SERVE_AND_REFRESH;
        }
        if (!request.isForVisitor()) {
            Purpose purpose = request.purpose();
            return purpose.isPrefetch() && Expiry.isYoung(freshness, purpose, nowMillis)
                    ? StaleUse.SERVE_ONLY
                    : StaleUse.WAIT;
        }
        // Crawlers request most of a site's pages, and rarely return before they are stale again.
        return OwnRequest.isForCrawler(request.head().fields())
                        || hasTooManyFills(exchange, object.head())
                ? StaleUse.SERVE_ONLY
                : StaleUse.SERVE_AND_REFRESH;
    }

    /**
     * Returns whether the client has so many background fills that it may not start another.
     * Otherwise, a crawler that requests one page after another would start revalidations much
     * faster than the origin can answer them.
     */
    private boolean hasTooManyFills(Exchange exchange, StoredHead head) {
        boolean isFile =
                ContentKind.ofMediaType(head.fields().first("Content-Type")) == ContentKind.FILE;
        return fills.unattendedOf(exchange.visitor().client())
                >= (isFile ? MAX_FILLS_FOR_FILES : MAX_FILLS);
    }

    /** Returns whether a response may be served while its origin is not responding. */
    boolean coversOutage(CacheRequest request, StoredHead head, long nowMillis) {
        return request.staleIfError()
                .covers(head.freshnessUnder(cluster.activePurges(), request.key()), nowMillis);
    }

    /**
     * Returns whether a response may be served to a client that a busy origin's queue has turned
     * away. The origin still works, so a response that an edit or a purge has expired may not.
     */
    boolean coversRefusal(CacheRequest request, ObjectRef object, long nowMillis) {
        return !mayBeSoftPurged(request, object)
                && request.staleIfError()
                        .mayReplace(Kind.OVERLOADED.status(), object.head().freshness(), nowMillis);
    }

    /**
     * Returns whether the requester may be sent a stale response in place of an error. This is
     * always true for clients. A peer qualifies only if it is acting for a client and has no copy
     * of its own. Peers are never sent soft-purged responses, because they could not tell that
     * those responses are stale.
     */
    boolean takesStale(Exchange exchange, CacheRequest request, ObjectRef object) {
        return request.peer() == null
                || (CopyVersion.of(exchange.request().fields()) == null
                        && !exchange.visitor().isPrefetching(request.head())
                        && !mayBeSoftPurged(request, object));
    }

    /**
     * Returns whether a response may have been soft-purged. A background sweep replaces such a
     * response with a marked copy and then drops the purge, so a response that has been replaced
     * counts too.
     */
    private boolean mayBeSoftPurged(CacheRequest request, ObjectRef object) {
        return object.head().freshnessUnder(cluster.activePurges(), request.key()).isSoftPurged()
                || !object.isCurrent();
    }
}
