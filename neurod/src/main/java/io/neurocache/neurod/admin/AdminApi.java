package io.neurocache.neurod.admin;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.Edge;
import io.neurocache.edge.access.AccessControl;
import io.neurocache.edge.access.AccessTokens.Scope;
import io.neurocache.edge.exchange.BodyAggregator;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.events.Annotations;
import io.neurocache.neurod.events.NodeEvents;
import io.neurocache.neurod.metrics.NodeMetrics;
import io.neurocache.neurod.training.TrainingScheduler;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.slab.SlabMap;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /admin/}, the JSON API of the dashboard. Called on the exchange's event loop;
 * {@link #replaceOrigins} is safe from any thread.
 */
final class AdminApi {
    private static final int MAX_TOP = 200;
    private static final int DEFAULT_TOP = 50;
    private static final int DEFAULT_SECONDS = 10;
    private static final int MAX_BODY_BYTES = 64 << 10;
    private static final Map<String, Boolean> OK = Map.of("ok", true);

    private final Edge edge;
    private final AccessControl accessControl;
    private final Responses responses;
    private final CatalogApi catalogApi;
    private final ClusterAccess cluster;
    private final NodeEvents events;
    private final ConfigApi configApi;
    private final ExplainApi explainApi;
    private final DiagnosticsApi diagnosticsApi;
    private final ProfileApi profileApi;
    private final ReloadApi reloadApi;
    private final Optional<TrainingScheduler> training;
    private volatile Origins origins = Origins.NONE;

    AdminApi(
            NodeMetrics.Parts parts,
            Responses responses,
            EdgeMembership edgeMembership,
            ConfigApi configApi,
            ReloadApi reloadApi,
            Path data) {
        this.edge = parts.edge();
        this.cluster = parts.raft();
        this.accessControl = edge.accessControl();
        this.responses = responses;
        this.catalogApi = new CatalogApi(cluster);
        this.events = parts.events();
        this.configApi = configApi;
        this.explainApi = new ExplainApi(edge, cluster, edgeMembership, responses);
        this.diagnosticsApi = new DiagnosticsApi(data);
        this.profileApi = new ProfileApi(responses);
        this.reloadApi = reloadApi;
        this.training = parts.training();
    }

    /** Replaces the routes that this API shows. */
    void replaceOrigins(Origins newOrigins) {
        origins = newOrigins;
    }

    void handle(Exchange exchange, String path) {
        switch (path) {
            case "/admin/origins" ->
                    read(exchange, () -> json(exchange, OriginsJson.routes(origins.routes())));
            case "/admin/slab" -> read(exchange, () -> slab(exchange));
            case "/admin/top" -> read(exchange, () -> top(exchange));
            case "/admin/object" -> read(exchange, () -> object(exchange));
            case "/admin/explain" -> read(exchange, () -> explain(exchange));
            case "/admin/purge" -> read(exchange, () -> purge(exchange));
            case "/admin/host" -> read(exchange, () -> json(exchange, diagnosticsApi.host()));
            case "/admin/names" -> read(exchange, () -> names(exchange));
            case "/admin/logs" -> read(exchange, () -> logs(exchange));
            case "/admin/threads" ->
                    read(
                            exchange,
                            () ->
                                    responses.send(
                                            exchange,
                                            200,
                                            "text/plain; charset=utf-8",
                                            DiagnosticsApi.threads(),
                                            Fields.EMPTY));
            case "/admin/profile" -> read(exchange, () -> profile(exchange));
            case "/admin/session" -> session(exchange);
            case "/admin/cluster" -> post(exchange, Scope.ADMIN, body -> execute(exchange, body));
            case "/admin/annotations" ->
                    post(exchange, Scope.PURGE, body -> annotate(exchange, body));
            case "/admin/reload" -> post(exchange, Scope.ADMIN, _ -> reloadApi.request(exchange));
            case "/admin/training" -> training(exchange);
            case "/admin/config" -> config(exchange);
            case "/admin/config/history" -> read(exchange, () -> configApi.history(exchange));
            default -> responses.text(exchange, 404, "Page not found.");
        }
    }

    private void read(Exchange exchange, Runnable handler) {
        if (!exchange.request().isRead()) {
            responses.text(exchange, 405, "Use GET.", Fields.of("Allow", "GET, HEAD"));
        } else if (isAllowed(exchange, Scope.READ)) {
            handler.run();
        }
    }

    private boolean isAllowed(Exchange exchange, Scope scope) {
        return responses.isAllowed(accessControl, scope, exchange);
    }

    private void json(Exchange exchange, Object body) {
        responses.json(exchange, 200, body);
    }

    private void slab(Exchange exchange) {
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
        json(exchange, new AdminReply.Slab(map.pageBytes(), map.pages(), classes));
    }

    private void top(Exchange exchange) {
        int limit = number(exchange, "limit", DEFAULT_TOP, MAX_TOP);
        if (limit > 0) {
            catalogApi.top(limit, responses.jsonLater(exchange));
        }
    }

    private void profile(Exchange exchange) {
        int seconds = number(exchange, "seconds", DEFAULT_SECONDS, ProfileApi.MAX_SECONDS);
        if (seconds > 0) {
            profileApi.profile(exchange, seconds);
        }
    }

    /** Returns a parameter from 1 to a maximum. Returns 0 for another one, and says so. */
    private int number(Exchange exchange, String name, int defaultValue, int max) {
        int number;
        try {
            number = Integer.parseInt(parameter(exchange.request(), name, "" + defaultValue));
        } catch (NumberFormatException e) {
            number = 0;
        }
        if (number < 1 || number > max) {
            String message =
                    "The query parameter \"" + name + "\" must be between 1 and " + max + ".";
            responses.text(exchange, 400, message);
            return 0;
        }
        return number;
    }

    /**
     * Returns the stored keys or prefixes for the parameter "key" or "prefix". Returns none for an
     * invalid one, and says so.
     */
    private List<String> storedNames(Exchange exchange) {
        String prefix = parameter(exchange.request(), "prefix", "");
        try {
            return prefix.isEmpty()
                    ? edge.names().storedKeys(parameter(exchange.request(), "key", ""))
                    : edge.names().storedPrefixes(prefix);
        } catch (IllegalArgumentException e) {
            responses.text(exchange, 400, "Invalid name: " + e.getMessage() + ".");
            return List.of();
        }
    }

    private void names(Exchange exchange) {
        List<String> names = storedNames(exchange);
        if (!names.isEmpty()) {
            json(exchange, new AdminReply.Names(names));
        }
    }

    private void object(Exchange exchange) {
        List<String> keys = storedNames(exchange);
        if (!keys.isEmpty()) {
            Runnable missing =
                    () -> responses.text(exchange, 404, "This object is not cached on any edge.");
            catalogApi.object(
                    keys,
                    edge.inspector(),
                    responses.jsonLater(exchange),
                    () -> exchange.eventLoop().execute(missing));
        }
    }

    private void explain(Exchange exchange) {
        RequestHead request = exchange.request();
        boolean isText = parameter(request, "as", "").equals("text");
        explainApi.explain(exchange, parameter(request, "url", ""), origins, isText);
    }

    private void logs(Exchange exchange) {
        RequestHead request = exchange.request();
        String after = parameter(request, "after", "0");
        Level level = Level.toLevel(parameter(request, "level", "info"), Level.OFF);
        if (!after.matches("\\d{1,18}") || level == Level.OFF) {
            String message = "\"after\" takes a number, \"level\" error, warn, info or debug.";
            responses.text(exchange, 400, message);
        } else {
            int node = cluster.status().node();
            json(exchange, diagnosticsApi.logs(node, Long.parseLong(after), level));
        }
    }

    /** Counts what a purge would remove. The purge itself is DELETE or POST /purge. */
    private void purge(Exchange exchange) {
        String key = parameter(exchange.request(), "key", "");
        String prefix = parameter(exchange.request(), "prefix", "");
        boolean isAll = parameter(exchange.request(), "all", "").equals("true");

        if (Stream.of(!key.isEmpty(), !prefix.isEmpty(), isAll).filter(each -> each).count() != 1) {
            String message = "Specify \"key\", \"prefix\" or \"all=true\". Tags cannot be counted.";
            responses.text(exchange, 400, message);
            return;
        }
        List<String> names = isAll ? List.of("") : storedNames(exchange);
        if (names.isEmpty()) {
            return;
        }
        if (key.isEmpty()) {
            catalogApi.countPrefixes(names, responses.jsonLater(exchange));
        } else {
            catalogApi.countKeys(names, responses.jsonLater(exchange));
        }
    }

    private static String parameter(RequestHead request, String name, String defaultValue) {
        int mark = request.target().indexOf('?');
        String query = mark < 0 ? "" : request.target().substring(mark + 1);
        for (String each : query.split("&", -1)) {
            if (each.startsWith(name + "=")) {
                try {
                    return URLDecoder.decode(
                            each.substring(name.length() + 1), StandardCharsets.UTF_8);
                } catch (IllegalArgumentException _) {
                    return "";
                }
            }
        }
        return defaultValue;
    }

    private void session(Exchange exchange) {
        RequestHead request = exchange.request();
        switch (request.method()) {
            case "GET", "HEAD" ->
                    read(
                            exchange,
                            () -> {
                                @Nullable Scope scope =
                                        accessControl.scopeOf(request, exchange::isFromOwnUser);
                                String name = String.valueOf(scope).toLowerCase(Locale.ROOT);
                                json(exchange, Map.of("scope", name));
                            });
            case "POST" -> {
                if (isAllowed(exchange, Scope.READ)) {
                    Fields session =
                            accessControl.startSession(
                                    request, exchange::isFromOwnUser, exchange.secure());
                    responses.empty(exchange, 204, session);
                }
            }
            case "DELETE" -> {
                String cookie = accessControl.sessions().end(request, exchange.secure());
                responses.empty(exchange, 204, Fields.of("Set-Cookie", cookie));
            }
            default -> {
                Fields allow = Fields.of("Allow", "GET, HEAD, POST, DELETE");
                responses.text(exchange, 405, "Use GET, POST or DELETE.", allow);
            }
        }
    }

    // ---- The configuration of all nodes.

    private void config(Exchange exchange) {
        RequestHead request = exchange.request();
        if (request.isRead()) {
            // It may have passwords and the keys of buckets.
            if (isAllowed(exchange, Scope.ADMIN)) {
                configApi.show(exchange, parameter(request, "version", ""));
            }
        } else if (!request.method().equals("PUT")) {
            responses.text(exchange, 405, "Use GET or PUT.", Fields.of("Allow", "GET, HEAD, PUT"));
        } else if (isAllowed(exchange, Scope.ADMIN)) {
            String base = String.valueOf(request.fields().first("If-Match")).replace("\"", "");
            if (base.matches("\\d{1,18}")) {
                boolean isDryRun = parameter(request, "dry-run", "").equals("true");
                configApi.apply(exchange, Long.parseLong(base), isDryRun);
            } else {
                String message =
                        "If-Match must have the version that this one replaces, 0 for the first.";
                responses.text(exchange, 428, message);
            }
        }
    }

    // ---- Training.

    private void training(Exchange exchange) {
        if (exchange.request().isRead()) {
            read(exchange, () -> trainingStatus(exchange));
        } else {
            post(
                    exchange,
                    Scope.ADMIN,
                    _ -> {
                        training.ifPresent(TrainingScheduler::request);
                        trainingStatus(exchange);
                    });
        }
    }

    private void trainingStatus(Exchange exchange) {
        if (training.isEmpty()) {
            String message = "Start this node with bin/neurod, which also starts the trainer.";
            responses.text(exchange, 409, message);
        } else {
            json(
                    exchange,
                    new AdminReply.Training(
                            training.get().lastResult(), training.get().hasFailed()));
        }
    }

    // ---- Cluster operations.

    private void post(Exchange exchange, Scope scope, Consumer<byte[]> receiver) {
        if (!exchange.request().method().equals("POST")) {
            responses.text(exchange, 405, "Use POST.", Fields.of("Allow", "POST"));
        } else if (isAllowed(exchange, scope)) {
            BodyAggregator.collect(
                    exchange,
                    MAX_BODY_BYTES,
                    receiver,
                    () -> error(exchange, 413, "TooLarge", "the request body is too large"));
        }
    }

    /** Adds a note, such as a deployment, to the charts. */
    private void annotate(Exchange exchange, byte[] body) {
        String text;
        try {
            text =
                    AdminJson.read(new String(body, StandardCharsets.UTF_8), ObjectNode.class)
                            .path("text")
                            .textValue();
        } catch (IOException e) {
            error(
                    exchange,
                    400,
                    "InvalidRequest",
                    "the body must be a JSON object with a \"text\"");
            return;
        }
        if (text == null || text.isBlank() || text.length() > Annotations.MAX_CHARS) {
            String message = "text must have 1 to " + Annotations.MAX_CHARS + " characters";
            error(exchange, 400, "InvalidRequest", message);
        } else if (events.annotate(text, System.currentTimeMillis())) {
            responses.json(exchange, 201, OK);
        } else {
            String message = "there are already " + Annotations.MAX + " annotations in 7 days";
            error(exchange, 429, "Overloaded", message);
        }
    }

    private void execute(Exchange exchange, byte[] body) {
        LongFunction<Request> request;
        try {
            request = ClusterOperation.read(body);
        } catch (IOException e) {
            error(exchange, 400, "InvalidRequest", String.valueOf(e.getMessage()));
            return;
        }
        cluster.sendToLeader(
                request, reply -> exchange.eventLoop().execute(() -> respond(exchange, reply)));
    }

    private void respond(Exchange exchange, Reply reply) {
        switch (reply) {
            case Reply.Failed(ErrorCode code, String message) ->
                    error(exchange, status(code), code.text(), message);
            case Reply.NotLeader(String _, String message) ->
                    error(exchange, 503, "NotLeader", message);
            default -> json(exchange, OK);
        }
    }

    private static int status(ErrorCode code) {
        return switch (code) {
            case NOT_FOUND -> 404;
            case INVALID_KEY, INVALID_REQUEST -> 400;
            case TOO_LARGE -> 413;
            case UNAUTHORIZED -> 403;
            case CAS_FAILED -> 409;
            case NOT_LEADER, NO_LEADER, TIMEOUT, OVERLOADED -> 503;
            case INTERNAL -> 500;
        };
    }

    private void error(Exchange exchange, int status, String code, String message) {
        record Failure(String code, String message) {}
        responses.json(exchange, status, Map.of("error", new Failure(code, message)));
    }
}
