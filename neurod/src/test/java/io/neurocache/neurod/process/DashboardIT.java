package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.neurocache.edge.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The dashboard as served by a node, and the API that its pages use. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class DashboardIT {
    private static final Pattern SCRIPT = Pattern.compile("src=\"(/ui/assets/[^\"]+\\.js)\"");

    private static final Pattern STYLES = Pattern.compile("href=\"(/ui/assets/[^\"]+\\.css)\"");
    private static final Pattern FONT = Pattern.compile("url\\((/ui/assets/[^)]+\\.woff2)\\)");

    private static final String PATIENT = "&timeout=60000";
    private static final Pattern STORED = Pattern.compile("\"stored\":(\\d+)");

    @TempDir Path folder;

    private final HttpClient client =
            HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NEVER).build();

    /** A node without sites, shared by all tests that need no special options. */
    @AutoClose private final NeurodProcess node;

    DashboardIT(@TempDir Path shared) throws IOException {
        node = NeurodProcess.start(shared.resolve("data"), "--slab-size", "16m");
    }

    private HttpRequest.Builder request(NeurodProcess node, String path) {
        return node.request(path);
    }

    private HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), BodyHandlers.ofByteArray());
    }

    private static String text(HttpResponse<byte[]> response) {
        return new String(response.body(), UTF_8);
    }

    private static String field(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Test
    void servesThePageWithSecurityHeadersAndCacheableAssets() throws Exception {
        assumeFalse(Boolean.getBoolean("skipWeb"), "the dashboard was not built");
        HttpResponse<byte[]> page = send(request(node, "/ui/"));
        assertEquals(200, page.statusCode(), () -> text(page));
        assertEquals("text/html; charset=utf-8", field(page, "content-type"));
        assertEquals("no-cache", field(page, "cache-control"));
        assertEquals(
                "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; object-src"
                        + " 'none'",
                field(page, "content-security-policy"));
        assertEquals("nosniff", field(page, "x-content-type-options"));
        assertEquals("no-referrer", field(page, "referrer-policy"));

        Matcher script = SCRIPT.matcher(text(page));
        assertTrue(script.find(), () -> text(page));
        HttpResponse<byte[]> plain = send(request(node, script.group(1)));
        assertEquals(200, plain.statusCode());
        assertEquals("public, max-age=31536000, immutable", field(plain, "cache-control"));
        for (String encoding : new String[] {"br", "gzip"}) {
            HttpResponse<byte[]> small =
                    send(request(node, script.group(1)).header("Accept-Encoding", encoding));
            assertEquals(encoding, field(small, "content-encoding"));
            assertThat(small.body().length).isLessThan(plain.body().length / 2);
        }
        Matcher styles = STYLES.matcher(text(page));
        assertTrue(styles.find(), () -> text(page));
        Matcher font = FONT.matcher(text(send(request(node, styles.group(1)))));
        assertTrue(font.find(), "the styles name a font");
        assertEquals("font/woff2", field(send(request(node, font.group(1))), "content-type"));
        // A client-side route returns the page, a missing file does not.
        assertEquals(text(page), text(send(request(node, "/ui/cache/object?url=%2Fcache%2Fa"))));
        assertEquals(404, send(request(node, "/ui/assets/none.js")).statusCode());
        assertEquals(400, send(request(node, "/ui/..%2f..%2fetc/passwd")).statusCode());
    }

    @Test
    void redirectsTheRootUnlessASiteServesIt() throws Exception {
        HttpResponse<byte[]> root = send(request(node, "/"));
        assertEquals(302, root.statusCode());
        assertEquals("/ui/", field(root, "location"));
        Path origins =
                Files.writeString(
                        folder.resolve("origins.yaml"),
                        "origins:\n"
                                + "  - { pattern: \"**\", origin: \"http://127.0.0.1:9\","
                                + " restart-timeout: 0s }\n");
        try (NeurodProcess withSite =
                NeurodProcess.start(folder.resolve("data"), "--origins", origins.toString())) {
            assertEquals(502, send(request(withSite, "/")).statusCode());
            HttpResponse<byte[]> page =
                    send(
                            HttpRequest.newBuilder(withSite.uri("/ui/cache"))
                                    .header("Sec-Fetch-Site", "none"));
            assertEquals(
                    "http://neurocache-ui.localhost:" + withSite.port() + "/ui/cache",
                    field(page, "location"));
        }
    }

    /**
     * A node on 127.0.0.2 cannot be reached as localhost, so it behaves like a node on any other
     * address.
     */
    @Test
    void printedLinksAvoidSiteHosts() throws Exception {
        String data = folder.resolve("data").toString();
        try (NeurodProcess withSite =
                NeurodProcess.launch(
                        "--edge-listen",
                        "127.0.0.2:0",
                        "--raft-listen",
                        "127.0.0.1:0",
                        "--data-dir",
                        data,
                        "--listen",
                        "127.0.0.2:0",
                        "127.0.0.1:9")) {
            withSite.await(() -> withSite.log().contains("Home page"), "the greeting");
            String address = Files.readString(Path.of(data, "address")).strip();
            String link =
                    address.replace("127.0.0.2", "https://neurocache-ui.ip-127-0-0-2.invalid");
            for (String text : List.of(withSite.log(), withSite.neuroctl(Path.of(data), 0, "ui"))) {
                assertThat(text).contains(link + "/ui/#code=nc_");
                assertThat(text.replaceAll("\\s+", " "))
                        .as(text)
                        .contains("\"127.0.0.2 neurocache-ui.ip-127-0-0-2.invalid\"");
            }
        }
    }

    /** Creates a request that a proxy on this machine forwards, which does not count as local. */
    private HttpRequest.Builder forwarded(NeurodProcess node, String path) {
        return HttpRequest.newBuilder(node.uri(path)).header("X-Forwarded-For", "192.0.2.1");
    }

    @Test
    void aRemoteClientSignsInOnce() throws Exception {
        for (String path :
                new String[] {
                    "/ui/", "/wire", "/wire/history", "/admin/top", "/admin/purge?key=a"
                }) {
            assertEquals(401, send(forwarded(node, path)).statusCode(), path);
        }
        HttpRequest.Builder guess =
                forwarded(node, "/admin/session")
                        .header("Authorization", "Bearer guess")
                        .POST(BodyPublishers.noBody());
        assertEquals(401, send(guess).statusCode());

        String token = node.token();
        HttpResponse<byte[]> signedIn =
                send(
                        forwarded(node, "/admin/session")
                                .header("Authorization", "Bearer " + token)
                                .POST(BodyPublishers.noBody()));
        assertEquals(204, signedIn.statusCode());
        String cookie = field(signedIn, "set-cookie");
        assertThat(cookie).contains("; HttpOnly").contains("; SameSite=Strict");
        String[] session = {
            "Cookie",
            cookie.substring(0, cookie.indexOf(';')),
            "NeuroCache-Session",
            field(signedIn, "neurocache-session")
        };

        assertEquals(200, send(forwarded(node, "/admin/top").headers(session)).statusCode());
        HttpRequest.Builder foreign =
                command(forwarded(node, "/admin/raft?to=leader"), "{\"id\":1,\"op\":\"snapshot\"}")
                        .headers(session)
                        .header("Origin", "https://evil.example");
        assertEquals(401, send(foreign).statusCode());
        HttpRequest.Builder own =
                command(forwarded(node, "/admin/raft?to=leader"), "{\"id\":1,\"op\":\"snapshot\"}")
                        .headers(session)
                        .header("Origin", "http://127.0.0.1:" + node.port());
        assertEquals(200, send(own).statusCode());

        HttpResponse<InputStream> stream =
                client.send(
                        forwarded(node, "/wire").headers(session).build(),
                        HttpResponse.BodyHandlers.ofInputStream());
        assertEquals(200, stream.statusCode());
        send(forwarded(node, "/admin/session").headers(session).DELETE());
        // Returns only if the stream ends with its session.
        stream.body().transferTo(OutputStream.nullOutputStream());
        assertEquals(401, send(forwarded(node, "/admin/top").headers(session)).statusCode());
        String ended = "{\"id\":1,\"op\":\"get\",\"key\":\"neurocache/ended-sessions\"}";
        Await.until(
                () ->
                        text(assertDoesNotThrow(
                                        () -> send(command(request(node, "/admin/raft"), ended))))
                                .contains("\"value\""),
                () -> "the logout is not in the log");
    }

    private static HttpRequest.Builder command(HttpRequest.Builder request, String json) {
        return request.POST(BodyPublishers.ofString(json));
    }

    @Test
    void anyNodeAcceptsClusterOperations() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, 3)) {
            int leader = cluster.awaitLeader();
            int next = (leader + 1) % 3;
            NeurodProcess follower = cluster.node(next);
            String transfer = "{\"id\":1,\"op\":\"transferLeader\",\"member\":" + (next + 1) + "}";
            HttpRequest.Builder request =
                    command(request(follower, "/admin/raft?to=leader"), transfer);
            // A leader gives up a transfer that takes longer than an election timeout, and
            // the relay responds with 424 while its node knows no leader.
            follower.await(
                    () -> {
                        HttpResponse<byte[]> reply = assertDoesNotThrow(() -> send(request));
                        assertThat(reply.statusCode()).as(text(reply)).isIn(200, 424);
                        return reply.statusCode() == 200 && cluster.leader() == next;
                    },
                    "the transfer");
            // Like the metrics, the relay learns of a new leader only with the next tick.
            follower.awaitText("/metrics.json", "\"role\":\"leader\"");

            HttpResponse<byte[]> unknown =
                    send(
                            command(
                                    request(follower, "/admin/raft?to=leader"),
                                    "{\"id\":1,\"op\":\"dance\"}"));
            assertEquals(400, unknown.statusCode());
            assertThat(text(unknown)).contains("unknown \"op\"");
            HttpResponse<byte[]> nobody =
                    send(
                            command(
                                    request(follower, "/admin/raft?to=leader"),
                                    "{\"id\":1,\"op\":\"removeMember\",\"member\":9}"));
            assertThat(text(nobody)).contains("\"error\"");
        }
    }

    @Test
    void showsStoredObjects() throws Exception {
        long before = System.currentTimeMillis();
        node.put("/cache/a", Bytes.of(1, 5_000));
        for (int i = 0; i < 7; i++) {
            node.get("/cache/a");
        }
        node.await(
                () -> top(node).contains("\"key\":\"a\""),
                "the object is among the most requested");
        HttpResponse<byte[]> object = send(request(node, "/admin/object?key=a" + PATIENT));
        assertEquals(200, object.statusCode());
        assertThat(text(object)).contains("\"size\":5000");
        assertThat(text(object)).contains("\"here\":{\"fresh\":true,");
        assertThat(text(object)).endsWith(",\"bytes\":5000}}\n");
        Matcher stored = STORED.matcher(text(object));
        assertTrue(stored.find(), () -> text(object));
        long at = Long.parseLong(stored.group(1));
        assertTrue(before <= at && at <= System.currentTimeMillis(), () -> text(object));
        assertEquals(404, send(request(node, "/admin/object?key=none" + PATIENT)).statusCode());
        assertEquals(400, send(request(node, "/admin/object")).statusCode());
        assertEquals(400, send(request(node, "/admin/top?limit=0")).statusCode());
        assertEquals(
                "{\"objects\":1,\"uploads\":1,\"bytes\":5000,\"edges\":[1],\"complete\":true,\"missing_nodes\":[]}\n",
                text(send(request(node, "/admin/purge?prefix=a" + PATIENT))));
        assertEquals(
                "{\"objects\":0,\"uploads\":0,\"bytes\":0,\"edges\":[],\"complete\":true,\"missing_nodes\":[]}\n",
                text(send(request(node, "/admin/purge?key=none" + PATIENT))));
        assertEquals(400, send(request(node, "/admin/purge?tag=t")).statusCode());
        assertEquals(405, send(command(request(node, "/admin/purge"), "{}")).statusCode());
        String slab = text(send(request(node, "/admin/slab")));
        assertThat(slab).contains("\"used_slots\":");
        assertRepliesMatchOpenApi(node);
    }

    private void assertRepliesMatchOpenApi(NeurodProcess node) throws Exception {
        ObjectNode api =
                (ObjectNode)
                        new ObjectMapper()
                                .readTree(Path.of("../docs/reference/openapi.json").toFile());
        for (Map.Entry<String, JsonNode> path : api.get("paths").properties()) {
            JsonNode schema =
                    path.getValue().at("/get/responses/200/content/application~1json/schema");
            if (schema.has("$ref")) {
                ObjectNode whole = schema.asObject().deepCopy();
                whole.set("components", api.get("components"));
                String query = path.getKey().endsWith("explain") ? "?url=/cache/a" : "?key=a";
                String reply =
                        text(
                                send(
                                        request(
                                                node,
                                                path.getKey().replace("{index}", "1")
                                                        + query
                                                        + PATIENT)));
                assertEquals(
                        List.of(),
                        SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
                                .getSchema(whole)
                                .validate(reply, InputFormat.JSON),
                        () -> path.getKey() + ": " + reply);
            }
        }
    }

    private String top(NeurodProcess node) {
        try {
            return text(send(request(node, "/admin/top")));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
