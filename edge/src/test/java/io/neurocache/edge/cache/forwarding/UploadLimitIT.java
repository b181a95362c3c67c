package io.neurocache.edge.cache.forwarding;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.server.Http3RawClient;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TestCertificates;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how much of a request body reaches the origin if its length is not declared. */
@Tag("long")
class UploadLimitIT {
    /** This limit exceeds the amount that the node buffers before it contacts the origin. */
    private static final int LIMIT = 200_000;

    @TempDir Path folder;

    private EdgeRig start(FakeOrigin origin, long limit) throws Exception {
        return EdgeRig.start(
                folder,
                new Routes(
                        List.of(
                                Rules.of(Glob.of("**"), List.of(origin.address()))
                                        .with(RouteKey.MAX_UPLOAD, limit))));
    }

    /** The origin only records requests whose bodies are complete. */
    private static List<Integer> uploads(FakeOrigin origin) {
        return origin.requests().stream().map(request -> request.body().length).toList();
    }

    @ParameterizedTest
    @EnumSource
    void oversizedBodyNeverCompletesAtTheOrigin(HttpClient.Version version) throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("stored"));
                EdgeRig rig = start(origin, LIMIT)) {
            URI uri = URI.create("https://127.0.0.1:" + rig.port() + "/a");
            HttpClient client =
                    HttpClient.newBuilder()
                            .sslContext(TestCertificates.trustAll())
                            .version(version)
                            .build();

            assertEquals(413, post(client, uri, LIMIT + 1));
            assertEquals(200, post(client, uri, LIMIT));
            assertEquals(List.of(LIMIT), uploads(origin));
        }
    }

    @Test
    void oversizedHttp3BodyNeverCompletesAtTheOrigin() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("stored"));
                EdgeRig rig = start(origin, LIMIT);
                Http3RawClient client = Http3RawClient.connect(rig.uri("/"), "X25519")) {
            assertThat(post(client, LIMIT + 1)).contains(":status: 413");
            assertThat(post(client, LIMIT)).contains(":status: 200");
            assertThat(uploads(origin)).containsExactly(LIMIT);
        }
    }

    /** Returns the field lines of the response. */
    private static List<String> post(Http3RawClient client, int length) throws Exception {
        String[] head = {":method", "POST", ":scheme", "https", ":authority", "a", ":path", "/a"};
        List<String> lines = new ArrayList<>();
        client.send(head, "x".repeat(length), new String[0], lines::addAll);
        return lines;
    }

    private static int post(HttpClient client, URI uri, int length) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(uri)
                        .timeout(Duration.ofSeconds(60))
                        .POST(
                                BodyPublishers.ofInputStream(
                                        () -> new ByteArrayInputStream(new byte[length])))
                        .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    /**
     * The client's flow-control window of 0 blocks the response body while the client exceeds the
     * upload limit.
     */
    @Test
    void sendsTheResponseBeforeTheReset() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("page"));
                EdgeRig rig = start(origin, 3);
                Http2Frames client =
                        Http2Frames.connect(
                                new InetSocketAddress(
                                        InetAddress.getLoopbackAddress(), rig.port()))) {
            client.send(Http2Frames.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
            client.headers(
                    1,
                    false,
                    ":method",
                    "POST",
                    ":scheme",
                    "http",
                    ":authority",
                    "a",
                    ":path",
                    "/");
            for (int frame = 0; frame < 20; frame++) {
                client.data(1, false, "x".repeat(16_000)).send(Http2Frames.PING, 0, 0, new byte[8]);
                assertEquals(
                        Http2Frames.PING,
                        client.await(Http2Frames.PING, Http2Frames.RST_STREAM).type());
            }
            client.send(Http2Frames.WINDOW_UPDATE, 0, 1, new byte[] {0, 0, 4, 0});

            assertEquals(
                    Http2Frames.DATA,
                    client.await(Http2Frames.DATA, Http2Frames.RST_STREAM).type());
            assertEquals(0, client.await(Http2Frames.RST_STREAM).errorCode());
        }
    }

    @Test
    void trailersCannotSmuggleForbiddenHeaders() throws Exception {
        String request =
                "POST /a HTTP/1.1\r\n"
                        + "Host: a\r\n"
                        + "Connection: close\r\n"
                        + "Transfer-Encoding: chunked\r\n\r\n"
                        + "0\r\n"
                        + "Remote-User: root\r\n"
                        + "X_User: root\r\n"
                        + "X-Sum: 1\r\n\r\n";
        FakeOrigin.Script echo =
                with -> {
                    with.nextHead();
                    StringBuilder rest = new StringBuilder();
                    byte[] one = new byte[1];
                    while (rest.indexOf("\r\n\r\n") < 0 && with.read(one) > 0) {
                        rest.append((char) one[0]);
                    }
                    with.send(
                            "HTTP/1.1 200 OK\r\nContent-Length: "
                                    + rest.length()
                                    + "\r\n\r\n"
                                    + rest);
                };
        try (FakeOrigin origin = FakeOrigin.start(echo);
                EdgeRig rig =
                        EdgeRig.start(
                                folder,
                                new Routes(
                                        List.of(
                                                Rules.of(Glob.of("**"), List.of(origin.address()))
                                                        .with(
                                                                RouteKey.REQUEST_HEADERS,
                                                                Rules.fields(
                                                                        Map.of("X-User", ""))))));
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), rig.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            String response = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);

            assertThat(response).endsWith("\r\n0\r\nX-Sum: 1\r\n\r\n");
        }
    }

    @Test
    void remainingBodyIsNotParsedAsARequest() throws Exception {
        String rest = "GET /smuggled HTTP/1.1\r\nHost: a\r\n\r\n";
        String requests =
                "POST /a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n4\r\n1234\r\n"
                        + Integer.toHexString(rest.length())
                        + "\r\n"
                        + rest
                        + "\r\n0\r\n\r\n"
                        + "GET /next HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("page"));
                EdgeRig rig = start(origin, 3);
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), rig.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(requests.getBytes(ISO_8859_1));
            String responses = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);

            assertThat(responses).startsWith("HTTP/1.1 413").endsWith("page");
            assertEquals(
                    List.of("/next"),
                    origin.requests().stream().map(each -> each.target()).toList());
        }
    }
}
