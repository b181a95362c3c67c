package io.neurocache.neurod.prediction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.Check;
import io.neurocache.base.FetchCost;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.insight.Mechanism;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.neurod.common.config.ConfigException;
import io.neurocache.neurod.common.config.OriginsFile;
import io.neurocache.neurod.common.config.PrefetchBudget;
import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.predict.warm.Forecast.Decision;
import io.neurocache.predict.warm.OriginStats;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.raft.ByteString;
import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warmer with a real edge in virtual time. */
@SuppressWarnings("NullAway.Init") // Initialized by start().
@Tag("long")
class EdgeWarmerTest implements PredictionListener {
    private static final Duration BATCH = Duration.ofMillis(250);
    private static final String SITE = "http://127.0.0.1:8080";
    private static final int EXPORT_BYTES = 400_000;

    private final RingObserver requests = new RingObserver(Unobserved.CACHE, this::nanos);
    private final List<String> counted = new ArrayList<>();
    private volatile String fields = "Cache-Control: max-age=10";
    private volatile String body = "v1";
    private volatile boolean isOriginDown;

    private volatile Function<Conversation.Request, @Nullable String> special = _ -> null;
    private volatile CountDownLatch held = new CountDownLatch(0);
    private volatile CountDownLatch heldBody = new CountDownLatch(0);
    private FakeOrigin origin;
    private VirtualEdge rig;
    private PageFile pageFile;
    private EdgeWarmer warmer;
    private int lastClient;
    private float visitChance = .8f;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
        var observers =
                new EdgeObservers(
                        requests,
                        Unobserved.EVICTIONS,
                        requests::responseStarted,
                        Unobserved.RESPONSES);
        rig = VirtualEdge.startObserved(folder, routes(rule()), observers);
        pageFile = new PageFile(folder.resolve("warm-pages"), rig::now);
        warmer =
                new EdgeWarmer(
                        rig.edge(), requests, (batch, _) -> chances(batch.size()), pageFile, this);
    }

    private float[] chances(int count) {
        float[] chances = new float[count];
        Arrays.fill(chances, visitChance);
        return chances;
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
        origin.close();
    }

    private Rule rule() {
        return Rules.of(Glob.of("**"), List.of(origin.address()));
    }

    private static Routes routes(Rule rule) {
        return new Routes(
                new HostMap<>(Map.of()), List.of(rule), List.of(AddressRange.parse("127.0.0.1")));
    }

    /** The validator never changes, as at an origin that relies on purges. */
    private void respond(Conversation.Request request, Conversation with)
            throws IOException, InterruptedException {
        String content = body;
        with.await(held);
        String head = special.apply(request);
        if (isOriginDown) {
            with.reset();
        } else if (head != null) {
            with.send(FakeOrigin.lines("HTTP/1.1 " + head, "Content-Length: 0", "", ""));
        } else if (request.target().equals("/export")) {
            with.send(
                    FakeOrigin.lines(
                            "HTTP/1.1 200 OK",
                            fields,
                            "Transfer-Encoding: chunked",
                            "",
                            Integer.toHexString(EXPORT_BYTES),
                            "x".repeat(EXPORT_BYTES),
                            "0",
                            "",
                            ""));
        } else if (request.field("If-None-Match") == null) {
            with.send(
                    FakeOrigin.lines(
                            "HTTP/1.1 200 OK",
                            fields,
                            "ETag: \"1\"",
                            "Content-Length: 2",
                            "",
                            content.substring(0, 1)));
            with.await(heldBody);
            with.send(content.substring(1));
        } else {
            with.send(FakeOrigin.lines("HTTP/1.1 304 Not Modified", fields, "ETag: \"1\"", "", ""));
        }
    }

    private long nanos() {
        // The observer reads the clock before the node has started.
        if (rig == null) {
            return 0;
        }
        return Duration.between(Instant.EPOCH.plus(Duration.ofDays(20_000)), rig.now()).toNanos();
    }

    @Override
    public void served(String key, boolean isHit) {
        counted.add(key);
    }

    @Override
    public void prefetchStarted(String key, Reason reason, double chance) {
        assertTrue(chance > 0, key);
    }

    /** Advances the clock and runs the prediction thread's work. */
    private void pass(double seconds) {
        for (int i = 0; i < seconds * 4; i++) {
            runOnce();
            rig.pass(BATCH);
        }
    }

    private void runOnce() {
        if (requests.hasEvents()) {
            warmer.runOnce(.25);
        }
        rig.settle();
    }

    private Call begin(int client, String path, String... more) {
        String address = "10.0." + client / 256 + "." + client % 256;
        return rig.begin(
                "GET",
                path,
                "",
                Stream.concat(Stream.of("X-Forwarded-For", address), Stream.of(more))
                        .toArray(String[]::new));
    }

    private HttpResponse<String> get(String path, String... more) throws IOException {
        return begin(++lastClient, path, more).get();
    }

    private static boolean isHit(HttpResponse<String> response) {
        return EdgeRig.status(response).contains("; hit");
    }

    /** Causes 20 misses, half of which confirm a forecast, for objects that are never refreshed. */
    private void earn() throws IOException {
        Function<Conversation.Request, @Nullable String> original = special;
        String prefix = "/early-" + lastClient + "-";
        special = _ -> "200 OK\r\nCache-Control: max-age=2, must-revalidate";
        for (int i = 0; i < 20; i++) {
            get(prefix + i / 2);
            runOnce();
        }
        pass(2.25);
        special = _ -> "302 Found\r\nCache-Control: max-age=2";
        for (int i = 0; i < 10; i++) {
            get(prefix + i);
            runOnce();
        }
        special = original;
    }

    /** Lets six clients view a page with one file. The views are 11 minutes apart. */
    private void viewRarely(String file, String destination) throws IOException {
        visitChance = 0;
        for (int client = 1_000; client < 1_006; client++) {
            begin(client, "/page").get();
            runOnce();
            begin(client, file, "Referer", SITE + "/page", "Sec-Fetch-Dest", destination).get();
            runOnce();
            rig.pass(Duration.ofMinutes(11));
            runOnce();
        }
    }

    /** Builds up prefetch budget and a good track record, and makes an object popular. */
    private void makePopular(String path, String... more) throws IOException {
        earn();
        for (int i = 0; i < 3; i++) {
            get(path, more);
            pass(.25);
        }
    }

    private List<Conversation.Request> prefetches() {
        return origin.requests().stream()
                .filter(each -> each.field("Sec-Purpose") != null)
                .toList();
    }

    private void purge(Purge purge) {
        rig.cluster().apply(purge);
        requests.purged(purge);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void popularObjectStaysFresh(int lifetime) throws IOException {
        fields = "Cache-Control: max-age=" + lifetime;
        makePopular("/");
        for (int i = 0; i < 16; i++) {
            assertTrue(isHit(get("/")), "request " + i);
            pass(lifetime / 4.0);
        }
        runOnce();
        OriginStats stats = warmer.stats().getFirst();
        assertEquals(21, stats.with().waits());
        assertTrue(stats.without().waits() >= 24, stats.toString());
        // The statistics may not yet include a refresh that has just started.
        assertTrue(origin.requests().size() - stats.with().originRequests() <= 1, stats.toString());
        get("/");
        runOnce();
        assertEquals(Decision.REFRESH, warmer.forecast(SITE + "/").orElseThrow().decision());
    }

    @Test
    void onlyIfCachedRequestsEarnNoBudget() throws IOException {
        fields = "Cache-Control: max-age=2";
        makePopular("/");
        for (int i = 0; i < 120; i++) {
            get("/", "Cache-Control", "only-if-cached");
            pass(.5);
        }
        assertEquals(21, warmer.stats().getFirst().without().originRequests());
        assertTrue(prefetches().size() <= 21 / 4, prefetches().size() + " prefetches");
    }

    @Test
    void requestsJoiningAFillEarnNoBudget() throws IOException {
        heldBody = new CountDownLatch(1);
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            calls.add(begin(i, "/"));
            pass(.25);
        }
        heldBody.countDown();
        for (Call call : calls) {
            assertEquals("v1", call.get().body());
        }
        runOnce();
        assertEquals(1, origin.requests().size());
        assertEquals(1, warmer.stats().getFirst().without().originRequests());
    }

    @Test
    void refreshRevalidationsCountAsExtraRequests() throws IOException {
        fields = "Cache-Control: max-age=2, stale-while-revalidate=1";
        makePopular("/");
        pass(4);
        int bursts = 40;
        for (int burst = 0; burst < bursts; burst++) {
            for (int i = 0; i < 6; i++) {
                get("/");
                pass(.25);
            }
            pass(3.25);
        }
        // Without warming, each burst has one miss.
        int requests = origin.requests().size();
        assertTrue(requests <= (21 + bursts) * 1.25 + 1, requests + " requests");
        assertEquals(
                (double) requests, (double) warmer.stats().getFirst().with().originRequests(), 1);
    }

    @Test
    void timeOfStaleWhileRevalidateCountsAsLifetime() throws IOException {
        fields = "Cache-Control: max-age=1, stale-while-revalidate=9";
        makePopular("/");
        pass(8);
        assertEquals(List.of(), prefetches());
        pass(8);
        assertEquals(1, prefetches().size());
        assertTrue(isHit(get("/")));
    }

    private long waitsAvoided(Mechanism mechanism) {
        return rig.edge().counters().mechanisms.waitsAvoided(mechanism);
    }

    private void assertCounted(Mechanism mechanism, long originRequests) {
        Purpose purpose = Purpose.of(mechanism).orElseThrow();
        assertEquals(originRequests, rig.originStats(origin.address()).requests(purpose));
        assertThat(waitsAvoided(mechanism)).isBetween(1L, originRequests);
    }

    @Test
    void forecastsAreCheckedWhetherOrNotAVisitFollows() throws IOException {
        get("/abandoned");
        get("/abandoned");
        pass(25);
        assertThat(warmer.calibration())
                .anyMatch(bin -> bin.forecasts() > 0)
                .allMatch(bin -> bin.visited() == 0);
        makePopular("/");
        visitForAMinute();
        assertThat(warmer.calibration()).anyMatch(bin -> bin.visited() > 0);
    }

    private void visitForAMinute() throws IOException {
        for (int i = 0; i < 30; i++) {
            pass(2);
            assertThat(get("/")).matches(EdgeWarmerTest::isHit);
        }
    }

    @Test
    void refreshIsConditionalAndOmitsClientData() throws IOException {
        fields = "Cache-Control: public, max-age=10\r\nVary: Accept-Encoding";
        String[] visitor = {
            "Cookie", "id=1", "Authorization", "Bearer x", "Accept-Encoding", "gzip"
        };
        makePopular("/", visitor);
        pass(11);
        Conversation.Request refresh = prefetches().getFirst();
        assertEquals("\"1\"", refresh.field("If-None-Match"));
        assertEquals("gzip", refresh.field("Accept-Encoding"));
        assertEquals("Mozilla/5.0 (compatible; NeuroCache)", refresh.field("User-Agent"));
        assertEquals("text/html,*/*", refresh.field("Accept"));
        assertEquals("192.88.99.1, 192.88.99.1", refresh.field("X-Forwarded-For"));
        for (String name : List.of("Cookie", "Authorization")) {
            assertNull(refresh.field(name), name);
        }
        assertTrue(isHit(get("/", visitor)));
    }

    @Test
    void doesNotRefreshAPerClientVariant() throws IOException {
        fields = "Cache-Control: max-age=10\r\nVary: Cookie";
        makePopular("/", "Cookie", "id=1");
        purge(new Purge(Purge.Target.KEYS, List.of(SITE + "/"), false));
        pass(2);
        get("/", "Cookie", "id=1");
        pass(11);
        assertEquals(List.of(), prefetches());
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "text/html")
    void refreshRepeatsTheAcceptOfItsVariant(@Nullable String accept) throws IOException {
        fields = "Cache-Control: max-age=10\r\nVary: Accept";
        String[] visitor = accept == null ? new String[0] : new String[] {"Accept", accept};
        makePopular("/", visitor);
        pass(11);
        assertEquals(accept, prefetches().getFirst().field("Accept"));
        assertTrue(isHit(get("/", visitor)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"302 Found", "200 OK"})
    void hitsOnAnotherVariantEarnNoBudget(String status) throws IOException {
        fields = "Cache-Control: max-age=10\r\nVary: Accept-Language";
        String german = status + "\r\nCache-Control: max-age=3600\r\nVary: Accept-Language";
        special = request -> "de".equals(request.field("Accept-Language")) ? german : null;
        makePopular("/", "Accept-Language", "en");
        pass(10);
        assertTrue(isHit(get("/", "Accept-Language", "en")));
        for (int i = 0; i < 40; i++) {
            get("/", "Accept-Language", "de");
            pass(.25);
        }
        // Expect requests for 20 other objects and the two variants, plus one after the English
        // variant expires.
        assertEquals(23, warmer.stats().getFirst().without().originRequests());
        assertEquals(
                List.of("en", "en"),
                prefetches().stream().map(each -> each.field("Accept-Language")).toList());
    }

    @ParameterizedTest
    @CsvSource({"/error-, 0", "/error?, 1"})
    void serverErrorsOfSeveralPathsStopPrefetches(String prefix, int expected) throws IOException {
        makePopular("/");
        special = request -> request.target().startsWith("/error") ? "503 Unavailable" : null;
        for (int i = 0; i < 5; i++) {
            assertEquals(503, get(prefix + i).statusCode());
        }
        pass(11);
        assertEquals(expected, prefetches().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"403 Forbidden", "200 OK\r\nSet-Cookie: id=1"})
    void visitorsStillCollapseAfterARejectedRefresh(String head) throws IOException {
        makePopular("/");
        special = request -> request.field("Sec-Purpose") == null ? null : head;
        pass(11);
        assertEquals(1, prefetches().size());
        int before = origin.requests().size();
        held = new CountDownLatch(1);
        List<Call> calls = List.of(begin(1, "/"), begin(2, "/"), begin(3, "/"));
        rig.settle();
        held.countDown();
        for (Call call : calls) {
            assertEquals("v1", call.get().body());
        }
        assertEquals(before + 1, origin.requests().size());
    }

    @Test
    void failedRefreshIsNotRepeated() throws IOException {
        makePopular("/");
        fields = "Cache-Control: no-store";
        pass(30);
        assertEquals(1, prefetches().size());
        assertEquals(Decision.NOT_CACHEABLE, warmer.forecast(SITE + "/").orElseThrow().decision());
    }

    @Test
    void aSoftPurgeDoesNotShortenTheLifetimeInTheForecast() throws IOException {
        fields = "Cache-Control: max-age=600, stale-while-revalidate=30";
        get("/");
        pass(14);
        purge(new Purge(Purge.Target.KEYS, List.of(SITE + "/"), true));
        pass(1);
        assertTrue(isHit(get("/")));
        runOnce();

        assertEquals(630, warmer.forecast(SITE + "/").orElseThrow().lifetimeSeconds());
    }

    @Test
    void purgeDuringARefreshIsNotUndone() throws IOException {
        makePopular("/");
        held = new CountDownLatch(1);
        pass(9.5);
        assertEquals(1, prefetches().size());
        body = "v2";
        purge(new Purge(Purge.Target.ALL, List.of(), false));
        held.countDown();
        pass(.25);
        assertEquals("v2", get("/").body());
    }

    @Test
    void purgedObjectIsFetchedAgainWithoutValidators() throws IOException {
        makePopular("/");
        for (Purge purge :
                List.of(
                        new Purge(Purge.Target.KEYS, List.of(SITE + "/"), false),
                        new Purge(Purge.Target.PREFIX, List.of(SITE + "/"), false))) {
            body = purge.target().name().substring(0, 2);
            purge(purge);
            pass(2);
            HttpResponse<String> response = get("/");
            assertTrue(isHit(response), purge.toString());
            assertEquals(body, response.body());
        }
    }

    @Test
    void objectIsFetchedAgainForANewRoute() throws IOException {
        makePopular("/");
        rig.edge().activate(routes(rule().with(RouteKey.SORT_QUERY, true)));
        requests.purgedMany();
        pass(2);
        assertEquals(1, prefetches().size());
        assertTrue(isHit(get("/")));
    }

    @Test
    void doesNotPrefetchFromAFailingOrigin() throws IOException {
        makePopular("/");
        isOriginDown = true;
        assertEquals(502, get("/other").statusCode());
        pass(30);
        assertEquals(List.of(), prefetches());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void routeCanDisablePrefetching(boolean isLimited) throws IOException {
        rig.edge()
                .activate(
                        routes(
                                isLimited
                                        ? rule().with(RouteKey.MAX_REQUESTS, 4)
                                        : rule().with(RouteKey.PREFETCH, Prefetch.OFF)));
        makePopular("/");
        pass(11);
        assertEquals(List.of(), prefetches());
        assertEquals(Decision.FORBIDDEN, warmer.forecast(SITE + "/").orElseThrow().decision());
    }

    @Test
    void anotherRoutesLimitSuspendsPrefetchingForAnHour() throws IOException {
        OriginAddress withPath = OriginAddress.parse(origin.address() + "/v1");
        Rule api = Rules.of(Glob.of("/api/**"), List.of(withPath)).with(RouteKey.MAX_REQUESTS, 4);
        rig.edge()
                .activate(
                        new Routes(
                                new HostMap<>(Map.of()),
                                List.of(api, rule()),
                                List.of(AddressRange.parse("127.0.0.1"))));
        get("/api/a");
        makePopular("/");
        pass(11);
        assertEquals(List.of(), prefetches());

        rig.pass(Duration.ofHours(1));
        earn();

        for (int i = 0; i < 40; i++) {
            get("/new");
            pass(1);
        }
        assertFalse(prefetches().isEmpty(), () -> warmer.forecast(SITE + "/new").toString());
    }

    @Test
    void prefetchesSubresourcesWhileThePageLoads() throws IOException {
        viewRarely("/a.css", "style");
        held = new CountDownLatch(1);
        Call page = begin(2_000, "/page");
        runOnce();
        assertEquals(
                List.of("/a.css"),
                prefetches().stream().map(Conversation.Request::target).toList());
        held.countDown();
        assertFalse(isHit(page.get()));
        assertTrue(isHit(get("/a.css")));
        pass(.25);
        assertCounted(Mechanism.PAGE_FILES, 1);
    }

    /** Serves pages without a lifetime on a site with the given settings. */
    private void serveGuessedPages(Path folder, String settings)
            throws IOException, ConfigException {
        fields = "Content-Type: text/html\r\nLink: </wp-json/>; rel=\"https://api.w.org/\"";
        String yaml =
                """
                trusted-proxies: 127.0.0.1
                sites:
                  "*": { origin: "%s", stale-while-revalidate: off, max-ttl: 10m, %s }
                """
                        .formatted(origin.address(), settings);
        Path file = Files.writeString(folder.resolve("origins.yaml"), yaml);
        rig.edge().activate(OriginsFile.read(file).routes());
    }

    /** All of the budget comes from first visits, and the popular page also begins with one. */
    @ParameterizedTest
    @CsvSource({
        "preset: wordpress, 600, 1",
        "preset: django, 10, 0",
        "'preset: wordpress, prefetch: off', 600, 0",
        "'preset: django, prefetch: on', 10, 1"
    })
    void aGuessedPageIsRefreshedOnlyIfAllowed(
            String settings, int lifetime, int expected, @TempDir Path folder) throws Exception {
        serveGuessedPages(folder, settings);
        assertThat(EdgeRig.status(get("/"))).contains("first-visit");
        pass(1);
        makePopular("/");
        assertTrue(isHit(get("/")));
        pass(lifetime + 1);
        assertThat(prefetches()).hasSize(expected);
        assertEquals(expected > 0, isHit(get("/")));
    }

    @ParameterizedTest
    @CsvSource({"wordpress, 1", "django, 0"})
    void aPurgedGuessedPageIsFetchedAgainOnlyIfAllowed(
            String preset, int expected, @TempDir Path folder) throws Exception {
        serveGuessedPages(folder, "preset: " + preset);
        makePopular("/");
        purge(new Purge(Purge.Target.KEYS, List.of(SITE + "/"), false));
        pass(2);
        assertThat(prefetches()).hasSize(expected);
    }

    @ParameterizedTest
    @CsvSource({"wordpress, 1", "django, 0"})
    void aGuessedPageThatFollowsAnotherIsPrefetchedOnlyIfAllowed(
            String preset, int expected, @TempDir Path folder) throws Exception {
        serveGuessedPages(folder, "preset: " + preset);
        viewRarely("/frame", "iframe");
        assertThat(prefetches()).isEmpty();

        get("/page");
        runOnce();
        assertThat(prefetches()).hasSize(expected).allMatch(each -> each.target().equals("/frame"));
    }

    @Test
    void aPageThatLosesItsLifetimeIsNotRefreshedAgain(@TempDir Path folder) throws Exception {
        serveGuessedPages(folder, "preset: django");
        fields = "Content-Type: text/html\r\nCache-Control: max-age=10";
        makePopular("/");
        special = _ -> "200 OK\r\nContent-Type: text/html";
        pass(30);
        assertThat(prefetches()).hasSize(1);
    }

    @Test
    void aSignedInVisitorDoesNotCancelARefresh() throws IOException {
        makePopular("/");
        assertThat(EdgeRig.status(get("/", "Cookie", "session=1"))).contains("signed-in");
        pass(11);
        assertTrue(isHit(get("/")));
    }

    @Test
    void aCrawlersStaleHitCountsLikeAnyOtherHit() throws IOException {
        fields = "Cache-Control: max-age=1, stale-while-revalidate=9";
        get("/");
        pass(2);
        assertTrue(isHit(get("/", "User-Agent", "Googlebot")));
        runOnce();
        assertThat(warmer.forecast(SITE + "/").orElseThrow().decision())
                .isNotEqualTo(Decision.ONE_CLIENT);
    }

    @Test
    void theClusterCanTurnPrefetchingOff() throws IOException {
        rig.edge()
                .activate(
                        routes(rule().with(RouteKey.EXTRA_PREFETCH, List.of(Prefetch.READ_AHEAD))));
        var cluster =
                new FakeClusterAccess() {
                    @Override
                    public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
                        callback.accept(Optional.of(new Content.Value(ByteString.utf8("off"))));
                    }
                };
        try (var service =
                new PredictionService(
                        new PrefetchBudget(25),
                        new RateForecaster(),
                        pageFile,
                        rig.edge(),
                        requests,
                        cluster,
                        this)) {
            service.followCluster();
            assertEquals(0, service.status().budget());
        }
        for (int i = 0; i < 5; i++) {
            rig.get("/" + i);
        }
        assertEquals(List.of(), prefetches());
    }

    @Test
    @MayLogError("StackOverflowError: for the test")
    void threadCountsEachFailureAndContinues() throws IOException {
        PredictionListener broken =
                new PredictionListener() {
                    @Override
                    public void served(String key, boolean isHit) {
                        if (key.endsWith("/error")) {
                            throw new StackOverflowError("for the test");
                        }
                        Check.argument(!key.endsWith("/exception"), "for the test");
                    }

                    @Override
                    public void prefetchStarted(String key, Reason reason, double chance) {}
                };
        try (var service =
                new PredictionService(
                        new PrefetchBudget(25),
                        new RateForecaster(),
                        pageFile,
                        rig.edge(),
                        requests,
                        new FakeClusterAccess(),
                        broken)) {
            get("/error");
            get("/exception");
            get("/");
            Await.until(
                    () -> service.status().total().with().waits() == 1,
                    () -> service.status().toString());
            assertEquals(2, service.status().failures());
        }
    }

    @Test
    void uncachedRouteCostsNothing() throws IOException {
        rig.edge().activate(routes(rule().with(RouteKey.CACHE, false)));
        get("/");
        assertFalse(requests.hasEvents());
    }

    @Test
    void hitsOutsideTheSampleAreStillCounted() throws IOException {
        for (int i = 0; i < 100; i++) {
            get("/");
        }
        runOnce();
        assertEquals(100, counted.size());
    }

    /** The export has no validators, and its size is unknown until the last chunk has arrived. */
    @Test
    void refreshesOfALargeResponseAreChargedForTheirBytes() throws IOException {
        makePopular("/export");
        pass(25);
        assertThat(prefetches()).as("20 small misses pay for no export").isEmpty();
        int polls = 6;
        for (int i = 0; i < polls; i++) {
            get("/export");
            pass(25);
        }
        long fetched =
                origin.requests().stream().filter(each -> each.target().equals("/export")).count();
        assertThat(prefetches()).as("the export's own misses earn bytes").isNotEmpty();
        assertThat(fetched).isLessThanOrEqualTo(1 + polls + 2);
    }

    @Test
    void largeResponseIsRefreshedLikeAnyOtherIfTrafficIsFree() throws IOException {
        rig.edge().activate(routes(rule().with(RouteKey.PRICE, new FetchCost(0, 1))));
        makePopular("/export");
        pass(11);
        assertThat(prefetches()).hasSize(1);
    }
}
