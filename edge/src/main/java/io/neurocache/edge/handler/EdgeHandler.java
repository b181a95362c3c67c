package io.neurocache.edge.handler;

import io.neurocache.edge.cache.Cache;
import io.neurocache.edge.cache.fill.ActiveFills;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.standing.CrowdControl;
import io.neurocache.edge.cache.standing.Standings;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.handler.access.LoopbackRight;
import io.neurocache.edge.handler.access.SiteGrant;
import io.neurocache.edge.handler.write.ApplicationPurges;
import io.neurocache.edge.handler.write.ObjectApi;
import io.neurocache.edge.handler.write.PurgeMethod;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.FolderToken;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.EdgeCounters;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The top-level request handler for the node's own port. It dispatches each request to the object
 * API under {@code /cache/}, the purge API, the operator endpoints or a site.
 *
 * <p>One instance is shared by all event loops.
 */
public final class EdgeHandler implements ExchangeHandler {
    private static final String PURGE_STATUS = "purge/";

    /**
     * Matches the paths of the purge API. The node handles these paths for every host, because a
     * client could otherwise mistake an origin's response for the confirmation of a purge.
     */
    private static final Pattern PURGE_API = Pattern.compile("purge(/\\d+)?");

    private static final String OBJECT_METHODS = "GET, HEAD, PUT, DELETE, OPTIONS";
    private static final Fields ALLOW = Fields.of("Allow", OBJECT_METHODS);
    private static final String[] RESERVED = {
        "cache", "purge", "metrics", "metrics.json", "health", "wire", "ui", "admin"
    };

    final Supplier<Routes> routes;
    private final RouteGate gate;
    private final Cache cache;
    private final ActiveFills fills;
    private final UpstreamSelector upstreams;
    private final Standings standings;
    private final CrowdControl crowds;

    private final ObjectApi objectApi;
    private final ApplicationPurges purges;

    final SyntheticResponses responses;
    private final AccessControl accessControl;
    private final ExchangeHandler operations;
    private final EdgeCounters counters;

    /**
     * Creates a handler.
     *
     * @param operations the handler for all reserved paths other than {@code /cache/} and {@code
     *     /purge}
     */
    public EdgeHandler(
            Supplier<Routes> routes,
            RouteGate gate,
            Cache cache,
            ActiveFills fills,
            UpstreamSelector upstreams,
            Standings standings,
            CrowdControl crowds,
            SyntheticResponses responses,
            ObjectApi objectApi,
            ApplicationPurges purges,
            AccessControl accessControl,
            ExchangeHandler operations,
            EdgeCounters counters) {
        this.counters = counters;
        this.routes = routes;
        this.gate = gate;
        this.cache = cache;
        this.fills = fills;
        this.upstreams = upstreams;
        this.standings = standings;
        this.crowds = crowds;
        this.objectApi = objectApi;
        this.purges = purges;
        this.responses = responses;
        this.accessControl = accessControl;
        this.operations = operations;
    }

    /**
     * Strips NeuroCache access tokens and folder tokens from content requests, so that a token
     * never reaches an origin.
     */
    @Override
    public RequestHead received(RequestHead request) {
        RequestHead known = withoutFolderToken(upstreams.received(request));
        return hasToken(known) && isForContent(known) ? known.without("Authorization") : known;
    }

    private RequestHead withoutFolderToken(RequestHead request) {
        FolderToken token = FolderToken.find(request.target());
        // A peer sends a cache key, from which it has already removed the visitor's token.
        if (token == null || request.fields().contains(PeerRequestInfo.NAME)) {
            return request;
        }
        String target = token.unsigned();
        if (request.isRead() && token.folder().startsWith(CacheRequest.CACHE_PATH)) {
            UrlPath key = UrlPath.of("/" + target.substring(CacheRequest.CACHE_PATH.length()));
            return routes.get().withoutToken("", key, request, token);
        }
        UrlPath path = UrlPath.of(target);
        return isReserved(path.literal())
                ? request
                : routes.get().withoutToken(request.authority(), path, request, token);
    }

    boolean hasToken(RequestHead request) {
        return accessControl.hasToken(request);
    }

    private boolean isForContent(RequestHead request) {
        if (request.target().startsWith(CacheRequest.CACHE_PATH)) {
            return request.isRead();
        }
        String path = UrlPath.of(request.target()).literal();
        return !PurgeMethod.matches(request)
                && (!isReserved(path) || isOwnPageOfHost(request, path));
    }

    /**
     * Returns whether a reserved path belongs to the requested host rather than to the node. If a
     * route names the host explicitly, the host gets every reserved path that the cache itself does
     * not need. Admin API requests that carry a token still go to the node, because their bodies
     * may contain secrets.
     */
    private boolean isOwnPageOfHost(RequestHead request, String path) {
        return !PURGE_API.matcher(path).matches()
                && routes.get().names(request.authority())
                && !(path.startsWith("admin/") && hasToken(request));
    }

    @Override
    public Visitor identify(RequestHead request, Visitor connected) {
        return request.fields().contains(PeerRequestInfo.NAME)
                ? Visitor.fromPeer(request.fields())
                : connected.resolve(request.fields(), routes.get());
    }

    @Override
    public void handle(Exchange exchange) {
        RequestHead request = exchange.request();
        if (isDenied(exchange, accessControl.checkTransport(request, exchange.visitor()))) {
            return;
        }
        UrlPath path = UrlPath.of(request.target());
        if (isKeptFromDashboard(request, path.literal())) {
            operate(exchange);
        } else if (routes.get().equals(Routes.PENDING) && !isOperation(request, path.literal())) {
            responses.text(
                    exchange, 503, "This node has not received the cluster's configuration yet.");
        } else if (!isReserved(path.literal()) || isPageForPeer(request)) {
            handlePageAtOwnPort(exchange, path);
        } else if (request.target().startsWith(CacheRequest.CACHE_PATH)) {
            handleObject(exchange, request.target().substring(CacheRequest.CACHE_PATH.length()));
        } else if (path.literal().equals("purge")) {
            ifMayPurge(exchange, grant -> objectApi.purge(exchange, grant));
        } else if (isOwnPageOfHost(request, path.literal())) {
            handlePageAtOwnPort(exchange, path);
        } else if (path.literal().startsWith(PURGE_STATUS)) {
            String index = path.literal().substring(PURGE_STATUS.length());
            ifMayPurge(exchange, _ -> objectApi.purgeStatus(exchange, index));
        } else {
            operate(exchange);
        }
    }

    /**
     * Returns whether a request must be blocked because it could load an origin's content on a host
     * that is reserved for the dashboard. The dashboard's own scripts may still fetch such content
     * as data, and peers may fetch it on their behalf.
     */
    private boolean isKeptFromDashboard(RequestHead request, String path) {
        if (!accessControl.hosts().isReserved(request.authority())) {
            return false;
        }
        Fields fields = request.fields();
        boolean isData =
                "empty".equals(fields.first("Sec-Fetch-Dest"))
                        && "same-origin".equals(fields.first("Sec-Fetch-Site"));
        boolean isObject = request.isRead() && request.target().startsWith(CacheRequest.CACHE_PATH);
        return (isObject || !isReserved(path)) && !isData && !fields.contains(PeerRequestInfo.NAME);
    }

    /**
     * Returns whether a request can be handled before the routes are known. A purge cannot, because
     * the routes determine a URL's cache keys.
     */
    private static boolean isOperation(RequestHead request, String path) {
        return isReserved(path)
                && !isPageForPeer(request)
                && !path.equals("purge")
                && !request.target().startsWith(CacheRequest.CACHE_PATH);
    }

    /**
     * Responds with 400 and returns true if the URL contains non-ASCII bytes. Such URLs are
     * accepted only in requests that are forwarded to an origin.
     */
    private boolean rejectIfNonAscii(Exchange exchange) {
        boolean isRaw = !Tokens.isAscii(exchange.request().target());
        if (isRaw) {
            responses.text(
                    exchange, 400, "Non-ASCII characters in this URL must be percent-encoded.");
        }
        return isRaw;
    }

    private void operate(Exchange exchange) {
        if (rejectIfNonAscii(exchange)) {
            return;
        }
        exchange.describe(Outcome.OPERATOR, "");
        operations.handle(exchange);
    }

    /**
     * Returns whether another node is requesting a site's page. Such a page may have a reserved
     * path, because no paths are reserved on the sites' public listeners.
     */
    private static boolean isPageForPeer(RequestHead request) {
        PeerRequestInfo peer = PeerRequestInfo.of(request.fields());
        return peer != null && peer.isPage();
    }

    /**
     * Returns whether a path, given without its leading slash, is reserved for the node's own
     * endpoints.
     */
    static boolean isReserved(String path) {
        for (String name : RESERVED) {
            if (path.startsWith(name)
                    && (path.length() == name.length() || path.charAt(name.length()) == '/')) {
                return true;
            }
        }
        return false;
    }

    private void handleObject(Exchange exchange, String name) {
        RequestHead request = exchange.request();
        if (rejectIfNonAscii(exchange)) {
            return;
        }
        if (name.isEmpty()) {
            responses.text(exchange, 400, "The key is empty: use /cache/{key}.");
            return;
        }
        if (CacheKey.isPage(name) && !request.method().equals("DELETE")) {
            String text =
                    "Only DELETE is supported for a site's pages under /cache/. To read a page,"
                            + " request its regular URL.";
            responses.text(exchange, 400, text);
            return;
        }
        String key = CacheKey.canonical(name);
        UploadStep step = UploadStep.of(request.fields());
        if (step != null && request.isRead()) {
            handleUploadStep(exchange, key, step);
            return;
        }
        switch (request.method()) {
            case "GET", "HEAD" -> readObject(exchange, key);
            case "PUT" -> writeObject(exchange, key, () -> objectApi.put(exchange, key));
            case "DELETE" -> writeObject(exchange, key, () -> objectApi.delete(exchange, key));
            case "OPTIONS" -> responses.empty(exchange, 204, ALLOW);
            default -> responses.text(exchange, 405, "Use one of " + OBJECT_METHODS + ".", ALLOW);
        }
    }

    /** Runs a PUT or DELETE if the client's credential, or else its user, permits it. */
    private void writeObject(Exchange exchange, String key, Runnable write) {
        RequestHead request = exchange.request();
        if (accessControl.dependsOnOwner(request, key)) {
            objectApi
                    .writers()
                    .find(
                            exchange,
                            owner -> {
                                if (!isDenied(exchange, AccessControl.checkOwner(owner, request))) {
                                    write.run();
                                }
                            });
        } else if (!isDenied(exchange, accessControl.checkObject(request, key))) {
            write.run();
        }
    }

    /**
     * Serves an object under {@code /cache/}. If the catch-all site "*" applies to the object, a
     * miss would fetch a page from that site. In that case, ordinary clients must pass the site's
     * access rules and can read only uploaded objects.
     */
    private void readObject(Exchange exchange, String key) {
        Routes active = routes.get();
        CacheRequest routed =
                CacheRequest.ofKey(
                        active,
                        exchange.request(),
                        exchange.visitor().address(),
                        key,
                        fills.lastNumber());
        Route route = routed.route();
        exchange.routed(route, routed.key());
        standings.assign(exchange, route);
        boolean isPrivate = active.areUploadsPrivate() && routed.peer() == null;
        if (isPrivate && !mayRead(exchange, routed.key())) {
            return;
        }
        if (route == null || !active.objectsUseSite() || isPeerOrOperator(exchange)) {
            gate.enter(exchange, routed, isPrivate, () -> cache.serve(exchange, routed));
        } else if (route.origins().isEmpty()) {
            responses.text(exchange, 404, "No such object is cached.");
        } else {
            gate.enter(
                    exchange,
                    routed,
                    isPrivate,
                    () -> cache.serve(exchange, routed.withoutRoute()));
        }
    }

    /** Returns whether the client may read a private object, and responds with an error if not. */
    private boolean mayRead(Exchange exchange, String key) {
        // Only the request as it was sent still has the token.
        RequestHead sent = exchange.sent();
        return !isDenied(exchange, accessControl.checkTransport(sent, exchange.visitor()))
                && !isDenied(exchange, accessControl.checkObject(sent, key));
    }

    private boolean isPeerOrOperator(Exchange exchange) {
        RequestHead sent = exchange.sent();
        return exchange.request().fields().contains(PeerRequestInfo.NAME)
                || (hasToken(sent)
                        && accessControl.check(Scope.READ, sent) == null
                        && accessControl.checkTransport(sent, exchange.visitor()) == null);
    }

    /**
     * Handles a peer's request to read or replicate an uploaded object. Routes do not apply to
     * these requests.
     */
    private void handleUploadStep(Exchange exchange, String key, UploadStep step) {
        CacheRequest cacheRequest =
                CacheRequest.ofKey(Routes.NONE, exchange.request(), null, key, fills.lastNumber());
        switch (step.kind()) {
            case READ -> cache.serve(exchange, cacheRequest);
            case READ_STAGED -> cache.serveStaged(exchange, cacheRequest, step.version());
            case COPY, PUBLISH, DROP -> objectApi.hold(exchange, key, step);
        }
    }

    /**
     * Runs an action with the site to which the client is limited, if any, or rejects the client.
     */
    private void ifMayPurge(Exchange exchange, Consumer<@Nullable SiteGrant> action) {
        RequestHead request = exchange.request();
        SiteGrant grant = accessControl.siteGrant(Scope.PURGE, request);
        if (grant != null
                || !isDenied(exchange, accessControl.check(LoopbackRight.PURGE, request))) {
            action.accept(grant);
        }
    }

    private boolean isDenied(Exchange exchange, AccessControl.@Nullable Denial denial) {
        if (denial != null) {
            responses.text(exchange, denial.status(), denial.message(), denial.fields());
        }
        return denial != null;
    }

    /**
     * Returns whether the cache may serve a request. A GET with a body bypasses the cache, because
     * the body may affect the response but is not part of the key. A URL with non-ASCII bytes also
     * bypasses the cache, because it could never be purged by name.
     */
    private boolean isCacheable(Exchange exchange, CacheRequest cacheRequest) {
        return exchange.request().isRead()
                && exchange.requestBodyLength() == 0
                && exchange.upgrade().isEmpty()
                && Tokens.isAscii(cacheRequest.target())
                && !cache.namesUser(exchange, cacheRequest.head());
    }

    /**
     * Serves a site's page on the node's own port. If the site has dedicated listeners, ordinary
     * clients receive 421 instead. Serving them here would bypass those listeners' HTTPS redirects
     * and PROXY protocol handling, and could expose the site on an address that the operator did
     * not intend.
     */
    private void handlePageAtOwnPort(Exchange exchange, UrlPath path) {
        RequestHead request = exchange.request();
        Routes active = routes.get();
        // A request without a host gets the rules for objects, which may be the default site's.
        boolean isForDefaultSite = request.authority().isEmpty() && active.objectsUseSite();
        String host = isForDefaultSite ? HostMap.ANY : request.authority();
        Site site = active.sitesHaveListeners() ? active.sites().find(host) : null;
        if (site == null
                || site.listeners().isEmpty()
                || PurgeMethod.matches(request)
                || mayBypassListeners(exchange, site)) {
            handlePage(exchange, path, active);
        } else if (path.literal().isEmpty()
                && active.sites().findNamed(request.authority()) == null) {
            operate(exchange);
        } else {
            responses.text(
                    exchange,
                    421,
                    "This port does not serve sites. Connect to the site's public port instead.");
        }
    }

    private boolean mayBypassListeners(Exchange exchange, Site site) {
        return isPeerOrOperator(exchange)
                && (site.servesHttp()
                        || exchange.secure()
                        || exchange.request().fields().contains(PeerRequestInfo.NAME));
    }

    /** Handles a request for a site's page, without treating any path as reserved. */
    void handlePage(Exchange exchange, UrlPath path, Routes active) {
        RequestHead request = exchange.request();
        PeerRequestInfo peer = PeerRequestInfo.of(request.fields());
        Site site = active.sites().find(request.authority());
        if (site != null
                && site.needsClientCertificate()
                && !exchange.visitor().isCertifiedFor(request.authority())) {
            // A browser may have reused a connection that it opened for another host. A 421
            // response makes it open a new connection.
            responses.text(
                    exchange,
                    421,
                    "This host requires a client certificate. Open a new connection to the host's"
                            + " public port and present the certificate.");
            return;
        }
        if (crowds.servesProof(exchange)) {
            return;
        }
        String scheme = exchange.visitor().scheme();
        CacheRequest cacheRequest =
                CacheRequest.ofPage(
                        active,
                        request,
                        exchange.visitor().address(),
                        scheme,
                        path,
                        fills.lastNumber(),
                        peer);
        exchange.routed(cacheRequest.route(), cacheRequest.key());
        Route route = cacheRequest.route();
        standings.assign(exchange, route);
        if (upstreams.requests().hasLooped(request)) {
            responses.text(
                    exchange,
                    508,
                    "Loop detected: the origin for this path points back to this node.");
        } else if (request.target().equals("*")) {
            responses.empty(exchange, 204, Fields.EMPTY);
        } else if (PurgeMethod.matches(request)) {
            purge(exchange, active);
        } else if (request.method().equals("TRACE")) {
            responses.text(exchange, 405, "TRACE requests are not forwarded to the origin.");
        } else if (route != null && ApplicationPurges.isPurgeByGet(exchange, route)) {
            purges.purgeByGet(exchange, active, () -> serveRefreshed(exchange, route, active));
        } else if (route != null) {
            serveRoute(exchange, cacheRequest, route, active);
        } else if (path.literal().isEmpty()) {
            // No site serves the root path on this host, so show the node's own home page.
            operate(exchange);
        } else if (request.isRead()) {
            serve(exchange, cacheRequest);
        } else {
            responses.text(exchange, 404, "No origin matches this path.");
        }
    }

    /**
     * Runs {@code redirect} after any purge that the request asks for. Purge clients do not follow
     * redirects, and treat them as success. A request that asks only for a purge is not redirected.
     */
    void purgeBeforeRedirect(Exchange exchange, Runnable redirect) {
        RequestHead request = exchange.request();
        Routes active = routes.get();
        Route route =
                active.match(
                        request.authority(),
                        UrlPath.of(request.target()),
                        request,
                        exchange.visitor().address());
        if (route != null && ApplicationPurges.isPurgeByGet(exchange, route)) {
            purges.purgeByGet(exchange, active, redirect);
        } else {
            redirect.run();
        }
    }

    /**
     * Serves a page that the same request has just purged, as if the request had arrived after the
     * purge.
     */
    private void serveRefreshed(Exchange exchange, Route route, Routes active) {
        RequestHead request = exchange.request();
        CacheRequest cacheRequest =
                CacheRequest.ofPage(
                        active,
                        request,
                        exchange.visitor().address(),
                        exchange.visitor().scheme(),
                        UrlPath.of(request.target()),
                        fills.lastNumber(),
                        null);
        serveRoute(exchange, cacheRequest, route, active);
    }

    /** Serves a request if its route permits it. */
    private void serveRoute(
            Exchange exchange, CacheRequest cacheRequest, Route route, Routes active) {
        RequestHead request = exchange.request();
        if (cacheRequest.peer() != null && !(route.isCached() && cacheRequest.isFromEqualPeer())) {
            // Reject the request if the two nodes disagree about the route. The request carries the
            // secrets configured for the peer's route, and the peer would cache the response.
            counters.peerRouteMismatches.increment();
            responses.text(
                    exchange,
                    404,
                    "This node's route for the request differs from the requesting node's route.");
        } else if (!active.permitsDestination(route, request, exchange.visitor().address())) {
            responses.text(
                    exchange,
                    403,
                    "This request is not allowed because stricter access rules apply to the path in"
                            + " its Destination header or to files inside the requested folder.");
        } else if (RouteGate.hasRules(route)) {
            gate.enter(
                    exchange,
                    cacheRequest,
                    /* isPrivate= */ false,
                    () -> serve(exchange, cacheRequest));
        } else {
            serve(exchange, cacheRequest);
        }
    }

    private void serve(Exchange exchange, CacheRequest cacheRequest) {
        Route route = cacheRequest.route();
        if ((route != null && !(route.isCached() && isCacheable(exchange, cacheRequest)))
                || cacheRequest.isPersonal(exchange.request(), exchange.visitor())) {
            cache.forward(exchange, cacheRequest);
        } else {
            cache.serve(exchange, cacheRequest);
        }
    }

    private void purge(Exchange exchange, Routes active) {
        RequestHead request = exchange.request();
        if (rejectIfNonAscii(exchange)
                || isDenied(exchange, accessControl.checkTransport(request, exchange.visitor()))) {
            return;
        }
        purges.purge(exchange, active);
    }
}
