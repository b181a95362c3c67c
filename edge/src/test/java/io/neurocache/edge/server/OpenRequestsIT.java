package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.Http3Clients;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests what a server reports as in progress, and how it ends event streams. */
@ExtendWith(Leaks.class)
@Tag("long")
final class OpenRequestsIT {
    private static String[] get(String path) {
        return new String[] {":method", "GET", ":scheme", "http", ":path", path, ":authority", "a"};
    }

    private static void awaitOpen(TestServer server, int count) {
        TestServer.await(count + " requests", () -> server.server.openRequests().size() == count);
    }

    /** Waits until no connection that is open now counts as a request for being new. */
    private static void awaitSettled(TestServer server, int count) throws IOException {
        long before = server.server.counters().connectionsOpen.sum();
        try (var _ = server.connect()) {
            TestServer.await(
                    "a connection", () -> server.server.counters().connectionsOpen.sum() > before);
            awaitOpen(server, count);
        }
    }

    @Test
    void http1ReportsRequestsButNotIdleConnectionsOrEventStreams() throws Exception {
        try (TestServer server = TestServer.plain();
                RawClient idle = server.connect();
                RawClient events = server.connect();
                RawClient arriving = server.connect();
                RawClient write = server.connect()) {
            idle.send("GET /x HTTP/1.1\r\nHost: a\r\n\r\n").readUntil(" /x");
            events.send("GET /events HTTP/1.1\r\nHost: a\r\n\r\n").readUntil("data: 1");
            arriving.send("GET /y HTTP/1.1\r\n");
            write.send("POST /held HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n");
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            awaitSettled(server, 2);
            assertThat(server.server.openRequests())
                    .extracting(OpenRequest::isWrite)
                    .containsExactlyInAnyOrder(true, false);

            server.server.closePort();
            assertThrows(ConnectException.class, server::connect);
            arriving.send("Host: a\r\n\r\n").readUntil(" /y");
            idle.send("GET /z HTTP/1.1\r\nHost: a\r\n\r\n").readUntil(" /z");
            server.handler.release();
            awaitOpen(server, 0);
        }
    }

    @Test
    void anHttp2ResponseIsOpenUntilTheClientHasReadIt() throws Exception {
        try (TestServer server = TestServer.plain();
                Http2Frames client = Http2Frames.connect(server.server.address())) {
            byte[] window = ByteBuffer.allocate(4).putInt(1_000_000).array();
            client.headers(1, true, get("/bytes/1000000"));
            client.send(Http2Frames.WINDOW_UPDATE, 0, 0, window);
            client.send(Http2Frames.WINDOW_UPDATE, 0, 1, window);
            for (boolean isEnd = false; !isEnd; ) {
                isEnd = client.await(Http2Frames.DATA).endsStream();
            }
            assertThat(server.server.openRequests()).isNotEmpty();
            Http2Frames.Frame ping = client.await(Http2Frames.PING);
            client.send(Http2Frames.PING, 1, 0, ping.payload().array());
            awaitOpen(server, 0);

            client.headers(3, true, get("/held"));
            TestServer.await("the request", () -> server.handler.heldCount() == 1);
            assertThat(server.server.openRequests()).hasSize(1);
            server.handler.release();
        }
    }

    @Test
    void anHttp1EventStreamEndsNormallyUnlessItAnswersAWrite() throws Exception {
        try (TestServer server = TestServer.plain();
                RawClient read = server.connect();
                RawClient write = server.connect()) {
            read.send("GET /events HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n")
                    .readUntil("data: 1");
            write.send("POST /events HTTP/1.1\r\nHost: a\r\nContent-Length: 0\r\n\r\n")
                    .readUntil("data: 1");
            server.server.endEventStreams();
            assertThat(read.readToEnd()).isEqualTo("\r\n0\r\n\r\n");
            assertThat(server.handler.broken).as("responses no longer needed").hasValue(1);
            assertThat(server.server.openRequests()).filteredOn(OpenRequest::isWrite).hasSize(1);
        }
    }

    @Test
    void anHttp2EventStreamEndsNormally() throws Exception {
        try (TestServer server = TestServer.plain();
                Http2Frames client = Http2Frames.connect(server.server.address())) {
            client.headers(1, true, get("/events")).await(Http2Frames.DATA);
            awaitOpen(server, 0);
            server.server.endEventStreams();
            Http2Frames.Frame end = client.await(Http2Frames.DATA, Http2Frames.RST_STREAM);
            assertThat(end.type()).isEqualTo(Http2Frames.DATA);
            assertThat(end.endsStream()).as("the end of the stream").isTrue();
        }
    }

    @Test
    void http3EndsEventStreamsAndReportsOtherRequests() throws Exception {
        try (TestServer server =
                        new TestServer(options ->
                                options.withIdentity(TestIdentity.shared().certificate()));
                HttpClient client = Http3Clients.connected(server.secure("/hello"))) {
            var events = HttpRequest.newBuilder(server.secure("/events")).build();
            InputStream stream = client.send(events, BodyHandlers.ofInputStream()).body();
            awaitOpen(server, 0);
            var held = HttpRequest.newBuilder(server.secure("/held")).build();
            var response = client.sendAsync(held, BodyHandlers.ofString());
            TestServer.await("the request", () -> server.handler.heldCount() == 1);

            server.server.endEventStreams();
            assertThat(stream).asString(StandardCharsets.US_ASCII).isEqualTo("data: 1");
            assertThat(server.server.openRequests()).isNotEmpty();
            server.handler.release();
            assertThat(response.get().body()).isEqualTo("released");
            awaitOpen(server, 0);
        }
    }
}
