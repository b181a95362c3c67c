package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.edge.testing.FakeOrigin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A node does little work besides serving, unless a client is watching it. */
@Tag("long")
class QuietNodeIT {
    private static final String RESPONSE =
            "HTTP/1.1 200 OK\r\nCache-Control: max-age=3600\r\nContent-Length: 2\r\n\r\nok";
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir private Path folder;
    private FakeOrigin origin;
    private String origins;

    @BeforeEach
    void startOrigin() throws IOException {
        origin = FakeOrigin.start(FakeOrigin.always(RESPONSE));
        origins = "--origins=" + NeurodProcess.origins(folder, origin.address());
    }

    @AfterEach
    void stopOrigin() throws Exception {
        origin.close();
    }

    @Test
    void aLoneNodeListsThePopularObjectsThatItDoesNotReport() throws Exception {
        try (NeurodProcess node = NeurodProcess.start(folder.resolve("data"), origins)) {
            for (String key : List.of("a", "b", "b", "a", "b", "b")) {
                request(node, key);
            }

            node.await(
                    () ->
                            node.catalog().stream()
                                    .map(CachedObject::requests)
                                    .toList()
                                    .equals(List.of(1L, 3L)),
                    "the hits are listed");
            assertThat(text(node, "/admin/top?limit=1"))
                    .contains("\"key\":\"b\"")
                    .doesNotContain("\"key\":\"a\"");
            assertThat(text(node, "/admin/top?prefix=a"))
                    .contains("\"key\":\"a\"")
                    .doesNotContain("\"key\":\"b\"");
            assertThat(text(node, "/admin/object?key=b&timeout=60000")).contains("\"requests\":3");
        }
    }

    @Test
    void anUnwatchedLoneNodeRarelyCollectsMetricsAndReportsNoHits() throws Exception {
        try (NeurodProcess node = NeurodProcess.start(folder.resolve("data"), origins)) {
            node.await(
                    () -> {
                        request(node, "a");
                        return uptimes(node).size() >= 2;
                    },
                    "the metrics were collected twice");

            List<Double> seconds = uptimes(node);
            assertThat(seconds.get(1) - seconds.get(0)).isGreaterThan(5);
            node.stop();
        }
        try (NeurodProcess node = NeurodProcess.start(folder.resolve("data"), origins)) {
            assertThat(node.catalog()).as("the hits in the Raft log").isEmpty();
        }
    }

    @Test
    void theHistoryIncludesTheLastRequestsBeforeAStop() throws Exception {
        try (NeurodProcess node = NeurodProcess.start(folder.resolve("data"), origins)) {
            node.await(() -> !uptimes(node).isEmpty(), "the history has begun");
            List.of("a", "a", "a").forEach(key -> request(node, key));
            node.stop();
        }
        try (NeurodProcess node = NeurodProcess.start(folder.resolve("data"), origins)) {
            assertThat(hitsInHistory(node, 0)).isEqualTo(2);
        }
    }

    @Test
    void aDashboardGetsTheMetricsOfEveryNodeWithoutThatDelay() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, 2, origins);
                WireReader dashboard = new WireReader(cluster.node(0), "?types=stats")) {
            Map<Integer, List<Long>> times = Map.of(1, new ArrayList<>(), 2, new ArrayList<>());

            dashboard.until(event -> {
                request(cluster.node(0), "a");
                request(cluster.node(1), "a");
                if (event.type().equals("stats")) {
                    JsonNode data = parse(event.data());
                    times.getOrDefault(data.get("node").asInt(), List.of())
                            .add(data.get("t").asLong());
                }
                return times.values().stream().allMatch(QuietNodeIT::hasFiveInTenSeconds);
            });

            cluster.await(
                    () -> hitsInHistory(cluster.node(0), 1) > 0,
                    () -> "the peer's hits are in the history");
        }
    }

    /** Adds up the hits of the node at the given position in a node's history. */
    private static long hitsInHistory(NeurodProcess node, int position) {
        JsonNode points =
                parse(text(node, "/metrics/history")).at("/nodes/" + position + "/points");
        return points.valueStream().mapToLong(point -> point.get(1).asLong()).sum();
    }

    private static boolean hasFiveInTenSeconds(List<Long> millis) {
        return millis.size() >= 5 && millis.getLast() - millis.get(millis.size() - 5) < 10_000;
    }

    /** Returns the node's uptime at each collection that it has published. */
    private static List<Double> uptimes(NeurodProcess node) {
        return text(node, "/wire/history?types=stats")
                .lines()
                .map(line -> parse(line).at("/stats/node/uptime_s"))
                .filter(JsonNode::isNumber)
                .map(JsonNode::asDouble)
                .distinct()
                .toList();
    }

    private static void request(NeurodProcess node, String key) {
        assertEquals(200, assertDoesNotThrow(() -> node.get("/cache/" + key)).statusCode());
    }

    private static String text(NeurodProcess node, String path) {
        return new String(assertDoesNotThrow(() -> node.get(path)).body(), UTF_8);
    }

    private static JsonNode parse(String json) {
        return assertDoesNotThrow(() -> JSON.readTree(json));
    }
}
