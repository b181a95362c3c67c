package io.neurocache.edge.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests cacheable text that has no compressed copy yet, because the compressor is paused. */
class FirstVisitorCompressionTest {
    private static final String WEAK_TAG = "W/\"v1~gzip\"";
    private static final String START = "<head>the start of the page</head>";
    private static final int MAX_BODY = 2 << 20;
    private static final int SLAB_BYTES = 16 << 20;

    @TempDir Path folder;

    /** The part of the body that the origin sends one second after {@link #START}. */
    private volatile String rest = "<p>a paragraph</p>".repeat(5000);

    private volatile String cacheControl = "max-age=60";
    private volatile int status = 200;
    private volatile boolean isChunked;
    private volatile boolean breaksOff;

    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::answer));
    private VirtualEdge rig;

    private void answer(Conversation.Request request, Conversation with) throws IOException {
        String headers =
                "Content-Type: text/html\r\nETag: \"v1\"\r\nCache-Control: "
                        + cacheControl
                        + "\r\n";
        if (status == 200 && "\"v1\"".equals(request.field("If-None-Match"))) {
            with.send("HTTP/1.1 304 Not Modified\r\n" + headers + "\r\n");
            return;
        }
        String framing =
                isChunked ? "Transfer-Encoding: chunked" : "Content-Length: " + page().length();
        with.send("HTTP/1.1 " + status + " X\r\n" + headers + framing + "\r\n\r\n" + framed(START));
        with.pause(Duration.ofSeconds(1));
        if (breaksOff) {
            with.reset();
        } else {
            with.send(framed(rest) + framed(""));
        }
    }

    private String framed(String part) {
        return isChunked ? "%x\r\n%s\r\n".formatted(part.length(), part) : part;
    }

    private String page() {
        return START + rest;
    }

    @BeforeEach
    void start() throws IOException {
        Limits limits = new Limits(Map.of(Limit.MAX_BODY, (long) MAX_BODY));
        rig = VirtualEdge.start(folder, routes(true), limits, SLAB_BYTES);
        rig.holdWorkers("edge-compress");
    }

    private Routes routes(boolean compresses) {
        Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
        return new Routes(List.of(rule.with(RouteKey.COMPRESS, compresses)));
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.releaseWorkers();
            rig.close();
        }
    }

    private Call begin(String method, String... fields) {
        var all = Stream.concat(Stream.of("Accept-Encoding", "gzip, br"), Stream.of(fields));
        return rig.begin(method, "/", "", all.toArray(String[]::new));
    }

    private HttpResponse<byte[]> get(String... fields) throws IOException {
        return begin("GET", fields).bytes();
    }

    private static String field(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private static void assertGzipHeaders(HttpResponse<?> response) {
        assertThat(Stream.of("Content-Encoding", "ETag", "Vary", "Content-Length", "Accept-Ranges"))
                .map(name -> field(response, name))
                .containsExactly("gzip", WEAK_TAG, "Accept-Encoding", "", "");
    }

    private void assertGzip(HttpResponse<byte[]> response, String cacheStatus) throws IOException {
        assertThat(field(response, "Cache-Status")).contains(cacheStatus);
        assertGzipHeaders(response);
        try (var body = new GZIPInputStream(new ByteArrayInputStream(response.body()))) {
            assertEquals(page(), new String(body.readAllBytes(), ISO_8859_1));
        }
    }

    private void assertOriginal(HttpResponse<byte[]> response) {
        assertEquals("\"v1\"", field(response, "ETag"));
        assertEquals(page(), new String(response.body(), ISO_8859_1));
    }

    private void assertNotModified() throws IOException {
        HttpResponse<byte[]> response = get("If-None-Match", WEAK_TAG);
        assertEquals(304, response.statusCode());
        assertEquals(WEAK_TAG, field(response, "ETag"));
        assertEquals("", field(response, "Content-Encoding"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void missesAndHitsGetGzipUntilTheCopyExists(boolean chunked) throws IOException {
        isChunked = chunked;
        Call first = begin("GET");
        Call collapsed = begin("GET");
        assertGzip(first.bytes(), "stored");
        assertGzip(collapsed.bytes(), "collapsed");
        assertGzip(get(), "hit");
        assertThat(get().body().length).isLessThan(page().length() / 10);
        assertGzipHeaders(begin("HEAD").bytes());

        rig.releaseWorkers();
        assertEquals("br", field(get(), "Content-Encoding"));
    }

    @ParameterizedTest
    @CsvSource({
        "must-revalidate, 200, fwd-status=304",
        "stale-while-revalidate=600, 200, hit",
        "stale-if-error=600, 503, stale-if-error"
    })
    void expiredResponsesGetGzip(String directive, int laterStatus, String cacheStatus)
            throws IOException {
        cacheControl = "max-age=60, " + directive;
        get();
        rig.pass(Duration.ofMinutes(2));
        status = laterStatus;
        assertGzip(get(), cacheStatus);
    }

    @Test
    void aNotFoundPageKeepsItsStatus() throws IOException {
        status = 404;
        assertGzip(get(), "stored");
        assertEquals(404, get().statusCode());
    }

    @Test
    void theWeakTagValidatesOnAMissAndWithOrWithoutACopy() throws IOException {
        assertNotModified();
        get();
        assertNotModified();
        assertEquals("\"v1\"", field(get("If-None-Match", "\"v1\""), "ETag"));
        assertEquals(200, get("If-None-Match", "W/\"v0~gzip\"").statusCode());
        rig.releaseWorkers();
        assertNotModified();
    }

    @Test
    void theWeakTagValidatesAtTheOrigin() throws IOException {
        cacheControl = "private";
        assertOriginal(get());
        assertNotModified();
        assertEquals("\"v1\"", origin.requests().getLast().field("If-None-Match"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aResponseThatIsTooLargeToStoreGetsGzip(boolean chunked) throws IOException {
        isChunked = chunked;
        rest = "x".repeat(SLAB_BYTES);
        assertGzip(get(), "fwd");
        assertGzip(get(), "fwd");
    }

    @Test
    void rangesAreNotCompressedAndTheWeakTagSelectsNone() throws IOException {
        get();
        assertEquals("head", new String(get("Range", "bytes=1-4").body(), ISO_8859_1));
        assertOriginal(get("Range", "bytes=1-4", "If-Range", WEAK_TAG));
    }

    @Test
    void clientsAndRoutesCanRuleOutGzip() throws IOException {
        assertOriginal(get("Cache-Control", "no-transform"));
        assertOriginal(rig.begin("/").bytes());
        assertOriginal(rig.begin("GET", "/", "", "Accept-Encoding", "gzip;q=0").bytes());
        rig.edge().activate(routes(false));
        assertOriginal(get());
    }

    @Test
    void anUncacheableResponseKeepsItsStrongTagUnlessItIsAPage() throws IOException {
        cacheControl = "private";

        assertOriginal(begin("GET").bytes());
        assertGzipHeaders(begin("GET", "Sec-Fetch-Dest", "document").bytes());
    }

    @Test
    void aShortBodyIsNotCompressed() throws IOException {
        isChunked = true;
        rest = "end";
        get();
        assertOriginal(get());
    }

    @Test
    void aBodyThatTurnsOutNotToShrinkIsNoLongerCompressed() throws IOException {
        rest = new String(randomBytes(100_000), ISO_8859_1);
        assertGzip(get(), "stored");
        rig.releaseWorkers();
        assertOriginal(get());
        assertNotModified();
    }

    @Test
    void anEarlyFlushIsNotHeldBack() throws IOException {
        isChunked = true;
        var before = rig.now();
        Call call = begin("GET");
        InputStream received =
                new InputStream() {
                    @Override
                    public int read() throws IOException {
                        return call.read(1).charAt(0);
                    }

                    @Override
                    public int read(byte[] into, int offset, int length) throws IOException {
                        into[offset] = (byte) read();
                        return 1;
                    }
                };
        try (var body = new GZIPInputStream(received)) {
            assertEquals(START, new String(body.readNBytes(START.length()), ISO_8859_1));
        }
        assertThat(rig.now()).isBefore(before.plusSeconds(1));
        assertGzip(call.bytes(), "stored");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbortedFillDoesNotEndAsValidGzip(boolean chunked) throws IOException {
        isChunked = chunked;
        breaksOff = true;
        Call call = begin("GET");
        assertThrows(IOException.class, call::bytes);

        var received = new StringBuilder();
        assertThrows(
                IOException.class,
                () -> {
                    while (received.length() < page().length()) {
                        received.append(call.read(1));
                    }
                });
        var body =
                new GZIPInputStream(
                        new ByteArrayInputStream(received.toString().getBytes(ISO_8859_1)));
        assertThrows(IOException.class, body::readAllBytes);
    }

    @Test
    void aClientThatStopsReadingHoldsLittleMemory() throws IOException {
        rest = HexFormat.of().formatHex(randomBytes(MAX_BODY / 2 - 100));
        Call stalled = begin("GET");
        stalled.stopReading();
        rig.pass(Duration.ofSeconds(2));
        assertThat(stalled.isDone()).isFalse();
        assertThat(rig.chargedBytes()).isBetween(1L, 256L << 10);
        stalled.disconnect();
    }

    @Test
    @Tag("long")
    void compressedDownloadsDoNotUseUpTheAllowanceForOriginTraffic() throws IOException {
        rest = "x".repeat(MAX_BODY - 100);
        for (int file = 0; file < 45; file++) {
            var response = rig.begin("GET", "/" + file, "", "Accept-Encoding", "gzip").bytes();
            assertThat(field(response, "Cache-Status")).doesNotContain("allowance");
        }
    }

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(1).nextBytes(bytes);
        return bytes;
    }
}
