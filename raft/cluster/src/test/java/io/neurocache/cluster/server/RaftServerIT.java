package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.server.RaftServerConfig;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a single server over real sockets and files. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class RaftServerIT {
    @TempDir Path directory;

    @Test
    void singleServerServesEveryKindOfRequest() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            servers.leader();
            try (Client client = servers.client(1)) {
                long index = assertInstanceOf(Reply.Written.class, client.put("a", "1")).index();
                assertEquals(new Reply.Found(ByteString.utf8("1"), index), client.get("a"));
                assertEquals(
                        new Reply.Found(ByteString.utf8("1"), index),
                        client.get("a", Consistency.STALE));
                Content one = new Content.Value(ByteString.utf8("1"));
                ByteString two = ByteString.utf8("2");
                ByteString key = ByteString.utf8("a");
                assertInstanceOf(
                        Reply.Written.class,
                        client.call(new KvRequest.Cas(4, key, one, two, WriteId.NONE)));
                assertInstanceOf(
                        Reply.CasFailed.class,
                        client.call(new KvRequest.Cas(5, key, one, two, WriteId.NONE)));
                client.put("b", "3");
                assertEquals(
                        new Reply.Scanned(
                                List.of(
                                        new Reply.Item(key, new Content.Value(two)),
                                        new Reply.Item(
                                                ByteString.utf8("b"),
                                                new Content.Value(ByteString.utf8("3")))),
                                false),
                        client.call(
                                new KvRequest.Scan(
                                        6,
                                        ByteString.EMPTY,
                                        ByteString.EMPTY,
                                        10,
                                        false,
                                        Consistency.LINEARIZABLE)));
                assertEquals(
                        new Reply.Done(), client.call(new KvRequest.Del(7, key, WriteId.NONE)));
                assertCode(
                        ErrorCode.NOT_FOUND, client.call(new KvRequest.Del(8, key, WriteId.NONE)));
                assertCode(ErrorCode.NOT_FOUND, client.get("a"));
                Reply.Status statusReply =
                        assertInstanceOf(
                                Reply.Status.class, client.call(new ServerRequest.Status(9)));
                assertEquals("leader", statusReply.status().role());
                assertEquals(1, statusReply.status().keys());
                assertEquals(
                        new Reply.Members(
                                List.of(
                                        new Reply.Member(
                                                1,
                                                servers.address(1),
                                                "",
                                                Reply.MemberKind.VOTER,
                                                false))),
                        client.call(new ServerRequest.Members(10)));
            }
        }
    }

    static void assertCode(ErrorCode code, Reply reply) {
        assertEquals(code, assertInstanceOf(Reply.Failed.class, reply).code());
    }

    @Test
    void acknowledgedWritesSurviveARestart() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            servers.put("a", "1");
            servers.stop(1);
            servers.start(1);
            servers.put("b", "2");
            servers.leader();
            try (Client client = servers.client(1)) {
                assertInstanceOf(Reply.Found.class, client.get("a"));
                assertInstanceOf(Reply.Written.class, client.call(new ServerRequest.Snapshot(7)));
                client.put("c", "3");
            }
            servers.stop(1);
            servers.start(1);
            servers.leader();
            try (Client client = servers.client(1)) {
                for (String key : List.of("a", "b", "c")) {
                    assertInstanceOf(Reply.Found.class, client.get(key));
                }
                assertTrue(servers.status(1).snapshot() > 0, servers::states);
            }
        }
    }

    @Test
    void acknowledgedWritesSurviveACrash() throws IOException {
        Path copied = directory.resolve("copied");
        try (Servers servers = Servers.started(directory.resolve("first"), 1)) {
            for (int i = 0; i < 20; i++) {
                servers.put("k" + i, "v" + i);
            }
            Configs.copy(servers.directory(1), copied.resolve("n1"));
        }
        try (Servers servers = new Servers(copied, 1)) {
            servers.start(1);
            servers.leader();
            try (Client client = servers.client(1)) {
                for (int i = 0; i < 20; i++) {
                    Reply.Found found = assertInstanceOf(Reply.Found.class, client.get("k" + i));
                    assertEquals(ByteString.utf8("v" + i), found.value());
                }
            }
        }
    }

    @Test
    void takesASnapshotWhenTheLogHasGrown() throws IOException {
        try (Servers servers = new Servers(directory, 1)) {
            servers.configure(config -> Configs.withSnapshotBytes(config, 4096));
            servers.start(1);
            servers.put("a", "x".repeat(5000));
            Servers.await(() -> servers.status(1).snapshot() > 0, servers::states);
            long first = servers.status(1).snapshot();
            servers.put("b", "y".repeat(5000));
            Servers.await(() -> servers.status(1).snapshot() > first, servers::states);
        }
    }

    @Test
    void retriedWriteIsAppliedOnceAcrossARestart() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            servers.leader();
            Reply first;
            try (Client client = servers.client(1)) {
                first = client.put("a", "1", new WriteId("c1", 1));
                client.put("a", "2");
            }
            servers.stop(1);
            servers.start(1);
            servers.leader();
            try (Client client = servers.client(1)) {
                assertEquals(first, client.put("a", "1", new WriteId("c1", 1)));
                Reply.Found found = assertInstanceOf(Reply.Found.class, client.get("a"));
                assertEquals(ByteString.utf8("2"), found.value());
            }
        }
    }

    @Test
    void closeIsIdempotent() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            servers.leader();
            ClusterServer server = servers.running(1);
            server.close();
            server.close();
        }
    }

    private static Reply sendToLeader(ClusterServer server, List<ByteString> purged) {
        return sendToLeader(
                server,
                id -> new EdgeRequest.Purge(id, EdgeRequest.Purge.Target.KEYS, purged, false));
    }

    private static Reply sendToLeader(ClusterServer server, LongFunction<EdgeRequest> request) {
        BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
        server.sendToLeader(request::apply, replies::add);
        Servers.await(() -> !replies.isEmpty(), () -> "no reply");
        return replies.element();
    }

    @Test
    void requestsOfTheEdgeWaitUntilThisServerIsElected() throws IOException {
        // This is more data than the Raft core accepts at once.
        List<ByteString> names =
                IntStream.range(0, 1000)
                        .mapToObj(i -> ByteString.utf8(i + "x".repeat(128)))
                        .toList();
        try (Servers servers = new Servers(directory, 1)) {
            assertInstanceOf(Reply.Purged.class, sendToLeader(servers.start(1), names));
        }
    }

    @Test
    void invalidRequestsOfTheEdgeAreRejected() throws IOException {
        try (Servers servers = Servers.started(directory, 1)) {
            ClusterServer server = servers.running(1);
            Reply invalid = sendToLeader(server, List.of(ByteString.EMPTY));
            assertEquals(
                    ErrorCode.INVALID_REQUEST,
                    assertInstanceOf(Reply.Failed.class, invalid).code());
            ByteString long16K = ByteString.utf8("\"".repeat(16 << 10));
            List<ByteString> names = Collections.nCopies(600, long16K);
            assertTrue(sendToLeader(server, names).hasCode(ErrorCode.INVALID_REQUEST));
            Reply tooLarge =
                    sendToLeader(server, id -> new EdgeRequest.Place(id, 1, 0, List.of(), names));
            assertEquals(
                    ErrorCode.TOO_LARGE, assertInstanceOf(Reply.Failed.class, tooLarge).code());
            servers.put("a", "1");
        }
    }

    @Test
    void serverThatIsNotRunningRepliesImmediately() throws IOException {
        ClusterServerConfig config =
                ClusterServerConfig.of(
                        RaftServerConfig.of(
                                1,
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                List.of(new MemberAddress(1, "127.0.0.1", 7000, "")),
                                directory,
                                PortSecurity.NONE,
                                Duration.ZERO),
                        "test",
                        ClusterServerConfig.LEASE);
        ClusterServer server = new ClusterServer(config);
        assertIsNotRunning(server);
        server.close();
        ClusterServer started = new ClusterServer(config);
        started.start(
                new ClusterListener() {
                    @Override
                    public void leaderChanged(long term, int leader) {}

                    @Override
                    public void failed(String message) {}
                },
                null);
        started.close();
        assertIsNotRunning(started);
    }

    private static void assertIsNotRunning(ClusterServer server) {
        List<Object> results = new ArrayList<>();
        server.sendToLeader(ServerRequest.Snapshot::new, results::add);
        server.findCacheEntries(List.of(ByteString.utf8("a")), results::add);
        server.listCacheEntries(ByteString.EMPTY, 10, results::add);
        server.readValue(ByteString.utf8("a"), results::add);
        server.sendSideChannel(2, ByteString.utf8("{}"));
        assertEquals(ErrorCode.NO_LEADER, ((Reply.Failed) results.removeFirst()).code());
        assertEquals(List.of(List.of(), List.of(), Optional.empty()), results);
    }
}
