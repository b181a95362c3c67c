package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.neurocache.edge.client.PeerTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clients of three nodes request the same uncached objects in different orders, each order on all
 * nodes at once. The origin must get one request per object.
 *
 * <p>{@code -Dfetch.clients=300 -Dfetch.objects=1000} increases the load, {@code
 * -Dfetch.origin-ms=20} the latency of the origin.
 */
class OneFetchSlowIT {
    private static final int NODES = 3;

    /** A thousand objects fit into the slab, because evicted ones would be fetched again. */
    private static final int BODY_BYTES = 8 * 1024;

    private static final Pattern SOURCE = Pattern.compile("detail=(peer|fill)-[0-9]+");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final int clients = Integer.getInteger("fetch.clients", 9);
    private final int objects = Integer.getInteger("fetch.objects", 150);
    private final long originNanos =
            TimeUnit.MILLISECONDS.toNanos(Long.getLong("fetch.origin-ms", 20));
    private final Map<String, Integer> fetches = new ConcurrentHashMap<>();

    /** The times to first byte in nanoseconds, grouped by the source of the response. */
    private final Map<String, Queue<Long>> waits = new ConcurrentHashMap<>();

    @TempDir Path folder = Path.of("");

    @ParameterizedTest
    @EnumSource
    void theOriginGetsOneRequestPerObject(PeerTransport transport) throws Exception {
        HttpServer origin = HttpServer.create(new InetSocketAddress(loopback(), 0), 1024);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            origin.setExecutor(threads);
            origin.createContext("/", this::respond);
            origin.start();
            String address = "http://127.0.0.1:" + origin.getAddress().getPort();
            Path routes =
                    Files.writeString(
                            folder.resolve("origins.yaml"),
                            "origins:\n  - { pattern: \"**\", origin: \"" + address + "\" }\n");
            try (NeurodCluster cluster =
                    NeurodCluster.start(
                            folder,
                            NODES,
                            NeurodCluster.option(transport),
                            "--origins",
                            routes.toString())) {
                cluster.connectPeers();
                fetches.clear();
                assertDoesNotThrow(() -> ask(cluster, "/cold/"), cluster::logs);
                assertEquals(objects, fetches.size());
                report(cluster);
                int most = Collections.max(fetches.values());
                assertEquals(1, most, () -> "repeated requests: " + repeated() + cluster.logs());
            }
        } finally {
            origin.stop(0);
        }
    }

    private List<String> repeated() {
        return fetches.entrySet().stream()
                .filter(each -> each.getValue() > 1)
                .map(Map.Entry::toString)
                .toList();
    }

    private static InetAddress loopback() {
        return InetAddress.getLoopbackAddress();
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        fetches.merge(path, 1, Integer::sum);
        LockSupport.parkNanos(originNanos);
        byte[] body = body(path);
        exchange.getResponseHeaders().set("Cache-Control", "max-age=600");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static byte[] body(String path) {
        byte[] body = new byte[BODY_BYTES];
        Arrays.fill(body, (byte) '.');
        byte[] name = path.getBytes(UTF_8);
        System.arraycopy(name, 0, body, 0, name.length);
        return body;
    }

    private static long metric(NeurodProcess node, String name) throws Exception {
        String metrics = new String(node.send("GET", "/metrics.json", new byte[0]).body(), UTF_8);
        Matcher found = Pattern.compile('"' + name + "\":\\s*([0-9]+)").matcher(metrics);
        assertTrue(found.find(), metrics);
        return Long.parseLong(found.group(1));
    }

    private void ask(NeurodCluster cluster, String directory) throws Exception {
        List<HttpClient> connections = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> asking = new ArrayList<>();
            for (int i = 0; i < NODES; i++) {
                connections.add(
                        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
            }
            for (int i = 0; i < clients; i++) {
                HttpClient connection = connections.get(i % NODES);
                int port = cluster.node(i % NODES).port();
                long seed = i / NODES;
                asking.add(
                        threads.submit(() -> {
                            client(connection, port, seed, directory);
                            return null;
                        }));
            }
            for (Future<?> one : asking) {
                one.get(300, TimeUnit.SECONDS);
            }
        } finally {
            connections.forEach(HttpClient::close);
        }
    }

    private void client(HttpClient connection, int port, long seed, String directory)
            throws Exception {
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < objects; i++) {
            order.add(i);
        }
        Collections.shuffle(order, new Random(seed));
        for (int object : order) {
            String path = directory + object;
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/cache" + path))
                            .timeout(TIMEOUT)
                            .build();
            long begun = System.nanoTime();
            HttpResponse<byte[]> response =
                    connection.send(request, HttpResponse.BodyHandlers.ofByteArray());
            long nanos = System.nanoTime() - begun;
            assertEquals(200, response.statusCode());
            assertTrue(Arrays.equals(body(path), response.body()), "the body of " + path);
            String status = response.headers().firstValue("Cache-Status").orElse("");
            waits.computeIfAbsent(source(status), _ -> new ConcurrentLinkedQueue<>()).add(nanos);
        }
    }

    private static String source(String cacheStatus) {
        Matcher giver = SOURCE.matcher(cacheStatus);
        return giver.find() ? giver.group(1) : cacheStatus.contains("; hit") ? "hit" : "origin";
    }

    // Output for manual runs.
    @SuppressWarnings("SystemOut")
    private void report(NeurodCluster cluster) throws Exception {
        long fromPeers = 0;
        long failures = 0;
        long unleased = 0;
        for (int i = 0; i < NODES; i++) {
            fromPeers += metric(cluster.node(i), "bytes_to_peers");
            failures += metric(cluster.node(i), "peer_failures");
            unleased += metric(cluster.node(i), "unleased");
        }
        int all = fetches.values().stream().mapToInt(Integer::intValue).sum();
        System.out.printf(
                "%d clients, %d objects: %.3f fetches an object, %d bytes from peers%n",
                clients, objects, all / (double) objects, fromPeers);
        System.out.printf(
                "%d failures of peers, %d requests without a lease%n", failures, unleased);
        waits.forEach((giver, nanos) -> {
            long[] sorted = nanos.stream().mapToLong(Long::longValue).sorted().toArray();
            System.out.printf(
                    "%-6s %7d responses, p50 %.1f ms, p99 %.1f ms%n",
                    giver,
                    sorted.length,
                    sorted[sorted.length / 2] / 1e6,
                    sorted[(int) (sorted.length * 0.99)] / 1e6);
        });
    }
}
