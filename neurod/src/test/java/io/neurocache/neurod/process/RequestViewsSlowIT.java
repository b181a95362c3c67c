package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.FakeOrigin;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.shredzone.acme4j.toolbox.JSON;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Compares two nodes' request statistics with a client's own counts, on two sites and through an
 * outage of one origin.
 */
class RequestViewsSlowIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Map<String, String> ROUTES =
            Map.of("shop.example", "shop.example/**", "api.example", "api.example/v1/**");
    private static final Set<String> HITS = Set.of("hit", "stale");

    /** This size exceeds max-body, which is a quarter of the slab. */
    private static final int LARGE_BYTES = 5 << 20;

    @TempDir Path folder;
    private final List<Seen> seen = new ArrayList<>();

    /** A response as the client saw it. */
    private record Seen(
            NeurodProcess node,
            String method,
            String host,
            String path,
            int status,
            long bytes,
            String outcome) {
        String route() {
            return ROUTES.getOrDefault(host, "");
        }

        String url() {
            return "http://" + host + path;
        }

        /** Returns the outcome as metrics name it. */
        String group() {
            return Set.of("revalidated", "miss", "pass").contains(outcome) ? "origin" : outcome;
        }
    }

    private static FakeOrigin origin() {
        return FakeOrigin.start(
                FakeOrigin.each((request, with) -> {
                    String path = request.target();
                    String rules =
                            path.contains("private")
                                    ? "private"
                                    : path.contains("old")
                                            ? "max-age=1, stale-if-error=600\r\nAge: 5"
                                            : "max-age=600";
                    String head = "Cache-Control: " + rules + "\r\nETag: \"e\"\r\n";
                    String body = path.contains("large") ? "x".repeat(LARGE_BYTES) : path;
                    String status =
                            path.contains("broken")
                                    ? "500 X"
                                    : path.contains("missing") ? "404 X" : "200 OK";
                    with.send(
                            request.fields().contains("If-None-Match: \"e\"")
                                    ? "HTTP/1.1 304 X\r\n" + head + "\r\n"
                                    : "HTTP/1.1 "
                                            + status
                                            + "\r\n"
                                            + head
                                            + "Content-Length: "
                                            + body.length()
                                            + "\r\n\r\n"
                                            + body);
                }));
    }

    @Test
    void allViewsAgreeWithTheClient() throws Exception {
        FakeOrigin shop = origin();
        try (FakeOrigin _ = shop;
                FakeOrigin api = origin();
                NeurodCluster cluster = start(shop, api)) {
            List<NeurodProcess> nodes = List.of(cluster.node(0), cluster.node(1));
            nodes.forEach(node -> node.awaitMetric("held", 1));
            nodes.forEach(node -> node.awaitMetric("peers", 1));

            visit(nodes, "before");
            shop.close();
            visit(nodes, "during");

            Set<String> outcomes = sums(seen, Seen::outcome, _ -> 1).keySet();
            assertThat(outcomes)
                    .containsAll(
                            Set.of(
                                    "hit",
                                    "stale",
                                    "revalidated",
                                    "miss",
                                    "pass",
                                    "error",
                                    "local"));
            for (NeurodProcess node : nodes) {
                List<Seen> own = seen.stream().filter(each -> each.node() == node).toList();
                compareAccessLog(node, own);
                comparePrometheus(node, own);
                compareJson(node, own);
                compareEvents(node, own);
                compareExplain(node, own);
            }
        }
    }

    private NeurodCluster start(FakeOrigin shop, FakeOrigin api) throws IOException {
        String routes =
                """
                origins:
                  - { host: shop.example, pattern: "**", origin: "%s" }
                  - { host: api.example, pattern: "v1/**", origin: "%s" }
                """
                        .formatted(shop.address(), api.address());
        Path file = Files.writeString(folder.resolve("origins.yaml"), routes);
        return NeurodCluster.start(folder, 2, "--origins", file.toString(), "--access-log", "-");
    }

    private void visit(List<NeurodProcess> nodes, String phase) throws IOException {
        List<String> pages =
                List.of(
                        "a",
                        "b",
                        "c",
                        "d",
                        "old",
                        "private",
                        "large",
                        "missing",
                        "broken",
                        phase + "1",
                        phase + "2",
                        phase + "3");
        for (String host : ROUTES.keySet()) {
            for (NeurodProcess node : nodes) {
                for (String page : pages) {
                    send(node, "GET", host, "/v1/" + page);
                    send(node, "GET", host, "/v1/" + page);
                }
                send(node, "HEAD", host, "/v1/a");
                send(node, "OPTIONS", host, "/v1/private");
                send(node, "TRACE", host, "/v1/a");
            }
        }
    }

    private void send(NeurodProcess node, String method, String host, String path)
            throws IOException {
        try (Socket socket = new Socket(node.address().getAddress(), node.port())) {
            socket.setSoTimeout((int) DEADLINE.toMillis());
            String request =
                    "%s %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                            .formatted(method, path, host);
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            String[] parts =
                    new String(socket.getInputStream().readAllBytes(), ISO_8859_1)
                            .split("\r\n\r\n", 2);
            int status = Integer.parseInt(parts[0].split(" ", -1)[1]);
            seen.add(
                    new Seen(
                            node,
                            method,
                            host,
                            path,
                            status,
                            parts[1].length(),
                            outcome(status, parts[0])));
        }
    }

    /** Returns the outcome that follows from the status and from Cache-Status. */
    private static String outcome(int status, String head) {
        if (status >= 500) {
            return "error";
        } else if (head.matches("(?s).*(hit; ttl=-|detail=unreachable|detail=stale-if-error).*")) {
            return "stale";
        } else if (head.contains("; hit;")) {
            return "hit";
        } else if (head.contains("fwd-status=304")) {
            return "revalidated";
        } else if (head.contains("detail=peer-")) {
            return "peer";
        }
        boolean isMiss = head.contains("; stored") || head.contains("detail=fill-");
        return isMiss ? "miss" : head.contains("; fwd=") ? "pass" : "local";
    }

    private static void compareAccessLog(NeurodProcess node, List<Seen> own) throws Exception {
        Map<String, Long> expected =
                sums(
                        own,
                        each ->
                                String.join(
                                        " ",
                                        each.route(),
                                        each.method(),
                                        each.path(),
                                        each.status() + "",
                                        each.bytes() + "",
                                        each.outcome()),
                        _ -> 1);
        assertEventually(
                expected,
                () -> {
                    Map<String, Long> logged = new TreeMap<>();
                    for (String text :
                            node.log()
                                    .lines()
                                    .filter(line -> line.startsWith("{\"ts\""))
                                    .toList()) {
                        JsonNode line = JSON.readTree(text);
                        List<String> fields =
                                List.of("route", "method", "uri", "status", "bytes", "cache")
                                        .stream()
                                        .map(name -> line.path(name).asString())
                                        .toList();
                        if (!fields.getLast().equals("operator")) {
                            logged.merge(String.join(" ", fields), 1L, Long::sum);
                        }
                    }
                    return logged;
                });
    }

    private static void comparePrometheus(NeurodProcess node, List<Seen> own) throws Exception {
        String text = text(node, "/metrics");
        assertEquals(
                sums(
                        own,
                        each ->
                                "route=\"%s\",status=\"%dxx\",cache=\"%s\""
                                        .formatted(each.route(), each.status() / 100, each.group()),
                        _ -> 1),
                series(text, "neurocache_requests_total"));
        assertEquals(
                sums(
                        own,
                        each -> "route=\"%s\",cache=\"%s\"".formatted(each.route(), each.group()),
                        Seen::bytes),
                series(text, "neurocache_response_bytes_total"));
        assertEquals(
                sums(own, each -> "route=\"" + each.route() + "\"", _ -> 1),
                series(text, "neurocache_request_duration_seconds_count"));
    }

    /** Returns the values above 0 by their labels. */
    private static Map<String, Long> series(String text, String name) {
        Map<String, Long> values = new TreeMap<>();
        Pattern.compile("(?m)^" + name + "\\{(.*)} ([1-9]\\d*)$")
                .matcher(text)
                .results()
                .forEach(each -> values.put(each.group(1), Long.parseLong(each.group(2))));
        return values;
    }

    private static void compareJson(NeurodProcess node, List<Seen> own) throws Exception {
        JsonNode metrics = JSON.readTree(text(node, "/metrics.json"));
        sums(own, Seen::group, _ -> 1)
                .forEach((group, count) ->
                        assertEquals(count, metrics.path("outcomes").path(group).asLong(), group));

        JsonNode cache = metrics.path("cache");
        Map<String, Long> bytes =
                sums(
                        own,
                        each ->
                                switch (each.outcome()) {
                                    case "hit", "stale", "revalidated" -> "bytes_from_cache";
                                    case "peer" -> "bytes_from_peers";
                                    case "miss", "pass" -> "bytes_from_origin";
                                    default -> "bytes_other";
                                },
                        Seen::bytes);
        bytes.forEach((name, count) -> assertEquals(count, cache.path(name).asLong(), name));
        long all = own.stream().mapToLong(Seen::bytes).sum();
        assertEquals(all, cache.path("bytes_served").asLong());
        assertTrue(cache.path("bytes_from_origin").asLong() > LARGE_BYTES, "above max-body");
        assertEquals(
                (double) bytes.getOrDefault("bytes_from_cache", 0L) / all,
                cache.path("byte_hit_ratio").asDouble(),
                1e-9);
    }

    private static void compareEvents(NeurodProcess node, List<Seen> own) throws Exception {
        List<Seen> content = own.stream().filter(each -> !each.outcome().equals("local")).toList();
        Function<Seen, String> type = each -> HITS.contains(each.outcome()) ? "hit" : "miss";
        assertEventually(sums(content, type, _ -> 1), () -> events(node, "count"));
        assertEventually(sums(content, type, Seen::bytes), () -> events(node, "bytes"));
    }

    private static Map<String, Long> events(NeurodProcess node, String field) throws Exception {
        Map<String, Long> sums = new TreeMap<>();
        for (String line :
                text(node, "/wire/history?types=hit,miss&node=" + node.metric("id"))
                        .lines()
                        .toList()) {
            JsonNode event = JSON.readTree(line);
            sums.merge(event.path("type").asString(), event.path(field).asLong(), Long::sum);
        }
        sums.remove("snapshot");
        return sums;
    }

    private static void compareExplain(NeurodProcess node, List<Seen> own) throws Exception {
        List<Seen> content = own.stream().filter(each -> !each.outcome().equals("local")).toList();
        assertEventually(
                sums(content, each -> each.url() + " " + each.group(), _ -> 1),
                () -> {
                    Map<String, Long> shown = new TreeMap<>();
                    for (String url : sums(content, Seen::url, _ -> 1).keySet()) {
                        for (JsonNode outcome :
                                JSON.readTree(text(node, "/admin/explain?url=" + url))
                                        .path("outcomes")) {
                            shown.merge(url + " " + outcome.asString(), 1L, Long::sum);
                        }
                    }
                    return shown;
                });
    }

    private static String text(NeurodProcess node, String path) throws Exception {
        return new String(node.get(path).body(), UTF_8);
    }

    /** Returns the sums above 0 by key. */
    private static Map<String, Long> sums(
            List<Seen> responses, Function<Seen, String> key, ToLongFunction<Seen> value) {
        Map<String, Long> sums = new TreeMap<>();
        responses.forEach(each -> sums.merge(key.apply(each), value.applyAsLong(each), Long::sum));
        sums.values().removeIf(sum -> sum == 0);
        return sums;
    }

    /** Waits for a view that another thread of the node writes. */
    private static <T> void assertEventually(T expected, Callable<T> view) throws Exception {
        long end = System.nanoTime() + DEADLINE.toNanos();
        while (!expected.equals(view.call()) && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
        }
        assertEquals(expected, view.call());
    }
}
