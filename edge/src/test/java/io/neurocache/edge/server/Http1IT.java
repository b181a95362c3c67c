package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.server.limits.RejectReason;
import io.neurocache.testing.MayLogError;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Locale;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests HTTP/1.0 and 1.1 with well-behaved clients. */
final class Http1IT {
    private static TestServer server;

    @BeforeAll
    static void start() throws IOException {
        server = TestServer.plain();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void sendsTheStoredHeaderBlockUnchanged() throws IOException {
        String response =
                server.exchange(
                        "GET /x?y HTTP/1.1\r\nHost: example.test:81\r\nConnection: close\r\n\r\n");
        assertEquals(
                "HTTP/1.1 200 OK\r\nServer: test\r\nContent-Length: 38\r\nConnection: close\r\n"
                        + "Content-Type: text/plain\r\nX-Stored: yes\r\n\r\n"
                        + "GET HTTP_1_1 http example.test:81 /x?y",
                response);
    }

    @Test
    void respondsToPipelinedRequestsInOrder() throws IOException {
        StringBuilder requests = new StringBuilder();
        for (int i = 0; i < 50; i++) {
            requests.append("GET /p").append(i).append(" HTTP/1.1\r\nHost: a\r\n\r\n");
        }
        requests.append("GET /last HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        String response = server.exchange(requests.toString());
        int at = 0;
        for (int i = 0; i < 50; i++) {
            at = response.indexOf(" /p" + i, at);
            assertTrue(at > 0, "response " + i);
        }
        assertThat(response).endsWith(" /last");
    }

    @Test
    void acceptsARequestSentByteByByte() throws IOException {
        try (RawClient client = server.connect()) {
            String request =
                    "POST /sum HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
                            + "3\r\nabc\r\n0\r\nX-Trailer: t\r\n\r\n";
            for (int i = 0; i < request.length(); i++) {
                client.send(request.substring(i, i + 1));
            }
            String sum = Pattern.sum("abc".getBytes(StandardCharsets.ISO_8859_1));
            assertThat(client.readUntil(sum + " 3 t")).startsWith("HTTP/1.1 200 OK\r\n");
        }
    }

    @Test
    void http10ClosesAfterTheResponse() throws IOException {
        String response = server.exchange("GET / HTTP/1.0\r\n\r\n");
        assertThat(response).contains("\r\nConnection: close\r\n");
        assertThat(response).endsWith("GET HTTP_1_0 http  /");
    }

    @Test
    void http10KeepsTheConnectionOpenOnRequest() throws IOException {
        try (RawClient client = server.connect()) {
            client.send("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
            assertThat(client.readUntil("  /")).contains("\r\nConnection: keep-alive\r\n");
            client.send("GET / HTTP/1.0\r\n\r\n");
            assertThat(client.readToEnd()).contains("\r\nConnection: close\r\n");
        }
    }

    @Test
    void http10EndsABodyOfUnknownLengthByClosing() throws IOException {
        String response = server.exchange("GET /open/5 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
        assertThat(response.toLowerCase(Locale.ROOT)).doesNotContain("transfer-encoding");
        assertThat(response).contains("Connection: close");
        assertThat(response).endsWith(new String(Pattern.of(5), StandardCharsets.ISO_8859_1));
    }

    @Test
    void http11ChunksABodyOfUnknownLength() throws IOException {
        String response =
                server.exchange("GET /open/5 HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        assertThat(response).contains("\r\nTransfer-Encoding: chunked\r\n");
        String data = new String(Pattern.of(5), StandardCharsets.ISO_8859_1);
        assertThat(response).endsWith("5\r\n" + data + "\r\n0\r\nX-Trailer: end\r\n\r\n");
    }

    @Test
    void headResponsesHaveTheLengthButNoBody() throws IOException {
        String response =
                server.exchange("HEAD /x HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        assertThat(response).contains("\r\nContent-Length: 23\r\n");
        assertThat(response).endsWith("\r\n\r\n");
    }

    @Test
    void sendsContinueWhenTheHandlerReadsTheBody() throws IOException {
        try (RawClient client = server.connect()) {
            client.send(
                    "POST /sum HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n"
                            + "Expect: 100-continue\r\n\r\n");
            assertEquals("HTTP/1.1 100 Continue\r\n\r\n", client.readUntil("\r\n\r\n"));
            client.send("abc");
            client.readUntil(" 3");
        }
    }

    @Test
    void closesTheConnectionIfContinueWasNotSent() throws IOException {
        String response =
                server.exchange(
                        "POST /x HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n"
                                + "Expect: 100-continue\r\n\r\n");
        assertThat(response).startsWith("HTTP/1.1 200 OK");
        assertThat(response).contains("Connection: close");
    }

    @Test
    void discardsASmallUnreadBodyAndKeepsTheConnection() throws IOException {
        try (RawClient client = server.connect()) {
            client.send("POST /one HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\n");
            client.readUntil(" /one");
            client.send("12345GET /two HTTP/1.1\r\nHost: a\r\n\r\n");
            client.readUntil(" /two");
        }
    }

    @Test
    void closesTheConnectionAfterALargeUnreadBody() throws IOException {
        try (RawClient client = server.connect()) {
            client.send("POST /one HTTP/1.1\r\nHost: a\r\nContent-Length: 99999999\r\n\r\n");
            client.readUntil(" /one");
            client.send(new byte[384 << 10]);
            assertEquals("", client.readToEnd());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aClientThatReadsOnlyAfterALongUploadGetsTheEarlyResponse(boolean usesTls)
            throws IOException {
        TestIdentity identity = TestIdentity.shared();
        SocketFactory sockets =
                usesTls ? identity.trusting().getSocketFactory() : SocketFactory.getDefault();
        try (var both = new TestServer(options -> options.withIdentity(identity.certificate()));
                Socket client =
                        sockets.createSocket("localhost", both.server.address().getPort())) {
            client.setSoTimeout(TestTimeouts.MILLIS);
            String head = "PUT /one HTTP/1.1\r\nHost: a\r\nContent-Length: 60000000000\r\n\r\n";
            client.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
            byte[] piece = new byte[1024];
            long end = System.nanoTime() + Duration.ofSeconds(4).toNanos();
            while (System.nanoTime() - end < 0) {
                client.getOutputStream().write(piece);
            }
            assertThat(client.getInputStream().readAllBytes()).asString().endsWith(" /one");
        }
    }

    @Test
    void acceptsOptionsWithAnAsterisk() throws IOException {
        String response =
                server.exchange("OPTIONS * HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        assertThat(response).endsWith("OPTIONS HTTP_1_1 http a *");
    }

    @Test
    void theAuthorityOfAnAbsoluteTargetOverridesHost() throws IOException {
        String response =
                server.exchange(
                        "GET http://b.test:8/p?q HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        assertThat(response).endsWith("GET HTTP_1_1 http b.test:8 /p?q");
    }

    @Test
    void ignoresEmptyLinesBeforeARequest() throws IOException {
        String response =
                server.exchange("\r\n\r\nGET /e HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        assertThat(response).endsWith(" /e");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/over", "/under"})
    @MayLogError("than its Content-Length")
    void closesOnAResponseContentLengthMismatch(String target) throws IOException {
        String response =
                server.exchange(
                        "GET "
                                + target
                                + " HTTP/1.1\r\nHost: a\r\n\r\n"
                                + "GET /next HTTP/1.1\r\nHost: a\r\n\r\n");
        assertThat(response).doesNotContain("/next");
    }

    @Test
    @MayLogError("thrown by the test's handler")
    void responds500IfTheHandlerThrows() throws IOException {
        String response = server.exchange("GET /throw HTTP/1.1\r\nHost: a\r\n\r\n");
        assertThat(response).startsWith("HTTP/1.1 500 ");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 1024, 65_536, 20 << 20})
    @Tag("long")
    void transfersBodiesInBothDirections(int length) throws IOException {
        byte[] body = Pattern.of(length);
        try (RawClient client = server.connect()) {
            client.send("POST /sum HTTP/1.1\r\nHost: a\r\nContent-Length: " + length + "\r\n\r\n");
            client.send(body);
            client.readUntil(Pattern.sum(body) + " " + length);
            client.send("GET /bytes/" + length + " HTTP/1.1\r\nHost: a\r\n\r\n");
            client.readUntil("\r\n\r\n");
            assertArrayEquals(body, client.input().readNBytes(length));
        }
    }

    @Test
    void aTlsErrorIsNotTreatedAsAMalformedRequest() throws IOException {
        TestIdentity identity = TestIdentity.shared();
        try (var secure = new TestServer(options -> options.withIdentity(identity.certificate()));
                var tcp = new Socket("localhost", secure.server.address().getPort())) {
            var factory = identity.trusting().getSocketFactory();
            var tls = (SSLSocket) factory.createSocket(tcp, "localhost", tcp.getPort(), false);
            tls.getOutputStream()
                    .write("GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertEquals('H', tls.getInputStream().read());
            // Netty answers the first invalid record with an alert, and reports only the second
            // one.
            String invalid = "1703030020" + "00".repeat(32);
            tcp.getOutputStream().write(HexFormat.of().parseHex(invalid.repeat(2)));

            var counters = secure.server.counters();
            TestServer.await("the connection to close", () -> counters.connectionsOpen.sum() == 0);
            assertEquals(0, counters.rejected.of(RejectReason.MALFORMED));
            assertEquals(1, counters.rejected.of(RejectReason.TLS));
        }
    }
}
