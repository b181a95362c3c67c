package io.neurocache.neurod.process;

import static io.neurocache.neurod.process.StartFailuresIT.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.edge.testing.TaggedOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose slab is on a file system that blocks every write. */
class FrozenDiskSlowIT {
    @TempDir Path folder;

    @Test
    void hitsMissesPurgesAndGarbageCollectionsGoOn() throws Exception {
        String image = folder.resolve("image").toString();
        Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(
                run("mkfs.ext4", "-q", image, "64m")
                        && run("mount", "-o", "loop", image, disk.toString()),
                "mounting a file system is not allowed here");
        try (TaggedOrigin origin = TaggedOrigin.start();
                NeurodProcess node =
                        NeurodProcess.start(
                                folder.resolve("data"),
                                "--slab",
                                disk + ":16m",
                                "--origins",
                                NeurodProcess.origins(folder, origin.origin().address())
                                        .toString())) {
            node.awaitMetric("held", 1);
            String hot = get(node, "hot");
            String old = get(node, "purged");
            assertTrue(run("fsfreeze", "-f", disk.toString()));
            try {
                for (int i = 0; i < 20; i++) {
                    assertEquals(200, node.get("/cache/" + i).statusCode());
                }
                assertEquals(200, node.post("/purge", "{\"keys\":[\"purged\"]}").statusCode());
                assertNotEquals(old, get(node, "purged"));
                assertTrue(
                        run(
                                System.getProperty("java.home") + "/bin/jcmd",
                                "" + node.pid(),
                                "GC.run"));
                assertEquals(hot, get(node, "hot"));
                assertEquals(1, node.metric("disk_writes_late"));
            } finally {
                assertTrue(run("fsfreeze", "-u", disk.toString()));
            }
            assertNotEquals(old, get(node, "purged"));
            node.stop();
        } finally {
            StartFailuresIT.unmount(disk);
        }
    }

    private static String get(NeurodProcess node, String key) throws Exception {
        return new String(node.get("/cache/" + key).body(), UTF_8);
    }
}
