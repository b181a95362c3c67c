package io.neurocache.edge.cache.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.FileOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how much origin traffic a client can cause without reading it, under production limits. */
@Tag("long")
class OriginAllowanceTest {
    private static final long MIB = 1 << 20;
    private static final long SLICE = 2 * MIB;
    private static final String FROM = "X-Forwarded-For";
    private static final String CHUNKED = "Transfer-Encoding: chunked\r\n\r\n";
    private static final String WITHOUT_RANGES = "Cache-Control: max-age=3600\r\nETag: \"%d\"\r\n";

    private final FileOrigin file = new FileOrigin(1000 * MIB);
    private volatile Conversation.Answer answer = file;
    private final FakeOrigin origin =
            FakeOrigin.inMemory(FakeOrigin.each((request, with) -> answer.to(request, with)));
    private final List<Call> held = new ArrayList<>();
    private VirtualEdge rig;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        file.fields = WITHOUT_RANGES + "Accept-Ranges: bytes\r\n";
        Routes routes =
                new Routes(
                        new HostMap<>(Map.of()),
                        EdgeRig.routes(origin.address()).list(),
                        List.of(AddressRange.parse("127.0.0.0/8")));
        rig = VirtualEdge.start(folder, routes, Limits.DEFAULTS, 256 * MIB);
    }

    @AfterEach
    void stop() throws IOException {
        held.forEach(Call::disconnect);
        rig.pass(Duration.ofSeconds(10));
        try (origin) {
            rig.close();
        }
    }

    private Call beginRange(long first, int count, String address) {
        String range = "bytes=" + first + "-" + (first + count - 1);
        return rig.begin("GET", "/film", "", "Range", range, FROM, address);
    }

    private HttpResponse<byte[]> assertRange(long first, int count, String address)
            throws IOException {
        HttpResponse<byte[]> response = beginRange(first, count, address).bytes();
        assertEquals(206, response.statusCode());
        assertArrayEquals(FileOrigin.bytes(1, first, count), response.body());
        return response;
    }

    private void assertOriginSentLessThan(long mebibytes) {
        long sent = file.sentBytes.getAndSet(0);
        assertTrue(sent < mebibytes * MIB, "the origin sent " + sent / MIB + " MiB");
    }

    private static String cacheStatus(HttpResponse<?> response) {
        return response.headers().firstValue("Cache-Status").orElseThrow();
    }

    private boolean isStoredFor(long slice, String address) throws IOException {
        assertRange(slice * SLICE, 1, address);
        return cacheStatus(assertRange(slice * SLICE, 1, address)).contains("; hit");
    }

    @Test
    void theRangesOfOneRequestShareOneAllowance() throws IOException {
        // Each range spans two slices of 512 KiB.
        String ranges =
                IntStream.rangeClosed(1, 128)
                        .mapToObj(i -> (i * SLICE - 1) + "-" + (i * SLICE + 270_000))
                        .collect(Collectors.joining(","));
        HttpResponse<byte[]> response =
                rig.begin("GET", "/film", "", "Range", "bytes=" + ranges).bytes();
        assertEquals(206, response.statusCode());
        // All slices would cost 128 MiB. The client reads 33 MiB, which extends its allowance of
        // 64 MiB, and the remaining ranges are passed through.
        assertOriginSentLessThan(110);
    }

    @Test
    void aCachedFirstRangeDoesNotHideTheOthersFromTheAllowance() throws IOException {
        file.length = 9 * MIB;
        assertRange(0, 1, "192.0.2.1");
        exceedTheAllowance();
        String ranges = "bytes=0-0,1000000-1000000,2000000-2000000";
        rig.begin("GET", "/film", "", "Range", ranges, FROM, "192.0.2.1").bytes();
        assertEquals(ranges, origin.requests().getLast().field("Range"));
    }

    @Test
    void rangesPassThroughUntilTheAllowanceRecovers() throws IOException {
        for (int slice = 0; slice < 1_200; slice++) {
            assertRange(slice * SLICE / 8, 1, "2001:db8::" + slice);
        }
        assertOriginSentLessThan(68);
        assertFalse(isStoredFor(200, "2001:db8::1"));
        assertTrue(isStoredFor(0, "2001:db8::1"), "hits continue");
        assertTrue(isStoredFor(201, "192.0.2.1"), "others are not affected");
        assertRange(SLICE - 5, (int) SLICE, "2001:db8::1");
        assertRange(202 * SLICE - 5, 10, "2001:db8::1");
        assertThat(rig.edge().counters().overAllowance.sum()).isGreaterThan(60);

        rig.pass(Duration.ofMinutes(1));
        assertTrue(isStoredFor(203, "2001:db8::1"));
    }

    @Test
    void concurrentRangesShareOneAllowance() throws IOException {
        assertRange(0, 1, "192.0.2.1");
        file.before = (_, with) -> with.pause(Duration.ofSeconds(1));
        List<Call> calls = new ArrayList<>();
        for (int slice = 1; slice <= 100; slice++) {
            // Each range spans two slices of 512 KiB.
            calls.add(beginRange(slice * SLICE - 1, 270_000, "192.0.2.1"));
        }
        for (Call call : calls) {
            assertEquals(206, call.bytes().statusCode());
        }
        // The origin sends the allowance of 64 MiB, and then 36 exact ranges (9.3 MiB).
        assertOriginSentLessThan(64 + 10);
    }

    @Test
    void clientThatReadsEverythingStaysWithinTheAllowance() throws IOException {
        for (int slice = 0; slice < 40; slice++) {
            assertEquals(
                    206, beginRange(slice * SLICE, (int) SLICE, "192.0.2.1").bytes().statusCode());
        }
        assertTrue(isStoredFor(100, "192.0.2.1"));
    }

    /** Starts two large downloads, which are charged in full while they last. */
    private void exceedTheAllowance() throws IOException {
        String head =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: 60000000\r\n\r\n";
        answer =
                (_, with) -> {
                    with.send(head);
                    with.awaitEnd();
                };
        for (int i = 0; i < 2; i++) {
            held.add(rig.begin("GET", "/large" + i, "", FROM, "192.0.2.1"));
        }
        answer = file;
        file.beforeBody = (_, with) -> with.pause(Duration.ofMillis(1));
    }

    /**
     * Starts to download the rest of the video, and returns the call once it has stopped reading.
     */
    private Call beginStalled(long first) {
        Call call =
                rig.begin("GET", "/film", "", "Range", "bytes=" + first + "-", FROM, "192.0.2.1");
        call.stopReading();
        rig.pass(Duration.ofMillis(2));
        return call;
    }

    /** The first offset is in a missing slice, the second at the end of a stored one. */
    @ParameterizedTest
    @ValueSource(longs = {100 * SLICE, SLICE - 1})
    void throttlesRepeatedAbortsButAllowsSeeking(long first) throws IOException {
        assertRange(0, (int) SLICE, "192.0.2.1");
        exceedTheAllowance();
        int before = origin.requests().size();
        for (int i = 0; i < 300; i++) {
            beginStalled(first).disconnect();
        }
        assertEquals(257, origin.requests().size() - before);

        Instant start = rig.now();
        assertRange(300 * SLICE, 10, "192.0.2.1");
        assertThat(Duration.between(start, rig.now()).toMillis()).isLessThanOrEqualTo(2_000);
    }

    @Test
    void massAbortsTemporarilyLimitAClientToHits() throws IOException {
        assertRange(0, 1, "192.0.2.1");
        exceedTheAllowance();
        IntStream.range(0, 224).forEach(_ -> beginStalled(100 * SLICE).disconnect());
        IntStream.range(0, 50)
                .mapToObj(_ -> beginStalled(100 * SLICE))
                .toList()
                .forEach(Call::disconnect);

        assertEquals(429, rig.get("/other", FROM, "192.0.2.1").statusCode());
        assertRange(0, 1, "192.0.2.1");
        assertRange(300 * SLICE, 1, "192.0.2.2");
        rig.pass(Duration.ofSeconds(40));
        assertRange(301 * SLICE, 1, "192.0.2.1");
    }

    @Test
    void aPageThatPreloadsManyVideosStaysCheapAndIsNotThrottled() throws IOException {
        file.length = 40 * MIB;
        file.beforeBody = (_, with) -> with.pause(Duration.ofSeconds(1));
        for (int video = 0; video < 100; video++) {
            // Firefox returns to the start after it has read an index at the end of the file.
            for (String range : List.of("bytes=0-", "bytes=196608-")) {
                Call call = rig.begin("GET", "/" + video, "", "Range", range);
                rig.pass(Duration.ofMillis(2));
                call.disconnect();
            }
        }
        rig.pass(Duration.ofSeconds(2));
        // The allowance admits two whole videos, and the other requests end with their clients.
        assertOriginSentLessThan(2 * 40 + 20);

        file.beforeBody = (_, _) -> {};
        file.length = 1;
        Instant start = rig.now();
        assertEquals(200, rig.get("/next").statusCode());
        assertThat(Duration.between(start, rig.now())).isLessThan(Duration.ofSeconds(1));
    }

    @Test
    void conditionalRequestsOverAllowancePassThrough() throws IOException {
        file.length = MIB;
        for (int i = 0; i < 150; i++) {
            assertEquals(304, rig.get("/file?" + i, "If-None-Match", "\"1\"").statusCode());
        }
        assertOriginSentLessThan(68);
        rig.get("/small");
        assertThat(cacheStatus(rig.get("/small"))).as("pages are still stored").contains("; hit");
    }

    @Test
    void headOverAllowanceDoesNotRefetchStaleResponses() throws IOException {
        file.length = MIB;
        file.fields = "Cache-Control: no-cache\r\nETag: \"%d\"\r\n";
        file.tag = () -> origin.requests().size() * 2;
        rig.get("/file");
        for (int i = 0; i < 150; i++) {
            assertEquals(200, rig.send("HEAD", "/file", "").statusCode());
        }
        assertOriginSentLessThan(68);
    }

    @Test
    void pacesUnreadDownloadsOverAllowance() throws IOException {
        file.length = 24 * MIB;
        file.fields = WITHOUT_RANGES;
        assertStalledDownloadsCostLessThan(90);
        HttpResponse<byte[]> passed = rig.begin("GET", "/file", "").bytes();
        assertEquals(file.length, passed.body().length);
        assertThat(cacheStatus(passed)).contains("over-allowance");
    }

    @Test
    void pacesUnknownLengthDownloadsOverAllowance() throws IOException {
        byte[] piece = new byte[64 << 10];
        answer =
                (request, with) -> {
                    file.before.to(request, with);
                    with.send("HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n" + CHUNKED);
                    for (long sent = 0; sent < 24 * MIB; sent += piece.length) {
                        file.sentBytes.addAndGet(piece.length);
                        with.send("10000\r\n");
                        with.send(piece);
                        with.send("\r\n");
                    }
                    with.send("0\r\n\r\n");
                };
        assertStalledDownloadsCostLessThan(110);
        assertEquals(24 * MIB, rig.begin("GET", "/file", "").bytes().body().length);
    }

    private void assertStalledDownloadsCostLessThan(long mebibytes) {
        file.before = (_, with) -> with.pause(Duration.ofMillis(1));
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            calls.add(rig.begin("/file?" + i));
            calls.getLast().stopReading();
            rig.pass(Duration.ofMillis(100));
        }
        calls.forEach(Call::disconnect);
        assertOriginSentLessThan(mebibytes);
    }
}
