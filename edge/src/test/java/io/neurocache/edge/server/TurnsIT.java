package io.neurocache.edge.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.TestOptions;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * One address gives an event loop a lot of work, and then a bystander sends a request. The tests
 * count how much of that work runs before the bystander is served, so they do not depend on the
 * speed of the machine.
 */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
final class TurnsIT {
    private static final int PIECES = 90;
    private static final String REQUEST = "GET /costly HTTP/1.1\r\nHost: a\r\n\r\n";

    private final IoThreads threads = IoThreads.start(IoThreads.Transport.BEST, 1);
    private final AtomicInteger finished = new AtomicInteger();
    private final CompletableFuture<Integer> beforeBystander = new CompletableFuture<>();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private HttpServer server;
    private Socket bystander;

    @BeforeEach
    void start() throws IOException {
        ServerCertificate own = TestIdentity.shared().certificate();
        var sites = new HostMap<>(Map.of("example.com", own));
        TestOptions options =
                TestOptions.on(new HostPort("127.0.0.1", 0))
                        .withCertificates(
                                new ServerCertificates(own, sites, new HostMap<>(Map.of())))
                        .withChallenges(_ -> {
                            work();
                            return "token.key";
                        });
        server = HttpServer.start(options.build(), threads, this::handle);
        bystander = connect("127.0.0.2");
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        server.close();
        TestServer.await("an empty memory budget", () -> server.memory().usedBytes() == 0);
        threads.close();
    }

    private void handle(Exchange exchange) {
        switch (exchange.request().target()) {
            case "/passed" -> {
                exchange.respond(new ResponseHead(200, Fields.EMPTY), Unpooled.EMPTY_BUFFER, true);
                var body = new PassedBody(exchange);
                exchange.setListener(body);
                body.writable();
                return;
            }
            case "/costly" -> work();
            case "/overdue" -> {
                work();
                sweepAfterHeaderTimeout(((BaseExchange) exchange).client.server(), exchange);
            }
            default -> beforeBystander.complete(finished.get());
        }
        exchange.send(200, Fields.builder(), new byte[0]);
    }

    /**
     * Checks the deadlines when half of the requests are done, and the others wait in the queue.
     */
    private void sweepAfterHeaderTimeout(ServerContext context, Exchange exchange) {
        if (finished.get() == PIECES / 2) {
            context.sweeper(exchange.eventLoop())
                    .sweep(System.nanoTime() + context.timeouts.header().toNanos());
        }
    }

    /** Uses up every time slice, like a relayed response whose origin always has more data. */
    private final class PassedBody implements Exchange.Listener {
        private final Exchange exchange;

        PassedBody(Exchange exchange) {
            this.exchange = exchange;
        }

        @Override
        public void writable() {
            boolean hasTimeLeft = true;
            while (hasTimeLeft && finished.get() < PIECES) {
                hasTimeLeft = exchange.spendTurn(TurnsIT.this::work);
            }
        }

        @Override
        public void closed(boolean complete) {}
    }

    private void work() {
        long start = System.nanoTime();
        while (System.nanoTime() - start < 2 * Turns.QUANTUM_NANOS) {
            Thread.onSpinWait();
        }
        finished.incrementAndGet();
    }

    private Socket connect(String source) throws IOException {
        var address = server.address();
        var socket =
                new Socket(
                        address.getAddress(), address.getPort(), InetAddress.ofLiteral(source), 0);
        socket.setTcpNoDelay(true);
        clients.add(socket);
        return socket;
    }

    private static Socket send(Socket socket, byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return socket;
    }

    /**
     * Blocks the event loop until the attacker's requests and then the bystander's request have
     * arrived.
     */
    private void assertBystanderGoesEarly(Callable<?> attack) throws Exception {
        TestServer.await(
                "all connections", () -> server.counters().connectionsOpen.sum() == clients.size());
        var isHeld = new CompletableFuture<Boolean>();
        var isSent = new CompletableFuture<Boolean>();
        threads.group()
                .execute(() -> {
                    isHeld.complete(true);
                    isSent.join();
                });
        isHeld.join();
        try {
            attack.call();
            send(bystander, "GET / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(US_ASCII));
        } finally {
            isSent.complete(true);
        }

        int before = beforeBystander.get(TestTimeouts.SECONDS, TimeUnit.SECONDS);
        assertTrue(before <= PIECES / 6, before + " pieces of work went first");
        TestServer.await("the rest of the work", () -> finished.get() == PIECES);
    }

    private void assertBystanderGoesBeforeConnections(byte[] message) throws Exception {
        List<Socket> sockets = new ArrayList<>();
        while (sockets.size() < PIECES) {
            sockets.add(connect("127.0.0.1"));
        }
        assertBystanderGoesEarly(() -> {
            for (Socket socket : sockets) {
                send(socket, message);
            }
            return sockets;
        });
    }

    @Test
    void pipelinedRequestsTakeTurnsAndAreAllAnswered() throws Exception {
        Socket socket = connect("127.0.0.1");
        String last = REQUEST.replace("Host", "Connection: close\r\nHost");

        assertBystanderGoesEarly(
                () -> send(socket, (REQUEST.repeat(PIECES - 1) + last).getBytes(US_ASCII)));

        String responses = new String(socket.getInputStream().readAllBytes(), US_ASCII);
        assertEquals(
                PIECES, responses.lines().filter(line -> line.startsWith("HTTP/1.1 200")).count());
    }

    @Test
    void theConnectionsOfAnAddressShareOneTurn() throws Exception {
        assertBystanderGoesBeforeConnections(REQUEST.getBytes(US_ASCII));
    }

    @Test
    void aRequestThatWaitsForItsTurnDoesNotTimeOut() throws Exception {
        assertBystanderGoesBeforeConnections(
                REQUEST.replace("costly", "overdue").getBytes(US_ASCII));
    }

    @Test
    void handshakesTakeTurns() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName("example.com")));
        parameters.setApplicationProtocols(new String[] {ServerNameHandler.ACME_TLS});
        engine.setSSLParameters(parameters);
        ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), hello);

        assertBystanderGoesBeforeConnections(Arrays.copyOf(hello.array(), hello.position()));
    }

    @Test
    void http2StreamsTakeTurns() throws Exception {
        Http2Frames client = Http2Frames.connect(server.address());
        clients.add(client);

        assertBystanderGoesEarly(() -> {
            for (int stream = 1; stream < 2 * PIECES; stream += 2) {
                client.headers(
                        stream,
                        true,
                        ":method",
                        "GET",
                        ":scheme",
                        "http",
                        ":authority",
                        "a",
                        ":path",
                        "/costly");
            }
            return client;
        });
    }

    @Test
    void http3StreamsTakeTurns() throws Exception {
        URI uri = URI.create("https://127.0.0.1:" + server.address().getPort());
        Http3RawClient client = Http3RawClient.connect(uri, "X25519");
        clients.add(client);

        assertBystanderGoesEarly(() -> client.getAtOnce("/costly", PIECES));
    }

    @Test
    void passThroughWorkIsScheduledFairly() throws Exception {
        Socket socket = connect("127.0.0.1");

        assertBystanderGoesEarly(
                () -> send(socket, REQUEST.replace("costly", "passed").getBytes(US_ASCII)));
    }
}
