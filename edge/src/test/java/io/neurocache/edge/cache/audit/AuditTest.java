package io.neurocache.edge.cache.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.Sha256;
import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.PrecedingText;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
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
import java.util.Collections;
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

    private static final String OLD = "Last-Modified: Mon, 01 Jan 1990 00:00:00 GMT\r\n";

    @TempDir Path folder;

    private final Random random = new Random(1);
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
    private VirtualEdge edge;
    private Function<Conversation.Request, String> page = _ -> "Welcome";
    private Function<Conversation.Request, String> status = _ -> "200 OK";
    private String headers = CACHEABLE;
    private final CountDownLatch testEnded = new CountDownLatch(1);
    private boolean isHanging;
    private String host = HostMap.ANY;
    private Duration renderingTime = Duration.ZERO;

    private void respond(Conversation.Request request, Conversation with)
            throws IOException, InterruptedException {
        if (isHanging) {
            with.await(testEnded);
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

    private Routes routes(UnaryOperator<Rule> settings) {
        Rule rule =
                settings.apply(
                        Rules.of(Glob.of("**"), List.of(origin.address()))
                                .with(
                                        RouteKey.IGNORE_RANDOM,
                                        List.of(PrecedingText.parse("request"))));
        return new Routes(
                new HostMap<>(Map.of(host, new Site(List.of(host), true, false, List.of(rule)))),
                List.of(),
                List.of(AddressRange.parse("127.0.0.1")));
    }

    private void start(UnaryOperator<Rule> settings) throws IOException {
        edge =
                VirtualEdge.start(folder, routes(settings), core -> new FakeCluster(core::apply))
                        .inBrowser();
    }

    private void observe() throws IOException {
        start(rule -> rule.with(RouteKey.OBSERVE, true));
        edge.pass(Duration.ofSeconds(2));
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
        return visit(visitor, "Cookie", "user=name" + visitor);
    }

    private AuditLog.Report report() {
        edge.pass(Duration.ofSeconds(2));
        return edge.edge().counters().audit.reports().getOrDefault("*", AuditLog.Report.EMPTY);
    }

    private String nonce() {
        return Long.toHexString(random.nextLong());
    }

    private static String greeting(Conversation.Request request) {
        return "Hello " + Objects.requireNonNullElse(request.field("Cookie"), "stranger");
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
        assertThat(report().counts()).isEqualTo(new AuditLog.Counts(9, 0, 0, 0, 0, 0));

        edge.edge().activate(routes(rule -> rule));
        for (int i = 0; i < 12; i++) {
            visit(i);
            edge.pass(Duration.ofSeconds(3));
        }
        assertThat(origin.requests()).hasSize(12 + 3);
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
    void nothingThatWasStoredWhileObservingIsServedLater() throws IOException {
        page = AuditTest::greeting;
        observe();
        visit(1);
        edge.pass(Duration.ofSeconds(1));
        page = _ -> "Edited";
        edge.edge().activate(routes(rule -> rule));
        assertThat(visit(2).body()).contains("Edited");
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
            String cookies = "_ga=1; user=name" + i % 3;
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
        var call = edge.begin("GET", "/", "", "Cookie", "user=name3");
        edge.pass(Duration.ofSeconds(6));
        assertThat(EdgeRig.status(call.get())).contains("hit");
        assertThat(origin.requests())
                .filteredOn(each -> "user=name3".equals(each.field("Cookie")))
                .hasSize(1);
    }

    @Test
    void aFailedCheckIsNotRepeatedForTheSameRequest() throws IOException {
        startSuspicious();
        isHanging = true;
        var call = edge.begin("GET", "/", "", "Cookie", "user=jane");
        edge.pass(Duration.ofSeconds(1));
        isHanging = false;
        edge.pass(Duration.ofSeconds(7));
        assertThat(EdgeRig.status(call.get())).contains("; hit");
        assertThat(origin.requests())
                .filteredOn(each -> "user=jane".equals(each.field("Cookie")))
                .hasSize(1);
        assertThat(EdgeRig.status(visitSignedIn(3)))
                .as("another check was due")
                .contains("detail=checked");
    }

    @Test
    void aLeakIsFoundOnAPageThatIsAlwaysServedStale() throws IOException {
        headers = "Cache-Control: public, max-age=1, stale-while-revalidate=600\r\n";
        startSuspicious();
        assertThat(edge.edge().personalizedPages()).isEmpty();
        for (int i = 3; i < 12; i++) {
            visitSignedIn(i);
            edge.pass(Duration.ofSeconds(2));
        }
        assertThat(edge.edge().personalizedPages()).hasSize(1);
    }

    @Test
    void aVisitorWaitsForTheSlotOfAnExtraRequest() throws IOException {
        page = AuditTest::greeting;
        renderingTime = Duration.ofSeconds(1);
        start(rule -> rule.with(RouteKey.MAX_REQUESTS, 1).with(RouteKey.OBSERVE, true));
        edge.pass(Duration.ofSeconds(2));
        visit(1);
        for (int i = 0;
                !String.valueOf(origin.requests().getLast().field("User-Agent"))
                        .endsWith("NeuroCache");
                i++) {
            assertThat(i).isLessThan(20);
            visitSignedIn(2);
            edge.pass(Duration.ofMillis(100));
        }
        var call = edge.begin("GET", "/", "", "Cookie", "user=jane");
        edge.pass(Duration.ofMillis(100));
        assertThat(origin.requests().getLast().field("User-Agent")).endsWith("NeuroCache");
        assertThat(call.get().statusCode()).isEqualTo(200);
        // Let the check of the last response finish before the edge is closed.
        edge.pass(Duration.ofSeconds(15));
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

    @Test
    void observingForwardsOnlyIfCachedRequests() throws IOException {
        observe();
        assertThat(visit(1, "Cache-Control", "only-if-cached").statusCode()).isEqualTo(200);
        visit(1);
        assertThat(visit(1, "Cache-Control", "only-if-cached").statusCode()).isEqualTo(200);
        assertThat(origin.requests()).hasSize(3);
        assertThat(report().saved().requests()).isOne();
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
    @ValueSource(strings = {"a.example.com", "*.example.com"})
    void aTrialPurgesEveryKindOfHost(String name) throws IOException {
        host = name;
        start(rule -> rule);
        edge.ask("GET", "a.example.com", "/");
        page = _ -> "Edited";
        assertThat(edge.ask("GET", "a.example.com", "/")).contains("Welcome");
        edge.edge().activate(routes(rule -> rule.with(RouteKey.OBSERVE, true)));
        edge.pass(Duration.ofSeconds(2));
        edge.edge().activate(routes(rule -> rule));
        assertThat(edge.ask("GET", "a.example.com", "/")).contains("Edited");
    }

    @Test
    void theReportIsResetOnlyWhenTheRulesChange() throws IOException {
        observe();
        visit(1);
        edge.edge().activate(routes(rule -> rule.with(RouteKey.OBSERVE, true)));
        assertThat(report().uncomparedPages()).isOne();
        edge.edge().activate(routes(rule -> rule));
        assertThat(report()).isEqualTo(AuditLog.Report.EMPTY);
    }

    @ParameterizedTest
    @CsvSource({
        "Welcome, SAME, 0",
        "Welcome NONCE TIME, VOLATILE, 0",
        "SHUFFLED, INCONCLUSIVE, 3",
        "Welcome TOKEN, INCONCLUSIVE, 3",
        "EDITION NONCE, OUTDATED, 1",
        "COOKIE NONCE, PERSONALIZED, 6",
        "ADDRESS, PERSONALIZED, 6",
        "LANGUAGE, PERSONALIZED, 16"
    })
    void aTrialTellsDifferencesApartWithFewRequests(
            String template, AuditLog.Result expected, int maxExtra) throws IOException {
        var visits = new AtomicInteger();
        List<String> products = Arrays.asList("hat", "cap", "belt", "shirt", "scarf");
        headers += "Content-Encoding: gzip\r\n";
        page =
                request -> {
                    Collections.shuffle(products, random);
                    return template.replace("NONCE", "request=" + nonce())
                            .replace("TOKEN", nonce())
                            .replace("TIME", edge.now().toString())
                            .replace("SHUFFLED", products.subList(0, 4).toString())
                            .replace("EDITION", visits.get() < 30 ? "old" : "new")
                            .replace("COOKIE", greeting(request))
                            .replace("ADDRESS", String.valueOf(request.field("X-Forwarded-For")))
                            .replace(
                                    "LANGUAGE",
                                    "de".equals(request.field("Accept-Language"))
                                            ? "Hallo"
                                            : "Hello");
                };
        observe();
        for (int i = 1; i <= 90; i++) {
            visits.set(i);
            visit(
                    i,
                    "Cookie",
                    "_ga=" + i,
                    "Accept-Encoding",
                    "gzip",
                    "Accept-Language",
                    i % 2 == 0 ? "de" : "en");
            edge.pass(Duration.ofSeconds(2));
            assertThat(origin.requests()).hasSizeLessThanOrEqualTo(i + Math.min(maxExtra, i / 4));
        }
        assertThat(report().counts().worst()).isEqualTo(expected);
        // Every visitor has a cookie, so the first two visits would have been misses.
        assertThat(report().counts().checked()).isEqualTo(88);
        assertThat(origin.requests()).filteredOn(each -> each.field("Cookie") != null).hasSize(90);
        assertThat(origin.requests())
                .filteredOn(each -> "de".equals(each.field("Accept-Language")))
                .hasSize(45);
    }

    @Test
    void aTrialFindsATokenThatBelongsToOneVisitor() throws IOException {
        page = request -> "key=" + Sha256.hex(greeting(request));
        observe();
        for (int i = 0; i < 8; i++) {
            visit(1);
            visitSignedIn(2);
        }
        assertThat(report().counts().personalized()).isEqualTo(8);
    }

    private void refuseAllButTheFirstVisitor() {
        status =
                request ->
                        String.valueOf(request.field("X-Forwarded-For")).startsWith("198.51.100.1")
                                ? "200 OK"
                                : "403 Forbidden";
    }

    @Test
    void aTrialReportsAPageThatTheCacheWouldServeToARefusedVisitor() throws IOException {
        refuseAllButTheFirstVisitor();
        observe();
        visit(1);
        visit(2);
        assertThat(report().counts()).isEqualTo(new AuditLog.Counts(1, 0, 0, 0, 1, 0));
        assertThat(edge.edge().personalizedPages()).hasSize(1);
    }

    @Test
    void aGuessedPageThatIsRefusedToTheNodeNeitherLeaksNorSavesAnything() throws IOException {
        headers = OLD;
        refuseAllButTheFirstVisitor();
        start(rule -> rule.with(RouteKey.CHECK_HITS, true).with(RouteKey.OBSERVE, true));
        for (int i = 0; i < 10; i++) {
            visit(1);
        }
        assertThat(report().saved().requests()).isEqualTo(8);
        visit(2);
        assertThat(report().counts()).isEqualTo(AuditLog.Counts.NONE);
        assertThat(report().saved()).isEqualTo(AuditLog.Load.NONE);
        assertThat(edge.edge().personalizedPages()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aGuessedPageIsNotRequestedForACheckUnlessItsPresetAllowsThat(boolean isObserved)
            throws IOException {
        headers = OLD;
        page = _ -> "Run in " + origin.requests().size() + " ms";
        start(rule -> rule.with(RouteKey.OBSERVE, isObserved));
        for (int i = 0; i < (isObserved ? 30 : 2_000); i++) {
            visit(1 + i % 100);
        }
        assertThat(report().saved().requests()).isEqualTo(isObserved ? 28 : 0);
        assertThat(origin.requests()).hasSize(isObserved ? 30 : 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"_ga=1", "user=a"})
    void aTrialRunsALinkThatIsClickedOnceOnlyOnce(String cookie) throws IOException {
        observe();
        for (int i = 0; i < 20; i++) {
            visit(1);
        }
        edge.get("/confirm/17", "Cookie", cookie);
        edge.pass(Duration.ofMinutes(1));
        assertThat(origin.requests()).hasSize(21);
    }

    @Test
    void aTrialFetchesAPublicPageThatOnlySignedInVisitorsRequest() throws IOException {
        page = AuditTest::greeting;
        observe();
        for (int i = 0; i < 20; i++) {
            visitSignedIn(i % 2);
            edge.pass(Duration.ofSeconds(1));
        }
        assertThat(report().counts().worst()).isEqualTo(AuditLog.Result.PERSONALIZED);
        assertThat(origin.requests()).hasSizeLessThanOrEqualTo(25);
    }

    @Test
    void aLargePageIsCountedButNotJudged() throws IOException {
        page = _ -> "x".repeat(RecordedResponse.MAX_BYTES);
        observe();
        for (int i = 0; i < 8; i++) {
            visit(1);
            edge.pass(Duration.ofSeconds(1));
        }
        assertThat(report().saved().requests()).isPositive();
        assertThat(report().uncomparedPages()).isOne();
    }

    @Test
    void aTokenInThePathIsNotReported() throws IOException {
        page = _ -> nonce();
        observe();
        String token = Sha256.hex("secret");
        for (int i = 0; i < 3; i++) {
            edge.get("/reset/" + token);
        }
        assertThat(report().pages().keySet())
                .singleElement()
                .asString()
                .contains("/reset/")
                .doesNotContain(token);
    }

    @Test
    void checksAreEarnedByHits() throws IOException {
        start(rule -> rule);
        for (int i = 0; i < 500; i++) {
            visit(1);
        }
        assertThat(origin.requests()).hasSize(1);
        visitUntilChecked();
        assertThat(report().counts()).isEqualTo(new AuditLog.Counts(1, 0, 0, 0, 0, 0));
        assertThat(origin.requests()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRouteCanRuleOutChecks(boolean isLimited) throws IOException {
        start(rule ->
                isLimited
                        ? rule.with(RouteKey.MAX_REQUESTS, 1)
                        : rule.with(RouteKey.CHECK_HITS, false));
        for (int i = 0; i < 2_000; i++) {
            visit(1);
        }
        assertThat(origin.requests()).hasSize(1);
    }

    @Test
    void anOutdatedCopyIsReportedButKept() throws IOException {
        start(rule -> rule);
        visit(1);
        page = _ -> "Edited";
        visitUntilChecked();
        assertThat(report().counts().outdated()).isOne();
        assertThat(visit(1).body()).contains("Welcome");
    }

    /**
     * Starts a blog whose page is served for ten hours, with a tip that changes every ten minutes.
     */
    private void startBlog(Function<Conversation.Request, String> article) throws IOException {
        headers = "Cache-Control: public, max-age=3600, stale-while-revalidate=32400\r\n";
        page =
                request -> {
                    long tip = edge.now().getEpochSecond() / 600;
                    return "%s<aside>Tip %d</aside> %d views, request=%s"
                            .formatted(article.apply(request), tip % 4, tip % 9_999, nonce());
                };
        start(rule -> rule);
        visit(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {11, 70})
    void rotatingWidgetsAreNeverWrong(int minutesBetweenChecks) throws IOException {
        startBlog(_ -> "Welcome");
        for (int check = 0; check < 6; check++) {
            edge.pass(Duration.ofMinutes(minutesBetweenChecks));
            visitUntilChecked();
            assertThat(report().counts().wrong()).isZero();
        }
        assertThat(report().counts().checked()).isEqualTo(6);
        assertThat(edge.edge().personalizedPages()).isEmpty();
    }

    @Test
    void anEditIsFoundBesideARandomWidget() throws IOException {
        var price = new AtomicInteger(10);
        startBlog(_ -> "Price " + price + "<aside>Post " + random.nextInt(9_999) + "</aside>");
        visitUntilChecked();
        assertThat(report().counts().wrong()).isZero();
        price.set(12);
        visitUntilChecked();
        assertThat(report().counts().outdated()).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"<aside>GREETING</aside>", "GREETING<aside>Post RANDOM</aside>"})
    void aWidgetDoesNotHideAPersonalizedPage(String article) throws IOException {
        startBlog(request ->
                article.replace("GREETING", greeting(request))
                        .replace("RANDOM", Integer.toString(random.nextInt(9_999))));
        visitUntilChecked();
        for (int i = 3; i < 12; i++) {
            edge.pass(Duration.ofSeconds(1));
            visitSignedIn(i);
        }
        assertThat(report().counts().personalized()).isPositive();
        assertThat(edge.edge().personalizedPages()).hasSize(1);
    }

    @Test
    void aPersonalizedPageRaisesAnAlarmAndStaysCachedUntilTheOperatorActs() throws IOException {
        startSuspicious();
        for (int i = 3; i < 12; i++) {
            visitSignedIn(i);
            edge.pass(Duration.ofSeconds(1));
        }
        assertThat(edge.edge().personalizedPages()).hasSize(1);
        assertThat(EdgeRig.status(visitSignedIn(3))).contains("; hit");
        assertThat(edge.cluster().submitted()).isEmpty();
        edge.edge().activate(routes(rule -> rule.with(RouteKey.CACHE, false)));
        assertThat(edge.edge().personalizedPages()).isEmpty();
    }

    @Test
    void aCheckedRequestIsSentOnceAndItsResponseStaysPrivate() throws IOException {
        startSuspicious();
        var response = visit(3, "Cookie", "user=three", "If-None-Match", "\"template\"");
        assertThat(response.body()).contains("user=three");
        assertThat(response.headers().allValues("Cache-Control"))
                .containsExactly("private, max-age=3600");
        edge.pass(Duration.ofSeconds(2));
        assertThat(visit(4).body()).contains("stranger");
        assertThat(origin.requests())
                .allMatch(each -> each.field("If-None-Match") == null)
                .filteredOn(each -> "user=three".equals(each.field("Cookie")))
                .hasSize(1);
    }

    /**
     * Lets a check find a difference, so that the next hits of signed-in visitors are checked too.
     */
    private void startSuspicious() throws IOException {
        page = AuditTest::greeting;
        start(rule -> rule);
        visit(1);
        visitUntilChecked();
        edge.pass(Duration.ofSeconds(2));
    }

    private void visitUntilChecked() throws IOException {
        for (int hits = 0; !EdgeRig.status(visitSignedIn(2)).contains("detail=checked"); hits++) {
            assertThat(hits).isLessThan(3_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void aTrialPrefetchesNothing(boolean isObserved, int requests) throws IOException {
        start(rule -> rule.with(RouteKey.OBSERVE, isObserved));
        edge.edge().refresher().refresh("http://example.com/", "", Purpose.REFRESH, _ -> {});
        edge.pass(Duration.ofSeconds(2));
        assertThat(origin.requests()).hasSize(requests);
    }
}
