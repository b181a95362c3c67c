package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.cluster.recovery.ClusterRecovery;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.store.StorageException;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests creating new clusters from the data of failed ones. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class ClusterRecoveryIT {
    private static final WriteId FIRST = new WriteId("c1", 1);
    private static final int KEYS = 50;

    @TempDir Path directory;

    private Path target = Path.of("");
    private long writtenAt;
    private long lastTerm;

    @BeforeEach
    void setTarget() throws IOException {
        target = Files.createDirectory(directory.resolve("new")).resolve("n1");
    }

    private void fill(Servers servers) throws IOException {
        int leader = servers.leader();
        try (Client client = servers.client(leader)) {
            Reply reply = client.put("once", "1", FIRST);
            writtenAt = assertInstanceOf(Reply.Written.class, reply).index();
            for (int i = 0; i < KEYS; i++) {
                client.put("k" + i, "v" + i);
            }
        }
        servers.settle();
        lastTerm = servers.status(leader).term();
    }

    private void assertRestored() throws IOException {
        try (InputStream snapshot =
                new GZIPInputStream(Files.newInputStream(target.resolve("raft-1.snap")))) {
            String text = new String(snapshot.readAllBytes(), StandardCharsets.UTF_8);
            // Without the directory ID, the member would not be rejected after losing its disk.
            assertThat(text).contains("\"directories\":{\"1\":");
        }
        try (Servers servers = new Servers(directory.resolve("new"), 1)) {
            servers.start(1);
            assertEquals(1, servers.leader());
            assertThat(servers.status(1).term()).isGreaterThan(lastTerm);
            try (Client client = servers.client(1)) {
                for (int i = 0; i < KEYS; i++) {
                    Reply.Found found = assertInstanceOf(Reply.Found.class, client.get("k" + i));
                    assertEquals(ByteString.utf8("v" + i), found.value());
                }
                // A retry after the recovery is still recognised.
                Reply retried = client.put("once", "1", FIRST);
                assertEquals(writtenAt, assertInstanceOf(Reply.Written.class, retried).index());
                assertInstanceOf(Reply.Written.class, client.put("new", "1"));
            }
        }
    }

    @Test
    void oneSurvivorOfThreeBecomesANewCluster() throws IOException {
        Path survivor;
        try (Servers servers = Servers.started(directory.resolve("old"), 3)) {
            fill(servers);
            survivor = servers.directory(servers.follower());
        }
        assertEquals(KEYS + 1, ClusterRecovery.restore(survivor, target, 1).keys());
        assertRestored();
    }

    @Test
    void aSavedSnapshotBecomesANewCluster() throws IOException {
        Path saved;
        try (Servers servers = Servers.started(directory.resolve("old"), 1)) {
            fill(servers);
            try (Client client = servers.client(1)) {
                assertInstanceOf(Reply.Written.class, client.call(new ServerRequest.Snapshot(9)));
            }
            saved = servers.directory(1).resolve("raft-1.snap");
        }
        assertEquals(KEYS + 1, ClusterRecovery.restore(saved, target, 1).keys());
        assertRestored();
    }

    @Test
    void aFailedRecoveryLeavesNothing() throws IOException {
        try (Servers servers = Servers.started(directory.resolve("old"), 1)) {
            fill(servers);
            StorageException inUse =
                    assertThrows(
                            StorageException.class,
                            () -> ClusterRecovery.restore(servers.directory(1), target, 1));
            assertEquals(StorageException.Kind.IN_USE, inUse.kind());
        }
        Path damaged = Files.writeString(directory.resolve("damaged"), "not a snapshot");
        assertThrows(IOException.class, () -> ClusterRecovery.restore(damaged, target, 1));
        assertThrows(IOException.class, () -> ClusterRecovery.restore(directory, target, 1));
        try (Servers servers = new Servers(directory.resolve("empty"), 1)) {
            servers.startNew(1);
            servers.stop(1);
            IOException empty =
                    assertThrows(
                            IOException.class,
                            () -> ClusterRecovery.restore(servers.directory(1), target, 1));
            assertThat(empty.getMessage()).contains("does not contain any cluster data");
        }
        assertFalse(Files.exists(target));
        assertEquals(0, target.toAbsolutePath().getParent().toFile().list().length);
    }
}
