package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.FakeOrigin;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** Runs each policy in a daemon that gets more objects than fit into its slab. */
@Order(2)
class EvictionSlowIT {
    private static final int OBJECTS = 260;
    private static final int BYTES = 40_000;
    private static final int PIPELINED = 16;
    private static final int TIMEOUT_MILLIS = 60_000;

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"lru", "s3fifo"})
    void evictsUnderContinuousLoad(String policy) throws Exception {
        overfill(folder, policy);
    }

    @Test
    void aPolicyManagesTheObjectsOfAnEarlierProcess() throws Exception {
        Path data = folder.resolve("ppo");
        overfill(data, "ppo");
        try (NeurodProcess node = start(data, "ppo")) {
            assertTrue(node.metric("objects") > 60, "the objects are recovered");
            fill(node, OBJECTS, OBJECTS / 2);
            assertTrue(node.metric("evictions") > OBJECTS / 8, "the recovered objects are evicted");
            assertThat(node.complaints()).isEmpty();
        }
    }

    @Test
    void keepsObjectsFromTheMoreExpensiveOrigin() throws Exception {
        assertFirstIsKept("price: 0.54", "price: 0.01");
    }

    /** Two routes have equally popular objects, of which about half fit. */
    private void assertFirstIsKept(String first, String second) throws Exception {
        String response =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=3600\r\nContent-Length: "
                        + BYTES
                        + "\r\n\r\n"
                        + "x".repeat(BYTES);
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(response))) {
            Path origins =
                    Files.writeString(
                            folder.resolve("origins.yaml"),
                            """
                            origins:
                              - { pattern: "first/**", origin: "%1$s", %2$s }
                              - { pattern: "second/**", origin: "%1$s", %3$s }
                            """
                                    .formatted(origin.address(), first, second));
            try (NeurodProcess node =
                    NeurodProcess.start(
                            folder.resolve("money"),
                            "--slab-size",
                            "8m",
                            "--origins",
                            origins.toString())) {

                SplittableRandom random = new SplittableRandom(1);
                fetches(node, random);
                Map<String, Integer> fetches = fetches(node, random);
                int ofFirst = fetches.getOrDefault("/first/", 0);
                int ofSecond = fetches.getOrDefault("/second/", 0);
                assertTrue(3 * ofFirst < ofSecond, fetches.toString());
                assertEquals(List.of(), node.complaints());
            }
        }
    }

    /**
     * Sends random requests and returns how many objects of each route were fetched for them. They
     * are pipelined, which keeps their order and saves thousands of round trips.
     */
    private static Map<String, Integer> fetches(NeurodProcess node, SplittableRandom random)
            throws IOException {
        Map<String, Integer> fetches = new HashMap<>();
        try (Socket socket = new Socket(node.address().getAddress(), node.port())) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            BufferedReader responses =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
            for (int sent = 0; sent < 4 * OBJECTS; sent += PIPELINED) {
                List<String> routes = new ArrayList<>();
                StringBuilder requests = new StringBuilder();
                for (int i = 0; i < PIPELINED; i++) {
                    routes.add(random.nextBoolean() ? "/first/" : "/second/");
                    String path = routes.getLast() + random.nextInt(OBJECTS / 2);
                    requests.append(
                            "GET %s HTTP/1.1\r\nHost: %s\r\n\r\n"
                                    .formatted(path, node.uri("/").getAuthority()));
                }
                socket.getOutputStream().write(requests.toString().getBytes(ISO_8859_1));
                for (String route : routes) {
                    fetches.merge(route, readIsHit(responses) ? 0 : 1, Integer::sum);
                }
            }
        }
        return fetches;
    }

    /** Reads the response for an object, and returns whether it was a hit. */
    private static boolean readIsHit(BufferedReader responses) throws IOException {
        List<String> head = responses.lines().takeWhile(line -> !line.isEmpty()).toList();
        assertEquals("HTTP/1.1 200 OK", head.getFirst());
        assertEquals(BYTES, responses.skip(BYTES));
        return head.stream().anyMatch(line -> line.matches("(?i)Cache-Status:.*; hit.*"));
    }

    private static void overfill(Path data, String policy) throws Exception {
        try (NeurodProcess node = start(data, policy)) {
            fill(node, 0, OBJECTS);
            assertThat(node.metric("evictions")).isGreaterThan(OBJECTS / 8);
            long there = node.metric("objects");
            assertTrue(there > 60, there + " objects");
            // The next process would count an eviction that is not in the catalog yet as a loss.
            node.await(() -> catalogSize(node) == there, "the evictions are reported");
            node.stop();
            assertThat(node.complaints()).isEmpty();
        }
    }

    private static int catalogSize(NeurodProcess node) {
        return assertDoesNotThrow(() ->
                new ObjectMapper()
                        .readTree(node.get("/admin/top?limit=" + OBJECTS).body())
                        .get("objects")
                        .size());
    }

    private static NeurodProcess start(Path data, String policy) throws Exception {
        return NeurodProcess.start(data, "--slab-size", "8m", "--eviction", policy);
    }

    /** Stores objects with PUT. */
    private static void fill(NeurodProcess node, int from, int count) throws Exception {
        for (int i = from; i < from + count; i++) {
            byte[] body = Bytes.of(i, BYTES);
            node.upload("/cache/" + i, body, 201);
            if (i % 50 == 0) {
                assertArrayEquals(body, node.get("/cache/" + i).body());
            }
        }
    }
}
