package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.neurod.cluster.Probe;
import io.neurocache.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Hosts two clients' sites on a node, and checks what one client's token and log lines give. */
@Tag("long")
@Timeout(120)
class SiteTokenIT {
    private static final List<String> METHODS = List.of("GET", "HEAD", "POST", "PUT", "DELETE");
    private static final String[] OTHERS = {"other.test", "private-offer", "private-agent"};
    private static final Duration PAUSE = Duration.ofMillis(400);

    /**
     * Lists every endpoint with the methods that a site's token may use, followed by the query that
     * the test sends. Most of these requests need no token at all.
     */
    private static final String ENDPOINTS =
            """
            /                          GET,HEAD
            /ui                        GET,HEAD
            /health                    GET,HEAD
            /health/live               GET,HEAD
            /health/ready              GET,HEAD
            /cache/{key}               GET,HEAD
            /purge                     POST
            /purge/{index}             GET,HEAD
            /admin/audit               GET,HEAD
            /admin/explain             GET,HEAD ?url=/a
            /admin/findings            GET,HEAD
            /admin/session             GET,HEAD,DELETE
            /admin/traffic             GET,HEAD ?history=true
            /admin/annotations         -
            /admin/checks              -
            /admin/config              -
            /admin/config/history      -
            /admin/config/source       -
            /admin/cookies             -
            /admin/cookies/clear       - ?site=mine.test
            /admin/counts              - ?sites=mine.test
            /admin/events              -
            /admin/past                -
            /admin/prediction          -
            /admin/host                -
            /admin/invitations         -
            /admin/invitations/revoke  -
            /admin/invite              -
            /admin/join                -
            /admin/leave               -
            /admin/link                -
            /admin/logs                -
            /admin/object              - ?key=mine.test/a
            /admin/objects             -
            /admin/origins             -
            /admin/profile             - ?seconds=1
            /admin/purge               - ?key=mine.test/a
            /admin/raft                -
            /admin/relay               - ?to=healthy&path=/purge
            /admin/reload              -
            /admin/sample              - ?site=mine.test
            /admin/sites               -
            /admin/slab                -
            /admin/stored              -
            /admin/threads             -
            /admin/top                 -
            /metrics                   -
            /metrics.json              -
            /metrics/history           -
            /ui/                       -
            /wire                      -
            /wire/history              -
            """;

    @TempDir static Path folder;
    private static FakeOrigin origin;
    private static NeurodProcess node;
    private static HttpClient api;
    private static HttpClient visitor;
    private static String token;

    @BeforeAll
    static void start() throws Exception {
        origin =
                FakeOrigin.start(
                        FakeOrigin.each((request, with) -> {
                            workIf(request.target().equals("/slow-head"));
                            with.send(
                                    FakeOrigin.lines(
                                            "HTTP/1.1 200 OK",
                                            "Cache-Control: max-age=600",
                                            "Cache-Tag: news",
                                            "Content-Length: 2",
                                            "",
                                            "o"));
                            workIf(request.target().equals("/slow-body"));
                            with.send("k");
                        }));
        int port = FreePorts.next();
        String sites =
                """
                listen: [{ http: "127.0.0.1:%d" }]
                sites:
                  mine.test: { origin: "%s", http: serve }
                  other.test: { origin: "%2$s", http: serve }
                """
                        .formatted(port, origin.address());
        Path file = Files.writeString(folder.resolve("origins.yaml"), sites);
        Path data = folder.resolve("data");
        node = NeurodProcess.startAt(FreePorts.next(), data, "--origins", file.toString());
        api = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        visitor =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .proxy(
                                ProxySelector.of(
                                        new InetSocketAddress(
                                                InetAddress.getLoopbackAddress(), port)))
                        .build();
        token =
                node.neuroctl(data, 0, "token", "create", "--scope=purge", "--site=mine.test", "-q")
                        .strip();
        node.upload("/cache/1", new byte[1], 201);
        visit("http://mine.test/a");
        visit("http://other.test/private-offer");
    }

    @AfterAll
    static void stop() {
        api.close();
        visitor.close();
        node.close();
        origin.close();
    }

    /** Makes the origin take real time, which is what the log measures. */
    private static void workIf(boolean isSlow) {
        if (isSlow) {
            new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
    }

    /** Requests a page, and returns whether it was a hit. */
    private static boolean visit(String url) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url))
                        .header("User-Agent", url.contains("other") ? "private-agent" : "curl")
                        .build();
        HttpResponse<String> response = visitor.send(request, BodyHandlers.ofString());
        assertThat(response.body()).isEqualTo("ok");
        return response.headers().firstValue("Cache-Status").orElseThrow().contains("; hit");
    }

    private static HttpRequest.Builder withToken(URI uri) {
        return HttpRequest.newBuilder(uri).header("Authorization", "Bearer " + token);
    }

    private static HttpResponse<String> call(String method, String target) throws Exception {
        String body = method.startsWith("P") ? "{\"keys\":[\"/unused\"]}" : "";
        return api.send(
                withToken(node.uri(target)).method(method, BodyPublishers.ofString(body)).build(),
                BodyHandlers.ofString());
    }

    /** Returns the documented paths, and every path that the operator endpoints' handler names. */
    private static Set<String> servedPaths() throws IOException {
        Path handler = Path.of("src/main/java/io/neurocache/neurod/admin/OperatorHandler.java");
        Set<String> paths = new TreeSet<>();
        Pattern.compile("\"(/[\\w./-]*)\"")
                .matcher(Files.readString(handler))
                .results()
                .forEach(path -> paths.add(path.group(1)));
        paths.remove("/admin/");
        paths.addAll(
                new ObjectMapper()
                        .readTree(Path.of("../docs/reference/openapi.json"))
                        .get("paths")
                        .propertyNames());
        return paths;
    }

    @Test
    void everyEndpointRejectsTheTokenUnlessItIsListedAsAllowed() throws Exception {
        Map<String, String[]> known = new TreeMap<>();
        ENDPOINTS.lines().map(line -> line.split(" +")).forEach(row -> known.put(row[0], row));
        assertThat(servedPaths())
                .as("decide what a site's token may do at each new endpoint, and list it here")
                .containsExactlyInAnyOrderElementsOf(known.keySet());

        for (String[] row : known.values()) {
            String target = row[0].replaceAll("\\{\\w+}", "1") + (row.length > 2 ? row[2] : "");
            Set<Integer> rejections = new TreeSet<>();
            for (String method : METHODS) {
                HttpResponse<String> response = call(method, target);
                String what = method + " " + target + ": " + response.body();
                assertThat(response.body()).as(what).doesNotContain(OTHERS);
                if (List.of(row[1].split(",", -1)).contains(method)) {
                    assertThat(response.statusCode()).as(what).isIn(200, 204, 302);
                } else {
                    // The dashboard responds with its sign-in page.
                    int denied = target.equals("/ui/") ? 401 : 403;
                    assertThat(response.statusCode()).as(what).isIn(denied, 405);
                    assertThat(response.headers().firstValue("Set-Cookie")).as(what).isEmpty();
                    rejections.add(response.statusCode());
                }
            }
            if (row[1].equals("-")) {
                assertThat(rejections).as(target).containsAnyOf(401, 403);
            }
        }
        // The nodes' probe is authenticated with the cluster's secret.
        assertThat(call("GET", Probe.PATH).statusCode()).isBetween(400, 403);
    }

    @Test
    void figuresAndExplanationsCoverOnlyTheTokensSite() throws Exception {
        assertThat(call("GET", "/admin/traffic").body()).contains("http://mine.test/a");
        assertThat(node.get("/admin/traffic").body()).asString(UTF_8).contains(OTHERS);
        for (String target :
                List.of(
                        "/admin/traffic?site=other.test",
                        "/admin/traffic?site=*",
                        "/admin/findings?site=other.test",
                        "/admin/audit?site=other.test",
                        "/admin/explain?url=http://other.test/private-offer",
                        "/admin/explain?url=other.test/private-offer&site=mine.test",
                        "/admin/explain?url=1",
                        "/admin/explain?url=http://mine.test:1/cache/1")) {
            HttpResponse<String> response = call("GET", target);
            assertThat(response.statusCode()).as(target).isEqualTo(403);
            assertThat(response.body()).contains("only for the site mine.test");
        }
    }

    @Test
    void neuroctlAndTheSitesPortPurgeOnlyTheTokensSite() throws Exception {
        Map<String, String> client =
                Map.of("NEURO_URL", "https://127.0.0.1:" + node.port(), "NEURO_TOKEN", token);
        assertThat(node.neuroctl(client, 0, "top")).contains("mine.test").doesNotContain(OTHERS);

        assertThat(node.neuroctl(client, 0, "cache", "purge", "--all", "--yes"))
                .contains("everything of mine.test");
        assertThat(visit("http://mine.test/a")).isFalse();
        assertThat(visit("http://mine.test/a")).isTrue();

        HttpRequest byTag =
                withToken(URI.create("http://mine.test/"))
                        .method("PURGE", BodyPublishers.noBody())
                        .header("Surrogate-Key", "news " + "t".repeat(256))
                        .build();
        assertThat(visitor.send(byTag, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
        assertThat(visit("http://mine.test/a")).isFalse();
        assertThat(visit("http://other.test/private-offer")).isTrue();
    }

    @Test
    void theLogTellsSlowHeadersFromASlowBody() throws Exception {
        double pause = PAUSE.toMillis() / 1000.0;
        assertThat(logged("/slow-head").get("origin_time").asDouble())
                .isGreaterThanOrEqualTo(pause);
        JsonNode line = logged("/slow-body");
        assertThat(line.get("origin_time").asDouble())
                .isPositive()
                .isLessThan(line.get("duration").asDouble() - pause / 4);
    }

    private static JsonNode logged(String path) throws Exception {
        visit("http://mine.test" + path);
        Await.until(() -> !assertDoesNotThrow(() -> linesWith(path)).isEmpty(), node::log);
        return new ObjectMapper().readTree(linesWith(path).getFirst());
    }

    private static List<String> linesWith(String path) throws IOException {
        return Files.readAllLines(folder.resolve("data/access.log")).stream()
                .filter(line -> line.contains(path) && line.endsWith("}"))
                .toList();
    }
}
