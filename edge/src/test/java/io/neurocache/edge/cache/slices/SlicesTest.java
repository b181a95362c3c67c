package io.neurocache.edge.cache.slices;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.NamedPattern;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.FileOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.URL;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests large objects on a single node. Closing the edge checks that no slices or origin calls have
 * leaked.
 */
class SlicesTest {
    private static final int MIB = 1 << 20;

    /** The slice size, which the tests set through {@code max-body}. */
    private static final int SLICE = 32 << 10;

    private static final int LENGTH = 10 * SLICE + 7;
    private static final String FILM = "/film.mp4";
    private static final String URL = "//127.0.0.1:8080" + FILM;

    @TempDir Path folder;
    private final FileOrigin file = new FileOrigin(LENGTH);
    private volatile Conversation.Answer answer = file;
    private final FakeOrigin origin =
            FakeOrigin.inMemory(FakeOrigin.each((request, with) -> answer.to(request, with)));
    private Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
    private VirtualEdge rig;

    private void start() throws IOException {
        start(SLICE, 8 * MIB);
    }

    private void start(long maxBody, long slabBytes) throws IOException {
        rig =
                VirtualEdge.start(
                        folder,
                        new Routes(List.of(rule)),
                        new Limits(Map.of(Limit.MAX_BODY, maxBody)),
                        slabBytes,
                        edge -> new FakeCluster(edge::apply));
    }

    private void startWithMaxRequests(int max) throws IOException {
        rig =
                VirtualEdge.start(
                        folder,
                        new Routes(List.of(rule.with(RouteKey.MAX_REQUESTS, max))),
                        new Limits(Map.of(Limit.MAX_BODY, (long) SLICE)),
                        8 * MIB);
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private HttpResponse<byte[]> get(String... fields) throws IOException {
        return rig.begin("GET", FILM, "", fields).bytes();
    }

    private HttpResponse<byte[]> assertWhole(int version, String... fields) throws IOException {
        HttpResponse<byte[]> response = get(fields);
        assertEquals(200, response.statusCode());
        assertArrayEquals(FileOrigin.bytes(version, 0, (int) file.length), response.body());
        return response;
    }

    private HttpResponse<byte[]> assertRange(int version, long first, int count)
            throws IOException {
        HttpResponse<byte[]> response = get("Range", "bytes=" + first + "-" + (first + count - 1));
        assertEquals(206, response.statusCode());
        assertArrayEquals(FileOrigin.bytes(version, first, count), response.body());
        return response;
    }

    private static String field(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private int requests() {
        return origin.requests().size();
    }

    /** Runs an action when the origin gets the first request for a slice. */
    private void atSlice(int index, Runnable action) {
        AtomicInteger seen = new AtomicInteger();
        file.before =
                (request, _) -> {
                    if (String.valueOf(request.field("Range"))
                                    .startsWith("bytes=" + index * SLICE + "-")
                            && seen.getAndIncrement() == 0) {
                        action.run();
                    }
                };
    }

    @Test
    void aVisitorWhoHasRevalidatedAFileFetchesItIfTheNodeIsRefused() throws IOException {
        file.fields = file.fields.replace("max-age=60", "public, max-age=0");
        start();
        assertRange(1, 0, 1);
        assertRange(1, 0, 1);
        answer =
                (request, with) -> {
                    if (request.field("X-Visitor") == null) {
                        with.send("HTTP/1.1 429 Too Many Requests\r\nContent-Length: 0\r\n\r\n");
                    } else {
                        file.to(request, with);
                    }
                };
        get("Range", "bytes=0-0");

        HttpResponse<byte[]> response = get("Range", "bytes=100000-100009", "X-Visitor", "1");

        assertArrayEquals(FileOrigin.bytes(1, 100_000, 10), response.body());
        assertEquals(
                List.of(true, false),
                origin.requests().stream()
                        .filter(request -> request.field("X-Visitor") != null)
                        .map(request -> request.field("If-None-Match") != null)
                        .toList());
    }

    @Test
    void coldRangeFetchesItsSlicesOnce() throws Exception {
        file.length = 5_000_000_000L;
        start(256 * MIB, 64 * MIB);
        for (int i = 0; i < 10; i++) {
            assertRange(1, 4096L * MIB - 500, i == 0 ? 1_000_000 : 1_000);
        }
        assertEquals(3, requests());
        assertTrue(file.sentBytes.get() < 5 * MIB, file.sentBytes.toString());
    }

    @Test
    @Tag("long")
    void servesAnObjectLargerThanTheSlabAndKeepsItsTail() throws Exception {
        file.length = 9 * MIB;
        start(256 * MIB, 8 * MIB);
        assertWhole(1);
        int before = requests();
        assertRange(1, file.length - 10, 10);
        assertEquals(before, requests());
    }

    @Test
    void secondDownloadIsAHitWithOriginHeaders() throws Exception {
        start();
        assertWhole(1);
        assertEquals(12, requests());
        HttpResponse<byte[]> hit = assertWhole(1);
        assertEquals(12, requests());
        assertThat(field(hit, "Cache-Status")).startsWith("NeuroCache; hit");
        assertEquals("\"1\"", field(hit, "ETag"));
        assertEquals("", field(hit, Slices.FIELD));
        assertEquals(
                LENGTH, Objects.requireNonNull(rig.edge().inspector().find("http:" + URL)).bytes());
    }

    @Test
    void operatorsSeeOneObjectWithItsWholeLength() throws Exception {
        start();
        assertRange(1, 0, 10);
        List<Long> listed = new ArrayList<>();
        rig.edge().inspector().visit(1, 1_000_000, _ -> true, object -> listed.add(object.bytes()));
        assertEquals(List.of((long) LENGTH), listed);
        RequestHead asked = new RequestHead("GET", "http", "127.0.0.1:8080", "/", Fields.EMPTY);
        assertEquals(
                LENGTH,
                Objects.requireNonNull(rig.edge().explain("http:" + URL, asked).copy()).bytes());
    }

    @Test
    void clientCannotRequestASliceDirectly() throws Exception {
        start();
        assertWhole(
                1,
                "NeuroCache-Peer",
                "member=2, ordered=0, origins=0, "
                        + new Slice(new Slices("0".repeat(32), 100, 128), 0, 9).toPeer());
    }

    @Test
    void passThroughRemainderAppliesBackpressure() throws Exception {
        file.length = 1_000 * SLICE;
        CountDownLatch isStalled = new CountDownLatch(1);
        file.before =
                (request, with) -> {
                    with.await(isStalled);
                    if (String.valueOf(request.field("Range")).startsWith("bytes=" + SLICE)) {
                        file.fields = "Cache-Control: private\r\nETag: \"%d\"\r\n";
                    }
                };
        start();
        Call call = rig.begin(FILM);
        call.stopReading();
        isStalled.countDown();
        rig.pass(Duration.ofSeconds(2));
        assertEquals(
                "bytes=" + SLICE + "-" + (file.length - 1),
                origin.requests().getLast().field("Range"));
        assertTrue(file.sentBytes.get() < 2 * MIB, file.sentBytes.toString());
        call.disconnect();
    }

    @Test
    void downloadNeedsOnlyOneOriginSlot() throws Exception {
        startWithMaxRequests(1);
        assertWhole(1);
        assertEquals(0, rig.edge().counters().originFailures.sum());
        int before = requests();
        assertWhole(1);
        assertEquals(before, requests());
    }

    @ParameterizedTest
    @CsvSource({"35, true", "55, false"})
    void startedDownloadWaitsForAnOriginSlot(int seconds, boolean isCompleted) throws Exception {
        startWithMaxRequests(1);
        assertRange(1, 0, SLICE);
        CountDownLatch isFree = new CountDownLatch(1);
        file.before = (_, with) -> with.await(isFree);
        Call other = rig.begin("POST", "/report", "");
        rig.settle();
        assertEquals(503, get("Range", "bytes=-1").statusCode(), "it has not begun");
        Call call = rig.begin(FILM);
        rig.pass(Duration.ofSeconds(seconds));
        isFree.countDown();
        assertEquals(200, other.bytes().statusCode());
        if (isCompleted) {
            assertArrayEquals(FileOrigin.bytes(1, 0, LENGTH), call.bytes().body());
            assertThat(field(assertRange(1, LENGTH - 1, 1), "Cache-Status")).contains("hit");
        } else {
            assertThrows(IOException.class, call::bytes);
        }
    }

    @Test
    void queuedDownloadsShareEachSlice() throws Exception {
        startWithMaxRequests(2);
        assertRange(1, 0, SLICE);
        CountDownLatch isFree = new CountDownLatch(1);
        file.before = (_, with) -> with.await(isFree);
        rig.begin("POST", "/report", "");
        rig.begin("POST", "/report", "");
        rig.settle();
        int before = requests();
        List<Call> calls = List.of(rig.begin(FILM), rig.begin(FILM));
        rig.pass(Duration.ofSeconds(5));
        isFree.countDown();
        for (Call call : calls) {
            assertArrayEquals(FileOrigin.bytes(1, 0, LENGTH), call.bytes().body());
        }
        assertEquals(before + LENGTH / SLICE, requests());
    }

    @Test
    void passThroughRemainderWaitsForAnOriginSlot() throws Exception {
        startWithMaxRequests(4);
        assertRange(1, 0, SLICE);
        CountDownLatch isFree = new CountDownLatch(1);
        CountDownLatch isSent = new CountDownLatch(1);
        file.fields = "Cache-Control: private\r\nETag: \"%d\"\r\n";
        file.before =
                (request, with) -> with.await(request.field("Range") == null ? isFree : isSent);
        Call call = rig.begin(FILM);
        rig.settle();
        Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
        rig.edge().activate(new Routes(List.of(rule.with(RouteKey.MAX_REQUESTS, 100))));
        for (int i = 0; i < 4; i++) {
            rig.begin("POST", "/report", "");
        }
        rig.settle();
        isSent.countDown();
        rig.pass(Duration.ofSeconds(5));
        isFree.countDown();
        assertArrayEquals(FileOrigin.bytes(1, 0, LENGTH), call.bytes().body());
    }

    /**
     * After the failure, the bytes before the range pass through a sliding window that advances
     * only when clients read.
     */
    @ParameterizedTest
    @ValueSource(ints = {MIB, 40 * MIB})
    void aRangeArrivesIfTheDiskFailsDuringItsFetch(int length) throws Exception {
        file.length = length;
        start(256 * MIB, 64 * MIB);
        CountDownLatch hasFailed = new CountDownLatch(1);
        file.beforeBody = (_, with) -> with.await(hasFailed);
        Call call = rig.begin("GET", FILM, "", "Range", "bytes=900000-900009");
        Call backwards = rig.begin("GET", FILM, "", "Range", "bytes=950000-950009,0-9");
        rig.settle();
        Files.delete(folder.resolve("slab"));
        rig.edge().checkDisks();
        rig.settle();
        assertEquals(1, rig.edge().diskFailures().size());
        hasFailed.countDown();
        assertArrayEquals(FileOrigin.bytes(1, 900_000, 10), call.bytes().body());
        if (length == MIB) {
            assertThrows(IOException.class, backwards::bytes);
        } else {
            // Each range has its own slice, so the response does not have to go back in one body.
            assertThat(backwards.bytes().body())
                    .containsSequence(FileOrigin.bytes(1, 950_000, 10))
                    .containsSequence(FileOrigin.bytes(1, 0, 10));
        }
    }

    @Test
    void aMissingSliceCountsAsAMiss() throws Exception {
        start();
        assertRange(1, 0, 10);
        assertThat(field(assertRange(1, 5 * SLICE, 10), "Cache-Status"))
                .matches("NeuroCache; fwd=partial; stored; ttl=\\d+");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fetchingASliceDoesNotHideThatTheHeadersAreStale(boolean isSoftPurged) throws Exception {
        file.fields = file.fields.replace("max-age=60", "max-age=60, stale-while-revalidate=600");
        start();
        assertRange(1, 0, 10);
        if (isSoftPurged) {
            rig.send("POST", "/purge", "{\"keys\":[\"" + URL + "\"],\"soft\":true}");
        } else {
            rig.pass(Duration.ofSeconds(90));
        }

        assertThat(field(assertRange(1, 5 * SLICE, 10), "Cache-Status"))
                .matches("NeuroCache; fwd=partial; stored; ttl=-\\d+");
    }

    @Test
    void fetchingASliceDoesNotHideThatTheLeaseIsLost() throws Exception {
        start();
        assertRange(1, 0, 10);
        rig.cluster().loseLease(Duration.ofSeconds(1).toNanos());

        assertThat(field(assertRange(1, 5 * SLICE, 10), "Cache-Status"))
                .startsWith("NeuroCache; fwd=partial")
                .endsWith("; detail=lease-lost");
    }

    @Test
    void requestsWithoutABodyFetchNoSlice() throws Exception {
        start();
        assertEquals(304, get("If-None-Match", "\"1\"").statusCode());
        assertEquals("" + LENGTH, field(rig.send("HEAD", FILM, ""), "Content-Length"));
        assertEquals(416, get("Range", "bytes=" + LENGTH + "-").statusCode());
        assertEquals(504, get("Cache-Control", "only-if-cached").statusCode());
        assertEquals(1, requests());
    }

    @Test
    void suffixesMultipleRangesAndIfRangeWork() throws Exception {
        start();
        assertArrayEquals(FileOrigin.bytes(1, LENGTH - 9, 9), get("Range", "bytes=-9").body());
        var response = get("Range", "bytes=200000-200099,32760-32779");
        String parts = new String(response.body(), ISO_8859_1);
        String boundary = parts.substring("\r\n--".length(), parts.indexOf('\r', 1));
        assertEquals(
                "multipart/byteranges; boundary=" + boundary,
                response.headers().firstValue("Content-Type").orElseThrow());
        assertEquals(
                parts.length(),
                response.headers().firstValueAsLong("Content-Length").orElseThrow());
        int late = parts.indexOf(new String(FileOrigin.bytes(1, 200_000, 100), ISO_8859_1));
        int early = parts.indexOf(new String(FileOrigin.bytes(1, 32_760, 20), ISO_8859_1));
        assertTrue(0 < late && late < early, late + " " + early);
        assertEquals(6, requests(), "the metadata, and three ranges of which two span two slices");
        assertEquals(206, get("Range", "bytes=0-0", "If-Range", "\"1\"").statusCode());
        assertWhole(1, "Range", "bytes=0-0", "If-Range", "\"0\"");
    }

    @Test
    void concurrentDownloadsShareEachSlice() throws Exception {
        file.before = (_, with) -> with.pause(Duration.ofMillis(10));
        start();
        List<Call> calls = List.of(rig.begin(FILM), rig.begin(FILM), rig.begin(FILM));
        for (Call call : calls) {
            assertArrayEquals(FileOrigin.bytes(1, 0, LENGTH), call.bytes().body());
        }
        assertEquals(12, requests());
    }

    @Test
    void stalledClientUsesOnlyAFewSlices() throws Exception {
        file.length = 1_000 * SLICE;
        CountDownLatch isStalled = new CountDownLatch(1);
        file.before = (_, with) -> with.await(isStalled);
        start();
        Call call = rig.begin(FILM);
        call.stopReading();
        isStalled.countDown();
        rig.pass(Duration.ofSeconds(2));
        assertEquals(3 * SLICE, rig.edge().inspector().inUse().pinnedBytes());
        int fetched = requests();
        assertTrue(fetched < 20, "requests: " + fetched);
        call.disconnect();
        assertEquals(fetched, requests());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void newVersionAbortsTheDownloadAndIsServedNext(boolean hasRanges) throws Exception {
        atSlice(
                6,
                () -> {
                    file.version = 2;
                    file.hasRanges = hasRanges;
                });
        start();
        Call call = rig.begin(FILM);
        assertEquals(
                new String(FileOrigin.bytes(1, 0, 4 * SLICE), ISO_8859_1), call.read(4 * SLICE));
        assertThrows(IOException.class, call::bytes);
        assertWhole(2);
    }

    @ParameterizedTest
    @CsvSource({"2, 327687", "1, 327688", "2, 40000"})
    void aSeekAfterAReplacementGetsTheNewVersion(int tag, int length) throws Exception {
        start();
        assertRange(1, 0, 10);
        file.version = 2;
        file.tag = () -> tag;
        file.length = length;
        if (length > 5 * SLICE) {
            assertRange(2, 5 * SLICE, 10);
        } else {
            assertEquals(416, get("Range", "bytes=200000-").statusCode());
        }
        assertRange(2, 0, 10);
        int before = requests();
        assertRange(2, 0, 10);
        assertEquals(before, requests());
    }

    @Test
    void aDateIsAValidator() throws Exception {
        String rest = "Cache-Control: max-age=60\r\nAccept-Ranges: bytes\r\n";
        file.fields = "Last-Modified: Mon, 01 Dec 2025 00:00:0%d GMT\r\n" + rest;
        start();
        assertRange(1, 0, 10);
        assertRange(1, 10, 10);
        assertEquals(2, requests());
        file.version = 2;
        assertRange(2, 5 * SLICE, 10);
    }

    @Test
    void aDownloadContinuesAtTheServerThatHasItsVersion() throws Exception {
        AtomicInteger turn = new AtomicInteger();
        atSlice(6, () -> file.tag = () -> turn.incrementAndGet() % 5 == 0 ? 1 : 9);
        start();
        assertWhole(1);
        assertEquals(null, rig.edge().inspector().find("http:" + URL));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void storesWholeIfServersDifferOrIgnoreRanges(boolean hasRanges) throws Exception {
        AtomicInteger turn = new AtomicInteger();
        file.hasRanges = hasRanges;
        file.tag = hasRanges ? turn::incrementAndGet : file.tag;
        file.length = 8 * MIB + 1;
        start(256 * MIB, 64 * MIB);
        assertRange(1, 8 * MIB - 10, 10);
        rig.pass(Duration.ofSeconds(5));
        assertRange(1, 0, 10);
        assertEquals(4, requests());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ETag: W/\"1\"\r\nAccept-Ranges: bytes",
                "Accept-Ranges: bytes",
                "ETag: \"1\"",
                "NeuroCache-Slices: 00000000000000000000000000000000.9.9"
            })
    void withoutRangesOrAStrongValidatorNothingIsSliced(String fields) throws Exception {
        file.fields = "Cache-Control: max-age=60\r\n" + fields + "\r\n";
        start();
        assertWhole(1);
        assertEquals(1, requests());
    }

    @Test
    void uncacheableSlicesPassThrough() throws Exception {
        atSlice(4, () -> file.fields = "Cache-Control: private\r\nETag: \"%d\"\r\n");
        start();
        assertWhole(1);
        assertThat(field(assertRange(1, 9 * SLICE, 10), "Cache-Status")).contains("fwd=uri-miss");
        assertThat(field(assertRange(1, 0, 10), "Cache-Status")).contains("hit");
    }

    @Test
    void signedRequestPassesThroughDespiteAStoredSlice() throws Exception {
        start();
        assertRange(1, 0, SLICE);
        int before = requests();

        assertWhole(1, "Authorization", "AWS4-HMAC-SHA256 SignedHeaders=host, Signature=1");

        assertEquals(before + 1, requests());
        assertNull(origin.requests().getLast().field("Range"));
    }

    @Test
    void aPrivateVersionDoesNotPurgeTheSharedOne() throws Exception {
        start();
        assertRange(1, 0, 10);
        FileOrigin personal = new FileOrigin(LENGTH);
        personal.version = 2;
        personal.fields = "Cache-Control: private\r\nETag: \"%d\"\r\n";
        answer =
                (request, with) ->
                        (request.field("Cookie") == null ? file : personal).to(request, with);
        assertArrayEquals(
                FileOrigin.bytes(2, 99_000, 1),
                get("Range", "bytes=99000-99000", "Cookie", "user=a").body());
        assertRange(1, 0, 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"206 Part\r\nContent-Range: bytes 0-0/" + LENGTH, "200 OK", "416 No"})
    void originSpecificRangeHeaderDoesNotPurgeTheObject(String start) throws Exception {
        shareAsStated();
        answer =
                (request, with) -> {
                    if (request.field("X-Ms-Range") == null) {
                        file.to(request, with);
                    } else {
                        with.send(
                                "HTTP/1.1 %s\r\n%sContent-Length: 1\r\n\r\nx"
                                        .formatted(start, file.fields.formatted(1)));
                    }
                };
        start();
        assertRange(1, 0, 10);
        get("Range", "bytes=-1", "X-Ms-Range", "bytes=0-0");
        assertThat(field(assertRange(1, 0, 10), "Cache-Status")).contains("hit");

        demandToken(403);
        get("Range", "bytes=-1", "X-Ms-Range", "bytes=0-0", "X-Token", "a");
        assertThat(field(assertRange(1, 0, 10), "Cache-Status")).contains("hit");
    }

    @ParameterizedTest
    @CsvSource({"Accept-Language, bytes=-1", "X-Flavor, bytes=-1", "X-Flavor, bytes=0-"})
    void aValidatorForOneClientDoesNotPurgeTheObject(String name, String range) throws Exception {
        file.before = (request, _) -> file.tag = () -> request.field(name) == null ? 1 : 2;
        start();
        assertRange(1, 0, SLICE);
        Call call = rig.begin("GET", FILM, "", "Range", range, name, "x");
        rig.pass(Duration.ofSeconds(2));
        call.disconnect();
        int before = requests();
        assertEquals("\"1\"", field(assertRange(1, 0, 10), "ETag"));
        assertEquals(before, requests());
    }

    @Test
    void theFirstClientCannotStopTheSlicing() throws Exception {
        file.before = (request, _) -> file.hasRanges = request.field("X-Ms-Range") == null;
        start();
        get("Range", "bytes=-1", "X-Ms-Range", "none");
        assertRange(1, 0, 10);
        assertThat(field(assertRange(1, 0, 10), "Cache-Status")).contains("hit");
    }

    @Test
    void versionCheckSendsTheVariantsHeaders() throws Exception {
        file.fields = file.fields.replace("Cache-Tag: films", "Vary: Accept-Language");
        file.before =
                (request, _) ->
                        file.tag =
                                () -> request.field("Accept-Language") == null ? 1 : file.version;
        start();
        get("Range", "bytes=0-0", "Accept-Language", "de");
        file.version = 2;
        get("Range", "bytes=-1", "Accept-Language", "de");
        assertWhole(2, "Accept-Language", "de");
    }

    @Test
    void purgesOnlyTheChangedVariant() throws Exception {
        file.fields = file.fields.replace("Cache-Tag: films", "Vary: Accept-Language");
        file.before = (request, _) -> file.tag = () -> request.field("X-Flavor") == null ? 1 : 2;
        start();
        assertRange(1, 0, 10);
        get("Range", "bytes=0-0", "Accept-Language", "xx", "X-Flavor", "z");
        assertEquals("\"1\"", field(get("Range", "bytes=-1", "Accept-Language", "xx"), "ETag"));
        rig.pass(Duration.ofSeconds(2));
        // Apply the purge again, as another node would that holds both variants.
        rig.cluster().purge(rig.cluster().submitted().getFirst(), _ -> {});
        int before = requests();
        assertRange(1, 0, 10);
        assertEquals(before, requests());

        get("Range", "bytes=-1", "Accept-Language", "xx");
        assertThat(requests()).isGreaterThan(before);
    }

    @Test
    void thePurgeOfAVariantSparesOtherRoutes() throws Exception {
        shareAsStated();
        file.before = (request, _) -> file.tag = () -> request.field("X-Flavor") == null ? 1 : 2;
        start();
        Rule all = Rules.of(Glob.of("**"), List.of(origin.address()));
        Rule a = all.when(Conditions.of(NamedPattern.Place.HEADER, "X-a"));
        Rule b = all.when(Conditions.of(NamedPattern.Place.HEADER, "X-b"));
        rig.edge().activate(new Routes(List.of(a, b)));
        get("Range", "bytes=0-0", "X-a", "1");
        get("Range", "bytes=0-0", "X-b", "1", "X-Flavor", "z");
        assertEquals("\"1\"", field(get("Range", "bytes=-1", "X-b", "1"), "ETag"));
        rig.pass(Duration.ofSeconds(2));
        int before = requests();
        assertEquals(206, get("Range", "bytes=0-0", "X-a", "1").statusCode());
        assertEquals(before, requests());
    }

    /** Lets the file be stored although its requests have credentials. */
    private void shareAsStated() {
        rule = rule.with(RouteKey.SHARING, StorePolicy.Sharing.AS_STATED);
        file.fields = file.fields.replace(": max-age", ": public, max-age");
    }

    /** Sends a response that may not be stored to each request without a token. */
    private void demandToken(int status) {
        shareAsStated();
        Conversation.Answer allowed = answer;
        answer =
                (request, with) -> {
                    if (request.field("X-Token") == null) {
                        with.send(
                                "HTTP/1.1 %d No\r\nCache-Control: no-store\r\nContent-Length: 0\r\n\r\n"
                                        .formatted(status));
                    } else {
                        allowed.to(request, with);
                    }
                };
    }

    @ParameterizedTest
    @CsvSource({"200, 2", "303, 2", "307, 2", "400, 2", "401, 2", "404, 2", "429, 1", "503, 1"})
    @Tag("long")
    void detectsANewVersionOnAnAuthenticatedOrigin(int status, int version) throws Exception {
        demandToken(status);
        start();
        get("Range", "bytes=0-0", "X-Token", "a");
        file.version = 2;
        get("Range", "bytes=-1", "X-Token", "a");
        assertArrayEquals(
                FileOrigin.bytes(version, 0, 10), get("Range", "bytes=0-9", "X-Token", "a").body());
    }

    @Test
    void fetchesWholeIfAnAuthenticatedOriginIgnoresRanges() throws Exception {
        file.hasRanges = false;
        demandToken(401);
        start();
        assertWhole(1, "X-Token", "a");
        int before = requests();
        assertWhole(1, "X-Token", "a");
        assertEquals(before + 1, requests());
    }

    @Test
    void truncatedRemainderAbortsTheResponse() throws Exception {
        start();
        assertRange(1, 0, SLICE);
        answer =
                (request, with) -> {
                    if (("bytes=" + SLICE + "-" + (LENGTH - 1)).equals(request.field("Range"))) {
                        with.send(
                                "HTTP/1.1 206 Part\r\n%sContent-Range: bytes %d-%d/%d\r\n"
                                                .formatted(
                                                        file.fields.formatted(1),
                                                        SLICE,
                                                        LENGTH - 1,
                                                        LENGTH)
                                        + "Transfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n");
                    } else {
                        with.send("HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n");
                    }
                };
        Call call = rig.begin(FILM);
        rig.pass(Duration.ofSeconds(1));
        assertTrue(call.isDone());
        assertThrows(IOException.class, call::bytes);
    }

    @Test
    void signedInVisitorsShareTheSlicesOfAStaticFile() throws Exception {
        file.fields = file.fields.concat("Content-Type: video/mp4\r\n");
        start();
        get("Range", "bytes=0-9", "Cookie", "session=1");
        int before = requests();
        assertWhole(1, "Cookie", "session=2");
        assertTrue(
                origin.requests().stream()
                        .skip(before)
                        .allMatch(each -> each.field("Cookie") == null));
        before = requests();
        assertWhole(1, "Cookie", "session=3");
        assertWhole(1);
        assertEquals(before, requests());
    }

    @Test
    void aClientWithACookieDetectsAnotherVersion() throws Exception {
        file.fields = file.fields.concat("Content-Type: video/mp4\r\n");
        start();
        assertRange(1, 0, 10);

        file.version = 2;
        get("Range", "bytes=-1", "Cookie", "session=1");
        assertRange(2, 0, 10);
    }

    @ParameterizedTest
    @CsvSource({"404, public", "200, no-store"})
    void personalizedPageDoesNotPurgeTheObject(int status, String control) throws Exception {
        answer =
                (request, with) -> {
                    if (request.field("Referer") == null) {
                        file.to(request, with);
                    } else {
                        with.send(
                                "HTTP/1.1 %d No\r\nCache-Control: %s\r\nContent-Length: 0\r\n\r\n"
                                        .formatted(status, control));
                    }
                };
        start();
        assertRange(1, 0, 10);
        assertEquals(
                status, get("Range", "bytes=-1", "Referer", "https://other.example/").statusCode());
        assertThat(field(assertRange(1, 0, 10), "Cache-Status")).contains("hit");
    }

    @ParameterizedTest
    @CsvSource({
        "Cache-Control: no-cache, 1",
        "'Last-Modified: Mon, 01 Dec 2025 00:00:00 GMT', 1",
        "Cache-Control: max-age=60, 12"
    })
    void possibleOneTimeLinkIsFetchedOnce(String lifetime, int requests) throws Exception {
        file.fields = file.fields.replace("Cache-Control: max-age=60", lifetime);
        start();
        assertArrayEquals(
                FileOrigin.bytes(1, 0, LENGTH), rig.begin(FILM + "?token=1").bytes().body());
        assertEquals(requests, requests());
    }

    @Test
    void eachVariantHasItsOwnSlices() throws Exception {
        file.fields = file.fields.replace("Cache-Tag: films", "Vary: Accept-Language");
        file.tag = () -> 1;
        file.before =
                (request, _) ->
                        file.version = "de".equals(request.field("Accept-Language")) ? 2 : 1;
        start();
        for (int i = 0; i < 2; i++) {
            assertWhole(1, "Accept-Language", "en");
            assertWhole(2, "Accept-Language", "de");
        }
        assertEquals(24, requests());
    }

    @Test
    void requestsSlicesInTheStoredEncoding() throws Exception {
        String plain = file.fields;
        file.before =
                (request, _) ->
                        file.fields =
                                plain
                                        + (!"gzip".equals(request.field("Accept-Encoding"))
                                                ? ""
                                                : "Content-Encoding: gzip\r\n");
        start();
        assertRange(1, 0, SLICE);
        assertEquals("", field(assertWhole(1, "Accept-Encoding", "gzip"), "Content-Encoding"));
        assertEquals(12, requests());
    }

    @Test
    void aValidationKeepsTheSlicesAndAFailureServesThemStale() throws Exception {
        file.fields = file.fields.replace("60", "60, stale-if-error=600");
        start();
        assertRange(1, 0, 10);
        rig.pass(Duration.ofSeconds(61));
        assertThat(field(assertRange(1, 0, 10), "Cache-Status")).contains("fwd-status=304");
        assertEquals(3, requests());
        rig.pass(Duration.ofSeconds(61));
        origin.close();
        assertThat(field(assertRange(1, 0, 10), "Cache-Status")).contains("unreachable");
        assertEquals(502, get("Range", "bytes=-1").statusCode());
    }

    @ParameterizedTest
    @CsvSource({"KEYS, " + URL, "PREFIX, //127.0.0.1:8080/f", "TAGS, films", "ALL,"})
    @Tag("long")
    void purgeMatchesAllSlicesDespiteAnUnchangedValidator(Purge.Target target, String name)
            throws Exception {
        file.tag = () -> 1;
        start();
        assertWhole(1);
        file.version = 2;
        rig.cluster()
                .purge(new Purge(target, name == null ? List.of() : List.of(name), false), _ -> {});
        assertWhole(2);
    }

    @Test
    void aPrefetchGetsTheSlicesAndARestartKeepsThem() throws Exception {
        start();
        rig.edge().prefetch(List.of("http:" + URL));
        rig.settle();
        assertEquals(12, requests());
        rig.close();
        start();
        assertThat(field(assertWhole(1), "Cache-Status")).doesNotContain("fwd");
        assertEquals(12, requests());
    }
}
