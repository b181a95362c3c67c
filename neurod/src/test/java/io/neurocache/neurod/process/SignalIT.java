package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.neurod.NotifySocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests SIGTERM and SIGHUP. */
@Tag("long")
class SignalIT {
    private static final int SLOW = 6;
    private static final byte[] BODY = Bytes.of(7, 2 << 20);

    @TempDir Path folder;
    private final CountDownLatch signalled = new CountDownLatch(1);
    private final AtomicInteger halfSent = new AtomicInteger();
    private final AtomicInteger answered = new AtomicInteger();
    private final Queue<IOException> failures = new ConcurrentLinkedQueue<>();

    /** Makes several attempts, because the signal may arrive too late. */
    @Test
    void sigtermDuringStartupStopsTheNodeImmediately() throws Exception {
        boolean wasReady = true;
        for (int i = 0; i < 5 && wasReady; i++) {
            try (NeurodProcess node =
                    NeurodProcess.launch(
                            "--edge-listen",
                            "127.0.0.1:0",
                            "--raft-listen",
                            "127.0.0.1:0",
                            "--data-dir",
                            folder.resolve("data").toString())) {
                node.await(() -> node.log().contains("starting neurod "), "the node is starting");
                node.stop();
                wasReady = node.isReady();
            }
        }
        assertFalse(wasReady, "the node was ready before the signal");
    }

    @Test
    void sigtermCompletesResponsesInProgress() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.each(this::respond));
                NeurodProcess node = start(origin, List.of());
                ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            node.upload("/cache/hit", BODY, 201);
            List<Future<HttpResponse<byte[]>>> slow = new ArrayList<>();
            for (int i = 0; i < SLOW; i++) {
                String path = "/slow-" + i;
                slow.add(clients.submit(() -> node.get(path)));
            }
            node.await(() -> halfSent.get() == SLOW, "the slow responses are in progress");
            List<Future<Boolean>> quick = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                quick.add(clients.submit(() -> load(node)));
            }
            try (RawConnection reader = new RawConnection(node.address(), 16 << 10)) {
                reader.send("GET /cache/hit HTTP/1.1", "Host: localhost", "");
                reader.readHead();
                node.await(() -> answered.get() > 50, "there is load");
                node.signal("TERM");
                awaitDraining(node);
                int before = answered.get();
                node.await(() -> answered.get() > before + 50, "clients are still served");
                signalled.countDown();
                assertArrayEquals(BODY, reader.read(BODY.length), "a slow reader");
            }
            for (Future<HttpResponse<byte[]>> one : slow) {
                assertArrayEquals(BODY, one.get().body(), "a slow origin");
            }
            for (Future<Boolean> one : quick) {
                assertTrue(one.get());
            }
            assertEquals(0, node.exitCode());
            assertThat(node.log()).endsWith("Daemon stopped");
            System.out.printf(
                    "SIGTERM with %d slow responses and %d quick ones: %s%n",
                    SLOW, answered.get(), failures);
            assertTrue(failures.stream().allMatch(SignalIT::isRefusal), failures.toString());
            assertEquals(List.of(), node.complaints());
        }
    }

    @Test
    void aLoneNodeEndsEventStreamsAndClosesItsPortsLast() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.each(this::respond));
                NeurodProcess node = start(origin, List.of());
                RawConnection download = open(node, "/slow");
                RawConnection events = open(node, "/events")) {
            node.signal("TERM");
            assertThat(events.readToEnd()).as("a normal end").isEqualTo("0\r\n\r\n");
            try (RawConnection reconnected = open(node, "/events")) {
                node.upload("/cache/hit", BODY, 201);
                assertArrayEquals(BODY, node.get("/cache/hit").body());
                assertEquals(200, node.post("/purge", "{\"tags\":[\"a\"]}").statusCode());
                signalled.countDown();
                assertArrayEquals(BODY, download.read(BODY.length));
                assertThat(reconnected.readToEnd()).isEqualTo("0\r\n\r\n");
            }
            assertEquals(0, node.exitCode());
            assertEquals(List.of(), node.complaints());
        }
    }

    @Test
    void aNodeWithPeersClosesItsPortsFirst() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.each(this::respond));
                NeurodCluster cluster =
                        NeurodCluster.start(
                                folder,
                                2,
                                "--origins",
                                NeurodProcess.origins(folder, origin.address()).toString());
                RawConnection download = open(cluster.node(0), "/slow")) {
            NeurodProcess node = cluster.node(0);
            node.signal("TERM");
            node.await(() -> isClosed(node), "clients are refused");
            signalled.countDown();
            assertArrayEquals(BODY, download.read(BODY.length));
            assertEquals(0, node.exitCode());
        }
    }

    /** Sends a request, and returns its connection once the response's headers have arrived. */
    private static RawConnection open(NeurodProcess node, String path) throws IOException {
        RawConnection connection = new RawConnection(node.address(), 16 << 10);
        connection.send("GET " + path + " HTTP/1.1", "Host: localhost", "Connection: close", "");
        assertThat(connection.readHead()).startsWith("HTTP/1.1 200");
        return connection;
    }

    private static boolean isClosed(NeurodProcess node) {
        try (var _ = new RawConnection(node.address(), 16 << 10)) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    @Test
    void sigtermFailsTheHealthCheckWhileTheNodeStillServes() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.each(this::respond));
                NeurodProcess node = start(origin, List.of(), "--drain-delay", "10m")) {
            node.upload("/cache/hit", BODY, 201);
            node.signal("TERM");
            awaitDraining(node);
            assertArrayEquals(BODY, node.get("/cache/hit").body());
        }
    }

    private NeurodProcess start(FakeOrigin origin, List<String> prefix, String... options)
            throws IOException {
        List<String> all = new ArrayList<>(List.of("--slab-size", "64m", "--origins"));
        all.add(NeurodProcess.origins(folder, origin.address()).toString());
        all.addAll(Arrays.asList(options));
        all.addAll(List.of("--edge-listen", "127.0.0.1:0", "--raft-listen", "127.0.0.1:0"));
        all.addAll(List.of("--data-dir", folder.resolve("data").toString()));
        NeurodProcess node = NeurodProcess.launchWith(prefix, all.toArray(String[]::new));
        node.awaitReady();
        return node;
    }

    private void respond(Conversation.Request request, Conversation with)
            throws IOException, InterruptedException {
        if (request.target().equals("/events")) {
            with.send("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n");
            with.awaitEnd();
            return;
        }
        with.send(
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: "
                        + BODY.length
                        + "\r\n\r\n");
        with.send(Arrays.copyOf(BODY, BODY.length / 2));
        halfSent.incrementAndGet();
        signalled.await();
        with.send(Arrays.copyOfRange(BODY, BODY.length / 2, BODY.length));
    }

    /** Requests a cached object until the node stops accepting connections. */
    private boolean load(NeurodProcess node) throws InterruptedException {
        for (int i = 0; i < 1_000_000; i++) {
            try {
                HttpResponse<byte[]> response = node.get("/cache/hit");
                assertArrayEquals(BODY, response.body());
                answered.incrementAndGet();
            } catch (IOException gone) {
                failures.add(gone);
                return true;
            }
        }
        return false;
    }

    private static void awaitDraining(NeurodProcess node) {
        node.await(
                () -> {
                    try {
                        return node.get("/health").statusCode() == 503;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        return false;
                    }
                },
                "/health reports the shutdown");
    }

    /** Whether the connection was refused, or closed before any byte of the response. */
    private static boolean isRefusal(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        return failure instanceof ConnectException
                || message.contains("received no bytes")
                || message.contains("reset");
    }

    @Test
    void sighupAppliesAValidFileAndRejectsAnInvalidOne() throws Exception {
        String socket = folder.resolve("notify").toString();
        String head = "Cache-Control: max-age=600\r\nContent-Length: 3\r\n\r\n";
        try (FakeOrigin one =
                        FakeOrigin.start(FakeOrigin.always("HTTP/1.1 200 OK\r\n" + head + "one"));
                FakeOrigin two =
                        FakeOrigin.start(FakeOrigin.always("HTTP/1.1 200 OK\r\n" + head + "two"));
                NotifySocket systemd = new NotifySocket(socket);
                NeurodProcess node = start(one, List.of("env", "NOTIFY_SOCKET=" + socket))) {
            assertEquals("one", text(node, "/a"));
            Path file = NeurodProcess.origins(folder, two.address());
            node.signal("HUP");
            node.await(
                    () -> count(node, "active configuration: 1 route from") >= 1,
                    "the file is active");
            assertEquals("two", text(node, "/b"));
            assertEquals("two", text(node, "/a"), "the new origin is asked");

            Files.writeString(file, "origins:\n  - { pattern: \"**\", origin: \"gopher://x\" }\n");
            node.signal("HUP");
            node.await(
                    () -> count(node, "keeping the old configuration") >= 1,
                    "the file is rejected");
            assertTrue(count(node, file + ":2:30") >= 1, node.log());
            node.complaints().forEach(System.out::println);
            assertEquals("two", text(node, "/c"));

            long reloads = count(node, "active configuration: 1 route from");
            NeurodProcess.origins(folder, one.address());
            node.signal("HUP");
            node.await(
                    () -> count(node, "active configuration: 1 route from") > reloads,
                    "a valid file again");
            assertEquals("one", text(node, "/d"));

            Files.writeString(file, "origins:\n  - { pattern: \"**\", origin: \"gopher://x\" }\n");
            HttpResponse<byte[]> rejected = node.send("POST", "/admin/reload", new byte[0]);
            assertEquals(400, rejected.statusCode());
            String error = new String(rejected.body(), StandardCharsets.UTF_8);
            assertThat(error).startsWith(file + ":2:30: ");
            NeurodProcess.origins(folder, two.address());
            assertEquals(200, node.send("POST", "/admin/reload", new byte[0]).statusCode());
            assertEquals("two", text(node, "/e"));
            node.stop();
            List<String> states = systemd.messages();
            assertEquals("READY=1\nSTATUS=serving", states.getFirst());
            assertThat(states.get(1))
                    .as(states::toString)
                    .startsWith("RELOADING=1\nMONOTONIC_USEC=");
            assertEquals(states.getFirst(), states.get(2));
        }
    }

    private static String text(NeurodProcess node, String path) throws Exception {
        return new String(node.get(path).body(), StandardCharsets.US_ASCII);
    }

    private static long count(NeurodProcess node, String text) {
        return node.log().lines().filter(line -> line.contains(text)).count();
    }
}
