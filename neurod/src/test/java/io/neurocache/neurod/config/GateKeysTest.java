package io.neurocache.neurod.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.ForwardAuth;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.TlsSettings;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the settings that decide whether a request reaches the cache, from the configuration file
 * through to the response.
 */
final class GateKeysTest {
    private static final String KEY = "the-key-of-this-year";
    private static final String OLD_KEY = "the-key-of-last-year";
    private static final String FRESH = "Cache-Control: public, max-age=60\r\n";
    private static final String COPYING =
            "forward-auth: { url: 'AUTH/verify?a=1', copy-headers: [X-User, X-Groups] }";

    @TempDir Path folder;

    /** The raw response that the origin sends instead of a page, or empty for normal behavior. */
    private volatile String trouble = "";

    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::serve));
    private final FakeOrigin service = FakeOrigin.inMemory(FakeOrigin.each(GateKeysTest::verify));

    @AfterEach
    void close() {
        origin.close();
        service.close();
    }

    private static String response(int status, String fields, String body) {
        return "HTTP/1.1 %s X\r\n%sContent-Length: %s\r\n\r\n%s"
                .formatted(status, fields, body.length(), body);
    }

    private void serve(Conversation.Request request, Conversation with) throws IOException {
        String page = request.target() + " for " + request.field("X-User");
        with.send(trouble.isEmpty() ? response(200, FRESH, page) : trouble);
    }

    /**
     * Acts as the authentication service. The cookie names either a user or a failure to simulate.
     */
    private static void verify(Conversation.Request request, Conversation with) throws IOException {
        String user = Objects.requireNonNullElse(request.field("Cookie"), "");
        with.send(
                switch (user) {
                    case "" ->
                            response(
                                    302,
                                    "Location: /login\r\nSet-Cookie: a=1\r\nSet-Cookie: b=2\r\n",
                                    "go");
                    case "wrong" -> response(401, "WWW-Authenticate: Basic\r\n", "who?");
                    case "crash" -> response(500, "", "a stack trace");
                    case "garbage" -> "no HTTP\r\n\r\n";
                    case "silent" -> "";
                    case "truncated" -> "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok";
                    case "endless" -> response(200, "", "x".repeat(300_000));
                    default ->
                            response(
                                    200,
                                    "X-User: " + user + "\r\nSet-Cookie: seen=" + user + "\r\n",
                                    "ok");
                });
    }

    private Routes read(String text) throws Exception {
        String yaml =
                text.replace("ORIGIN", "'" + origin.address() + "'")
                        .replace("AUTH", service.address().toString());
        Origins origins = TestOrigins.read(Files.writeString(folder.resolve("origins.yaml"), yaml));
        origins.checkAgainst(Origins.NONE);
        return origins.routes();
    }

    /** Parses the given routes, followed by a catch-all route with the given settings. */
    private Routes routes(String keys, String... routes) throws Exception {
        String first = routes.length == 0 ? "" : String.join(", ", routes) + ", ";
        return read("origins: [" + first + "{ pattern: '**', origin: ORIGIN, " + keys + " }]");
    }

    private VirtualEdge start(String keys, String... routes) throws Exception {
        return VirtualEdge.start(folder, routes(keys, routes));
    }

    private static String field(HttpResponse<?> response, String name) {
        return String.join(", ", response.headers().allValues(name));
    }

    private static int status(String response) {
        return Integer.parseInt(response.substring(9, 12));
    }

    // ---- error-page and respond.

    @Test
    void errorPageReplacesOnlyEdgeErrors() throws Exception {
        Files.writeString(folder.resolve("down.html"), "bald zurück, $5, $request_id");
        try (VirtualEdge rig = start("error-page: down.html")) {
            trouble = "no HTTP\r\n\r\n";
            for (String method : List.of("GET", "POST")) {
                HttpResponse<String> page = rig.send(method, "/a", "");
                assertEquals(502, page.statusCode());
                assertEquals("bald zurück, $5, " + field(page, "X-Request-Id"), page.body());
                assertEquals("text/html; charset=utf-8", field(page, "Content-Type"));
            }
            assertThat(rig.ask("HEAD", "a", "/a")).endsWith("\r\n\r\n");
            trouble = response(503, "", "its own");
            assertEquals("its own", rig.get("/b").body());
        }
    }

    @Test
    void interceptionKeepsTheStatusAndPrefersStale() throws Exception {
        Files.writeString(folder.resolve("down.html"), "down");
        Files.writeString(folder.resolve("gone.html"), "gone");
        try (VirtualEdge rig =
                start(
                        "error-page: { 5xx: down.html, 404: gone.html }, intercept-errors: on,"
                                + " stale-if-error: 1h")) {
            String page = rig.get("/a").body();
            rig.pass(Duration.ofMinutes(2));
            trouble = response(503, "Retry-After: 9\r\nContent-Encoding: gzip\r\n", "its own");
            assertEquals(page, rig.get("/a").body());
            HttpResponse<String> down = rig.get("/b");
            assertEquals(
                    "503 down 9 ",
                    down.statusCode()
                            + " "
                            + down.body()
                            + " "
                            + field(down, "Retry-After")
                            + " "
                            + field(down, "Content-Encoding"));

            trouble = response(404, FRESH + "ETag: \"1\"\r\n", "its own");
            assertEquals("gone", rig.get("/c").body());
            HttpResponse<String> hit = rig.get("/c");
            assertThat(field(hit, "Cache-Status")).contains("hit");
            assertEquals(
                    "gone no-store",
                    hit.body() + field(hit, "ETag") + " " + field(hit, "Cache-Control"));

            trouble = response(403, "", "its own");
            assertEquals("its own", rig.get("/d").body());
            // The rig checks that the call for this body has ended.
            trouble = "HTTP/1.1 500 X\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n";
            assertEquals("down", rig.send("POST", "/e", "data").body());
        }
    }

    @Test
    void fixedResponsesSkipOriginAndErrorsMatchEquivalentUrls() throws Exception {
        Files.writeString(folder.resolve("down.html"), "down");
        try (VirtualEdge rig =
                start(
                        "error-page: down.html",
                        "{ pattern: /ping, respond: 204 }",
                        "{ pattern: /a.json, respond: '200 {\"ä\": 1}', headers: { Content-Type:"
                                + " application/json } }",
                        "{ pattern: '/.git/**', respond: 404 }",
                        "{ pattern: /closed, respond: 503 }",
                        "{ pattern: /busy, respond: 503 Come back later }",
                        "{ pattern: /inner, respond: 200 secret, deny: 127.0.0.1 }")) {
            assertEquals(204, rig.send("POST", "/ping", "data").statusCode());
            HttpResponse<String> json = rig.get("/a.json");
            assertEquals(
                    "{\"ä\": 1} application/json", json.body() + " " + field(json, "Content-Type"));
            for (String path : List.of("/.git/a", "/.GIT;x/a", "/%2egit/a", "/cache/.git/a")) {
                assertEquals(404, rig.get(path).statusCode(), path);
            }
            assertEquals("down", rig.get("/closed").body());
            assertEquals("Come back later", rig.get("/busy").body());
            assertEquals(403, rig.get("/inner").statusCode());
            assertEquals(List.of(), origin.requests());
        }
    }

    @Test
    void errorExemptionRequiresAnUnambiguousMatch() throws Exception {
        try (VirtualEdge rig =
                VirtualEdge.start(
                        folder,
                        read(
                                "origins: [{ pattern: '**.css', origin: ORIGIN }, { pattern:"
                                    + " '/old/**', origin: ORIGIN, rewrite: '/**' }, { pattern:"
                                    + " '/.git/**', respond: 404 }, { pattern: '**', respond: 403"
                                    + " }]"))) {
            assertEquals(403, rig.get("/secret.php/a.css").statusCode());
            assertEquals(403, rig.get("/secret;.css").statusCode());
            assertEquals(404, rig.get("/old/.git/config").statusCode());
            assertEquals(List.of(), origin.requests());
            assertEquals(200, rig.get("/a%20b.css").statusCode());
            assertEquals(200, rig.get("/old/a").statusCode());
        }
    }

    // ---- Destination.

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deny: 127.0.0.1",
                "forward-auth: 'AUTH'",
                "signed-urls: " + KEY,
                "respond: 404",
                "basic-auth: { a: $2y$04$abcdefghijklmnopqrstuuxXat57odQN9KtJ7jv7/euSZcGr1VWPq }"
            })
    void rejectsCopyToARestrictedDestination(String keys) throws Exception {
        try (VirtualEdge rig = start("cache: on", "{ pattern: '/in/**', " + keys + " }")) {
            for (String url :
                    List.of(
                            "/in/b",
                            "https://other/%69n/b",
                            "/x/../in/b",
                            "in/b",
                            "http://a\\in/b",
                            "/i\tn/b",
                            "/b\r\nDestination: /in/b")) {
                assertEquals(403, status(rig.ask("COPY", "a", "/a", "Destination: " + url)), url);
            }
            assertEquals(
                    403, status(rig.ask("POST", "a", "/a?_method=MOVE", "Destination: /in/b")));
            assertEquals(List.of(), origin.requests());
            assertEquals(200, status(rig.ask("MOVE", "a", "/a", "Destination: http://a/b")));
        }
    }

    @ParameterizedTest
    @CsvSource({"/u, 403", "/U/ann/, 403", "/u/ann;x, 403", "/, 403", "/u/ann/b, 200", "/us, 200"})
    void cannotMoveOrReplaceARestrictedFoldersParent(String path, int status) throws Exception {
        try (VirtualEdge rig =
                start(
                        "cache: on",
                        "{ pattern: '/u/*/in/**', deny: 127.0.0.1 }",
                        "{ pattern: '/us/in/**', deny: 192.0.2.1 }",
                        "{ pattern: '**/.git/**', respond: 404 }")) {
            assertEquals(status, status(rig.ask("MOVE", "a", path, "Destination: /b")));
            assertEquals(status, status(rig.ask("COPY", "a", "/b", "Destination: " + path)));
        }
    }

    @Test
    void sourceExemptionDoesNotApplyToTheDestination() throws Exception {
        try (VirtualEdge rig = start(COPYING, "{ pattern: '/open/**', lift: forward-auth }")) {
            assertEquals(403, status(rig.ask("MOVE", "a", "/open/a", "Destination: /b")));
            assertEquals(200, status(rig.ask("MOVE", "a", "/a", "Destination: /b", "Cookie: ann")));
        }
    }

    // ---- max-upload. UploadLimitIT covers bodies of unknown length.

    @Test
    void rejectsAnOversizedBodyBeforeItIsSent() throws Exception {
        try (VirtualEdge rig =
                start(
                        "max-upload: 1k",
                        "{ pattern: '/files/**', lift: max-upload, max-upload: 2k }")) {
            assertEquals(200, rig.send("POST", "/a", "x".repeat(1024)).statusCode());
            assertEquals(413, rig.send("POST", "/a", "x".repeat(1025)).statusCode());
            assertEquals(
                    413,
                    status(
                            rig.ask(
                                    "PUT",
                                    "a",
                                    "/a",
                                    "Content-Length: 1025",
                                    "Expect: 100-continue")));
            assertEquals(200, rig.send("POST", "/files/a", "x".repeat(2048)).statusCode());
            assertEquals(413, rig.send("POST", "/files/a", "x".repeat(2049)).statusCode());
            assertEquals(2, origin.requests().size());
        }
    }

    // ---- forward-auth.

    @Test
    void authServiceGetsRequestDetailsOnlyFromTheEdge() throws Exception {
        try (VirtualEdge rig = start(COPYING + ", request-headers: { Cookie: '' }")) {
            rig.send(
                    "POST",
                    "/a%20b?c=d",
                    "data",
                    "Cookie",
                    "ann",
                    "X-Forwarded-Uri",
                    "/public",
                    "X-Forwarded-Method",
                    "GET",
                    "X-Forwarded-Host",
                    "public.example",
                    "X-Original-URL",
                    "/public",
                    "X-Forwarded-For",
                    "10.0.0.1",
                    "If-None-Match",
                    "*",
                    "Proxy-Authorization",
                    "Basic eA==");

            Conversation.Request asked = service.requests().getFirst();
            assertEquals("GET /verify?a=1 HTTP/1.1", asked.line());
            assertEquals(
                    List.of("POST", "http", "127.0.0.1:8080", "/a%20b?c=d", "127.0.0.1"),
                    List.of("Method", "Proto", "Host", "Uri", "For").stream()
                            .map(name -> asked.field("X-Forwarded-" + name))
                            .toList());
            assertEquals("Basic eA==", asked.field("Proxy-Authorization"));
            for (String name : List.of("X-Original-URL", "If-None-Match", "Content-Length")) {
                assertNull(asked.field(name), name);
            }
            assertEquals("data", origin.requests().getFirst().text());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "X-HTTP-Method-Override",
        "X-HTTP-Method",
        "X-Method-Override",
        "X_HTTP_Method_Override",
        "Content-Type",
        "api_key"
    })
    void authServiceSeesTheSameHeadersAsTheOrigin(String name) throws Exception {
        try (VirtualEdge rig = start(COPYING)) {
            rig.send("POST", "/a", "data", "Cookie", "ann", name, "DELETE");

            assertEquals("DELETE", origin.requests().getFirst().field(name));
            assertEquals("DELETE", service.requests().getFirst().field(name));
        }
    }

    @Test
    void authServiceSeesTrustedProxyHeaders() throws Exception {
        List<AddressRange> proxies = List.of(AddressRange.parse("127.0.0.0/8"));
        Routes behindProxy = new Routes(new HostMap<>(Map.of()), routes(COPYING).list(), proxies);
        try (VirtualEdge rig = VirtualEdge.start(folder, behindProxy)) {
            rig.get("/a", "Cookie", "ann", "X-Real-IP", "192.0.2.1");

            assertEquals("192.0.2.1", origin.requests().getFirst().field("X-Real-IP"));
            assertEquals("192.0.2.1", service.requests().getFirst().field("X-Real-IP"));
        }
    }

    @Test
    void uploadKeepsItsSandboxAlongsideARouteCsp() throws Exception {
        try (VirtualEdge rig = start("headers: { Content-Security-Policy: img-src * }")) {
            rig.send("PUT", "/cache/a.html", "<script>1</script>");

            assertEquals(
                    "img-src *, sandbox",
                    field(rig.get("/cache/a.html"), "Content-Security-Policy"));
        }
    }

    @Test
    void onlyAuthServiceSetsTheUserAndNothingIsShared() throws Exception {
        try (VirtualEdge rig =
                start(
                        COPYING + ", cache: on, ttl: 1h",
                        "{ pattern: '/open/**', lift: forward-auth }")) {
            String[] claims = {
                "Cookie",
                "ann",
                "X-User",
                "root",
                "X-Groups",
                "root",
                "X_Groups",
                "root",
                "Connection",
                "X-User"
            };
            HttpResponse<String> page = rig.get("/a", claims);
            assertEquals("/a for ann", page.body());
            assertEquals("seen=ann", field(page, "Set-Cookie"));
            assertEquals("/a for bob", rig.get("/a", "Cookie", "bob").body());
            assertEquals("/open/a for null", rig.get("/open/a", claims).body());
            assertEquals("/open/a for null", rig.send("POST", "/open/a", "", claims).body());
            origin.requests()
                    .forEach(request ->
                            assertThat(request.fields().toString()).doesNotContain("root"));
        }
    }

    @Test
    void hitsAreCheckedAndDenialsReachTheVisitor() throws Exception {
        try (VirtualEdge rig = start("cache: on", "{ pattern: '/in/**', forward-auth: 'AUTH' }")) {
            // The first request passes through, and the node's own request replaces the second.
            rig.get("/in/a", "Cookie", "ann");
            rig.get("/in/a", "Cookie", "ann");
            HttpResponse<String> hit = rig.get("/in/a", "Cookie", "bob");
            assertThat(field(hit, "Cache-Status")).contains("; hit");
            assertEquals("seen=bob", field(hit, "Set-Cookie"));

            for (String path : List.of("/in/a", "/IN;x/a", "/%69n/a")) {
                HttpResponse<String> login = rig.get(path, "Range", "bytes=0-1");
                assertEquals(302, login.statusCode(), path);
                assertEquals(
                        "/login a=1, b=2 go",
                        field(login, "Location")
                                + " "
                                + field(login, "Set-Cookie")
                                + " "
                                + login.body());
            }
            assertEquals("Basic", field(rig.get("/in/a", "Cookie", "wrong"), "WWW-Authenticate"));
            assertEquals(302, status(rig.ask("HEAD", "a", "/in/a")));
            assertEquals(404, status(rig.ask("GET", "a", "/in/a", rig.expectPeer(0))));
            assertEquals(403, rig.get("/cache/in/a", "Cookie", "ann").statusCode());
            assertEquals(2, origin.requests().size());
        }
    }

    @ParameterizedTest
    @CsvSource({"crash, 502", "garbage, 502", "endless, 502", "silent, 504", "truncated, 504"})
    void failsClosedIfTheAuthServiceFails(String failure, int status) throws Exception {
        try (VirtualEdge rig = start("forward-auth: 'AUTH', stale-if-error: 1h")) {
            assertEquals(200, rig.get("/a", "Cookie", "ann").statusCode());
            HttpResponse<String> error = rig.get("/a", "Cookie", failure);
            assertEquals(status, error.statusCode());
            assertEquals(
                    "The authorization service is unavailable or sent an invalid response.\n",
                    error.body());
        }
    }

    @Test
    void disconnectCancelsTheAuthRequest() throws Exception {
        try (VirtualEdge rig = start(COPYING)) {
            Call call = rig.begin("GET", "/a", "", "Cookie", "silent");
            assertFalse(call.isDone());
            call.disconnect();
            assertEquals(0, service.openConnections());
        }
    }

    // ---- signed-urls.

    private static String signed(String target, long expires, String key) {
        return withSignature(
                target + (target.contains("?") ? "&" : "?") + "expires=" + expires, key);
    }

    /** Returns a link to a folder that is valid for 50 seconds, ending with a slash. */
    private static String signedFolder(VirtualEdge rig, String path, String key) {
        return withSignature(path + "expires=" + (rig.now().getEpochSecond() + 50), key) + "/";
    }

    private static String withSignature(String url, String key) {
        byte[] hmac =
                Sha256.newMac(key.getBytes(UTF_8)).doFinal(("files.example" + url).getBytes(UTF_8));
        return url + "&signature=" + HexFormat.of().formatHex(hmac);
    }

    private VirtualEdge startSigned() throws Exception {
        return start(
                "cache: on", "{ pattern: '*.pdf', signed-urls: [" + KEY + ", " + OLD_KEY + "] }");
    }

    @Test
    void signedLinksShareOneCopyUntilExpiryOrPurge() throws Exception {
        try (VirtualEdge rig = startSigned()) {
            long now = rig.now().getEpochSecond();
            String early = signed("/a.pdf?v=1", now + 10, OLD_KEY);
            String late = signed("/a.pdf?v=1", now + 50, KEY);
            assertThat(rig.ask("GET", "files.example", early)).endsWith("\n/a.pdf?v=1 for null");
            rig.pass(Duration.ofSeconds(10));
            assertEquals(403, status(rig.ask("GET", "files.example", early)));
            assertEquals(206, status(rig.ask("GET", "files.example", late, "Range: bytes=0-1")));
            assertEquals(1, origin.requests().size());

            for (String purged : List.of(early, "/a.pdf?v=1")) {
                rig.send("POST", "/purge", "{\"keys\":[\"http://files.example" + purged + "\"]}");
                assertThat(rig.ask("GET", "files.example", late))
                        .as(purged)
                        .doesNotContain("; hit");
            }
        }
    }

    @Test
    void signatureAllowsOnlyReadingItsUrl() throws Exception {
        try (VirtualEdge rig = startSigned()) {
            long expires = rig.now().getEpochSecond() + 50;
            String link = signed("/a.pdf", expires, KEY);
            assertEquals(200, status(rig.ask("HEAD", "files.example", link)));
            for (String target :
                    List.of(
                            "/a.pdf",
                            "/a.PDF",
                            "/a.pdf;x",
                            "/a.pd%66",
                            "/cache/a.pdf",
                            "/cache" + link,
                            link.replace("/a.", "/b."),
                            link.replace("?", "?v=2&"),
                            link + "&v=2",
                            link + "0",
                            link.replace("=" + expires, "=" + (expires + 1)),
                            link.substring(0, link.length() - 2),
                            signed("/a.pdf", expires, "the-key-of-somebody-else"),
                            signed("/a.pdf", Long.MAX_VALUE, KEY))) {
                assertEquals(403, status(rig.ask("GET", "files.example", target)), target);
            }
            assertEquals(403, status(rig.ask("GET", "other.example", link)));
            assertEquals(403, status(rig.ask("DELETE", "files.example", link)));
            assertEquals(
                    403,
                    status(
                            rig.ask(
                                    "GET",
                                    "files.example",
                                    link,
                                    "X-HTTP-Method-Override: DELETE")));
            assertEquals(404, status(rig.ask("GET", "files.example", "/a.pdf", rig.expectPeer(0))));
            assertEquals(1, origin.requests().size());
        }
    }

    private VirtualEdge startStreams() throws Exception {
        return start(
                "cache: on",
                "{ pattern: '/film/staff/**', allow: 192.0.2.1 }",
                "{ pattern: '/film/extra/*.ts', signed-urls: the-key-of-the-extras }",
                "{ pattern: '/film/old.ts', redirect: /film/new.ts }",
                "{ pattern: '**.ts', signed-urls: [" + KEY + ", " + OLD_KEY + "] }");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/film/", "/cache/film/"})
    void viewersOfAFolderShareOneCopyUntilExpiryOrPurge(String path) throws Exception {
        try (VirtualEdge rig = startStreams()) {
            String first = signedFolder(rig, path, OLD_KEY);

            assertThat(rig.ask("GET", "files.example", first + "hd/0.ts?v=1"))
                    .endsWith("\n/film/hd/0.ts?v=1 for null");

            rig.pass(Duration.ofSeconds(50));
            String second = signedFolder(rig, path + "hd/", KEY) + "0.ts?v=1";
            assertEquals(403, status(rig.ask("GET", "files.example", first + "hd/0.ts?v=1")));
            assertThat(rig.ask("GET", "files.example", second)).contains("; hit");

            for (String purge :
                    List.of(
                            "{\"keys\":[\"http://files.example" + second + "\"]}",
                            "{\"prefix\":\"http://files.example" + first + "\"}")) {
                rig.send("POST", "/purge", purge);
                assertThat(rig.ask("GET", "files.example", second)).contains("; stored");
            }
        }
    }

    @Test
    void folderTokenIsRemovedFromTheReferrer() throws Exception {
        try (VirtualEdge rig = start("cache: off, signed-urls: " + KEY)) {
            String link = signedFolder(rig, "/film/", KEY);
            rig.ask("GET", "files.example", link + "0.ts", "Referer: http://files.example" + link);

            assertEquals(
                    "http://files.example/film/", origin.requests().getFirst().field("Referer"));
        }
    }

    @Test
    void folderTokenAllowsOnlyReadingItsFolder() throws Exception {
        try (VirtualEdge rig = startStreams()) {
            String link = signedFolder(rig, "/film/", KEY);
            String ofFile = signed("/film/", rig.now().getEpochSecond() + 50, KEY);
            for (String target :
                    List.of(
                            "/film/0.ts",
                            "/film/0.ts?" + link,
                            "/cache" + link + "0.ts",
                            link + "../0.ts",
                            link + "%2e%2e/%2e%2e/0.ts",
                            link + "..%2f0.ts",
                            link + ".%09./0.ts",
                            link + "..%5c0.ts",
                            link + "..;/0.ts",
                            link + "%252e%252e/0.ts",
                            link + "..%20/0.ts",
                            link + "staff/0.ts",
                            link + "extra/0.ts",
                            link.replace("/film/", "/") + "film/0.ts",
                            link.replace("/film/", "/film2/") + "0.ts",
                            link.replace("expires=", "expires=1") + "0.ts",
                            ofFile.replace("?", "") + "/0.ts",
                            signedFolder(rig, "/film/", "the-key-of-the-extras") + "0.ts")) {
                assertThat(status(rig.ask("GET", "files.example", target)))
                        .as(target)
                        .isIn(400, 403);
            }
            assertEquals(403, status(rig.ask("GET", "other.example", link + "0.ts")));
            assertEquals(403, status(rig.ask("DELETE", "files.example", link + "0.ts")));
            assertThat(origin.requests()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a%20b.ts, 200",
        "%252e%252e/a.ts, 403",
        "..%20/a.ts, 403",
        "%u002e%u002e/a.ts, 403"
    })
    void folderTokenDoesNotCoverDisguisedDotSegments(String rest, int expected) throws Exception {
        try (VirtualEdge rig = start("signed-urls: " + KEY)) {
            assertEquals(
                    expected,
                    status(
                            rig.ask(
                                    "GET",
                                    "files.example",
                                    signedFolder(rig, "/film/", KEY) + rest)));
        }
    }

    @Test
    void onlyAGenuineTokenIsRemovedFromThePathOfAPublicFile() throws Exception {
        try (VirtualEdge rig = startStreams()) {
            String genuine = signedFolder(rig, "/film/", KEY) + "poster.jpg";
            String foreign = signedFolder(rig, "/film/", "the-key-of-the-origin") + "poster.jpg";

            assertThat(rig.ask("GET", "files.example", genuine))
                    .endsWith("\n/film/poster.jpg for null");
            assertThat(rig.ask("GET", "files.example", foreign)).endsWith(foreign + " for null");
        }
    }

    @Test
    void folderTokenIsNoDisguiseForTheNodesOwnPaths() throws Exception {
        try (VirtualEdge rig = start("signed-urls: " + KEY)) {
            String target = signedFolder(rig, "/", "the-key-of-somebody-else") + "purge";

            assertEquals(403, rig.send("POST", target, "{\"keys\":[\"a\"]}").statusCode());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a.ts, /film/hd/b.ts?v=1#t=5, http://files.example{link}hd/b.ts?v=1#t=5",
        "a.ts, http://files.example/film/b.ts, http://files.example{link}b.ts",
        "a.ts, b.ts, http://files.example{link}b.ts",
        "old.ts, /unused, http://files.example{link}new.ts",
        "a.ts, ../film2/b.ts, http://files.example/film2/b.ts",
        "a.ts, http://other.example/film/b.ts, http://other.example/film/b.ts"
    })
    void redirectKeepsEachViewersTokenOnlyWithinTheFolder(
            String file, String location, String expected) throws Exception {
        trouble = response(301, FRESH + "Location: " + location + "\r\n", "");
        try (VirtualEdge rig = startStreams()) {
            for (String key : List.of(KEY, OLD_KEY, KEY)) {
                String link = signedFolder(rig, "/film/", key);
                assertThat(rig.ask("GET", "files.example", link + file))
                        .containsOnlyOnce("Location:")
                        .contains("Location: " + expected.replace("{link}", link) + "\r\n");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"report.pdf", "index.m3u8"})
    @Tag("long")
    void documentedCommandSignsALink(String file) throws Exception {
        String command =
                Files.readAllLines(Path.of("../docs/guides/recipes.md")).stream()
                        .filter(line -> line.contains("openssl dgst") && line.contains(file))
                        .findFirst()
                        .orElseThrow();
        try (VirtualEdge rig = start("signed-urls: " + KEY)) {
            String date = "date() { echo " + rig.now().getEpochSecond() + "; }; ";
            Process shell =
                    new ProcessBuilder("sh", "-c", date + "KEY=" + KEY + "; " + command).start();
            String link = new String(shell.getInputStream().readAllBytes(), UTF_8).strip();
            String target = link.substring("https://files.example".length());

            assertEquals(200, status(rig.ask("GET", "files.example", target)), link);
            rig.pass(Duration.ofHours(1));
            assertEquals(403, status(rig.ask("GET", "files.example", target)));
        }
    }

    // ---- purge-from.

    @ParameterizedTest
    @CsvSource({
        "'*', X-Url, 192.0.2.1, true",
        "'*.example', X-Cache-Tags, 192.0.2.1, true",
        "a.example, X-Ban-Host, 192.0.2.1, true",
        "'*', X-Url, 127.0.0.1, false"
    })
    void anAddressPurgesAllSitesOnlyIfEachPermitsIt(
            String hosts, String field, String ofOther, boolean stays) throws Exception {
        String sites =
                """
                sites:
                  - { hosts: '%s', origin: ORIGIN, purge-from: 127.0.0.1 }
                  - { hosts: other.test, origin: ORIGIN, purge-from: %s }
                """
                        .formatted(hosts, ofOther);
        try (VirtualEdge rig = VirtualEdge.start(folder, read(sites))) {
            rig.ask("GET", "a.example", "/p");
            rig.ask("GET", "other.test", "/p");
            assertEquals(200, status(rig.ask("BAN", "a.example:8080", "/", field + ": .*")));
            assertThat(rig.ask("GET", "a.example", "/p")).doesNotContain("; hit");
            assertEquals(stays, rig.ask("GET", "other.test", "/p").contains("; hit"));
        }
    }

    // ---- The file.

    @ParameterizedTest
    @ValueSource(strings = {"forward-auth: 'AUTH'", "signed-urls: " + KEY, "respond: 200"})
    void gatedRoutesAreNotPrefetchedAndHideTheirKeys(String keys) throws Exception {
        Routes.Listed listed =
                routes("cache: on", "{ pattern: /a, " + keys + " }").all().getFirst();
        Route route = listed.route();

        assertFalse(route.mayPrefetch());
        assertThat(listed.rule().describe(listed.rule().keys())).doesNotContain(KEY);
    }

    @Test
    void theDefaultSiteCannotHideTheRestrictionsOfAHost() {
        String text =
                "sites: [{ hosts: '*', origin: ORIGIN }]\n"
                    + "origins: [{ pattern: '**', host: a.example, origin: ORIGIN, allow: 10.0.0.1"
                    + " }]";

        String error =
                String.valueOf(assertThrows(ConfigException.class, () -> read(text)).getMessage());

        assertThat(error).contains("origins.yaml:2").contains("define the host as a site");
    }

    @Test
    void requiredSettingsMayComeFromAnotherRoute() throws Exception {
        Files.writeString(folder.resolve("down.html"), "down");
        try (VirtualEdge rig =
                start(
                        "intercept-errors: on, headers: { 3xx: { location: /b } }",
                        "{ pattern: /a, respond: 301, error-page: down.html }")) {
            assertThat(rig.ask("GET", "a", "/a")).contains("location: /b\r\n");
        }
    }

    @Test
    void authServiceSupportsTlsSettingsAndSockets() throws Exception {
        TestCertificates.in(folder).ofEdge();
        Routes routes =
                routes(
                        "forward-auth: 'unix:/run/sso.sock:/verify?a=b:c'",
                        "{ pattern: /a, forward-auth: { url: 'https://sso', origin-tls: { ca:"
                                + " ca.pem } } }");
        List<ForwardAuth> services = routes.all().getFirst().route().access().services();

        TlsSettings tls = services.getFirst().group().site().tls();
        assertEquals(1, tls.authorities().size());
        assertEquals(Set.of(tls), routes.tlsSettings());
        assertEquals("/run/sso.sock", services.getLast().address().socket());
        assertEquals("/verify?a=b:c", services.getLast().target());
    }

    @Test
    void supportsOriginlessSitesAndAuthServiceTls() throws Exception {
        assertThat(
                        read("sites: [{ hosts: a.example, respond: 204, forward-auth:"
                                        + " 'https://sso.example' }]")
                                .tlsSettings())
                .contains(TlsSettings.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "error-page: token|must be a file named *.html",
                "error-page: missing.html|no such file",
                "error-page: large.html|not be larger than 256KiB",
                "error-page: { 200: large.html }|must be an error status",
                "respond: ok|must be a status between 200 and 599",
                "respond: 200 $host|does not support variables",
                "respond: 204 text|a response with status 204, 205 or 304 cannot have a body",
                "respond: 204|\"origin\" has no effect when combined with \"respond\"",
                "routes: [{ path: /a, respond: 301 }]|301 requires a Location",
                "headers: { 302: { Location: /b } }, routes: [{ path: /a, respond: 307 }]|307"
                        + " requires a Location",
                "intercept-errors: on|no effect unless \"error-page\" is set",
                "forward-auth: { url: 'http://sso', origin-tls: { server-name: a } }|without an"
                        + " https://",
                "forward-auth: 'unix:sso.sock:/verify'|requires an absolute path",
                "max-upload: 100|the unit is missing",
                "max-upload: 1k, routes: [{ path: /a, max-upload: 2k }]|add \"lift: max-upload\"",
                "forward-auth: 'sso:9091'|must be a URL such as",
                "forward-auth: { copy-headers: X-User }|requires \"url\"",
                "forward-auth: { url: 'http://sso', copy-headers: Host }|cannot change this header",
                "forward-auth: { url: 'http://sso', copy-headers: 'X-*' }|a complete header name",
                "signed-urls: hunter2|at least 16 characters",
                "signed-urls:hunter2|unknown key",
                "basic-auth: { a: $2y$15$abcdefghijklmnopqrstuuxXat57odQN9KtJ7jv7/euSZcGr1VWPq"
                        + " }|cost of 4 to 14"
            })
    void badValuesAreRejected(String keys, String expected) throws Exception {
        Files.writeString(folder.resolve("token"), "secret");
        Files.write(folder.resolve("large.html"), new byte[(256 << 10) + 1]);

        String errors =
                String.valueOf(
                        assertThrows(
                                        ConfigException.class,
                                        () ->
                                                read(
                                                        "sites: [{ hosts: a.example, origin:"
                                                                + " ORIGIN, "
                                                                + keys
                                                                + " }]"))
                                .getMessage());

        assertThat(errors).contains("origins.yaml:1").contains(expected);
        assertThat(errors).doesNotContain("hunter2");
    }
}
