package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.edge.testing.TaggedOrigin;
import io.neurocache.raft.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Records the file writes of a real node with the JDK's flight recorder. It cannot see stores to
 * mapped memory.
 */
class EventLoopWritesIT {
    @TempDir Path folder;

    @Test
    @Tag("long")
    void neitherAnEventLoopNorTheWatchdogWritesToAFile() throws Exception {
        Path recording = folder.resolve("writes.jfr");
        String recorder =
                "-XX:StartFlightRecording:settings=none,+jdk.FileWrite#enabled=true,+jdk.FileForce#enabled=true,filename="
                        + recording;
        try (TaggedOrigin origin = TaggedOrigin.start();
                NeurodProcess node =
                        NeurodProcess.start(
                                folder.resolve("data"),
                                recorder,
                                "--slab-size",
                                "16m",
                                "--access-log",
                                folder.resolve("access.log").toString(),
                                "--origins",
                                NeurodProcess.origins(folder, origin.origin().address())
                                        .toString());
                RaftClient client = node.raftClient(Duration.ofSeconds(30))) {
            node.awaitMetric("held", 1);
            assertThat(node.get("/page").statusCode()).isEqualTo(200);
            assertThat(node.put("/cache/upload", new byte[100_000]).statusCode())
                    .isBetween(201, 202);
            assertThat(node.post("/purge", "{\"keys\":[\"upload\"]}").statusCode())
                    .isBetween(200, 202);
            client.put(ByteString.utf8("key"), ByteString.utf8("value"));
            client.snapshot();
            node.await(
                    () -> Files.exists(folder.resolve("data/metrics-history")),
                    "the history is saved");
            node.stop();
        }

        Set<String> writes = new TreeSet<>();
        for (RecordedEvent event : RecordingFile.readAllEvents(recording)) {
            writes.add(event.getThread().getJavaName() + " " + event.getString("path"));
        }
        assertThat(writes)
                .anyMatch(write -> write.startsWith("raft-1-lease "))
                .anyMatch(write -> write.startsWith("log "))
                .noneMatch(write -> write.matches("(edge-io-\\d+|raft-1|wire|watchdog) .*"));
    }
}
