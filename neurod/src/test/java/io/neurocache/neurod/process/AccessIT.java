package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply.PurgeCount;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.cluster.protocol.TokenList.Token;
import io.neurocache.edge.testing.Await;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends a request for every kind of path, from local and remote clients, with every token scope.
 */
@Order(5)
@Tag("long")
class AccessIT {
    private static final List<String> SCOPES = List.of("read", "purge", "admin");
    private static final Set<String> OPEN_TO_LOOPBACK =
            Set.of(
                    "GET /metrics",
                    "GET /metrics.json",
                    "GET /admin/prediction",
                    "PUT /cache/b",
                    "DELETE /cache/a",
                    "POST /purge",
                    "GET /purge/1");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir static Path folder;
    private static NeurodProcess node;
    private static TokenList tokens = new TokenList(List.of());

    @BeforeAll
    static void start() throws Exception {
        node = NeurodProcess.startAt(FreePorts.next(), folder.resolve("data"));
        for (String scope : SCOPES) {
            tokens = tokens.with(token(scope, scope));
        }
        replace(tokens);
    }

    private static Token token(String id, String scope) throws IOException {
        SharedSecret secret = SharedSecret.read(folder.resolve("data/secret"));
        return token(id, scope, TokenList.authorityOf(secret.authority().hash()));
    }

    private static Token token(String id, String scope, String authority) {
        String hash = HexFormat.of().formatHex(Sha256.of(secret(id)));
        return new Token(id, scope, hash, authority, 0, "for a test");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String secret(String id) {
        return "a-secret-for-" + id;
    }

    private static RaftClient client() throws IOException {
        return node.raftClient(Duration.ofSeconds(30));
    }

    /** Changes the tokens as neuroctl does: when the purge returns, all nodes use them. */
    private static void replace(TokenList changed) throws IOException {
        try (RaftClient client = client()) {
            client.put(TokenList.KEY, changed.stored());
            client.purge(EdgeRequest.Purge.Target.KEYS, List.of(TokenList.KEY), false);
        }
    }

    private static int status(String method, String path, boolean isRemote, String token)
            throws Exception {
        return status(method, path, isRemote, token, "{");
    }

    private static int status(
            String method, String path, boolean isRemote, String token, String body)
            throws Exception {
        boolean isRead = method.equals("GET") || method.equals("HEAD");
        HttpRequest.Builder request =
                HttpRequest.newBuilder(node.uri(path))
                        .method(
                                method,
                                isRead ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (isRemote) {
            request.header("X-Forwarded-For", "192.0.2.1");
        }
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + secret(token));
        }
        HttpResponse<InputStream> response =
                HTTP.send(request.build(), BodyHandlers.ofInputStream());
        response.body().close(); // /wire does not end
        return response.statusCode();
    }

    /** {@code needed} is the smallest scope that a remote client needs. */
    @ParameterizedTest
    @CsvSource({
        "GET, /cache/a, ''",
        "HEAD, /cache/a, ''",
        "GET, /health, ''",
        "GET, /health/live, ''",
        "GET, /health/ready, ''",
        "GET, /metrics, read",
        "GET, /metrics.json, read",
        "GET, /metrics/history, read",
        "GET, /wire, read",
        "GET, /wire/history, read",
        "GET, /admin/events, read",
        "GET, /admin/past, read",
        "GET, /admin/prediction, read",
        "GET, /ui/, read",
        "GET, /admin/origins, read",
        "GET, /admin/slab, read",
        "GET, /admin/top, read",
        "GET, /admin/objects, admin",
        "GET, /admin/stored, admin",
        "GET, /admin/traffic, read",
        "GET, /admin/counts, read",
        "GET, /admin/audit, read",
        "GET, /admin/checks, read",
        "GET, /admin/findings, read",
        "GET, /admin/sample, admin",
        "GET, /admin/object?key=a, read",
        "GET, /admin/purge?key=a, read",
        "GET, /admin/purge?prefix=a, read",
        "GET, /admin/purge?prefix=a%3Ftoken%3Db, purge",
        "GET, /admin/purge?prefix=a/ftp://user:p, purge",
        "GET, /admin/top?prefix=a%3Bsid%3Db, purge",
        "GET, /admin/config, admin",
        "GET, /admin/config/history, read",
        "GET, /admin/config/source, admin",
        "GET, /admin/explain?url=/a, read",
        "GET, /admin/host, read",
        "GET, /admin/logs, read",
        "GET, /admin/threads, read",
        "POST, /admin/reload, admin",
        "GET, /admin/cookies, read",
        "POST, /admin/cookies/clear, admin",
        "POST, /admin/invite, admin",
        "GET, /admin/invitations, admin",
        "POST, /admin/invitations/revoke, admin",
        "POST, /admin/join, admin",
        "POST, /admin/leave, admin",
        "GET, /admin/profile?seconds=1, read",
        "GET, /admin/session, read",
        "POST, /admin/session, read",
        "DELETE, /cache/a, purge",
        "POST, /purge, purge",
        "GET, /purge/1, purge",
        "POST, /admin/link, read",
        "PUT, /cache/b, admin",
        "PUT, /admin/config, admin",
        "POST, /admin/annotations, purge",
        "GET, /admin/sites, read",
        "GET, /admin/config?add=a.example&origin=http://a, admin",
        "GET, /admin/relay, read",
        "POST, /admin/raft, read"
    })
    void everyPathNeedsItsScope(String method, String path, String needed) throws Exception {
        for (String scope : List.of("", "read", "purge", "admin")) {
            boolean isAllowed =
                    needed.isEmpty()
                            || (!scope.isEmpty()
                                    && SCOPES.indexOf(scope) >= SCOPES.indexOf(needed));
            assertAllowed(
                    isAllowed
                            || (scope.isEmpty() && OPEN_TO_LOOPBACK.contains(method + " " + path)),
                    status(method, path, false, scope),
                    "here with " + scope);
            int status = status(method, path, true, scope);
            assertAllowed(isAllowed, status, "remote with " + scope);
            if (!isAllowed) {
                assertEquals(scope.isEmpty() ? 401 : 403, status);
            }
        }
    }

    private static void assertAllowed(boolean isAllowed, int status, String how) {
        assertEquals(isAllowed, status != 401 && status != 403, how + ": " + status);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    read  | "op":"status"
                    read  | "op":"get","key":"neurocache/config/nodes/1"
                    purge | "op":"purge","keys":["a"]
                    admin | "op":"get","key":"neurocache/tokens"
                    admin | "op":"get","key":"neurocache/config"
                    admin | "op":"scan","prefix":"neurocache/config/nodes/"
                    admin | "op":"put","key":"a","value":"1"
                    admin | "op":"del","key":"neurocache/config/nodes/1"
                    admin | "op":"readSnapshot","index":1,"offset":0
                    admin | "op":"removeMember","member":9
                    """)
    void everyForwardedRequestRequiresItsScope(String needed, String fields) throws Exception {
        for (String scope : SCOPES) {
            boolean isAllowed = SCOPES.indexOf(scope) >= SCOPES.indexOf(needed);
            assertEquals(
                    isAllowed ? 200 : 403,
                    status("POST", "/admin/raft", true, scope, "{\"id\":1," + fields + "}"),
                    scope);
        }
    }

    @Test
    void countDoesNotLeakKeyOrder() throws Exception {
        node.upload("/cache/guessed?token=m", new byte[1], 201);
        byte[] count = node.get("/admin/purge?prefix=guessed&after=z&timeout=60000").body();
        assertEquals(1, AdminJson.read(new String(count, UTF_8), PurgeCount.class).objects());

        node.upload("/cache/guessed?token=a&x", new byte[2], 201);
        byte[] first = node.get("/admin/purge?prefix=guessed&limit=1&timeout=60000").body();
        assertEquals(1, AdminJson.read(new String(first, UTF_8), PurgeCount.class).bytes());
    }

    @Test
    void forwardsOnlyToMembersWithoutAddingPrivileges() throws Exception {
        String status = "{\"id\":1,\"op\":\"status\"}";
        assertEquals(424, status("POST", "/admin/raft?to=127.0.0.1:22", true, "admin", status));
        assertEquals(424, status("GET", "/admin/relay?to=a:80&path=/health", true, "admin"));
        String edge;
        try (RaftClient client = client()) {
            edge = client.members().getFirst().edge();
        }
        String relay = "/admin/relay?to=" + edge + "&path=";
        Await.until(
                () ->
                        assertDoesNotThrow(() -> status("GET", relay + "/metrics", true, "read"))
                                == 200,
                node::log);
        for (String page :
                List.of(
                        "/cache/a",
                        "/metricsx",
                        "/admin/../a",
                        "/admin/relay",
                        "/admin/link",
                        "/admin/session")) {
            assertEquals(400, status("GET", relay + page, true, "admin"), page);
        }
        assertEquals(403, status("GET", relay + "/admin/config", true, "read"));
        assertEquals(403, status("POST", relay + "/admin/reload", true, "purge"));
        assertEquals(200, status("POST", relay + "/admin/reload", true, "admin"));

        String purge = "{\"keys\":[\"relayed\"]}";
        assertEquals(403, status("PUT", relay + "/cache/relayed", true, "purge", "first"));
        assertEquals(201, status("PUT", relay + "/cache/relayed", true, "admin", "first"));
        assertEquals(204, status("PUT", relay + "/cache/relayed", true, "admin", "second"));
        assertThat(node.get("/cache/relayed").body()).asString(UTF_8).isEqualTo("second");
        assertEquals(403, status("POST", relay + "/purge", true, "read", purge));
        assertEquals(200, status("POST", relay + "/purge", true, "purge", purge));
        assertEquals(424, status("GET", "/admin/relay?to=healthy&path=/health", true, "read"));
    }

    @Test
    void revokedTokenStopsImmediately() throws Exception {
        replace(tokens.with(token("extra", "read")));
        assertEquals(200, status("GET", "/metrics.json", true, "extra"));
        replace(tokens);
        assertEquals(401, status("GET", "/metrics.json", true, "extra"));
    }

    /** Anyone who knew a previous cluster secret could have added a token. */
    @ParameterizedTest
    @ValueSource(strings = {"0123456789abcdef0123456789abcdef", ""})
    void aTokenOfAnotherAuthorityIsNotValid(String authority) throws Exception {
        replace(tokens.with(token("planted", "admin", authority)));
        assertEquals(401, status("GET", "/metrics.json", true, "planted"));
    }

    @Test
    void neuroctlFindsTheTokenOnlyForItsOwner() throws Exception {
        String raft = "--endpoints=127.0.0.1:" + node.raftPort();
        Map<String, String> owner = Map.of("NEURO_TIMEOUT", "1m");
        Map<String, String> other =
                Map.of("NEURO_TIMEOUT", "1m", "XDG_STATE_HOME", folder.resolve("other").toString());

        assertThat(node.neuroctl(owner, 0, "get", "neurocache/tokens", raft)).contains("purge");
        assertThat(node.neuroctl(owner, 0, "ui", raft)).contains("/ui/#code=nc_");
        node.neuroctl(other, 0, "put", "alpha", "123", raft);
        node.neuroctl(other, 5, "get", "neurocache/tokens", raft);
    }
}
