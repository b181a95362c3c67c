package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.VariantName;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.NamedPattern;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.StaleWindow;
import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks cached responses against the origin, both on observed routes and for a share of ordinary
 * hits.
 */
@SuppressWarnings("NullAway.Init") // Each test starts its own edge.
@Tag("long")
class AuditTest {
    private static final String CACHEABLE = "Cache-Control: public, max-age=3600\r\n";

    @TempDir Path folder;

    private final Random random = new Random(1);
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
    private VirtualEdge edge;
    private Function<Conversation.Request, String> page = _ -> "Welcome";
    private Function<Conversation.Request, String> status = _ -> "200 OK";
    private String headers = CACHEABLE;
    private int chargedRequests;
    private final CountDownLatch testEnded = new CountDownLatch(1);
    private boolean isHanging;
    private Duration headerDelay = Duration.ZERO;
    private Duration renderingTime = Duration.ZERO;
    private boolean hasBudget = true;

    private void respond(Conversation.Request request, Conversation with)
            throws IOException, InterruptedException {
        if (isHanging) {
            with.await(testEnded);
            return;
        }
        if (headerDelay.isPositive()) {
            with.pause(headerDelay);
        }
        if (headers.contains("Accept-Ranges")) {
            respondWithLargeFile(request, with);
            return;
        }
        byte[] body =
                ("<html><body><h1>A shop</h1><p>" + page.apply(request) + "</p></body></html>")
                        .getBytes(StandardCharsets.UTF_8);
        if (headers.contains("gzip")) {
            var packed = new ByteArrayOutputStream();
            try (var out = new GZIPOutputStream(packed)) {
                out.write(body);
            }
            body = packed.toByteArray();
        }
        with.send(
                "HTTP/1.1 "
                        + status.apply(request)
                        + "\r\nContent-Type: text/html\r\n"
                        + headers
                        + "Content-Length: "
                        + body.length
                        + "\r\n\r\n");
        if (renderingTime.isPositive()) {
            with.pause(renderingTime);
        }
        if (!request.method().equals("HEAD")) {
            with.send(body);
        }
    }

    /** Serves a file that is stored in slices. Each requested range starts with the page's text. */
    private void respondWithLargeFile(Conversation.Request request, Conversation with)
            throws IOException {
        int total = Slices.MAX_WHOLE_BYTES + 100;
        String range = request.field("Range");
        if (range == null) {
            // The edge reads only the headers of this response.
            with.send("HTTP/1.1 200 OK\r\n" + headers + "Content-Length: " + total + "\r\n\r\n");
            return;
        }
        String[] parts = range.split("[=-]", -1);
        int first = Integer.parseInt(parts[1]);
        int last = Integer.parseInt(parts[2]);
        int length = last - first + 1;
        with.send("HTTP/1.1 206 Partial Content\r\n" + headers);
        with.send(
                "Content-Range: bytes %d-%d/%d\r\nContent-Length: %d\r\n\r\n"
                        .formatted(first, last, total, length));
        with.send(Arrays.copyOf(page.apply(request).getBytes(StandardCharsets.UTF_8), length));
    }

    private Routes routes(UnaryOperator<Rule> settings) {
        Rule rule = settings.apply(Rules.of(Glob.of("**"), List.of(origin.address())));
        return new Routes(
                new HostMap<>(Map.of()), List.of(rule), List.of(AddressRange.parse("127.0.0.1")));
    }

    private void start(UnaryOperator<Rule> settings) throws IOException {
        edge = VirtualEdge.start(folder, routes(settings));
    }

    private void observe() throws IOException {
        start(rule -> rule.with(RouteKey.OBSERVE, true));
    }

    @AfterEach
    void stop() throws IOException {
        testEnded.countDown();
        try (origin) {
            edge.close();
        }
    }

    private HttpResponse<String> visit(int visitor, String... fields) throws IOException {
        return edge.get(
                "/",
                Stream.concat(
                                Stream.of("X-Forwarded-For", "198.51.100." + visitor),
                                Stream.of(fields))
                        .toArray(String[]::new));
    }

    private HttpResponse<String> visitSignedIn(int visitor) throws IOException {
        return visit(visitor, "Cookie", "user=member" + visitor);
    }

    private AuditLog.Report report() {
        edge.pass(Duration.ofSeconds(2));
        return edge.edge().counters().audit.reports().getOrDefault("*", AuditLog.Report.EMPTY);
    }

    private String nonce() {
        return Long.toHexString(random.nextLong());
    }

    private static String greeting(Conversation.Request request) {
        return "Hello " + Objects.requireNonNullElse(request.field("Cookie"), "guest");
    }

    @Test
    void observingPredictsTheSavingWithoutExtraRequests() throws IOException {
        headers = "Cache-Control: max-age=10\r\n";
        observe();
        int bytes = 0;
        for (int i = 0; i < 12; i++) {
            var response = visit(i);
            assertThat(EdgeRig.status(response)).contains("fwd=bypass", "detail=observed");
            bytes = response.body().length();
            edge.pass(Duration.ofSeconds(3));
        }
        assertThat(origin.requests()).hasSize(12);
        assertThat(report().saved()).isEqualTo(new AuditLog.Load(9, 9L * bytes, 0));
        assertThat(report().counts()).isEqualTo(new AuditLog.Counts(9, 0, 0, 0, 0));

        edge.edge().activate(routes(rule -> rule));
        for (int i = 0; i < 12; i++) {
            visit(i);
            edge.pass(Duration.ofSeconds(3));
        }
        assertThat(origin.requests()).hasSize(12 + 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theReportIsResetWhenTheObservedRoutesChange(boolean keepsObserving) throws IOException {
        page = AuditTest::greeting;
        observe();
        visit(1);
        visitSignedIn(2);
        assertThat(report().counts().personalized()).isOne();

        edge.edge().activate(routes(rule -> rule.with(RouteKey.OBSERVE, true)));
        assertThat(report().counts().personalized()).as("after reloading the same rules").isOne();

        edge.edge()
                .activate(
                        routes(rule ->
                                keepsObserving
                                        ? rule.with(RouteKey.OBSERVE, true)
                                                .with(RouteKey.CACHE, false)
                                        : rule));
        assertThat(report()).isEqualTo(AuditLog.Report.EMPTY);
    }

    @Test
    void pagesThatNewRulesMakeCacheableAreCheckedAtOnce() throws IOException {
        headers = "";
        page = AuditTest::greeting;
        start(AuditTest::observedWithoutCookies);
        visit(1);

        edge.edge()
                .activate(
                        routes(rule ->
                                observedWithoutCookies(rule)
                                        .with(RouteKey.DEFAULT_TTL, Duration.ofHours(1))));
        visitSignedIn(2);
        assertThat(report().counts().personalized()).isOne();
        assertThat(report().observed().requests()).as("requests under the new rules").isOne();
    }

    @Test
    void aMembersPrivateResponseDoesNotKeepAPageFromBeingChecked() throws IOException {
        headers = "Cache-Control: private\r\n";
        page = AuditTest::greeting;
        start(rule ->
                rule.with(RouteKey.OBSERVE, true)
                        .with(RouteKey.PASS_COOKIES, List.of(Glob.ofText("admin"))));
        visit(1, "Cookie", "admin=1");
        edge.pass(Duration.ofSeconds(1));

        headers = CACHEABLE;
        visitSignedIn(2);
        assertThat(report().counts().personalized()).isOne();
    }

    @Test
    void aPageThatRejectsGuestsIsFetchedAgainOnlyAfterTheRulesChange() throws IOException {
        headers = "";
        status = request -> request.field("Cookie") == null ? "403 Forbidden" : "200 OK";
        UnaryOperator<Rule> rules =
                rule ->
                        observedWithoutCookies(rule)
                                .with(RouteKey.DEFAULT_TTL, Duration.ofHours(1));
        start(rules);
        for (int i = 0; i < 5; i++) {
            visitSignedIn(i);
            edge.pass(Duration.ofSeconds(1));
        }
        assertThat(origin.requests()).hasSize(5 + 1);

        edge.edge().activate(routes(rules));
        visitSignedIn(5);
        edge.pass(Duration.ofSeconds(1));
        assertThat(origin.requests()).hasSize(6 + 2);
    }

    private static Rule observedWithoutCookies(Rule rule) {
        return rule.with(RouteKey.OBSERVE, true)
                .with(RouteKey.PASS_COOKIES, List.of(Glob.ofText("none")));
    }

    @Test
    void nothingThatWasStoredBeforeObservingIsServedLater() throws IOException {
        headers += "Vary: Accept-Language\r\n";
        start(rule -> rule);
        visit(1);
        edge.edge().activate(routes(rule -> rule.with(RouteKey.OBSERVE, true)));
        page = _ -> "Edited";
        visit(2);
        edge.pass(Duration.ofSeconds(1));
        edge.edge().activate(routes(rule -> rule));
        assertThat(visit(3).body()).contains("Edited");
    }

    @Test
    void aFetchThatOutlastsObservingIsNotServedLater() throws IOException {
        start(rule -> rule);
        renderingTime = Duration.ofSeconds(3);
        var slow = edge.begin("/");
        edge.pass(Duration.ofSeconds(1));
        renderingTime = Duration.ZERO;
        edge.edge().activate(routes(rule -> rule.with(RouteKey.OBSERVE, true)));
        page = _ -> "Edited";
        edge.pass(Duration.ofSeconds(1));
        edge.edge().activate(routes(rule -> rule));
        edge.pass(Duration.ofSeconds(2));
        assertThat(slow.get().body()).contains("Welcome");
        assertThat(visit(1).body()).contains("Edited");
    }

    @Test
    void leavingObserveModeByARestartEmptiesTheCacheOnlyOnce() throws IOException {
        start(rule -> rule);
        visit(1);
        edge.close();
        observe();
        page = _ -> "Edited";
        edge.close();
        start(rule -> rule);
        assertThat(visit(2).body()).contains("Edited");
        edge.close();
        start(rule -> rule);
        assertThat(EdgeRig.status(visit(3))).contains("; hit");
    }

    @Test
    void aPeerThatNeverObservedStillGetsThisNodesCopies() throws IOException {
        observe();
        edge.edge().activate(routes(rule -> rule));
        visit(1);
        page = _ -> "Edited";
        assertThat(edge.get("/", peerHeader()).body()).contains("Welcome");
    }

    @Test
    void aPeerThatNeverObservedCanPurgeOneOfThisNodesVariants() throws IOException {
        observe();
        Routes routes = routesWith(ruleForHeader("X-Beta=a").with(RouteKey.COMPRESS, false));
        edge.edge().activate(routes);
        edge.get("/", "X-Beta", "a");
        page = _ -> "Edited";
        assertThat(edge.get("/", "X-Beta", "a").body()).contains("Welcome");

        String url = "http://127.0.0.1:" + edge.port() + "/";
        CacheRequest ofPeer = CacheRequest.ofUrl(routes, url, Fields.of("X-Beta", "a"));
        String name = VariantName.of(ofPeer.key(), ofPeer.routeIdentity(), VaryKey.ANY);
        edge.cluster().purge(new Purge(Purge.Target.KEYS, List.of(name), false), _ -> {});
        assertThat(edge.get("/", "X-Beta", "a").body()).contains("Edited");
    }

    @Test
    void changingTheValueThatSelectsObservedRequestsEmptiesTheCache() throws IOException {
        start(rule -> rule);
        visit(1);
        edge.edge().activate(routesWith(ruleForHeader("X-Beta=a").with(RouteKey.OBSERVE, true)));
        page = _ -> "Edited";
        edge.edge().activate(routesWith(ruleForHeader("X-Beta=b").with(RouteKey.OBSERVE, true)));
        assertThat(edge.get("/", "X-Beta", "a").body()).contains("Edited");
    }

    private static Rule ruleForHeader(String pattern) {
        return new Rule(
                Glob.of("**"), Conditions.of(NamedPattern.Place.HEADER, pattern), Rule.Source.NONE);
    }

    private Routes routesWith(Rule first) {
        return new Routes(List.of(first, Rules.of(Glob.of("**"), List.of(origin.address()))));
    }

    /** Returns the name and value of the header that identifies a peer with default settings. */
    private String[] peerHeader() {
        long hash = routes(rule -> rule).all().getFirst().route().identity();
        return edge.expectPeer(hash).split(": ", 2);
    }

    @Test
    void observingOneRouteKeepsTheCopiesOfOtherRoutes() throws IOException {
        start(rule -> rule);
        visit(1);
        Rule shop = Rules.of(Glob.of("/shop/**"), List.of(origin.address()));
        Rule rest = Rules.of(Glob.of("**"), List.of(origin.address()));
        edge.edge().activate(new Routes(List.of(shop.with(RouteKey.OBSERVE, true), rest)));
        edge.pass(Duration.ofSeconds(1));
        assertThat(EdgeRig.status(edge.get("/"))).contains("hit");
    }

    @Test
    void oldCopiesAreRemovedWhenAnExemptionFromObservingIsDeleted() throws IOException {
        start(rule -> rule);
        Rule shop = Rules.of(Glob.of("/shop/**"), List.of(origin.address()));
        Rule rest = Rules.of(Glob.of("**"), List.of(origin.address()));
        Rule observed = rest.with(RouteKey.OBSERVE, true);
        edge.edge().activate(new Routes(List.of(shop.with(RouteKey.OBSERVE, false), observed)));
        edge.get("/shop/hats");
        edge.pass(Duration.ofSeconds(1));
        edge.edge().activate(new Routes(List.of(observed)));
        page = _ -> "Edited";
        edge.pass(Duration.ofSeconds(1));
        edge.edge().activate(new Routes(List.of(rest)));
        assertThat(edge.get("/shop/hats").body()).contains("Edited");
    }

    @Test
    void theReportIsResetWhenTheLastExemptionFromObservingIsDeleted() throws IOException {
        start(rule -> rule);
        Rule shop =
                Rules.of(Glob.of("/shop/**"), List.of(origin.address()))
                        .with(RouteKey.OBSERVE, false);
        Rule rest = Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.OBSERVE, true);
        edge.edge().activate(new Routes(List.of(shop, rest)));
        visit(1);
        edge.edge().activate(new Routes(List.of(shop, rest)));
        assertThat(report().observed().requests()).as("after reloading the same rules").isOne();

        edge.edge().activate(new Routes(List.of(rest)));
        assertThat(report()).isEqualTo(AuditLog.Report.EMPTY);
    }

    @Test
    void nothingThatWasStoredWhileObservingIsServedLater() throws IOException {
        page = AuditTest::greeting;
        observe();
        visitSignedIn(1);
        edge.edge().activate(routes(rule -> rule));
        assertThat(visit(2).body()).contains("guest");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max-age=60",
                "public, max-age=60",
                "no-store",
                "max-age=60\r\nVary: Cookie"
            })
    void observingSendsEachSignedInRequestExactlyOnce(String directives) throws IOException {
        headers = "Cache-Control: " + directives + "\r\n";
        page = request -> greeting(request) + " " + nonce();
        observe();
        for (int i = 0; i < 6; i++) {
            String cookies = "_ga=1; user=member" + i % 3;
            assertThat(visit(i % 3, "Cookie", cookies).body()).contains(cookies);
            edge.pass(Duration.ofSeconds(2));
        }
        assertThat(origin.requests()).filteredOn(each -> each.field("Cookie") != null).hasSize(6);
    }

    @Test
    void observingCountsTheWaitForAPageThatIsRenderedAfterItsHeaders() throws IOException {
        renderingTime = Duration.ofMillis(300);
        observe();
        for (int i = 0; i < 3; i++) {
            visit(i);
        }
        assertThat(report().observed().waitMicros()).isEqualTo(900_000);
        assertThat(report().saved().waitMicros()).isEqualTo(600_000);
    }

    @Test
    void observingAdmitsCookiesAsUsual() throws IOException {
        headers = "Cache-Control: max-age=60\r\n";
        observe();
        for (int i = 0; i < 5; i++) {
            visitSignedIn(i);
        }
        assertThat(report().saved().requests())
                .as("four hits, less one request as a guest")
                .isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"wordpress, a=b", "'',"})
    void observingKeepsTheCookiesThatOnlyAPresetRemoves(String preset, @Nullable String expected)
            throws IOException {
        start(rule ->
                new Rule(rule.pattern(), rule.conditions(), new Rule.Source(0, preset, false))
                        .with(RouteKey.ORIGIN, List.of(origin.address()))
                        .with(RouteKey.OBSERVE, true)
                        .with(RouteKey.REQUEST_HEADERS, Rules.fields(Map.of("Cookie", ""))));
        visit(1, "Cookie", "a=b");
        assertThat(origin.requests().getFirst().field("Cookie")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Welcome | SAME
                    Welcome NONCE | VOLATILE
                    Printed at TIME | VOLATILE
                    Rendered in DELAY ms | VOLATILE
                    <q>QUOTE</q> | VOLATILE
                    Edition EDITION | OUTDATED
                    EDITION NONCE TIME | OUTDATED
                    BOT is welcome to read edition EDITION | OUTDATED
                    USER | PERSONALIZED
                    USER NONCE | PERSONALIZED
                    NONCE ADDRESS TIME | PERSONALIZED
                    LANGUAGE EDITION | PERSONALIZED
                    <q>QUOTE</q> USER | PERSONALIZED
                    <q>QUOTE</q></p><p>Signed in as USER | PERSONALIZED
                    """)
    void differencesAreToldApart(String template, AuditLog.Result expected) throws IOException {
        var edition = new AtomicInteger();
        headers += "Content-Encoding: gzip\r\n";
        page =
                request ->
                        template.replace("NONCE", nonce())
                                .replace("TIME", edge.now().toString())
                                .replace("DELAY", random.nextInt(4) == 0 ? "9" : "1")
                                .replace(
                                        "QUOTE",
                                        String.join(
                                                " ",
                                                Stream.generate(this::nonce)
                                                        .limit(2 + random.nextInt(20))
                                                        .toList()))
                                .replace("EDITION", "number" + edition)
                                .replace(
                                        "BOT",
                                        request.field("User-Agent") == null
                                                ? "Everyone"
                                                : "A robot")
                                .replace("USER", greeting(request))
                                .replace("ADDRESS", "" + request.field("X-Forwarded-For"))
                                .replace(
                                        "LANGUAGE",
                                        "de".equals(request.field("Accept-Language"))
                                                ? "Hallo"
                                                : "Hello");
        start(rule ->
                rule.with(RouteKey.OBSERVE, true)
                        .with(RouteKey.PASS_COOKIES, List.of(Glob.ofText("none"))));
        for (int i = 0; i < 10; i++) {
            edition.set(i / 6);
            visit(
                    i,
                    "Cookie",
                    "user=member" + i,
                    "Accept-Encoding",
                    "gzip, zstd",
                    "Accept-Language",
                    i % 2 == 0 ? "de" : "en");
            edge.pass(Duration.ofSeconds(20));
        }
        assertThat(report().counts().worst()).isEqualTo(expected);
        assertThat(report().counts().checked()).isEqualTo(10);
        assertThat(report().toString()).doesNotContain("member", "198.51");
    }

    @ParameterizedTest
    @ValueSource(strings = {"302 Found", "400 Bad Request", "403 Forbidden", "404 Not Found"})
    void aLeakIsFoundOnAPageThatRefusesGuests(String refusal) throws IOException {
        status = request -> request.field("Cookie") == null ? refusal : "200 OK";
        page = AuditTest::greeting;
        observe();
        visitAsMembers(4);
        assertThat(report().counts().personalized()).isEqualTo(4);
        assertThat(origin.requests()).filteredOn(each -> each.field("Cookie") != null).hasSize(4);
    }

    @Test
    void anOriginThatRefusesRobotsRaisesNoAlarm() throws IOException {
        status = request -> request.field("User-Agent") == null ? "200 OK" : "403 Forbidden";
        page = _ -> nonce();
        observe();
        visitAsMembers(4);
        assertThat(report().counts().personalized()).isZero();
    }

    @Test
    void bannedClientsNeitherRaiseAnAlarmNorStopSharing() throws IOException {
        observe();
        visit(0);
        status =
                request ->
                        "scanner".equals(request.field("User-Agent"))
                                ? "403 Forbidden\r\nCache-Control: no-store"
                                : "200 OK";
        for (int i = 1; i <= 3; i++) {
            visit(i, "User-Agent", "scanner");
        }
        assertThat(report().counts().worst()).isEqualTo(AuditLog.Result.SAME);
        assertThat(edge.edge().personalizedPages()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSC", "HX-Request"})
    void aLeakIsFoundInAPageFragment(String selector) throws IOException {
        headers += "Vary: " + selector + "\r\n";
        page = request -> request.field(selector) == null ? "Welcome" : greeting(request);
        observe();
        visit(1, selector, "1", "Cookie", "user=one");
        visit(2, selector, "1", "Cookie", "user=two");
        assertThat(report().counts().personalized()).isEqualTo(2);
        assertThat(origin.requests()).filteredOn(each -> each.field("Cookie") != null).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({"api_key, Accept", "X-API-Key, X-API-Key"})
    void anApiKeyIsNotSentAgain(String name, String vary) throws IOException {
        headers += "Vary: " + vary + "\r\n";
        page = request -> "Hello " + request.field(name) + " " + nonce();
        observe();
        visit(1);
        for (int i = 0; i < 2; i++) {
            visit(2, name, "secret");
            edge.pass(Duration.ofSeconds(3));
        }
        assertThat(origin.requests()).filteredOn(each -> each.field(name) != null).hasSize(2);
    }

    @Test
    void aTokenInThePathIsNotReported() throws IOException {
        page = _ -> nonce();
        observe();
        for (int i = 0; i < 2; i++) {
            edge.get("/invoice/9f8a7b6c5d4e3f2a1b0c/view");
        }
        assertThat(report().pages().keySet())
                .containsExactly("http://127.0.0.1:" + edge.port() + "/invoice/REDACTED/view");
    }

    @Test
    void oneClientCannotUseUpTheRequestsOfAnObservation() throws IOException {
        page = request -> greeting(request) + " " + nonce();
        observe();
        for (int i = 0; i < 350; i++) {
            edge.get("/" + i, "X-Forwarded-For", "203.0.113.1", "Cookie", "user=attacker");
        }
        long before = report().counts().personalized();
        assertThat(before).as("the leaks that one burst of visits reveals").isBetween(100L, 125L);
        visitSignedIn(1);
        assertThat(report().counts().personalized()).isEqualTo(before + 1);
    }

    @Test
    void observingStillFindsLeaksAfterItsInitialRequestsAreSpent() throws IOException {
        page = request -> greeting(request) + " " + nonce();
        observe();
        long before = 0;
        for (int i = 0; i < 420; i++) {
            before = i == 350 ? report().counts().personalized() : before;
            edge.get("/" + i, "X-Forwarded-For", "203.0.113." + i % 250, "Cookie", "user=" + i);
            edge.pass(Duration.ofSeconds(2));
        }
        assertThat(report().counts().personalized()).isGreaterThan(before);
    }

    @Test
    void followUpChecksAreChargedToTheClientThatProvokedThem() throws IOException {
        page = request -> "You came from " + request.field("Referer");
        observe();
        visit(0);
        visit(66, "Referer", "elsewhere");
        assertThat(report().counts().personalized()).isOne();
        edge.edge().activate(routes(rule -> rule));
        for (int i = 1; i < 20; i++) {
            visit(i);
            visitSignedIn(i);
        }
        edge.pass(Duration.ofMinutes(2));

        chargedRequests = 0;
        for (int i = 0; i < 1_500; i++) {
            edge.get("/other", "X-Forwarded-For", "198.51.100.66");
        }
        assertThat(chargedRequests).isZero();
        visitAsGuestUntilChecked();
        assertThat(chargedRequests).isOne();
    }

    @Test
    void aGenericPageDoesNotResumeSharingOfPersonalizedDataAtTheSameUrl() throws IOException {
        String json = "application/json";
        headers += "Vary: Accept\r\n";
        page = request -> json.equals(request.field("Accept")) ? greeting(request) : "Welcome";
        observe();
        for (String type : List.of(json, "text/html")) {
            for (int i = 0; i < 3; i++) {
                visit(i, "Cookie", "user=" + i, "Accept", type);
                edge.pass(Duration.ofSeconds(2));
            }
        }
        edge.edge().activate(routes(rule -> rule));
        visit(5, "Cookie", "user=5", "Accept", json);
        assertThat(visit(6, "Accept", json).body()).contains("guest");
    }

    private static String article(Conversation.Request request) {
        return greeting(request) + " and more text".repeat(20);
    }

    @ParameterizedTest
    @ValueSource(strings = {"&#43;", "&#x2B;", "&#x2F;", "\\/", "\\\\\\/", "\\u002b"})
    void anEscapeInANonceRaisesNoAlarm(String escape) throws IOException {
        page = request -> nonce() + (request.field("Cookie") != null ? escape : "") + nonce();
        observe();
        visitAsMembers(2);
        assertThat(report().counts().worst()).isEqualTo(AuditLog.Result.VOLATILE);
    }

    @Test
    void aLeakIsFoundOnAPageThatIsServedStaleAutomatically() throws IOException {
        headers = "Cache-Control: public, max-age=10\r\n";
        startSuspicious();
        edge.edge()
                .activate(
                        routes(rule ->
                                rule.with(RouteKey.PASS_COOKIES, List.of(Glob.ofText("none")))
                                        .with(RouteKey.STALE_WHILE_REVALIDATE, StaleWindow.AUTO)));
        for (int i = 0; i < 5; i++) {
            visit(1);
            edge.pass(Duration.ofSeconds(11));
        }
        long served = edge.edge().counters().autoStale.sum();
        assertThat(served).isPositive();
        assertThat(visitSignedIn(3).body()).contains("member3");
        assertThat(report().counts().personalized()).isOne();
        assertThat(edge.edge().counters().autoStale.sum()).isEqualTo(served);
    }

    @Test
    void aRevalidationDoesNotCancelTheCheckOfAGuestsStaleHit() throws IOException {
        headers = "Cache-Control: public, max-age=1, stale-while-revalidate=600\r\n";
        page = request -> nonce() + " Our prices for " + request.field("Accept-Language");
        observe();
        visit(1);
        visit(2, "Accept-Language", "de");
        assertThat(report().counts().personalized()).isOne();
        edge.edge().activate(routes(rule -> rule));
        visit(1);
        edge.pass(Duration.ofSeconds(2));
        edge.holdWorkers("edge-catalog");
        visit(3, "Accept-Language", "fr");
        edge.settle();
        edge.releaseWorkers();
        assertThat(report().counts().personalized()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void anOperatorWhoTestsAloneFindsEveryLeak(int pauseSeconds) throws IOException {
        page = request -> greeting(request) + " " + nonce();
        observe();
        for (int i = 0; i < 60; i++) {
            edge.get("/" + i, "Cookie", "user=operator");
            edge.get("/" + i);
            edge.pass(Duration.ofSeconds(pauseSeconds));
        }
        assertThat(
                        report().pages().values().stream()
                                .filter(each -> each.personalized() > 0)
                                .count())
                .isEqualTo(60);
    }

    @ParameterizedTest
    @CsvSource({
        "b2b-vs-b2c-marketing, b2b-vs-b2c-marketing",
        "I18n_and_L10n_Guide.html, I18n_and_L10n_Guide.html",
        "galaxy-s24-ultra-5g-256gb-s928b, galaxy-s24-ultra-5g-256gb-s928b",
        "invoice-3f2a9c1b-face-4d2e-8a1b-9f8a7b6c5d4e.pdf, invoice-REDACTED.pdf",
        "thanks?to=jane.doe%2Bshop%40example.com&page=2, thanks?to=REDACTED&page=2",
        "users/jane@example.com/orders, users/REDACTED/orders",
        "@jane/lib@1.2.3/logo@2x.png, @jane/lib@1.2.3/logo@2x.png",
        "Xk3_a9Qz-7Lm2-Pw8_R4t, REDACTED"
    })
    void aReportedUrlKeepsItsWordsButNotItsTokens(String name, String shown) throws IOException {
        page = AuditTest::greeting;
        observe();
        edge.get("/" + name, "Cookie", "user=one");
        assertThat(report().pages().keySet())
                .containsExactly("http://127.0.0.1:" + edge.port() + "/" + shown);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDifferenceThatCannotBeInvestigatedIsReported(boolean isMembersCopy) throws IOException {
        page = AuditTest::greeting;
        status = _ -> origin.requests().size() > 2 ? "429 Too Many Requests" : "200 OK";
        observe();
        if (!isMembersCopy) {
            visit(1);
        }
        visitSignedIn(2);
        assertThat(report().pages().values()).containsExactly(new AuditLog.Counts(0, 0, 0, 0, 1));
    }

    @Test
    void extraRequestsTakeTurnsUnderMaxRequests() throws IOException {
        page = AuditTest::greeting;
        start(rule -> rule.with(RouteKey.MAX_REQUESTS, 2).with(RouteKey.OBSERVE, true));
        for (int i = 0; i < 4; i++) {
            edge.get("/" + i, "Cookie", "user=one");
        }
        renderingTime = Duration.ofMillis(100);
        edge.pass(Duration.ofSeconds(5));
        assertThat(report().counts().personalized()).isEqualTo(4);
    }

    @Test
    void aWitnessIsRecognizedAfterAnAnalyticsCookieHasChanged() throws IOException {
        page = AuditTest::greeting;
        observe();
        visit(1);
        visit(2, "Cookie", "user=two; _ga_X=1");
        assertThat(report().counts().personalized()).isOne();
        edge.edge().activate(routes(rule -> rule));
        visit(1);
        assertThat(visit(2, "Cookie", "user=two; _ga_X=2").body()).contains("user=two");
    }

    /** Caches a page for which the next signed-in visitors will be checked. */
    private void startSuspicious() throws IOException {
        page = AuditTest::greeting;
        observe();
        visit(1);
        visitSignedIn(2);
        assertThat(report().counts().personalized()).isOne();
        edge.edge()
                .activate(
                        routes(rule ->
                                rule.with(RouteKey.PASS_COOKIES, List.of(Glob.ofText("none")))));
        visit(1);
    }

    @Test
    void aCheckSendsCredentialsOnceAndDeliversTheResponse() throws IOException {
        startSuspicious();
        headers += "Set-Cookie: token=renewed\r\n";
        var response = visitSignedIn(3);
        assertThat(response.body()).contains("member3");
        assertThat(response.headers().allValues("Set-Cookie")).containsExactly("token=renewed");
        assertThat(response.headers().allValues("Cache-Control"))
                .containsExactly("private, max-age=3600");
        assertThat(EdgeRig.status(response)).contains("detail=checked");
        assertThat(report().counts().personalized()).isOne();
        assertThat(origin.requests())
                .filteredOn(each -> "user=member3".equals(each.field("Cookie")))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "503 Unavailable, false",
        "429 Too Many Requests, false",
        "malformed, false",
        "200 OK, true"
    })
    void aFailedCheckFallsBackToTheCache(String statusLine, boolean hangs) throws IOException {
        startSuspicious();
        status = _ -> statusLine;
        isHanging = hangs;
        var call = edge.begin("GET", "/", "", "Cookie", "user=member3");
        edge.pass(Duration.ofSeconds(6));
        assertThat(EdgeRig.status(call.get())).contains("hit");
        assertThat(origin.requests().getLast().field("Cookie")).isEqualTo("user=member3");
    }

    @Test
    void aFailedCheckIsNotRepeatedForTheSameRequest() throws IOException {
        startSuspicious();
        isHanging = true;
        var call = edge.begin("GET", "/", "", "Cookie", "user=jane");
        edge.pass(Duration.ofSeconds(1));
        isHanging = false;
        // A new witness makes all visitors eligible for another follow-up check.
        visitSignedIn(3);
        edge.pass(Duration.ofSeconds(7));
        assertThat(EdgeRig.status(call.get())).contains("hit");
        assertThat(origin.requests())
                .filteredOn(each -> "user=jane".equals(each.field("Cookie")))
                .hasSize(1);
    }

    @Test
    void aFailedCheckDoesNotFallBackToTheCacheOnceSharingHasStopped() throws IOException {
        startSuspicious();
        edge.edge().activate(routes(rule -> rule));
        visit(1);
        isHanging = true;
        var jane = edge.begin("GET", "/", "", "Cookie", "user=jane");
        var john = edge.begin("GET", "/", "", "Cookie", "user=john");
        edge.pass(Duration.ofSeconds(1));
        isHanging = false;
        visitSignedIn(3);
        visitSignedIn(4);
        edge.pass(Duration.ofSeconds(7));
        assertThat(jane.get().body()).contains("jane");
        assertThat(john.get().body()).contains("john");
    }

    @Test
    void aFailedCheckDoesNotFallBackToAPurgedCopy() throws IOException {
        startSuspicious();
        isHanging = true;
        var call = edge.begin("GET", "/", "", "Cookie", "user=three");
        edge.pass(Duration.ofSeconds(1));
        isHanging = false;
        page = _ -> "Edited";
        String url = "http://127.0.0.1:" + edge.port() + "/";
        edge.cluster().purge(new Purge(Purge.Target.KEYS, List.of(url), false), _ -> {});
        edge.pass(Duration.ofSeconds(5));
        assertThat(call.get().body()).contains("Edited");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVisitorWhoPosesAsABotCannotStopSharing(boolean fillsTheCache) throws IOException {
        String bot = "Mozilla/5.0 (compatible; ExampleBot)";
        page =
                request ->
                        String.valueOf(request.field("User-Agent")).contains("compatible")
                                ? "Prerendered"
                                : "Welcome";
        start(rule -> rule);
        visit(66, "User-Agent", fillsTheCache ? bot : "Firefox");
        for (int i = 0; i < 2_000 && !fillsTheCache && chargedRequests == 0; i++) {
            visit(66, "User-Agent", bot);
        }
        for (int i = 0; i < 2_000; i++) {
            assertThat(EdgeRig.status(visit(i % 20, "User-Agent", "Firefox")))
                    .doesNotContain("personalized");
            edge.pass(Duration.ofMillis(100));
        }
        assertThat(report().counts().checked()).isPositive();
        assertThat(visit(1, "User-Agent", "Firefox").body()).contains("Welcome");
    }

    @Test
    void observingForwardsOnlyIfCachedRequests() throws IOException {
        observe();
        assertThat(visit(1, "Cache-Control", "only-if-cached").statusCode()).isEqualTo(200);
        visit(1);
        assertThat(visit(1, "Cache-Control", "only-if-cached").statusCode()).isEqualTo(200);
        assertThat(origin.requests()).hasSize(3);
        assertThat(report().saved().requests()).isOne();
    }

    private void visitAsMembers(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            visitSignedIn(i);
            edge.pass(Duration.ofSeconds(2));
        }
    }

    @Test
    void aRareBannerIsNotMistakenForPersonalization() throws IOException {
        page = _ -> origin.requests().size() % 10 == 0 ? "Sale" : "Welcome";
        observe();
        for (int i = 0; i < 40; i++) {
            visit(i);
            edge.pass(Duration.ofSeconds(2));
        }
        assertThat(report().counts().worst()).isEqualTo(AuditLog.Result.VOLATILE);
    }

    @Test
    void aLargeResponseIsCountedButNotCompared() throws IOException {
        page = _ -> "x".repeat(RecordedResponse.MAX_BYTES);
        observe();
        visit(1);
        assertThat(visit(2).body()).hasSizeGreaterThan(RecordedResponse.MAX_BYTES);
        assertThat(report().saved().requests()).isOne();
        assertThat(report().counts().checked()).isZero();
    }

    @Test
    void checksAreEarnedByHitsAndCharged() throws IOException {
        start(rule -> rule);
        for (int i = 0; i < 500; i++) {
            visit(1);
        }
        assertThat(origin.requests()).hasSize(1);
        visitAsGuestUntilChecked();
        assertThat(report().counts()).isEqualTo(new AuditLog.Counts(1, 0, 0, 0, 0));
        assertThat(origin.requests()).hasSize(2);
        assertThat(chargedRequests).isOne();
    }

    @Test
    void aLeakedCopyIsPurgedEvenIfItsOwnerNeverReturns() throws IOException {
        page = request -> "admin=1".equals(request.field("Cookie")) ? "Secret" : "Welcome";
        start(rule -> rule);
        visit(9, "Cookie", "admin=1");
        visitUntilChecked(1);
        assertThat(visit(2).body()).contains("Welcome");
    }

    @Test
    void aMembersCopyIsRecognizedAfterAGuestWasChecked() throws IOException {
        hasBudget = false;
        page = request -> request.field("Cookie") == null ? "Subscribe" : "The article";
        start(rule -> rule);
        visitSignedIn(9);
        visitAsGuestUntilChecked();
        visitAsMembers(8);
        assertThat(EdgeRig.status(visit(99))).contains("detail=personalized");
    }

    @Test
    void observingReportsAMembersCopyEvenIfItsOwnerNeverReturns() throws IOException {
        page = AuditTest::greeting;
        observe();
        visitSignedIn(1);
        assertThat(report().counts().personalized()).isOne();
    }

    @Test
    void observingReportsAVersionThatSeemedOutdatedIfTheOriginSendsItAgain() throws IOException {
        page = request -> request.field("Accept-Language") == null ? "Hello" : "Hallo";
        observe();
        visit(1, "Accept-Language", "de");
        visit(2);
        assertThat(report().counts().worst()).isEqualTo(AuditLog.Result.OUTDATED);
        visit(3, "Accept-Language", "de");
        assertThat(report().counts().worst()).isEqualTo(AuditLog.Result.PERSONALIZED);
    }

    @Test
    void aPageThatIsEditedDuringACheckIsNotPersonalized() throws IOException {
        observe();
        visitAsMembers(2);
        page =
                request -> {
                    page = _ -> "Second edit";
                    return "First edit";
                };
        visitSignedIn(3);
        assertThat(report().counts().worst()).isEqualTo(AuditLog.Result.OUTDATED);
    }

    @Test
    void aConditionalRequestIsCheckedAndCannotKeepAnotherVisitorsVersion() throws IOException {
        headers += "ETag: \"template\"\r\n";
        startSuspicious();
        for (String detail : List.of("detail=checked", "detail=personalized")) {
            var response = visit(3, "Cookie", "user=three", "If-None-Match", "\"template\"");
            assertThat(EdgeRig.status(response)).contains(detail);
            assertThat(response.body()).contains("user=three");
            edge.pass(Duration.ofSeconds(2));
        }
        assertThat(origin.requests()).allMatch(each -> each.field("If-None-Match") == null);
    }

    @ParameterizedTest
    @CsvSource({
        "GET, Accept, */*",
        "HEAD, Accept, */*",
        "POST, Accept, */*",
        "OPTIONS, Accept, */*",
        "GET, Range, bytes=0-3",
        "GET, If-None-Match, *",
        "GET, Authorization, Bearer a",
        "GET, Cache-Control, max-stale"
    })
    void observingForwardsEveryKindOfRequestForACachedPage(String method, String name, String value)
            throws IOException {
        observe();
        visit(1);
        headers += "X-Edition: 2\r\n";
        assertThat(edge.send(method, "/", "", name, value).headers().allValues("X-Edition"))
                .containsExactly("2");
        assertThat(origin.requests().get(1).field(name)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource({"Cookie, customer=1", "Cookie, _ga=1", "Accept-Language, de", "User-Agent, Mobile"})
    void observingFindsAnOfferNextToANonceInOneBurstOfVisits(String name, String value)
            throws IOException {
        page = request -> (value.equals(request.field(name)) ? "Save 10% " : "") + nonce();
        observe();
        visit(0);
        visit(1, name, value);
        visit(2);
        assertThat(report().counts()).isEqualTo(new AuditLog.Counts(2, 1, 0, 1, 0));
    }

    private void visitAsGuestUntilChecked() throws IOException {
        for (int i = 0; i < 2_000 && chargedRequests == 0; i++) {
            visit(1);
        }
        edge.pass(Duration.ofSeconds(2));
    }

    private void visitUntilChecked(int visitor) throws IOException {
        for (int i = 0; i < 2_000 && chargedRequests == 0; i++) {
            visitSignedIn(visitor);
        }
        edge.pass(Duration.ofSeconds(2));
    }

    @Test
    void aLeakingPageIsNotSharedUntilItIsFixedEvenAfterARestart() throws IOException {
        page = request -> greeting(request) + " " + nonce();
        start(rule -> rule);
        visitSignedIn(9);
        visitUntilChecked(1);
        assertThat(visit(8).body()).as("the leaked copy is purged").contains("guest");
        visitSignedIn(2);
        visitSignedIn(3);
        assertThat(visitSignedIn(4).body()).contains("member4");

        edge.close();
        start(rule -> rule);
        for (int i = 0; i < 25; i++) {
            visit(i);
            edge.pass(Duration.ofSeconds(2));
        }
        assertThat(EdgeRig.status(visitSignedIn(5)))
                .as("guests cannot vouch for members")
                .contains("detail=personalized");

        page = _ -> "Welcome " + nonce();
        for (int i = 0; i < 45; i++) {
            visitSignedIn(i);
            edge.pass(Duration.ofSeconds(2));
        }
        // An only-if-cached request is never selected for a check.
        var response = visit(5, "Cookie", "user=member5", "Cache-Control", "only-if-cached");
        assertThat(EdgeRig.status(response)).contains("hit");
        assertThat(edge.edge().personalizedPages()).isEmpty();
    }

    @Test
    void oneAddressCannotStopSharingForOthers() throws IOException {
        page =
                request ->
                        String.valueOf(request.field("X-Forwarded-For")).startsWith("198.51.100.66")
                                ? greeting(request)
                                : "Welcome";
        start(rule -> rule);
        visit(1);
        visitUntilChecked(66);
        for (int i = 0; i < 30; i++) {
            visit(66, "Cookie", "user=" + nonce());
            edge.pass(Duration.ofSeconds(1));
        }
        assertThat(EdgeRig.status(visitSignedIn(66))).contains("detail=personalized");
        assertThat(EdgeRig.status(visitSignedIn(2))).contains("detail=checked");
        assertThat(EdgeRig.status(visitSignedIn(2))).contains("hit");
        assertThat(EdgeRig.status(visit(66))).contains("hit");
        assertThat(chargedRequests).isLessThan(25);
    }
}
