package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster of several servers over real sockets and files. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class RaftClusterIT {
    @TempDir Path directory;

    @Test
    void writesReachAllServers() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            servers.put("a", "1");
            servers.settle();
            for (int id = 1; id <= 3; id++) {
                assertEquals(1, servers.status(id).keys());
                try (Client client = servers.client(id)) {
                    assertValue("1", client.get("a", Consistency.STALE));
                }
            }
            try (Client client = servers.client(servers.leader())) {
                assertValue("1", client.get("a"));
            }
        }
    }

    private static void assertValue(String value, Reply reply) {
        assertEquals(ByteString.utf8(value), assertInstanceOf(Reply.Found.class, reply).value());
    }

    @Test
    void followerRedirectsToTheLeader() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            int follower = servers.follower();
            int leader = servers.leader();
            try (Client client = servers.client(follower)) {
                for (Reply reply : List.of(client.put("a", "1"), client.get("a"))) {
                    assertEquals(
                            servers.address(leader),
                            assertInstanceOf(Reply.NotLeader.class, reply).leader());
                }
                assertInstanceOf(
                        Reply.NotLeader.class,
                        client.call(new MemberRequest.RemoveMember(9, leader)));
                assertInstanceOf(
                        Reply.NotLeader.class,
                        client.call(new MemberRequest.TransferLeader(10, 0)));
            }
        }
    }

    @Test
    void anotherServerBecomesLeaderAfterAStop() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            servers.put("a", "1");
            int old = servers.leader();
            servers.stop(old);
            servers.put("b", "2");
            assertNotEquals(old, servers.leader());
            servers.start(old);
            servers.put("c", "3");
            servers.settle();
            assertEquals(3, servers.status(old).keys());
        }
    }

    @Test
    void minorityRejectsWritesAndReads() throws IOException {
        try (Servers servers = new Servers(directory, 3)) {
            servers.configure(config -> Configs.withTimeout(config, Duration.ofSeconds(1)));
            for (int id = 1; id <= 3; id++) {
                servers.start(id);
            }
            servers.put("a", "1");
            int left = servers.leader();
            for (int id = 1; id <= 3; id++) {
                if (id != left) {
                    servers.stop(id);
                }
            }
            try (Client client = servers.client(left)) {
                ErrorCode first = code(client.put("b", "2"));
                assertTrue(
                        first == ErrorCode.TIMEOUT || first == ErrorCode.NO_LEADER,
                        () -> "unexpected reply " + first);
                Servers.await(() -> servers.status(left).leader() == 0, servers::states);
                assertEquals(ErrorCode.NO_LEADER, code(client.put("c", "3")));
                assertEquals(ErrorCode.NO_LEADER, code(client.get("a")));
                assertValue("1", client.get("a", Consistency.STALE));
            }
        }
    }

    private static ErrorCode code(Reply reply) {
        return assertInstanceOf(Reply.Failed.class, reply).code();
    }

    @Test
    void servesManyConcurrentClients() throws Exception {
        int clients = 120;
        int each = 20;
        try (Servers servers = Servers.started(directory, 3)) {
            int leader = servers.leader();
            List<Callable<Integer>> tasks = new ArrayList<>();
            for (int c = 0; c < clients; c++) {
                String name = "c" + c;
                tasks.add(() -> {
                    try (Client client = servers.client(leader)) {
                        return writeAndRead(client, name, each);
                    }
                });
            }
            int written = 0;
            for (int count : all(tasks)) {
                written += count;
            }
            servers.settle();
            assertEquals(clients * each, written);
            for (int id = 1; id <= 3; id++) {
                assertEquals((long) clients * each, servers.status(id).keys());
            }
        }
    }

    private static int writeAndRead(Client client, String name, int each) throws IOException {
        int written = 0;
        for (int i = 0; i < each; i++) {
            Reply reply = client.put(name + "-" + i, "v" + i);
            assertInstanceOf(Reply.Written.class, reply);
            written++;
            assertValue("v" + i, client.get(name + "-" + i));
        }
        return written;
    }

    private static List<Integer> all(List<Callable<Integer>> tasks) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Integer> results = new ArrayList<>();
            for (Future<Integer> future : threads.invokeAll(tasks)) {
                results.add(future.get());
            }
            return results;
        }
    }

    @Test
    void retriedWritesAreAppliedOnceAcrossLeaders() throws Exception {
        int writes = 60;
        try (Servers servers = Servers.started(directory, 3)) {
            servers.put("n", "0");
            int old = servers.leader();
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<Integer> counting = threads.submit(() -> count(servers, writes));
                Servers.await(() -> servers.status(old).applied() > 20, servers::states);
                try (Client client = servers.client(old)) {
                    client.call(new MemberRequest.TransferLeader(1, 0));
                }
                assertEquals(writes, counting.get());
            } catch (ExecutionException e) {
                throw new AssertionError(servers.states(), e);
            }
            Servers.await(() -> servers.leader() != old, servers::states);
            try (Client client = servers.client(servers.leader())) {
                assertValue(String.valueOf(writes), client.get("n"));
            }
        }
    }

    /** Increments a counter with cas, and retries each write with its number until it is done. */
    private static int count(Servers servers, int writes) throws IOException {
        int done = 0;
        int at = 1;
        while (done < writes) {
            try (Client client = servers.client(at)) {
                while (done < writes) {
                    Reply reply =
                            client.call(
                                    cas(
                                            client.nextId(),
                                            String.valueOf(done),
                                            String.valueOf(done + 1),
                                            new WriteId("counter", done + 1)));
                    if (!(reply instanceof Reply.Written)) {
                        boolean isOpen =
                                Servers.isHarmless(reply)
                                        || (reply instanceof Reply.Failed failed
                                                && failed.code() == ErrorCode.TIMEOUT);
                        assertTrue(isOpen, () -> "unexpected reply " + reply);
                        break;
                    }
                    done++;
                }
            }
            at = at % 3 + 1;
        }
        return done;
    }

    @Test
    void writeAppliedByAStoppedLeaderIsNotRepeated() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            servers.put("n", "0");
            servers.settle();
            int old = servers.leader();
            long before = servers.status(old).applied();
            WriteId writeId = new WriteId("once", 1);
            try (Client client = servers.client(old)) {
                client.send(cas(1, "0", "1", writeId));
                Servers.await(() -> servers.status(old).applied() > before, servers::states);
            }
            // The client never read the reply. Reset the value, so that a retry cannot tell from it
            // that the write succeeded.
            servers.put("n", "0");
            servers.stop(old);
            try (Client client = servers.client(servers.leader())) {
                Reply again = client.call(cas(2, "0", "1", writeId));
                long index = assertInstanceOf(Reply.Written.class, again, again::toString).index();
                assertEquals(before + 1, index);
                assertValue("0", client.get("n"));
            }
        }
    }

    private static Request cas(long id, String expect, String value, WriteId writeId) {
        return new KvRequest.Cas(
                id,
                ByteString.utf8("n"),
                new Content.Value(ByteString.utf8(expect)),
                ByteString.utf8(value),
                writeId);
    }

    @Test
    void restartedServerReceivesTheSnapshot() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            servers.put("before", "x");
            int away = servers.follower();
            servers.stop(away);
            int leader = servers.leader();
            try (Client client = servers.client(leader)) {
                for (int i = 0; i < 200; i++) {
                    assertInstanceOf(Reply.Written.class, client.put("k" + i, i + "y".repeat(500)));
                }
                client.call(new KvRequest.Del(1000, ByteString.utf8("before"), WriteId.NONE));
                Reply.Written taken =
                        assertInstanceOf(
                                Reply.Written.class, client.call(new ServerRequest.Snapshot(1001)));
                assertTrue(taken.index() >= 200, () -> "taken at " + taken.index());
            }
            servers.start(away);
            Servers.await(() -> servers.status(away).snapshot() >= 200, servers::states);
            servers.put("after", "z");
            servers.settle();
            NodeStatus status = servers.status(away);
            assertEquals(201, status.keys());
            try (Client client = servers.client(away)) {
                assertValue("199" + "y".repeat(500), client.get("k199", Consistency.STALE));
                assertEquals(ErrorCode.NOT_FOUND, code(client.get("before", Consistency.STALE)));
            }
            // State from a snapshot survives a restart.
            servers.stop(away);
            servers.start(away);
            servers.settle();
            assertEquals(201, servers.status(away).keys());
        }
    }

    @Test
    void newServerJoinsAsLearnerThenVotes() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            servers.put("a", "1");
            int leader = servers.leader();
            servers.startNew(4);
            try (Client client = servers.client(leader)) {
                assertEquals(
                        new Reply.Done(),
                        client.call(
                                new MemberRequest.AddMember(1, 4, servers.address(4), "", true)));
                Servers.await(() -> servers.status(4).role().equals("learner"), servers::states);
                Servers.await(() -> servers.status(4).keys() == 1, servers::states);
                try (Client ofLearner = servers.client(4)) {
                    assertEquals(
                            servers.address(leader),
                            assertInstanceOf(Reply.NotLeader.class, ofLearner.get("a")).leader());
                }
                assertEquals(new Reply.Done(), client.call(new MemberRequest.PromoteMember(2, 4)));
                Reply.Members members =
                        assertInstanceOf(
                                Reply.Members.class, client.call(new ServerRequest.Members(3)));
                assertEquals(
                        new Reply.Member(4, servers.address(4), "", Reply.MemberKind.VOTER, false),
                        members.members().getLast());
            }
            servers.startNew(5);
            try (Client client = servers.client(leader)) {
                assertEquals(
                        new Reply.Done(),
                        client.call(
                                new MemberRequest.AddMember(1, 5, servers.address(5), "", false)));
            }
            // With five voters, three are a majority after two have stopped.
            servers.stop(servers.leader());
            servers.put("b", "2");
            servers.stop(servers.leader());
            servers.put("c", "3");
            servers.settle();
        }
    }

    @Test
    void followerAndLeaderCanBeRemoved() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            int follower = servers.follower();
            servers.remove(follower);
            // Stop the removed server. It soon forgets the leader, so the running servers would
            // never agree on one.
            servers.stop(follower);
            try (Client client = servers.client(servers.leader())) {
                assertEquals(
                        ErrorCode.NOT_FOUND,
                        code(client.call(new MemberRequest.RemoveMember(2, follower))));
            }
            servers.put("a", "1");
            int leader = servers.leader();
            servers.remove(leader);
            servers.stop(leader);
            servers.put("b", "2");
            int last = servers.leader();
            try (Client client = servers.client(last)) {
                assertEquals(
                        ErrorCode.INVALID_REQUEST,
                        code(client.call(new MemberRequest.RemoveMember(1, last))));
            }
        }
    }

    @Test
    void leadershipCanBeTransferred() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            int target = servers.follower();
            try (Client client = servers.client(servers.leader())) {
                assertEquals(
                        new Reply.Done(), client.call(new MemberRequest.TransferLeader(1, target)));
            }
            Servers.await(() -> servers.leader() == target, servers::states);
            servers.put("a", "1");
        }
    }
}
