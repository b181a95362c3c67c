package io.neurocache.edge.cache.slices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.FileOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what range requests cost the origin, under production limits. */
class RangeCostTest {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    private final FileOrigin file = new FileOrigin(200 * MIB);
    private volatile Conversation.Answer answer = file;
    private final FakeOrigin origin =
            FakeOrigin.inMemory(FakeOrigin.each((request, with) -> answer.to(request, with)));
    private String path = "/map.pmtiles";
    private VirtualEdge rig;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        rig =
                VirtualEdge.start(
                        folder, EdgeRig.routes(origin.address()), Limits.DEFAULTS, 64 * MIB);
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private HttpResponse<byte[]> get(String... fields) throws IOException {
        return rig.begin("GET", path, "", fields).bytes();
    }

    /** Reads a range, checks its bytes, and returns its {@code Cache-Status}. */
    private String read(long first, int count) throws IOException {
        HttpResponse<byte[]> response = get("Range", "bytes=" + first + "-" + (first + count - 1));
        assertEquals(206, response.statusCode());
        assertArrayEquals(FileOrigin.bytes(1, first, count), response.body());
        return response.headers().firstValue("Cache-Status").orElseThrow();
    }

    private List<String> rangesAtOrigin() {
        return origin.requests().stream()
                .map(request -> Objects.requireNonNullElse(request.field("Range"), "whole"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "/map.pmtiles, 200, 50, 30000",
        "/film.mp4, 12, 50, 30000",
        "/a.zip, 7, 5, 30000",
        "/table, 200, 5, 300000"
    })
    void scatteredRangesCostAtMostFiveTimesTheirSizeAndBecomeHits(
            String target, long mebibytes, int ranges, int bytes) throws IOException {
        path = target;
        file.length = mebibytes * MIB;
        long[] offsets = new Random(1).longs(ranges, 0, file.length - bytes).toArray();
        for (long offset : offsets) {
            read(offset, bytes);
        }
        for (long offset : offsets) {
            assertThat(read(offset, bytes)).contains("; hit");
        }
        assertThat(rangesAtOrigin()).doesNotContain("whole");
        assertThat(file.sentBytes.get()).isLessThanOrEqualTo(5L * ranges * bytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {50_000, 64 * KIB})
    void slicesGrowWhileAClientReadsInOrder(int bytes) throws IOException {
        for (int first = 0; first < 3 * MIB; first += bytes) {
            read(first, bytes);
        }
        assertThat(rangesAtOrigin())
                .containsExactly(
                        "bytes=0-65535",
                        "bytes=0-65535",
                        "bytes=65536-131071",
                        "bytes=131072-262143",
                        "bytes=262144-524287",
                        "bytes=524288-1048575",
                        "bytes=1048576-2097151",
                        "bytes=2097152-4194303");
    }

    @ParameterizedTest
    @ValueSource(ints = {64 * KIB, MIB})
    void aFileThatWasReadInSmallRangesIsAHitForLargerRanges(int bytes) throws IOException {
        file.length = 3 * MIB;
        for (int first = 0; first < file.length; first += bytes) {
            read(first, bytes);
        }
        List<String> before = rangesAtOrigin();

        assertThat(read(50_000, 100_000)).contains("; hit");
        assertArrayEquals(FileOrigin.bytes(1, 0, 3 * MIB), get("Range", "bytes=0-").body());
        assertThat(rangesAtOrigin()).isEqualTo(before);
    }

    @Test
    void aDownloadFillsTheGapsBetweenSmallSlicesWithOneFetch() throws IOException {
        read(0, 10);
        read(MIB, 10);
        int before = rangesAtOrigin().size();

        assertThat(read(0, 2 * MIB)).contains("fwd=partial");
        assertThat(rangesAtOrigin()).hasSize(before + 1).endsWith("bytes=0-2097151");
    }

    @Test
    void aSmallRangeUsesALargerSliceThatIsArrivingOrStored() throws IOException {
        file.beforeBody = (_, with) -> with.pause(Duration.ofSeconds(1));
        Call large = rig.begin("GET", path, "", "Range", "bytes=0-1500000");
        rig.pass(Duration.ofMillis(100));
        assertThat(read(MIB, 10)).contains("collapsed");
        assertEquals(206, large.bytes().statusCode());
        assertThat(read(500_000, 10)).contains("; hit");
        assertThat(rangesAtOrigin()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {MIB, 30 * MIB})
    void manyRangesOfANewFileAreServedAndStored(int length) throws IOException {
        file.length = length;
        List<Integer> offsets =
                IntStream.range(0, 60).mapToObj(i -> i * 7 % 60 * (length / 60)).toList();
        String ranges =
                offsets.stream()
                        .map(at -> at + "-" + (at + 99))
                        .collect(Collectors.joining(",", "bytes=", ""));
        List<String> parts =
                offsets.stream()
                        .map(at ->
                                new String(
                                        FileOrigin.bytes(1, at, 100), StandardCharsets.ISO_8859_1))
                        .toList();
        for (long maxBytes : new long[] {4 * MIB, 0}) {
            HttpResponse<byte[]> response = get("Range", ranges);
            assertEquals(206, response.statusCode());
            assertThat(new String(response.body(), StandardCharsets.ISO_8859_1))
                    .containsSubsequence(parts);
            assertThat(file.sentBytes.getAndSet(0)).isLessThanOrEqualTo(maxBytes);
        }
    }

    @ParameterizedTest
    @CsvSource({"/film.mp4, 5", "/film.mp4, 50000000", "/export, 50000000"})
    void aRangeOfAnUncacheableFileIsFetchedOnce(String target, int first) throws IOException {
        path = target;
        file.fields = file.fields.replace("max-age=60", "no-store");
        read(first, 1_000);
        assertThat(rangesAtOrigin()).hasSize(1).doesNotContain("whole");
    }

    @ParameterizedTest
    @CsvSource({"128, 128", "129, 1", "1400, 1"})
    void aRequestWithTooManyUncachedRangesIsForwarded(int count, int requests) throws IOException {
        read(0, 10);
        int before = rangesAtOrigin().size();
        answer =
                (request, with) -> {
                    if (String.valueOf(request.field("Range")).contains(",")) {
                        with.send("HTTP/1.1 206 Parts\r\nContent-Length: 0\r\n\r\n");
                    } else {
                        file.to(request, with);
                    }
                };
        assertEquals(206, get("Range", singleBytes(count + 1, 128 * KIB)).statusCode());
        assertEquals(before + requests, rangesAtOrigin().size());
    }

    @Test
    void anyNumberOfCachedRangesIsAHit() throws IOException {
        read(0, 2 * MIB);
        List<String> before = rangesAtOrigin();
        assertEquals(206, get("Range", singleBytes(1_400, KIB)).statusCode());
        assertEquals(before, rangesAtOrigin());
    }

    private static String singleBytes(int count, int distance) {
        return IntStream.range(0, count)
                .mapToObj(i -> i * distance + "-" + i * distance)
                .collect(Collectors.joining(",", "bytes=", ""));
    }

    @Test
    void aClientThatStopsReadingIsChargedForEachOfItsRanges() throws IOException {
        file.length = 2 * MIB;
        get();
        String ranges =
                IntStream.range(0, 1_500)
                        .mapToObj(i -> i * KIB + "-" + (i * KIB + 900))
                        .collect(Collectors.joining(",", "bytes=", ""));

        long extraBytes =
                chargeWhileStalled("Range", ranges) - chargeWhileStalled("X-Padding", ranges);

        assertThat(extraBytes).isGreaterThan(1_500 * 150);
    }

    private long chargeWhileStalled(String... fields) {
        // A slow revalidation gives the client time to stop reading before the body starts.
        rig.pass(Duration.ofSeconds(61));
        file.before = (_, with) -> with.pause(Duration.ofMillis(1));
        long before = rig.chargedBytes();
        Call call = rig.begin("GET", path, "", fields);
        call.stopReading();
        rig.pass(Duration.ofSeconds(1));
        long charged = rig.chargedBytes() - before;
        call.disconnect();
        return charged;
    }

    @Test
    void anOriginThatIgnoresTheRangeOfAnUncacheableFileIsAskedOnce() throws IOException {
        file.length = 2 * MIB;
        file.fields = "Cache-Control: no-store\r\n";
        file.hasRanges = false;
        assertArrayEquals(FileOrigin.bytes(1, 0, 2 * MIB), get("Range", "bytes=-5").body());
        assertThat(rangesAtOrigin()).hasSize(1);
    }

    @Test
    void aPartOfAnotherVersionDoesNotSatisfyIfRange() throws IOException {
        file.fields = file.fields.replace("max-age=60", "no-store");
        get("Range", "bytes=5000000-5000009", "If-Range", "\"0\"");
        assertEquals("\"0\"", origin.requests().getLast().field("If-Range"));
    }

    @ParameterizedTest
    @CsvSource({"60000, 1", "600000, 2"})
    void aRangeOfASmallFileStoresAllOfIt(int length, int requests) throws IOException {
        file.length = length;
        read(100, 10);
        assertArrayEquals(FileOrigin.bytes(1, 0, length), get().body());
        assertThat(rangesAtOrigin()).hasSize(requests);
    }

    @Test
    void aLinkThatMayWorkOnlyOnceIsStoredByItsSecondRequest() throws IOException {
        path = "/film.mp4?id=7";
        file.length = MIB;
        file.fields = "Last-Modified: Mon, 01 Dec 2025 00:00:00 GMT\r\nContent-Type: video/mp4\r\n";
        read(0, 10);
        assertThat(rangesAtOrigin()).hasSize(1);
        assertThat(read(0, 10)).contains("; stored");
    }

    @ParameterizedTest
    @ValueSource(strings = {"_=1", "ver=6.1"})
    void aSeekInANumberedVideoDoesNotFetchItsStart(String query) throws IOException {
        path = "/film.mp4?" + query;
        file.length = 12 * MIB;
        file.fields = "Last-Modified: Mon, 01 Dec 2025 00:00:00 GMT\r\nContent-Type: video/mp4\r\n";
        for (int visit = 0; visit < 3; visit++) {
            read(10 * MIB, 10);
        }

        assertThat(rangesAtOrigin()).doesNotContain("whole");
        assertThat(read(10 * MIB, 10)).contains("; hit");
    }

    @Test
    void aPartialResponseShowsThatTheOriginAcceptsRanges() throws IOException {
        file.fields = file.fields.replace("Accept-Ranges: bytes\r\n", "");
        read(0, 10);
        assertThat(read(0, 10)).contains("; hit");
    }

    @Test
    void aFileThatCanBeNeitherSlicedNorStoredIsFetchedOnce() throws IOException {
        file.fields = "Cache-Control: max-age=60\r\n";
        read(50 * MIB, 10);
        assertThat(rangesAtOrigin()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "416 No",
                "206 Part\r\nContent-Range: bytes 0-0/*",
                "200 OK\r\nContent-Range: bytes 0-0/100"
            })
    void aResponseThatARangeProvokesIsNotStored(String start) throws IOException {

        file.length = 100;
        answer =
                (request, with) -> {
                    if (request.field("Range") == null) {
                        file.to(request, with);
                    } else {
                        with.send(
                                "HTTP/1.1 "
                                        + start
                                        + "\r\n"
                                        + "Cache-Control: max-age=60\r\n"
                                        + "Content-Length: 1\r\n\r\n"
                                        + "x");
                    }
                };
        read(0, 1);
        assertArrayEquals(FileOrigin.bytes(1, 0, 100), get().body());
    }

    @ParameterizedTest
    @CsvSource({"403, bytes=0-", "404, bytes=0-", "404, bytes=-1", "410, bytes=-1"})
    void aWithdrawnFileDisappearsWhenASliceIsMissing(int status, String range) throws IOException {
        read(0, 2 * MIB);
        answer = (_, with) -> with.send("HTTP/1.1 " + status + " No\r\nContent-Length: 0\r\n\r\n");
        var download = rig.begin("GET", path, "", "Range", range);
        rig.pass(Duration.ofSeconds(2));
        assertThat(download.isDone()).isTrue();
        assertEquals(status, get("Range", "bytes=0-9").statusCode());
    }

    @ParameterizedTest
    @CsvSource({"/film.mp4, 403", "/film.mp4, 404", "/export, 401", "/export, 410", "/export, 451"})
    void aWithdrawnFileDisappearsWhenItIsRevalidated(String target, int status) throws IOException {
        path = target;
        file.fields =
                file.fields.replace("60", "60, stale-while-revalidate=600, stale-if-error=600");
        read(0, 10);
        answer = (_, with) -> with.send("HTTP/1.1 " + status + " No\r\nContent-Length: 0\r\n\r\n");
        rig.pass(Duration.ofSeconds(61));
        read(0, 10);
        rig.settle();
        assertEquals(status, get("Range", "bytes=0-9").statusCode());
        assertEquals(status, get().statusCode());
    }
}
