package io.neurocache.neurod.metrics;

import io.neurocache.edge.Edge;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.config.OriginAddress;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.insight.Latencies;
import io.neurocache.edge.insight.LatencyWindow;
import io.neurocache.edge.insight.MissReason;
import io.neurocache.edge.traffic.Outcome;
import io.neurocache.edge.traffic.RouteTraffic;
import io.neurocache.edge.traffic.TrafficRecorder;
import io.neurocache.neurod.health.HealthMonitor;
import io.neurocache.neurod.health.Problem;
import io.neurocache.neurod.json.JsonFields;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How the requests of clients were served: by outcome, status, route and origin. Safe from any
 * thread.
 */
final class TrafficMetrics {
    /** The most routes and the most origins in /metrics.json: the busiest ones. */
    private static final int MAX_LISTED = 50;

    /** The most origins in /metrics. */
    private static final int MAX_ORIGIN_SERIES = 200;

    private static final long KIB = 1024;

    private static final List<Outcome> OUTCOMES =
            List.of(Outcome.HIT, Outcome.PEER, Outcome.STALE, Outcome.ORIGIN, Outcome.ERROR);

    private final Edge edge;
    private final HealthMonitor health;
    private final LatencyWindow hits = new LatencyWindow();
    private final LatencyWindow misses = new LatencyWindow();
    private final ConcurrentMap<OriginAddress, LatencyWindow> origins = new ConcurrentHashMap<>();

    TrafficMetrics(Edge edge, HealthMonitor health) {
        this.edge = edge;
        this.health = health;
    }

    private Latencies.Snapshot hitTimes() {
        return edge.traffic().firstBytes(Outcome.HIT, Outcome.STALE);
    }

    private Latencies.Snapshot missTimes() {
        return edge.traffic().firstBytes(Outcome.PEER, Outcome.ORIGIN);
    }

    /** Lets latencies of more than a minute ago expire. To be called every second. */
    void advance(long nowNanos) {
        hits.advance(nowNanos, hitTimes());
        misses.advance(nowNanos, missTimes());
        Set<OriginAddress> active = namesByOrigin().keySet();
        origins.keySet().retainAll(active);
        for (OriginAddress address : active) {
            window(address).advance(nowNanos, edge.originStats(address).latencies());
        }
    }

    private LatencyWindow window(OriginAddress address) {
        return origins.computeIfAbsent(address, _ -> new LatencyWindow());
    }

    /** Adds the time to the first byte to the section of the cache. */
    void addLatencies(List<Metric> all) {
        all.add(times("hit_ms", hits.recent(hitTimes())));
        all.add(times("miss_ms", misses.recent(missTimes())));
    }

    private static Metric times(String name, Latencies.Snapshot recent) {
        List<Metric.Quantile> quantiles =
                List.of(
                        new Metric.Quantile(50, recent.quantile(.5)),
                        new Metric.Quantile(95, recent.quantile(.95)),
                        new Metric.Quantile(99, recent.quantile(.99)));
        return new Metric("cache", name, Metric.Kind.GAUGE, "", new Metric.Quantiles(quantiles));
    }

    /** Adds the sections of /metrics.json. */
    void add(List<Metric> all) {
        List<TrafficRecorder.Total> routes = edge.traffic().routes();
        RouteTraffic sum = TrafficRecorder.sum(routes);
        for (Outcome outcome : OUTCOMES) {
            all.add(counter("outcomes", outcome.text(), sum.requests(outcome)));
        }
        for (int statusClass = 2; statusClass < RouteTraffic.STATUS_CLASSES; statusClass++) {
            all.add(counter("status", statusClass + "xx", sum.statuses(statusClass)));
        }
        edge.traffic()
                .misses()
                .forEach((reason, count) -> all.add(counter("misses", text(reason), count)));
        all.add(Metric.rows("origins", originRows()));
        all.add(
                Metric.rows(
                        "routes",
                        busiest(routes, total -> total.traffic().requests()).stream()
                                .filter(total -> total.traffic().requests() > 0)
                                .map(TrafficMetrics::route)
                                .toList()));
    }

    private static Metric counter(String section, String name, long value) {
        return Metric.counter(section, name, "", value);
    }

    private static String text(MissReason reason) {
        return reason.name().toLowerCase(Locale.ROOT);
    }

    private static <T> List<T> busiest(List<T> all, Function<T, Long> requests) {
        return all.stream()
                .sorted(Comparator.comparing(requests).reversed())
                .limit(MAX_LISTED)
                .toList();
    }

    private static JsonFields route(TrafficRecorder.Total total) {
        RouteTraffic traffic = total.traffic();
        JsonFields outcomes = new JsonFields();
        OUTCOMES.forEach(each -> outcomes.number(each.text(), traffic.requests(each)));
        JsonFields status = new JsonFields();
        for (int statusClass = 2; statusClass < RouteTraffic.STATUS_CLASSES; statusClass++) {
            status.number(statusClass + "xx", traffic.statuses(statusClass));
        }
        return new JsonFields()
                .text("route", total.name())
                .object("outcomes", outcomes)
                .object("status", status);
    }

    // ---- Origins.

    /** Returns the active origins with the names of their routes. */
    private Map<OriginAddress, Set<String>> namesByOrigin() {
        Map<OriginAddress, Set<String>> names = new LinkedHashMap<>();
        for (Routes.Listed listed : edge.routes().all()) {
            for (OriginAddress address : listed.route().origins()) {
                names.computeIfAbsent(address, _ -> new LinkedHashSet<>())
                        .add(listed.route().name());
            }
        }
        return names;
    }

    /**
     * The calls to an origin since the start.
     *
     * @param routes the names of the routes that use it
     */
    private record Origin(OriginAddress address, Set<String> routes, OriginStats stats) {
        String name() {
            return address.toString();
        }
    }

    private List<Origin> origins() {
        return namesByOrigin().entrySet().stream()
                .map(entry ->
                        new Origin(
                                entry.getKey(), entry.getValue(), edge.originStats(entry.getKey())))
                .toList();
    }

    private List<JsonFields> originRows() {
        return busiest(origins(), origin -> origin.stats().calls()).stream()
                .map(this::origin)
                .toList();
    }

    private JsonFields origin(Origin origin) {
        Latencies.Snapshot recent = window(origin.address()).recent(origin.stats().latencies());
        JsonFields millis =
                new JsonFields()
                        .rounded("p50", recent.quantile(.5))
                        .rounded("p95", recent.quantile(.95));
        JsonFields row =
                new JsonFields()
                        .text("origin", origin.name())
                        .texts("routes", origin.routes().stream().limit(MAX_LISTED).toList())
                        .number("requests", origin.stats().calls())
                        .number("errors", origin.stats().errors())
                        .object("ms", millis);
        Problem problem = problemOf(origin);
        if (problem == null) {
            String health = origin.stats().calls() == 0 ? "unknown" : "ok";
            return row.text("health", health).json("since", "null").text("reason", "");
        }
        OriginStats.Outage outage = origin.stats().outage();
        return row.text("health", "failing")
                .number("since", problem.sinceMillis())
                .text("reason", outage == null ? "responds with errors" : outage.reason());
    }

    private @Nullable Problem problemOf(Origin origin) {
        return health.problemOf(origin.address());
    }

    // ---- For Prometheus.

    /**
     * Writes the metrics of requests and origins. Only what has occurred is written, and errors,
     * which start at 0 so that their first one is an increase.
     */
    void write(Exposition to) {
        List<TrafficRecorder.Total> routes = edge.traffic().routes();
        to.family(
                "neurocache_requests_total",
                Exposition.Type.COUNTER,
                "Requests of clients by route, status and what served them.");
        routes.forEach(route -> requests(to, route));
        to.family(
                "neurocache_response_bytes_total",
                Exposition.Type.COUNTER,
                "Body bytes sent to clients.");
        for (TrafficRecorder.Total route : routes) {
            for (Outcome outcome : Outcome.values()) {
                if (route.traffic().requests(outcome) > 0) {
                    long bytes = route.traffic().bytes(outcome);
                    to.sample(bytes, "route", route.name(), "cache", outcome.text());
                }
            }
        }
        to.family(
                "neurocache_request_first_byte_seconds",
                Exposition.Type.HISTOGRAM,
                "Time from the head of a request to that of its response.");
        for (Outcome outcome : Outcome.values()) {
            Latencies.Snapshot times = edge.traffic().firstBytes(outcome);
            if (times.count() > 0) {
                to.histogram(times.cumulative(), times.totalNanos(), "cache", outcome.text());
            }
        }
        to.family(
                "neurocache_request_duration_seconds",
                Exposition.Type.HISTOGRAM,
                "Time from the head of a request to the end of its response. Grows with slow"
                        + " clients.");
        for (TrafficRecorder.Total route : routes) {
            RouteTraffic traffic = route.traffic();
            if (traffic.requests() > 0) {
                to.histogram(traffic.durations(), traffic.totalNanos(), "route", route.name());
            }
        }
        origins(to);
    }

    private static void requests(Exposition to, TrafficRecorder.Total route) {
        for (Outcome outcome : Outcome.values()) {
            for (int digit = 0; digit < RouteTraffic.STATUS_CLASSES; digit++) {
                long requests = route.traffic().requests(outcome, digit);
                if (requests > 0 || (outcome == Outcome.ERROR && digit == 5)) {
                    to.sample(
                            requests,
                            "route",
                            route.name(),
                            "status",
                            digit == 0 ? "none" : digit + "xx",
                            "cache",
                            outcome.text());
                }
            }
        }
    }

    private void origins(Exposition to) {
        List<Origin> origins = origins().stream().limit(MAX_ORIGIN_SERIES).toList();
        to.family(
                "neurocache_origin_requests_total",
                Exposition.Type.COUNTER,
                "Requests to origins by their result: a status, or why there was none.");
        for (Origin origin : origins) {
            for (OriginStats.Result result : OriginStats.Result.values()) {
                long calls = origin.stats().calls(result);
                if (calls > 0 || result == OriginStats.Result.SERVER_ERROR) {
                    to.sample(calls, "origin", origin.name(), "result", result.text());
                }
            }
        }
        to.family(
                "neurocache_origin_duration_seconds",
                Exposition.Type.HISTOGRAM,
                "Time from the start of a request to an origin to the head of its response.");
        for (Origin origin : origins) {
            Latencies.Snapshot times = origin.stats().latencies();
            if (times.count() > 0) {
                to.histogram(times.cumulative(), times.totalNanos(), "origin", origin.name());
            }
        }
        to.family(
                "neurocache_origin_healthy",
                Exposition.Type.GAUGE,
                "1 unless an origin is failing.");
        for (Origin origin : origins) {
            to.sample(problemOf(origin) == null ? 1 : 0, "origin", origin.name());
        }
    }

    // ---- For the history.

    /** Returns the numbers since the start in the order of {@link MetricsHistory#COLUMNS}. */
    long[] columns() {
        RouteTraffic sum = TrafficRecorder.sum(edge.traffic().routes());
        EdgeCounters counters = edge.counters();
        long fetched = counters.bytesFromOrigin.sum() + counters.bytesFromPeers.sum();
        return new long[] {
            sum.requests(Outcome.HIT),
            sum.requests(Outcome.PEER),
            sum.requests(Outcome.STALE),
            sum.requests(Outcome.ORIGIN),
            sum.requests(Outcome.ERROR),
            sum.statuses(2),
            sum.statuses(3),
            sum.statuses(4),
            sum.statuses(5),
            counters.bytesFromCache.sum() / KIB,
            fetched / KIB
        };
    }

    /** Returns the same for each origin, in the order of {@link MetricsHistory#ORIGIN_COLUMNS}. */
    Map<String, long[]> originColumns() {
        Map<String, long[]> columns = new LinkedHashMap<>();
        for (Origin origin : origins()) {
            long[] times = origin.stats().latencies().cumulative();
            long[] numbers = new long[MetricsHistory.ORIGIN_COLUMNS.size()];
            numbers[0] = origin.stats().calls();
            numbers[1] = origin.stats().errors();
            long before = 0;
            for (int i = 2; i < numbers.length; i++) {
                int limit = i == numbers.length - 1 ? Latencies.LIMITS : 2 * i;
                numbers[i] = times[limit] - before;
                before = times[limit];
            }
            columns.put(origin.name(), numbers);
        }
        return columns;
    }
}
