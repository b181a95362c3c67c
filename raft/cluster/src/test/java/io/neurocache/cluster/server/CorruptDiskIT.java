package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.store.StorageException;
import io.neurocache.testing.MayLogError;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests servers whose files are corrupted. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class CorruptDiskIT {
    private static final int KEYS = 40;

    private static final int HEADER_BYTES = 4096;

    /** An offset within the first record of a segment. */
    private static final int FIRST_RECORD = HEADER_BYTES + 20;

    /** This period spans several election timeouts. */
    private static final int SECONDS_WITHOUT_LEADER = 3;

    @TempDir Path directory;

    private static void flip(Path file, long offset) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(offset);
            int old = open.read();
            open.seek(offset);
            open.write(old ^ 1);
        }
    }

    private static void damageLog(Servers servers, int id) throws IOException {
        flip(servers.directory(id).resolve("log-0000000001.seg"), FIRST_RECORD);
    }

    private static void fill(Servers servers) throws IOException {
        for (int i = 0; i < KEYS; i++) {
            servers.put("k" + i, "acknowledged");
        }
        servers.settle();
    }

    /** Adds servers 2 and 3 to a cluster of one. */
    private static void grow(Servers servers) throws IOException {
        for (int id = 2; id <= 3; id++) {
            servers.startNew(id);
            try (Client client = servers.client(1)) {
                Reply reply =
                        client.call(
                                new MemberRequest.AddMember(1, id, servers.address(id), "", false));
                assertInstanceOf(Reply.Done.class, reply, reply::toString);
            }
        }
        servers.settle();
    }

    private static void assertHasKeys(Servers servers, int id) throws IOException {
        try (Client client = servers.client(id)) {
            for (int i = 0; i < KEYS; i++) {
                Reply reply = client.get("k" + i, Consistency.STALE);
                assertEquals(
                        ByteString.utf8("acknowledged"),
                        assertInstanceOf(Reply.Found.class, reply, reply::toString).value());
            }
        }
    }

    /** Checks that the server has been repaired, by making the majority depend on it. */
    private static void assertVotes(Servers servers, int repaired) throws IOException {
        int leader = servers.leader();
        servers.stop(leader == repaired ? servers.follower() : leader);
        servers.put("after", "the repair");
        assertEquals(
                "", servers.running(repaired).status().role().replaceAll("leader|follower", ""));
    }

    @Test
    void peersRepairACorruptLog() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            fill(servers);
            int damaged = servers.follower();
            servers.stop(damaged);
            damageLog(servers, damaged);
            servers.start(damaged);
            servers.settle();
            assertHasKeys(servers, damaged);
            assertVotes(servers, damaged);
        }
    }

    @Test
    void peersRepairACorruptSnapshot() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            fill(servers);
            int damaged = servers.follower();
            try (Client client = servers.client(damaged)) {
                assertInstanceOf(Reply.Written.class, client.call(new ServerRequest.Snapshot(1)));
            }
            servers.stop(damaged);
            Path files = servers.directory(damaged);
            Path snapshot = files.resolve("raft-" + damaged + ".snap");
            flip(snapshot, Files.size(snapshot) / 2);
            // Delete the saved state, so that the server has to read its snapshot.
            Files.delete(files.resolve("state").resolve("kept.gz"));
            servers.start(damaged);
            servers.settle();
            assertHasKeys(servers, damaged);
            assertVotes(servers, damaged);
        }
    }

    /** The server's snapshot was taken before the other members joined. */
    @Test
    void peersRepairACorruptSnapshotAfterClusterGrowth() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            try (Client client = servers.client(1)) {
                assertInstanceOf(Reply.Written.class, client.call(new ServerRequest.Snapshot(1)));
            }
            grow(servers);
            servers.stop(1);
            Path files = servers.directory(1);
            Path snapshot = files.resolve("raft-1.snap");
            flip(snapshot, Files.size(snapshot) / 2);
            Files.delete(files.resolve("state").resolve("kept.gz"));
            servers.start(1);
            servers.settle();
            assertHasKeys(servers, 1);
            assertVotes(servers, 1);
        }
    }

    /**
     * Only the server's settings, and nothing on its disk, show that the cluster has other members.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void peersRepairALostLogAfterClusterGrowth(boolean hasSnapshot) throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            if (hasSnapshot) {
                try (Client client = servers.client(1)) {
                    assertInstanceOf(
                            Reply.Written.class, client.call(new ServerRequest.Snapshot(1)));
                }
            }
            grow(servers);
            servers.stop(1);
            Path log = servers.directory(1).resolve("log-0000000001.seg");
            try (RandomAccessFile open = new RandomAccessFile(log.toFile(), "rw")) {
                open.seek(HEADER_BYTES);
                open.write(new byte[1 << 20]);
            }
            List<MemberAddress> members = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                members.add(new MemberAddress(id, "127.0.0.1", servers.port(id), ""));
            }
            servers.configure(config -> Configs.withMembers(config, members));
            servers.start(1);
            servers.settle();
            assertHasKeys(servers, 1);
            assertVotes(servers, 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @MayLogError("is corrupt; restart the node")
    void runtimeCorruptionReachesNoClientOrSnapshot(boolean isSnapshot) throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            servers.put("only", "acknowledged");
            Path tree = servers.directory(1).resolve("state").resolve("kv-0.tree");
            flip(tree, Files.readString(tree, StandardCharsets.ISO_8859_1).indexOf("acknowledged"));
            try (Client client = servers.client(1)) {
                client.send(
                        isSnapshot
                                ? new ServerRequest.Snapshot(1)
                                : new KvRequest.Get(
                                        1, ByteString.utf8("only"), Consistency.LINEARIZABLE));
                Servers.await(
                        () -> servers.failures().toString().contains(tree + " is corrupt"),
                        servers::states);
            }
            servers.stop(1);
            servers.failures().clear();
            servers.start(1);
            servers.leader();
            try (Client client = servers.client(1)) {
                assertEquals(
                        ByteString.utf8("acknowledged"),
                        assertInstanceOf(Reply.Found.class, client.get("only")).value());
            }
        }
    }

    /** The only intact disk lacks a write, and no leader may be elected without that write. */
    @Test
    void corruptMajorityLosesNothingSilently() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            servers.settle();
            int intact = servers.follower();
            servers.stop(intact);
            fill(servers);
            for (int id = 1; id <= 3; id++) {
                if (id != intact) {
                    servers.stop(id);
                    damageLog(servers, id);
                }
            }
            for (int id = 1; id <= 3; id++) {
                servers.start(id);
            }
            Servers.await(
                    () -> servers.status(intact).uptimeSeconds() >= SECONDS_WITHOUT_LEADER,
                    servers::states);
            for (int id = 1; id <= 3; id++) {
                assertEquals(0, servers.status(id).leader(), servers::states);
                assertEquals(
                        id != intact,
                        servers.status(id).role().equals(NodeStatus.REPAIRING),
                        servers::states);
            }
        }
    }

    @Test
    void singleServerDoesNotStart() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            fill(servers);
            servers.stop(1);
            damageLog(servers, 1);
            StorageException e = assertThrows(StorageException.class, () -> servers.start(1));
            assertEquals(StorageException.Kind.CORRUPT, e.kind());
        }
    }
}
