package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.ResourceLeakDetector;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http2Frames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs attacks that push connections, streams and header sizes to their limits at the same time, on
 * all HTTP versions, from one address and from a thousand. The node survives, a client on another
 * address gets every response, and afterwards the memory budget is empty again.
 *
 * <p>The node has the heap of a machine with 1 GiB. With {@code -Dattack.scale=10} it has the
 * largest default heap, and there are ten times as many connections. {@code -Dattack.only=REGEX}
 * selects attacks.
 */
@Isolated
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs many loopback addresses")
final class MemoryAttackSlowIT {
    private static final int SCALE = Integer.getInteger("attack.scale", 1);
    private static final String ONLY = System.getProperty("attack.only", ".*");
    private static final String LARGE = "x".repeat(2 << 20);
    private static final String COOKIE = "a=" + "0".repeat(30_000);

    @TempDir Path folder;
    private volatile CompletableFuture<Void> attackEnd = new CompletableFuture<>();

    private final ResourceLeakDetector.Level leakDetection = ResourceLeakDetector.getLevel();

    /** Leak detection would take a stack trace for each byte of an attacker's header field. */
    @BeforeEach
    void disableLeakDetection() {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }

    @AfterEach
    void restoreLeakDetection() {
        ResourceLeakDetector.setLevel(leakDetection);
    }

    private interface Connection {
        void open(Attackers attackers) throws Exception;
    }

    private record Attack(String name, int connections, Connection connection) {}

    private static List<Attack> attacks(NeurodProcess node) {
        ByteBuf heads = text("GET / HTTP/1.1\r\nHost: a\r\nCookie: " + COOKIE);
        ByteBuf pipeline = text("GET /page/0 HTTP/1.1\r\nHost: a\r\n\r\n".repeat(10_000));
        ByteBuf webSocket =
                text(
                        "GET /deaf HTTP/1.1\r\n"
                                + "Host: a\r\n"
                                + "Connection: Upgrade\r\n"
                                + "Upgrade: websocket\r\n\r\n"
                                + LARGE);
        ByteBuf trailers =
                text(
                        "POST /deaf HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n"
                                + "a:\r\n".repeat(9_000));
        ByteBuf hpack = http2("GET", "/waiting", 7, 0);
        ByteBuf relayed = http2("GET", "/private", 0, 0);
        ByteBuf uploads = http2("POST", "/deaf", 0, 16 << 10);
        ByteBuf tinyFrames = http2("POST", "/deaf", 0, 1);
        ByteBuf body = text("x".repeat(200_000));
        String download = "GET /large HTTP/1.1\r\nHost: a\r\n\r\n";
        return List.of(
                new Attack("HTTP/3 fragments of one byte", 6, Attackers::sendFragments),
                new Attack("HTTP/3 pings without acknowledgments", 1, a -> sendPings(a, node)),
                new Attack(
                        "HTTP/3 heads",
                        30,
                        a -> a.sendOverHttp3("GET", "/large", Unpooled.EMPTY_BUFFER)),
                new Attack("HTTP/3 uploads", 40, a -> a.sendOverHttp3("POST", "/deaf", body)),
                new Attack("HTTP/1.1 incomplete heads", 1_500, a -> a.send(heads)),
                new Attack("HTTP/1.1 pipelining", 500, a -> a.send(pipeline)),
                new Attack("HTTP/1.1 trailers", 500, a -> a.send(trailers)),
                new Attack("HTTP/1.1 stalled TLS downloads", 1_000, a -> a.sendOverTls(download)),
                new Attack("HTTP/1.1 WebSockets", 300, a -> a.send(webSocket)),
                new Attack("HTTP/2 heads", 150, a -> a.send(hpack)),
                new Attack("HTTP/2 stalled private downloads", 40, a -> a.send(relayed)),
                new Attack("HTTP/2 uploads", 100, a -> a.send(uploads)),
                new Attack("HTTP/2 frames of one byte", 20, a -> a.send(tinyFrames)));
    }

    private static void sendPings(Attackers attackers, NeurodProcess node) throws Exception {
        long closedBefore = losers(node);
        attackers.sendPings(() -> losers(node) > closedBefore);
    }

    private static ByteBuf text(String text) {
        return Attackers.shared(text.getBytes(ISO_8859_1));
    }

    /**
     * Returns a connection with 100 requests that never end, and no window for their responses.
     *
     * @param cookies how often each request refers to a cookie of 4 KB in the HPACK table
     * @param frameBytes the size of the DATA frames that follow; 0 for none
     */
    private static ByteBuf http2(String method, String path, int cookies, int frameBytes) {
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        frame(bytes, Http2Frames.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
        frame(bytes, Http2Frames.SETTINGS, 1, 0, new byte[0]);
        byte[] indexedCookie = Http2Frames.block("cookie", "a=" + "0".repeat(3_990));
        indexedCookie[0] = 0x40;
        boolean endsStream = cookies == 0 && frameBytes == 0;
        for (int stream = 1; stream < 200; stream += 2) {
            var block = new ByteArrayOutputStream();
            block.writeBytes(
                    Http2Frames.block(
                            ":method",
                            method,
                            ":scheme",
                            "http",
                            ":authority",
                            "a",
                            ":path",
                            path));
            block.writeBytes(stream == 1 ? indexedCookie : new byte[0]);
            for (int i = 0; i < cookies; i++) {
                block.write(0xbe);
            }
            frame(bytes, Http2Frames.HEADERS, endsStream ? 5 : 4, stream, block.toByteArray());
        }
        for (int i = 0;
                frameBytes > 0 && bytes.size() < (frameBytes == 1 ? 1 << 19 : 3 << 20);
                i++) {
            frame(bytes, Http2Frames.DATA, 0, 1 + 2 * (i % 100), new byte[frameBytes]);
        }
        return Attackers.shared(bytes.toByteArray());
    }

    private static void frame(
            ByteArrayOutputStream to, int type, int flags, int stream, byte[] payload) {
        ByteBuffer frame =
                ByteBuffer.allocate(9 + payload.length).putInt(payload.length << 8 | type);
        to.writeBytes(frame.put((byte) flags).putInt(stream).put(payload).array());
    }

    /** Serves pages, a large file and a large private page, and reads nothing after /deaf. */
    private void serve(Conversation with) throws IOException {
        for (var request = with.nextHead(); request != null; request = with.nextHead()) {
            String target = request.target();
            if (request.field("Upgrade") != null) {
                with.send(
                        "HTTP/1.1 101 Switching Protocols\r\n"
                                + "Connection: Upgrade\r\n"
                                + "Upgrade: websocket\r\n\r\n"
                                + LARGE);
            }
            if (target.equals("/deaf")) {
                attackEnd.join();
                return;
            }
            String control = target.startsWith("/private") ? "private" : "max-age=600";
            String body = bodyOf(target);
            with.send(
                    "HTTP/1.1 200 OK\r\nCache-Control: "
                            + control
                            + "\r\nContent-Length: "
                            + body.length()
                            + "\r\n\r\n");
            for (int at = 0; at < body.length(); at += 16 << 10) {
                with.send(body.substring(at, Math.min(body.length(), at + (16 << 10))));
            }
        }
    }

    private static String bodyOf(String target) {
        return target.equals("/large") || target.equals("/private") ? LARGE : target.repeat(200);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    void nodeSurvivesAndServesOtherClients(int addresses) throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(this::serve);
                NeurodProcess node =
                        NeurodProcess.start(
                                folder.resolve("data"),
                                "--origins",
                                NeurodProcess.origins(folder, origin.address()).toString(),
                                SCALE == 1 ? "-Xmx256m" : "-Xmx2g",
                                NeurodProcess.ALL_COMPILERS,
                                "-Dio.netty.leakDetection.level=disabled")) {
            for (Attack attack : attacks(node)) {
                if (attack.name().matches(ONLY)) {
                    run(attack, node, addresses);
                }
            }

            // The visitor's own connections remain.
            node.await(() -> isIdle(node), "an empty budget");
            node.stop();
            assertEquals(
                    List.of(),
                    node.complaints().stream().filter(line -> !line.contains(" WARN ")).toList(),
                    () -> String.join("\n", node.complaints()));
        }
    }

    private void run(Attack attack, NeurodProcess node, int addresses) throws Exception {
        long startNanos = System.nanoTime();
        long closedBefore = losers(node);
        var isOver = new AtomicBoolean();
        var visitor = new FutureTask<>(() -> visit(node, isOver));
        Thread.ofPlatform().start(visitor);
        long heldBytes;
        long anonymousKib;
        try (var attackers = new Attackers(node.address(), addresses)) {
            for (int i = 0; i < attack.connections() * SCALE && !visitor.isDone(); i++) {
                attack.connection().open(attackers);
            }
            attackers.startHttp3Requests();
            if (attack.name().matches(".*heads|.*TLS.*|HTTP/3.*")) {
                node.await(() -> losers(node) > closedBefore, "a full budget: " + attack.name());
            }
            isOver.set(true);
            assertEquals(List.of(), visitor.get(), attack.name() + "\n" + node.log());
            heldBytes = node.metric("client_memory_bytes");
            anonymousKib =
                    number(
                            "RssAnon:\\s*(\\d+)",
                            Files.readString(Path.of("/proc/" + node.pid() + "/status")));
        } finally {
            isOver.set(true);
            attackEnd.complete(null);
            attackEnd = new CompletableFuture<>();
        }

        System.out.printf(
                "%s from %d: %d connections, %d MiB charged, %d MiB anonymous, %d closed, %d s%n",
                attack.name(),
                addresses,
                attack.connections() * SCALE,
                heldBytes >> 20,
                anonymousKib >> 10,
                losers(node) - closedBefore,
                (System.nanoTime() - startNanos) / 1_000_000_000);
    }

    /** Requests hits, misses and private pages during and after the attack. Returns the errors. */
    private static List<String> visit(NeurodProcess node, AtomicBoolean isOver) throws Exception {
        List<String> errors = new ArrayList<>();
        for (int round = 0, left = 10; left > 0 && errors.isEmpty(); round++) {
            left -= isOver.get() ? 1 : 0;
            for (String path :
                    List.of(
                            "/page/0",
                            "/page/" + System.nanoTime(),
                            "/private/" + round,
                            "/large")) {
                try {
                    HttpResponse<byte[]> got = node.get(path);
                    if (!new String(got.body(), ISO_8859_1).equals(bodyOf(path))) {
                        errors.add(path + ": " + got.statusCode() + " " + got.headers().map());
                    }
                } catch (IOException e) {
                    errors.add(path + ": " + e);
                }
            }
        }
        return errors;
    }

    private static boolean isIdle(NeurodProcess node) {
        try {
            return node.metric("client_memory_bytes") < 256 << 10;
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(node.log(), e);
        }
    }

    /** Returns the number of connections and streams that were closed for lack of resources. */
    private static long losers(NeurodProcess node) {
        try {
            String metrics = new String(node.get("/metrics").body(), ISO_8859_1);
            return number("reason=\"memory\"} (\\d+)", metrics)
                    + number("reason=\"connection_limit\"} (\\d+)", metrics);
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(node.log(), e);
        }
    }

    private static long number(String regex, String text) {
        Matcher matcher = Pattern.compile(regex).matcher(text);
        assertTrue(matcher.find(), text);
        return Long.parseLong(matcher.group(1));
    }
}
