package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.testing.FakeOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that cache warming and its models are wired up in a real node. {@code EdgeWarmerTest}
 * covers its behavior.
 */
class WarmingIT {
    private static final String RESPONSE =
            "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: 0\r\n\r\n";

    @Test
    void popularObjectIsFetchedAgainAfterAPurge(@TempDir Path folder) throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(RESPONSE))) {
            Path routes =
                    Files.writeString(
                            folder.resolve("origins.yaml"),
                            """
                            trusted-proxies: [127.0.0.1]
                            origins: [{ pattern: "**", origin: "%s" }]
                            """
                                    .formatted(origin.address()));
            try (NeurodProcess node =
                    NeurodProcess.start(
                            folder.resolve("data"),
                            "--origins",
                            routes.toString(),
                            "--prefetch-budget",
                            "100%")) {
                for (int i = 0; i < 10; i++) {
                    visit(node, "/cache/once-" + i, 1);
                }
                visit(node, "/cache/popular", 1);
                visit(node, "/cache/popular", 2);
                assertEquals(
                        2, node.send("DELETE", "/cache/popular", new byte[0]).statusCode() / 100);

                // No request wakes the prediction thread now, only its timer.
                node.awaitMetric("purge_prefetches", 1);
                node.awaitMetric("origin_requests", 12);
                long waits = node.metric("waits_without");
                assertThat(visit(node, "/cache/popular", 3)).contains("; hit");
                node.awaitMetric("waits_without", waits + 1);
                assertEquals(waits, node.metric("waits"));
                assertThat(node.metric("forecasts")).as("forecasts on ONNX Runtime").isPositive();
                assertEquals(List.of(), node.complaints());
            }
        }
    }

    private static String visit(NeurodProcess node, String path, int client) throws Exception {
        return node.send("GET", path, new byte[0], "X-Forwarded-For", "10.0.0." + client)
                .headers()
                .firstValue("Cache-Status")
                .orElseThrow();
    }
}
