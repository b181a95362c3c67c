package io.neurocache.edge.cache.prefetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.base.FetchCost;
import io.neurocache.base.Sha256;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Prefetch;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.SignedUrls;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.edge.model.insight.Mechanism;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.FileOrigin;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code prefetch: read-ahead} on a real edge, with an origin that takes 100 ms of virtual
 * time.
 */
@SuppressWarnings("NullAway.Init") // Initialized by start().
class ReadAheadTest {
    private static final Duration DELAY = Duration.ofMillis(100);

    private volatile String fields = "Cache-Control: max-age=600";
    private volatile String body = "ok";
    private final Conversation.Answer toVisitors = (_, with) -> send(with, "200", fields, body);
    private volatile Conversation.Answer toGuesses = toVisitors;
    private boolean isCacheFull;
    private int admissions;
    private int hits;
    private long reservedBytes;
    private FakeOrigin origin;
    private VirtualEdge rig;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        origin =
                FakeOrigin.inMemory(
                        FakeOrigin.each((request, with) -> {
                            with.pause(DELAY);
                            (isGuess(request) ? toGuesses : toVisitors).to(request, with);
                        }));
        rig = VirtualEdge.startKeeping(folder, new Routes(List.of(rule("**"))), Policy::new);
    }

    @AfterEach
    void stop() throws IOException {
        rig.pass(Duration.ofMinutes(3));
        rig.close();
        origin.close();
    }

    @ParameterizedTest
    @CsvSource({"/s%d.m4s, 30", "/list?page=%d, 60", "/cache/%03d, 30", "/%d.ts, 200"})
    void aSequenceIsFasterForFewExtraRequests(String format, int count) throws IOException {
        Instant start = rig.now();
        read(format, 1, count, "Range", "bytes=0-");
        assertThat(Duration.between(start, rig.now())).isLessThan(DELAY.multipliedBy(count / 3));
        rig.pass(DELAY.multipliedBy(2));
        assertThat(origin.requests()).hasSize(count + Math.clamp((count - 3) / 12, 4, 16));
        assertEquals(
                guesses().size(), rig.originStats(origin.address()).requests(Purpose.READ_AHEAD));
        assertThat(rig.edge().counters().mechanisms.waitsAvoided(Mechanism.READ_AHEAD))
                .isPositive()
                .isEqualTo(rig.edge().traffic().total().requests(Outcome.HITS));
    }

    @ParameterizedTest
    @CsvSource({"25, 2, 2", "10, 3, 4", "1, 10, 10", "50, 1, 2"})
    void nestedLoopsAreFollowed(int planes, int rows, int columns) throws IOException {
        int count = planes * rows * columns;
        for (int row = 0; row < planes * rows; row++) {
            read("/" + row / rows + "." + row % rows + ".%d", 0, columns - 1);
        }
        assertThat(origin.requests().size() - guesses().size()).isLessThan(count / 7);
        assertThat(origin.requests().size()).isLessThan(count * 6 / 5);
    }

    @Test
    void guessesThatGoUnusedAreRationed() throws IOException {
        for (int run = 1; run <= 30; run++) {
            read("/" + "a".repeat(run) + "%d", 1, 4);
        }
        assertThat(origin.requests().size() - 120).isBetween(16, 16 + 120 / 8);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"404", "403", "302", "503", "reset", "silence", "growing"})
    void aGuessBeyondALiveStreamHarmsNobody(String reaction) throws IOException {
        activate(
                rule("**")
                        .with(RouteKey.ERROR_TTL, Duration.ofMinutes(10))
                        .with(RouteKey.RESPONSE_TIMEOUT, Duration.ofSeconds(2)));
        toGuesses =
                (_, with) -> {
                    switch (reaction) {
                        case "reset" -> with.reset();
                        case "silence" -> with.awaitEnd();
                        case "growing" ->
                                send(
                                        with,
                                        "200",
                                        fields
                                                + "\r\nLast-Modified: "
                                                + HttpDate.format(rig.now().toEpochMilli()),
                                        "o");
                        default -> send(with, reaction, fields, "");
                    }
                };
        // The first failure reaches a visitor who has joined the guess.
        read("/%d.ts", 1, 2);
        Call third = rig.begin("/3.ts");
        read("/%d.ts", 4, 4);
        assertEquals(body, third.get().body());
        for (int i = 5; i <= 40; i++) {
            read("/%d.ts", i, i);
            rig.pass(Duration.ofSeconds(3));
        }
        assertThat(guesses()).hasSizeBetween(5, 7);
        int sent = origin.requests().size();
        read("/%d.ts", 1, 40);
        assertThat(origin.requests()).hasSize(sent);
    }

    @Test
    void aGuessThatTimesOutDoesNotMakeTheOriginUnhealthy() throws IOException {
        activate(rule("**").with(RouteKey.RESPONSE_TIMEOUT, Duration.ofSeconds(2)));
        toGuesses = (_, with) -> with.awaitEnd();
        read("/%d", 3, 3);
        read("/%d", 1, 2);
        rig.pass(DELAY);
        read("/%d", 3, 3);
        for (int i = 0; i < 60; i++) {
            rig.pass(DELAY.dividedBy(2));
            assertEquals(
                    CacheRefresher.State.FRESH,
                    rig.edge().refresher().inspect("http://127.0.0.1:8080/1", "").state());
        }
        assertThat(guesses()).containsExactly("/4");
    }

    @Test
    void readsPastObjectsThatAreAlreadyCached() throws IOException {
        read("/%d", 9, 9);
        read("/%d", 1, 9);
        rig.settle();
        assertThat(guesses()).contains("/13").doesNotContain("/9");
    }

    @Test
    void aSlowGuessIsNotSentAgain() throws IOException {
        toGuesses =
                (request, with) -> {
                    with.pause(Duration.ofSeconds(3));
                    toVisitors.to(request, with);
                };
        read("/%d", 1, 10);
        assertThat(origin.requests())
                .extracting(Conversation.Request::target)
                .doesNotHaveDuplicates();
    }

    @Test
    void aGuessCarriesOnlyTheHeadersThatSelectTheVariant() throws IOException {
        fields = "Cache-Control: public, max-age=600\r\nVary: Origin";

        read(
                "/%d",
                1,
                10,
                "Origin",
                "https://player.example",
                "Cookie",
                "session=secret",
                "Referer",
                "/secret");
        assertThat(origin.requests())
                .hasSize(14)
                .filteredOn(ReadAheadTest::isGuess)
                .hasSize(11)
                .allSatisfy(guess -> {
                    assertEquals("https://player.example", guess.field("Origin"));
                    assertEquals("192.88.99.1", guess.field("X-Forwarded-For"));
                    assertThat(guess.fields()).noneMatch(line -> line.contains("secret"));
                });
    }

    @ParameterizedTest
    @CsvSource({
        "no-store, Accept, */*",
        "max-age=600, Cookie, session=1",
        "'public, max-age=600\r\nVary: Cookie', Cookie, session=1"
    })
    void nothingIsGuessedThatTheClientCouldNotGetFromTheCache(
            String control, String name, String value) throws IOException {
        fields = "Cache-Control: " + control;
        read("/%d", 1, 2);
        read("/%d", 3, 6, name, value);
        assertThat(guesses()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "/film/TOKEN/%d.ts, true",
        "/film/%d/TOKEN/a.ts, false",
        "/film/%d.ts?TOKEN, false"
    })
    void onlyUrlsThatTheSignedLinkCoversAreGuessed(String format, boolean isGuessed)
            throws IOException {
        String key = "0123456789abcdef";
        activate(rule("**").with(RouteKey.SIGNED_URLS, new SignedUrls(List.of(key))));
        for (int i = 1; i <= 4; i++) {
            String[] parts = format.formatted(i).split("TOKEN", -1);
            String start = parts[0] + "expires=99999999999";
            byte[] hmac =
                    Sha256.hmac(
                            key.getBytes(StandardCharsets.UTF_8),
                            ("127.0.0.1:" + rig.port() + start).getBytes(StandardCharsets.UTF_8));
            assertEquals(
                    body,
                    rig.get(start + "&signature=" + HexFormat.of().formatHex(hmac) + parts[1])
                            .body());
        }
        assertEquals(isGuessed, !guesses().isEmpty());
    }

    @Test
    void theRulesOfTheGuessedUrlApply() throws IOException {
        activate(
                rule("5").with(RouteKey.DENY, List.of(AddressRange.parse("127.0.0.1"))),
                rule("6").with(RouteKey.SIGNED_URLS, new SignedUrls(List.of("0123456789abcdef"))),
                Rules.of(Glob.of("7"), List.of(origin.address()))
                        .with(RouteKey.PREFETCH, Prefetch.OFF),
                rule("**"));
        read("/%d", 1, 4);
        assertThat(guesses()).containsExactly("/4", "/8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"not set", "max-requests", "disabled"})
    void canBeOff(String reason) throws IOException {
        switch (reason) {
            case "not set" -> rig.edge().activate(EdgeRig.routes(origin.address()));
            case "max-requests" -> activate(rule("**").with(RouteKey.MAX_REQUESTS, 8));
            default -> rig.edge().setReadAheadEnabled(false);
        }
        read("/%d", 1, 6);
        assertThat(guesses()).isEmpty();
    }

    @Test
    void anOriginGetsOnlyFewGuessesAtOnce() throws IOException {
        rig.edge()
                .activate(
                        new Routes(
                                new HostMap<>(Map.of()),
                                List.of(rule("**")),
                                List.of(AddressRange.parse("127.0.0.1"))));
        toGuesses = (_, with) -> with.awaitEnd();
        for (int client = 1; client <= 40; client++) {
            read("/" + client + "/%d", 1, 3, "X-Forwarded-For", "10.0.0." + client);
        }
        assertThat(guesses()).hasSize(32);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void admissionIsDecidedAfterTheClientHasHadItsTurn(boolean isFull) throws IOException {
        isCacheFull = isFull;
        body = "x".repeat(500_000);
        read("/%d", 1, 40);
        rig.pass(DELAY.multipliedBy(2));
        assertThat(origin.requests()).hasSize(44);
        assertThat(admissions).isBetween(24, 32);
        assertEquals(44 - admissions, reservedBytes / body.length());
        assertEquals(isFull ? 44 - admissions : 44, rig.edge().storage().objects());
    }

    @Test
    @Tag("long")
    void aGuessThatBecomesPopularIsNotJudgedLikeAScan() throws IOException {
        isCacheFull = true;
        read("/film/%d", 1, 3);
        rig.pass(DELAY.multipliedBy(2));
        for (int viewer = 0; viewer < 5; viewer++) {
            read("/film/%d", 4, 4);
        }
        body = "x".repeat(500_000);
        read("/scan/%d", 1, 24);

        assertEquals(4, hits, "the policy learns of every request after the first");
        assertThat(EdgeRig.status(rig.get("/film/4"))).contains("; hit");
        assertThat(EdgeRig.status(rig.get("/scan/4"))).doesNotContain("; hit");
    }

    @Test
    @Tag("long")
    void guessesAreEvictedLikeOtherObjects() throws IOException {
        body = "x".repeat(1_000_000);
        read("/%d", 1, 100);
        assertThat(guesses()).hasSize(origin.requests().size() - 3);
    }

    @Test
    @Tag("long")
    void onlyTheFirstSliceOfALargeFileIsFetched() throws IOException {
        toGuesses = new FileOrigin(20 << 20);
        read("/%d", 1, 3);
        rig.pass(Duration.ofSeconds(1));
        assertThat(guesses()).containsExactly("/4", "/4");
        assertThat(EdgeRig.status(rig.get("/4", "Range", "bytes=0-99"))).contains("; hit");
    }

    @Test
    @Tag("long")
    void unreadGuessesCountTowardTheClientsAllowance() throws IOException {
        toGuesses = new FileOrigin(4 << 20);
        read("/%d", 1, 3);
        for (int i = 4; i < 60; i++) {
            rig.get("/" + i, "Range", "bytes=0-0");
        }
        assertThat(guesses()).hasSizeBetween(10, 25);
    }

    private Rule rule(String pattern) {
        return Rules.of(Glob.of(pattern), List.of(origin.address()))
                .with(RouteKey.EXTRA_PREFETCH, List.of(Prefetch.READ_AHEAD));
    }

    private void activate(Rule... rules) {
        rig.edge().activate(new Routes(List.of(rules)));
    }

    private void read(String format, int first, int last, String... headers) throws IOException {
        for (int i = first; i <= last; i++) {
            assertEquals(body, rig.get(format.formatted(i), headers).body());
        }
    }

    private List<String> guesses() {
        return origin.requests().stream()
                .filter(ReadAheadTest::isGuess)
                .map(Conversation.Request::target)
                .toList();
    }

    private static boolean isGuess(Conversation.Request request) {
        return request.field("Sec-Purpose") != null;
    }

    private static void send(Conversation with, String status, String headers, String text)
            throws IOException {
        with.send(
                FakeOrigin.lines(
                        "HTTP/1.1 " + status + " X",
                        headers,
                        "Content-Length: " + text.length(),
                        "",
                        text));
    }

    /** LRU that admits nothing while the test declares the cache full. */
    private final class Policy implements EvictionPolicy {
        private final LruPolicy lru;

        Policy(ObjectWords words) {
            lru = new LruPolicy(words);
        }

        @Override
        public boolean admit(long keyHash, long bytes, FetchCost cost) {
            admissions++;
            return !isCacheFull;
        }

        @Override
        public void added(int id, long keyHash, long bytes) {
            lru.added(id, keyHash, bytes);
        }

        @Override
        public void hit(int id) {
            hits++;
            lru.hit(id);
        }

        @Override
        public void removed(int id) {
            lru.removed(id);
        }

        @Override
        public void reserve(long keyHash, long bytes) {
            reservedBytes += bytes;
        }

        @Override
        public int victim() {
            return lru.victim();
        }
    }
}
