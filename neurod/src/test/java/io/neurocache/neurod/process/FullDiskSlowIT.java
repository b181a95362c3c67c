package io.neurocache.neurod.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node on a full disk, where another program immediately uses any space that is freed. */
class FullDiskSlowIT {
    private static final byte[] BODY = Bytes.of(1, 10_000);

    @TempDir Path disk;

    @Test
    void aNodeRestartsAndServesItsHits() throws Exception {
        StartFailuresIT.assumeMounted(disk, "-o", "size=200m,mode=700");
        try {
            Path data = disk.resolve("data");
            try (NeurodProcess node = NeurodProcess.start(data, "--slab-size", "8m")) {
                node.upload("/cache/a", BODY, 201);
                fill();
                node.stop();
            }
            // Simulate a certificate that is due for renewal.
            Files.delete(data.resolve("tls/checked"));
            fill();
            try (NeurodProcess node = NeurodProcess.start(data, "--slab-size", "8m")) {
                node.awaitMetric("held", 1);
                assertArrayEquals(BODY, node.get("/cache/a").body(), node::log);
                node.kill();
            }
        } finally {
            StartFailuresIT.unmount(disk);
        }
    }

    private void fill() throws IOException {
        try (OutputStream out =
                Files.newOutputStream(
                        disk.resolve("filler"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND)) {
            assertThrows(
                    IOException.class,
                    () -> {
                        for (int i = 0; i <= 200; i++) {
                            out.write(new byte[1 << 20]);
                        }
                    });
        }
    }
}
