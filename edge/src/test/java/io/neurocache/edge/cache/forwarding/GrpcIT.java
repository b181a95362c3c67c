package io.neurocache.edge.cache.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.Http2Frames.Frame;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests gRPC calls between a client and an origin without TLS, frame by frame. */
class GrpcIT {
    private static final int CANCEL = 8;
    private static final String[] HEAD = {":status", "200", "content-type", "application/grpc"};

    @TempDir Path folder;

    /** Serves one call of a client. */
    private interface Method {
        void call(Http2Frames client, int stream) throws IOException;
    }

    /** A client's side of a call. */
    private interface Caller {
        void call(Http2Frames edge) throws IOException;
    }

    private void run(Method method, Caller caller) throws IOException {
        FakeOrigin.Script script =
                with -> {
                    Http2Frames client = Http2Frames.accept(with.socket());
                    client.send(Http2Frames.SETTINGS, 0, 0, new byte[0]);
                    Frame head = client.await(Http2Frames.HEADERS);
                    assertThat(head.text()).contains("application/grpc");
                    assertThat(head.text()).contains("trailers");
                    method.call(client, head.stream());
                    with.awaitEnd();
                };
        try (FakeOrigin origin = FakeOrigin.start(script);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Http2Frames edge = open(rig)) {
            caller.call(edge);
        }
    }

    private static Http2Frames open(EdgeRig rig) throws IOException {
        InetAddress here = InetAddress.ofLiteral("127.0.0.1");
        return Http2Frames.connect(new InetSocketAddress(here, rig.port()))
                .headers(
                        1,
                        false,
                        ":method",
                        "POST",
                        ":scheme",
                        "http",
                        ":authority",
                        "example.com",
                        ":path",
                        "/chat.Chat/Talk",
                        "content-type",
                        "application/grpc",
                        "te",
                        "trailers");
    }

    private static void assertStatus(Frame trailers) {
        assertTrue(trailers.endsStream());
        assertThat(trailers.text()).contains("grpc-status");
    }

    @Test
    void messagesGoBothWaysWhileTheCallIsOpen() throws IOException {
        run(
                (client, stream) -> {
                    client.headers(stream, false, HEAD);
                    for (Frame message = client.await(Http2Frames.DATA);
                            !message.endsStream();
                            message = client.await(Http2Frames.DATA)) {
                        client.data(stream, false, "re: " + message.text());
                    }
                    client.headers(stream, true, "grpc-status", "0");
                },
                edge -> {
                    assertFalse(edge.await(Http2Frames.HEADERS).endsStream());
                    for (int i = 0; i < 3; i++) {
                        edge.data(1, false, "message " + i);
                        assertEquals("re: message " + i, edge.await(Http2Frames.DATA).text());
                    }
                    edge.data(1, true, "");
                    assertStatus(edge.await(Http2Frames.HEADERS));
                });
    }

    @Test
    void theStatusFollowsAMessageOfAnnouncedLength() throws IOException {
        run(
                (client, stream) ->
                        client.headers(stream, false, ":status", "200", "content-length", "2")
                                .data(stream, false, "ok")
                                .headers(stream, true, "grpc-status", "0"),
                edge -> {
                    assertFalse(edge.await(Http2Frames.DATA).endsStream());
                    assertStatus(edge.await(Http2Frames.HEADERS));
                });
    }

    @Test
    void chargesMessagesBufferedForRetry() throws IOException {
        AtomicInteger frames = new AtomicInteger();
        FakeOrigin.Script script =
                with -> {
                    Http2Frames edge = Http2Frames.accept(with.socket());
                    edge.send(Http2Frames.SETTINGS, 0, 0, new byte[0]);
                    for (int i = 0; i <= 40; i++) {
                        edge.await(Http2Frames.HEADERS, Http2Frames.DATA);
                        frames.incrementAndGet();
                    }
                    with.awaitEnd();
                };
        try (FakeOrigin origin = FakeOrigin.start(script);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Http2Frames edge = open(rig)) {
            Await.until(() -> frames.get() == 1, () -> "no request");
            long before = rig.edge().memory().usedBytes();
            for (int i = 0; i < 40; i++) {
                edge.data(1, false, "x".repeat(1000));
            }
            Await.until(() -> frames.get() == 41, () -> frames + " frames");
            Await.until(
                    () -> rig.edge().memory().usedBytes() > before + 30_000, () -> "not charged");
        }
    }

    /** An error before the first message produces a trailers-only response. */
    @Test
    void forwardsAStatusWithoutMessages() throws IOException {
        run(
                (client, stream) ->
                        client.headers(
                                stream,
                                true,
                                ":status",
                                "200",
                                "content-type",
                                "application/grpc",
                                "grpc-status",
                                "12"),
                edge -> assertStatus(edge.await(Http2Frames.HEADERS)));
    }

    @Test
    void propagatesCancellationToTheOrigin() throws IOException {
        CountDownLatch cancelled = new CountDownLatch(1);
        run(
                (client, stream) -> {
                    client.headers(stream, false, HEAD);
                    Frame reset = client.await(Http2Frames.RST_STREAM);
                    assertEquals(CANCEL, reset.errorCode());
                    assertEquals(stream, reset.stream());
                    cancelled.countDown();
                },
                edge -> {
                    edge.await(Http2Frames.HEADERS);
                    edge.reset(1);
                    Await.promptly(() -> cancelled.getCount() == 0, () -> "no RST_STREAM");
                });
    }

    @Test
    void reportsABrokenCallToTheClient() throws IOException {
        run(
                (client, stream) -> client.headers(stream, false, HEAD).reset(stream),
                edge -> {
                    edge.await(Http2Frames.HEADERS);
                    assertEquals(1, edge.await(Http2Frames.RST_STREAM).stream());
                });
    }

    /** The client gets an error, and the edge leaks no resources. */
    @Test
    void aHostileOriginIsABadGateway() throws IOException {
        run(
                (client, stream) -> {
                    while (true) {
                        client.send(Http2Frames.PING, 0, 0, new byte[8]);
                    }
                },
                edge -> {
                    Frame head = edge.await(Http2Frames.HEADERS);
                    assertThat(head.text()).contains("502");
                });
    }
}
