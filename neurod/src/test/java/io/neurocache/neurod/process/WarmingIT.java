package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.testing.FakeOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Checks that cache warming and its models are wired up in a real node. {@code RefreshTest} covers
 * its behavior.
 */
class WarmingIT {
    private static final String RESPONSE =
            "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: 0\r\n\r\n";

    @Test
    void popularObjectIsFetchedAgainAfterAPurge(@TempDir Path folder) throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(RESPONSE));
                NeurodProcess node = start(folder, origin)) {
            for (int i = 0; i < 10; i++) {
                visit(node, "/cache/once-" + i, 1);
            }
            visit(node, "/cache/popular", 1);
            visit(node, "/cache/popular", 2);
            assertEquals(2, node.send("DELETE", "/cache/popular", new byte[0]).statusCode() / 100);

            // No request wakes the prediction thread now, only its timer.
            node.awaitMetric("prefetches", 1);
            node.awaitMetric("stored", 12);
            assertThat(visit(node, "/cache/popular", 3)).contains("; hit");
            assertThat(node.metric("forecasts")).as("forecasts on ONNX Runtime").isPositive();
            assertEquals(List.of(), node.complaints());
        }
    }

    @Test
    void theTotalsOfAMixedLoadAgreeWithTheOrigin(@TempDir Path folder) throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.start(
                                FakeOrigin.each((request, with) ->
                                        with.send(responseTo(request.target()))));
                NeurodProcess node = start(folder, origin)) {
            for (int i = 0; i < 10; i++) {
                for (String path : List.of("/once-" + i, "/popular", "/private", "/broken")) {
                    visit(node, "/cache" + path, i);
                }
                node.send("POST", "/form", new byte[1]);
            }
            visit(node, "/cache/stale", 1);
            node.awaitMetric("stored", 12);
            assertThat(visit(node, "/cache/stale", 1)).contains("; hit");
            node.send("DELETE", "/cache/popular", new byte[0]);
            node.awaitText("/metrics", "purpose=\"refresh\"} 1");
            node.awaitText("/metrics", "purpose=\"revalidation\"} 1");
            node.awaitMetric("stored", 14);
            assertThat(visit(node, "/cache/popular", 11)).contains("; hit");
            node.awaitText("/metrics", "waits_avoided_total{mechanism=\"refresh\"} 1");

            JsonNode predict =
                    new ObjectMapper().readTree(node.get("/metrics.json").body()).path("predict");
            assertEquals(origin.requests().size(), predict.path("received").asInt());
            assertEquals(
                    origin.requests().size() - 2, predict.path("received_for_visitors").asInt());
            for (String name : List.of("spent", "waits_avoided")) {
                assertThat(predict.path(name).properties())
                        .filteredOn(each -> each.getValue().asInt() != 0)
                        .map(Object::toString)
                        .containsExactly("refresh=1", "stale=1");
            }
        }
    }

    private static String responseTo(String target) {
        return switch (target) {
            case "/private" -> RESPONSE.replace("max-age=600", "private");
            case "/broken" ->
                    RESPONSE.replace("200 OK", "500 Error").replace("max-age=600", "no-store");
            case "/stale" ->
                    RESPONSE.replace("600", "600, stale-while-revalidate=6000\r\nAge: 700");
            default -> RESPONSE;
        };
    }

    private static String visit(NeurodProcess node, String path, int client) throws Exception {
        return node.send("GET", path, new byte[0], "X-Forwarded-For", "10.0.0." + client)
                .headers()
                .firstValue("Cache-Status")
                .orElseThrow();
    }

    private static NeurodProcess start(Path folder, FakeOrigin origin) throws Exception {
        Path routes =
                Files.writeString(
                        folder.resolve("origins.yaml"),
                        """
                        trusted-proxies: [127.0.0.1]
                        origins: [{ pattern: "**", origin: "%s" }]
                        """
                                .formatted(origin.address()));
        return NeurodProcess.start(
                folder.resolve("data"), "--origins", routes.toString(), "--prefetch-time", "1h");
    }
}
