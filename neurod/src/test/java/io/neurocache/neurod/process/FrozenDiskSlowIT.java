package io.neurocache.neurod.process;

import static io.neurocache.neurod.process.StartFailuresIT.run;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.TaggedOrigin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests nodes whose slab or data directory is on a file system that blocks every write. */
class FrozenDiskSlowIT {
    @TempDir Path folder;

    @Test
    void hitsMissesPurgesAndGcContinue() throws Exception {
        Path disk = mount("disk", "64m");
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

    @Test
    void frozenLeaderIsReportedAndFencedOnlyByForce() throws Exception {
        Path disk = mount("node-1", "1g");
        try (TaggedOrigin origin = TaggedOrigin.start();
                NeurodCluster cluster =
                        NeurodCluster.start(
                                folder,
                                3,
                                "--origins",
                                NeurodProcess.origins(folder, origin.origin().address())
                                        .toString());
                RaftClient client = cluster.clientOf(1, Duration.ofSeconds(30))) {
            NeurodProcess frozen = cluster.node(0);
            if (cluster.awaitLeader() != 0) {
                client.transferLeader(1);
            }
            // A node stores a peer's object on the second request.
            get(frozen, "page");
            String old = get(frozen, "page");
            String purge = "{\"keys\":[\"page\"]}";
            assertTrue(run("fsfreeze", "-f", disk.toString()));
            try {
                frozen.awaitText("/health", "\"raft\":\"stalled\"");
                frozen.awaitText("/metrics", "kind=\"disk-stalled\"");
                frozen.await(
                        () -> frozen.log().contains("is not completing writes"),
                        "the log names the disk");
                assertEquals(503, frozen.post("/purge", purge).statusCode());
                assertEquals(old, get(frozen, "page"));
                cluster.await(() -> cluster.leader() > 0, () -> "another node leads");
                assertThatThrownBy(() -> client.fence(1, false))
                        .hasMessageContaining("is still responding");

                client.fence(1, true);
                cluster.node(1).awaitText("/health", "\"raft\":\"ok\"");
                frozen.neuroctl(
                        disk,
                        0,
                        "cache",
                        "purge",
                        "--all",
                        "--uploads",
                        "--yes",
                        "--wait",
                        "--timeout=1m");
                assertNotEquals(old, get(frozen, "page"));
                assertEquals(503, frozen.get("/health").statusCode());
            } finally {
                assertTrue(run("fsfreeze", "-u", disk.toString()));
            }
            frozen.await(() -> NeurodCluster.isHealthy(frozen), "the node rejoins");
            frozen.stop();
        } finally {
            StartFailuresIT.unmount(disk);
        }
    }

    @Test
    void anIdleNodeReportsAFrozenDisk() throws Exception {
        Path disk = mount("data", "1g");
        try (NeurodProcess node = NeurodProcess.start(disk, "--slab-size", "16m")) {
            // Reading the metrics does not count as activity.
            node.await(
                    () -> assertDoesNotThrow(() -> node.metric("uptime_s")) > 25,
                    "the node is idle");
            assertTrue(run("fsfreeze", "-f", disk.toString()));
            try {
                long frozenNanos = System.nanoTime();
                node.await(
                        () -> node.log().contains("is not completing writes"),
                        "the log names the disk");
                // The monitoring guide promises this limit.
                assertThat(Duration.ofNanos(System.nanoTime() - frozenNanos))
                        .isLessThan(Duration.ofSeconds(30));
            } finally {
                assertTrue(run("fsfreeze", "-u", disk.toString()));
            }
            node.awaitText("/health", "\"raft\":\"ok\"");
            node.stop();
        } finally {
            StartFailuresIT.unmount(disk);
        }
    }

    @Test
    void aStopDoesNotWaitForAFrozenDiskForever() throws Exception {
        Path disk = mount("data", "1g");
        try (NeurodProcess node = NeurodProcess.start(disk, "--slab-size", "16m")) {
            node.awaitMetric("held", 1);
            assertTrue(run("fsfreeze", "-f", disk.toString()));
            try {
                node.awaitText("/health", "\"raft\":\"stalled\"");
                node.signal("TERM");
                Await.until(() -> node.log().contains("did not stop in time"), node::log);
                // The kernel keeps the process until its blocked writes end, but it runs no more
                // code.
                Path status = Path.of("/proc/" + node.pid() + "/status");
                Await.until(
                        () ->
                                !node.isAlive()
                                        || assertDoesNotThrow(() -> Files.readString(status))
                                                .contains("zombie"),
                        node::log);
            } finally {
                assertTrue(run("fsfreeze", "-u", disk.toString()));
            }
            assertEquals(1, node.exitCode());
        } finally {
            StartFailuresIT.unmount(disk);
        }
    }

    private Path mount(String name, String size) throws Exception {
        String image = folder.resolve("image").toString();
        Path disk = Files.createDirectory(folder.resolve(name));
        assumeTrue(
                run("mkfs.ext4", "-q", image, size)
                        && run("mount", "-o", "loop", image, disk.toString()),
                "mounting a file system is not allowed here");
        Files.delete(disk.resolve("lost+found"));
        return disk;
    }

    private static String get(NeurodProcess node, String key) throws Exception {
        return new String(node.get("/cache/" + key).body(), UTF_8);
    }
}
