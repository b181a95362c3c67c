package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.Addresses;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.AccessRules.RateLimit;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.KeyNormalizer;
import io.neurocache.edge.model.config.KeyNormalizer.Parameters;
import io.neurocache.edge.model.config.NamedPattern;
import io.neurocache.edge.model.config.Redirect;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.UrlChange;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.commons.codec.digest.Crypt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a route's rules affect clients and origins. */
class RouteOptionsTest {
    private static final KeyNormalizer IGNORING =
            new KeyNormalizer(List.of(Parameters.parse("utm_*")), true, "");

    @TempDir Path folder;

    /** Responds with the target of the request, so that tests see what selected a response. */
    private static FakeOrigin origin() {
        return FakeOrigin.inMemory(
                FakeOrigin.each((request, with) -> {
                    String body = request.field("Host") + request.target();
                    with.send(
                            "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: "
                                    + body.length()
                                    + "\r\n\r\n"
                                    + body);
                }));
    }

    private static Rule route(FakeOrigin origin, Conditions conditions, KeyNormalizer normalizer) {
        return route(origin)
                .when(conditions)
                .with(RouteKey.IGNORE_QUERY, normalizer.parameters())
                .with(RouteKey.SORT_QUERY, normalizer.sortsQuery())
                .with(RouteKey.SHARE_HOSTS, normalizer.host());
    }

    private static String body(String response) {
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }

    @Test
    void stripsIgnoredParametersFromKeysAndSharedRequests() throws Exception {
        try (FakeOrigin origin = origin();
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(List.of(route(origin, Conditions.NONE, IGNORING))))) {
            assertEquals("a/p?y=2&utm_id=1&x=1", body(rig.ask("GET", "a", "/p?y=2&utm_id=1&x=1")));
            assertEquals(
                    "a/p?x=1&y=2", body(rig.ask("GET", "a", "/p?y=2&utm_source=<script>&x=1")));
            assertEquals("a/p?x=1&y=2", body(rig.ask("GET", "a", "/p?x=1&utm_source=mail&y=2")));
            assertEquals(2, origin.requests().size());
            assertEquals("a/p?utm_id=1&b&a", body(rig.ask("POST", "a", "/p?utm_id=1&b&a")));
        }
    }

    @Test
    void purgeMatchesEquivalentUrls() throws Exception {
        try (FakeOrigin origin = origin();
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(List.of(route(origin, Conditions.NONE, IGNORING))))) {
            rig.ask("GET", "a", "/p?a=1");
            String purge = "{\"keys\":[\"https://a/p?utm_source=x&a=1\"]}";
            assertThat(rig.send("POST", "/purge", purge).body()).contains("\"found\":true");
            rig.ask("GET", "a", "/p?a=1");
            assertEquals(2, origin.requests().size());
            rig.ask("POST", "a", "/p?utm_source=y&a=1");
            rig.ask("GET", "a", "/p?a=1");
            assertEquals(4, origin.requests().size());
        }
    }

    @Test
    void hostsOfASiteMayShareTheirPages() throws Exception {
        KeyNormalizer shared = new KeyNormalizer(List.of(), false, "a.example");
        try (FakeOrigin origin = origin()) {
            Site site =
                    new Site(
                            List.of("a.example", "www.a.example"),
                            true,
                            false,
                            List.of(route(origin, Conditions.NONE, shared)));
            Routes routes =
                    new Routes(
                            new HostMap<>(Map.of("a.example", site, "www.a.example", site)),
                            List.of(),
                            List.of());
            try (VirtualEdge rig = VirtualEdge.start(folder, routes)) {
                assertEquals("www.a.example/p", body(rig.ask("GET", "www.a.example", "/p")));
                assertEquals("a.example/p", body(rig.ask("GET", "www.a.example", "/p")));
                assertEquals("a.example/p", body(rig.ask("GET", "a.example", "/p")));
                assertEquals(2, origin.requests().size());
                assertEquals("www.a.example/p", body(rig.ask("POST", "www.a.example", "/p")));
                rig.ask("GET", "a.example", "/p");
                assertEquals(4, origin.requests().size());
                String purge = "{\"prefix\":\"https://www.a.example/\"}";
                assertEquals(200, rig.send("POST", "/purge", purge).statusCode());
                rig.ask("GET", "a.example", "/p");
                assertEquals(5, origin.requests().size());
            }
        }
    }

    @Test
    void conditionalRoutesAreCachedSeparately() throws Exception {
        Conditions beta = Conditions.of(NamedPattern.Place.COOKIE, "beta");
        try (FakeOrigin origin = origin();
                FakeOrigin next =
                        FakeOrigin.inMemory(
                                FakeOrigin.always(
                                        "HTTP/1.1 200 OK\r\nCache-Control: public, max-age=600\r\n"
                                                + "Content-Length: 4\r\n\r\nnext"));
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(
                                        List.of(
                                                route(next, beta, KeyNormalizer.NONE)
                                                        .with(
                                                                RouteKey.SHARING,
                                                                StorePolicy.Sharing.AS_STATED),
                                                route(
                                                        origin,
                                                        Conditions.NONE,
                                                        KeyNormalizer.NONE))))) {
            for (int i = 0; i < 2; i++) {
                assertEquals("next", body(rig.ask("GET", "a", "/p", "Cookie: beta=1")));
                assertEquals("a/p", body(rig.ask("GET", "a", "/p")));
            }
            assertEquals(1, origin.requests().size());
            assertEquals(1, next.requests().size());
            assertEquals("/p", next.requests().getFirst().target());
            rig.send("POST", "/purge", "{\"keys\":[\"https://a/p\"]}");
            rig.ask("GET", "a", "/p", "Cookie: beta=1");
            rig.ask("GET", "a", "/p");
            assertEquals(2, origin.requests().size());
            assertEquals(2, next.requests().size());
        }
    }

    private static Rule route(FakeOrigin origin) {
        return Rules.of(Glob.of("**"), List.of(origin.address()));
    }

    private static int status(String response) {
        return Integer.parseInt(response.substring(9, 12));
    }

    @Test
    void setsAndRemovesResponseHeaders() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    if (request.target().equals("/gone")) {
                        throw new IOException("no response");
                    }
                    with.send(
                            "HTTP/1.1 200 OK\r\nserver: nginx\r\nCache-Control: max-age=60\r\n"
                                    + "X-Powered-By: PHP\r\nETag: \"1\"\r\nX-Server: a\r\n"
                                    + "Content-Length: 2\r\n\r\nhi");
                });
        Map<String, String> changes =
                Map.of("Server", "", "X-Powered-By", "", "Cache-Control", "no-cache");
        try (FakeOrigin origin = FakeOrigin.inMemory(script)) {
            Rule route = route(origin).with(RouteKey.HEADERS, Rules.fields(changes));
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(route)))) {
                List<String> responses =
                        List.of(
                                rig.ask("GET", "a", "/p"),
                                rig.ask("GET", "a", "/p"),
                                rig.ask("GET", "a", "/p", "If-None-Match: \"1\""),
                                rig.ask("POST", "a", "/p"),
                                rig.ask("GET", "a", "/gone"));
                for (String response : responses) {
                    assertThat(response).contains("Cache-Control: no-cache\r\n");
                    assertThat(response).doesNotContain("max-age");
                    assertThat(response.toLowerCase(Locale.ROOT))
                            .as(response)
                            .doesNotContain("\r\nserver");
                    assertThat(response).doesNotContain("PHP");
                }
                assertThat(responses.get(1)).contains("NeuroCache; hit");
                assertThat(responses.get(1)).contains("X-Server: a\r\n");
                assertEquals(
                        List.of(200, 200, 304, 200, 502),
                        responses.stream().map(RouteOptionsTest::status).toList());
            }
        }
    }

    @Test
    void clientsSharePagesThatVaryByARemovedHeader() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.always(
                        "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nVary: Cookie\r\n"
                                + "Content-Length: 0\r\n\r\n");
        Map<String, String> changes = Map.of("Cookie", "", "Authorization", "Basic b3JpZ2lu");
        try (FakeOrigin origin = FakeOrigin.inMemory(script)) {
            Rule route = route(origin).with(RouteKey.REQUEST_HEADERS, Rules.fields(changes));
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(route)))) {
                rig.ask("GET", "a", "/p", "Cookie: _ga=1", "Authorization: Basic eA==");
                rig.ask("GET", "a", "/p", "Cookie: _ga=2");
                assertEquals(1, origin.requests().size());
                assertNull(origin.requests().getFirst().field("Cookie"));
                assertEquals("Basic b3JpZ2lu", origin.requests().getFirst().field("Authorization"));
            }
        }
    }

    @Test
    void sharedRequestDropsLookalikesOfRouteHeaders() throws Exception {
        try (FakeOrigin origin = origin()) {
            Rule route =
                    route(origin)
                            .with(RouteKey.REQUEST_HEADERS, Rules.fields(Map.of("X_Tenant", "a")));
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(route)))) {
                rig.ask("GET", "a", "/p", "X-Tenant: b");
                assertEquals("a", origin.requests().getFirst().field("X_Tenant"));
                assertNull(origin.requests().getFirst().field("X-Tenant"));
            }
        }
    }

    /** To CGI, WSGI and PHP, {@code X_User} is the same field as {@code X-User}. */
    @ParameterizedTest
    @CsvSource({"X-User, api_key, GET POST", "X-Plan, page_size, POST"})
    void clientCannotSpoofEdgeHeadersWithLookalikes(
            String header, String other, String unsharedMethods) throws Exception {
        Map<String, String> changes = Map.of(header, "edge");
        String[] sent = {
            header.replace('-', '_') + ": eve",
            "X_Real_IP: 1.2.3.4",
            "x.forwarded.proto: ftp",
            "Transfer_Encoding: chunked",
            other + ": 1"
        };
        try (FakeOrigin origin = origin()) {
            Rule route = route(origin).with(RouteKey.REQUEST_HEADERS, Rules.fields(changes));
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(route)))) {
                rig.ask("POST", "a", "/p", sent);
                rig.ask("GET", "a", "/p", sent);
            }
            for (Conversation.Request request : origin.requests()) {
                for (String line : sent) {
                    String name = line.substring(0, line.indexOf(':'));
                    // The header is forwarded only if the response will not be shared.
                    boolean isForwarded =
                            name.equals(other) && unsharedMethods.contains(request.method());
                    assertEquals(isForwarded ? "1" : null, request.field(name), name);
                }
                assertEquals("edge", request.field(header));
            }
            assertEquals(2, origin.requests().size());
        }
    }

    @Test
    void aRewrittenPageKeepsItsPublicKey() throws Exception {
        try (FakeOrigin origin = origin()) {
            Glob path = Glob.of("api/**");
            Rule route =
                    Rules.of(path, List.of(origin.address()))
                            .with(RouteKey.REWRITE, UrlChange.of(path, "/v2/**"));
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(route)))) {
                assertEquals("a/v2/x/y?z=1", body(rig.ask("GET", "a", "/api/x/y?z=1")));
                assertEquals("a/v2/x", body(rig.ask("POST", "a", "/api/x")));
                rig.send("POST", "/purge", "{\"keys\":[\"https://a/api/x/y?z=1\"]}");
                rig.ask("GET", "a", "/api/x/y?z=1");
                assertEquals(3, origin.requests().size());
            }
        }
    }

    @Test
    void redirectsReachNoOrigin() throws Exception {
        try (FakeOrigin origin = origin()) {
            Redirect redirect = new Redirect(301, UrlChange.of(Glob.of("old/**"), "/**"));
            Rule route =
                    new Rule(Glob.of("old/**"), Conditions.NONE, Rule.Source.NONE)
                            .with(RouteKey.REDIRECT, redirect);
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(route)))) {
                String response = rig.ask("GET", "a", "/old/x?y=1");
                assertEquals(301, status(response));
                assertThat(response).contains("Location: http://a/x?y=1\r\n");
                // Browsers would interpret //evil.example as another host.
                String evil = rig.ask("GET", "a", "/old//evil.example");
                assertThat(evil).contains("Location: http://a//evil.example\r\n");
                String peer = "NeuroCache-Peer: member=2, ordered=0, origins=1";
                assertEquals(301, status(rig.ask("GET", "a", "/old/x", peer)));
                assertEquals(301, status(rig.ask("GET", "a", "/cache/old/x")));
                assertEquals(0, origin.requests().size());
            }
        }
    }

    @Test
    void restrictsARouteByAddress() throws Exception {
        List<Addresses> here = List.of(AddressRange.parse("127.0.0.0/8"));
        List<Addresses> others = List.of(AddressRange.parse("10.0.0.0/8"));
        for (UnaryOperator<Rule> access :
                List.<UnaryOperator<Rule>>of(
                        rule -> rule.with(RouteKey.ALLOW, others),
                        rule -> rule.with(RouteKey.ALLOW, here).with(RouteKey.DENY, here))) {
            try (FakeOrigin origin = origin();
                    VirtualEdge rig =
                            VirtualEdge.start(
                                    Files.createTempDirectory(folder, "edge"),
                                    new Routes(List.of(access.apply(route(origin)))))) {
                String peer = "NeuroCache-Peer: member=2, ordered=0, origins=1";
                assertEquals(403, status(rig.ask("GET", "a", "/p")));
                assertEquals(403, status(rig.ask("GET", "a", "/p", peer)));
                assertEquals(403, status(rig.ask("GET", "a", "/cache/p")));
                assertEquals(403, status(rig.ask("POST", "a", "/p")));
                assertEquals(0, origin.requests().size());
            }
        }
    }

    /** The origin may decode and resolve the path, so all spellings are the same page. */
    @ParameterizedTest
    @CsvSource({
        "/private/, 403",
        "/%70rivate/, 403",
        "//private/, 403",
        "/./private/, 403",
        "/img/../private/, 403",
        "/img/%2e%2e/private/, 403",
        "/private%2fx, 403",
        "/img/..%2fadmin/, 400",
        "/img/..;/private/, 400",
        "/PRIVATE/a, 403",
        "/;/private;a/b, 403",
        "/cache/Private/a, 403",
        "/img/a, 200"
    })
    void rulesMatchEquivalentPaths(String target, int expected) throws Exception {
        List<Addresses> others = List.of(AddressRange.parse("10.0.0.0/8"));
        try (FakeOrigin origin = origin()) {
            Rule images = Rules.of(Glob.of("img/**"), List.of(origin.address()));
            Rule restricted =
                    Rules.of(Glob.of("private/**"), List.of(origin.address()))
                            .with(RouteKey.ALLOW, others);
            try (VirtualEdge rig =
                    VirtualEdge.start(
                            folder, new Routes(List.of(images, restricted, route(origin))))) {
                assertEquals(expected, status(rig.ask("GET", "a", target)));
            }
        }
    }

    @Test
    void usersWithAPasswordShareCachedPages() throws Exception {
        String hash = Crypt.crypt("open: sésame", "$6$rounds=1000$salt");
        UnaryOperator<Rule> access = rule -> rule.with(RouteKey.BASIC_AUTH, Map.of("ali", hash));
        try (FakeOrigin origin = origin();
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder, new Routes(List.of(access.apply(route(origin)))))) {
            String right = basic("ali:open: sésame");
            assertEquals("a/p", body(rig.ask("GET", "a", "/p", right)));
            assertThat(rig.ask("GET", "a", "/p", right)).contains("NeuroCache; hit");
            assertNull(origin.requests().getFirst().field("Authorization"));
            for (String wrong :
                    List.of(
                            basic("ali:open sesame"),
                            basic("eve:open: sésame"),
                            basic("ali"),
                            "Authorization: Basic ***",
                            "Authorization: Bearer x",
                            "X-No: credentials")) {
                String response = rig.ask("GET", "a", "/p", wrong);
                assertEquals(401, status(response), wrong);
                assertThat(response).contains("WWW-Authenticate: Basic realm=");
            }
            assertEquals(401, status(rig.ask("GET", "a", "/cache/p")));
            assertEquals(1, origin.requests().size());
        }
    }

    @Test
    void enforcesPasswordsAndLimitsOfAllRules() throws Exception {
        String hash = Crypt.crypt("word", "$6$rounds=1000$salt");
        Duration hour = Duration.ofHours(1);
        Rule admin =
                new Rule(Glob.of("private/**"), Conditions.NONE, Rule.Source.NONE)
                        .with(RouteKey.BASIC_AUTH, Map.of("ali", hash, "cem", hash))
                        .with(RouteKey.RATE_LIMIT, new RateLimit(100, hour, 1));
        try (FakeOrigin origin = origin()) {
            Rule site =
                    route(origin)
                            .with(RouteKey.BASIC_AUTH, Map.of("ali", hash, "bo", hash))
                            .with(RouteKey.RATE_LIMIT, new RateLimit(4, hour, 2));
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(admin, site)))) {
                assertEquals(200, status(rig.ask("GET", "a", "/p", basic("bo:word"))));
                assertEquals(401, status(rig.ask("GET", "a", "/private/p", basic("bo:word"))));
                assertEquals(401, status(rig.ask("GET", "a", "/private/p", basic("cem:word"))));
                assertEquals(200, status(rig.ask("GET", "a", "/private/p", basic("ali:word"))));
                assertEquals(429, status(rig.ask("GET", "a", "/private/p", basic("ali:word"))));
            }
        }
    }

    private static String basic(String credentials) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void rateLimitsAClient() throws Exception {
        RateLimit limit = new RateLimit(2, Duration.ofHours(1), 1);
        UnaryOperator<Rule> access = rule -> rule.with(RouteKey.RATE_LIMIT, limit);
        try (FakeOrigin origin = origin();
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder, new Routes(List.of(access.apply(route(origin)))))) {
            assertEquals(200, status(rig.ask("GET", "a", "/p")));
            assertEquals(200, status(rig.ask("GET", "a", "/p")));
            String response = rig.ask("GET", "a", "/p");
            assertEquals(429, status(response));
            assertThat(response).contains("Retry-After: 1");
            long routeHash = rig.edge().routes().all().getFirst().route().identity();
            String forged = "NeuroCache-Peer: member=2, ordered=0, origins=" + routeHash;
            for (String key : List.of("", ", key=::", ", key=:a2V5:")) {
                String rejected = rig.ask("GET", "a", "/p", forged + key);
                assertEquals(429, status(rejected), key);
                assertThat(rejected).doesNotContain("NeuroCache-Peer");
            }
            assertEquals(200, status(rig.ask("GET", "a", "/p", rig.expectPeer(routeHash))));
        }
    }

    /**
     * A peer's request lacks the cookies that its route removes, so it can match a different route.
     */
    @Test
    void aRouteThatDoesNotCacheForwardsNothingForAPeer() throws Exception {
        try (FakeOrigin origin = origin();
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(List.of(route(origin).with(RouteKey.CACHE, false))))) {
            long own = rig.edge().routes().all().getFirst().route().identity();
            for (long identity : List.of(own, own + 1)) {
                assertEquals(404, status(rig.ask("GET", "a", "/p", rig.expectPeer(identity))));
            }
            assertEquals(List.of(), origin.requests());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "BAN; X-Magento-Tags-Pattern: ((^|,)cat_p_1(,|$))|((^|,)cms_b(,|$)); true",
                "BAN; X-Magento-Tags-Pattern: .*; true",
                "BAN; Cache-Tags: node:2|cat_p_1; true",
                "BAN; X-Cache-Tags: (^|,)(a\\-b|cat_p_1)(,|$); true",
                "PURGE; xkey-softpurge: x cat_p_1; true",
                "PURGEKEYS; xkey-purge: cat(3); true",
                "BAN; X-Cache-Tags-Pattern: other|cat_p_1; true",
                "BAN; X-Magento-Tags-Pattern: ((^|,)cat_p(,|$)); false",
            })
    void applicationsPurgeByTheTagsOfTheirPages(String method, String field, boolean purges)
            throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.always(
                        "HTTP/1.1 200 OK\r\n"
                                + "Cache-Control: max-age=60\r\n"
                                + "X-Magento-Tags: cat_p_1,cat_p_2,cat(3)\r\n"
                                + "Content-Length: 0\r\n\r\n");
        try (FakeOrigin origin = FakeOrigin.inMemory(script)) {
            Rule plain = Rules.of(Glob.of("**"), List.of(origin.address()));
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(plain)))) {
                rig.ask("GET", "a", "/p");
                String token = "Authorization: Bearer a-token-for-the-tests-0123";
                String response = rig.ask(method, "a", "/", field, token);
                assertEquals(200, status(response), response);
                assertThat(response).contains(field.endsWith(".*") ? "all sites" : "tags: ");
                rig.ask("GET", "a", "/p");
                assertEquals(purges ? 2 : 1, origin.requests().size());
            }
        }
    }
}
