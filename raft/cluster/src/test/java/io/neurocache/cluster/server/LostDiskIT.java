package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A voter that returns without its data no longer knows its votes and acknowledgements. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class LostDiskIT {
    /** This period spans several election timeouts. */
    private static final int SECONDS_WITHOUT_LEADER = 3;

    @TempDir Path directory;

    private static void wipe(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void assertHasWrite(Servers servers, int id, Consistency consistency)
            throws IOException {
        try (Client client = servers.client(id)) {
            Reply reply = client.get("k", consistency);
            assertEquals(
                    ByteString.utf8("acknowledged"),
                    assertInstanceOf(Reply.Found.class, reply, reply::toString).value());
        }
    }

    @Test
    void voterMustBeRemovedAndAddedAgain() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            servers.settle();
            int absent = servers.follower();
            servers.stop(absent);
            servers.put("k", "acknowledged");
            int wiped = servers.follower();
            int last = servers.leader();
            servers.stop(wiped);
            servers.stop(last);
            wipe(servers.directory(wiped));

            // Two of three servers are up, and neither has the write.
            servers.start(absent);
            servers.start(wiped);
            Servers.await(
                    () -> servers.status(wiped).uptimeSeconds() >= SECONDS_WITHOUT_LEADER,
                    servers::states);
            assertEquals(0, servers.status(absent).leader(), servers::states);
            assertEquals(NodeStatus.LOST_DISK, servers.status(wiped).role(), servers::states);

            servers.start(last);
            Servers.await(() -> servers.status(last).role().equals("leader"), servers::states);
            assertHasWrite(servers, last, Consistency.LINEARIZABLE);
            assertEquals(0, servers.status(wiped).leader(), servers::states);
            awaitRejected(servers, Set.of(wiped), absent, last);

            try (Client client = servers.client(last)) {
                Reply transfer = client.call(new MemberRequest.TransferLeader(3, wiped));
                String error = assertInstanceOf(Reply.Failed.class, transfer).message();
                assertThat(error).contains("lost its data");
                for (Request request :
                        List.of(
                                new MemberRequest.RemoveMember(1, wiped),
                                new MemberRequest.AddMember(
                                        2, wiped, servers.address(wiped), "", false))) {
                    Reply reply = client.call(request);
                    assertInstanceOf(Reply.Done.class, reply, reply::toString);
                }
            }
            servers.settle();
            assertHasWrite(servers, wiped, Consistency.STALE);
            awaitRejected(servers, Set.of(), absent, last, wiped);
        }
    }

    @Test
    void aCopyOfADirectoryWaitsForTheOtherVoters() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            servers.settle();
            int absent = servers.follower();
            servers.stop(absent);
            int restored = servers.follower();
            int last = 6 - absent - restored;
            Path backup = directory.resolve("backup");
            servers.stop(restored);
            Configs.copy(servers.directory(restored), backup);
            servers.start(restored);
            servers.put("k", "acknowledged");
            servers.stop(restored);
            servers.stop(last);
            wipe(servers.directory(restored));
            Files.move(backup, servers.directory(restored));

            // Neither has the write, and neither knows that the other used to have a longer log.
            servers.start(absent);
            servers.start(restored);
            Servers.await(
                    () -> servers.status(restored).uptimeSeconds() >= SECONDS_WITHOUT_LEADER,
                    servers::states);
            assertEquals(0, servers.status(absent).leader(), servers::states);
            assertEquals(NodeStatus.REPAIRING, servers.status(restored).role(), servers::states);

            servers.start(last);
            servers.settle();
            assertHasWrite(servers, restored, Consistency.STALE);
        }
    }

    @Test
    void aClusterWhoseDirectoriesWereAllCopiedStarts() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            servers.put("k", "acknowledged");
            for (int id = 1; id <= 3; id++) {
                servers.stop(id);
                Path copy = directory.resolve("copy");
                Configs.copy(servers.directory(id), copy);
                wipe(servers.directory(id));
                Files.move(copy, servers.directory(id));
            }
            for (int id = 1; id <= 3; id++) {
                servers.start(id);
            }
            servers.settle();
            assertHasWrite(servers, servers.leader(), Consistency.LINEARIZABLE);
        }
    }

    private static void awaitRejected(Servers servers, Set<Integer> expected, int... reporters) {
        for (int id : reporters) {
            Servers.await(
                    () -> servers.running(id).rejections().keySet().equals(expected),
                    servers::states);
        }
    }

    @Test
    void learnerReceivesTheLogAgain() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            servers.put("k", "acknowledged");
            servers.startNew(2);
            try (Client client = servers.client(1)) {
                Request add = new MemberRequest.AddMember(1, 2, servers.address(2), "", true);
                assertInstanceOf(Reply.Done.class, client.call(add));
            }
            servers.settle();
            servers.stop(2);
            wipe(servers.directory(2));
            servers.startNew(2);
            servers.settle();
            assertHasWrite(servers, 2, Consistency.STALE);
        }
    }
}
