package io.neurocache.neurod.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.access.AccessControl;
import io.neurocache.edge.access.AccessTokens.Scope;
import io.neurocache.edge.access.DashboardHosts;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.exchange.ExchangeHandler;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.events.NodeEvents;
import io.neurocache.neurod.health.Problem;
import io.neurocache.neurod.http.RequestException;
import io.neurocache.neurod.http.Responses;
import io.neurocache.neurod.join.JoinApi;
import io.neurocache.neurod.metrics.NodeMetrics;
import io.neurocache.raft.HardState;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the operator endpoints: {@code /health}, {@code /metrics}, {@code /wire}, {@code /ui/} and
 * {@code /admin/}. Called on the exchange's event loop; {@link #ready}, {@link #draining} and
 * {@link #replaceOrigins} are safe from any thread.
 */
public final class OperatorHandler implements ExchangeHandler {
    private static final Health HEALTHY = new Health("ok", null, new Checks("ok", "ok"), null);
    private static final Health DRAINED =
            new Health("draining", "drained by an operator", new Checks("draining", "ok"), null);
    private static final Health DRAINING =
            new Health("draining", null, new Checks("draining", null), null);
    private static final String STARTING = "waiting for the configuration of the cluster";
    private static final String DEGRADED = "degraded";

    /** The media type of the Prometheus text format. */
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private final NodeMetrics metrics;
    private final AccessControl accessControl;
    private final ClusterAccess cluster;
    private final EdgeMembership edgeMembership;
    private final NodeEvents events;

    private final AdminApi admin;

    private final Dashboard dashboard = new Dashboard();
    private volatile boolean isDraining;
    private volatile Supplier<String> obstacle = () -> STARTING;

    /** The body of {@code /health}. Its problems are objects, or only their kinds. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Health(
            String status, @Nullable String reason, Checks checks, @Nullable List<?> problems) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Checks(String edge, @Nullable String raft) {}

    /**
     * Creates the handler of a node that is starting.
     *
     * @param metrics knows the parts of the node
     * @param edgeMembership knows whether an operator has drained the edge
     * @param config the origins.yaml of all nodes
     * @param settings those with which a new one is checked
     */
    public OperatorHandler(
            NodeMetrics metrics,
            EdgeMembership edgeMembership,
            ClusterConfig config,
            Settings settings,
            JoinApi joinApi) {
        NodeMetrics.Parts parts = metrics.parts();
        this.metrics = metrics;
        this.accessControl = parts.edge().accessControl();
        this.cluster = parts.raft();
        this.edgeMembership = edgeMembership;
        this.events = parts.events();
        this.admin =
                new AdminApi(
                        parts,
                        edgeMembership,
                        new ConfigApi(config, edgeMembership, settings),
                        settings.dataDirectory(),
                        joinApi);
    }

    /**
     * Marks the node as started. From now on it is healthy while it can serve its sites.
     *
     * @param obstacle returns why it cannot; empty if it can
     */
    public void ready(Supplier<String> obstacle) {
        this.obstacle = obstacle;
    }

    /** Marks the node as shutting down, so that load balancers stop using it. */
    public void draining() {
        isDraining = true;
        admin.reloads.stop();
    }

    /** Returns the requests of operators to reload the configuration. */
    public ReloadApi reloads() {
        return admin.reloads;
    }

    /** Replaces the routes that {@code /admin/origins} and {@code /admin/explain} return. */
    public void replaceOrigins(Origins origins) {
        admin.replaceOrigins(origins);
    }

    @Override
    public void handle(Exchange exchange) {
        RequestHead request = exchange.request();
        int query = request.target().indexOf('?');
        String path = query < 0 ? request.target() : request.target().substring(0, query);
        try {
            if (path.startsWith("/admin/")) {
                admin.handle(exchange, path);
            } else {
                read(exchange, path);
            }
        } catch (RequestException e) {
            e.send(exchange);
        }
    }

    private void read(Exchange exchange, String path) throws RequestException {
        AdminApi.requireRead(exchange);
        switch (path) {
            case "/", "/ui" -> redirect(exchange, "/ui/");
            case "/health", "/health/ready" -> health(exchange);
            case "/health/live" -> Responses.json(exchange, 200, Map.of("live", true));
            case "/metrics.json" ->
                    admin.read(
                            exchange, _ -> Responses.ok(exchange, Responses.JSON, metrics.json()));
            case "/metrics" ->
                    admin.read(
                            exchange,
                            _ -> Responses.ok(exchange, PROMETHEUS, metrics.prometheus()));
            case "/metrics/history" ->
                    admin.readPast(
                            exchange,
                            query -> metrics.history().json(query, System.currentTimeMillis()));
            case "/wire" ->
                    admin.read(
                            exchange, _ -> events.bus().stream(exchange, () -> isReader(exchange)));
            case "/wire/history" -> admin.read(exchange, _ -> events.bus().history(exchange));
            default -> ui(exchange, path);
        }
    }

    private static void redirect(Exchange exchange, String to) {
        Responses.empty(exchange, 302, Fields.of("Location", to));
    }

    private void ui(Exchange exchange, String path) throws RequestException {
        if (!path.startsWith(Dashboard.PATH)) {
            throw new RequestException(404, "Page not found.", Fields.EMPTY);
        }
        RequestHead request = exchange.request();
        String authority = request.authority();
        AccessControl.Denial denial =
                accessControl.check(Scope.READ, request, exchange::isFromOwnUser);
        if (denial == null || dashboard.isPublic(path)) {
            dashboard.page(exchange, path);
        } else if (!accessControl.hosts().isShared(authority)) {
            dashboard.signIn(exchange);
        } else if (AccessControl.isLoopbackHost(authority)
                && !authority.startsWith(DashboardHosts.PREFIX)) {
            // Browsers resolve all names under localhost, and treat them as secure without TLS.
            int colon = authority.lastIndexOf(':');
            String port = colon > authority.lastIndexOf(']') ? authority.substring(colon) : "";
            String host = DashboardHosts.PREFIX + "localhost";
            redirect(exchange, "http://" + host + port + request.target());
        } else {
            throw new RequestException(denial.status(), denial.message(), denial.fields());
        }
    }

    private void health(Exchange exchange) {
        String reason = obstacle.get();
        if (isDraining) {
            Responses.json(exchange, 503, DRAINING);
        } else if (!reason.isEmpty()) {
            Responses.json(
                    exchange,
                    503,
                    report(reason.equals(STARTING) ? "starting" : "unavailable", reason, exchange));
        } else if (edgeMembership.isDrained()) {
            Responses.json(exchange, 503, DRAINED);
        } else {
            Responses.json(exchange, 200, serving(exchange));
        }
    }

    /** Returns the body for a node that serves requests, whatever problems it has. */
    private Health serving(Exchange exchange) {
        List<Problem> problems = metrics.health().problems();
        if (!hasLeader()) {
            return report(DEGRADED, "no leader is known", exchange);
        }
        return problems.isEmpty()
                ? HEALTHY
                : report(
                        DEGRADED,
                        isReader(exchange) ? problems.getFirst().message() : "see problems",
                        exchange);
    }

    private boolean hasLeader() {
        return cluster.status().leader() != HardState.NONE;
    }

    /** Without permission to read, a client only gets the kinds of the problems. */
    private Health report(String status, String reason, Exchange exchange) {
        List<Problem> problems = metrics.health().problems();
        Checks checks =
                new Checks(
                        status.equals(DEGRADED) ? "ok" : status, hasLeader() ? "ok" : "no leader");
        List<String> kinds = problems.stream().map(Problem::kind).distinct().toList();
        return new Health(status, reason, checks, isReader(exchange) ? problems : kinds);
    }

    private boolean isReader(Exchange exchange) {
        return accessControl.check(Scope.READ, exchange.request(), exchange::isFromOwnUser) == null;
    }
}
