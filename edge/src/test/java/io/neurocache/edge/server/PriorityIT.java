package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollChannelOption;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.TestOptions;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the order in which the responses on one connection arrive. */
@ExtendWith(Leaks.class)
final class PriorityIT {
    private static final int FRAME_BYTES = 16 << 10;
    private static final int FILE_BYTES = 900_000;
    private static final String FILE = "/bytes/" + FILE_BYTES;

    /**
     * The most bytes of other responses that may precede the end of a response that is sent first.
     * Over HTTP/3, a congestion window of them overtakes a packet that the socket has dropped.
     */
    private static final int FEW_BYTES = FILE_BYTES / 3;

    /** The fewest bytes that another file sends before the end of one with which it takes turns. */
    private static final int MANY_BYTES = FILE_BYTES / 2;

    private static final int PROTOCOL_ERROR = 1;
    private static final int FRAME_SIZE_ERROR = 6;
    private static final int ENHANCE_YOUR_CALM = 11;

    /** A part of the response to the request with the given index. */
    private record Part(int request, int bytes) {}

    private final List<Part> parts = new CopyOnWriteArrayList<>();
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = new TestServer(o -> o.withIdentity(TestIdentity.shared().certificate()));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_2", "HTTP_3"})
    void theMostUrgentResponseIsSentFirst(HttpVersion protocol) throws Exception {
        fetch(protocol, file("u=4"), get(FILE, "sec-fetch-dest", "script"), file("u=1, i"));

        assertThat(othersBefore(2)).isLessThan(FEW_BYTES);
        assertThat(othersBefore(1)).isLessThan(FILE_BYTES + FEW_BYTES);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_2", "HTTP_3"})
    @Tag("long")
    void equallyUrgentResponsesAreSentInTheOrderOfTheirRequests(HttpVersion protocol)
            throws Exception {
        fetch(protocol, file("u=2"), file("u=2"));

        assertThat(othersBefore(0)).isLessThan(FEW_BYTES);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_2", "HTTP_3"})
    @Tag("long")
    void incrementalResponsesTakeTurns(HttpVersion protocol) throws Exception {
        fetch(protocol, file("u=2, i"), file("u=2, i"));

        assertThatBothTookTurns();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_2", "HTTP_3"})
    @Tag("long")
    void imagesDoNotTakeTurns(HttpVersion protocol) throws Exception {
        String[] image = get(FILE, "priority", "u=2, i", "sec-fetch-dest", "image");
        fetch(protocol, image, image);

        assertThat(othersBefore(0)).isLessThan(FEW_BYTES);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_2", "HTTP_3"})
    @Tag("long")
    void responsesToAClientWithoutPrioritiesTakeTurns(HttpVersion protocol) throws Exception {
        fetch(protocol, get(FILE), get(FILE));

        assertThatBothTookTurns();
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP_2, x-proxy",
        "HTTP_3, x-proxy",
        "HTTP_2, " + PeerRequestInfo.NAME,
        "HTTP_3, " + PeerRequestInfo.NAME
    })
    @Tag("long")
    void responsesToProxiesAndPeersTakeTurns(HttpVersion protocol, String header) throws Exception {
        String name = header.toLowerCase(Locale.ROOT);
        fetch(
                protocol,
                get(FILE, "priority", "u=0", name, "x"),
                get(FILE, "priority", "u=7", name, "x"));

        assertThatBothTookTurns();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_2", "HTTP_3"})
    @Tag("long")
    void aLargeResponseSharesTheConnection(HttpVersion protocol) throws Exception {
        fetch(protocol, get("/bytes/4000000", "priority", "u=0"), file("u=7"));

        // Over HTTP/3, a turn lasts until the congestion window is full, so its length varies.
        int marginBytes = protocol == HttpVersion.HTTP_2 ? FILE_BYTES / 4 : FILE_BYTES;
        assertThat(othersBefore(1) - ResponseOrder.LARGE_BYTES)
                .isBetween(FILE_BYTES - marginBytes, FILE_BYTES + 2 * marginBytes);
    }

    @Test
    @Tag("long")
    void aResponseThatWaitsForItsOriginDelaysNoOtherOverHttp3() throws Exception {
        try (var client = Http3RawClient.connect(server.secure("/"), "X25519")) {
            client.sendTogether(
                    List.of(get("/begun", "priority", "u=0"), file("u=7")),
                    (index, bytes) -> {
                        parts.add(new Part(index, bytes));
                        if (parts.stream().mapToInt(Part::bytes).sum() > FILE_BYTES) {
                            server.handler.release();
                        }
                    });
        }

        assertThat(othersBefore(1)).isEqualTo("begun".length());
    }

    private void assertThatBothTookTurns() {
        assertThat(List.of(othersBefore(0), othersBefore(1))).allMatch(bytes -> bytes > MANY_BYTES);
    }

    /** Returns the bytes of other responses that arrived before the end of the given response. */
    private int othersBefore(int request) {
        int others = 0;
        int before = -1;
        for (Part part : parts) {
            if (part.request() == request) {
                before = others;
            } else {
                others += part.bytes();
            }
        }
        assertThat(before).as("a part of response %d has arrived", request).isNotNegative();
        return before;
    }

    private void fetch(HttpVersion protocol, String[]... requests) throws Exception {
        if (protocol == HttpVersion.HTTP_3) {
            try (var client = Http3RawClient.connect(server.secure("/"), "X25519")) {
                client.sendTogether(
                        Stream.of(requests).map(each -> held(each, requests.length)).toList(),
                        (index, bytes) -> parts.add(new Part(index, bytes)));
            }
        } else {
            try (var client = new SlowClient()) {
                client.request(requests).readResponses(requests.length);
            }
        }
    }

    /** Makes the handler wait for all requests, because the first could otherwise get far ahead. */
    private static String[] held(String[] request, int count) {
        return Stream.concat(Stream.of(request), Stream.of("x-together", "" + count))
                .toArray(String[]::new);
    }

    private static String[] file(String priority) {
        return get(FILE, "priority", priority);
    }

    private static String[] get(String path, String... more) {
        return Stream.concat(
                        Stream.of(
                                ":method",
                                "GET",
                                ":scheme",
                                "http",
                                ":authority",
                                "a",
                                ":path",
                                path),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    @Nested
    @Tag("long")
    final class OverHttp3 {
        private static final String PRIORITY_UPDATE = "800f0700";

        /** A frame that gives a test's second request the priority {@code u=0}. */
        private static final String SECOND_IS_URGENT = PRIORITY_UPDATE + "05" + "4008" + "753d30";

        private Http3RawClient client;

        /** Connects, and lets the client open its control stream during a first request. */
        @BeforeEach
        void connect() throws Exception {
            client = Http3RawClient.connect(server.secure("/"), "X25519");
            client.get("/first");
        }

        @AfterEach
        void disconnect() {
            client.close();
        }

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void priorityUpdateChangesTheOrder(boolean precedesItsRequest) throws Exception {
            if (precedesItsRequest) {
                client.sendControl(SECOND_IS_URGENT);
            }
            var files =
                    client.startTogether(
                            List.of(held(file("u=1"), 3), held(file("u=2"), 3)),
                            (index, bytes) -> parts.add(new Part(index, bytes)));
            // This round trip shows that the server has opened both streams.
            client.get("/opened");
            if (!precedesItsRequest) {
                client.sendControl(SECOND_IS_URGENT);
            }

            client.sendTogether(List.<String[]>of(held(get("/start"), 3)), (_, _) -> {});
            files.get(TestTimeouts.SECONDS, TimeUnit.SECONDS);

            assertThat(othersBefore(1)).isLessThan(FEW_BYTES);
        }

        /** The payloads have no stream ID, half of one, and that of a unidirectional stream. */
        @ParameterizedTest
        @ValueSource(strings = {"00", "0141", "0102"})
        void anInvalidPriorityUpdateClosesTheConnection(String lengthAndPayload) throws Exception {
            client.sendControl(PRIORITY_UPDATE + lengthAndPayload);

            awaitRejection();
        }

        @Test
        void aFloodOfPriorityUpdatesClosesTheConnection() throws Exception {
            server.stopFloodClock();

            client.sendControl(SECOND_IS_URGENT.repeat(2 * FrequencyLimit.BURST));

            awaitRejection();
        }

        @Test
        void scrollingThroughAGalleryIsNoFlood() throws Exception {
            server.stopFloodClock();
            for (int image = 0; image < FrequencyLimit.BURST / 4; image++) {
                client.sendControl(SECOND_IS_URGENT.repeat(12));
                client.get("/bytes/10");
            }

            assertThat(server.server.counters().rejected.of(RejectReason.MALFORMED)).isZero();
        }

        private void awaitRejection() {
            TestServer.await("the end", () -> !client.connection.isActive());
            assertThat(server.server.counters().rejected.of(RejectReason.MALFORMED)).isOne();
        }
    }

    @Nested
    @Tag("long")
    final class OverHttp2 {
        private SlowClient client;

        @BeforeEach
        void connect() throws IOException {
            client = new SlowClient();
        }

        @AfterEach
        void disconnect() throws IOException {
            client.close();
        }

        @Test
        void aResponseThatWaitsForItsOriginDelaysNoOther() throws IOException {
            client.request(get("/begun", "priority", "u=0"), file("u=7")).readResponses(1);

            assertThat(othersBefore(1)).isEqualTo("begun".length());
        }

        @Test
        void aResponseWithoutAWindowDelaysNoOther() throws IOException {
            client.setStreamWindows(0).request(file("u=0"), file("u=7"));
            client.extendWindow(client.streamOf(1), FILE_BYTES).readResponses(1);

            assertThat(othersBefore(1)).isZero();
        }

        @Test
        void priorityUpdateChangesTheOrder() throws IOException {
            client.request(file("u=1"), file("u=2")).update(1, "u=0").readResponses(2);

            assertThat(othersBefore(1)).isZero();
        }

        @Test
        void priorityUpdateMayPrecedeItsRequest() throws IOException {
            client.update(1, "u=0").request(file("u=1"), file("u=2")).readResponses(2);

            assertThat(othersBefore(1)).isZero();
        }

        @Test
        void aProxyCannotUpdateAPriority() throws IOException {
            String[] relayed = get(FILE, "x-proxy", "x");
            client.request(relayed, relayed).update(1, "u=0").readResponses(2);

            assertThatBothTookTurns();
        }

        @ParameterizedTest
        @CsvSource({"true, 1", "false, 0"})
        void onlyAnExclusivePriorityFrameChangesTheOrder(boolean isExclusive, int first)
                throws IOException {
            client.request(file("u=2"), file("u=3"));
            client.setWeight(1, 220, isExclusive).readResponses(2);

            assertThat(othersBefore(first)).isZero();
        }

        @ParameterizedTest
        @CsvSource({
            "0, 000000, " + FRAME_SIZE_ERROR,
            "0, 00000000, " + PROTOCOL_ERROR,
            "0, 00000002, " + PROTOCOL_ERROR,
            "3, 00000003, " + PROTOCOL_ERROR
        })
        void anInvalidPriorityUpdateClosesTheConnection(int stream, String hex, int error)
                throws IOException {
            client.request(file("u=1"));
            byte[] payload = HexFormat.of().parseHex(hex);
            client.frames.send(Http2Frames.PRIORITY_UPDATE, 0, stream, payload);

            assertThat(client.frames.await(Http2Frames.GOAWAY).errorCode()).isEqualTo(error);
        }

        @ParameterizedTest
        @ValueSource(ints = {Http2Frames.PRIORITY, Http2Frames.PRIORITY_UPDATE})
        void aFloodOfPriorityFramesClosesTheConnection(int type) throws IOException {
            server.stopFloodClock();
            client.request(file("u=1")).frames.cork();
            for (int i = 0; i < 2 * FrequencyLimit.BURST; i++) {
                var _ =
                        type == Http2Frames.PRIORITY
                                ? client.setWeight(0, 1 + i % 256, true)
                                : client.update(0, "u=" + i % 8);
            }

            assertThat(client.frames.await(Http2Frames.GOAWAY).errorCode())
                    .isEqualTo(ENHANCE_YOUR_CALM);
        }

        @Test
        void scrollingThroughAGalleryIsNoFlood() throws IOException {
            server.stopFloodClock();
            for (int image = 0; image < 90; image++) {
                client.request(get("/bytes/10", "priority", "i"));
                for (int i = 0; i < 4; i++) {
                    client.setWeight(image, 220, true);
                }
            }

            client.readResponses(90);
            assertThat(server.server.counters().rejected.of(RejectReason.MALFORMED)).isZero();
        }

        @Test
        void aResponseIsStalledOnlyOnceTheMoreUrgentOnesAre() throws Exception {
            client.request(get("/begun", "priority", "u=0"), file("u=1"), file("u=7"));
            client.readFrame();
            long queuedNanos = System.nanoTime();
            long timeoutNanos = TestOptions.TIMEOUTS.stalledWrite().toNanos();
            while (parts.size() < 10) {
                client.readFrame();
            }

            sweep(queuedNanos + timeoutNanos);
            assertThat(server.server.counters().rejected.of(RejectReason.TOO_SLOW)).isZero();

            sweep(System.nanoTime() + 2 * timeoutNanos);
            assertThat(server.server.counters().rejected.of(RejectReason.TOO_SLOW)).isEqualTo(2);
        }

        @Test
        void otherResponsesDoNotExcuseOneThatHasNoWindow() throws Exception {
            client.setStreamWindows(0).request(get("/begun"), file("u=7"), file("u=0"));
            client.extendWindow(client.streamOf(0), 5).readFrame();
            long queuedNanos = System.nanoTime();
            client.extendWindow(client.streamOf(2), FILE_BYTES).readResponses(1);

            sweep(queuedNanos + TestOptions.TIMEOUTS.stalledWrite().toNanos());

            assertThat(client.frames.await(Http2Frames.RST_STREAM).stream())
                    .isEqualTo(client.streamOf(1));
        }

        @Test
        void aTrickleOfUrgentBytesExcusesNoResponse() throws Exception {
            client.request(get("/begun", "priority", "u=0"), file("u=7"));
            client.request(get("/bytes/1", "priority", "u=0"));
            long queuedNanos = System.nanoTime();
            client.extendWindow(0, "begun".length() + 1).frames.await(Http2Frames.DATA);
            assertThat(client.frames.await(Http2Frames.DATA).endsStream()).isTrue();

            sweep(queuedNanos + TestOptions.TIMEOUTS.stalledWrite().toNanos());

            assertThat(server.server.counters().rejected.of(RejectReason.TOO_SLOW)).isOne();
        }

        @Test
        void aClientThatStopsReadingGetsSmallBuffersAgain() throws Exception {
            client.request(get("/begun"), get("/bytes/" + 2 * SendBuffers.UNBLOCKED_BYTES));
            Channel channel = server.handler.heldConnection();
            int smallBytes = channel.config().getWriteBufferHighWaterMark();
            client.readResponses(1);
            assertThat(channel.config().getWriteBufferHighWaterMark()).isGreaterThan(smallBytes);

            client.setStreamWindows(1 << 30).extendWindow(0, 1 << 30);
            client.request(get("/bytes/1000000000"));
            TestServer.await(
                    "small buffers",
                    () -> {
                        channel.flush();
                        return channel.config().getWriteBufferHighWaterMark() == smallBytes;
                    });
            if (server.threads.epoll()) {
                assertThat(channel.config().getOption(EpollChannelOption.TCP_NOTSENT_LOWAT))
                        .isLessThan(TcpGuard.UNSENT_BYTES);
            }
        }

        private void sweep(long nowNanos) throws InterruptedException {
            Channel channel = server.handler.heldConnection();
            ServerContext context = channel.pipeline().get(Http2Connection.class).client.server();
            channel.eventLoop()
                    .submit(() -> context.sweeper(channel.eventLoop()).sweep(nowNanos))
                    .sync();
        }
    }

    /**
     * An HTTP/2 client that opens the connection's window for one frame at a time, so that the
     * order does not depend on the sizes of any buffers.
     */
    private final class SlowClient implements AutoCloseable {
        final Http2Frames frames = Http2Frames.connect(server.server.address());
        private int requestCount;
        private int windowBytes;

        /** Connects, and uses up the initial window with a request that is not recorded. */
        SlowClient() throws IOException {
            setStreamWindows(1 << 24);
            frames.headers(1, true, get("/bytes/65535"));
            boolean hasEnded = false;
            while (!hasEnded) {
                hasEnded = frames.await(Http2Frames.DATA).endsStream();
            }
        }

        int streamOf(int request) {
            return 2 * request + 3;
        }

        /** Sends requests, and waits until the server has queued their responses. */
        SlowClient request(String[]... sections) throws IOException {
            for (String[] section : sections) {
                frames.headers(streamOf(requestCount++), true, section).await(Http2Frames.HEADERS);
            }
            return this;
        }

        SlowClient update(int request, String priority) throws IOException {
            ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES + priority.length());
            payload.putInt(streamOf(request)).put(priority.getBytes(StandardCharsets.US_ASCII));
            frames.send(Http2Frames.PRIORITY_UPDATE, 0, 0, payload.array());
            return this;
        }

        SlowClient setWeight(int request, int weight, boolean isExclusive) throws IOException {
            ByteBuffer payload = ByteBuffer.allocate(Integer.BYTES + 1);
            payload.putInt(isExclusive ? Integer.MIN_VALUE : 0).put((byte) (weight - 1));
            frames.send(Http2Frames.PRIORITY, 0, streamOf(request), payload.array());
            return this;
        }

        SlowClient setStreamWindows(int bytes) throws IOException {
            byte[] setting = ByteBuffer.allocate(6).putShort((short) 4).putInt(bytes).array();
            frames.send(Http2Frames.SETTINGS, 0, 0, setting);
            return this;
        }

        SlowClient extendWindow(int stream, int bytes) throws IOException {
            byte[] increment = ByteBuffer.allocate(Integer.BYTES).putInt(bytes).array();
            frames.send(Http2Frames.WINDOW_UPDATE, 0, stream, increment);
            return this;
        }

        void readResponses(int count) throws IOException {
            for (int ended = 0; ended < count; ) {
                ended += readFrame().endsStream() ? 1 : 0;
            }
        }

        Http2Frames.Frame readFrame() throws IOException {
            if (windowBytes == 0) {
                windowBytes = FRAME_BYTES;
                extendWindow(0, FRAME_BYTES);
            }
            Http2Frames.Frame frame = frames.await(Http2Frames.DATA);
            int bytes = frame.payload().remaining();
            windowBytes -= bytes;
            parts.add(new Part((frame.stream() - streamOf(0)) / 2, bytes));
            return frame;
        }

        @Override
        public void close() throws IOException {
            frames.close();
        }
    }
}
