package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.Fix;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.common.config.OriginsFile;
import io.neurocache.neurod.common.config.Preset;
import io.neurocache.neurod.common.config.Recognitions;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.monitoring.traffic.Traffic;
import io.neurocache.neurod.monitoring.traffic.TrafficSampler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends traffic through an edge, applies the fixes that the resulting findings suggest, and checks
 * their effect.
 */
class FindingsTest {
    private static final String FRESH = "Cache-Control: max-age=60";
    private static final String SETS_COOKIE = FRESH + "\r\nSet-Cookie: _fbp=1";
    private static final String VISITOR = "198.51.100.1";
    private static final String SCRAPER = "203.0.113.7";

    @TempDir Path folder;

    private final TrafficSampler sampler = new TrafficSampler(0);
    private final AtomicInteger edits = new AtomicInteger();
    private volatile Function<Conversation.Request, String> fields = _ -> FRESH;

    /** Creates an origin that echoes the request's cookies in everything except style sheets. */
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) -> {
                        boolean isSame = "\"same\"".equals(request.field("If-None-Match"));
                        String body =
                                request.target().endsWith(".css")
                                        ? "p {}"
                                        : "for " + request.field("Cookie");
                        if (request.target().endsWith("/live")) {
                            body = "at " + edits.incrementAndGet();
                        }
                        with.send(
                                FakeOrigin.lines(
                                        isSame ? "HTTP/1.1 304 Same" : "HTTP/1.1 200 OK",
                                        fields.apply(request),
                                        "Content-Length: " + body.length(),
                                        "",
                                        isSame ? "" : body));
                    }));

    private String text = "";
    private Routes routes = Routes.NONE;
    private VirtualEdge rig;

    @BeforeEach
    void startEdge() throws IOException {
        var observers = new EdgeObservers(Unobserved.CACHE, Unobserved.EVICTIONS, _ -> {}, sampler);
        rig = VirtualEdge.startObserved(folder, routes, observers);
    }

    private void start(String... keys) throws Exception {
        text =
                "trusted-proxies: 127.0.0.1\nsites:\n  - hosts: shop.example\n    origin: "
                        + origin.address()
                        + String.join("", Stream.of(keys).map(key -> "\n    " + key).toList());
        rig.edge().activate(parse());
    }

    private Routes parse() throws Exception {
        var origins = OriginsFile.read(Files.writeString(folder.resolve("origins.yaml"), text));
        routes = origins.routes();
        return routes;
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private String get(String client, String target, String... more) throws IOException {
        Stream<String> proxy = Stream.of("X-Forwarded-Proto: https", "X-Forwarded-For: " + client);
        String[] all = Stream.concat(proxy, Stream.of(more)).toArray(String[]::new);
        return rig.ask("GET", "shop.example", target, all);
    }

    /** Sends a series of requests, replacing # with each request's number. */
    private void repeat(int count, String client, String target, String... more)
            throws IOException {
        for (int i = 0; i < count; i++) {
            String number = Integer.toString(i);
            get(
                    client,
                    target.replace("#", number),
                    Stream.of(more).map(each -> each.replace("#", number)).toArray(String[]::new));
        }
    }

    private List<Finding> findings() {
        RequestHead none = new RequestHead("GET", "https", "", "/", Fields.EMPTY);
        Causes causes = new Causes(url -> rig.edge().explain(url, none), rig.now().toEpochMilli());

        Traffic traffic =
                sampler.read("", TrafficSampler.Window.MINUTES, 4_096).withReasons(causes::of);
        return Findings.in(traffic.withChanges(rig.edge().changes()), routes, causes);
    }

    private Finding only() {
        List<Finding> all = findings();
        assertEquals(1, all.size(), all::toString);
        return all.getFirst();
    }

    private static List<String> commands(Finding finding) {
        return finding.fixes().stream()
                .map(fix -> fix.command().replace("neuroctl site set shop.example ", ""))
                .toList();
    }

    private void apply(Fix fix) throws Exception {
        String path = String.join("\n", fix.paths());
        String set = String.join("\n", fix.settings());
        text =
                ConfigApi.edit(
                        text, new Query(Map.of("site", "shop.example", "path", path, "set", set)));
        rig.edge().activate(parse());
    }

    private static void assertHit(String response) {
        assertThat(response).contains("; hit");
    }

    @Test
    @Tag("long")
    void aScraperCanBeLimitedAndBlocked() throws Exception {
        start();
        repeat(96, VISITOR, "/product/#");
        repeat(199, SCRAPER, "/search?q=#", "User-Agent: PriceBot");
        assertEquals(List.of(), findings());
        repeat(5, SCRAPER, "/search?r=#", "User-Agent: PriceBot");

        Finding found = only();
        assertEquals(
                "68 % of origin requests for shop.example come from 203.0.113.7", found.title());
        assertThat(found.text())
                .startsWith("It mostly requests /search and identifies itself as \"PriceBot\".");
        assertEquals(
                List.of("rate-limit=60/1m --path=/search", "deny+=203.0.113.7"), commands(found));
        Fix limit = found.fixes().getFirst();
        assertThat(limit.saving()).contains("up to 204 origin requests (68 %)");
        assertThat(limit.risk()).startsWith("Every address");

        apply(limit);
        repeat(60, SCRAPER, "/search?s=#", "User-Agent: PriceBot");
        assertThat(get(SCRAPER, "/search")).startsWith("HTTP/1.1 429");
        assertEquals(List.of("deny+=203.0.113.7"), commands(only()));

        apply(only().fixes().getFirst());
        assertThat(get(SCRAPER, "/")).startsWith("HTTP/1.1 403");
        assertThat(get(VISITOR, "/search")).startsWith("HTTP/1.1 200");
        assertEquals(List.of(), findings());
    }

    @Test
    void reportsTrackingParametersOnARecognizedSite() throws Exception {
        fields = _ -> "Content-Type: text/html";
        start();
        var origins = OriginsFile.read(folder.resolve("origins.yaml"));
        var known =
                Recognitions.NONE.with(
                        origins.recognizableSites().getFirst(), Optional.of(Preset.WORDPRESS));
        routes = origins.with(known).routes();
        rig.edge().activate(routes);

        repeat(30, VISITOR, "/?fbclid=0817bb31bb13cfc#");

        assertThat(commands(only())).containsExactly("ignore-query+=fbclid");
    }

    @Test
    @Tag("long")
    void keepsAStricterLimitForAnUnexplainableHost() throws Exception {
        start("routes: [{ path: /login, rate-limit: 300/24h }]");
        text = text.replace("shop.example", "'*.shop.example'");
        rig.edge().activate(parse());
        String host = "a".repeat(64) + ".shop.example";
        String client = "X-Forwarded-For: " + SCRAPER;
        for (int i = 0; i < 200; i++) {
            rig.ask("GET", host, "/login?n=" + i, "X-Forwarded-Proto: https", client);
        }
        assertEquals(List.of("Block"), only().fixes().stream().map(Fix::label).toList());
    }

    @Test
    @Tag("long")
    void blocksAnIpv6NetworkAndKeepsOtherRules() throws Exception {
        start("deny: 192.0.2.1");
        get(VISITOR, "/");
        repeat(200, "2001:db8::7", "/page/#");
        assertEquals(List.of("deny+=2001:db8::/64"), commands(only()));

        apply(only().fixes().getFirst());
        assertThat(get("2001:db8::8", "/")).startsWith("HTTP/1.1 403");
        assertThat(get("192.0.2.1", "/")).startsWith("HTTP/1.1 403");
    }

    @Test
    @Tag("long")
    void neverBlocksALikelyOperatorProxy() throws Exception {
        start();
        repeat(200, "10.0.0.2", "/search?q=#", "User-Agent: Browser #");
        assertEquals(List.of(), findings());

        get("10.0.0.3", "/");
        assertEquals(List.of(), only().fixes());
        assertThat(only().text()).contains("trusted-proxies");
    }

    @Test
    @Tag("long")
    void trustedProxyIsNotReportedAsAClient() throws Exception {
        start();
        get(VISITOR, "/");
        repeat(200, "127.0.0.1", "/search?q=#");
        assertEquals(List.of(), findings());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Set-Cookie: csrftoken=1",
                "Set-Cookie: never_heard_of=1",
                "Set-Cookie: nameless",
                "Vary: Accept\r\nVary: cookie"
            })
    @Tag("long")
    void offersNoFixIfTheResponseMayDependOnACookie(String header) throws Exception {
        fields = _ -> SETS_COOKIE + "\r\n" + header;
        start();
        repeat(30, VISITOR, "/contact");
        assertThat(findings()).flatMap(Finding::fixes).isEmpty();
    }

    @Test
    void dropsNoCookiesOnASiteWithSessions() throws Exception {
        fields = _ -> SETS_COOKIE;
        start();
        repeat(30, VISITOR, "/offers", "Cookie: _ga=1");
        assertThat(only().fixes()).hasSize(1);

        get(VISITOR, "/account", "Cookie: _ga=1; never_heard_of=alice");
        assertThat(only().fixes()).isEmpty();
    }

    @Test
    void offersNoFixForAPageThatReceivesWrites() throws Exception {
        fields = _ -> SETS_COOKIE;
        start();
        repeat(30, VISITOR, "/contact");
        rig.ask("POST", "shop.example", "/contact", "X-Forwarded-Proto: https");
        assertThat(only().fixes()).isEmpty();
    }

    @Test
    void cookieFixSharesOnlyAnonymousResponses() throws Exception {
        fields = _ -> SETS_COOKIE;
        start("routes: [{ path: /category/staff, allow: 10.0.0.0/8 }]");
        repeat(15, VISITOR, "/category/a");
        repeat(14, VISITOR, "/category/b");
        assertEquals(List.of(), findings());
        get(VISITOR, "/category/b");

        assertEquals("A cookie keeps shop.example/category/* out of the cache", only().title());
        assertEquals(
                List.of("set-cookie=strip pass-cookies=none --path=/category/a --path=/category/b"),
                commands(only()));

        assertThat(only().fixes().getLast().risk()).contains("any session ID or form token");

        apply(only().fixes().getLast());
        assertEquals(List.of(), findings());
        assertThat(get(VISITOR, "/category/a", "Cookie: session=alice")).endsWith("for null");
        String shared = get(SCRAPER, "/category/a");
        assertHit(shared);
        assertThat(shared).doesNotContain("_fbp=1");
        assertThat(get(VISITOR, "/category/staff")).startsWith("HTTP/1.1 403");
        assertThat(get(VISITOR, "/cart", "Cookie: session=alice")).endsWith("for session=alice");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ETag: \"1\"",
                "Cache-Control: private, max-age=60",
                "Cache-Control: no-cache, max-age=60\r\nETag: \"1\""
            })
    @Tag("long")
    void leavesPrivatePagesAlone(String field) throws Exception {
        fields = _ -> field + "\r\nSet-Cookie: session=1";
        start("ttl: 1h");
        repeat(30, VISITOR, "/cart");
        assertEquals(List.of(), findings());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pass-cookies: [session]",
                "key-cookies: [lang]",
                "routes: [{ path: /b/**, lift: pass-cookies }]",
                "set-cookie: refuse"
            })
    @Tag("long")
    void suggestsNoFixForConfiguredCookies(String key) throws Exception {
        fields = _ -> SETS_COOKIE;
        start(key);
        repeat(30, VISITOR, "/a");
        assertEquals(
                List.of(), findings().stream().flatMap(each -> each.fixes().stream()).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/**",
                "/{a,cart}",
                "/a%22,lift:allow",
                "/${NEURO_VAR_A}",
                "/a;b",
                "/[a-z]art",
                "/a'b",
                "/a.",
                "/a%20/cart"
            })
    @Tag("long")
    void aPathWithASpecialCharacterNeverReachesASetting(String path) throws Exception {
        fields = _ -> SETS_COOKIE;
        start();
        get(VISITOR, "/");
        repeat(200, SCRAPER, path);
        assertEquals(List.of("deny+=203.0.113.7"), commands(only()));
    }

    @Test
    void cookieFixDoesNotShareAnotherOriginsPages() throws Exception {
        fields = _ -> SETS_COOKIE;
        start(
                "routes:",
                "  - { path: /app/account/**, origin: '" + origin.address() + "/accounts' }",
                "  - { path: /app/**, origin: '" + origin.address() + "' }");
        repeat(15, SCRAPER, "/app/a");
        repeat(15, SCRAPER, "/app/b");

        apply(only().fixes().getLast());
        get(VISITOR, "/app/account/me", "Cookie: session=alice");
        String ofGuest = get(SCRAPER, "/app/account/me");
        assertThat(ofGuest).endsWith("for null");
        get(VISITOR, "/app/a");
        assertHit(get(VISITOR, "/app/a"));
    }

    @Test
    void cookieFixDoesNotShareHeaderAuthenticatedPages() throws Exception {
        fields = request -> SETS_COOKIE + "\r\nX-For: " + request.field("X-Api-Key");
        start();
        repeat(15, SCRAPER, "/api/a");
        repeat(15, SCRAPER, "/api/b");
        apply(only().fixes().getLast());
        assertThat(get(VISITOR, "/api/a", "X-Api-Key: alice")).contains("alice");
        assertThat(get(SCRAPER, "/api/a")).doesNotContain("alice");
    }

    @Test
    @Tag("long")
    void suggestsNoLimitIfAnExceptionHidesAStricterLimit() throws Exception {
        start(
                "routes:",
                "  - { path: /login, method: GET, lift: rate-limit }",
                "  - { path: /login, rate-limit: 5/1h }");
        repeat(200, SCRAPER, "/login?n=#");
        assertEquals(List.of("deny+=203.0.113.7"), commands(only()));
    }

    @Test
    @Tag("long")
    void staticFilesAreSharedWithoutDroppingCookies() throws Exception {
        Map<String, String> types =
                Map.of("css", "text/css", "png", "image/png", "htm", "text/html");
        fields =
                request ->
                        "Last-Modified: Mon, 05 Jan 2015 10:00:00 GMT\r\nContent-Type: "
                                + types.get(
                                        request.target().substring(request.target().length() - 3));
        start();
        get(SCRAPER, "/s/logo.png");
        for (String path : List.of("/s/a.css", "/s/logo.png", "/s/passport.png", "/s/me.htm")) {
            repeat(30, VISITOR, path, "Cookie: session=alice");
        }
        assertEquals("ttl=1h --path=/s/a.css --path=/s/logo.png", commands(only()).getFirst());

        apply(only().fixes().getFirst());
        get(SCRAPER, "/s/a.css");
        repeat(3, VISITOR, "/s/a.css", "Cookie: session=#");
        assertHit(get(VISITOR, "/s/a.css", "Cookie: session=bob"));
        assertEquals(List.of(), findings());
    }

    @Test
    @Tag("long")
    void onlyKnownTrackingParametersAreIgnored() throws Exception {
        start("ignore-query: ref");
        repeat(30, VISITOR, "/?page=#");
        assertEquals(List.of(), findings());
        repeat(30, VISITOR, "/?fbclid=#&utm_{a,b}]:=1&user=1");
        assertEquals(List.of("ignore-query+=fbclid 'ignore-query+=utm_*'"), commands(only()));

        apply(only().fixes().getFirst());
        assertThat(text).endsWith("ignore-query: [ref, fbclid, utm_*]");
        get(VISITOR, "/?fbclid=a");
        assertHit(get(VISITOR, "/?utm_source=b&ref=c"));
        assertEquals(List.of(), findings());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ignore-query: ['*', '!gclid']", "routes: [{ path: /, ignore-query: a }]"})
    @Tag("long")
    void doesNotFlagAnExplicitlyKeptParameter(String key) throws Exception {
        start(key);
        repeat(30, VISITOR, "/?gclid=#");
        assertEquals(List.of(), findings());
    }

    @Test
    @Tag("long")
    void aLongerLifetimeSharesNothingNew() throws Exception {
        fields =
                request ->
                        switch (request.target()) {
                            case "/news/a", "/news/b" ->
                                    "Cache-Control: max-age=2\r\nETag: \"same\"";
                            case "/news/live" -> "Cache-Control: max-age=2\r\nETag: \"other\"";
                            case "/news/mine" -> "Cache-Control: max-age=0\r\nETag: \"other\"";
                            default -> "Last-Modified: Mon, 05 Jan 2015 10:00:00 GMT";
                        };
        start();
        for (int i = 0; i < 16; i++) {
            for (String page : List.of("a", "b", "live", "mine")) {
                get(VISITOR, "/news/" + page);
            }
            rig.pass(Duration.ofSeconds(3));
        }
        assertEquals(
                List.of("min-ttl=1h --path=/news/a --path=/news/b", "min-ttl=1h '--path=/news/**'"),
                commands(only()));

        apply(only().fixes().getLast());
        assertEquals(List.of(), findings());
        get(VISITOR, "/news/a");
        rig.pass(Duration.ofMinutes(59));
        assertHit(get(VISITOR, "/news/a"));
        for (String page : List.of("/news/mine", "/news/account")) {
            get(VISITOR, page, "Cookie: session=alice");
            assertThat(get(SCRAPER, page, "Cookie: session=bob")).endsWith("for session=bob");
        }
        rig.pass(Duration.ofMinutes(2));
        assertThat(get(VISITOR, "/news/a")).doesNotContain("; hit");
    }

    @Test
    @Tag("long")
    void namesPagesThatComeAgainWithTheSameBody() throws Exception {
        start();
        for (int i = 0; i < 20; i++) {
            repeat(2, VISITOR, "/plain/#");
            rig.pass(Duration.ofSeconds(61));
        }
        assertThat(only().title()).endsWith("needless revalidation of shop.example/plain/*");
    }

    @Test
    void offersToServeUnchangedContentWhileRevalidating() throws Exception {
        fields = _ -> "Content-Type: text/html";
        start("default-ttl: 6m");
        for (int i = 0; i < 5; i++) {
            repeat(25, VISITOR, "/page/#");
            rig.pass(Duration.ofSeconds(361));
        }
        assertThat(only().text())
                .matches("Of the requests for expired pages, \\d+ could .* and 0 of those .*");
        assertThat(commands(only())).containsExactly("stale-while-revalidate=auto");

        apply(only().fixes().getFirst());
        assertThat(get(VISITOR, "/page/1")).contains("detail=auto-stale");
        assertThat(findings()).isEmpty();
    }

    @Test
    @Tag("long")
    void aLongerLifetimeDoesNotExtendALinkWithASecret() throws Exception {
        start("min-ttl: 1h");
        get(VISITOR, "/invoice?page=2");
        get(VISITOR, "/invoice?token=abc");
        assertHit(get(VISITOR, "/invoice?token=abc"));

        rig.pass(Duration.ofMinutes(2));
        assertHit(get(VISITOR, "/invoice?page=2"));
        assertThat(get(VISITOR, "/invoice?token=abc")).doesNotContain("; hit");
    }

    private void startRecognized(Preset preset) throws Exception {
        start();
        var origins = OriginsFile.read(folder.resolve("origins.yaml"));
        var site = origins.recognizableSites().getFirst();
        routes = origins.with(Recognitions.NONE.with(site, Optional.of(preset))).routes();
        rig.edge().activate(routes);
    }

    @ParameterizedTest
    @CsvSource({
        "WORDPRESS, Server: a, wordpress_logged_in_1",
        "MEDIAWIKI, Cache-Control: s-maxage=60~Vary: Cookie, wiki_session"
    })
    @Tag("long")
    void mentionsTheFullPresetIfUnknownCookiesCauseMisses(
            Preset preset, String headers, String session) throws Exception {
        startRecognized(preset);
        fields = _ -> headers.replace("~", "\r\n");
        get(VISITOR, "/");
        repeat(40, VISITOR, "/", "Cookie: " + session + "=1");
        assertThat(findings()).isEmpty();

        repeat(40, VISITOR, "/", "Cookie: chat=#");
        assertThat(only().text()).contains("preset: " + preset.label());
        assertThat(only().fixes()).as("an unknown cookie may be a session").isEmpty();
        text += "\n    preset: " + preset.label();
        rig.edge().activate(parse());
        get(VISITOR, "/", "Cookie: chat=a");
        assertHit(get(VISITOR, "/", "Cookie: chat=b"));
        assertThat(get(VISITOR, "/", "Cookie: " + session + "=1")).endsWith(session + "=1");
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"MEDIAWIKI, /, $wgUseCdn", "WORDPRESS, /cart/, The preset for WordPress excludes"})
    void adviceTakesTheApplicationIntoAccount(Preset preset, String path, String advice)
            throws Exception {
        startRecognized(preset);
        fields = _ -> "Cache-Control: private, must-revalidate, max-age=0";
        get(VISITOR, path);
        var report =
                rig.edge()
                        .explain(
                                "https://shop.example" + path,
                                new RequestHead("GET", "https", "", "/", Fields.EMPTY));
        assertThat(Diagnosis.of(report, rig.now().toEpochMilli()).change().text()).contains(advice);
    }

    @Test
    @Tag("long")
    void anObservedSiteReportsAPageThatSetsACookie() throws Exception {
        fields = _ -> SETS_COOKIE;
        start("observe: on");
        repeat(40, VISITOR, "/a");

        assertThat(only().title()).startsWith("A cookie keeps");
    }

    @Test
    void anObservedSiteReportsTrackingParameters() throws Exception {
        start("observe: on");
        repeat(40, VISITOR, "/a?fbclid=#");

        assertThat(only().title()).startsWith("Tracking parameters");
    }
}
