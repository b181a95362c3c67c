package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.DefaultChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.DefaultHttp3MaxPushIdFrame;
import io.netty.handler.codec.http3.DefaultHttp3UnknownFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.server.limits.QuicBuffers;
import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.server.limits.ServerLimits;
import io.neurocache.edge.testing.TestOptions;
import io.neurocache.loops.Handlers;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests the resource limits for HTTP/3 clients, and the cleanup after they disconnect. */
@ExtendWith(Leaks.class)
@Order(5)
@Tag("long")
final class Http3LimitsIT {
    private static final String GROUP = "X25519";
    private static final int H3_REQUEST_CANCELLED = 0x10c;

    /**
     * This count exceeds every limit, so the server should close the connection long before it is
     * reached.
     */
    private static final int FLOOD = 2_000;

    private static TestServer server(UnaryOperator<TestOptions> change) throws IOException {
        return new TestServer(
                options -> change.apply(options.withIdentity(TestIdentity.shared().certificate())));
    }

    private static TestServer server() throws IOException {
        return server(UnaryOperator.identity());
    }

    private static void cancelRequests(Http3RawClient client, int count) throws Exception {
        for (int i = 0; i < count && client.connection.isActive(); i++) {
            QuicStreamChannel stream = client.request("/held");
            if (stream != null) {
                stream.shutdown(H3_REQUEST_CANCELLED).await();
            }
        }
    }

    @Test
    void rapidCancellationsCloseTheConnection() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            server.stopFloodClock();
            cancelRequests(client, FrequencyLimit.BURST / 2);
            assertThat(client.get("/still")).as("half the limit is allowed").endsWith("/still");

            cancelRequests(client, FLOOD);
            TestServer.await("the end", () -> !client.connection.isActive());
            int handled = server.handler.handled.get();
            int most = FrequencyLimit.BURST + TestOptions.LIMITS.streams() + 1;
            assertTrue(handled <= most, handled + " requests reached the handler");
            assertEquals(1, server.server.counters().rejected.of(RejectReason.MALFORMED));
        }
    }

    @Test
    void aReusedHeadersFrameIsComplete() throws Exception {
        String[] request = {
            ":method", "GET", ":scheme", "https", ":authority", "localhost", ":path", "/same"
        };
        List<List<String>> sections = new CopyOnWriteArrayList<>();
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            for (int i = 0; i < 3; i++) {
                assertThat(client.send(request, "", new String[0], sections::add))
                        .endsWith("/same");
            }
        }

        assertThat(sections.getFirst()).contains(":status: 200", "server: test", "x-stored: yes");
        assertThat(sections).hasSize(3).containsOnly(sections.getFirst());
    }

    @Test
    void resettingAUnidirectionalStreamLogsNoWarning() throws Exception {
        var logger = (Logger) LoggerFactory.getLogger(DefaultChannelPipeline.class);
        List<String> warnings = new CopyOnWriteArrayList<>();
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            var appender =
                    new AppenderBase<ILoggingEvent>() {
                        @Override
                        protected void append(ILoggingEvent event) {
                            // Other tests run in parallel, so only this server's threads count.
                            for (var loop : server.threads.group()) {
                                if (loop.inEventLoop()) {
                                    warnings.add(event.getFormattedMessage());
                                }
                            }
                        }
                    };
            appender.start();
            logger.addAppender(appender);
            try {
                QuicStreamChannel stream =
                        client.connection
                                .createStream(
                                        QuicStreamType.UNIDIRECTIONAL,
                                        new ChannelInboundHandlerAdapter())
                                .get();
                stream.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {0x21})).sync();
                client.get("/after-the-stream-type");
                stream.shutdownOutput(H3_REQUEST_CANCELLED).sync();
                assertThat(client.get("/still")).endsWith("/still");
            } finally {
                logger.detachAppender(appender);
            }
        }
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a truncated header section, BIDIRECTIONAL, 010100, 00",
        "a Content-Length of x, BIDIRECTIONAL, 010b0000d4d7c1500161540178, 0000",
        "DATA before HEADERS, BIDIRECTIONAL, '', 0000",
        "DATA beyond Content-Length, BIDIRECTIONAL, 010b0000d4d7c1500161540131, 00026161",
        "increments of an empty QPACK table, UNIDIRECTIONAL, 03, 01",
        "an oversized QPACK integer, UNIDIRECTIONAL, 03, 3fffffffff7f",
    })
    void invalidInputIsRejectedOnce(String name, QuicStreamType type, String start, String repeated)
            throws Exception {
        TestServer server = server();
        var rejected = server.server.counters().rejected;
        try (server;
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            client.sendOnNewStream(type, HexFormat.of().parseHex(start + repeated.repeat(100)));
            TestServer.await("the rejection", () -> rejected.of(RejectReason.MALFORMED) > 0);
            if (type == QuicStreamType.UNIDIRECTIONAL) {
                TestServer.await("the end", () -> !client.connection.isActive());
            }
        }
        assertEquals(1, rejected.of(RejectReason.MALFORMED), name);
    }

    @Test
    void rejectsARequestThatEndsInsideAFrame() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            for (String frames : List.of("00", "0040", "0002", "000261", "000161010500")) {
                assertThat(client.sendRaw("/sum", HexFormat.of().parseHex(frames)))
                        .as(frames)
                        .isEqualTo("QuicStreamResetException");
            }
            assertThat(client.sendRaw("/sum", HexFormat.of().parseHex("00026162"))).endsWith(" 2");
        }
    }

    @Test
    void lateCancellationsDoNotLeakStreams() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            for (int i = 0; i < 2 * TestOptions.LIMITS.streams(); i++) {
                client.cancelAtHead("/bytes/5000", H3_REQUEST_CANCELLED);
            }
            assertThat(client.get("/still")).endsWith("/still");
        }
    }

    @Test
    void responseCompletesDespiteTailPacketLoss() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            for (int i = 0; i < 12; i++) {
                assertEquals("begun", client.getWithLoss("/begun", server.handler::release, i % 3));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/unfinished", "/unfinished?head"})
    void aResponseThatIsCanceledBetweenWritesEnds(String path) throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            QuicStreamChannel stream = Objects.requireNonNull(client.request(path));
            stream.shutdownOutput().sync();
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            stream.shutdownInput(H3_REQUEST_CANCELLED).sync();
            client.get("/after-the-cancellation");
            client.get("/after-its-acknowledgment");
            server.handler.release();
            TestServer.await("its end", () -> server.handler.broken.get() == 1);
            assertEquals(0, server.server.counters().rejected.of(RejectReason.TOO_SLOW));
        }
    }

    @Test
    void aResponseIsNotResumedWhileItsConnectionIsPaused() throws Exception {
        List<Boolean> wasWritable = new CopyOnWriteArrayList<>();
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            Objects.requireNonNull(client.request("/begun")).shutdownOutput().sync();
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            Exchange exchange = server.handler.heldExchange();
            var stream = (RequestStream) field(exchange, "stream");
            var buffers = (QuicBuffers) field(stream, "buffers");
            var listener =
                    new Exchange.Listener() {
                        @Override
                        public void writable() {
                            wasWritable.add(exchange.isWritable());
                        }

                        @Override
                        public void closed(boolean complete) {}
                    };

            // Simulate unsent output, followed by an acknowledgment that frees some of the window.
            Runnable backlog =
                    () -> {
                        exchange.setListener(listener);
                        buffers.written(1 << 20);
                        assertFalse(exchange.isWritable());
                        Objects.requireNonNull(stream.channel())
                                .pipeline()
                                .fireChannelWritabilityChanged();
                        buffers.canceled(1 << 20);
                    };
            exchange.eventLoop().submit(backlog).sync();

            TestServer.await("the end of the pause", () -> !wasWritable.isEmpty());
            assertThat(wasWritable).containsOnly(true);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        var field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Test
    void retiresAConnectionAfterManyRequests() throws Exception {
        ServerLimits twoStreams = new ServerLimits(8192, 8192, 10, 2, 0, 64 << 20);
        try (TestServer server = server(options -> options.withLimits(twoStreams));
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            var codec = client.connection.pipeline().get(Http3ClientConnectionHandler.class);
            for (int i = 0; i < 2_000; i++) {
                assertFalse(codec.isGoAwayReceived());
                assertThat(client.get("/next")).endsWith("/next");
            }
            TestServer.await("a GOAWAY", codec::isGoAwayReceived);
        }
    }

    @Test
    void uploadsThatWaitDoNotBlockOtherRequests() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            for (int i = 1; i <= 6; i++) {
                var _ = client.upload("/paused");
                long windows = i * (256L << 10);
                TestServer.await(
                        "a full window",
                        () ->
                                client.connection
                                                .collectStats()
                                                .syncUninterruptibly()
                                                .getNow()
                                                .sentBytes()
                                        > windows);
            }
            assertThat(client.get("/still")).endsWith("/still");
        }
    }

    @Test
    void aRefusedUploadDoesNotDelayTheDrain() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            assertThat(client.upload("/unread").get(TestTimeouts.SECONDS, TimeUnit.SECONDS))
                    .endsWith("/unread");
            assertTrue(server.server.drain(TestTimeouts.WAIT));
        }
    }

    @Test
    void twoDifferentHostsAreMalformed() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            QuicStreamChannel stream =
                    Http3.newRequestStream(client.connection, new ChannelInboundHandlerAdapter())
                            .get();
            Http3HeadersFrame head = new DefaultHttp3HeadersFrame();
            head.headers().method("GET").scheme("https").authority("a").path("/").add("host", "b");
            stream.writeAndFlush(head).sync();
            TestServer.await(
                    "the rejection",
                    () -> server.server.counters().rejected.of(RejectReason.MALFORMED) == 1);
        }
    }

    @Test
    void emptyFrameFloodsCloseTheConnection() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            QuicStreamChannel stream = Objects.requireNonNull(client.request("/held"));
            assertFlooded(
                    server,
                    client,
                    () ->
                            stream.writeAndFlush(new DefaultHttp3DataFrame(Unpooled.buffer(0, 0)))
                                    .await());
        }
    }

    @Test
    void emptyFinalFramesAreNotAFlood() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            for (int i = 0; i < 3 * FrequencyLimit.BURST; i++) {
                assertThat(client.get("/next")).endsWith("/next");
            }
        }
    }

    @Test
    void controlStreamFloodsCloseTheConnection() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            client.get("/first");
            Channel control = Http3.getLocalControlStream(client.connection);
            assertFlooded(
                    server,
                    client,
                    () -> control.writeAndFlush(new DefaultHttp3MaxPushIdFrame(1)).await());
        }
    }

    @Test
    void unidirectionalStreamFloodsCloseTheConnection() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            assertFlooded(server, client, client::openAndEndUnidirectional);
        }
    }

    @Test
    void endedUnidirectionalStreamsCountAgainstTheMemoryBudget() throws Exception {
        int streams = FrequencyLimit.BURST / 2;
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            for (int i = 0; i < streams; i++) {
                client.openAndEndUnidirectional();
            }

            // The server allows only a few streams at a time, so it has seen nearly all of them.
            assertThat(server.server.memory().usedBytes()).isGreaterThan(streams * (3L << 10));
            assertThat(client.get("/still")).endsWith("/still");
        }
    }

    @Test
    void theControlStreamCannotBufferMoreThanItIsChargedFor() throws Exception {
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            client.get("/first");
            Channel control = Http3.getLocalControlStream(client.connection);
            control.writeAndFlush(reservedFrame(2 << 10)).sync();
            assertThat(client.get("/still")).endsWith("/still");

            control.writeAndFlush(reservedFrame(4 << 10)).await();
            TestServer.await("the end", () -> !client.connection.isActive());
        }
    }

    /** Netty's QPACK decoders may buffer 16 reads, which must fit in a stream's 4 KiB budget. */
    @Test
    void aQpackStreamCannotBufferMoreThanItIsChargedFor() throws Exception {
        byte[] cancellations = HexFormat.of().parseHex("03" + "7f00".repeat(20_000));
        List<Integer> reads = new CopyOnWriteArrayList<>();
        var recorder = Handlers.onRead(bytes -> reads.add(((ByteBuf) bytes).readableBytes()));
        try (TestServer server = server();
                Http3RawClient client = Http3RawClient.connect(server.secure("/"), GROUP)) {
            client.get("/first");
            var connections = HttpServer.class.getDeclaredField("quicConnections");
            connections.setAccessible(true);
            Channel connection = ((ChannelGroup) connections.get(server.server)).iterator().next();
            // QUIC does not order streams, so the control stream may arrive after the request.
            long control = Http3.getLocalControlStream(client.connection).streamId();
            var streams =
                    Handlers.onRead(read -> {
                        if (read instanceof QuicStreamChannel stream
                                && stream.streamId() > control) {
                            stream.pipeline().addFirst(recorder);
                        }
                    });
            connection.eventLoop().submit(() -> connection.pipeline().addLast(streams)).sync();

            client.sendOnNewStream(QuicStreamType.UNIDIRECTIONAL, cancellations);

            TestServer.await(
                    "all input",
                    () -> reads.stream().mapToInt(Integer::intValue).sum() == cancellations.length);
            assertThat(reads).allMatch(bytes -> 16 * bytes < (4 << 10));
        }
    }

    private static DefaultHttp3UnknownFrame reservedFrame(int bytes) {
        return new DefaultHttp3UnknownFrame(0x40, Unpooled.wrappedBuffer(new byte[bytes]));
    }

    /** Repeats an action until the server closes the connection. */
    private interface Action {
        void run() throws Exception;
    }

    private static void assertFlooded(TestServer server, Http3RawClient client, Action annoyance)
            throws Exception {
        server.stopFloodClock();
        for (int i = 0; i < FLOOD && client.connection.isActive(); i++) {
            annoyance.run();
        }
        TestServer.await("the end", () -> !client.connection.isActive());
    }

    @Test
    void acceptsAPostQuantumKeyExchange() throws Exception {
        try (TestServer server = server();
                Http3RawClient client =
                        Http3RawClient.connect(server.secure("/"), "X25519MLKEM768")) {
            assertThat(client.get("/safe")).endsWith("/safe");
        }
    }

    @Test
    void aFailedHandshakeDoesNotDelayTheDrain() throws Exception {
        try (TestServer server = server();
                AutoCloseable _ = Http3RawClient.connectRejected(server.secure("/"), "MLKEM1024")) {
            TestServer.await(
                    "its end", () -> server.server.counters().rejected.of(RejectReason.TLS) > 0);
            assertTrue(server.server.drain(TestTimeouts.WAIT));
        }
    }

    @Test
    void aStalledHandshakeDoesNotDelayTheDrain() throws Exception {
        try (TestServer server = server();
                AutoCloseable _ = Http3RawClient.connectHalfway(server.secure("/"))) {
            assertTrue(server.server.drain(TestTimeouts.WAIT));
        }
    }

    @Test
    void stalledHandshakesTimeOut() throws Exception {
        Duration wait = Duration.ofMillis(200);
        try (TestServer server =
                        server(options -> options.withTimeouts(TestOptions.headerWithin(wait)));
                AutoCloseable _ = Http3RawClient.connectHalfway(server.secure("/"))) {
            TestServer.await(
                    "its end",
                    () -> server.server.counters().rejected.of(RejectReason.TOO_SLOW) > 0);
            assertThat(server.server.counters().connectionsOpen.sum()).isZero();
        }
    }
}
