package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.RequestReader;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.edge.Edge;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.handler.access.DashboardHosts;
import io.neurocache.edge.handler.access.LoopbackRight;
import io.neurocache.edge.handler.access.SiteGrant;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.exchange.BodyAggregator;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.model.insight.OriginError;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.advice.Audits;
import io.neurocache.neurod.advice.Diagnosis;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.cluster.Probe;
import io.neurocache.neurod.cluster.UnreportedHits;
import io.neurocache.neurod.cluster.join.JoinApi;
import io.neurocache.neurod.common.http.BlockingRequests;
import io.neurocache.neurod.common.http.EncodedBody;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.common.http.Responses;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.monitoring.events.NodeEvents;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.health.Problem;
import io.neurocache.neurod.monitoring.metrics.NodeMetrics;
import io.neurocache.neurod.presets.recognition.CookieReplicator;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.JsonRecords;
import io.neurocache.raft.wire.WireException;
import io.neurocache.slab.SlabMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Serves the operator endpoints: {@code /health}, {@code /metrics}, the event stream at {@code
 * /wire}, the dashboard at {@code /ui/}, and the JSON API under {@code /admin/}. It checks each
 * request's method and the client's access {@link Scope} before dispatching the request. A token
 * that is limited to a site passes none of these checks, and is accepted only where {@link
 * SiteQueries} confines it.
 *
 * <p>Requests are handled on the exchange's event loop. {@link #ready}, {@link #draining} and
 * {@link #replaceOrigins} may be called from any thread.
 */
public final class OperatorHandler implements ExchangeHandler {
    private static final Health HEALTHY = new Health("ok", null, new Checks("ok", "ok"), null);

    private static final Health DRAINING =
            new Health("draining", null, new Checks("draining", null), null);

    private static final String DEGRADED = "degraded";

    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private static final int MAX_BODY_BYTES = 64 << 10;

    /**
     * The maximum size of a request body that is forwarded to another node. The whole body is
     * buffered in memory.
     */
    private static final int MAX_RELAYED_BYTES = 4 << 20;

    private final NodeMetrics metrics;
    private final Edge edge;
    private final AccessControl accessControl;
    private final ClusterServer cluster;
    private final EdgeMembership members;
    private final NodeEvents events;
    private final CatalogApi catalogApi;
    private final TrafficApi trafficApi;
    private final HistoryApi historyApi;
    private final PredictionApi predictionApi;
    private final ConfigApi configApi;
    private final JoinApi joinApi;
    private final CookieReplicator cookies;
    private final RelayApi relayApi;
    private final DiagnosticsApi diagnosticsApi;
    private final ReloadApi reloads;
    private final BlockingRequests past = new BlockingRequests("past", 16);

    // Peers' requests have their own limit. Otherwise, two nodes that wait for each other could use
    // up all slots.
    private final BlockingRequests ownPast = new BlockingRequests("own-past", 16);

    private final BlockingRequests searches = new BlockingRequests("traffic", 8);
    private final BlockingRequests samples = new BlockingRequests("traffic-sample", 16);

    // These two limits are reserved for admins, so that other clients cannot block a configuration
    // change. They are separate because a change waits for the other nodes to report their sources.
    private final BlockingRequests configs = new BlockingRequests("config-api", 16);
    private final BlockingRequests sources = new BlockingRequests("config-source", 16);

    private final Dashboard dashboard = new Dashboard();
    private volatile Origins origins = Origins.NONE;
    private volatile boolean isDraining;
    private volatile boolean mayRedirectToLocalhost;
    private volatile Supplier<@Nullable Unavailability> unavailability = this::beforeReady;

    /**
     * The response body of {@code /health}.
     *
     * @param problems the full problem descriptions, or only their kinds if the client may not read
     *     metrics
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Health(
            String status, @Nullable String reason, Checks checks, @Nullable List<?> problems) {}

    /** The status of the HTTP cache and of Raft in a health response. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Checks(String edge, @Nullable String raft) {}

    /**
     * Creates a handler that accesses the node's components through {@code metrics}. The handler
     * reports the node as starting until {@link #ready} is called.
     */
    public OperatorHandler(
            NodeMetrics metrics,
            EdgeMembership members,
            ClusterConfig config,
            Settings settings,
            JoinApi joinApi,
            CookieReplicator cookies,
            UnreportedHits hits) {
        NodeMetrics.Parts parts = metrics.parts();
        this.metrics = metrics;
        this.edge = parts.edge();
        this.accessControl = edge.accessControl();
        this.cluster = parts.raft();
        this.members = members;
        this.events = parts.events();
        this.joinApi = joinApi;
        this.cookies = cookies;

        this.relayApi = new RelayApi(cluster, members);
        this.configApi =
                new ConfigApi(
                        config,
                        members,
                        cluster.fences(),
                        settings,
                        configs,
                        relayApi,
                        edge,
                        () -> origins);
        this.reloads = new ReloadApi(configApi::confirmReload);
        this.catalogApi = new CatalogApi(edge, cluster, hits, relayApi, this::checkedScope);
        this.trafficApi = new TrafficApi(parts, metrics::sites, relayApi, () -> origins);
        this.historyApi = new HistoryApi(metrics, relayApi);
        this.predictionApi = new PredictionApi(metrics, relayApi);
        this.diagnosticsApi =
                new DiagnosticsApi(settings.dataDirectory(), settings.peerTransport());
    }

    /**
     * Marks the node as started. From now on, the node is reported as healthy as long as it can
     * serve its sites.
     *
     * @param unavailability supplies the reason why the node cannot serve its sites, or null if it
     *     can
     */
    public void ready(Supplier<@Nullable Unavailability> unavailability) {
        this.unavailability = unavailability;
    }

    /** Returns the reason why a node that is not {@linkplain #ready ready} serves no sites. */
    public Unavailability beforeReady() {
        return metrics.health().reload().error().isEmpty()
                ? Unavailability.STARTING
                : Unavailability.because("this node cannot use its configuration");
    }

    /** Marks the node as shutting down, so that load balancers stop using it. */
    public void draining() {
        isDraining = true;
        reloads.stop();
    }

    /**
     * Allows the dashboard to redirect to a subdomain of {@code localhost} when the dashboard would
     * otherwise share its host name with a site. Call this method only if no other program can
     * listen on the same port of {@code localhost}, because the browser carries the sign-in code to
     * the redirect target.
     */
    public void allowRedirectsToLocalhost() {
        mayRedirectToLocalhost = true;
    }

    public ReloadApi reloads() {
        return reloads;
    }

    /** Replaces the sites and routes that the admin API reports, after a configuration change. */
    public void replaceOrigins(Origins origins) {
        this.origins = origins;
    }

    @Override
    public void handle(Exchange exchange) {
        RequestHead request = exchange.request();
        int query = request.target().indexOf('?');
        String path = query < 0 ? request.target() : request.target().substring(0, query);
        try {
            if (path.startsWith("/admin/")) {
                admin(exchange, path);
            } else {
                page(exchange, path);
            }
        } catch (RequestException e) {
            e.send(exchange);
        }
    }

    private void page(Exchange exchange, String path) throws RequestException {
        requireMethod(exchange, "GET", "GET, HEAD");
        switch (path) {
            case "/", "/ui" -> redirect(exchange, "/ui/");
            case "/health", "/health/ready" -> health(exchange);
            case Probe.PATH -> answerProbe(exchange);
            case "/health/live" -> Responses.json(exchange, Map.of("live", true));
            case "/metrics.json" -> sendMetrics(exchange, Responses.JSON, metrics::json);
            case "/metrics" -> sendMetrics(exchange, PROMETHEUS, metrics::prometheus);
            case "/metrics/history" ->
                    sendHistory(
                            exchange,
                            HistoryApi.isLocal(read(exchange)) ? ownPast : past,
                            historyApi::json);
            case "/wire" -> {
                read(exchange);
                events.bus().stream(exchange, () -> isReader(exchange));
            }
            case "/wire/history" -> {
                read(exchange);
                events.bus().history(exchange);
            }
            default -> ui(exchange, path);
        }
    }

    private void answerProbe(Exchange exchange) throws RequestException {
        Probe probe =
                Probe.of(Query.of(exchange.request().target()), cluster.security().requireSecret());
        Responses.json(exchange, metrics.health().cluster().answer(probe));
    }

    private void admin(Exchange exchange, String path) throws RequestException {
        switch (path) {
            case "/admin/origins" -> json(exchange, _ -> OriginsJson.routes(origins.routes()));
            case "/admin/sites" ->
                    json(
                            exchange,
                            _ -> OriginsJson.sites(origins, edge, metrics.parts().certificates()));
            case "/admin/cookies" -> json(exchange, _ -> cookies.list());
            case "/admin/cookies/clear" ->
                    post(
                            exchange,
                            Scope.ADMIN,
                            _ -> configs.start(exchange, () -> clearCookies(exchange)));
            case "/admin/slab" -> json(exchange, _ -> slab());
            case "/admin/traffic" -> {
                boolean isAdmin = isAdmin(exchange);
                searches.json(
                        exchange, readSite(exchange), query -> trafficApi.lists(query, isAdmin));
            }
            case "/admin/findings" -> {
                boolean isAdmin = isAdmin(exchange);
                searches.json(
                        exchange, readSite(exchange), query -> trafficApi.findings(query, isAdmin));
            }
            case "/admin/audit" -> searches.json(exchange, readSite(exchange), trafficApi::audit);
            case "/admin/checks" -> samples.json(exchange, read(exchange), _ -> Audits.of(edge));
            case "/admin/sample" ->
                    samples.json(exchange, readSecrets(exchange), trafficApi::sample);
            case "/admin/counts" -> samples.json(exchange, read(exchange), trafficApi::counts);
            case "/admin/top" -> catalogApi.top(exchange, read(exchange));
            case "/admin/object" -> catalogApi.object(exchange, read(exchange));
            case "/admin/explain" -> explain(exchange);
            case "/admin/purge" -> catalogApi.count(exchange, read(exchange));
            case "/admin/host" -> json(exchange, _ -> diagnosticsApi.host());
            case "/admin/objects" -> catalogApi.list(exchange, readSecrets(exchange));
            case "/admin/stored" -> catalogApi.stored(exchange, readSecrets(exchange));
            case "/admin/logs" -> json(exchange, this::logs);
            case "/admin/threads" -> {
                read(exchange);
                Responses.ok(exchange, Responses.TEXT, DiagnosticsApi.threads());
            }
            case "/admin/profile" -> diagnosticsApi.profile(exchange, read(exchange));
            case "/admin/session" -> session(exchange);
            case "/admin/link" -> signInLink(exchange);
            case "/admin/raft" -> relayToRaftPort(exchange);
            case "/admin/relay" -> relayToEdge(exchange);
            case "/admin/events" ->
                    sendHistory(
                            exchange,
                            past,
                            query -> JsonRecords.bytes(events.archive().find(query)));
            case "/admin/past" ->
                    sendHistory(
                            exchange,
                            past,
                            query ->
                                    JsonRecords.bytes(
                                            events.archive().past(query, Problem::isOwn)));
            case "/admin/prediction" -> {
                requireMethod(exchange, "GET", "GET, HEAD");
                throwIfDenied(accessControl.check(LoopbackRight.METRICS, exchange.request()));
                searches.json(
                        exchange, Query.of(exchange.request().target()), predictionApi::report);
            }
            case "/admin/annotations" ->
                    post(exchange, Scope.PURGE, body -> annotate(exchange, body));
            case "/admin/reload" -> post(exchange, Scope.ADMIN, _ -> reloads.request(exchange));
            case "/admin/invitations" -> {
                requireMethod(exchange, "GET", "GET, HEAD");
                require(Scope.ADMIN, exchange);
                joinApi.listInvitations(exchange);
            }
            case "/admin/invite", "/admin/invitations/revoke", "/admin/join", "/admin/leave" ->
                    post(exchange, Scope.ADMIN, body -> joinApi.handle(exchange, path, body));
            case "/admin/config" -> {
                requireMethod(exchange, "GET or PUT", "GET, HEAD, PUT");
                // Even reading the configuration requires the admin scope, because it may contain
                // passwords and bucket credentials.
                require(Scope.ADMIN, exchange);
                configApi.handle(exchange, Query.of(exchange.request().target()));
            }
            case "/admin/config/source" ->
                    sources.json(exchange, readSecrets(exchange), _ -> configApi.source());
            case "/admin/config/history" ->
                    past.json(exchange, read(exchange), _ -> configApi.history());
            default -> Responses.text(exchange, 404, "Page not found.");
        }
    }

    /**
     * Checks that the request is a GET or HEAD from a client with read access, and returns its
     * query parameters.
     */
    private Query read(Exchange exchange) throws RequestException {
        requireMethod(exchange, "GET", "GET, HEAD");
        require(Scope.READ, exchange);
        return Query.of(exchange.request().target());
    }

    /**
     * Works like {@link #read}, but also accepts a token that is limited to a site. The response
     * must be limited to the site in the {@code site} parameter of the result.
     */
    private Query readSite(Exchange exchange) throws RequestException {
        return read(exchange, onlySite(exchange));
    }

    private Query read(Exchange exchange, @Nullable SiteQueries site) throws RequestException {
        if (site == null) {
            return read(exchange);
        }
        requireMethod(exchange, "GET", "GET, HEAD");
        return site.confine(Query.of(exchange.request().target()));
    }

    private @Nullable SiteQueries onlySite(Exchange exchange) {
        SiteGrant grant = accessControl.siteGrant(Scope.READ, exchange.request());
        return grant == null ? null : new SiteQueries(grant, origins.routes());
    }

    private boolean isAdmin(Exchange exchange) {
        return checkedScope(exchange) == Scope.ADMIN;
    }

    private Query readSecrets(Exchange exchange) throws RequestException {
        require(Scope.ADMIN, exchange);
        return read(exchange);
    }

    /** Computes a response body from a request's query parameters. */
    private interface Body<T> {
        T of(Query query) throws RequestException;
    }

    private void json(Exchange exchange, Body<Object> body) throws RequestException {
        Responses.json(exchange, body.of(read(exchange)));
    }

    private void sendMetrics(Exchange exchange, String type, Supplier<byte[]> body)
            throws RequestException {
        throwIfDenied(accessControl.check(LoopbackRight.METRICS, exchange.request()));
        Responses.ok(exchange, type, body.get());
    }

    /** Computes JSON about the past from a request's query parameters. It may block. */
    private interface History {
        byte[] of(Query query) throws RequestException, InterruptedException;
    }

    /**
     * Sends JSON from the event archive or the metrics history. The body is built and compressed
     * off the event loop.
     */
    private void sendHistory(Exchange exchange, BlockingRequests limit, History body)
            throws RequestException {
        Query query = read(exchange);
        limit.start(
                exchange,
                () -> EncodedBody.of(exchange, body.of(query)).send(exchange, Responses.JSON));
    }

    private static void requireMethod(Exchange exchange, String suggested, String allowed)
            throws RequestException {
        if (!List.of(allowed.split(", ")).contains(exchange.request().method())) {
            throw new RequestException(405, "Use " + suggested + ".", Fields.of("Allow", allowed));
        }
    }

    private static void redirect(Exchange exchange, String to) {
        Responses.empty(exchange, 302, Fields.of("Location", to));
    }

    private void ui(Exchange exchange, String path) throws RequestException {
        if (!path.startsWith(Dashboard.PATH)) {
            throw new RequestException(404, "Page not found.");
        }
        RequestHead request = exchange.request();
        String authority = request.authority();
        AccessControl.Denial denial = accessControl.check(Scope.READ, request);
        if (denial == null || dashboard.isPublic(path)) {
            dashboard.page(exchange, path);
        } else if (!accessControl.hosts().isShared(authority)) {
            dashboard.signIn(exchange);
        } else if (redirectsToLocalhost(authority)) {
            // Browsers resolve every subdomain of localhost, and treat it as secure even without
            // TLS.
            int colon = authority.lastIndexOf(':');
            String port = colon > authority.lastIndexOf(']') ? authority.substring(colon) : "";
            String host = DashboardHosts.PREFIX + "localhost";
            redirect(exchange, "http://" + host + port + request.target());
        } else {
            throw new RequestException(denial.status(), denial.message(), denial.fields());
        }
    }

    private boolean redirectsToLocalhost(String authority) {
        return mayRedirectToLocalhost
                && AccessControl.isLoopbackHost(authority)
                && !authority.startsWith(DashboardHosts.PREFIX);
    }

    /**
     * Returns a sign-in link for the given host and port. If a site uses the same host name, the
     * result also indicates whether the dashboard has to be opened under a different name.
     */
    public AdminReply.Link link(String path, String authority) {
        return new AdminReply.Link(
                path,
                accessControl.hosts().isShared(authority) && !redirectsToLocalhost(authority));
    }

    private void health(Exchange exchange) {
        Unavailability state = unavailability.get();
        if (isDraining) {
            Responses.json(exchange, 503, DRAINING);
        } else if (state != null) {
            Responses.json(exchange, 503, report(state.status(), state.reason(), exchange));
        } else if (members.isDrained()) {
            Responses.json(exchange, 503, report("draining", "drained by an operator", exchange));
        } else if (metrics.health().cluster().isCatchingUp()) {
            Responses.json(
                    exchange, 503, report("starting", "waiting for the first lease", exchange));
        } else {
            Responses.json(exchange, serving(exchange));
        }
    }

    /**
     * Returns the health response for a node that is serving requests, possibly in a degraded
     * state.
     */
    private Health serving(Exchange exchange) {
        List<Problem> problems = metrics.health().problems();
        String raft = metrics.health().cluster().raftState();
        if (raft.equals("no leader")) {
            return report(DEGRADED, "no leader is known", exchange);
        } else if (problems.isEmpty()) {
            return raft.equals("ok")
                    ? HEALTHY
                    : report(DEGRADED, "this node has no current lease", exchange);
        }
        String reason = seesMetrics(exchange) ? problems.getFirst().message() : "see problems";
        return report(DEGRADED, reason, exchange);
    }

    /**
     * Builds a health response that lists the current problems. A client that may not read metrics
     * sees only the kind of each problem.
     */
    private Health report(String status, String reason, Exchange exchange) {
        List<Problem> problems = metrics.health().problems();
        String raft = metrics.health().cluster().raftState();
        Checks checks = new Checks(status.equals(DEGRADED) ? "ok" : status, raft);
        List<String> kinds = problems.stream().map(Problem::kind).distinct().toList();
        return new Health(status, reason, checks, seesMetrics(exchange) ? problems : kinds);
    }

    private boolean seesMetrics(Exchange exchange) {
        return accessControl.check(LoopbackRight.METRICS, exchange.request()) == null;
    }

    private boolean isReader(Exchange exchange) {
        return accessControl.check(Scope.READ, exchange.request()) == null;
    }

    private void require(Scope scope, Exchange exchange) throws RequestException {
        throwIfDenied(accessControl.check(scope, exchange.request()));
    }

    private static void throwIfDenied(AccessControl.@Nullable Denial denial)
            throws RequestException {
        if (denial != null) {
            throw new RequestException(denial.status(), denial.message(), denial.fields());
        }
    }

    private AdminReply.Slab slab() {
        SlabMap map = edge.storageMap(1);
        List<AdminReply.SizeClass> classes = new ArrayList<>();
        for (var each : map.classes()) {
            classes.add(
                    new AdminReply.SizeClass(
                            each.slotBytes(), each.pages(), each.slots(), each.usedSlots()));
        }
        return new AdminReply.Slab(map.pageBytes(), map.pages(), classes);
    }

    /**
     * Returns the client's access scope, or rejects the request if the client does not even have
     * read access.
     */
    private Scope scopeOf(Exchange exchange) throws RequestException {
        require(Scope.READ, exchange);
        return checkedScope(exchange);
    }

    private Scope checkedScope(Exchange exchange) {
        Scope scope = accessControl.scopeOf(exchange.request());
        return scope == null ? Scope.READ : scope; // Null for a site's or a revoked token.
    }

    private void session(Exchange exchange) throws RequestException {
        requireMethod(exchange, "GET, POST or DELETE", "GET, HEAD, POST, DELETE");
        RequestHead request = exchange.request();
        boolean isSecure = exchange.visitor().scheme().equals("https");
        switch (request.method()) {
            case "GET", "HEAD" -> {
                SiteGrant grant = accessControl.siteGrant(Scope.READ, request);
                String scope =
                        grant == null
                                ? Units.label(scopeOf(exchange))
                                : Units.label(grant.scope()) + TokenList.SITE + grant.host();
                var authority = cluster.security().requireSecret().authority();
                Responses.json(
                        exchange,
                        new AdminReply.Session(scope, authority.hash(), authority.hashes()));
            }
            case "POST" -> {
                Fields session = accessControl.startSession(request, isSecure);
                if (session == null) {
                    require(Scope.READ, exchange);
                    throw new RequestException(403, "A token is required to start a session.");
                }
                Responses.empty(exchange, 204, session);
            }
            default -> {
                String cookie = accessControl.sessions().end(request, isSecure);
                Responses.empty(exchange, 204, Fields.of("Set-Cookie", cookie));
            }
        }
    }

    private void signInLink(Exchange exchange) throws RequestException {
        requireMethod(exchange, "POST", "POST");
        require(Scope.READ, exchange);
        String link = accessControl.signInLink(exchange.request());
        if (link == null) {
            throw new RequestException(
                    403,
                    "Creating a sign-in link requires a token. A session cookie is not"
                            + " sufficient.");
        }
        Responses.json(exchange, link(link, exchange.request().authority()));
    }

    private void post(Exchange exchange, Scope scope, Consumer<byte[]> receiver)
            throws RequestException {
        requireMethod(exchange, "POST", "POST");
        require(scope, exchange);
        BodyAggregator.collect(
                exchange,
                MAX_BODY_BYTES,
                receiver,
                () -> error(exchange, ErrorCode.TOO_LARGE, "the request body is too large"));
    }

    private void clearCookies(Exchange exchange)
            throws RequestException, IOException, InterruptedException {
        String site = Query.of(exchange.request().target()).text("site");
        Routes routes = origins.routes();
        if (site.isEmpty() && routes.hasOneSite()) {
            site = routes.sites().values().iterator().next().hosts().getFirst();
        }
        if (!cookies.clear(site)) {
            throw new RequestException(
                    404,
                    "No site with this name learns cookies. \"neuroctl site cookies\" lists those"
                            + " that do.");
        }
        Responses.json(exchange, cookies.list());
    }

    /** Adds an annotation to the dashboard's charts, for example to mark a deployment. */
    private void annotate(Exchange exchange, byte[] body) {
        String text;
        try {
            ObjectNode json = AdminJson.read(new String(body, UTF_8), ObjectNode.class);
            text = json.path("text").stringValue(null);
        } catch (IOException e) {
            String message = "the body must be a JSON object with a \"text\" property";
            error(exchange, ErrorCode.INVALID_REQUEST, message);
            return;
        }
        if (text == null || text.isBlank() || text.length() > EventArchive.MAX_CHARS) {
            String message =
                    "\"text\" must be between 1 and " + EventArchive.MAX_CHARS + " characters long";
            error(exchange, ErrorCode.INVALID_REQUEST, message);
        } else {
            events.annotate(text);
            Responses.json(exchange, 201, Map.of("ok", true));
        }
    }

    private void relayToRaftPort(Exchange exchange) throws RequestException {
        requireMethod(exchange, "POST", "POST");
        RelayApi.Client client = clientOf(exchange);
        Query query = Query.of(exchange.request().target());
        BodyAggregator.collect(
                exchange,
                client.scope() == Scope.ADMIN ? Frames.MAX_COMMAND_BYTES : MAX_BODY_BYTES,
                body -> {
                    try {
                        // The parsed request is re-encoded for forwarding, so the receiving member
                        // sees exactly what was authorized here.
                        Request request = new RequestReader().read(body, 0, body.length);
                        require(RelayApi.neededScope(request), exchange);
                        relayApi.toRaftPort(exchange, query, client, request);
                    } catch (WireException e) {
                        Responses.text(exchange, 400, String.valueOf(e.getMessage()));
                    } catch (RequestException e) {
                        e.send(exchange);
                    }
                },
                () -> Responses.text(exchange, 413, "The request is too large."));
    }

    private void relayToEdge(Exchange exchange) throws RequestException {
        requireMethod(exchange, "GET, POST or PUT", "GET, POST, PUT");
        RelayApi.Client client = clientOf(exchange);
        Query query = Query.of(exchange.request().target());
        require(
                RelayApi.neededScopeAtEdge(exchange.request().method(), query.text("path")),
                exchange);
        BodyAggregator.collect(
                exchange,
                client.scope() == Scope.READ ? MAX_BODY_BYTES : MAX_RELAYED_BYTES,
                body -> {
                    try {
                        relayApi.toEdge(exchange, query, client, body);
                    } catch (RequestException e) {
                        e.send(exchange);
                    }
                },
                () ->
                        Responses.text(
                                exchange,
                                413,
                                "The request is too large to be forwarded. Send it to a healthy"
                                        + " node directly."));
    }

    private RelayApi.Client clientOf(Exchange exchange) throws RequestException {
        return new RelayApi.Client(
                scopeOf(exchange), accessControl.clusterToken(exchange.request()));
    }

    private void explain(Exchange exchange) throws RequestException {
        SiteQueries site = onlySite(exchange);
        Query query = read(exchange, site);
        String url = metrics.parts().traffic().inFull(query.text("url"));
        if (url.isBlank()) {
            throw new RequestException(
                    "The query parameter \"url\" is required and must be a URL or a path.");
        }
        Function<String, UrlReport> explain =
                name -> withoutPastOutage(edge.explain(name, typicalRequest(exchange)));
        UrlReport report;
        try {
            report = site == null ? explain.apply(url) : site.explain(url, explain);
        } catch (IllegalArgumentException e) {
            throw new RequestException("Invalid name: " + e.getMessage() + ".");
        }
        CatalogApi.Receiver receiver =
                copies -> {
                    Explanation explanation = explanation(report, copies);
                    if (query.text("as").equals("text")) {
                        Responses.ok(exchange, Responses.TEXT, explanation.text().getBytes(UTF_8));
                    } else {
                        Responses.json(exchange, explanation.json());
                    }
                };
        catalogApi.findKey(exchange, query, report.key(), receiver);
    }

    /**
     * Returns a request that supplies the scheme and host if the operator asks about a bare path
     * before any visitor has arrived. The operator's own request is suitable only if the sites are
     * served on the node's own port.
     */
    private RequestHead typicalRequest(Exchange exchange) {
        Origins current = origins;
        Set<String> hosts = current.routes().sites().hosts();
        if (current.listeners().isEmpty() || hosts.isEmpty()) {
            return exchange.request();
        }
        String home = OriginsJson.site(current, edge, hosts.iterator().next()).url();
        return new RequestHead(
                "GET", CacheKey.scheme(home), CacheKey.authority(home), "/", Fields.EMPTY);
    }

    private Explanation explanation(UrlReport report, AdminReply.Listing copies)
            throws IOException, InterruptedException {
        var forecast = CatalogApi.await(metrics.parts().prediction().forecast(report.key()));
        Set<Integer> holders = new TreeSet<>();
        copies.objects().forEach(object -> holders.addAll(object.edges()));
        Set<Integer> edges = members.members();
        edges.removeAll(copies.missingNodes());
        long now = System.currentTimeMillis();
        return new Explanation(
                report,
                copies.objects().stream().anyMatch(AdminReply.CachedObject::upload)
                        ? Diagnosis.ofUpload()
                        : Diagnosis.of(report, trafficApi.sampleOfSite(report), now),
                origins.file(),
                cluster.status().node(),
                edges,
                holders,
                now,
                forecast.map(ExplainedForecast::of).orElse(null));
    }

    /**
     * Removes the last error from a report if the error was caused by an origin outage that has
     * since ended. The response before the outage is then a better indication of what clients will
     * receive.
     */
    private UrlReport withoutPastOutage(UrlReport report) {
        OriginError error = report.history().error();
        Route route = report.route();
        if (error == null
                || error.stage() != OriginError.Stage.CONNECTION
                || report.history().response() == null
                || route == null
                || route.origins().stream()
                        .anyMatch(address -> edge.originStats(address).outage() != null)) {
            return report;
        }
        return new UrlReport(
                report.request(),
                report.key(),
                report.site(),
                report.isOnlySite(),
                route,
                report.history().withoutError(),
                report.copy(),
                report.isPersonalized(),
                report.otherPages());
    }

    private AdminReply.Logs logs(Query query) throws RequestException {
        Level level = Level.toLevel(query.values().getOrDefault("level", "info"), Level.OFF);
        if (level == Level.OFF) {
            throw new RequestException(
                    "The \"level\" parameter must be error, warn, info or debug.");
        }
        return diagnosticsApi.logs(cluster.status().node(), query.number("after", 0), level);
    }

    /** The JSON representation of an error. */
    private record Failure(String code, String message) {}

    private static void error(Exchange exchange, ErrorCode code, String message) {
        int status = code == ErrorCode.TOO_LARGE ? 413 : 400;
        Responses.json(exchange, status, Map.of("error", new Failure(code.text(), message)));
    }
}
