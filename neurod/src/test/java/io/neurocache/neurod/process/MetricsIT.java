package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.neurod.common.json.JsonReader;
import io.neurocache.neurod.docs.MarkdownFiles;
import io.neurocache.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the traffic metrics that a node reports to Prometheus and the dashboard. */
@Tag("long")
class MetricsIT {
    private static final int ROUTES = 50;
    private static final int MAX_SERIES = 5_000;
    private static final Path MONITORING = MarkdownFiles.PROJECT.resolve("docs/monitoring");
    private static final Pattern NAME =
            Pattern.compile("\\b(?:neurocache|process)_[a-z_]+\\b(?!:)");

    @TempDir static Path folder;
    private static FakeOrigin origin;
    private static NeurodProcess node;

    @BeforeAll
    static void start() throws Exception {
        origin =
                FakeOrigin.start(
                        FakeOrigin.each((request, with) -> {
                            int status = request.target().contains("bad") ? 500 : 200;
                            with.send(
                                    "HTTP/1.1 "
                                            + status
                                            + " X\r\nCache-Control: max-age=600\r\n"
                                            + "Content-Length: 2\r\n\r\nok");
                        }));
        StringBuilder routes = new StringBuilder("origins:\n");
        for (int i = 0; i < ROUTES; i++) {
            routes.append(
                    "  - { pattern: \"r%d/**\", origin: \"%s\" }%n".formatted(i, origin.address()));
        }
        Path file = Files.writeString(folder.resolve("origins.yaml"), routes);
        node = NeurodProcess.start(folder.resolve("data"), "--origins", file.toString());
        requestEverything();
    }

    @AfterAll
    static void stop() {
        try (FakeOrigin _ = origin;
                NeurodProcess _ = node) {}
    }

    /** Sends requests with all outcomes to all routes, and a fuzzer's methods and hosts. */
    private static void requestEverything() throws Exception {
        for (int i = 0; i < ROUTES; i++) {
            for (String path : List.of("a", "a", "bad", "b?x=" + i)) {
                node.get("/r" + i + "/" + path);
            }
        }
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            String method =
                    "M" + Integer.toString(random.nextInt(1 << 30), 36).toUpperCase(Locale.ROOT);
            try (RawConnection connection = new RawConnection(node.address(), 1 << 16)) {
                connection.send(
                        "%s /r%d/%d HTTP/1.1".formatted(method, random.nextInt(60), i),
                        "Host: h%d.example.com".formatted(random.nextInt()),
                        "Connection: close",
                        "");
                connection.readToEnd();
            }
        }
    }

    private static String prometheus() throws Exception {
        return new String(node.get("/metrics").body(), UTF_8);
    }

    private static Set<String> names(String text) {
        Set<String> names = new TreeSet<>();
        NAME.matcher(text).results().map(MatchResult::group).forEach(names::add);
        return names;
    }

    @Test
    void clientsCannotInflateSeriesCardinality() throws Exception {
        List<String> series = prometheus().lines().filter(line -> !line.startsWith("#")).toList();
        assertTrue(series.size() > 1_000 && series.size() < MAX_SERIES, "" + series.size());
        assertThat(series).noneMatch(line -> line.contains("example.com"));
        assertEquals(
                series.size(),
                series.stream().map(line -> line.split(" ", -1)[0]).distinct().count());
    }

    @Test
    @Tag("programs")
    void metricsAreNamedAsPrometheusExpects() throws Exception {
        List<String> types =
                prometheus().lines().filter(line -> line.startsWith("# TYPE")).toList();
        for (String line : types) {
            String name = line.split(" ", -1)[2];
            assertTrue(name.matches("(neurocache|process)_[a-z0-9_]+"), line);
            assertEquals(line.endsWith(" counter"), name.endsWith("_total"), line);
            assertTrue(!name.matches(".*_(ms|us|s|mb|kib)(_.*)?"), line);
        }
        assertThat(types).contains("# TYPE neurocache_request_first_byte_seconds histogram");
        promtool(prometheus(), "check", "metrics");
    }

    @Test
    void allAlertAndDashboardMetricsExist() throws Exception {
        Set<String> known = names(prometheus());
        for (String file : List.of("alerts.yaml", "dashboard.json")) {
            Set<String> unknown = names(Files.readString(MONITORING.resolve(file)));
            assertTrue(unknown.size() > 5, file);
            unknown.removeAll(known);
            assertEquals(Set.of(), unknown, file);
        }
    }

    @Test
    @Tag("programs")
    void alertRulesPassTheirTests() throws Exception {
        promtool("", "check", "rules", MONITORING.resolve("alerts.yaml").toString());
        promtool("", "test", "rules", MONITORING.resolve("alerts.test.yaml").toString());
    }

    /**
     * Runs promtool and expects no errors. Skips the rest of the test if promtool is not installed.
     */
    private static void promtool(String input, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("promtool"));
        command.addAll(List.of(arguments));
        Path in = Files.writeString(folder.resolve("input"), input);
        Process process;
        try {
            process =
                    new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectInput(in.toFile())
                            .start();
        } catch (IOException e) {
            assumeTrue(
                    System.getenv("NEURO_REQUIRE_PROMTOOL") != null, "promtool is not installed");
            throw e;
        }
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertTrue(process.waitFor(60, TimeUnit.SECONDS), "promtool does not end");
        assertEquals(0, process.exitValue(), output);
    }

    @Test
    void eachRequestHasOneOutcomeInJson() throws Exception {
        Map<String, Object> metrics = metrics(node);
        Map<String, Object> outcomes = JsonReader.child(metrics, "outcomes");
        assertEquals(Set.of("hit", "peer", "stale", "origin", "error", "local"), outcomes.keySet());
        assertTrue(JsonReader.number(outcomes, "hit", 0) >= ROUTES, outcomes::toString);
        assertTrue(JsonReader.number(outcomes, "error", 0) >= ROUTES, outcomes::toString);
        long reasons =
                JsonReader.child(metrics, "misses").values().stream()
                        .mapToLong(n -> (long) n)
                        .sum();
        assertEquals(outcomes.get("origin"), reasons, metrics::toString);
    }

    private static Map<String, Object> metrics(NeurodProcess of) throws Exception {
        return JsonReader.object(new String(of.get("/metrics.json").body(), UTF_8));
    }

    @Test
    void anOriginWithAWrongClockBecomesAProblem() throws Exception {
        String response = "HTTP/1.1 204 No Content\r\nDate: Wed, 01 Jan 2020 00:00:00 GMT\r\n\r\n";
        try (FakeOrigin slow = FakeOrigin.start(FakeOrigin.always(response))) {
            Path routes =
                    NeurodProcess.origins(
                            Files.createDirectory(folder.resolve("c")), slow.address());
            try (NeurodProcess other =
                    NeurodProcess.start(folder.resolve("c/data"), "--origins", routes.toString())) {
                for (int i = 0; i < 3; i++) {
                    other.get("/" + i);
                }
                other.await(() -> hasProblem(other, "origin-clock"), "the clock is a problem");
            }
        }
    }

    @Test
    void aRefusedPurgeBecomesAProblem() throws Exception {
        try (NeurodProcess other = NeurodProcess.start(folder.resolve("refused"))) {
            other.send("FULLBAN", "/", new byte[0]);
            other.await(() -> hasProblem(other, "purge-refused"), "the purge is a problem");
        }
    }

    /** When an origin dies, operators are told about the outage and its effect on visitors. */
    @Test
    void anOriginThatIsKilledBecomesAProblem() throws Exception {
        int port = FreePorts.next();
        FakeOrigin killed = FakeOrigin.startAt(port, FakeOrigin.ok("hello"));
        Path routes =
                NeurodProcess.origins(
                        Files.createDirectory(folder.resolve("k")),
                        killed.address(),
                        "restart-timeout: 0s");
        try (NeurodProcess other =
                NeurodProcess.start(folder.resolve("k/data"), "--origins", routes.toString())) {
            assertEquals(200, other.get("/a").statusCode());
            assertEquals("no-freshness-no-validator", explain(other));
            killed.close();
            long startNanos = System.nanoTime();
            assertEquals(502, other.get("/b").statusCode());
            other.await(() -> hasProblem(other, "origin-failing"), "the origin is a problem");
            Duration took = Duration.ofNanos(System.nanoTime() - startNanos);
            System.out.println("the problem appeared after " + took.toMillis() + " ms");
            other.await(() -> hasProblem(other, "visitor-errors"), "visitors get errors");
            String health = new String(other.get("/health").body(), UTF_8);
            assertThat(health).contains("is not responding");
            assertEquals(502, other.get("/a").statusCode());
            assertEquals("origin-failed", explain(other));

            startNanos = System.nanoTime();
            try (FakeOrigin _ = FakeOrigin.startAt(port, FakeOrigin.ok("hello"))) {
                // The problem must clear without any client traffic.
                other.await(() -> !hasProblem(other, "origin-failing"), "the origin is well again");
                took = Duration.ofNanos(System.nanoTime() - startNanos);
                System.out.println("the problem ended after " + took.toMillis() + " ms");
                assertEquals("no-freshness-no-validator", explain(other));
            }
        }
    }

    /** Returns why a page is cached or not. */
    private static String explain(NeurodProcess of) throws Exception {
        String json = new String(of.get("/admin/explain?url=/a").body(), UTF_8);
        return JsonReader.text(JsonReader.object(json), "code");
    }

    private static boolean hasProblem(NeurodProcess of, String kind) {
        try {
            return JsonReader.objects(metrics(of), "problems").stream()
                    .anyMatch(problem -> JsonReader.text(problem, "id").startsWith(kind));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
