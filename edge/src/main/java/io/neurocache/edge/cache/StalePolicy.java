package io.neurocache.edge.cache;

import io.neurocache.base.staleness.ContentKind;
import io.neurocache.edge.cache.RequestRules.StaleUse;
import io.neurocache.edge.cache.fill.ActiveFills;
import io.neurocache.edge.cache.fill.ChangeTracker;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.request.Expiry;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.CopyVersion;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.StoredHead;
import java.util.Objects;

/**
 * Supplements the HTTP caching rules by deciding when peers and the clients of routes with {@code
 * stale-while-revalidate: auto} may receive a stale response. None of these exceptions applies to a
 * response that may have been soft-purged. It also decides which requests refresh a preset's page.
 * This class is thread-safe.
 */
final class StalePolicy {
    /**
     * The number of background fills that a client may cause at once. At this limit, the client
     * must wait for expired pages and data to be revalidated, and gets a preset's pages without
     * refreshing them.
     */
    private static final int MAX_FILLS = 8;

    /**
     * The corresponding limit for static files. It is higher because browsers request many files at
     * once.
     */
    private static final int MAX_FILLS_FOR_FILES = 64;

    private final Cluster cluster;
    private final ChangeTracker changes;
    private final ActiveFills fills;
    private final OriginClient origins;

    StalePolicy(Cluster cluster, ChangeTracker changes, ActiveFills fills, OriginClient origins) {
        this.cluster = cluster;
        this.changes = changes;
        this.fills = fills;
        this.origins = origins;
    }

    /** See {@link ChangeTracker#afterFailedRefresh}. */
    Freshness afterFailedRefresh(ObjectRef object, Freshness freshness) {
        return changes.afterFailedRefresh(object, freshness);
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
     * Returns whether an expired response may be served because it has probably not changed. Call
     * {@link #tryCountAutoStale} before serving it.
     *
     * <p>A client can decline stale responses, as a browser does on a reload. This adds no load,
     * because the response has to be revalidated anyway. While the origin is failing, only the
     * route's settings for outages apply.
     */
    boolean allowsAutoStale(
            Exchange exchange,
            CacheRequest request,
            CacheControl.Request directives,
            ObjectRef object) {
        Route route = request.route();
        return route != null
                && request.peer() == null
                && !directives.noCache()
                && directives.maxAge() == CacheControl.ABSENT
                && directives.minFresh() == CacheControl.ABSENT
                && !origins.isFailing(request.group())
                && !hasTooManyFills(exchange, object.head())
                && changes.mayServe(route, request.key(), object, exchange.visitor());
    }

    /**
     * Counts a response that {@link #allowsAutoStale} has allowed; see {@link
     * ChangeTracker#tryCount}.
     */
    boolean tryCountAutoStale(Exchange exchange, CacheRequest request, ObjectRef object) {
        return changes.tryCount(
                Objects.requireNonNull(request.route()), object, exchange.visitor());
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
