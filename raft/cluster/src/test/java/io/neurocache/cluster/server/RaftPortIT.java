package io.neurocache.cluster.server;

import static io.neurocache.cluster.server.Client.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the Raft port with clients that are faulty or hostile. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Isolated
@Tag("long")
class RaftPortIT {
    private static final String GET = "{\"id\":1,\"op\":\"get\",\"key\":\"a\"}";

    @TempDir Path directory;
    private Servers servers;

    @BeforeEach
    void start() throws IOException {
        servers = Servers.started(directory, 1);
        servers.leader();
        servers.put("a", "1");
    }

    /** Checks that the port still replies after a test, and that no server has failed. */
    @AfterEach
    void assertStillServing() throws IOException {
        try (Servers ending = servers;
                Client client = ending.client(1)) {
            assertInstanceOf(Reply.Found.class, client.get("a"));
        }
    }

    @Test
    void emptyFrameIsRejectedAndTheNextIsRead() throws IOException {
        try (Client client = servers.client(1)) {
            client.sendRaw(new byte[4]);
            client.sendRaw(frame(GET));
            RaftServerIT.assertCode(ErrorCode.INVALID_REQUEST, client.receive());
            assertInstanceOf(Reply.Found.class, client.receive());
        }
    }

    @Test
    void oversizedFrameClosesTheConnection() throws IOException {
        for (int length : new int[] {Frames.MAX_BYTES + 1, Integer.MAX_VALUE, -1, 1 << 31}) {
            try (Client client = servers.client(1)) {
                client.sendRaw(ByteBuffer.allocate(8).putInt(length).array());
                RaftServerIT.assertCode(ErrorCode.TOO_LARGE, client.receive());
                assertTrue(client.isAtEnd());
            }
        }
    }

    @Test
    void malformedRequestsDoNotAffectValidOnes() throws IOException {
        List<String> malformed =
                List.of(
                        "x",
                        "{}",
                        "[]",
                        "{\"id\":1}",
                        "{\"id\":1,\"op\":\"eval\"}",
                        "{\"id\":1,\"op\":\"put\",\"key\":\"a\"}",
                        "{\"id\":1,\"op\":\"get\",\"key\":\"\"}",
                        GET + GET,
                        GET.substring(0, GET.length() - 1),
                        "[".repeat(5000),
                        "\u0000\u0001\ufeff");
        try (Client client = servers.client(1)) {
            for (String bad : malformed) {
                client.sendRaw(frame(bad));
                client.sendRaw(frame(GET));
                assertInstanceOf(Reply.Failed.class, client.receive(), () -> "to " + bad);
                assertInstanceOf(Reply.Found.class, client.receive(), () -> "after " + bad);
            }
        }
    }

    @Test
    void frameMayArriveByteByByte() throws IOException {
        try (Client client = servers.client(1)) {
            for (byte one : frame(GET)) {
                client.sendRaw(new byte[] {one});
            }
            assertInstanceOf(Reply.Found.class, client.receive());
        }
    }

    @Test
    void clientThatClosesItsOutputGetsItsReplies() throws IOException {
        try (Client client = servers.client(1)) {
            for (int i = 1; i <= 50; i++) {
                client.send(new KvRequest.Get(i, ByteString.utf8("a"), Consistency.LINEARIZABLE));
            }
            client.sendRaw(new byte[] {0, 0, 0, 9, '{'});
            client.closeOutput();
            for (int i = 1; i <= 50; i++) {
                assertInstanceOf(Reply.Found.class, client.receive());
            }
            assertTrue(client.isAtEnd());
        }
    }

    @Test
    void randomBytesDoNoHarm() throws IOException {
        Random random = new Random(7);
        for (int i = 0; i < 300; i++) {
            byte[] bytes = new byte[random.nextInt(3000)];
            random.nextBytes(bytes);
            if (bytes.length > 4 && random.nextBoolean()) {
                // A valid length, so that the payload is parsed.
                ByteBuffer.wrap(bytes).putInt(random.nextInt(1, bytes.length));
            }
            try (Client client = servers.client(1)) {
                client.sendRaw(bytes);
            } catch (SocketException e) {
                // The server has closed the connection already, as it should.
                assertTrue(bytes.length > 4, () -> "closed over nothing: " + e);
            }
        }
    }

    @Test
    void mutatedRequestsGetAReplyOrCloseTheConnection() throws IOException {
        Random random = new Random(11);
        String put =
                "{\"id\":3,\"op\":\"put\",\"key\":\"zz\",\"value\":\"v\",\"client\":\"c\",\"seq\":1}";
        for (String good : List.of(GET, put, "{\"id\":4,\"op\":\"scan\",\"limit\":3}")) {
            try (Client client = servers.client(1)) {
                for (int i = 0; i < 400; i++) {
                    byte[] bytes = frame(good);
                    for (int n = random.nextInt(1, 4); n > 0; n--) {
                        bytes[random.nextInt(4, bytes.length)] = (byte) random.nextInt();
                    }
                    client.sendRaw(bytes);
                    client.receive();
                }
            }
        }
    }

    @Test
    void unknownServerIsRejected() throws IOException {
        String hello =
                "{\"rpc\":\"Hello\",\"protocol\":2,\"cluster\":\"%s\",\"from\":%d,\"to\":%d,\"directory\":3}";
        String vote =
                "{\"rpc\":\"RequestVote\",\"term\":99,\"candidateId\":%d,\"to\":1,\"lastLogIndex\":9,"
                    + "\"lastLogTerm\":9,\"transfer\":true}";
        List<List<String>> talks =
                List.of(
                        List.of(vote.formatted(2)),
                        List.of(hello.formatted("other", 2, 1)),
                        List.of(
                                hello.replace(":2,", ":3,\"minProtocol\":3,\"clusterVersion\":3,")
                                        .formatted(Servers.CLUSTER, 2, 1)),
                        List.of(hello.formatted(Servers.CLUSTER, 2, 3)),
                        List.of(hello.formatted(Servers.CLUSTER, 1, 1)),
                        List.of(hello.formatted(Servers.CLUSTER, 2, 1), vote.formatted(3)),
                        List.of("{\"rpc\":\"Nonsense\"}"),
                        List.of("{\"rpc\":"));
        for (List<String> talk : talks) {
            try (Client client = servers.client(1)) {
                for (String text : talk) {
                    client.sendRaw(frame(text));
                }
                String frame = client.receiveText();
                if (frame.contains("\"Hello\"")) {
                    frame = client.receiveText();
                }
                assertThat(frame).contains("\"Refused\"");
                assertTrue(client.isAtEnd());
            }
        }
        assertEquals(1, servers.status(1).leader());
    }

    /** Two hosts can have the same id while one replaces the other. */
    @Test
    void aServerIsConnectedFromOneDirectoryOnly() throws IOException {
        String hello =
                "{\"rpc\":\"Hello\",\"protocol\":2,\"cluster\":\"%s\",\"from\":2,\"to\":1,\"directory\":%d}";
        try (Client old = servers.client(1);
                Client replacement = servers.client(1)) {
            old.sendRaw(frame(hello.formatted(Servers.CLUSTER, 3)));
            assertThat(old.receiveText()).contains("\"Hello\"");
            replacement.sendRaw(frame(hello.formatted(Servers.CLUSTER, 4)));
            assertThat(replacement.receiveText()).contains("\"Hello\"");
            assertTrue(old.isAtEnd());
            replacement.sendRaw(frame(hello.formatted(Servers.CLUSTER, 4)));
            assertThat(replacement.receiveText()).contains("\"Hello\"");
        }
    }
}
