package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.FetchCost;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.advice.Audits;
import io.neurocache.neurod.advice.Diagnosis;
import io.neurocache.neurod.advice.Lines;
import io.neurocache.neurod.advice.ObservationPrinter;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.TestOrigins;
import io.neurocache.predict.warm.Forecast;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Produces the reasons with a real origin, and checks what {@code explain} says. */
class ExplainTest {

    private static final Pattern CODE = Pattern.compile("\"code\":\"([^\"]+)\"");

    private static final String FRESH = "Cache-Control: max-age=60";
    private static final String OLD = "Last-Modified: Mon, 05 Jan 2015 10:00:00 GMT";

    @TempDir Path folder;

    /**
     * A response and its explanation.
     *
     * @param code the reason code, which is also the last segment of the path
     * @param request fields of the request
     * @param response the status and fields of the response
     * @param suggestion the suggested line; empty for none
     */
    private record Case(
            String code, String field, List<String> request, String response, String suggestion) {
        static Case of(String code, String field, String response, String suggestion) {
            return new Case(code, field, List.of(), response, suggestion);
        }

        String path() {
            return switch (code) {
                case "cache-off" -> "/off/page";
                case "route-ttl" -> "/ttl/page";
                case "token" -> "/reset?token=abc";
                case "redirect" -> "/old/page";
                case "query" -> "/query?page=2&utm_source=mail&fbclid=1";
                default -> "/" + code;
            };
        }
    }

    private static final List<Case> CASES =
            List.of(
                    Case.of("cache-off", "", "200\r\n" + FRESH, ""),
                    Case.of(
                            "partial-content",
                            "Content-Range",
                            "206\r\nContent-Range: bytes 0-1/9",
                            ""),
                    Case.of("answers-one-request", "", "412", ""),
                    new Case(
                            "request-no-store",
                            "Cache-Control",
                            List.of("Cache-Control", "no-store"),
                            "200\r\n" + FRESH,
                            ""),
                    Case.of(
                            "no-store",
                            "Cache-Control",
                            "200\r\nCache-Control: no-store",
                            "CDN-" + FRESH),
                    Case.of(
                            "status-not-understood",
                            "Cache-Control",
                            "299\r\nCache-Control: must-understand, max-age=9",
                            ""),
                    Case.of(
                            "private",
                            "Cache-Control",
                            "200\r\nCache-Control: private",
                            "CDN-" + FRESH),
                    new Case(
                            "authorization",
                            "Authorization",
                            List.of("Authorization", "Basic YTpi"),
                            "200\r\n" + FRESH,
                            ""),
                    new Case(
                            "signed-in",
                            "x-api-key",
                            List.of("X-Api-Key", "secret"),
                            "200\r\n" + FRESH,
                            ""),
                    Case.of("first-visit", "", "200\r\n" + OLD, ""),
                    Case.of("token", "", "200\r\n" + OLD, "CDN-" + FRESH),
                    new Case(
                            "selector",
                            "HX-Request",
                            List.of("HX-Request", "true"),
                            "200\r\n" + FRESH,
                            "Vary: HX-Request"),
                    Case.of(
                            "stream",
                            "Content-Type",
                            "200\r\nContent-Type: text/event-stream\r\n" + FRESH,
                            ""),
                    Case.of("vary", "Vary", "200\r\nVary: *\r\n" + FRESH, ""),
                    Case.of(
                            "degraded",
                            "X-Ghost-Degraded-Render",
                            "200\r\nX-Ghost-Degraded-Render: 1\r\n" + FRESH,
                            ""),
                    Case.of("status", "", "302\r\nLocation: /", ""),
                    Case.of(
                            "set-cookie",
                            "Set-Cookie",
                            "200\r\nSet-Cookie: session=secret\r\n" + FRESH,
                            ""),
                    Case.of("no-freshness-no-validator", "", "200", "CDN-" + FRESH),
                    Case.of(
                            "tags",
                            "",
                            "200\r\nCache-Tag: " + "x".repeat(257) + "\r\n" + FRESH,
                            ""),
                    Case.of(
                            "too-large",
                            "Content-Length",
                            "200\r\n" + FRESH,
                            "--limit max-body=1MiB"),
                    Case.of("max-age", "Cache-Control", "200\r\n" + FRESH, ""),
                    Case.of("expired-on-arrival", "Age", "200\r\nAge: 999999\r\n" + FRESH, ""),
                    Case.of(
                            "expires",
                            "Expires",
                            "200\r\nExpires: Fri, 01 Jan 2100 00:00:00 GMT",
                            ""),
                    Case.of("route-ttl", "", "200", ""),
                    Case.of("error-ttl", "", "404", "error-ttl: 10s"),
                    Case.of("estimated", "Last-Modified", "200\r\n" + OLD, "CDN-" + FRESH),
                    Case.of(
                            "no-cache",
                            "Cache-Control",
                            "200\r\nCache-Control: no-cache\r\nETag: \"1\"",
                            "CDN-" + FRESH),
                    Case.of("no-lifetime", "", "200\r\nETag: \"1\"", "CDN-" + FRESH),
                    Case.of("query", "", "200\r\n" + FRESH, "ignore-query: [fbclid, utm_*]"),
                    new Case("bypassed", "", List.of("X-Device", "secret"), "200\r\n" + FRESH, ""),
                    Case.of("respond", "", "200", ""),
                    Case.of("forward-auth", "", "200", ""),
                    Case.of("redirect", "", "200", ""));

    private static void answer(Conversation.Request request, Conversation with) throws IOException {
        String response = "200\r\n" + FRESH;
        for (Case each : CASES) {
            if (each.path().equals(request.target())) {
                response = each.response();
            }
        }
        String body = request.target().equals("/too-large") ? "x".repeat(200_000) : "hello";
        with.send(
                "HTTP/1.1 "
                        + response.replaceFirst("^(\\d+)", "$1 Status")
                        + "\r\nContent-Length: "
                        + body.length()
                        + "\r\n\r\n"
                        + body);
    }

    private Origins origins(String text) throws Exception {
        return TestOrigins.read(Files.writeString(folder.resolve("origins.yaml"), text));
    }

    private Origins origins(FakeOrigin origin) throws Exception {
        return origins(
                """
                origins:
                  - { pattern: "off/**", origin: ADDRESS, cache: off }
                  - { pattern: "ttl/**", origin: ADDRESS, default-ttl: 10m }
                  - { pattern: "old/**", redirect: "https://example.com/new" }
                  - { pattern: authorization, sharing: as-stated }
                  - { pattern: error-ttl, error-ttl: 1s }
                  - { pattern: respond, respond: 204 }
                  - { pattern: bypassed, request-headers: { X-Kind: $http_x_device } }
                  - { pattern: keyed, key-headers: X-Device, key-cookies: lang }
                  - { pattern: forward-auth, forward-auth: { url: ADDRESS, copy-headers: X-User } }
                  - { pattern: "**", origin: ADDRESS }
                """
                        .replace("ADDRESS", "\"" + origin.address() + "\""));
    }

    private VirtualEdge start(Origins origins) throws IOException {
        return VirtualEdge.start(
                folder,
                origins.routes(),
                new Limits(Map.of(Limit.MAX_BODY, 100_000L)),
                EdgeRig.SLAB_BYTES);
    }

    private static String explain(VirtualEdge rig, Origins origins, String url) {
        String host = "127.0.0.1:" + rig.port();
        RequestHead question = new RequestHead("GET", "http", host, "/admin/explain", Fields.EMPTY);
        Set<Integer> edges = Set.of(1, 2);
        Explanation explanation =
                explanation(
                        rig.edge().explain(url, question),
                        origins.file(),
                        1,
                        edges,
                        Set.of(2),
                        rig.now().toEpochMilli(),
                        null);
        assertThat(explanation.text()).contains(explanation.diagnosis().title());
        return AdminJson.write(explanation.json());
    }

    private static Explanation explanation(
            UrlReport report,
            String file,
            int node,
            Set<Integer> edges,
            Set<Integer> holders,
            long now,
            @Nullable ExplainedForecast forecast) {
        Diagnosis diagnosis = Diagnosis.of(report, List.of(), now);
        return new Explanation(report, diagnosis, file, node, edges, holders, now, forecast);
    }

    private static String code(String json) {
        Matcher code = CODE.matcher(json);
        assertTrue(code.find(), json);
        return code.group(1);
    }

    private static String line(String json) {
        int start = json.indexOf("\"line\":\"") + 8;
        return json.substring(start, json.indexOf("\",\"in\":", start)).replace("\\\"", "\"");
    }

    @ParameterizedTest
    @CsvSource({
        "/no-lifetime",
        "/no-cache",
        "/estimated",
        "/no-freshness-no-validator",
        "/private"
    })
    @Tag("long")
    void theSuggestedHeaderDoesNotExposeASignedInVisitorsPage(String path) throws Exception {
        AtomicReference<String> header = new AtomicReference<>("");
        try (FakeOrigin origin =
                FakeOrigin.inMemory(
                        FakeOrigin.each((request, with) -> {
                            if (request.target().equals(path)) {
                                answer(request, with);
                            } else {
                                with.send(
                                        "HTTP/1.1 200 OK\r\n"
                                                + header.get()
                                                + "\r\nContent-Length: 0\r\n\r\n");
                            }
                        }))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get(path);
                rig.get(path);
                header.set(line(explain(rig, origins, path)));

                rig.get("/changed", "Authorization", "Bearer alice");
                String signedIn = explain(rig, origins, "/changed");
                assertThat(code(signedIn)).isEqualTo("signed-in");
                assertThat(signedIn).doesNotContain("public");

                rig.get("/changed");
                assertThat(code(explain(rig, origins, "/changed"))).isEqualTo("max-age");
            }
        }
    }

    @Test
    void namesTheCookieThatKeepsVisitorsFromAGoodCopy() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/page", "Cookie", "_ga=1; banner=secret");
                assertThat(explain(rig, origins, "/page"))
                        .contains("the cookie banner.", "pass-cookies")
                        .doesNotContain("secret");

                rig.get("/page");
                assertThat(explain(rig, origins, "/page"))
                        .contains("Served from cache", "the cookie banner,");

                rig.get("/page", "Cookie", "banner=secret");
                String json = explain(rig, origins, "/page");
                assertThat(code(json)).isEqualTo("not-served");
                assertThat(json).contains("banner, which affected 2 of the last 3", "pass-cookies");

                rig.edge().addHits("http://127.0.0.1:" + rig.port() + "/page", 10);
                assertThat(explain(rig, origins, "/page"))
                        .contains("No change is needed")
                        .doesNotContain("banner");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "Surrogate-Control: max-age=600, Surrogate-Control, ''",
        "Surrogate-Control: no-store, Surrogate-Control, Surrogate-Control: max-age=60",
        "CDN-Cache-Control: private, CDN-Cache-Control, CDN-Cache-Control: max-age=60",
        "Vary: CF-IPCountry, Cache-Control, key-headers: [CF-IPCountry]"
    })
    void explainsHeadersThatAreMeantForCdns(String header, String deciding, String suggestion)
            throws Exception {
        String response =
                FakeOrigin.lines("HTTP/1.1 200 OK", FRESH, header, "Content-Length: 0", "", "");
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/page");
                String json = explain(rig, origins, "/page");
                assertThat(json)
                        .contains("\":\"" + deciding + "\",\"value\":")
                        .doesNotContain("origin's Cache-Control");
                assertThat(line(json)).isEqualTo(suggestion);
            }
        }
    }

    @Test
    void configuredVariantsCountAsCached() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/keyed");
                assertEquals("max-age", code(explain(rig, origins, "/keyed")));
            }
        }
    }

    @Test
    @Tag("long")
    void explainsOriginCachingDecisions() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                for (Case each : CASES) {
                    rig.get(each.path(), each.request().toArray(String[]::new));
                    if (Set.of("estimated", "no-cache", "no-lifetime").contains(each.code())) {
                        // A guess is stored on the second visit.
                        rig.get(each.path());
                    }
                    String json = explain(rig, origins, each.path());
                    assertEquals(each.code(), code(json), json);
                    String line = line(json);
                    assertThat(line).as(json).contains(each.suggestion());
                    assertEquals(each.suggestion().isEmpty(), line.isEmpty(), json);
                    assertThat(json).contains("{\"field\":\"" + each.field() + "\"");
                    assertThat(json).doesNotContain("secret");
                }
                int asked = origin.requests().size();
                CASES.forEach(each -> explain(rig, origins, each.path()));
                assertEquals(asked, origin.requests().size(), "the origin was asked");
            }
        }
    }

    @Test
    @Tag("long")
    void explainsUnusualRequests() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                assertEquals("never-requested", code(explain(rig, origins, "/method")));
                rig.send("POST", "/method", "x");
                assertEquals("method", code(explain(rig, origins, "/method")));
                rig.get("/method");
                rig.send("POST", "/other", "x");
                assertEquals("max-age", code(explain(rig, origins, "/method")));

                rig.send("GET", "/request-body", "x");
                assertEquals("request-body", code(explain(rig, origins, "/request-body")));

                rig.get("/removed");
                rig.send("DELETE", "/cache/http://127.0.0.1:" + rig.port() + "/removed", "");
                assertEquals("removed", code(explain(rig, origins, "/removed")));

                rig.send("PUT", "/cache/put", "x");
                assertEquals("put", code(explain(rig, origins, "/cache/put")));
            }
        }
    }

    @Test
    void explainsWhyAPrefetchWasNotStored() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                String url = "http://127.0.0.1:" + rig.port() + "/private";
                rig.edge().refresher().refresh(url, "", Purpose.REFRESH, _ -> {});
                rig.pass(Duration.ofSeconds(1));

                assertThat(code(explain(rig, origins, url))).isEqualTo("private");
            }
        }
    }

    @Test
    void neverSuggestsALifetimeForAResponseThatSetsACookie() throws Exception {
        String personal =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Cache-Control: private",
                        "Set-Cookie: a=b",
                        "Content-Length: 0",
                        "",
                        "");
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(personal))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/cart");
                String json = explain(rig, origins, "/cart");
                assertEquals("private", code(json));
                assertThat(json).contains("\"line\":\"\"");
                assertThat(json).doesNotContain("max-age");
            }
        }
    }

    @Test
    void judgesVaryByTheCopiesAndHitsThatWereSeen() throws Exception {
        String response =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        FRESH,
                        "Vary: rsc",
                        "Vary: Accept-Language",
                        "Content-Length: 0",
                        "",
                        "");
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/page");
                assertThat(code(explain(rig, origins, "/page"))).isEqualTo("max-age");

                for (String language : List.of("de", "en", "es", "fr", "it", "nl", "pt")) {
                    rig.get("/page", "Accept-Language", language);
                }
                String json = explain(rig, origins, "/page");
                assertThat(code(json)).isEqualTo("vary-many");
                assertThat(json).contains("8 copies of it, and 0 of the last 8 requests were hits");
                assertThat(line(json)).isEmpty();

                rig.edge().addHits("http://127.0.0.1:" + rig.port() + "/page", 8);
                assertThat(code(explain(rig, origins, "/page"))).isEqualTo("max-age");
            }
        }
    }

    @Test
    void namesTheRouteWithFileAndLine() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                String file = folder.resolve("origins.yaml").toString();
                for (Map.Entry<String, Integer> each : Map.of("/off/x", 2, "/x", 11).entrySet()) {
                    String json = explain(rig, origins, each.getKey());
                    String line = "\"file\":\"" + file + "\",\"line\":" + each.getValue();
                    assertThat(json).contains(line);
                }
            }
        }
    }

    @Test
    void acceptsPastedUrlForms() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/caf%C3%A9");
                String host = "127.0.0.1:" + rig.port();
                for (String url :
                        List.of(
                                "/café",
                                " http://" + host + "/caf%C3%A9#top",
                                "https://" + host + "/café",
                                host + "/café")) {
                    assertEquals("max-age", code(explain(rig, origins, url)), url);
                }
                for (String word : List.of("htp://a/", "https://", "http://a b/", "")) {
                    String message =
                            assertThrows(
                                            IllegalArgumentException.class,
                                            () -> explain(rig, origins, word),
                                            word)
                                    .getMessage();
                    assertThat(String.valueOf(message))
                            .as(message)
                            .startsWith("enter a URL such as");
                }
            }
        }
    }

    @Test
    void curlCommandDoesNotGlobTheUrl() throws Exception {
        Origins origins = origins("origins: [{ pattern: '**', origin: 'http://127.0.0.1:1' }]");
        try (VirtualEdge rig = start(origins)) {
            String command = line(explain(rig, origins, "/{a,b}/[1-9999999]"));
            assertThat(command).startsWith("curl -so /dev/null -g 'http");
        }
    }

    @Test
    void outputContainsNoControlCharacters() throws Exception {
        String response =
                "HTTP/1.1 200 OK\r\nSet-Cookie: a\u009b2J=1\r\n"
                        + FRESH
                        + "\r\nContent-Length: 0\r\n\r\n";
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(FakeOrigin.each((_, with) -> with.send(response)));
                VirtualEdge rig = start(origins(origin))) {
            rig.ask("GET", "shop.example", "/a");
            var question = new RequestHead("GET", "http", "", "/", Fields.EMPTY);
            var report = rig.edge().explain("http://shop.example/a", question);
            long now = rig.now().toEpochMilli();
            String text = explanation(report, "", 1, Set.of(1), Set.of(), now, null).text();
            assertThat(text).contains("Set-Cookie: a?2J=");
        }
    }

    @Test
    void explainsAFailingOrigin() throws Exception {
        Origins origins =
                origins("origins: [{ pattern: \"shop/**\", origin: \"http://127.0.0.1:1\" }]");
        try (VirtualEdge rig = start(origins)) {
            assertEquals(502, rig.get("/shop/cart").statusCode());
            String json = explain(rig, origins, "/shop/cart");
            assertEquals("origin-failed", code(json));
            assertThat(json).contains("curl -i 'http://127.0.0.1:1/shop/cart'");
            assertThat(json).contains("\"outcomes\":[\"error\"]");
            assertEquals("no-route", code(explain(rig, origins, "/other")));
            assertEquals("no-route", code(explain(rig, origins, "/cache/other")));
        }
    }

    @Test
    void anOriginThatLooksLikePhpFpmGetsAHint() throws Exception {
        Origins origins = origins("origins: [{ pattern: '**', origin: 'http://127.0.0.1:9000' }]");
        try (VirtualEdge rig = start(origins)) {
            assertEquals(502, rig.get("/").statusCode());
            assertThat(explain(rig, origins, "/")).contains("PHP-FPM does not speak HTTP");
        }
    }

    @Test
    void listsTheRulesThatApplyWithoutTheirSecrets() throws Exception {
        Origins origins =
                origins(
                        """
                        origins:
                          - { pattern: "*.csv", ttl: 1h, request-headers: { X-Key: SECRET } }
                          - { pattern: "img/**", header: X-Key=SECRET, cookie: a=SECRET }
                          - { pattern: "shop/**", query: key=SECRET, rewrite: "/a?key=SECRET" }
                          - { pattern: "shop/**", allow: 10.0.0.0/8, compress: on }
                          - { pattern: "**", origin: "http://localhost", default-ttl: 1m }
                        """);
        try (VirtualEdge rig = start(origins)) {
            RequestHead question = new RequestHead("GET", "http", "localhost", "/", Fields.EMPTY);
            Explanation explanation =
                    explanation(
                            rig.edge().explain("/Shop/a.csv", question),
                            origins.file(),
                            1,
                            Set.of(1),
                            Set.of(),
                            0,
                            null);
            String text = explanation.text();
            assertThat(text)
                    .contains(
                            """
                              rules       line 2, *.csv: ttl 1h; request-headers X-Key
                                          line 5, shop/**: allow 10.0.0.0/8
                                          line 6, **: origin http://localhost
                            """);
            String json = AdminJson.write(explanation.json());
            assertThat(json).contains("\"keys\":{\"allow\":\"10.0.0.0/8\"}");
            String all = json + AdminJson.write(OriginsJson.routes(origins.routes()));
            assertThat(all).doesNotContain("SECRET");
        }
    }

    @Test
    void showsTheForecastAndTheDecision() throws Exception {
        Origins origins = origins("origins: [{ pattern: \"**\", origin: \"http://localhost\" }]");
        try (VirtualEdge rig = start(origins)) {
            RequestHead request = new RequestHead("GET", "http", "localhost", "/", Fields.EMPTY);
            Forecast forecast = new Forecast(600, .25, Forecast.Decision.UNLIKELY);
            Explanation explanation =
                    explanation(
                            rig.edge().explain("/", request),
                            origins.file(),
                            1,
                            Set.of(1),
                            Set.of(),
                            0,
                            ExplainedForecast.of(forecast));
            String text = explanation.text();
            assertThat(text)
                    .contains(
                            """
                            The chance of a visit in the next 10 min is 25 %.
                            Not refreshed: that chance is below the minimum of 40 %.
                            """);
            String json = AdminJson.write(explanation.json());
            assertThat(json).contains("\"forecast\":{\"lifetime_s\":600,\"chance\":0.25,");
            assertThat(json).contains("\"decision\":\"unlikely\"");
        }
    }

    @Test
    void doesNotCallAnObjectUncacheableBecauseItIsNotPrefetched() {
        Forecast forecast = new Forecast(0, 0, Forecast.Decision.NOT_CACHEABLE);
        assertThat(ExplainedForecast.of(forecast).decisionText()).doesNotContain("cacheable");
        assertThat(ExplainedForecast.of(forecast).text())
                .contains("not eligible for prefetching")
                .doesNotContain("lifetime");
    }

    @Test
    void explainsAnUncachedRangeByFileSize() throws Exception {
        String all = "HTTP/1.1 200 OK\r\nContent-Length: 200000\r\n" + FRESH + "\r\n\r\n";
        String part =
                FakeOrigin.lines(
                        "HTTP/1.1 206 Partial Content",
                        "Content-Range: bytes 0-1/200000",
                        FRESH,
                        "Content-Length: 2",
                        "",
                        "xx");
        try (FakeOrigin origin =
                FakeOrigin.inMemory(
                        FakeOrigin.each((request, with) ->
                                with.send(
                                        request.field("Range") != null
                                                ? part
                                                : all + "x".repeat(200_000))))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                for (int i = 0; i < 2; i++) {
                    assertEquals("xx", rig.get("/video", "Range", "bytes=0-1").body());
                    String json = explain(rig, origins, "/video");
                    assertEquals("too-large", code(json), json);
                    assertThat(json).contains("--limit max-body=1MiB");
                }
            }
        }
    }

    @Test
    void explainsATruncatedResponse() throws Exception {
        String cut = FakeOrigin.lines("HTTP/1.1 200 OK", FRESH, "Content-Length: 100", "", "hello");
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.once(cut))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                assertThrows(IOException.class, () -> rig.get("/page"));
                assertEquals("truncated", code(explain(rig, origins, "/page")));
            }
        }
    }

    @Test
    void theSuggestedCommandUsesTheSchemeOfTheOrigin() throws Exception {
        try (FakeOrigin plain = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            String address = plain.address().toString().replace("http:", "https:");
            Origins origins =
                    origins("origins: [{ pattern: \"**\", origin: \"" + address + "\" }]");
            try (VirtualEdge rig = start(origins)) {
                assertEquals(502, rig.get("/page").statusCode());
                String json = explain(rig, origins, "/page");
                assertThat(json).contains("curl -i '" + address + "/page'");
            }
        }
    }

    @Test
    void explainsAccessDeniedByARoute() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            Origins origins =
                    origins(
                            "origins: [{ pattern: \"**\", allow: 192.0.2.1, origin: \""
                                    + origin.address()
                                    + "\" }]");
            try (VirtualEdge rig = start(origins)) {
                assertEquals(403, rig.get("/page").statusCode());
                assertEquals("restricted", code(explain(rig, origins, "/page")));
            }
        }
    }

    @Test
    void explainsAStaleCopyDuringAnOutage() throws Exception {
        String expired =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK", FRESH, "Age: 100", "Content-Length: 5", "", "hello");
        FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(expired));
        Origins origins = origins(origin);
        try (VirtualEdge rig = start(origins)) {
            rig.get("/page");
            assertThat(explain(rig, origins, "/page"))
                    .contains("The next request therefore revalidates it");
            origin.close();
            assertEquals("hello", rig.get("/page").body());
            String json = explain(rig, origins, "/page");
            assertThat(json).contains("served because the origin is failing: connection refused");
            assertThat(json).contains("\"outcomes\":[\"origin\",\"stale\"]");
        }
    }

    @Test
    void explainsASoftPurgedCopyThatMayNotBeServedStale() throws Exception {
        String shared =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Cache-Control: s-maxage=86400",
                        "Content-Length: 2",
                        "",
                        "hi");
        FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(shared));
        Origins origins = origins(origin);
        try (origin;
                VirtualEdge rig = start(origins)) {
            rig.get("/page");
            rig.pass(Duration.ofSeconds(8));
            String key = "http://127.0.0.1:" + rig.port() + "/page";
            rig.send("POST", "/purge", "{\"keys\":[\"" + key + "\"],\"soft\":true}");
            rig.pass(Duration.ofSeconds(2));
            assertThat(explain(rig, origins, "/page"))
                    .contains("has expired")
                    .doesNotContain("lifetime of");
        }
    }

    @Test
    void suggestsStaleIfErrorForACopyWithSharedMaxAge() throws Exception {
        FakeOrigin origin =
                FakeOrigin.inMemory(
                        FakeOrigin.always(
                                FakeOrigin.lines(
                                        "HTTP/1.1 200 OK",
                                        "Cache-Control: s-maxage=5",
                                        "Content-Length: 2",
                                        "",
                                        "hi")));
        Origins origins = origins(origin);
        try (VirtualEdge rig = start(origins)) {
            rig.get("/page");
            rig.pass(Duration.ofSeconds(8));
            origin.close();
            assertThat(rig.get("/page").statusCode()).isEqualTo(504);
            String json = explain(rig, origins, "/page");
            assertThat(code(json)).isEqualTo("origin-failed");
            assertThat(line(json)).isEqualTo("stale-if-error: 1d");
        }
    }

    @ParameterizedTest
    @CsvSource({"max-age=5, 200, still being served", "s-maxage=5, 500, stale-if-error: 1d"})
    void explainsWhatVisitorsGetInAnOutage(String directive, int result, String text)
            throws Exception {
        var status = new AtomicInteger(200);
        try (FakeOrigin origin =
                FakeOrigin.inMemory(
                        FakeOrigin.each((_, with) ->
                                with.send(
                                        FakeOrigin.lines(
                                                "HTTP/1.1 " + status + " Status",
                                                "Cache-Control: " + directive,
                                                "Content-Length: 2",
                                                "",
                                                "hi"))))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/page");
                rig.pass(Duration.ofSeconds(8));
                status.set(500);

                assertThat(rig.get("/page").statusCode()).isEqualTo(result);
                assertThat(explain(rig, origins, "/page"))
                        .contains(text, "status 500")
                        .doesNotContain("No change is needed");
            }
        }
    }

    @Test
    void explainsThatAnEditHasEndedTheCoverForAnOutage() throws Exception {
        var status = new AtomicInteger(200);
        try (FakeOrigin origin =
                FakeOrigin.inMemory(
                        FakeOrigin.each((_, with) ->
                                with.send(
                                        FakeOrigin.lines(
                                                "HTTP/1.1 " + status + " Status",
                                                "Cache-Control: max-age=60",
                                                "X-Cache-Invalidate: /*",
                                                "Content-Length: 2",
                                                "",
                                                "hi"))))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/page");
                rig.send("POST", "/save", "", "Cookie", "session=editor");
                rig.pass(Duration.ofSeconds(2));
                status.set(500);

                assertThat(rig.get("/page").statusCode()).isEqualTo(500);
                assertThat(explain(rig, origins, "/page"))
                        .contains("An edit has expired the cached copy", "an edit has taken down");
            }
        }
    }

    @Test
    void doesNotQuoteTheAgeOfASoftPurgedCopyAsItsEstimatedLifetime() throws Exception {
        String old =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Last-Modified: Mon, 05 Jan 2015 10:00:00 GMT",
                        "Content-Length: 2",
                        "",
                        "hi");
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(old))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/page");
                rig.get("/page");
                rig.pass(Duration.ofSeconds(44));
                String key = "http://127.0.0.1:" + rig.port() + "/page";
                rig.send("POST", "/purge", "{\"keys\":[\"" + key + "\"],\"soft\":true}");
                rig.pass(Duration.ofSeconds(2));

                assertThat(explain(rig, origins, "/page")).contains("estimated at a tenth");
            }
        }
    }

    @Test
    void showsNoLineNumbersForTheCommandLine() throws Exception {
        try (VirtualEdge rig =
                start(origins("origins: [{ pattern: '**', origin: 'http://localhost' }]"))) {
            var question = new RequestHead("GET", "http", "localhost", "/", Fields.EMPTY);
            var report = rig.edge().explain("/", question);
            var explanation =
                    explanation(report, Origins.COMMAND_LINE, 1, Set.of(1), Set.of(), 0, null);
            assertThat(explanation.text()).doesNotContainPattern("line[: ]\\d");
        }
    }

    @Test
    void explainsAWebSocket() throws Exception {
        String accepted =
                FakeOrigin.lines(
                        "HTTP/1.1 101 Switching Protocols",
                        "Connection: Upgrade",
                        "Upgrade: websocket",
                        "Sec-WebSocket-Accept: proof",
                        "",
                        "");
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.once(accepted))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                String[] upgrade = {
                    "Connection", "Upgrade", "Upgrade", "websocket", "Sec-WebSocket-Key", "key"
                };
                rig.begin("GET", "/chat", "", upgrade);
                assertEquals("interim", code(explain(rig, origins, "/chat")));
            }
        }
    }

    @Test
    @Tag("long")
    void explainsALargeResponseForAClientOverItsAllowance() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.always(
                        FakeOrigin.lines(
                                "HTTP/1.1 200 OK", FRESH, "Content-Length: 1500000", "", "ab"));
        try (FakeOrigin origin = FakeOrigin.inMemory(script)) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = VirtualEdge.start(folder, origins.routes())) {
                for (int i = 0; i <= 70; i++) {
                    rig.begin("/film" + i).disconnect();
                }
                assertEquals("over-allowance", code(explain(rig, origins, "/film70")));
            }
        }
    }

    @Test
    void explainsObservedPages() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.always(
                        FakeOrigin.lines("HTTP/1.1 200 OK", FRESH, "Content-Length: 2", "", "ab"));
        try (FakeOrigin origin = FakeOrigin.inMemory(script)) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = VirtualEdge.start(folder, observed(origin))) {
                rig.get("/page");
                assertThat(code(explain(rig, origins, "/page"))).isEqualTo("observed");
                assertThat(explain(rig, origins, "/page")).contains("would be cacheable");
            }
        }
    }

    @Test
    void aPersonalizedPageIsReportedAfterObserveModeEnds() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    String name = request.field("Cookie") == null ? "anonymous" : "alice";
                    with.send(
                            FakeOrigin.lines(
                                    "HTTP/1.1 200 OK",
                                    "Cache-Control: public, max-age=86400",
                                    "Content-Length: 5",
                                    "",
                                    name));
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script)) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = VirtualEdge.start(folder, observed(origin))) {
                for (int i = 0; i < 8; i++) {
                    rig.get("/page");
                    rig.get("/page", "Cookie", "user=alice");
                }
                rig.pass(Duration.ofSeconds(10));

                rig.edge().activate(origins.routes());
                rig.get("/page");
                assertThat(explain(rig, origins, "/page"))
                        .contains("Served from cache", "differs between visitors")
                        .doesNotContain("No change is needed");
                assertThat(Audits.report("*", List.of(Audits.of(rig.edge()))).lines(10))
                        .anyMatch(line -> line.endsWith("/page (found within the last hour)"));

                rig.pass(Duration.ofMinutes(61));
                assertThat(explain(rig, origins, "/page")).contains("No change is needed");
            }
        }
    }

    @Test
    void explainsWhyAnObservedPageWouldNotBeCached() throws Exception {
        String response =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Cache-Control: no-store",
                        "Set-Cookie: session=1",
                        "Content-Length: 2",
                        "",
                        "ab");
        FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response));
        try {
            Origins origins = origins(origin);
            try (VirtualEdge rig = VirtualEdge.start(folder, observed(origin))) {
                for (int i = 0; i < 3; i++) {
                    rig.get("/page", "Cookie", "session=1");
                    String json = explain(rig, origins, "/page");
                    assertThat(code(json)).isEqualTo("no-store");
                    assertThat(json).contains("being observed", "stop setting the cookie");
                }
                origin.close();
                rig.get("/page");
                assertThat(code(explain(rig, origins, "/page"))).isEqualTo("origin-failed");
            }
        } finally {
            origin.close();
        }
    }

    @Test
    void doesNotBlameACookieForAnObservedStaticFile() throws Exception {
        String response =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        OLD,
                        "Content-Type: text/css",
                        "Content-Length: 2",
                        "",
                        "ab");
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = VirtualEdge.start(folder, observed(origin))) {
                rig.get("/a.css", "Cookie", "session=1");
                assertThat(explain(rig, origins, "/a.css"))
                        .contains("observe mode")
                        .doesNotContain("signed in");
                rig.get("/a.css");
                assertThat(explain(rig, origins, "/a.css"))
                        .contains("cacheable for anonymous visitors");
            }
        }
    }

    @Test
    void anObservedPageHasNoForecast() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer));
                VirtualEdge rig = VirtualEdge.start(folder, observed(origin))) {
            var request = new RequestHead("GET", "http", "localhost", "/", Fields.EMPTY);
            var forecast = new ExplainedForecast(0, 0, 0, "", "", "Not refreshed");
            var explanation =
                    explanation(
                            rig.edge().explain("/page", request),
                            origins(origin).file(),
                            1,
                            Set.of(1),
                            Set.of(),
                            0,
                            forecast);
            assertThat(explanation.text()).doesNotContain("Not refreshed");
        }
    }

    @Test
    void theSameObservationReportIsPrintedOnlyOnce() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer));
                VirtualEdge rig = VirtualEdge.start(folder, observed(origin))) {
            List<String> printed = new ArrayList<>();
            var printer = new ObservationPrinter(rig.edge(), printed::add);
            for (int i = 0; i < 4; i++) {
                rig.get("/private");
                printer.printNews();
            }
            assertThat(printed).hasSize(1);

            rig.get("/page");
            rig.get("/page");
            printer.printFinal();
            assertThat(printed).hasSize(2);
        }
    }

    @Test
    void explainsAnUnreadLargeResponse() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.always(
                        FakeOrigin.lines(
                                "HTTP/1.1 200 OK", FRESH, "Content-Length: 9000000", "", "ab"));
        try (FakeOrigin origin = FakeOrigin.inMemory(script)) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = VirtualEdge.start(folder, origins.routes())) {
                assertEquals("a", rig.get("/film", "Range", "bytes=0-0").body());
                assertEquals("not-read", code(explain(rig, origins, "/film")));
            }
        }
    }

    @Test
    @Tag("long")
    void explainsAFullCache() throws Exception {
        String body = "x".repeat(15 << 20);
        String response =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK", FRESH, "Content-Length: " + body.length(), "", body);
        for (boolean isAdmitted : List.of(true, false)) {
            Path own = Files.createDirectory(folder.resolve("" + isAdmitted));
            try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response))) {
                Origins origins = origins(origin);
                try (VirtualEdge rig =
                        VirtualEdge.startKeeping(
                                own, origins.routes(), words -> keeping(words, isAdmitted))) {
                    String expected = isAdmitted ? "no-room" : "not-admitted";
                    for (int i = 0; i < 6; i++) {
                        assertEquals(body, rig.get("/" + i).body());
                    }
                    assertEquals(expected, code(explain(rig, origins, "/5")));
                }
            }
        }
    }

    /** Returns a policy that never evicts. */
    private static EvictionPolicy keeping(ObjectWords words, boolean isAdmitted) {
        LruPolicy lru = new LruPolicy(words);
        return new EvictionPolicy() {
            @Override
            public boolean admit(long keyHash, long bytes, FetchCost cost) {
                return isAdmitted;
            }

            @Override
            public void added(int id, long keyHash, long bytes) {
                lru.added(id, keyHash, bytes);
            }

            @Override
            public void hit(int id) {}

            @Override
            public void removed(int id) {
                lru.removed(id);
            }

            @Override
            public int victim() {
                return NONE;
            }
        };
    }

    @Test
    void wrappingKeepsShortLinesWhole() {
        assertThat(
                        Lines.wrapped(
                                "Send this header:\n"
                                        + "Cache-Control: public, max-age=60\n"
                                        + "Then try again."))
                .containsExactly(
                        "Send this header:",
                        "Cache-Control: public, max-age=60",
                        "Then try again.");
    }

    private Routes observed(FakeOrigin origin) throws Exception {
        String text =
                "sites: { '*': { origin: '%s', http: serve, observe: on } }"
                        .formatted(origin.address());
        return TestOrigins.read(Files.writeString(folder.resolve("observed.yaml"), text)).routes();
    }

    @Test
    void noticesErrorsAlthoughTheCopyIsFresh() throws Exception {
        try (FakeOrigin origin =
                FakeOrigin.inMemory(
                        FakeOrigin.each((request, with) ->
                                with.send(
                                        FakeOrigin.lines(
                                                request.field("Cookie") == null
                                                        ? "HTTP/1.1 200 OK"
                                                        : "HTTP/1.1 500 Down",
                                                FRESH,
                                                "Content-Length: 0",
                                                "",
                                                ""))))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                rig.get("/page");
                rig.get("/page", "Cookie", "session=1");
                assertThat(explain(rig, origins, "/page")).contains("origin-failed", "error 500");

                rig.edge().addHits("http://127.0.0.1:" + rig.port() + "/page", 1);
                assertThat(code(explain(rig, origins, "/page"))).isEqualTo("max-age");
            }
        }
    }

    @Test
    void noticesThatACopyExpiresBetweenVisits() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(ExplainTest::answer))) {
            Origins origins = origins(origin);
            try (VirtualEdge rig = start(origins)) {
                for (int i = 0; i < 3; i++) {
                    rig.pass(Duration.ofMinutes(6));
                    rig.get("/page");
                }
                assertThat(explain(rig, origins, "/page")).contains("not-served", "min-ttl: 1h");
            }
        }
    }

    @Test
    void aRefusalOfTheNodeIsExplained() throws Exception {
        Conversation.Answer officeOnly =
                (request, with) ->
                        with.send(
                                FakeOrigin.lines(
                                        "192.88.99.1".equals(request.field("X-Forwarded-For"))
                                                ? "HTTP/1.1 403 Forbidden"
                                                : "HTTP/1.1 200 OK",
                                        OLD,
                                        "Content-Length: 0",
                                        "",
                                        ""));
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(officeOnly));
                VirtualEdge rig = start(origins(origin))) {
            rig.visitTwice("/office");
            String json = explain(rig, origins(origin), "/office");
            assertThat(code(json)).isEqualTo("node-refused");
            assertThat(json).contains("192.88.99.1");
        }
    }

    @Test
    void aRefreshDecisionNamesTheMinimumChance() {
        assertThat(ExplainedForecast.of(new Forecast(600, .399, Forecast.Decision.UNLIKELY)).text())
                .endsWith("is 39 %.");

        assertThat(
                        ExplainedForecast.of(new Forecast(600, .5, Forecast.Decision.REFRESH))
                                .decisionText())
                .contains("reaches the minimum of 40 %");
    }
}
