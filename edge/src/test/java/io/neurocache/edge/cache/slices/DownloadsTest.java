package io.neurocache.edge.cache.slices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.AbortMessages;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.FileOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a download asks of the origin, and what happens when the origin does not keep up. */
class DownloadsTest {
    private static final int MIB = 1 << 20;

    /** This is more than the size above which a range is fetched in slices. */
    private static final int LENGTH = 9 * MIB;

    private static final int SLICE = 32 << 10;
    private static final String FILE = "/app.zip";
    private static final String URL = "//127.0.0.1:8080" + FILE;

    @TempDir Path folder;
    private final FileOrigin file = new FileOrigin(LENGTH);
    private volatile Conversation.Answer answer = file;
    private final FakeOrigin origin =
            FakeOrigin.inMemory(FakeOrigin.each((request, with) -> answer.to(request, with)));
    private final AbortMessages aborts = new AbortMessages();
    private final List<Instant> refusals = new CopyOnWriteArrayList<>();
    private VirtualEdge rig;

    private void start() throws IOException {
        start(16 * MIB);
    }

    private void start(long maxBody) throws IOException {
        rig =
                VirtualEdge.start(
                        folder,
                        new Routes(List.of(Rules.of(Glob.of("**"), List.of(origin.address())))),
                        new Limits(Map.of(Limit.MAX_BODY, maxBody)),
                        128 * MIB);
    }

    /** Starts an edge for which the file is too large to be stored in one piece. */
    private void startSliced() throws IOException {
        file.length = 10 * SLICE;
        start(SLICE);
    }

    private void startWithFirstSlice() throws IOException {
        startSliced();
        rig.begin("GET", FILE, "", "Range", "bytes=0-" + (SLICE - 1)).bytes();
    }

    @AfterEach
    void stop() throws IOException {
        try (origin;
                aborts) {
            rig.close();
        }
    }

    private void assertWhole(int version, Call call) throws IOException {
        assertArrayEquals(FileOrigin.bytes(version, 0, (int) file.length), call.bytes().body());
    }

    private Call beginRange(int first) {
        return rig.begin("GET", FILE, "", "Range", "bytes=" + first + "-" + (first + 9));
    }

    private Call play(String range) {
        return rig.begin("GET", FILE, "", "Range", "bytes=" + range);
    }

    private void assertRange(int first) throws IOException {
        assertArrayEquals(FileOrigin.bytes(1, first, 10), beginRange(first).bytes().body());
    }

    /** Returns the Range header of each request that the origin has received, or "none". */
    private List<String> ranges() {
        return origin.requests().stream()
                .map(request -> request.field("Range") == null ? "none" : request.field("Range"))
                .toList();
    }

    /** Starts a download whose client reads nothing after the headers. */
    private Call beginStalled(String path) {
        file.beforeBody = (_, with) -> with.pause(Duration.ofMillis(1));
        Call call = rig.begin(path);
        call.stopReading();
        rig.pass(Duration.ofSeconds(1));
        return call;
    }

    private void refuse(Predicate<Conversation.Request> when, int status, String fields) {
        answer =
                (request, with) -> {
                    if (when.test(request)) {
                        refusals.add(rig.now());
                        with.send(
                                "HTTP/1.1 %d No\r\n%sContent-Length: 0\r\n\r\n"
                                        .formatted(status, fields));
                    } else {
                        file.to(request, with);
                    }
                };
    }

    @Test
    void concurrentDownloadsAndLaterRangesShareOneRequest() throws IOException {
        file.before = (_, with) -> with.pause(Duration.ofMillis(10));
        start();
        for (Call call : List.of(rig.begin(FILE), rig.begin(FILE), rig.begin(FILE))) {
            assertWhole(1, call);
        }
        assertRange(LENGTH - 10);
        assertWhole(1, rig.begin(FILE));

        assertThat(ranges()).containsExactly("none");
    }

    @Test
    void aStoredFileIsReadAtTheOriginsPace() throws IOException {
        start();
        Call stalled = beginStalled(FILE);
        assertThat(file.sentBytes).hasValue(LENGTH);
        origin.close();

        assertWhole(1, rig.begin(FILE));
        stalled.disconnect();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Cache-Control: private", "Cache-Control: max-age=60"})
    void anUnstoredFileIsReadAtTheClientsPaceUntilTheClientLeaves(String field) throws IOException {
        // The cacheable file is too large, and cannot be sliced because it has no validator.
        file.fields = field + "\r\n";
        start(MIB);
        beginStalled(FILE).disconnect();
        rig.pass(Duration.ofSeconds(1));

        assertThat(file.sentBytes.get()).isLessThan(2 * MIB);
        assertThat(rig.originCalls()).isZero();
        assertThat(ranges()).containsExactly("none");
        assertThat(aborts.lines()).as("the client has canceled").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 90})
    void aDownloadIgnoresLeftoverSlices(int seconds) throws IOException {
        // The new version has the same size and validator, so a mix would go unnoticed.
        file.tag = () -> 1;
        start();
        assertRange(0);
        rig.pass(Duration.ofSeconds(seconds));
        int before = ranges().size();
        file.version = 2;

        assertWhole(2, rig.begin(FILE));
        assertWhole(2, rig.begin(FILE));

        assertThat(ranges().stream().skip(before)).containsExactly("none");
    }

    @Test
    void aDownloadThatJoinsTheFillOfARangeFetchesTheWholeFile() throws IOException {
        file.before = (_, with) -> with.pause(Duration.ofMillis(10));
        start();
        Call range = beginRange(0);
        Call download = rig.begin(FILE);

        assertThat(range.bytes().statusCode()).isEqualTo(206);
        assertWhole(1, download);
        assertThat(ranges()).containsExactlyInAnyOrder("bytes=0-65535", "bytes=0-65535", "none");
    }

    @Test
    void aDownloadUsesSlicesThatCoverTheWholeFile() throws IOException {
        start();
        play("0-" + (LENGTH / 2 - 1)).bytes();
        play(LENGTH / 2 + "-").bytes();
        int requests = origin.requests().size();

        assertWhole(1, rig.begin(FILE));
        assertThat(origin.requests()).hasSize(requests);
    }

    @Test
    void theRestOfAResponseIsRequestedWithAllCookies() throws IOException {
        startWithFirstSlice();
        refuse(request -> request.field("Cookie") == null, 403, "");

        assertWhole(1, rig.begin("GET", FILE, "", "Cookie", "_ga=1"));
    }

    @Test
    void headAndPreconditionsNeedOnlyTheMetadata() throws IOException {
        start();
        for (int i = 0; i < 2; i++) {
            HttpResponse<String> head = rig.send("HEAD", FILE, "");
            assertThat(head.headers().firstValueAsLong("Content-Length")).hasValue(LENGTH);
        }
        assertThat(rig.get(FILE, "If-None-Match", "\"1\"").statusCode()).isEqualTo(304);
        assertThat(ranges()).hasSize(1);

        assertWhole(1, rig.begin("GET", FILE, "", "If-None-Match", "\"0\""));
        assertThat(ranges()).containsExactly("none", "none");
    }

    @ParameterizedTest
    @ValueSource(strings = {"expired", "revalidated in the background", "purged"})
    void aNewVersionIsFetchedWholeAgain(String how) throws IOException {
        if (how.contains("background")) {
            file.fields = file.fields.replace("=60", "=60, stale-while-revalidate=600");
        }
        start();
        assertWhole(1, rig.begin(FILE));
        file.version = 2;
        if (how.equals("purged")) {
            rig.send("POST", "/purge", "{\"keys\":[\"" + URL + "\"]}");
        } else {
            rig.pass(Duration.ofSeconds(90));
        }
        rig.begin(FILE).bytes();
        rig.settle();

        assertWhole(2, rig.begin(FILE));
        assertThat(ranges()).containsExactly("none", "none");
    }

    @Test
    void aPrefetchServesDownloads() throws IOException {
        start();
        rig.edge().prefetch(List.of("http:" + URL));
        rig.settle();

        assertWhole(1, rig.begin(FILE));
        assertThat(ranges()).containsExactly("none");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aVideoCostsOneRequestAndLaterSeeksCostNone(boolean hasRanges) throws IOException {
        if (!hasRanges) {
            file.hasRanges = false;
            file.fields = file.fields.replace("Accept-Ranges: bytes\r\n", "");
        }
        start();
        Call video = play("0-");

        assertWhole(1, video);
        assertThat(video.bytes().statusCode()).isEqualTo(206);
        assertRange(LENGTH / 2);
        assertThat(ranges()).containsExactly("none");
    }

    @Test
    void aPausedPlayerResumesWithoutTheOrigin() throws IOException {
        file.fields = file.fields.replace("=60", "=3600");
        file.beforeBody = (_, with) -> with.pause(Duration.ofMillis(1));
        start();
        Call paused = play("0-");
        paused.stopReading();
        rig.pass(Duration.ofMinutes(10));
        paused.disconnect();

        assertThat(play(3 * MIB + "-").bytes().body()).hasSize(LENGTH - 3 * MIB);
        assertThat(ranges()).containsExactly("none");
    }

    @Test
    void safarisRangeForTheWholeVideoIsADownload() throws IOException {
        start();
        play("0-1").bytes();
        int before = ranges().size();

        assertWhole(1, play("0-" + (LENGTH - 1)));
        assertRange(LENGTH / 2);
        assertThat(ranges().stream().skip(before)).containsExactly("bytes=0-" + (LENGTH - 1));
    }

    /** Firefox leaves the last range open, whereas Chromium ends it where the index begins. */
    @ParameterizedTest
    @ValueSource(strings = {"196608-", "196608-9399999"})
    void aPlayerThatHasReadTheIndexAtTheEndDownloadsTheRest(String rest) throws IOException {
        file.beforeBody = (_, with) -> with.pause(Duration.ofSeconds(1));
        start();
        Call opening = play("0-");
        rig.pass(Duration.ofMillis(100));
        opening.disconnect();
        play("9400000-").bytes();
        int before = ranges().size();

        byte[] body = play(rest).bytes().body();

        assertArrayEquals(FileOrigin.bytes(1, 196_608, body.length), body);
        assertRange(LENGTH / 2);
        assertThat(ranges().stream().skip(before)).containsExactly("bytes=" + rest, "none");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0-8388607", "2097152-", "-9000000", "0-9,100000-"})
    void otherLargeRangesAreFetchedInSlices(String range) throws IOException {
        start();
        play(range).bytes();

        assertThat(ranges()).hasSizeGreaterThan(4).doesNotContain("none");
    }

    @Test
    void aVideoThatIsTooLargeForOnePieceIsFetchedInSlices() throws IOException {
        startSliced();
        assertWhole(1, play("0-"));
        assertWhole(1, play("0-"));

        assertThat(ranges()).hasSize(1 + 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSeekDoesNotWaitForARunningDownload(boolean isVideo) throws IOException {
        var hasSought = new CountDownLatch(1);
        file.beforeBody = (_, with) -> with.await(hasSought);
        start();
        Call download = isVideo ? play("0-") : rig.begin(FILE);
        rig.settle();
        file.beforeBody = (_, _) -> {};

        assertRange(LENGTH - 10);
        assertThat(ranges()).containsOnlyOnce("none");
        hasSought.countDown();

        assertWhole(1, download);
        int before = ranges().size();
        assertWhole(1, rig.begin(FILE));
        assertThat(ranges()).hasSize(before);
    }

    @ParameterizedTest
    @CsvSource({"429, 20, 20", "503, 20, 20", "429, , 1", "503, soon, 1"})
    void slicesWaitAfterARefusal(int status, String retryAfter, int seconds) throws IOException {
        startWithFirstSlice();
        Instant start = rig.now();
        Instant end = start.plusSeconds(seconds);
        refuse(
                _ -> rig.now().isBefore(end),
                status,
                retryAfter == null ? "" : "Retry-After: " + retryAfter + "\r\n");

        assertWhole(1, rig.begin(FILE));

        assertThat(refusals).isNotEmpty().allMatch(at -> at.isBefore(start.plusMillis(500)));
        assertThat(aborts.lines()).isEmpty();
    }

    @Test
    void retryAfterMayBeADateOnTheOriginsClock() throws IOException {
        startWithFirstSlice();
        Instant start = rig.now();
        refuse(
                _ -> refusals.isEmpty(),
                503,
                "Date: Mon, 01 Dec 2025 00:00:00 GMT\r\n"
                        + "Retry-After: Mon, 01 Dec 2025 00:00:20 GMT\r\n");

        assertWhole(1, rig.begin(FILE));

        assertThat(Duration.between(start, rig.now()).toSeconds()).isBetween(20L, 21L);
    }

    @Test
    void aRefusedDownloadNeedsOnlyOneMoreRequest() throws IOException {
        startSliced();
        refuse(_ -> ranges().size() > 4 && refusals.size() < 6, 503, "");

        assertWhole(1, rig.begin(FILE));

        assertThat(ranges()).hasSize(4 + 6 + 1);
        assertThat(ranges().getLast()).isEqualTo("bytes=" + 3 * SLICE + "-" + (file.length - 1));
    }

    @Test
    void theFirstSliceWaitsIfTheMetadataHasUsedUpTheLimit() throws IOException {
        startSliced();
        Instant end = rig.now().plusSeconds(10);
        refuse(_ -> ranges().size() > 1 && rig.now().isBefore(end), 429, "");

        assertRange(0);
    }

    @Test
    void aLastingRefusalOfTheFirstSliceReachesTheVisitor() throws IOException {
        startWithFirstSlice();
        refuse(_ -> true, 429, "");
        Instant start = rig.now();

        assertThat(beginRange(5 * SLICE).bytes().statusCode()).isEqualTo(429);
        assertThat(Duration.between(start, rig.now())).isLessThan(Duration.ofSeconds(6));
    }

    @Test
    void theVisitorsRequestCompletesADownloadIfOnlyTheNodeIsRefused() throws IOException {
        file.fields = file.fields.concat("Content-Type: application/zip\r\n");
        startWithFirstSlice();
        refuse(request -> request.field("X-Visitor") == null, 429, "Retry-After: 900\r\n");

        assertWhole(1, rig.begin("GET", FILE, "", "Cookie", "session=1", "X-Visitor", "1"));

        assertThat(refusals).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 60", "3600, 0"})
    void aLastingRefusalAbortsTheResponse(int retryAfter, int seconds) throws IOException {
        startWithFirstSlice();
        refuse(_ -> true, 503, "Retry-After: " + retryAfter + "\r\n");
        Instant start = rig.now();
        Call call = rig.begin(FILE);
        rig.pass(Duration.ofSeconds(seconds + 10));

        assertThat(call.isDone()).isTrue();
        assertThrows(IOException.class, call::bytes);
        assertThat(refusals)
                .hasSizeLessThan(20)
                .last()
                .matches(at -> !at.isBefore(start.plusSeconds(seconds)));
        assertThat(aborts.lines())
                .singleElement()
                .asString()
                .endsWith("the origin refused the rest of the file: status 503");
    }

    @Test
    void aClientThatLeavesEndsTheWait() throws IOException {
        startWithFirstSlice();
        refuse(_ -> true, 503, "");
        Call call = rig.begin(FILE);
        rig.pass(Duration.ofSeconds(3));
        call.disconnect();
        int before = refusals.size();
        rig.pass(Duration.ofMinutes(2));

        assertThat(refusals).hasSize(before);
        assertThat(aborts.lines()).isEmpty();
    }

    @Test
    void logsThatASlicedFileHasChanged() throws IOException {
        startWithFirstSlice();
        file.version = 2;

        assertThrows(IOException.class, rig.begin(FILE)::bytes);

        assertThat(aborts.lines())
                .singleElement()
                .asString()
                .contains("WARN", FILE, "after " + SLICE + " bytes: the file has changed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"max-age=60", "private"})
    void logsThatTheOriginHasBrokenOff(String control) throws IOException {
        answer =
                (_, with) -> {
                    with.send(
                            "HTTP/1.1 200 OK\r\nCache-Control: "
                                    + control
                                    + "\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n");
                    with.pause(Duration.ofSeconds(1));
                    with.reset();
                };
        start();

        assertThrows(IOException.class, rig.begin(FILE + "?token=secret")::bytes);

        assertThat(aborts.lines())
                .singleElement()
                .asString()
                .contains("the upstream failed: " + origin.address().hostAndPort())
                .doesNotContain("secret");
    }
}
