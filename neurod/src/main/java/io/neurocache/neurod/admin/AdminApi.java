package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.RequestReader;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.edge.Edge;
import io.neurocache.edge.access.AccessControl;
import io.neurocache.edge.access.AccessTokens.Scope;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.BodyAggregator;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.insight.OriginError;
import io.neurocache.edge.insight.UrlReport;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.events.NodeEvents;
import io.neurocache.neurod.events.archive.EventArchive;
import io.neurocache.neurod.http.BlockingRequests;
import io.neurocache.neurod.http.EncodedBody;
import io.neurocache.neurod.http.Query;
import io.neurocache.neurod.http.RequestException;
import io.neurocache.neurod.http.Responses;
import io.neurocache.neurod.join.JoinApi;
import io.neurocache.neurod.metrics.NodeMetrics;
import io.neurocache.neurod.prediction.PredictionService;
import io.neurocache.predict.warm.Forecast;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.JsonRecords;
import io.neurocache.raft.wire.WireException;
import io.neurocache.slab.SlabMap;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Serves {@code /admin/}, the JSON API of the dashboard. Called on the exchange's event loop;
 * {@link #replaceOrigins} is safe from any thread.
 */
final class AdminApi {

    private static final int DEFAULT_SECONDS = 10;

    private static final int MAX_BODY_BYTES = 64 << 10;
    private static final Map<String, Boolean> OK = Map.of("ok", true);

    final ReloadApi reloads = new ReloadApi();

    private final Edge edge;
    private final AccessControl accessControl;
    private final ClusterServer cluster;
    private final EdgeMembership members;
    private final NodeEvents events;
    private final PredictionService prediction;

    private final CatalogApi catalogApi;
    private final TrafficApi trafficApi;
    private final ConfigApi configApi;
    private final JoinApi joinApi;
    private final RelayApi relayApi;
    private final DiagnosticsApi diagnosticsApi;
    private final ProfileApi profileApi = new ProfileApi();
    private final BlockingRequests past = new BlockingRequests("past", 16);
    private volatile Origins origins = Origins.NONE;

    AdminApi(
            NodeMetrics.Parts parts,
            EdgeMembership members,
            ConfigApi configApi,
            Path data,
            JoinApi joinApi) {
        this.edge = parts.edge();
        this.accessControl = edge.accessControl();
        this.cluster = parts.raft();
        this.members = members;
        this.events = parts.events();
        this.prediction = parts.prediction();

        this.configApi = configApi;
        this.joinApi = joinApi;
        this.relayApi = new RelayApi(cluster, members);
        this.catalogApi = new CatalogApi(edge, cluster, relayApi, this::checkedScope);
        this.trafficApi = new TrafficApi(parts, relayApi, () -> origins);
        this.diagnosticsApi = new DiagnosticsApi(data);
    }

    /** Replaces the routes that this API shows. */
    void replaceOrigins(Origins newOrigins) {
        origins = newOrigins;
    }

    void handle(Exchange exchange, String path) throws RequestException {
        switch (path) {
            case "/admin/origins" ->
                    read(exchange, _ -> json(exchange, OriginsJson.routes(origins.routes())));
            case "/admin/sites" ->
                    read(exchange, _ -> json(exchange, OriginsJson.sites(origins, edge)));
            case "/admin/slab" -> read(exchange, _ -> json(exchange, slab()));
            case "/admin/traffic" -> read(exchange, query -> trafficApi.lists(exchange, query));
            case "/admin/findings" -> read(exchange, query -> trafficApi.findings(exchange, query));
            case "/admin/sample" ->
                    readSecrets(exchange, query -> trafficApi.sample(exchange, query));
            case "/admin/top" -> read(exchange, query -> catalogApi.top(exchange, query));
            case "/admin/object" -> read(exchange, query -> catalogApi.object(exchange, query));
            case "/admin/explain" -> read(exchange, query -> explain(exchange, query));
            case "/admin/purge" -> read(exchange, query -> catalogApi.count(exchange, query));
            case "/admin/host" -> read(exchange, _ -> json(exchange, diagnosticsApi.host()));
            case "/admin/objects" ->
                    readSecrets(exchange, query -> catalogApi.list(exchange, query));
            case "/admin/stored" ->
                    readSecrets(exchange, query -> catalogApi.stored(exchange, query));
            case "/admin/logs" -> read(exchange, query -> json(exchange, logs(query)));
            case "/admin/threads" ->
                    read(
                            exchange,
                            _ -> Responses.ok(exchange, Responses.TEXT, DiagnosticsApi.threads()));
            case "/admin/profile" -> read(exchange, query -> profile(exchange, query));
            case "/admin/session" -> session(exchange);
            case "/admin/raft" -> relayToRaftPort(exchange);
            case "/admin/relay" -> relayToEdge(exchange);
            case "/admin/events" ->
                    readPast(exchange, query -> JsonRecords.bytes(events.archive().find(query)));
            case "/admin/annotations" ->
                    post(exchange, Scope.PURGE, body -> annotate(exchange, body));
            case "/admin/reload" -> post(exchange, Scope.ADMIN, _ -> reloads.request(exchange));
            case "/admin/invite", "/admin/join", "/admin/leave" ->
                    post(exchange, Scope.ADMIN, body -> joinApi.handle(exchange, path, body));

            case "/admin/config" -> config(exchange);
            case "/admin/config/history" -> read(exchange, _ -> configApi.history(exchange));
            default -> Responses.text(exchange, 404, "Page not found.");
        }
    }

    /** Responds to a GET or HEAD request of a client that may read. */
    interface Reader {
        void respond(Query query) throws RequestException;
    }

    void read(Exchange exchange, Reader reader) throws RequestException {
        requireRead(exchange);
        require(Scope.READ, exchange);
        reader.respond(Query.of(exchange.request().target()));
    }

    /** Returns JSON that may be long. */
    interface PastReader {
        byte[] json(Query query) throws RequestException;
    }

    /** Responds from the archive or the history, off the event loop and compressed. */
    void readPast(Exchange exchange, PastReader reader) throws RequestException {
        read(
                exchange,
                query ->
                        past.start(
                                exchange,
                                () ->
                                        EncodedBody.of(exchange, reader.json(query))
                                                .send(exchange, Responses.JSON)));
    }

    private void readSecrets(Exchange exchange, Reader reader) throws RequestException {
        require(Scope.ADMIN, exchange);
        read(exchange, reader);
    }

    static void requireRead(Exchange exchange) throws RequestException {
        if (!exchange.request().isRead()) {
            throw notAllowed("GET", "GET, HEAD");
        }
    }

    private static RequestException notAllowed(String suggested, String allowed) {
        return new RequestException(405, "Use " + suggested + ".", Fields.of("Allow", allowed));
    }

    private void require(Scope scope, Exchange exchange) throws RequestException {
        AccessControl.Denial denial =
                accessControl.check(scope, exchange.request(), exchange::isFromOwnUser);
        if (denial != null) {
            throw new RequestException(denial.status(), denial.message(), denial.fields());
        }
    }

    private static void json(Exchange exchange, Object body) {
        Responses.json(exchange, 200, body);
    }

    private AdminReply.Slab slab() {
        SlabMap map = edge.storageMap(1);
        List<AdminReply.SizeClass> classes =
                map.classes().stream()
                        .map(each ->
                                new AdminReply.SizeClass(
                                        each.slotBytes(),
                                        each.pages(),
                                        each.slots(),
                                        each.usedSlots()))
                        .toList();
        return new AdminReply.Slab(map.pageBytes(), map.pages(), classes);
    }

    private void profile(Exchange exchange, Query query) throws RequestException {
        profileApi.profile(
                exchange, query.count("seconds", DEFAULT_SECONDS, ProfileApi.MAX_SECONDS));
    }

    /** Says why a URL is cached or not. */
    private void explain(Exchange exchange, Query query) throws RequestException {
        if (query.text("url").isBlank()) {
            throw new RequestException(
                    "The query parameter \"url\" is required: a URL or its path.");
        }
        UrlReport report;
        try {
            report = withoutPastOutage(edge.explain(query.text("url"), exchange.request()));
        } catch (IllegalArgumentException e) {
            throw new RequestException("Invalid name: " + e.getMessage() + ".");
        }
        catalogApi.findKey(
                exchange,
                query,
                report.key(),
                copies -> {
                    var _ =
                            prediction
                                    .forecast(report.key())
                                    .thenAcceptAsync(
                                            forecast ->
                                                    explain(
                                                            exchange,
                                                            query,
                                                            explanation(report, copies, forecast)),
                                            exchange.eventLoop());
                });
    }

    private Explanation explanation(
            UrlReport report, AdminReply.Listing copies, Optional<Forecast> forecast) {
        Set<Integer> holders = new TreeSet<>();
        copies.objects().forEach(object -> holders.addAll(object.edges()));
        Set<Integer> edges = members.members();
        edges.removeAll(copies.missingNodes());
        int node = cluster.status().node();
        long now = System.currentTimeMillis();
        var explanation = Explanation.of(report, origins, node, edges, holders, now);
        return forecast.map(explanation::with).orElse(explanation);
    }

    private void explain(Exchange exchange, Query query, Explanation explanation) {
        if (query.text("as").equals("text")) {
            Responses.ok(exchange, Responses.TEXT, ExplainText.render(explanation).getBytes(UTF_8));
        } else {
            json(exchange, ExplainJson.of(explanation));
        }
    }

    /**
     * Removes the last error if it was an outage that is over. Then the response before it says
     * what the next visitors get.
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
                route,
                report.history().withoutError(),
                report.copy());
    }

    private AdminReply.Logs logs(Query query) throws RequestException {
        Level level = Level.toLevel(query.values().getOrDefault("level", "info"), Level.OFF);
        if (level == Level.OFF) {
            throw new RequestException("level must be error, warn, info or debug.");
        }
        return diagnosticsApi.logs(cluster.status().node(), query.number("after", 0), level);
    }

    /** Returns what a client may do, which is at least to read. */
    private Scope scopeOf(Exchange exchange) throws RequestException {
        require(Scope.READ, exchange);
        return checkedScope(exchange);
    }

    private Scope checkedScope(Exchange exchange) {
        Scope scope = accessControl.scopeOf(exchange.request(), exchange::isFromOwnUser);
        return scope == null ? Scope.READ : scope; // It was revoked just now.
    }

    private void session(Exchange exchange) throws RequestException {
        RequestHead request = exchange.request();
        boolean isSecure = exchange.visitor().scheme().equals("https");
        switch (request.method()) {
            case "GET", "HEAD" -> {
                String scope = scopeOf(exchange).name().toLowerCase(Locale.ROOT);
                String authority = cluster.security().requireSecret().authority().hash();
                json(exchange, new AdminReply.Session(scope, authority));
            }
            case "POST" -> {
                require(Scope.READ, exchange);
                Fields session =
                        accessControl.startSession(request, exchange::isFromOwnUser, isSecure);
                if (session == null) {
                    throw new RequestException(403, "A session begins with a token.", Fields.EMPTY);
                }
                Responses.empty(exchange, 204, session);
            }
            case "DELETE" -> {
                String cookie = accessControl.sessions().end(request, isSecure);
                Responses.empty(exchange, 204, Fields.of("Set-Cookie", cookie));
            }
            default -> throw notAllowed("GET, POST or DELETE", "GET, HEAD, POST, DELETE");
        }
    }

    private void config(Exchange exchange) throws RequestException {
        RequestHead request = exchange.request();
        if (!request.isRead() && !request.method().equals("PUT")) {
            throw notAllowed("GET or PUT", "GET, HEAD, PUT");
        }
        // Also to read it: it may have passwords and the keys of buckets.
        require(Scope.ADMIN, exchange);
        Query query = Query.of(request.target());
        String base = String.valueOf(request.fields().first("If-Match")).replace("\"", "");
        if (request.isRead()
                && Stream.of("add", "site", "remove").anyMatch(query.values()::containsKey)) {
            configApi.propose(exchange, query);
        } else if (request.isRead()) {
            configApi.show(exchange, query.text("version"));
        } else if (base.matches("\\d{1,18}")) {
            configApi.apply(exchange, Long.parseLong(base), query.text("dry-run").equals("true"));
        } else {
            String message =
                    "If-Match must have the version that this one replaces, 0 for the first.";
            Responses.text(exchange, 428, message);
        }
    }

    private void post(Exchange exchange, Scope scope, Consumer<byte[]> receiver)
            throws RequestException {
        if (!exchange.request().method().equals("POST")) {
            throw notAllowed("POST", "POST");
        }
        require(scope, exchange);
        BodyAggregator.collect(
                exchange,
                MAX_BODY_BYTES,
                receiver,
                () -> error(exchange, ErrorCode.TOO_LARGE, "the request body is too large"));
    }

    /** Adds a note, such as a deployment, to the charts. */
    private void annotate(Exchange exchange, byte[] body) {
        String text;
        try {
            text =
                    AdminJson.read(new String(body, UTF_8), ObjectNode.class)
                            .path("text")
                            .textValue();
        } catch (IOException e) {
            String message = "the body must be a JSON object with a \"text\"";
            error(exchange, ErrorCode.INVALID_REQUEST, message);
            return;
        }
        if (text == null || text.isBlank() || text.length() > EventArchive.MAX_CHARS) {
            String message = "text must have 1 to " + EventArchive.MAX_CHARS + " characters";
            error(exchange, ErrorCode.INVALID_REQUEST, message);
        } else {
            events.annotate(text);
            Responses.json(exchange, 201, OK);
        }
    }

    private void relayToRaftPort(Exchange exchange) throws RequestException {
        if (!exchange.request().method().equals("POST")) {
            throw notAllowed("POST", "POST");
        }
        Scope scope = scopeOf(exchange);
        Query query = Query.of(exchange.request().target());
        BodyAggregator.collect(
                exchange,
                scope == Scope.ADMIN ? Frames.MAX_COMMAND_BYTES : MAX_BODY_BYTES,
                body -> {
                    try {
                        // The relay encodes it again, so a member sees only what was checked.
                        Request request = new RequestReader().read(body, 0, body.length);
                        require(RequestScopes.of(request), exchange);
                        relayApi.toRaftPort(exchange, query, scope, request);
                    } catch (WireException e) {
                        Responses.text(exchange, 400, e.getMessage());
                    } catch (RequestException e) {
                        e.send(exchange);
                    }
                },
                () -> Responses.text(exchange, 413, "The request is too large."));
    }

    private void relayToEdge(Exchange exchange) throws RequestException {
        RequestHead request = exchange.request();
        if (!request.method().equals("GET") && !request.method().equals("POST")) {
            throw notAllowed("GET or POST", "GET, POST");
        }
        relayApi.toEdge(
                exchange,
                Query.of(request.target()),
                scopeOf(exchange),
                accessControl.clusterToken(request));
    }

    /** Rejects an invalid request. */
    private static void error(Exchange exchange, ErrorCode code, String message) {
        error(exchange, code == ErrorCode.TOO_LARGE ? 413 : 400, code, message);
    }

    private static void error(Exchange exchange, int status, ErrorCode code, String message) {
        record Failure(String code, String message) {}
        Responses.json(exchange, status, Map.of("error", new Failure(code.text(), message)));
    }
}
