package io.neurocache.edge.cache.standing;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.ErrorPage;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests who gets through to a flooded origin, on virtual time. The origin can serve four requests
 * per second, and the flood sends sixteen at random times, each from a new address. All clients
 * connect over HTTP/1.1 through a trusted proxy.
 */
class FloodTest {
    private static final String BROWSER = "Mozilla/5.0 Firefox/140.0";
    private static final String CRAWLER = "Mozilla/5.0 (compatible; ExampleBot/1.2)";
    private static final Duration RENDER = Duration.ofMillis(500);
    private static final Duration PROMPTLY = Duration.ofMillis(1600);

    @TempDir Path folder;
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(FloodTest::answer));
    private final Random random = new Random(1);
    private final List<Call> scraped = new ArrayList<>();
    private final List<Client> tried = new ArrayList<>();
    private VirtualEdge edge;
    private int clients;
    private @Nullable Supplier<Call> scraper;

    private static void answer(Conversation.Request request, Conversation with) throws IOException {
        String target = request.target();
        boolean isSheet = target.endsWith(".css");
        String folder = target.split("/", -1)[1];
        with.pause(isSheet ? Duration.ZERO : RENDER.multipliedBy(folder.equals("report") ? 30 : 1));
        String lifetime =
                switch (folder) {
                    case "site.css", "lasting" -> "max-age=600";
                    case "article" -> "max-age=1, stale-if-error=600";
                    case "strict" -> "max-age=1, must-revalidate";
                    default -> "no-store";
                };
        with.send(
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Content-Type: " + (isSheet ? "text/css" : "text/html"),
                        "Cache-Control: " + lifetime,
                        "Content-Length: 4",
                        "",
                        "page"));
    }

    /** A client with an address of its own, which navigates like a browser by default. */
    private final class Client {
        private final Map<String, String> fields = new LinkedHashMap<>();

        Client() {
            clients++;
            with("X-Forwarded-For", "10.0." + clients / 256 + "." + clients % 256);
            with("User-Agent", BROWSER).with("Accept", "text/html,*/*");
            with("Sec-Fetch-Mode", "navigate").with("Sec-Fetch-Site", "none");
        }

        Client with(String name, String value) {
            fields.put(name, value);
            return this;
        }

        Call begin(String method, String path) {
            String[] lines =
                    fields.entrySet().stream()
                            .filter(field -> !field.getValue().isEmpty())
                            .flatMap(field -> Stream.of(field.getKey(), field.getValue()))
                            .toArray(String[]::new);
            return edge.begin(method, path, "", lines);
        }

        Call beginPage() {
            return begin("GET", "/history/" + clients);
        }

        /** Sends a request, and expects its response without a long wait. */
        HttpResponse<String> send(String method, String path) throws IOException {
            return within(PROMPTLY, begin(method, path));
        }

        HttpResponse<String> get(String path) throws IOException {
            return send("GET", path);
        }

        Client loadSheet(String path) throws IOException {
            with("Accept", "text/css,*/*");
            assertThat(get(path).statusCode()).isEqualTo(200);
            return with("Accept", "text/html,*/*");
        }
    }

    @BeforeEach
    void start() throws IOException {
        edge = VirtualEdge.start(folder, origin);
        configure(limited(2));
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            edge.passUntil(() -> edge.originCalls() == 0, () -> "calls are still running");
            edge.close();
        }
    }

    private Rule limited(int max) {
        return Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.MAX_REQUESTS, max);
    }

    private void configure(Rule rule) {
        var site = new Site(List.of(HostMap.ANY), true, false, List.of(rule));
        List<AddressRange> proxies = List.of(AddressRange.parse("127.0.0.1"));
        edge.edge()
                .activate(new Routes(new HostMap<>(Map.of(HostMap.ANY, site)), List.of(), proxies));
    }

    /** Starts a flood, and lets it run until the queue is crowded. */
    private void flood(Supplier<Call> request) {
        scraper = request;
        pass(Duration.ofSeconds(6));
    }

    private void floodWithBrowsers() {
        flood(() -> new Client().beginPage());
    }

    private void step() {
        if (scraper != null) {
            scraped.add(scraper.get());
        }
        edge.pass(Duration.ofMillis(1 + random.nextInt(124)));
    }

    private void pass(Duration duration) {
        Instant end = edge.now().plus(duration);
        while (edge.now().isBefore(end)) {
            step();
        }
    }

    private HttpResponse<String> within(Duration limit, Call call) throws IOException {
        Instant end = edge.now().plus(limit);
        while (!call.isDone() && edge.now().isBefore(end)) {
            step();
        }
        assertThat(call.isDone()).as("the response has arrived within %s", limit).isTrue();
        return call.get();
    }

    /**
     * Returns the first of several clients' responses that is not a page, which they get by luck.
     */
    private HttpResponse<String> turnedAway(Supplier<Call> request) throws IOException {
        for (int tries = 0; tries < 10; tries++) {
            HttpResponse<String> response = within(Duration.ofSeconds(11), request.get());
            if (response.statusCode() != 200) {
                return response;
            }
        }
        throw new AssertionError("every request was served");
    }

    /** Returns a new client, and adds it to {@link #tried}. */
    private Client newClient() {
        tried.add(new Client());
        return tried.getLast();
    }

    private static boolean isInterim(HttpResponse<String> response) {
        return response.headers().firstValue("Refresh").isPresent();
    }

    private List<String> received() {
        return origin.requests().stream().map(Conversation.Request::target).toList();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, true", "3, false", "4, false"})
    void peopleAndToolsAreServedPromptly(int seed, boolean isCached) throws IOException {
        random.setSeed(seed);
        configure(limited(2).with(RouteKey.CACHE, isCached));
        Client known = new Client().loadSheet("/site.css");
        floodWithBrowsers();

        for (int round = 0; round < 3; round++) {
            List<HttpResponse<String>> responses =
                    List.of(
                            known.get("/history/known"),
                            new Client().with("Cookie", "session=1").get("/history/own"),
                            new Client().with("Authorization", "Bearer x").get("/api"),
                            new Client().with("User-Agent", CRAWLER).get("/history/found"),
                            new Client().with("User-Agent", "git/2.47").get("/refs"),
                            new Client().with("Accept", "application/atom+xml").get("/feed"),
                            new Client().send("POST", "/hook"));
            assertThat(responses).extracting(HttpResponse::statusCode).containsOnly(200);
        }
    }

    @Test
    void aNewBrowserGetsThroughAfterTheInterimPage() throws IOException {
        floodWithBrowsers();

        HttpResponse<String> interim = turnedAway(() -> newClient().beginPage());

        assertThat(interim.statusCode()).isEqualTo(503);
        assertThat(interim.headers().map())
                .containsEntry("Refresh", List.of("0"))
                .containsEntry("Cache-Control", List.of("no-store"))
                .containsEntry("X-Robots-Tag", List.of("noindex"))
                .containsKey("Retry-After")
                .doesNotContainKey("Set-Cookie");
        assertThat(interim.body()).contains(CrowdControl.PROOF, "<a href=");
        tried.getLast().loadSheet(CrowdControl.PROOF);
        for (int page = 0; page < 5; page++) {
            assertThat(tried.getLast().get("/history/next" + page).statusCode()).isEqualTo(200);
        }
        assertThat(received()).doesNotContain(CrowdControl.PROOF);
    }

    @Test
    void aClientGetsTheInterimPageOnlyOnce() throws IOException {
        floodWithBrowsers();
        assertThat(isInterim(turnedAway(() -> newClient().beginPage()))).isTrue();

        for (int page = 0; page < 5; page++) {
            assertThat(tried.getLast().get("/history/again" + page).statusCode()).isEqualTo(200);
        }
    }

    /** A reload is recognized by its headers, because it may reach another node. */
    @ParameterizedTest
    @CsvSource({
        "Sec-Fetch-Site, cross-site",
        "Sec-Fetch-Site, same-site",
        "Sec-Fetch-Site, ''",
        "Sec-Fetch-Mode, ''",
        "Sec-Fetch-Mode, cors",
        "Cache-Control, max-age=0",
        "Referer, https://example.com/history/x"
    })
    void otherNavigationsAreQueuedUnchanged(String name, String value) throws IOException {
        floodWithBrowsers();

        for (int page = 0; page < 5; page++) {
            Call call = new Client().with(name, value).begin("GET", "/history/x");
            assertThat(within(Duration.ofSeconds(2), call).statusCode()).isEqualTo(200);
        }
        assertThat(origin.requests())
                .filteredOn(request -> request.target().equals("/history/x"))
                .extracting(request -> String.valueOf(request.field(name)))
                .containsOnly(value.isEmpty() ? "null" : value);
    }

    @Test
    void aRoutesHeadersAndErrorPageDoNotBreakTheInterimPage() throws IOException {
        configure(
                limited(2)
                        .with(RouteKey.HEADERS, Rules.fields(Map.of("Cache-Control", "max-age=60")))
                        .with(
                                RouteKey.ERROR_PAGE,
                                Map.of("503", new ErrorPage("a.html", "Sorry"))));
        floodWithBrowsers();

        HttpResponse<String> interim = turnedAway(() -> new Client().beginPage());

        assertThat(interim.body()).contains(CrowdControl.PROOF);
        assertThat(interim.headers().allValues("Cache-Control")).containsExactly("no-store");
    }

    @Test
    void aCrawlerThatLoadsStyleSheetsDoesNotBecomeKnown() throws IOException {
        List<Client> crawlers = Stream.generate(Client::new).limit(60).toList();
        for (Client each : crawlers) {
            each.with("User-Agent", CRAWLER).loadSheet("/site.css");
        }
        Client known = new Client().loadSheet("/site.css");
        flood(() -> crawlers.get(scraped.size() % 60).begin("GET", "/history/" + scraped.size()));
        pass(Duration.ofSeconds(30));

        for (int page = 0; page < 5; page++) {
            assertThat(known.get("/history/known").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void askingForAnImageDoesNotMakeAScraperKnown() throws IOException {
        List<Client> botnet = Stream.generate(Client::new).limit(60).toList();
        Client known = new Client().loadSheet("/site.css");
        flood(() ->
                botnet.get(scraped.size() % 60)
                        .with("Accept", "image/*")
                        .begin("GET", "/history/" + scraped.size()));
        pass(Duration.ofSeconds(30));

        for (int page = 0; page < 5; page++) {
            assertThat(known.get("/history/known").statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "GET"})
    void floodsOfWritesOrOfManyToolsLeaveRoomForPeople(String method) throws IOException {
        flood(() ->
                new Client()
                        .with("User-Agent", "tool" + clients)
                        .begin(method, "/history/" + clients));

        for (int page = 0; page < 5; page++) {
            assertThat(new Client().get("/history/new" + page).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void headlessBrowsersThatReuseTheirAddressesLeaveRoomForSignedInVisitorsAndTools()
            throws IOException {
        List<Client> botnet = new ArrayList<>();
        for (int each = 0; each < 1100; each++) {
            botnet.add(new Client().loadSheet("/site.css"));
        }
        Client member = new Client().with("Cookie", "session=1").loadSheet("/site.css");
        botnet.forEach(each -> scraped.add(each.begin("GET", "/history/" + scraped.size())));
        flood(() -> botnet.get(scraped.size() % 1100).begin("GET", "/history/" + scraped.size()));

        for (int page = 0; page < 3; page++) {
            assertThat(member.get("/history/own").statusCode()).isEqualTo(200);
            assertThat(new Client().send("POST", "/hook").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void aToolThatVariesItsVersionIsOneGroup() throws IOException {
        flood(() -> new Client().with("User-Agent", "Opera/9." + clients).beginPage());

        for (int page = 0; page < 3; page++) {
            assertThat(new Client().with("User-Agent", "git/2.47").get("/refs").statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void aWaitingRequestIsNotRefusedIfItsPageHasBeenStoredMeanwhile() throws IOException {
        Client known = new Client().loadSheet("/site.css");
        flood(() -> new Client().with("User-Agent", CRAWLER).beginPage());
        List<Call> calls = new ArrayList<>();
        for (int page = 0; page < 4; page++) {
            calls.add(new Client().with("User-Agent", CRAWLER).begin("GET", "/lasting/" + page));
        }
        pass(Duration.ofSeconds(1));

        for (int page = 0; page < 4; page++) {
            known.get("/lasting/" + page);
        }

        for (Call call : calls) {
            assertThat(within(Duration.ofSeconds(11), call).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void oneAddressDoesNotCrowdOutOthersWithTheSameUserAgent() throws IOException {
        Client heavy = new Client().with("User-Agent", "curl/8");
        flood(() -> heavy.begin("GET", "/history/" + scraped.size()));

        for (int page = 0; page < 5; page++) {
            Client light = new Client().with("User-Agent", "curl/8");
            assertThat(light.get("/api/" + page).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void aCrowdedKindIsServedNewestFirstAndTheRestIsRefusedWithoutErrors() throws IOException {
        flood(() -> new Client().with("User-Agent", CRAWLER).beginPage());
        pass(Duration.ofSeconds(10));

        int newest = Integer.parseInt(received().getLast().substring("/history/".length()));
        assertThat(clients - newest).isLessThan(20);
        HttpResponse<String> refusal =
                turnedAway(() -> new Client().with("User-Agent", CRAWLER).beginPage());
        assertThat(refusal.statusCode()).isEqualTo(503);
        assertThat(refusal.headers().map()).containsKey("Retry-After").doesNotContainKey("Refresh");
        OriginStats stats = edge.originStats(origin.address());
        assertThat(stats.calls(OriginStats.Result.SHED)).isPositive();
        assertThat(stats.errors()).isZero();
        assertThat(edge.edge().traffic().total().requests(List.of(Outcome.ERROR))).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {BROWSER, CRAWLER})
    void aStaleCopyIsServedAtOnce(String userAgent) throws IOException {
        for (int page = 0; page < 5; page++) {
            new Client().get("/article/" + page);
        }
        flood(() -> new Client().with("User-Agent", userAgent).beginPage());

        List<String> statuses = new ArrayList<>();
        for (int page = 0; page < 5; page++) {
            HttpResponse<String> response =
                    new Client().with("User-Agent", userAgent).get("/article/" + page);
            assertThat(response.statusCode()).isEqualTo(200);
            statuses.add(response.headers().firstValue("Cache-Status").orElseThrow());
        }
        assertThat(statuses).anyMatch(status -> !status.contains("fwd-status"));
    }

    @Test
    void aCopyThatWasSoftPurgedIsNotServedInstead() throws IOException {
        for (int page = 0; page < 10; page++) {
            new Client().get("/article/" + page);
        }
        assertThat(edge.send("POST", "/purge", "{\"all\":true,\"soft\":true}").statusCode())
                .isEqualTo(200);
        floodWithBrowsers();

        int[] page = {0};
        HttpResponse<String> response =
                turnedAway(() -> new Client().begin("GET", "/article/" + page[0]++));

        assertThat(isInterim(response)).isTrue();
    }

    @Test
    void aKnownVisitorWhoWaitsTooLongGets503EvenIfTheCopyMustBeRevalidated() throws IOException {
        Client known = new Client().loadSheet("/site.css");
        known.get("/strict");
        pass(Duration.ofSeconds(2));
        IntStream.range(0, 2).forEach(each -> known.begin("GET", "/report/" + each));

        HttpResponse<String> refusal =
                within(Duration.ofSeconds(11), known.begin("GET", "/strict"));

        assertThat(refusal.statusCode()).isEqualTo(503);
        assertThat(refusal.headers().map()).containsKey("Retry-After");
        assertThat(edge.edge().traffic().total().requests(List.of(Outcome.ERROR))).isOne();
        assertThat(edge.originStats(origin.address()).errors()).isZero();
    }

    @Test
    void refreshesContinueDuringAFlood() {
        floodWithBrowsers();

        edge.edge().prefetch(List.of("http://example.com/article/ahead"));
        pass(PROMPTLY);

        assertThat(received()).contains("/article/ahead");
    }

    @Test
    void nothingIsSentForScrapersThatHaveLeft() {
        flood(() -> new Client().with("User-Agent", CRAWLER).beginPage());
        scraper = null;
        edge.settle();
        int sent = received().size();

        scraped.forEach(Call::disconnect);
        pass(Duration.ofSeconds(12));

        assertThat(received()).hasSize(sent);
    }

    @Test
    void aBurstThatTheOriginWorksOffTurnsNobodyAway() throws IOException {
        List<Call> calls = new ArrayList<>();
        IntStream.range(0, 24).forEach(_ -> calls.add(new Client().beginPage()));
        for (int second = 0; second < 10; second++) {
            pass(Duration.ofSeconds(1));
            calls.add(new Client().beginPage());
        }

        for (Call call : calls) {
            assertThat(call.get().statusCode()).isEqualTo(200);
        }
    }

    @Test
    void nobodyIsAskedForAProofOnceTheFloodIsOver() throws IOException {
        floodWithBrowsers();
        scraper = null;
        pass(Duration.ofSeconds(4));

        for (Call call : Stream.generate(() -> new Client().beginPage()).limit(12).toList()) {
            assertThat(call.get().statusCode()).isEqualTo(200);
        }
    }

    @Test
    void aFloodThatFillsTheQueueAtOnceLeavesRoomForPeople() throws IOException {
        Client known = new Client().loadSheet("/site.css");
        IntStream.range(0, 1100).forEach(_ -> scraped.add(new Client().beginPage()));

        assertThat(known.get("/history/known").statusCode()).isEqualTo(200);
        assertThat(isInterim(scraped.get(10).get())).isTrue();
    }

    @Test
    void oneKnownAddressThatFillsTheQueueLosesItsOwnRequests() throws IOException {
        Client heavy = new Client().loadSheet("/site.css");
        Client light = new Client().loadSheet("/site.css");
        List<Call> calls =
                IntStream.range(0, 6)
                        .mapToObj(each -> light.begin("GET", "/history/own" + each))
                        .toList();

        IntStream.range(0, 1100).forEach(each -> heavy.begin("GET", "/history/" + each));

        for (Call call : calls) {
            assertThat(call.get().statusCode()).isEqualTo(200);
        }
    }

    @Test
    void withoutALimitTheSheetsPathBelongsToTheSite() throws IOException {
        configure(limited(0));

        new Client().loadSheet(CrowdControl.PROOF);

        assertThat(received()).containsExactly(CrowdControl.PROOF);
    }
}
