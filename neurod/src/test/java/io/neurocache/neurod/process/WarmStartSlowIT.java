package io.neurocache.neurod.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.FakeOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that starts with an empty slab copies the popular objects from its peers. */
class WarmStartSlowIT {
    private static final String PATH = "/cache/popular";
    private static final String RESPONSE =
            "HTTP/1.1 200 OK\r\nCache-Control: max-age=3600\r\nContent-Length: 2\r\n\r\nok";

    @Test
    void firstVisitorOfAnEmptyNodeGetsAHit(@TempDir Path folder) throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(RESPONSE));
                NeurodCluster cluster =
                        NeurodCluster.start(
                                folder,
                                2,
                                "--origins",
                                NeurodProcess.origins(folder, origin.address()).toString(),
                                "--prefetch-time",
                                "1h")) {
            for (int i = 0; i < 5; i++) {
                assertEquals(200, cluster.node(0).get(PATH).statusCode());
            }
            cluster.await(
                    () -> cluster.node(1).catalog().stream().anyMatch(each -> each.requests() > 1),
                    () -> "a popular object in " + cluster.node(1).catalog());
            int fetches = origin.requests().size();

            cluster.node(1).stop();
            Files.delete(folder.resolve("node-2/slab/slab.dat"));
            NeurodProcess empty = cluster.restart(1);
            empty.awaitReady();

            empty.awaitMetric("copied_objects", 1);
            String status = empty.get(PATH).headers().firstValue("Cache-Status").orElseThrow();
            assertTrue(status.contains("; hit"), status);
            assertEquals(fetches, origin.requests().size());
        }
    }
}
