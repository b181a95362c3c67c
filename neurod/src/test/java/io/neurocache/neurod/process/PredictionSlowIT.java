package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.neurocache.predict.record.AccessRecord;
import io.neurocache.predict.record.AccessRecords;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Daemons that prefetch objects. Each client has its own address. */
@Order(2)
class PredictionSlowIT {
    private static final Pattern PAGE = Pattern.compile("/p(\\d+)\\.html");

    private static final int WARM_PAGES = 60;
    private static final int PAGES = 80;

    /** A busy node that has just started skips some predictions. */
    private static final int SOME = 8;

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Requests to the origin by path. */
    private final Map<String, Integer> fetches = new ConcurrentHashMap<>();

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    @TempDir private Path folder;
    private HttpServer origin;
    private Path routes;

    @BeforeEach
    void start() throws IOException {
        origin = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 64);
        origin.setExecutor(threads);
        origin.createContext("/", this::respond);
        origin.start();
        String address = "http://127.0.0.1:" + origin.getAddress().getPort();
        routes =
                Files.writeString(
                        folder.resolve("origins.yaml"),
                        "origins:\n  - { pattern: \"**\", origin: \"" + address + "\" }\n");
    }

    @AfterEach
    void stop() {
        origin.stop(0);
        threads.close();
    }

    /** Responds with a page that has one image, or with text. */
    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        fetches.merge(path, 1, Integer::sum);
        Matcher page = PAGE.matcher(path);
        boolean isPage = page.matches();
        String text = isPage ? "<img src=\"i" + page.group(1) + ".png\">" : path;
        byte[] body = text.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", isPage ? "text/html" : "image/png");
        String life = path.startsWith("/short") ? "max-age=20" : "max-age=600";
        exchange.getResponseHeaders().set("Cache-Control", life);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /** Returns a client with its own address. */
    private static HttpClient visitor(int number) throws IOException {
        byte[] address = {127, 0, 1, (byte) (number + 1)};
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .localAddress(InetAddress.getByAddress(address))
                .build();
    }

    private static boolean isHit(HttpClient client, NeurodProcess node, String path)
            throws Exception {
        HttpResponse<Void> response =
                client.send(
                        HttpRequest.newBuilder(node.uri(path)).build(), BodyHandlers.discarding());
        assertEquals(200, response.statusCode());
        return response.headers().firstValue("Cache-Status").orElse("").contains("; hit");
    }

    private static boolean comesTrue(BooleanSupplier condition) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            LockSupport.parkNanos(1_000_000);
        }
        return true;
    }

    /** Visits pages and returns how many of the last images were prefetched. */
    private int visit(NeurodProcess node, String prefix) throws Exception {
        int ahead = 0;
        for (int page = 0; page < PAGES; page++) {
            try (HttpClient visitor = visitor(page)) {
                String image = "/i" + page + ".png";
                isHit(visitor, node, prefix + "/p" + page + ".html");
                boolean isJudged = page >= WARM_PAGES;
                if (isJudged && comesTrue(() -> fetches.containsKey(image))) {
                    ahead++;
                }
                isHit(visitor, node, prefix + image);
            }
        }
        return ahead;
    }

    @Test
    void prefetchesTheImagesOfAPage() throws Exception {
        Path data = folder.resolve("one");
        try (NeurodProcess node =
                NeurodProcess.start(
                        data, "--origins", routes.toString(), "--prefetch", "thrifty")) {
            int ahead = visit(node, "");
            assertTrue(ahead >= SOME, ahead + " of 20 images were prefetched");
            node.await(() -> useful(node) >= SOME, "useful prefetches");
            node.await(() -> metric(node, "links") >= PAGES, "all links");
            node.awaitMetric("recorded", 2 * PAGES);
            assertEquals(0, node.stop());
            assertEquals(List.of(), node.complaints());
        }
        List<AccessRecord> record = new ArrayList<>();
        AccessRecords.read(data.resolve("record"), record::add);
        assertEquals(2 * PAGES, record.size());
        assertEquals(PAGES, record.stream().map(AccessRecord::client).distinct().count());
        try (Stream<Path> files = Files.list(data.resolve("record"))) {
            for (Path each : files.toList()) {
                assertFalse(new String(Files.readAllBytes(each), ISO_8859_1).contains("127.0.1."));
            }
        }
    }

    private static long useful(NeurodProcess node) {
        return metric(node, "prefetch_hits") + metric(node, "prefetch_late");
    }

    private static long metric(NeurodProcess node, String name) {
        try {
            return node.metric(name);
        } catch (IOException e) {
            throw new AssertionError(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    @Test
    void doesNotPrefetchIfItIsOff() throws Exception {
        try (NeurodProcess node =
                NeurodProcess.start(
                        folder.resolve("off"),
                        "--origins",
                        routes.toString(),
                        "--prefetch",
                        "off")) {
            for (int page = 0; page < PAGES; page++) {
                try (HttpClient visitor = visitor(page)) {
                    isHit(visitor, node, "/p" + page + ".html");
                    assertFalse(fetches.containsKey("/i" + page + ".png"));
                    isHit(visitor, node, "/i" + page + ".png");
                }
            }
            node.await(() -> metric(node, "links") >= PAGES, "all links");
            assertEquals(0, metric(node, "prefetch_hits"));
        }
    }

    @Test
    void oneOfThreeEdgesPrefetchesForAll() throws Exception {
        try (NeurodCluster cluster =
                NeurodCluster.start(
                        folder, 3, "--origins", routes.toString(), "--prefetch", "thrifty")) {
            cluster.connectPeers();
            for (int node = 0; node < 3; node++) {
                int ahead = visit(cluster.node(node), "/cache");
                // The second and third edge learn about images that a peer already has.
                assertTrue(node > 0 || ahead >= SOME, ahead + " of 20 images were prefetched");
            }

            Map<String, Integer> more = new TreeMap<>();
            for (int page = 0; page < PAGES; page++) {
                String image = "/i" + page + ".png";
                int times = fetches.getOrDefault(image, 0);
                if (times != 1) {
                    more.put(image, times);
                }
            }
            assertEquals(Map.of(), more, "not fetched exactly once");
        }
    }

    @Test
    void refreshesAnObjectInUseBeforeItIsStale() throws Exception {
        try (NeurodProcess node =
                        NeurodProcess.start(
                                folder.resolve("hot"),
                                "--origins",
                                routes.toString(),
                                "--prefetch",
                                "thrifty");
                HttpClient visitor = visitor(1);
                HttpClient other = visitor(2)) {
            assertFalse(isHit(other, node, "/short.png"));
            long staleNanos = System.nanoTime() + Duration.ofSeconds(21).toNanos();
            while (System.nanoTime() - staleNanos < 0) {
                assertTrue(isHit(visitor, node, "/short.png"), "it has become stale");
                LockSupport.parkNanos(100_000_000);
            }
            assertEquals(2, fetches.get("/short.png"));
        }
    }
}
