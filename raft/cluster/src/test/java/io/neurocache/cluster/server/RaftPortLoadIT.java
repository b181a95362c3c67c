package io.neurocache.cluster.server;

import static io.neurocache.cluster.server.Client.frame;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.base.OpenFiles;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.testing.TestSize;
import io.neurocache.testing.TestTimeouts;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the Raft port with clients that are slow, busy or numerous. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Isolated
@Tag("long")
class RaftPortLoadIT {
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
    void everyRequestGetsExactlyOneReply() throws Exception {
        int requests = 3 * ClientConnection.MAX_REQUESTS;
        try (Client client = servers.client(1);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> sending =
                    threads.submit(() -> {
                        for (int id = 0; id < requests; id++) {
                            client.send(request(id));
                        }
                        return true;
                    });
            Set<Long> replies = new HashSet<>();
            for (int i = 0; i < requests; i++) {
                ReplyFrame reply = client.receiveFrame();
                assertTrue(replies.add(reply.id()), () -> "duplicate reply: " + reply);
            }
            assertEquals(requests, replies.size());
            sending.get();
        }
    }

    @Test
    void theLimitOnRequestsIsSharedByAllConnections() throws IOException {
        // A request to fence a node stays in flight until its probe has a result.
        var result = new CompletableFuture<Fences.Liveness>();
        var probes = new AtomicInteger();
        servers.running(1)
                .fences()
                .probeWith((_, callback) -> {
                    var _ = result.thenAccept(callback);
                    probes.incrementAndGet();
                });
        int shared = ClientConnection.MAX_REQUESTS;
        int allowed = shared + ClientConnection.MIN_REQUESTS;
        try (Client first = servers.client(1);
                Client second = servers.client(1);
                Client writer = servers.client(1)) {
            sendAtOnce(first, shared, id -> new LeaseRequest.Fence(id, 2));
            Servers.await(() -> probes.get() == shared, servers::states);
            sendAtOnce(second, 100, id -> new LeaseRequest.Fence(id, 2));
            Servers.await(() -> probes.get() >= allowed, servers::states);

            // This client is paused and resumed many times, but none of its requests is rejected.
            sendAtOnce(writer, 300, RaftPortLoadIT::request);
            Set<Long> replies = new HashSet<>();
            for (int i = 0; i < 300; i++) {
                ReplyFrame frame = writer.receiveFrame();
                assertFalse(frame.reply() instanceof Reply.Failed, frame::toString);
                assertTrue(replies.add(frame.id()), () -> "duplicate reply: " + frame);
            }
            assertEquals(allowed, probes.get());

            result.complete(Fences.Liveness.RESPONDS);
            Servers.await(() -> probes.get() == shared + 100, servers::states);
        }
    }

    private static void sendAtOnce(Client client, int count, IntFunction<Request> requests)
            throws IOException {
        ByteSink sink = new ByteSink();
        for (int id = 0; id < count; id++) {
            sink.frame(requests.apply(id)::write);
        }
        client.sendRaw(Arrays.copyOf(sink.array(), sink.length()));
    }

    private static Request request(int id) {
        return switch (id % 3) {
            case 0 ->
                    new KvRequest.Put(
                            id,
                            ByteString.utf8("k" + id % 100),
                            ByteString.utf8("v"),
                            io.neurocache.cluster.protocol.WriteId.NONE);
            case 1 -> new KvRequest.Get(id, ByteString.utf8("a"), Consistency.LINEARIZABLE);
            default -> new KvRequest.Get(id, ByteString.utf8("a"), Consistency.STALE);
        };
    }

    @Test
    void pausesClientsThatDoNotReadReplies() throws IOException {
        int requests = TestSize.of(90, 400);
        int valueBytes = 1 << 19;
        servers.put("big", "x".repeat(valueBytes));
        try (SocketChannel deaf = SocketChannel.open();
                Client other = servers.client(1)) {
            deaf.setOption(StandardSocketOptions.SO_RCVBUF, 64 << 10);
            deaf.connect(address());
            long before = gets();
            for (int id = 1; id <= requests; id++) {
                byte[] ask =
                        frame(
                                "{\"id\":"
                                        + id
                                        + ",\"op\":\"get\",\"key\":\"big\",\"read\":\"stale\"}");
                assertEquals(ask.length, deaf.write(ByteBuffer.wrap(ask)));
            }
            // Each iteration that replied to the other client could have replied to this one, too.
            long asked = 0;
            long replies = 0;
            for (int quiet = 0; quiet < 50; ) {
                assertInstanceOf(Reply.Found.class, other.get("a"));
                asked++;
                long others = asked;
                Servers.await(() -> gets() - before >= others, servers::states);
                long now = gets() - before - asked;
                quiet = now == replies ? quiet + 1 : 0;
                replies = now;
            }
            // Only the sockets' buffers and 1 MiB may fill. Without a limit, all replies would be
            // queued.
            assertTrue(replies < 60, replies + " replies were queued");

            DataInputStream in = new DataInputStream(deaf.socket().getInputStream());
            for (int id = 1; id <= requests; id++) {
                byte[] frame = in.readNBytes(in.readInt());
                ReplyFrame reply = ReplyFrame.read(frame, 0, frame.length);
                assertInstanceOf(Reply.Found.class, reply.reply());
                assertEquals(id, reply.id());
            }
        }
    }

    private long gets() {
        return servers.running(1).requests().operations().getOrDefault("get", 0L);
    }

    @Test
    void pausesClientsThatSendOnlyInvalidRequests() throws IOException {
        byte[] nonsense = new byte[4 * 10_000];
        try (SocketChannel deaf = SocketChannel.open(address());
                Client other = servers.client(1)) {
            deaf.configureBlocking(false);
            long sent = 0;
            int stuck = 0;
            while (stuck < 50 && sent < 400L << 20) {
                int taken = deaf.write(ByteBuffer.wrap(nonsense));
                sent += taken;
                stuck = taken == 0 ? stuck + 1 : 0;
                if (taken == 0) {
                    assertInstanceOf(Reply.Found.class, other.get("a"));
                }
            }
            assertEquals(50, stuck, "the server accepted " + sent + " bytes without an end");
        }
    }

    private InetSocketAddress address() throws IOException {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), servers.port(1));
    }

    @Test
    void connectionsMayCloseWithPendingRequests() throws IOException {
        for (int i = 0; i < 50; i++) {
            try (Client client = servers.client(1)) {
                for (int id = 0; id < 100; id++) {
                    client.send(request(id));
                }
            }
        }
    }

    @Test
    void servesBusyClientsNextTo10000IdleConnections() throws Exception {
        int silent = 10_000;
        long limit = OpenFiles.ofProcess().limit();
        // The rest of the port's share is for the busy clients.
        int room = OpenFiles.ofProcess().raftClients() * 5 / 6;
        if (room < silent) {
            silent = room;
            System.err.println(
                    "RaftPortLoadIT: the limit of "
                            + limit
                            + " open files allows "
                            + silent
                            + " silent connections in one process, not 10,000");
        }
        assumeTrue(limit > 8_000, "too few files may be open: " + limit);
        List<SocketChannel> open = new ArrayList<>();
        try {
            long before = used();
            for (int i = 0; i < silent; i++) {
                open.add(SocketChannel.open(address()));
            }
            assertEquals(100 * 20, busy());
            long each = (used() - before) / silent;
            System.err.println(
                    "RaftPortLoadIT: "
                            + silent
                            + " silent connections, heap of client and server "
                            + each
                            + " bytes each");
            assertTrue(each < 16_384, () -> "a silent connection costs " + each + " bytes");
        } finally {
            for (SocketChannel channel : open) {
                channel.close();
            }
        }
    }

    private int busy() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Integer>> busy = new ArrayList<>();
            for (int c = 0; c < 100; c++) {
                busy.add(
                        threads.submit(() -> {
                            try (Client client = servers.client(1)) {
                                for (int i = 0; i < 20; i++) {
                                    assertInstanceOf(Reply.Written.class, client.put("k", "v"));
                                }
                                return 20;
                            }
                        }));
            }
            int replies = 0;
            for (Future<Integer> done : busy) {
                replies += done.get();
            }
            return replies;
        }
    }

    private static long used() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
