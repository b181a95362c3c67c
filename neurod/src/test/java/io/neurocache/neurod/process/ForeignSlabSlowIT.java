package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.recovery.ClusterRecovery;
import io.neurocache.edge.testing.FakeOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a node does not use a slab whose log indexes come from another cluster. */
class ForeignSlabSlowIT {
    @TempDir Path folder;

    @Test
    void theCacheIsKeptOnlyWithItsOwnRaftData() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("page"))) {
            Path origins = NeurodProcess.origins(folder, origin.address(), "default-ttl: 1d");
            Path raft = folder.resolve("data/raft");
            assertEquals(0, objectsAtStart(origins));
            assertEquals(1, objectsAtStart(origins), "after a restart");

            Path old = Files.move(raft, folder.resolve("old"));
            assertEquals(0, objectsAtStart(origins), "without Raft data");

            Files.move(raft, folder.resolve("discarded"));
            ClusterRecovery.restore(old, raft, 1);
            assertEquals(0, objectsAtStart(origins), "with restored Raft data");
            assertEquals(1, objectsAtStart(origins), "after another restart");
        }
    }

    /** Runs a node that caches one page, and returns how many objects it had before. */
    private long objectsAtStart(Path origins) throws Exception {
        try (NeurodProcess node =
                NeurodProcess.start(folder.resolve("data"), "--origins", origins.toString())) {
            long objects = node.metric("objects");
            assertEquals("page", new String(node.get("/cache/page").body(), US_ASCII));
            node.stop();
            assertTrue(
                    node.complaints().stream()
                            .allMatch(line ->
                                    line.contains("does not belong to this Raft directory")),
                    node::log);
            return objects;
        }
    }
}
