package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.neurocache.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what load balancers see of a node that has left its cluster. */
@Tag("long")
class LeaveIT {
    @TempDir Path folder;

    @Test
    void nodeStaysOutOfServiceUntilItIsConfiguredAgain() throws Exception {
        Path data = folder.resolve("data");
        int port = FreePorts.next();
        try (NeurodProcess node = NeurodProcess.startAt(port, data, "--slab-size", "8m")) {
            node.neuroctl(data, 0, "leave", "--force", "--yes", "--timeout", "120s");

            assertHasLeft(node);
            node.stop();
        }
        try (NeurodProcess node = NeurodProcess.startAt(port, data, "--slab-size", "8m")) {
            assertHasLeft(node);

            Path file =
                    Files.writeString(
                            folder.resolve("new.yaml"),
                            "origins: [{ pattern: '**', origin: 'http://localhost:1' }]");
            node.neuroctl(data, 0, "config", "apply", file.toString(), "--timeout", "120s");

            awaitHealthy(node);
        }
    }

    @Test
    void invitationPutsTheNodeBackIntoService() throws Exception {
        Path data = folder.resolve("data");
        try (NeurodProcess node =
                NeurodProcess.startAt(
                        FreePorts.next(),
                        data,
                        "--slab-size",
                        "8m",
                        "--raft-listen",
                        "0.0.0.0:" + FreePorts.next())) {
            node.neuroctl(data, 0, "leave", "--force", "--yes", "--timeout", "120s");
            assertHasLeft(node);

            node.neuroctl(data, 0, "invite", "--address", "127.0.0.2", "--timeout", "120s");

            awaitHealthy(node);
        }
    }

    private static void awaitHealthy(NeurodProcess node) {
        node.await(
                () -> assertDoesNotThrow(() -> node.get("/health")).statusCode() == 200,
                "the node is back in service");
    }

    private static void assertHasLeft(NeurodProcess node) throws Exception {
        node.awaitText("/health", "has left its cluster");
        assertThat(node.get("/health").statusCode()).isEqualTo(503);
        assertThat(node.get("/health/ready").statusCode()).isEqualTo(503);
        assertThat(node.get("/health/live").statusCode()).isEqualTo(200);
    }
}
