package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.edge.server.limits.ServerLimits;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.Http3Clients;
import io.neurocache.edge.testing.TestOptions;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests startup, connection limits, draining and shutdown. */
@ExtendWith(Leaks.class)
@Tag("long")
final class LifecycleIT {

    @Test
    void servesAThousandConnectionsConcurrently() throws IOException {
        try (TestServer server = TestServer.plain()) {
            List<RawClient> clients = new ArrayList<>();
            for (int i = 0; i < 1000; i++) {
                clients.add(server.connect().send("GET /held HTTP/1.1\r\nHost: a\r\n\r\n"));
            }
            TestServer.await("1000 requests", () -> server.handler.heldCount() == 1000);
            assertEquals(1000, server.server.counters().connectionsOpen.sum());
            server.handler.release();
            for (RawClient client : clients) {
                client.readUntil("released");
                client.close();
            }
            TestServer.await(
                    "their end", () -> server.server.counters().connectionsOpen.sum() == 0);
        }
    }

    @Test
    void closesTheQuietestConnectionAboveTheLimit() throws IOException {
        UnaryOperator<TestOptions> two =
                options ->
                        options.withLimits(
                                new ServerLimits(32 << 10, 8 << 10, 2, 100, 500, 64 << 20));
        try (TestServer server = new TestServer(IoThreads.start(IoThreads.Transport.BEST, 1), two);
                RawClient first = server.connect();
                RawClient second = server.connect()) {
            second.send("GET /2 HTTP/1.1\r\nHost: a\r\n\r\n").readUntil(" /2");
            first.send("GET /1 HTTP/1.1\r\nHost: a\r\n\r\n").readUntil(" /1");
            try (RawClient third = server.connect()) {
                third.send("GET /3 HTTP/1.1\r\nHost: a\r\n\r\n").readUntil(" /3");
                assertEquals("", second.readToEnd().replace("<reset>", ""));
            }
            assertEquals(1, server.server.counters().rejected.of(RejectReason.CONNECTION_LIMIT));
            first.send("GET /4 HTTP/1.1\r\nHost: a\r\n\r\n").readUntil(" /4");
        }
    }

    @Test
    void drainFinishesRequestsAndClosesIdleConnections() throws Exception {
        try (TestServer server = TestServer.plain();
                RawClient busy = server.connect();
                RawClient idle = server.connect()) {
            idle.send("GET /x HTTP/1.1\r\nHost: a\r\n\r\n").readUntil(" /x");
            busy.send("GET /held HTTP/1.1\r\nHost: a\r\n\r\n");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            server.server.startDraining();
            assertEquals("", idle.readToEnd());
            assertThrows(ConnectException.class, server::connect);
            assertFalse(server.server.awaitDrained(Duration.ZERO));
            server.handler.release();
            String response = busy.readToEnd();
            assertThat(response).endsWith("released");
            assertThat(response).contains("Connection: close");
            assertTrue(server.server.awaitDrained(TestTimeouts.WAIT));
        }
    }

    @Test
    void drainClosesAKeepAliveConnectionAfterItsResponse() throws Exception {
        try (TestServer server = TestServer.plain();
                RawClient busy = server.connect()) {
            busy.send("GET /begun HTTP/1.1\r\nHost: a\r\n\r\n").readUntil("begun");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            server.server.startDraining();
            server.handler.release();
            assertEquals("\r\n0\r\n\r\n", busy.readToEnd());
            assertTrue(server.server.awaitDrained(TestTimeouts.WAIT));
        }
    }

    @Test
    void announcedDrainServesOneMoreRequestPerConnection() throws Exception {
        try (TestServer server = TestServer.plain();
                RawClient idle = server.connect()) {
            idle.send("GET /x HTTP/1.1\r\nHost: a\r\n\r\n").readUntil(" /x");
            server.server.announceDrain();
            try (RawClient later = server.connect()) {
                for (RawClient client : List.of(later, idle)) {
                    String response = client.send("GET /y HTTP/1.1\r\nHost: a\r\n\r\n").readToEnd();
                    assertThat(response).contains("Connection: close");
                    assertThat(response).endsWith(" /y");
                }
            }
        }
    }

    @Test
    void announcedDrainServesRequestsRacingGoAway() throws Exception {
        String[] request = {":method", "GET", ":scheme", "http", ":path", "/x", ":authority", "a"};
        try (TestServer server = TestServer.plain();
                Http2Frames idle = Http2Frames.connect(server.server.address())) {
            idle.headers(1, true, request).await(Http2Frames.DATA);
            server.server.announceDrain();
            assertEquals(Integer.MAX_VALUE, idle.await(Http2Frames.GOAWAY).payload().getInt(0));
            assertEquals(3, idle.headers(3, true, request).await(Http2Frames.HEADERS).stream());

            try (Http2Frames later = Http2Frames.connect(server.server.address())) {
                later.headers(1, true, request).await(Http2Frames.GOAWAY);
                assertThat(later.await(Http2Frames.DATA).text()).endsWith(" /x");
            }
            server.server.startDraining();
            assertEquals(3, idle.await(Http2Frames.GOAWAY).payload().getInt(0));
        }
    }

    @Test
    void drainReturnsAtItsDeadline() throws Exception {
        try (TestServer server = TestServer.plain();
                RawClient busy = server.connect()) {
            busy.send("GET /held HTTP/1.1\r\nHost: a\r\n\r\n");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            assertFalse(server.server.drain(Duration.ofMillis(200)));
            server.server.close();
            TestServer.await("the end", () -> server.handler.broken.get() == 1);
        }
    }

    @Test
    void drainFinishesHttp2Streams() throws Exception {
        try (TestServer server = TestServer.plain();
                Http2Frames client = Http2Frames.connect(server.server.address())) {
            client.headers(
                    1,
                    true,
                    ":method",
                    "GET",
                    ":scheme",
                    "http",
                    ":path",
                    "/held",
                    ":authority",
                    "a");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            server.server.startDraining();
            assertEquals(0, client.await(Http2Frames.GOAWAY).errorCode());
            server.handler.release();
            assertEquals("released", client.await(Http2Frames.DATA).text());
            assertTrue(server.server.awaitDrained(TestTimeouts.WAIT));
        }
    }

    @Test
    void drainWaitsUntilTheHttp2ResponseIsRead() throws Exception {
        try (TestServer server = TestServer.plain();
                Http2Frames client = Http2Frames.connect(server.server.address())) {
            byte[] window = ByteBuffer.allocate(4).putInt(1_000_000).array();
            client.headers(
                    1,
                    true,
                    ":method",
                    "GET",
                    ":scheme",
                    "http",
                    ":path",
                    "/bytes/1000000",
                    ":authority",
                    "a");
            client.await(Http2Frames.HEADERS);
            server.server.startDraining();
            client.await(Http2Frames.GOAWAY);
            client.send(Http2Frames.WINDOW_UPDATE, 0, 0, window);
            client.send(Http2Frames.WINDOW_UPDATE, 0, 1, window);

            Http2Frames.Frame ping = client.await(Http2Frames.PING);
            assertThat(server.server.counters().connectionsOpen.sum()).isOne();
            client.send(Http2Frames.PING, 1, 0, ping.payload().array());

            assertThat(server.server.awaitDrained(Duration.ofSeconds(20))).as("drained").isTrue();
        }
    }

    @Test
    void drainFinishesHttp3Streams() throws Exception {
        try (TestServer server =
                        new TestServer(options ->
                                options.withIdentity(TestIdentity.shared().certificate()));
                HttpClient client = Http3Clients.connected(server.secure("/hello"))) {
            URI uri = server.secure("/held");
            CompletableFuture<HttpResponse<String>> response =
                    client.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            server.server.startDraining();
            assertFalse(server.server.awaitDrained(Duration.ZERO));
            server.handler.release();
            assertEquals("released", response.get().body());
            assertTrue(server.server.awaitDrained(TestTimeouts.WAIT));
        }
    }

    @Test
    void servesOverNio() throws IOException {
        IoThreads nio = IoThreads.start(IoThreads.Transport.NIO, 1);
        try (TestServer server = new TestServer(nio, UnaryOperator.identity())) {
            assertFalse(nio.epoll());
            String response =
                    server.exchange("GET /n HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
            assertThat(response).endsWith(" /n");
        }
    }

    @Test
    void throwsIoExceptionIfThePortIsInUse() throws IOException {
        try (TestServer server = TestServer.plain()) {
            TestOptions same =
                    TestOptions.on(new HostPort("127.0.0.1", server.server.address().getPort()));
            assertThrows(
                    IOException.class,
                    () -> HttpServer.start(same.build(), server.threads, server.handler));
        }
    }
}
