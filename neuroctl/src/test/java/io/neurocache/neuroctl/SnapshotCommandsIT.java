package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.cluster.recovery.ClusterRecovery;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.cluster.state.TreeTable;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.HardState;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.server.StateMachine;
import io.neurocache.raft.wire.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Saves and restores damaged data. */
@Tag("long")
class SnapshotCommandsIT {
    private static final Reply NOT_FOUND = new Reply.Failed(ErrorCode.NOT_FOUND, "not found");

    @TempDir Path folder;

    private final AtomicInteger snapshots = new AtomicInteger();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private volatile int knownLeader = 1;

    private int run(String... args) {
        return TestNeuroctl.create(
                        InputStream.nullInputStream(),
                        OutputStream.nullOutputStream(),
                        new PrintStream(err, true, UTF_8),
                        Io.Terminals.NONE,
                        Map.of("XDG_CONFIG_HOME", folder.toString()))
                .run(List.of(args));
    }

    private int save(Path file, int damagedSnapshots) throws IOException {
        try (FakeServer leader =
                        new FakeServer(request -> Optional.of(reply(request, damagedSnapshots)));
                FakeServer follower = new FakeServer(_ -> Optional.of(NOT_FOUND))) {
            String endpoints = leader.endpoint() + "," + follower.endpoint();
            return run("snapshot", "save", file.toString(), "--endpoints", endpoints);
        }
    }

    private Reply reply(Request request, int damagedSnapshots) {
        if (request instanceof ServerRequest.Status) {
            return new Reply.Status(
                    new NodeStatus(
                            1,
                            "0.1.0",
                            1,
                            "follower",
                            1,
                            knownLeader,
                            1,
                            1,
                            1,
                            0,
                            0,
                            0,
                            1,
                            List.of(),
                            1,
                            1));
        }
        if (request instanceof ServerRequest.ReadSnapshot(long _, long index, long offset)) {
            return offset > 0 && index <= damagedSnapshots
                    ? new Reply.Failed(ErrorCode.INTERNAL, "damaged")
                    : new Reply.Piece(ByteString.utf8(index + ";"), offset > 0);
        }
        return request instanceof ServerRequest.Snapshot
                ? new Reply.Written(snapshots.incrementAndGet())
                : NOT_FOUND;
    }

    @Test
    void aFailedDownloadStartsOver() throws IOException {
        Path file = folder.resolve("backup.snap");
        assertEquals(0, save(file, 2));
        assertEquals("3;3;", Files.readString(file));
    }

    @Test
    void theThirdFailureReportsTheErrorOfTheLeader() throws IOException {
        Path file = folder.resolve("backup.snap");
        assertEquals(1, save(file, 3));
        assertThat(err.toString(UTF_8)).contains("error: damaged");
        assertFalse(Files.exists(file));
    }

    @Test
    void aDownloadToADeviceDoesNotStartOver() throws IOException {
        assertEquals(1, save(Path.of("/dev/null"), 1));
        assertEquals(1, snapshots.get());
    }

    @Test
    void theHintForAnUnusableSurvivorNamesOtherSources() throws IOException {
        String survivor = Files.createDirectory(folder.resolve("old")).toString();
        assertEquals(1, run("snapshot", "restore", survivor, "--data-dir", folder + "/new"));
        assertThat(err.toString(UTF_8)).contains("a backup");
    }

    @Test
    void restoreCleansUpAfterAnInterruptedRestore() throws Exception {
        Path left = Files.createDirectories(folder.resolve("new/raft.tmp"));
        String source = Files.writeString(folder.resolve("other.snap"), "no snapshot").toString();
        assertEquals(1, run("snapshot", "restore", source, "--data-dir", folder + "/new"));
        assertThat(err.toString(UTF_8)).contains("not a complete snapshot");
        assertTrue(Files.notExists(left));
    }

    @Test
    void restoreAcceptsTheRootOfANewFileSystem() throws Exception {
        Path lostAndFound = Files.createDirectories(folder.resolve("new/lost+found"));
        String source = snapshotOfOneKey().toString();

        assertEquals(0, run("snapshot", "restore", source, "--data-dir", folder + "/new"));
        assertThat(lostAndFound).isEmptyDirectory();
        // Read the restored directory back by using it as the source of another restore.
        assertEquals(
                1,
                ClusterRecovery.restore(folder.resolve("new/raft"), folder.resolve("copy"), 1)
                        .keys());
    }

    private Path snapshotOfOneKey() throws IOException {
        Path file = folder.resolve("backup.snap");
        try (TreeTable table = TreeTable.create(folder.resolve("tree"))) {
            var machine = new KvStateMachine(table, PurgeHistory.MAX_BYTES, 1);
            ByteString key = ByteString.utf8("key");
            machine.apply(1, new KvRequest.Put(1, key, key, WriteId.NONE).encoded());
            try (StateMachine.Frozen frozen = machine.freeze();
                    OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
                frozen.write(new SnapshotMeta(1, 1, Configuration.of(List.of(1))), out);
            }
        }
        return file;
    }

    @Test
    void saveSaysWhenItHasToWaitForALeader() throws IOException {
        Path file = folder.resolve("backup.snap");
        assertEquals(0, save(file, 0));
        assertThat(err.toString(UTF_8)).doesNotContain("waiting");
        knownLeader = HardState.NONE;
        assertEquals(0, save(file, 0));
        assertThat(err.toString(UTF_8)).contains("waiting for a leader");
    }
}
