package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.NamedPattern;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests several sites behind one node, including the headers that their origins receive and the
 * isolation of their pages.
 */
class SitesTest {
    @TempDir Path folder;

    private static String ok(String body) {
        return "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body;
    }

    private static FakeOrigin site(String name) {
        return FakeOrigin.inMemory(FakeOrigin.always(ok(name)));
    }

    private static Rule route(String host, FakeOrigin origin) {
        return route(host, origin, true, List.of());
    }

    private static Rule route(
            String host, FakeOrigin origin, boolean preserveHost, List<AddressRange> purgeFrom) {
        Rule plain = Rules.of(Glob.of("**"), List.of(origin.address()));
        return plain.when(Conditions.ofHost(host))
                .with(RouteKey.PRESERVE_HOST, preserveHost)
                .with(RouteKey.PURGE_FROM, purgeFrom);
    }

    private static String body(String response) {
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }

    private static int status(String response) {
        return Integer.parseInt(response.substring(9, 12));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/cache/bank.example/login",
                "/cache/http://bank.example/login",
                "/cache/HTTP://bank.example/login",
                "/cache///bank.example/login",
            })
    void clientsOfOneSiteCannotSelectResponsesOfAnother(String target) throws Exception {
        try (FakeOrigin blog = site("blog");
                FakeOrigin bank = site("bank");
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(
                                        List.of(
                                                route("blog.example", blog),
                                                route("bank.example", bank))))) {
            assertThat(status(rig.ask("GET", "blog.example", target))).isGreaterThanOrEqualTo(400);
            assertEquals("bank", body(rig.ask("GET", "bank.example", "/login")));
            assertEquals("blog", body(rig.ask("GET", "blog.example", "/login")));
        }
    }

    @Test
    void routedHostOverridesBuiltInPaths() throws Exception {
        try (FakeOrigin blog = site("blog");
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder, new Routes(List.of(route("blog.example", blog))))) {
            for (String path : List.of("/admin/", "/ui/a.js", "/health")) {
                assertEquals("blog", body(rig.ask("GET", "blog.example:8080", path)));
                assertNotEquals("blog", body(rig.ask("GET", "localhost", path)));
            }
        }
    }

    @Test
    void theHostDoesNotSelectAnObjectUnderCache() throws Exception {
        try (FakeOrigin blog = site("blog");
                FakeOrigin common = site("common");
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(
                                        List.of(route("blog.example", blog), route("", common))))) {
            assertEquals("common", body(rig.ask("GET", "blog.example", "/cache/a.js")));
            assertEquals("common", body(rig.ask("GET", "bank.example", "/cache/a.js")));
            Conversation.Request asked = common.requests().getFirst();
            assertEquals(common.address().authority(), asked.field("Host"));
            assertNull(asked.field("X-Forwarded-Host"));
            assertEquals(1, common.requests().size());
        }
    }

    @Test
    void onlyTheEdgeSetsTheForwardedFields() throws Exception {
        try (FakeOrigin origin = site("shop");
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            String[] lies = {
                "Forwarded: for=192.0.2.1;proto=https",
                "X-Forwarded-For: 192.0.2.1",
                "X-Forwarded-Proto: https",
                "X-Forwarded-Host: evil.example",
                "X-Forwarded-Prefix: /evil",
                "X-Real-IP: 192.0.2.1",
                "X-Original-URL: /admin",
                "X-Rewrite-URL: /admin",
                "X-Sendfile-Type: X-Sendfile"
            };
            rig.ask("GET", "Shop.Example.:80", "/", lies);
            rig.ask("POST", "shop.example", "/", lies);
            for (Conversation.Request asked : origin.requests()) {
                assertEquals("shop.example", asked.field("Host"));
                assertEquals("shop.example", asked.field("X-Forwarded-Host"));
                assertEquals("http", asked.field("X-Forwarded-Proto"));
                assertEquals("127.0.0.1", asked.field("X-Forwarded-For"));
                assertNull(asked.field("Forwarded"));
                assertNull(asked.field("X-Forwarded-Prefix"));
                assertNull(asked.field("X-Real-IP"));
                assertNull(asked.field("X-Original-URL"));
                assertNull(asked.field("X-Rewrite-URL"));
                assertNull(asked.field("X-Sendfile-Type"));
            }
            assertEquals(2, origin.requests().size());
        }
    }

    @Test
    void aRouteCanSendTheOriginsOwnHost() throws Exception {
        try (FakeOrigin origin = site("mirror");
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder, new Routes(List.of(route("", origin, false, List.of()))))) {
            rig.ask("GET", "shop.example", "/");
            Conversation.Request asked = origin.requests().getFirst();
            assertEquals(origin.address().authority(), asked.field("Host"));
            assertEquals("shop.example", asked.field("X-Forwarded-Host"));
        }
    }

    /** nginx sends such a redirect when a directory is requested without a trailing slash. */
    @Test
    void rewritesRedirectsToTheOriginPort() throws Exception {
        AtomicInteger port = new AtomicInteger();
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) ->
                        with.send(
                                "HTTP/1.1 301 Moved\r\n"
                                        + "Cache-Control: max-age=600\r\n"
                                        + "Location: http://"
                                        + request.field("Host")
                                        + ":"
                                        + port
                                        + "/docs/\r\nContent-Length: 0\r\n\r\n"));
        List<AddressRange> here = List.of(AddressRange.parse("127.0.0.1"));
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(
                                        new HostMap<>(Map.of()),
                                        List.of(route("", origin)),
                                        here))) {
            port.set(origin.address().port());
            for (String method : List.of("GET", "GET", "POST")) {
                String redirect =
                        rig.ask(method, "shop.example", "/docs", "X-Forwarded-Proto: https");
                assertThat(redirect).contains("\r\nLocation: https://shop.example/docs/\r\n");
            }
            assertEquals(2, origin.requests().size());
        }
    }

    @Test
    void aTrustedProxySetsTheSchemeAndAddress() throws Exception {
        List<AddressRange> here = List.of(AddressRange.parse("127.0.0.1"));
        try (FakeOrigin origin = site("shop");
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(
                                        new HostMap<>(Map.of()),
                                        List.of(route("", origin)),
                                        here))) {
            String[] said = {"X-Forwarded-Proto: https", "X-Forwarded-For: 192.0.2.1"};
            rig.ask("GET", "shop.example", "/", said);
            rig.ask("GET", "shop.example", "/");
            Conversation.Request asked = origin.requests().getFirst();
            assertEquals("https", asked.field("X-Forwarded-Proto"));
            assertEquals("192.0.2.1, 127.0.0.1", asked.field("X-Forwarded-For"));
            assertEquals("http", origin.requests().getLast().field("X-Forwarded-Proto"));
            assertEquals(2, origin.requests().size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop.example:80", "SHOP.example", "shop.example.", "shop.example:"})
    void normalizesTheHost(String spelled) throws Exception {
        try (FakeOrigin origin = site("shop");
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.ask("GET", "shop.example", "/p");
            rig.ask("GET", spelled, "/p");
            assertEquals(1, origin.requests().size());
            String purge = "{\"keys\":[\"https://" + spelled + "/p\"]}";
            assertThat(rig.send("POST", "/purge", purge).body()).contains("\"found\":true");
            rig.ask("GET", "shop.example", "/p");
            assertEquals(2, origin.requests().size());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "PURGE, /a/b, false",
        "BAN, /a/b, false",
        "PURGE, /a/.*, false",
        "PURGE, /.*, false",
        "PURGE, /other, true"
    })
    void supportsPurgeAndBanMethods(String method, String target, boolean stays) throws Exception {
        List<AddressRange> here = List.of(AddressRange.parse("127.0.0.0/8"));
        try (FakeOrigin origin = site("blog");
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder, new Routes(List.of(route("", origin, true, here))))) {
            rig.ask("GET", "blog.example", "/a/b");
            rig.ask("GET", "other.example", "/a/b");
            assertEquals(200, status(rig.ask(method, "blog.example", target)));
            rig.ask("GET", "blog.example", "/a/b");
            rig.ask("GET", "other.example", "/a/b");
            assertEquals(stays ? 2 : 3, origin.requests().size());
        }
    }

    @Test
    void aRejectedPurgeMethodReachesNoSite() throws Exception {
        List<AddressRange> here = List.of(AddressRange.parse("127.0.0.1"));
        try (FakeOrigin origin = site("blog");
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(
                                        List.of(
                                                route("blog.example", origin, true, here),
                                                route("", origin))))) {
            assertEquals(405, status(rig.ask("PURGE", "shop.example", "/.*")));
            String proxied = "X-Forwarded-For: 192.0.2.1";
            assertEquals(405, status(rig.ask("PURGE", "blog.example", "/", proxied)));
            String tags = "X-Unknown-Tags: cat_1";
            assertEquals(501, status(rig.ask("PURGE", "blog.example", "/", tags)));
            assertEquals(501, status(rig.ask("FULLBAN", "blog.example", "/")));
            assertEquals(0, origin.requests().size());
        }
    }

    @Test
    void aRouteOfASiteCanTurnCachingOffForACookie() throws Exception {
        try (FakeOrigin origin = site("shop");
                VirtualEdge rig =
                        VirtualEdge.start(folder, new Routes(shop(origin), List.of(), List.of()))) {
            String cookie = "Cookie: theme=dark; session=1";
            assertEquals("shop", body(rig.ask("GET", "shop.example", "/p", cookie)));
            String passed = rig.ask("GET", "shop.example", "/p", cookie);
            assertThat(passed).contains("Cache-Status: NeuroCache; fwd=bypass");
            rig.ask("GET", "shop.example", "/p", "Cookie: _ga=1");
            rig.ask("GET", "shop.example", "/p", "Cookie: _ga=2");
            assertThat(rig.ask("GET", "shop.example", "/p")).contains("NeuroCache; hit");
            rig.ask("GET", "shop.example", "/p", cookie);
            // The origin gets three requests with a session and two without.
            assertEquals(5, origin.requests().size());
            assertEquals(404, status(rig.ask("GET", "other.example", "/p")));
        }
    }

    /** Plugins send purges to a node's address, or name only one of a site's hosts. */
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "a.example.com; /; X-Magento-Tags-Pattern: .*; 200; a b",
                "a.example.com:8080; /; X-Magento-Tags-Pattern: .*; 200; a b",
                "localhost:8080; /; X-Magento-Tags-Pattern: .*; 200; a b c",
                "a.example.com:8080; /p; Accept: */*; 200; a",
                "b.example.com:8080; /.*; Accept: */*; 200; b",
                "a.example.com; /; X-Url: .*; 200; a b",
                "a.example.com; /; X-Host: .*; 200; a b c",
                "a.example.com; /; X-Purge-Regex: /p|/q; 200; a b",
                "a.example.com; /; X-Purge-Method: regex; 200; a",
                "a.example.com; /; X-Purge-Method: default; 200; ''",
                "a.example.com; /.+; Accept: */*; 200; a",
                "a.example.com; /p; X-Purge-Key: secret; 200; a",
                "a.example.com; /p; X-Stage: live; 501; ''",
                "a.example.com; /p; X-Purge-Method: tags; 501; ''",
                "a.example.com; /p; ApiPlatform-Ban-Regex: x; 200; ''",
                "a.example.com; /p/?; X-Purge-Method: regex; 200; a",
                "a.example.com; /.+/feed; Accept: */*; 200; a",
                "a.example.com; /; X-Cache-Tags: (^|,)cat_(1|2)(,|$); 200; ''",
                "localhost:8080; /p; Accept: */*; 200; a b c"
            })
    void purgeMethodRemovesVisitorPagesButNotUploads(
            String host, String target, String field, int status, String purged) throws Exception {
        try (FakeOrigin origin = site("shop")) {
            List<Rule> rules = List.of(route("", origin));
            Site two = new Site(List.of("a.example.com", "b.example.com"), true, false, rules);
            Site other = new Site(List.of("c.example.com"), true, false, rules);
            HostMap<Site> sites =
                    new HostMap<>(
                            Map.of(
                                    "a.example.com",
                                    two,
                                    "b.example.com",
                                    two,
                                    "c.example.com",
                                    other));
            try (VirtualEdge rig =
                    VirtualEdge.start(folder, new Routes(sites, List.of(), List.of()))) {
                List<String> names = List.of("a", "b", "c");
                for (String name : names) {
                    rig.ask("GET", name + ".example.com", "/p");
                }
                rig.send("PUT", "/cache/upload", "kept");

                String token = "Authorization: Bearer " + EdgeRig.TOKEN;
                assertEquals(status, status(rig.ask("PURGE", host, target, field, token)));

                for (String name : names) {
                    String response = rig.ask("GET", name + ".example.com", "/p");
                    assertEquals(
                            purged.contains(name), !response.contains("NeuroCache; hit"), name);
                }
                assertEquals("kept", rig.get("/cache/upload").body());
            }
        }
    }

    private static HostMap<Site> shop(FakeOrigin origin) {
        Rule all = route("", origin);
        Rule forSessions =
                all.when(Conditions.of(NamedPattern.Place.COOKIE, "session"))
                        .with(RouteKey.CACHE, false);
        Site site = new Site(List.of("shop.example"), true, false, List.of(forSessions, all));
        return new HostMap<>(Map.of("shop.example", site));
    }

    @Test
    void browsersShareTheCompressedCopy() throws Exception {
        String compressed =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nVary: Accept-Encoding\r\n"
                        + "Content-Encoding: gzip\r\nContent-Length: 3\r\n\r\ngz!";
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) ->
                        with.send(
                                !"gzip".equals(request.field("Accept-Encoding"))
                                        ? ok("plain")
                                        : compressed));
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            for (String accepted :
                    List.of(
                            "gzip, deflate, br, zstd",
                            "gzip, deflate, br",
                            "br;q=1.0, gzip;q=0.8, *;q=0.1",
                            "GZIP,BR")) {
                String answer = rig.ask("GET", "a.example", "/", "Accept-Encoding: " + accepted);
                assertEquals("gz!", body(answer));
            }
            assertEquals(1, origin.requests().size());
            String none = "Accept-Encoding: identity, gzip;q=0";
            assertEquals("plain", body(rig.ask("GET", "a.example", "/", none)));
        }
    }
}
