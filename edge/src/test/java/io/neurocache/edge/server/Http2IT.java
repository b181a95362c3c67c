package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.server.limits.ServerLimits;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests HTTP/2 with prior knowledge, at the level of frames. */
@ExtendWith(Leaks.class)
@Tag("long")
final class Http2IT {
    private static final int NO_ERROR = 0;
    private static final int PROTOCOL_ERROR = 1;
    private static final int STREAM_CLOSED = 5;
    private static final int ENHANCE_YOUR_CALM = 11;
    private final Queue<Integer> recorded = new ConcurrentLinkedQueue<>();
    private TestServer server;
    private Http2Frames client;

    @BeforeEach
    void start() throws IOException {
        ServerLimits limits = new ServerLimits(4 << 10, 2 << 10, 100, 100, 500, 64 << 20);
        server =
                new TestServer(o ->
                        o.withLimits(limits)
                                .withResponseListener(response -> recorded.add(response.status())));
        client = Http2Frames.connect(server.server.address());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
    }

    private static String[] get(String path, String... more) {
        List<String> fields =
                new ArrayList<>(
                        List.of(
                                ":method",
                                "GET",
                                ":scheme",
                                "http",
                                ":authority",
                                "a",
                                ":path",
                                path));
        fields.addAll(List.of(more));
        return fields.toArray(String[]::new);
    }

    private static String[] post(String path, String... more) {
        String[] fields = get(path, more);
        fields[1] = "POST";
        return fields;
    }

    @Test
    void acceptsPriorKnowledge() throws IOException {
        client.headers(1, true, get("/x"));
        assertEquals("GET HTTP_2 http a /x", client.await(Http2Frames.DATA).text());
    }

    @Test
    void theLastByteOfTheContentLengthEndsTheStream() throws IOException {
        client.headers(1, true, get("/x"));
        assertTrue(client.await(Http2Frames.DATA).endsStream());
    }

    static Stream<Arguments> malformed() {
        return Stream.of(
                bad("no method", ":scheme", "http", ":path", "/", ":authority", "a"),
                bad("no scheme", ":method", "GET", ":path", "/", ":authority", "a"),
                bad("no path", ":method", "GET", ":scheme", "http", ":authority", "a"),
                bad("empty path", get("")),
                bad("path without slash", get("x")),
                bad("path with a space", get("/a b")),
                bad("path with a fragment", get("/a#b")),
                bad("no authority", ":method", "GET", ":scheme", "http", ":path", "/"),
                bad("user in authority", get("/", "host", "u@a")),
                bad("two authorities", get("/", "host", "b")),
                bad("method twice", get("/", ":method", "GET")),
                bad("path twice", get("/", ":path", "/b")),
                bad("pseudo field after a field", get("/", "x", "y", ":scheme", "http")),
                bad("unknown pseudo field", get("/", ":x", "y")),
                bad("response's pseudo field", get("/", ":status", "200")),
                bad("upper case", get("/", "X-Up", "y")),
                bad("space in name", get("/", "x y", "z")),
                bad("CR LF in value", get("/", "x", "y\r\nz: a")),
                bad("NUL in value", get("/", "x", "y\0")),
                bad("blank at the end of a value", get("/", "x", "y ")),
                bad("connection", get("/", "connection", "close")),
                bad("keep-alive", get("/", "keep-alive", "1")),
                bad("transfer-encoding", get("/", "transfer-encoding", "chunked")),
                bad("upgrade", get("/", "upgrade", "h2c")),
                bad("proxy-connection", get("/", "proxy-connection", "x")),
                bad("te", get("/", "te", "gzip")),
                bad("content-length without a body", get("/", "content-length", "5")),
                bad("content-length of letters", get("/", "content-length", "x")),
                bad("two lengths", get("/", "content-length", "0", "content-length", "1")));
    }

    private static Arguments bad(String what, String... fields) {
        return Arguments.of(what, fields);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("malformed")
    void malformedRequestsResetTheStream(String what, String[] fields) throws IOException {
        client.headers(1, true, fields);
        Http2Frames.Frame response = client.await(Http2Frames.RST_STREAM, Http2Frames.HEADERS);
        assertEquals(Http2Frames.RST_STREAM, response.type(), what);
        assertEquals(PROTOCOL_ERROR, response.errorCode(), what);
        TestServer.await("the record", () -> !recorded.isEmpty());
        assertEquals(List.of(400), List.copyOf(recorded), what);
        assertEquals(1, server.server.counters().rejected.of(RejectReason.MALFORMED), what);
        client.headers(3, true, get("/after"));
        assertEquals("GET HTTP_2 http a /after", client.await(Http2Frames.DATA).text());
    }

    @Test
    void deliversBodiesAndTrailers() throws IOException {
        client.headers(1, false, post("/sum"));
        client.data(1, false, "abc").headers(1, true, "x-trailer", "t");
        assertThat(client.await(Http2Frames.DATA).text()).endsWith(" 3 t");
    }

    @Test
    void aGetThatEndsInALaterFrameHasNoBody() throws IOException {
        client.headers(1, false, get("/length")).data(1, true, "");
        assertEquals("0", client.await(Http2Frames.DATA).text());

        client.headers(3, false, get("/length")).data(3, true, "x");
        assertEquals("-1", client.await(Http2Frames.DATA).text());
    }

    @Test
    void trailersWithPseudoHeadersResetTheStream() throws IOException {
        client.headers(1, false, post("/sum"));
        client.data(1, false, "abc").headers(1, true, ":path", "/");
        assertEquals(PROTOCOL_ERROR, client.await(Http2Frames.RST_STREAM).errorCode());
    }

    @Test
    void headersOnAnEndedStreamCloseTheConnection() throws IOException {
        client.headers(1, true, get("/x"));
        client.await(Http2Frames.DATA);
        client.headers(1, true, get("/y"));
        assertEquals(STREAM_CLOSED, client.await(Http2Frames.GOAWAY).errorCode());
    }

    @Test
    void headersOnASkippedStreamCloseTheConnection() throws IOException {
        client.headers(5, true, get("/x"));
        client.headers(3, true, get("/y"));
        assertEquals(STREAM_CLOSED, client.await(Http2Frames.GOAWAY).errorCode());
    }

    @Test
    void trailersOnAResetStreamKeepTheConnection() throws IOException {
        client.headers(1, false, post("/sum", "content-length", "1")).data(1, false, "abc");
        client.await(Http2Frames.RST_STREAM);
        client.headers(1, true, "x-trailer", "t");
        client.headers(3, true, get("/after"));
        assertEquals("GET HTTP_2 http a /after", client.await(Http2Frames.DATA).text());
    }

    @Test
    void otherHeadersOnAResetStreamCloseTheConnection() throws IOException {
        client.headers(1, false, post("/sum", "content-length", "1")).data(1, false, "abc");
        client.await(Http2Frames.RST_STREAM);
        client.headers(1, false, "x-trailer", "t");
        assertEquals(STREAM_CLOSED, client.await(Http2Frames.GOAWAY).errorCode());
    }

    @Test
    void aBodyShorterThanItsContentLengthResetsTheStream() throws IOException {
        client.headers(1, false, post("/sum", "content-length", "5")).data(1, true, "abc");
        assertEquals(PROTOCOL_ERROR, client.await(Http2Frames.RST_STREAM).errorCode());
    }

    @Test
    void aBodyLongerThanItsContentLengthResetsTheStream() throws IOException {
        client.headers(1, false, post("/sum", "content-length", "2")).data(1, false, "abc");
        assertEquals(PROTOCOL_ERROR, client.await(Http2Frames.RST_STREAM).errorCode());
    }

    @Test
    void joinsSplitCookies() throws IOException {
        client.headers(1, true, get("/cookie", "cookie", "a=b", "cookie", "c=d"));
        assertEquals("a=b; c=d", client.await(Http2Frames.DATA).text());
    }

    @Test
    void connectIsNotImplemented() throws IOException {
        client.headers(1, true, ":method", "CONNECT", ":authority", "a:443");
        Http2Frames.Frame response = client.await(Http2Frames.RST_STREAM, Http2Frames.DATA);
        assertTrue(response.type() == Http2Frames.RST_STREAM || response.text().contains("tunnel"));
    }

    @Test
    void tooLargeHeadersGet431() throws IOException {
        client.headers(1, true, get("/", "x", "a".repeat(4200)));
        assertEquals(1, client.await(Http2Frames.HEADERS).stream());
        TestServer.await("the record", () -> !recorded.isEmpty());
        assertEquals(List.of(431), List.copyOf(recorded));
        assertEquals(1, server.server.counters().rejected.of(RejectReason.HEADER_TOO_LARGE));
    }

    @Test
    void overlongPathsGet414() throws IOException {
        client.headers(1, true, get("/" + "a".repeat(2100)));
        assertThat(client.await(Http2Frames.DATA).text()).contains("too long");
        assertEquals(1, server.server.counters().rejected.of(RejectReason.URI_TOO_LONG));
    }

    @Test
    void sendsContinueWhenTheHandlerReadsTheBody() throws IOException {
        client.headers(1, false, post("/sum", "expect", "100-continue"));
        assertEquals(1, client.await(Http2Frames.HEADERS).stream());
        client.data(1, true, "abc");
        assertThat(client.await(Http2Frames.DATA).text()).endsWith(" 3");
    }

    @Test
    void aRejectedRequestWithAPendingBodyResetsTheStream() throws IOException {
        client.headers(1, false, post("/x", "expect", "other"));
        assertThat(client.await(Http2Frames.DATA).text()).contains("Expect header");
        assertEquals(NO_ERROR, client.await(Http2Frames.RST_STREAM).errorCode());
    }

    @Test
    void theRestOfARejectedRequestIsDiscardedSilently() throws IOException {
        client.headers(1, false, post("/x", "expect", "other"));
        client.await(Http2Frames.RST_STREAM);
        client.cork();
        for (int i = 0; i < 300; i++) {
            client.data(1, false, "a".repeat(16_000));
        }
        client.headers(1, true, "x-trailer", "t").headers(3, true, get("/after"));

        Http2Frames.Frame next = client.await(Http2Frames.WINDOW_UPDATE, Http2Frames.RST_STREAM);
        assertEquals(Http2Frames.WINDOW_UPDATE, next.type());
        next = client.await(Http2Frames.DATA, Http2Frames.RST_STREAM);
        assertEquals("GET HTTP_2 http a /after", next.text());
        TestServer.await("both records", () -> recorded.contains(200));
        assertEquals(List.of(417, 200), List.copyOf(recorded));
    }

    @Test
    void dataAfterTheClientsOwnResetIsAnError() throws IOException {
        client.headers(1, false, post("/sum")).reset(1).data(1, false, "abc");
        assertEquals(STREAM_CLOSED, client.await(Http2Frames.RST_STREAM).errorCode());
    }

    @Test
    void abortedResponsesDoNotCountAgainstTheClient() throws IOException {
        for (int stream = 1; stream < 600; stream += 2) {
            client.headers(stream, true, get("/abort"));
            assertEquals(2, client.await(Http2Frames.RST_STREAM, Http2Frames.GOAWAY).errorCode());
        }
    }

    @Test
    void aSenderStopsAsSoonAsItsConnectionIsLost() throws IOException {
        client.headers(1, true, get("/lost"));
        TestServer.await("the end", () -> server.handler.broken.get() == 1);
        assertEquals(0, server.handler.bytesPassed.get());
    }

    @Test
    @MayLogError("than its Content-Length")
    void resetsTheStreamIfTheHandlerViolatesItsContentLength() throws IOException {
        client.headers(1, true, get("/over"));
        assertEquals(2, client.await(Http2Frames.RST_STREAM).errorCode());
        client.headers(3, true, get("/under"));
        assertEquals(2, client.await(Http2Frames.RST_STREAM).errorCode());
    }

    @Test
    void notifiesTheHandlerOfAReset() throws IOException {
        client.headers(1, true, get("/held"));
        TestServer.await("the request", () -> server.handler.heldCount() == 1);
        client.reset(1);
        TestServer.await("the end", () -> server.handler.broken.get() == 1);
    }

    @Test
    void notifiesTheHandlerOfAResetDuringAPausedUpload() throws IOException {
        client.headers(1, false, post("/paused"));
        TestServer.await("the request", () -> server.handler.heldCount() == 1);
        client.data(1, false, "abc").data(1, false, "abc").reset(1);
        TestServer.await("the end", () -> server.handler.broken.get() == 1);
    }

    @Test
    void reportsADisconnectDuringAPausedUpload() throws IOException {
        client.headers(1, false, post("/paused"));
        TestServer.await("the request", () -> server.handler.heldCount() == 1);
        client.data(1, false, "abc").data(1, false, "abc").close();
        TestServer.await("the end", () -> server.handler.broken.get() == 1);
    }

    @Test
    void rapidResetsCloseTheConnection() throws IOException {
        server.stopFloodClock();
        client.cork();
        for (int i = 0; i < 1_000; i++) {
            client.headers(2 * i + 1, true, get("/held")).reset(2 * i + 1);
        }
        assertEquals(ENHANCE_YOUR_CALM, client.await(Http2Frames.GOAWAY).errorCode());
        assertThat(server.handler.handled).hasValueLessThanOrEqualTo(FrequencyLimit.BURST + 2);
    }

    @Test
    void slowCancellationsAreNotLimited() throws IOException {
        int stream = 1;
        for (int round = 1; round <= 8; round++) {
            int first = stream;
            for (int i = 0; i < 90; i++, stream += 2) {
                client.headers(stream, true, get("/held"));
            }
            int handled = 90 * round;
            TestServer.await("the requests", () -> server.handler.handled.get() == handled);
            long end = System.nanoTime() + 60_000_000;
            TestServer.await("some time to pass", () -> System.nanoTime() > end);
            for (int each = first; each < stream; each += 2) {
                client.reset(each);
            }
        }
        client.headers(stream, true, get("/still"));
        assertThat(client.await(Http2Frames.DATA, Http2Frames.GOAWAY).text()).endsWith("/still");
    }

    @Test
    void aClientMayAnswerEachResponseWithAPing() throws IOException {
        for (int i = 0; i < 1_000; i++) {
            client.headers(2 * i + 1, true, get("/bytes/1"));
            assertEquals(
                    Http2Frames.DATA, client.await(Http2Frames.DATA, Http2Frames.GOAWAY).type());
            client.send(Http2Frames.PING, 0, 0, new byte[8]);
        }
    }

    @Test
    void theWindowGrowsWithAnUpload() throws IOException {
        client.headers(1, false, post("/sum"));
        long window = Http2Connection.STREAM_WINDOW_BYTES;
        long largest = 0;
        for (int sent = 0; sent < 1 << 20; sent += 16 << 10) {

            client.send(Http2Frames.DATA, 0, 1, new byte[16 << 10]);
            window -= 16 << 10;
            client.send(Http2Frames.PING, 0, 0, new byte[8]);
            Http2Frames.Frame frame;
            do {
                frame = client.await(Http2Frames.PING, Http2Frames.WINDOW_UPDATE);
                window += frame.stream() == 1 ? frame.payload().getInt(0) : 0;
            } while (frame.type() != Http2Frames.PING);
            largest = Math.max(largest, window);
        }
        assertTrue(largest > 512 << 10, "the largest window was " + largest);
    }

    @Test
    void pingFloodsCloseTheConnection() throws IOException {
        server.stopFloodClock();
        client.cork();
        for (int i = 0; i < 600; i++) {
            client.send(Http2Frames.PING, 0, 0, new byte[8]);
        }
        assertEquals(ENHANCE_YOUR_CALM, client.await(Http2Frames.GOAWAY).errorCode());
    }

    @Test
    void settingsFloodsCloseTheConnection() throws IOException {
        server.stopFloodClock();
        client.cork();
        for (int i = 0; i < 600; i++) {
            client.send(Http2Frames.SETTINGS, 0, 0, new byte[0]);
        }
        assertEquals(ENHANCE_YOUR_CALM, client.await(Http2Frames.GOAWAY).errorCode());
    }

    @Test
    void continuationFloodsCloseTheConnection() throws IOException {
        client.cork().send(Http2Frames.HEADERS, 0, 1, Http2Frames.block(get("/")));
        for (int i = 0; i < 100; i++) {
            client.send(Http2Frames.CONTINUATION, 0, 1, Http2Frames.block("x", "y"));
        }
        assertEquals(ENHANCE_YOUR_CALM, client.await(Http2Frames.GOAWAY).errorCode());
    }

    @Test
    void emptyDataFloodsCloseTheConnection() throws IOException {
        client.cork().headers(1, false, post("/sum"));
        for (int i = 0; i < 100; i++) {
            client.data(1, false, "");
        }
        assertEquals(ENHANCE_YOUR_CALM, client.await(Http2Frames.GOAWAY).errorCode());
    }

    @Test
    void buffersLittleForAClientWithoutAWindow() throws IOException {
        client.headers(1, true, get("/bytes/100000000"));
        client.await(Http2Frames.DATA);
        long end = System.nanoTime() + 300_000_000;
        TestServer.await("some time to pass", () -> System.nanoTime() > end);
        assertTrue(
                server.handler.bytesPassed.get() < 1 << 20,
                "bytes passed to the exchange: " + server.handler.bytesPassed.get());
    }
}
