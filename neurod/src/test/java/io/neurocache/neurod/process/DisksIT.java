package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with three disks: one is missing, and the file of another is truncated. */
class DisksIT {
    private static final int OBJECTS = 30;
    private static final byte[] BODY = Bytes.of(1, 50_000);

    @TempDir Path folder;

    @Test
    @Tag("long")
    void reportsFailedDisksAndReassignsTheirKeys() throws Exception {
        Path truncated = Files.createDirectory(folder.resolve("a"));
        Path working = Files.createDirectory(folder.resolve("b"));
        String disks =
                "%s:8m,%s:8m:sparse,%s:8m".formatted(truncated, working, folder.resolve("c"));
        try (NeurodProcess node = NeurodProcess.start(folder.resolve("data"), "--slab", disks)) {
            putAll(node);
            awaitFailures(node, 1);
            try (var file = new RandomAccessFile(truncated.resolve("slab.dat").toFile(), "rw")) {
                file.setLength(0);
            }
            // Either the purge or an upload is the first operation to hit the failed disk.
            assertEquals(200, node.post("/purge", "{\"keys\":[\"0\"]}").statusCode(), node::log);
            assertEquals(404, node.get("/cache/0").statusCode());
            putAll(node);
            for (int i = 0; i < OBJECTS; i++) {
                assertArrayEquals(BODY, node.get("/cache/" + i).body());
            }
            awaitFailures(node, 2);
            node.await(
                    () -> node.log().contains(truncated.resolve("slab.dat") + " is not being used"),
                    "the disk is logged");
            assertEquals(8 << 20, node.metric("slab_bytes"));
            node.stop();
        }
    }

    private static void putAll(NeurodProcess node) throws Exception {
        for (int i = 0; i < OBJECTS; i++) {
            HttpResponse<byte[]> response = node.put("/cache/" + i, BODY);
            assertTrue(response.statusCode() < 300, node::log);
        }
    }

    private static void awaitFailures(NeurodProcess node, int count) {
        String series = "neurocache_problems{severity=\"error\",kind=\"disk-failed\"} " + count;
        node.await(() -> metrics(node).contains(series), series);
    }

    private static String metrics(NeurodProcess node) {
        try {
            return new String(node.get("/metrics").body(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
