package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** WebSockets of a site behind the edge. */
class WebSocketIT {
    private static final String ACCEPTED =
            "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                    + "Sec-WebSocket-Accept: proof\r\n\r\n";

    @TempDir Path folder;

    /** Accepts a WebSocket and sends back what arrives, until the client ends its direction. */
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
            assertTrue(head.startsWith("HTTP/1.1 101 "), head);
            assertTrue(head.contains("\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"), head);
            assertTrue(head.contains("\r\nSec-WebSocket-Accept: proof\r\n"), head);
            assertEquals("hello ", read(client, 6));
            send(client, "one");
            assertEquals("one", read(client, 3));
            send(client, "two");
            client.shutdownOutput();
            assertEquals("two goodbye", readToEnd(client));
            Conversation.Request request = origin.requests().getFirst();
            assertEquals("Upgrade", request.field("Connection"));
            assertEquals("websocket", request.field("Upgrade"));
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
            Await.until(() -> origin.openConnections() == 0, () -> "still open at the origin");
        }
    }

    private static void echoOverTls(EdgeRig rig) throws Exception {
        try (Socket client =
                ProtocolsIT.trustAll()
                        .getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), rig.port())) {
            assertTrue(open(client).startsWith("HTTP/1.1 101 "));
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
    void anOriginMayRefuse() throws Exception {
        String refusal = "HTTP/1.1 426 Upgrade Required\r\nContent-Length: 2\r\n\r\nno";
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(refusal));
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            for (int i = 0; i < 2; i++) {
                assertTrue(open(client).startsWith("HTTP/1.1 426 "));
                assertEquals("no", read(client, 2));
            }
        }
    }

    /** A request for h2c would let a client send requests that no route has seen. */
    @Test
    void otherUpgradesAreNotForwarded() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("page"));
                EdgeRig rig = EdgeRig.start(folder, origin)) {
            String response =
                    rig.ask("GET", "shop.example", "/", "Connection: Upgrade", "Upgrade: h2c");
            assertTrue(response.startsWith("HTTP/1.1 200 "), response);
            assertNull(origin.requests().getFirst().field("Upgrade"));
        }
    }

    @Test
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
            assertTrue(sent.get() < total / 2, "the edge has buffered " + sent);
            assertEquals(total, client.getInputStream().readAllBytes().length);
        }
    }

    private static java.net.InetSocketAddress plainAddress(EdgeRig rig) {
        return new java.net.InetSocketAddress(InetAddress.getLoopbackAddress(), rig.port());
    }

    @Test
    void aQuietWebSocketDoesNotDelayAShutdown() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(WebSocketIT::echo);
                EdgeRig rig = EdgeRig.start(folder, origin);
                Socket client = plain(rig)) {
            open(client);
            assertEquals("hello ", read(client, 6));
            assertTrue(rig.edge().drain(Duration.ofSeconds(20)));
            assertEquals(-1, client.getInputStream().read());
        }
    }
}
