package io.neurocache.neurod.process;

import static io.neurocache.neurod.process.StartFailuresIT.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.edge.testing.TaggedOrigin;
import io.neurocache.raft.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that real nodes report it when they fall back to a degraded mode. */
class FallbacksSlowIT {
    @TempDir Path folder;

    @Test
    void reportsEachActiveFallback() throws Exception {
        Path data = folder.resolve("data");
        try (NeurodProcess first = NeurodProcess.start(data, "--slab-size", "16m")) {
            first.stop();
        }
        Files.delete(data.resolve("events/archive.ndjson"));
        // A directory that is not empty keeps even root from writing a file of that name.
        Path obstacle = Files.createDirectories(data.resolve("events/archive.ndjson.tmp/obstacle"));
        Files.createDirectories(data.resolve("metrics-history.tmp/obstacle"));
        try (TaggedOrigin origin = TaggedOrigin.start();
                NeurodProcess node =
                        NeurodProcess.start(
                                data,
                                "--slab-size",
                                "16m",
                                "--origins",
                                NeurodProcess.origins(
                                                folder, origin.origin().address(), "shield: moon")
                                        .toString());
                RaftClient client = node.raftClient(Duration.ofSeconds(30))) {
            assertThat(
                            node.get("/health/probe?cluster=0000000000000001&member=1&fence=99")
                                    .statusCode())
                    .as("a probe without a signature")
                    .isEqualTo(403);
            client.put(ModelNames.ACTIVE_KEY, ByteString.utf8("not a model"));
            node.awaitText("/metrics.json", "models-failed");
            node.awaitText("/metrics.json", "is keeping its event archive in memory only");
            node.awaitText("/metrics.json", "is keeping its metrics history in memory only");
            Files.delete(obstacle);
            node.awaitText("/metrics", "kind=\"shield-missing\"");
            node.awaitText("/metrics", "kind=\"save-failed\"} 1");
            assertThat(node.neuroctl(data, 0, "status", "--timeout", "60s"))
                    .contains("no node is in service in moon")
                    .doesNotContain("event archive");
        }
    }

    @Test
    void reportsFailureToUnpackNativeLibraries() throws Exception {
        Path notADirectory = Files.createFile(folder.resolve("file"));
        try (NeurodProcess node =
                NeurodProcess.start(
                        folder.resolve("data"),
                        "--slab-size",
                        "16m",
                        "-Dio.netty.native.workdir=" + notADirectory)) {
            node.awaitText("/metrics.json", "library-missing:n1/no-quic");
        }
    }

    @Test
    void anAccessLogOnAFullDiskIsReported() throws Exception {
        Path disk = Files.createDirectory(folder.resolve("logs"));
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=4k", "tmpfs", disk.toString()),
                "mounting a file system is not allowed here");
        try (NeurodProcess node =
                NeurodProcess.start(
                        folder.resolve("data"),
                        "--slab-size",
                        "16m",
                        "--access-log",
                        disk.resolve("access.log").toString())) {
            for (int i = 0; i < 100; i++) {
                node.get("/cache/" + "a".repeat(700));
            }
            node.awaitText("/metrics.json", "save-failed:n1/no-access-log");

            assertThat(run("mount", "-o", "remount,size=16m", disk.toString())).isTrue();
            // These requests are logged too, so the node keeps trying to write.
            node.awaitText("/metrics.json", "\"problems\":[]");
        } finally {
            StartFailuresIT.unmount(disk);
        }
    }
}
