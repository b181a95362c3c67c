package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.neurocache.neurod.process.WireReader.Event;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every event appears on {@code /wire} exactly once. */
class WireSlowIT {
    private static final byte[] BODY = Bytes.of(3, 2_000);
    private static final int DROPS = 20;
    private static final Pattern LINE =
            Pattern.compile(
                    "\\{\"seq\":(\\d+),\"type\":\"([a-z-]+)\",\"t\":\\d+,\"node\":(\\d+).*\\}");
    private static final Pattern ID = Pattern.compile("\"id\":(\\d+)");

    /** Memory limit of a client that does not read. */
    private static final long MAX_ANON_BYTES = 3 << 20;

    private static final int SILENT_READERS = 20;

    @TempDir Path folder;

    @Test
    void resumesWithoutGapsAfterDroppedConnections() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, 3)) {
            NeurodProcess node = cluster.node(0);
            AtomicBoolean isOver = new AtomicBoolean();
            Thread load = Thread.ofVirtual().start(() -> load(cluster, isOver));
            List<Event> read = new ArrayList<>();
            try (WireReader reader = new WireReader(node, "")) {
                assertEquals("snapshot", reader.next().type());
                for (int drop = 0; drop < DROPS; drop++) {
                    for (int i = 0; i < 10 + drop; i++) {
                        read.add(reader.next());
                    }
                    reader.dropAndResume();
                }
            } finally {
                isOver.set(true);
                load.join();
            }
            for (int i = 1; i < read.size(); i++) {
                long before = read.get(i - 1).id();
                assertEquals(before + 1, read.get(i).id(), "after event " + before);
            }
            assertThat(read).anyMatch(event -> event.data().contains("\"node\":2"));
            assertThat(read).anyMatch(event -> event.data().contains("\"node\":3"));
        }
    }

    private static void load(NeurodCluster cluster, AtomicBoolean isOver) {
        try {
            for (int i = 0; !isOver.get(); i++) {
                cluster.node(i % 3).put("/cache/k" + i % 50, BODY);
                cluster.node((i + 1) % 3).get("/cache/k" + i % 50);
            }
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void reportsANewLeader() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, 3)) {
            int leader = cluster.awaitLeader();
            NeurodProcess other = cluster.node((leader + 1) % 3);
            try (WireReader reader = new WireReader(other, "?types=leader,node-down")) {
                reader.next();

                cluster.node(leader).kill();
                // The election may end before or after the old leader is reported as down.
                Predicate<Event> isDown =
                        event ->
                                event.type().equals("node-down")
                                        && event.data().contains("\"id\":" + (leader + 1));
                if (reader.until(event -> isOther(event, leader + 1)).stream().noneMatch(isDown)) {
                    reader.until(isDown);
                }
            }
            List<String> leaders = history(other, "?types=leader");
            assertTrue(
                    leaders.stream()
                            .anyMatch(line -> line.contains("\"id\":" + (leader + 1) + ",")),
                    () -> "the previous leader is missing: " + leaders);
            assertTrue(
                    leaders.stream()
                            .filter(line -> line.contains("\"type\":\"leader\""))
                            .allMatch(line ->
                                    line.matches(".*\"election_ms\":([5-9]\\d\\d|\\d{4,})\\D.*")),
                    () -> "an election timeout is missing: " + leaders);
        }
    }

    private static boolean isOther(Event event, int old) {
        Matcher id = ID.matcher(event.data());
        return event.type().equals("leader")
                && id.find()
                && !id.group(1).equals("0")
                && !id.group(1).equals(Integer.toString(old));
    }

    @Test
    void reportsACrashAndCatchesUpAfterRestart() throws Exception {
        List<String> posts = new CopyOnWriteArrayList<>();
        HttpServer webhook =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext(
                "/hook",
                exchange -> {
                    posts.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        webhook.start();
        Path origins =
                Files.writeString(
                        folder.resolve("notify.yaml"),
                        "origins: [{ pattern: 'none/**', origin: 'http://127.0.0.1:1',"
                                + " restart-timeout: 0s }]\n"
                                + "notify: http://127.0.0.1:"
                                + webhook.getAddress().getPort()
                                + "/hook");
        try (NeurodCluster cluster =
                NeurodCluster.start(folder, 3, "--origins", origins.toString())) {
            awaitAll(cluster, 0, 3);
            cluster.node(0).kill();
            cluster.node(1).post("/admin/annotations", "{\"text\":\"while-away\"}");
            cluster.await(
                    () ->
                            posts.stream()
                                    .anyMatch(post -> post.startsWith("{\"text\":\"n1 is down")),
                    posts::toString);
            cluster.restart(0).awaitReady();
            awaitText(cluster.node(0), "/admin/events?kinds=deploy", "while-away");
            awaitText(
                    cluster.node(0),
                    "/admin/events?kinds=incident",
                    "\"node-down:n1\"[^}]*\"nodes\":\\[2,3]");
            List<String> after = history(cluster.node(0), "");
            checkNumbers(after);
            checkOnce(after);
            checkTrafficArrivesOnlyWhileWatched(cluster.node(0), cluster.node(1));
        } finally {
            webhook.stop(0);
        }
    }

    private static void checkTrafficArrivesOnlyWhileWatched(NeurodProcess node, NeurodProcess other)
            throws Exception {
        other.put("/cache/unwatched", BODY);
        awaitLine(other, "\"type\":\"fill\".*unwatched");
        other.post("/admin/annotations", "{\"text\":\"after-the-fill\"}");
        awaitLine(node, "after-the-fill");
        String traffic = "?node=2&types=fill,slab";
        assertEquals(
                List.of(),
                history(node, traffic).stream().filter(line -> line.contains("\"src\":")).toList());

        try (WireReader reader = new WireReader(node, traffic)) {
            reader.until(
                    event -> event.type().equals("slab") && event.data().contains("\"base\":0,"));
            other.put("/cache/watched", BODY);
            reader.until(event -> event.data().contains("\"key\":\"watched\""));
        }
    }

    /** Waits until a node has received events from this many nodes. */
    private static void awaitAll(NeurodCluster cluster, int node, int nodes) throws Exception {
        // A node receives another node's events only after it has first polled that node, and an
        // idle node commits nothing.
        for (int id = 1; id <= nodes; id++) {
            awaitLine(cluster.node(node), "\"t\":\\d+,\"node\":" + id + ",");
        }
        cluster.node(node).put("/cache/committed", BODY);
        for (int id = 1; id <= nodes; id++) {
            awaitLine(cluster.node(node), "\"type\":\"commit\".*\"node\":" + id + ",");
        }
    }

    private static void awaitLine(NeurodProcess node, String part) {
        awaitText(node, "/wire/history", part);
    }

    private static void awaitText(NeurodProcess node, String path, String part) {
        Pattern pattern = Pattern.compile(part);
        node.await(
                () -> {
                    try {
                        return pattern.matcher(new String(node.get(path).body(), UTF_8)).find();
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                },
                "an event with " + part);
    }

    private static List<String> history(NeurodProcess node, String query) throws Exception {
        String body = new String(node.get("/wire/history" + query).body(), UTF_8);
        return body.lines().toList();
    }

    private static void checkNumbers(List<String> lines) {
        long expected = -1;
        for (String line : lines) {
            Matcher matcher = LINE.matcher(line);
            assertTrue(matcher.matches(), line);
            long id = Long.parseLong(matcher.group(1));
            assertTrue(expected < 0 || id == expected, () -> "out of order: " + line);
            expected = id + 1;
        }
    }

    /** Checks that the events of other nodes are unique and in order. */
    private static void checkOnce(List<String> lines) {
        for (int node = 2; node <= 3; node++) {
            Pattern source = Pattern.compile("\"node\":" + node + ",\"src\":(\\d+)");
            long last = 0;
            for (String line : lines) {
                Matcher matcher = source.matcher(line);
                if (matcher.find()) {
                    long id = Long.parseLong(matcher.group(1));
                    assertTrue(id > last, () -> "again: " + line);
                    last = id;
                }
            }
        }
    }

    @Test
    void stalledReadersUseLittleMemoryAndDoNotDelayOthers() throws Exception {
        try (NeurodProcess node = NeurodProcess.start(folder.resolve("data"))) {
            for (int i = 0; i < 400; i++) {
                node.put("/cache/k" + i, BODY);
                node.get("/cache/k" + i);
            }
            long before = node.metric("memory_anonymous_bytes");
            List<Socket> silent = new ArrayList<>();
            try (WireReader reader = new WireReader(node, "")) {
                for (int i = 0; i < SILENT_READERS; i++) {
                    Socket socket = new Socket();
                    silent.add(socket);
                    socket.setReceiveBufferSize(4_096);
                    socket.connect(node.address());
                    socket.getOutputStream()
                            .write(
                                    "GET /wire?after=1 HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n\r\n"
                                            .formatted(node.token())
                                            .getBytes(UTF_8));
                }
                for (int i = 0; i < 2_000; i++) {
                    node.get("/cache/k" + i % 400);
                }
                reader.until(event -> event.type().equals("hit"));
                long grown = node.metric("memory_anonymous_bytes") - before;
                System.out.println(
                        SILENT_READERS + " silent readers: RssAnon " + grown / 1024 + " KB");
                assertTrue(grown < SILENT_READERS * MAX_ANON_BYTES, "grown by " + grown);
            } finally {
                for (Socket socket : silent) {
                    socket.close();
                }
            }
            // Open streams do not delay the shutdown.
            try (WireReader reader = new WireReader(node, "")) {
                reader.next();

                node.stop();
                assertThat(node.log()).doesNotContain("aborting requests");
            }
        }
    }
}
