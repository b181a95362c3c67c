package io.neurocache.edge.cache.forwarding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests WebSockets and other tunnels through the node. */
class WebSocketIT {
    private static final String ACCEPTED =
            "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                    + "Sec-WebSocket-Accept: proof\r\n\r\n";

    @TempDir Path folder;

    /** Accepts a WebSocket and echoes its data until the client half-closes the connection. */
    private static void echo(Conversation with) throws IOException {
        with.next();
        with.send(ACCEPTED + "hello ");
        byte[] bytes = new byte[8192];
        for (int read = with.read(bytes); read >= 0; read = with.read(bytes)) {
            with.send(java.util.Arrays.copyOf(bytes, read));
        }
        with.send(" goodbye");
    }

    private static Socket plain(EdgeRig rig) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), rig.port());
    }

    /** Requests a WebSocket and returns the head of the response. */
    private static String open(Socket client, String... more) throws IOException {
        client.setSoTimeout(20_000);
        send(
                client,
                "GET /chat HTTP/1.1\r\nHost: shop.example\r\nConnection: keep-alive, Upgrade\r\n"
                        + "Upgrade: WebSocket\r\nSec-WebSocket-Key: key\r\n"
                        + String.join("", more)
                        + "\r\n");
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append(read(client, 1));
        }
        return head.toString();
    }

    private static void send(Socket client, String latin1) throws IOException {
        client.getOutputStream().write(latin1.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String read(Socket client, int bytes) throws IOException {
        byte[] read = client.getInputStream().readNBytes(bytes);
        assertEquals(bytes, read.length, "the connection was closed");
        return new String(read, StandardCharsets.ISO_8859_1);
    }

    private static String readToEnd(Socket client) throws IOException {
        return new String(client.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    @Test
    void passesBytesBothWaysUntilBothSidesHaveFinished() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(WebSocketIT::echo);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            String head = open(client);
            assertThat(head).startsWith("HTTP/1.1 101 ");
            assertThat(head).contains("\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n");
            assertThat(head).contains("\r\nSec-WebSocket-Accept: proof\r\n");
            assertEquals("hello ", read(client, 6));
            send(client, "one");
            assertEquals("one", read(client, 3));
            send(client, "two");
            client.shutdownOutput();
            assertEquals("two goodbye", readToEnd(client));
            Conversation.Request request = origin.requests().getFirst();
            assertEquals("Upgrade", request.field("Connection"));
            assertEquals("WebSocket", request.field("Upgrade"));
            assertEquals("key", request.field("Sec-WebSocket-Key"));
        }
    }

    @Test
    void theClientIsChargedForTheConnectionToTheOrigin() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(WebSocketIT::echo);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            open(client);
            assertEquals("hello ", read(client, 6));
            Await.until(() -> rig.edge().memory().usedBytes() > 24 << 10, () -> "not charged");
        }
    }

    @Test
    void worksOverTls() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(WebSocketIT::echo);
                EdgeRig rig = EdgeRig.start(folder, origin)) {
            echoOverTls(rig);
            Await.promptly(() -> origin.openConnections() == 0, () -> "still open at the origin");
        }
    }

    private static void echoOverTls(EdgeRig rig) throws Exception {
        try (Socket client =
                TestCertificates.trustAll()
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), rig.port())) {
            assertThat(open(client)).startsWith("HTTP/1.1 101 ");
            String text = "0123456789".repeat(50_000);
            Thread.ofVirtual()
                    .start(() -> {
                        try {
                            send(client, text);
                        } catch (IOException e) {
                            throw new java.io.UncheckedIOException(e);
                        }
                    });
            assertEquals("hello " + text, read(client, 6 + text.length()));
        }
    }

    @Test
    void originMayRefuseTheUpgrade() throws Exception {
        String refusal = "HTTP/1.1 426 Upgrade Required\r\nContent-Length: 2\r\n\r\nno";
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(refusal));
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            for (int i = 0; i < 2; i++) {
                assertThat(open(client)).startsWith("HTTP/1.1 426 ");
                assertEquals("no", read(client, 2));
            }
        }
    }

    /** An upgrade to h2c would let a client send requests that bypass the routes. */
    @ParameterizedTest
    @ValueSource(strings = {"h2c", "H2C,", "h2", "a h2c", "x-h2c-14", "HTTP/2.0", "TLS/1.2"})
    void upgradesThatCarryHttpAreNotForwarded(String protocol) throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("page"));
                EdgeRig rig = EdgeRig.start(folder, origin)) {
            String response =
                    rig.ask(
                            "GET",
                            "shop.example",
                            "/",
                            "Connection: Upgrade",
                            "Upgrade: " + protocol);
            assertThat(response).startsWith("HTTP/1.1 200 ");
            assertNull(origin.requests().getFirst().field("Upgrade"));
        }
    }

    @Test
    void upgradesToOtherProtocolsAfterARequestBody() throws Exception {
        FakeOrigin.Script attach =
                with -> {
                    with.next();
                    with.send(
                            "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
                    with.send(with.socket().getInputStream().readNBytes(4));
                };
        try (FakeOrigin origin = FakeOrigin.start(attach);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            client.setSoTimeout(20_000);
            send(
                    client,
                    "POST /exec HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: h2c, tcp\r\n"
                            + "Content-Length: 2\r\n\r\n{}ping");
            String response = readToEnd(client);
            assertThat(response).endsWith("\r\nUpgrade: tcp\r\n\r\nping");
            assertEquals("tcp", origin.requests().getFirst().field("Upgrade"));
            assertEquals("{}", origin.requests().getFirst().text());
        }
    }

    @Test
    void anOriginCannotSwitchToAProtocolThatWasNotRequested() throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.start(FakeOrigin.always(ACCEPTED.replace("websocket", "h2c")));
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            assertThat(open(client)).startsWith("HTTP/1.1 502 ");
        }
    }

    /**
     * Accepts a WebSocket, runs an action, and reports either all the data received or the error.
     */
    private static FakeOrigin listening(Conversation.Answer first, CompletableFuture<String> rest) {
        return FakeOrigin.start(
                FakeOrigin.each((request, with) -> {
                    with.send(ACCEPTED);
                    first.to(request, with);
                    try {
                        rest.complete(readToEnd(with.socket()));
                    } catch (SocketException e) {
                        rest.complete("reset");
                    }
                }));
    }

    @Test
    void theClientMaySendAfterTheOriginHasFinished() throws Exception {
        CompletableFuture<String> rest = new CompletableFuture<>();
        try (FakeOrigin origin = listening((_, with) -> with.socket().shutdownOutput(), rest);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            open(client);
            assertEquals("", readToEnd(client));
            send(client, "late");
            client.shutdownOutput();
            assertEquals("late", rest.get(20, TimeUnit.SECONDS));
        }
    }

    /**
     * The data exceeds the socket buffers, so the node has to wait for the half-closed side to read
     * it.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void halfClosedSideReceivesAllData(boolean isClient) throws Exception {
        String flood = "x".repeat(16 << 20);
        CompletableFuture<String> rest = new CompletableFuture<>();
        Conversation.Answer first =
                (_, with) -> {
                    if (isClient) {
                        readToEnd(with.socket());
                        with.send(flood);
                    }
                    with.socket().shutdownOutput();
                };
        try (FakeOrigin origin = listening(first, rest);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            open(client);
            if (!isClient) {
                assertEquals("", readToEnd(client));
                send(client, flood);
            }
            client.shutdownOutput();
            String received = isClient ? readToEnd(client) : rest.get(60, TimeUnit.SECONDS);
            assertEquals(flood.length(), received.length());
        }
    }

    @Test
    void aResetOfTheClientReachesTheOrigin() throws Exception {
        CompletableFuture<String> rest = new CompletableFuture<>();
        try (FakeOrigin origin = listening((_, _) -> {}, rest);
                EdgeRig rig = EdgeRig.start(folder, origin)) {
            try (Socket client = plain(rig)) {
                open(client);
                client.setSoLinger(true, 0);
            }
            assertEquals("reset", rest.get(20, TimeUnit.SECONDS));
        }
    }

    @Test
    void aResetOfTheOriginReachesTheClient() throws Exception {
        FakeOrigin.Script failing =
                with -> {
                    with.next();
                    with.send(ACCEPTED);
                    with.read(new byte[1]);
                    with.reset();
                };
        try (FakeOrigin origin = FakeOrigin.start(failing);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            open(client);
            send(client, "x");
            assertThrows(SocketException.class, () -> readToEnd(client));
        }
    }

    @Test
    void aTruncatedBodyDoesNotLookCompleteOverHttp10() throws Exception {
        String part = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n";
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.once(part));
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            client.setSoTimeout(20_000);
            send(client, "POST / HTTP/1.0\r\nHost: a\r\n\r\n");
            assertThrows(SocketException.class, () -> readToEnd(client));
        }
    }

    @Test
    @Tag("long")
    void theOriginSendsNoFasterThanTheClientReads() throws Exception {
        int total = 64 << 20;
        AtomicLong sent = new AtomicLong();
        FakeOrigin.Script flood =
                with -> {
                    with.next();
                    with.send(ACCEPTED);
                    for (byte[] part = new byte[64 << 10]; sent.get() < total; ) {
                        with.send(part);
                        sent.addAndGet(part.length);
                    }
                };
        try (FakeOrigin origin = FakeOrigin.start(flood);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = new Socket()) {
            client.setReceiveBufferSize(64 << 10);
            client.connect(plainAddress(rig));
            open(client);
            long[] before = {-1};
            AtomicBoolean isStuck = new AtomicBoolean();
            Await.until(
                    () -> {
                        long now = sent.get();
                        isStuck.set(now == before[0]);
                        before[0] = now;
                        java.util.concurrent.locks.LockSupport.parkNanos(300_000_000);
                        return isStuck.get();
                    },
                    () -> "sent " + sent);
            assertTrue(sent.get() < total / 2, "the node has buffered " + sent);
            assertEquals(total, client.getInputStream().readAllBytes().length);
        }
    }

    private static java.net.InetSocketAddress plainAddress(EdgeRig rig) {
        return new java.net.InetSocketAddress(InetAddress.getLoopbackAddress(), rig.port());
    }

    @Test
    @Tag("long")
    void aQuietWebSocketDoesNotDelayAShutdown() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(WebSocketIT::echo);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            open(client);
            assertEquals("hello ", read(client, 6));
            Await.until(() -> rig.edge().openRequests().isEmpty(), () -> "a request is open");
            assertTrue(rig.edge().drain(Duration.ofSeconds(20)));
            assertEquals(-1, client.getInputStream().read());
        }
    }
}
