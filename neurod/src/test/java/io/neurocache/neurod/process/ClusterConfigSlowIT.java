package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.predict.gpt.GptForecaster;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.raft.ByteString;
import io.neurocache.testing.Subprocess;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests changing the cluster-wide origins.yaml while the nodes serve requests. */
class ClusterConfigSlowIT {
    @TempDir Path folder;

    @Test
    void changeAppliesImmediatelyOnAllNodes() throws Exception {
        try (FakeOrigin blue = origin("blue");
                FakeOrigin green = origin("green");
                NeurodCluster cluster = NeurodCluster.start(folder, 3);
                ExecutorService clients = Executors.newFixedThreadPool(3)) {
            assertEquals(404, cluster.node(0).get("/admin/config?version=1").statusCode());
            assertEquals(
                    "{\"version\":1,\"nodes\":["
                            + "{\"node\":1,\"problem\":\"\"},"
                            + "{\"node\":2,\"problem\":\"\"},"
                            + "{\"node\":3,\"problem\":\"\"}]}\n",
                    apply(cluster.node(1), file(blue), 0, 200));

            AtomicBoolean isOver = new AtomicBoolean();
            List<Future<Integer>> running = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                NeurodProcess node = cluster.node(i);
                running.add(clients.submit(() -> visit(node, isOver)));
            }
            try {
                apply(cluster.node(2), file(green), 1, 200);
                for (int i = 0; i < 3; i++) {
                    // Cache the "blue" version of each page for ten minutes.
                    for (int page = 0; page < 10; page++) {
                        assertEquals("green", page(cluster.node(i), "/page?" + page));
                    }
                }
            } finally {
                isOver.set(true);
            }
            for (Future<Integer> each : running) {
                assertThat(each.get()).isPositive();
            }

            String conflict = apply(cluster.node(0), file(blue), 1, 412);
            assertThat(conflict).startsWith("Another version");
            assertEquals(
                    "origins.yaml:1:1: unknown key \"site\" (did you mean \"sites\"?)",
                    apply(cluster.node(0), "site: x", 2, 400).lines().findFirst().orElse(""));

            cluster.node(0).stop();
            NeurodProcess again = cluster.restart(0);
            again.awaitReady();
            assertEquals("green", page(again, "/page?restarted"));
            assertEquals(file(green), text(again, "/admin/config?version=2"));
            assertEquals(file(blue), text(again, "/admin/config?version=1"));
            fixesWhatAnotherNodeHasSeen(cluster, cluster.node(1), cluster.node(2));
        }
    }

    @Test
    void aNodeWithAnOlderCopyWaitsForTheCurrentConfiguration() throws Exception {
        try (FakeOrigin blue = origin("blue");
                FakeOrigin green = origin("green");
                NeurodCluster cluster = NeurodCluster.start(folder, 3)) {
            apply(cluster.node(0), file(blue), 0, 200);
            cluster.node(0).stop();
            Path data = folder.resolve("node-1");
            Path copy = folder.resolve("copy");
            List<String> command = List.of("cp", "-a", data.toString(), copy.toString());
            assertEquals(0, Subprocess.builder(command).start().waitFor());
            cluster.restart(0).awaitReady();
            cluster.awaitLeader();
            apply(cluster.node(0), file(green), 1, 200);
            for (int i = 0; i < 3; i++) {
                cluster.node(i).kill();
            }
            Files.move(data, folder.resolve("newer"));
            Files.move(copy, data);

            NeurodProcess restored = cluster.restart(0);
            restored.awaitReady();
            assertEquals(503, restored.get("/page").statusCode());

            cluster.restart(1);
            cluster.restart(2);
            restored.await(() -> NeurodCluster.isHealthy(restored), "the sites are open");
            assertEquals("green", page(restored, "/page"));
        }
    }

    private static void fixesWhatAnotherNodeHasSeen(
            NeurodCluster cluster, NeurodProcess visited, NeurodProcess asked) throws Exception {
        String head =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Type: text/html\r\n";
        try (FakeOrigin shop =
                FakeOrigin.start(FakeOrigin.always(head + "Content-Length: 0\r\n\r\n"))) {
            String file = "listen: []\nsites:\n  \"*\": " + shop.address() + " # the shop\n";
            apply(asked, file, 2, 200);
            cluster.await(
                    () ->
                            assertDoesNotThrow(() -> {
                                for (int i = 0; i < 30; i++) {
                                    viewInBrowser(visited, "/offers?fbclid=" + System.nanoTime());
                                }
                                return text(asked, "/admin/traffic")
                                        .contains("ignore-query+=fbclid");
                            }),
                    () -> "no fix is offered");

            String fixed = text(asked, "/admin/config?site=*&set=ignore-query%2B=fbclid");
            assertThat(fixed).contains(" # the shop\n");
            apply(asked, fixed, 3, 200);
            cluster.await(
                    () ->
                            !assertDoesNotThrow(() -> text(asked, "/admin/traffic"))
                                    .contains("ignore-query+=fbclid"),
                    () -> "the fix is still offered");
            // Neither neuroctl nor the dashboard can roll back to the file that a node lacks.
            assertEquals(404, asked.get("/admin/config?version=0").statusCode());
            apply(asked, "listen: []\nsites: {}\n", 4, 200);
        }
    }

    @Test
    void allNodesApplyARecognizedPresetAndKeepItWithoutALeader() throws Exception {
        String response =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "X-Powered-By: Next.js",
                        "Cache-Control: s-maxage=600",
                        "Content-Type: text/html",
                        "Content-Length: 0",
                        "",
                        "");
        try (FakeOrigin shop = FakeOrigin.start(FakeOrigin.always(response));
                NeurodCluster cluster = NeurodCluster.start(folder, 3)) {
            apply(cluster.node(0), "listen: []\nsites:\n  \"*\": " + shop.address() + "\n", 0, 200);
            page(cluster.node(1), "/");
            for (int i = 0; i < 3; i++) {
                cluster.node(i).awaitText("/admin/sites", "Next.js");
            }

            for (int i = 0; i < 3; i++) {
                cluster.node(i).kill();
            }
            NeurodProcess alone = cluster.restart(0);
            alone.awaitReady();
            assertThat(text(alone, "/admin/origins")).contains("\"max-ttl\":\"10s\"");
            assertThat(alone.log()).contains("Next.js was recognized");
        }
    }

    @Test
    void pagesOfAReplacedApplicationDisappear() throws Exception {
        var header = new AtomicReference<>("X-Powered-By: Next.js");
        var script =
                FakeOrigin.each((_, with) -> {
                    String sent = header.get();
                    with.send(
                            FakeOrigin.lines(
                                    "HTTP/1.1 200 OK",
                                    sent,
                                    "Cache-Control: s-maxage=600",
                                    "Content-Type: text/html",
                                    "Content-Length: " + sent.length(),
                                    "",
                                    sent));
                });
        try (FakeOrigin origin = FakeOrigin.start(script);
                NeurodProcess node = NeurodProcess.start(folder.resolve("data"))) {
            apply(node, "listen: []\nsites:\n  \"*\": " + origin.address() + "\n", 0, 200);
            page(node, "/about");
            node.awaitText("/admin/sites", "Next.js");

            // Unlike a page, this file would stay fresh for the rest of the test.
            String lasting = "/_next/static/about";
            assertThat(page(node, lasting)).contains("Next.js");
            header.set("X-Generator: Drupal 11");
            page(node, "/contact");
            node.awaitText("/admin/sites", "Drupal");
            assertThat(page(node, lasting)).contains("Drupal");
        }
    }

    @Test
    void prefetchingAndModelsAreSwitchedOnAllNodes() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, 3)) {
            for (String state : List.of("off", "on")) {
                try (RaftClient client = cluster.client(Duration.ofSeconds(30))) {
                    client.put(ModelNames.PREFETCHING_KEY, ByteString.utf8(state));
                }

                for (int i = 0; i < 3; i++) {
                    NeurodProcess node = cluster.node(i);
                    cluster.await(
                            () -> metrics(node).contains("\"prefetching\":\"" + state + "\""),
                            () -> "the node does not switch to " + state);
                }
            }

            byte[] file = new ModelFile("{}", GptForecaster.shippedFile().weights()).toByteArray();
            try (RaftClient client = cluster.client(Duration.ofSeconds(30))) {
                client.put(ModelNames.ACTIVE_KEY, ByteString.wrap(file));
            }
            String model = "\"model\":\"" + Sha256.hex(file).substring(0, 12) + "\"";
            for (int i = 0; i < 3; i++) {
                NeurodProcess node = cluster.node(i);
                cluster.await(() -> metrics(node).contains(model), () -> "no " + model);
            }
        }
    }

    private static String metrics(NeurodProcess node) {
        try {
            return text(node, "/metrics.json");
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static FakeOrigin origin(String page) {
        return FakeOrigin.start(
                FakeOrigin.always(
                        "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: "
                                + page.length()
                                + "\r\n\r\n"
                                + page));
    }

    private static String file(FakeOrigin origin) {
        return "origins:\n  - { pattern: \"**\", origin: \"" + origin.address() + "\" }\n";
    }

    /** Requests pages until it is stopped, and returns the number of requests. */
    private static int visit(NeurodProcess node, AtomicBoolean isOver) throws Exception {
        int count = 0;
        while (!isOver.get()) {
            String page = page(node, "/page?" + count % 10);
            assertTrue(page.equals("blue") || page.equals("green"), page);
            count++;
        }
        return count;
    }

    private static String page(NeurodProcess node, String path) throws Exception {
        HttpResponse<byte[]> response = node.get(path);
        assertEquals(200, response.statusCode());
        return new String(response.body(), UTF_8);
    }

    /** Requests a page as a person would, because the advice ignores requests from programs. */
    private static void viewInBrowser(NeurodProcess node, String path) throws Exception {
        String[] fields = {"Accept", "text/html", "User-Agent", "Mozilla/5.0"};
        assertEquals(200, node.send("GET", path, new byte[0], fields).statusCode());
    }

    private static String text(NeurodProcess node, String path) throws Exception {
        return new String(node.get(path).body(), UTF_8);
    }

    private static String apply(NeurodProcess node, String text, long base, int status)
            throws Exception {
        HttpResponse<byte[]> response =
                node.send(
                        "PUT",
                        "/admin/config",
                        text.getBytes(UTF_8),
                        "If-Match",
                        "\"" + base + "\"");
        String body = new String(response.body(), UTF_8);
        // A node on a busy machine may confirm the version only after the response.
        assertEquals(body.contains("not confirmed") ? 202 : status, response.statusCode(), body);
        return body;
    }
}
