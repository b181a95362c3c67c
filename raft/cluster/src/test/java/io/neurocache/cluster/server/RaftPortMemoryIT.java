package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import io.neurocache.testing.TestTimeouts;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the memory budget that the Raft port's clients share, which is 32 MiB in these tests. */
@Timeout(TestTimeouts.TEST_SECONDS)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
@Tag("long")
class RaftPortMemoryIT {
    private static final int MIB = 1 << 20;

    @TempDir Path directory;
    private final List<Socket> hostile = new ArrayList<>();
    private Servers servers;

    @BeforeEach
    void start() throws IOException {
        servers = Servers.started(directory, 1);
        servers.leader();
        servers.put("big", "x".repeat(MIB));
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket socket : hostile) {
            socket.close();
        }
        servers.close();
    }

    /** Sends bytes from another address. Returns false if the server closed the connection. */
    private boolean attack(byte[] bytes) throws IOException {
        InetAddress from = InetAddress.ofLiteral("127.0.0.2");
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), servers.port(1), from, 0);
        hostile.add(socket);
        return send(socket, bytes);
    }

    private static boolean send(Socket socket, byte[] bytes) throws IOException {
        try {
            socket.getOutputStream().write(bytes);
            return true;
        } catch (SocketException closed) {
            return false;
        }
    }

    /** Returns a request that is padded with whitespace to the given size. */
    private static byte[] padded(int bytes) {
        String start = "{\"id\":1,\"op\":\"get\",\"key\":\"big\"";
        return Client.frame(start + " ".repeat(bytes - start.length() - 1) + "}");
    }

    @Test
    void incompleteFramesDoNotDisplaceOtherClients() throws IOException {
        byte[] request = padded(4 * MIB);
        byte[] incomplete = Arrays.copyOf(padded(2 * MIB), 2 * MIB);
        try (Client client = servers.client(1)) {
            client.sendRaw(Arrays.copyOf(request, 3 * MIB));
            for (int i = 0; i < 40; i++) {
                attack(incomplete);
            }
            client.sendRaw(Arrays.copyOfRange(request, 3 * MIB, request.length));
            assertInstanceOf(Reply.Found.class, client.receiveFrame().reply());
        }
        assertTrue(served(new byte[] {' ', ' ', ' ', '}'}) < hostile.size(), "all were kept");
    }

    /** Completes the frames of the other address, and returns how many get their value. */
    private int served(byte[] rest) throws IOException {
        int served = 0;
        for (Socket socket : hostile) {
            try {
                socket.getOutputStream().write(rest);
                byte[] length = socket.getInputStream().readNBytes(Frames.LENGTH_BYTES);
                served += length.length > 0 && ByteBuffer.wrap(length).getInt() > MIB ? 1 : 0;
            } catch (SocketException closed) {
                // The server has closed this connection to free memory.
            }
            socket.close();
        }
        return served;
    }

    @Test
    void unreadRepliesDoNotDisplaceOtherClients() throws IOException {
        byte[] one = padded(64);
        ByteBuffer many = ByteBuffer.allocate(200 * one.length);
        while (many.hasRemaining()) {
            many.put(one);
        }
        try (Client client = servers.client(1)) {
            for (int i = 0; i < 30; i++) {
                assertTrue(attack(many.array()));
                assertInstanceOf(Reply.Found.class, client.get("big"));
            }
        }
    }

    @Test
    void requestBurstDoesNotCloseTheConnection() throws IOException {
        try (Client client = servers.client(1)) {
            for (int id = 1; id <= 100; id++) {
                client.send(
                        new KvRequest.Get(id, ByteString.utf8("big"), Consistency.LINEARIZABLE));
            }
            for (int id = 1; id <= 100; id++) {
                if (client.receiveFrame().reply() instanceof Reply.Failed failed) {
                    assertEquals(ErrorCode.OVERLOADED, failed.code());
                }
            }
            assertInstanceOf(Reply.Found.class, client.get("big"));
        }
    }

    @Test
    void shedsOtherServersButNeverMembers() throws IOException {
        try (Client client = servers.client(1)) {
            var add = new MemberRequest.AddMember(1, 2, "localhost:1", "localhost:1", true);
            assertInstanceOf(Reply.Done.class, client.call(add));
        }
        try (Client member = servers.client(1);
                Client stranger = servers.client(1)) {
            assertTrue(greets(member, 2, 0));
            assertTrue(greets(stranger, 3, 0));
            byte[] incomplete = Arrays.copyOf(padded(MIB), MIB / 2);
            for (int i = 0; i < 60; i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), servers.port(1));
                hostile.add(socket);
                send(socket, incomplete);
            }
            assertTrue(greets(member, 2, 15 * MIB));
            assertFalse(greets(stranger, 3, 15 * MIB));
        }
    }

    /**
     * Returns whether the server accepts a peer's Hello that is padded with the given amount of
     * whitespace.
     */
    private static boolean greets(Client from, int id, int padding) throws IOException {
        String hello =
                "{\"rpc\":\"Hello\",\"protocol\":2,\"cluster\":\"%s\",\"from\":%d,\"to\":1,%s\"directory\":3}"
                        .formatted(Servers.CLUSTER, id, " ".repeat(padding));
        try {
            from.sendRaw(Client.frame(hello));
            String frame = from.receiveText();
            while (frame.startsWith("{\"rpc\"") && !frame.contains("\"Hello\"")) {
                frame = from.receiveText();
            }
            return frame.contains("\"Hello\"");
        } catch (SocketException | EOFException closed) {
            return false;
        }
    }

    @Test
    void acceptsTheLargestFrameRepeatedly() throws IOException {
        byte[] request = padded(Frames.MAX_BYTES);
        try (Client client = servers.client(1)) {
            for (int i = 0; i < 3; i++) {
                client.sendRaw(request);
                assertInstanceOf(Reply.Found.class, client.receiveFrame().reply());
            }
        }
    }

    /**
     * This test is repeated because its outcome depends on what the event loop is doing when its
     * shutdown begins.
     */
    @RepeatedTest(5)
    void aStopClosesAConnectionWithUnreadReplies() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), servers.port(1))) {
            socket.setSoTimeout(TestTimeouts.MILLIS);
            byte[] one = padded(64);
            ByteBuffer many = ByteBuffer.allocate(20 * one.length);
            while (many.hasRemaining()) {
                many.put(one);
            }
            socket.getOutputStream().write(many.array());
            assertThat(socket.getInputStream().read()).isNotNegative();

            servers.stop(1);

            assertThat(socket.getInputStream().readAllBytes().length).isLessThan(20 * MIB);
        }
    }
}
