package io.neurocache.cluster.server;

import io.neurocache.base.OpenFiles;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.RaftConfig;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.server.RaftServerConfig;
import io.neurocache.raft.server.VersionRange;
import io.neurocache.raft.store.StorageConfig;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.testing.FreePorts;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The servers of a cluster in this process, on loopback ports. This class is not thread-safe. */
final class Servers implements AutoCloseable {
    static final String CLUSTER = "test";

    /** The lease time of caches. */
    static final Duration LEASE = Duration.ofSeconds(1);

    private static final long POLL_NANOS = 2_000_000;

    private static final RaftConfig USUAL = RaftConfig.DEFAULT;

    /**
     * The election timeout is 500 ms, as in production, because many tests expect a leader to stay.
     * Fewer entries are kept after a snapshot, so that a restarted server needs the snapshot.
     */
    private static final RaftConfig RAFT =
            new RaftConfig(
                    25,
                    2,
                    USUAL.maxAppendBytes(),
                    USUAL.maxInflightMessages(),
                    USUAL.maxUncommittedBytes(),
                    USUAL.maxWaitingReads(),
                    16 << 10,
                    10);

    private final Path root;
    private final List<MemberAddress> members;
    private final Map<Integer, Integer> ports = new TreeMap<>();
    private final Map<Integer, ClusterServer> running = new TreeMap<>();
    private final Collection<String> failures = new ConcurrentLinkedQueue<>();
    private IntFunction<@Nullable CacheListener> caches = id -> null;
    private UnaryOperator<ClusterServerConfig> change = config -> config;

    Servers(Path root, int count) throws IOException {
        this.root = root;
        this.members = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            members.add(new MemberAddress(id, "127.0.0.1", port(id), ""));
        }
    }

    /** Creates a cluster and starts all its servers. */
    static Servers started(Path root, int count) throws IOException {
        Servers servers = new Servers(root, count);
        for (int id = 1; id <= count; id++) {
            servers.start(id);
        }
        return servers;
    }

    /** Changes the configuration of servers that are started from now on. */
    void configure(UnaryOperator<ClusterServerConfig> newChange) {
        change = newChange;
    }

    /** Adds a local cache to each server that is started from now on. */
    void caches(IntFunction<@Nullable CacheListener> newCaches) {
        caches = newCaches;
    }

    /** Returns the server's port, which is chosen at the first call. */
    int port(int id) throws IOException {
        Integer known = ports.get(id);
        if (known == null) {
            known = FreePorts.next();
            ports.put(id, known);
        }
        return known;
    }

    String address(int id) throws IOException {
        return "127.0.0.1:" + port(id);
    }

    ClusterServer start(int id) throws IOException {
        return start(id, members);
    }

    /** Starts a server without initial members, which waits to be added. */
    ClusterServer startNew(int id) throws IOException {
        return start(id, List.of());
    }

    private ClusterServer start(int id, List<MemberAddress> known) throws IOException {
        RaftServerConfig raft =
                new RaftServerConfig(
                        id,
                        CLUSTER,
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port(id)),
                        known,
                        directory(id),
                        RAFT,
                        storage(id),
                        Duration.ofMillis(20),
                        Duration.ZERO,
                        64 << 20,
                        Duration.ofDays(1),
                        // Use the same memory limit as a daemon with the default heap.
                        32 << 20,
                        OpenFiles.ofProcess().raftClients(),
                        PortSecurity.NONE,
                        VersionRange.OF_BUILD);
        ClusterServerConfig config =
                new ClusterServerConfig(
                        raft,
                        "test",
                        Duration.ofSeconds(10),
                        LEASE,
                        1 << 16,
                        ClusterServerConfig.MAX_ABSENCE);
        ClusterServer server = new ClusterServer(change.apply(config));
        server.start(
                new ClusterListener() {
                    @Override
                    public void leaderChanged(long term, int leader) {}

                    @Override
                    public void failed(String message) {
                        failures.add("n" + id + ": " + message);
                    }
                },
                caches.apply(id));
        running.put(id, server);
        return server;
    }

    static StorageConfig storage(int id) {
        return new StorageConfig(
                id,
                2 << 20,
                1 << 20,
                16L << 20,
                0,
                1L << 30,
                Duration.ofMillis(50),
                Duration.ofSeconds(1));
    }

    Path directory(int id) {
        return root.resolve("n" + id);
    }

    void stop(int id) throws IOException {
        ClusterServer server = running.remove(id);
        if (server != null) {
            server.close();
        }
    }

    NodeStatus status(int id) {
        return running(id).status();
    }

    ClusterServer running(int id) {
        ClusterServer server = running.get(id);
        if (server == null) {
            throw new IllegalStateException("n" + id + " is not running");
        }
        return server;
    }

    Client client(int id) throws IOException {
        return new Client(port(id));
    }

    /** Waits until all running servers follow the same leader and are up to date; returns it. */
    int leader() {
        // An election can begin at any time, so a second look might find no leader.
        int[] leader = {0};
        await(
                () -> {
                    leader[0] = agreed();
                    return leader[0] != 0;
                },
                () -> "no leader: " + states());
        return leader[0];
    }

    private int agreed() {
        int leader = 0;
        for (NodeStatus status : running.values().stream().map(ClusterServer::status).toList()) {
            boolean knows = status.leader() != 0 && running.containsKey(status.leader());
            if (!knows || (leader != 0 && status.leader() != leader)) {
                return 0;
            }
            leader = status.leader();
        }
        return status(leader).role().equals("leader") ? leader : 0;
    }

    /** Returns a running server that is not the leader. */
    int follower() {
        int leader = leader();
        return running.keySet().stream().filter(id -> id != leader).findFirst().orElseThrow();
    }

    /** Puts a key, with retries until a server acknowledges it. */
    void put(String key, String value) {
        long deadline = System.nanoTime() + TestTimeouts.WAIT.toNanos();
        Object last = "no attempt";
        while (System.nanoTime() - deadline < 0) {
            try (Client client = client(leader())) {
                Reply reply = client.put(key, value);
                if (reply instanceof Reply.Written) {
                    return;
                }
                last = reply;
            } catch (IOException e) {
                last = e;
            }
        }
        throw new AssertionError("put failed: " + last);
    }

    /**
     * Removes a member. If the leader changes in the meantime, the outcome is unknown, and the
     * removed member may not learn of the new leader. So the request is repeated with the current
     * leader.
     */
    void remove(int member) {
        await(() -> running.values().stream().anyMatch(s -> isRemoved(member, s)), this::states);
    }

    private boolean isRemoved(int member, ClusterServer by) {
        if (!by.status().role().equals("leader")) {
            return false;
        }
        try (Client client = client(by.status().node())) {
            Reply reply = client.call(new MemberRequest.RemoveMember(1, member));
            return reply instanceof Reply.Done
                    || (reply instanceof Reply.Failed failed
                            && failed.code() == ErrorCode.NOT_FOUND);
        } catch (IOException closed) {
            return false;
        }
    }

    /** Waits until all running servers have applied what the leader has now. */
    void settle() throws IOException {
        int leader = leader();
        long last;
        try (Client client = client(leader)) {
            last =
                    client.call(new ServerRequest.Status(1)) instanceof Reply.Status statusReply
                            ? statusReply.status().last()
                            : Long.MAX_VALUE;
        }
        await(
                () -> running.values().stream().allMatch(s -> s.status().applied() >= last),
                () -> "not settled at " + last + ": " + states());
    }

    String states() {
        return running.values().stream().map(ClusterServer::status).toList()
                + ", failed: "
                + failures;
    }

    Collection<String> failures() {
        return failures;
    }

    static void await(BooleanSupplier condition, Supplier<String> otherwise) {
        long deadline = System.nanoTime() + TestTimeouts.WAIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError(otherwise.get());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    /** Returns whether an error allows a retry because nothing happened. */
    static boolean isHarmless(Reply reply) {
        return switch (reply) {
            case Reply.NotLeader _ -> true;
            case Reply.Failed failed ->
                    failed.code() == ErrorCode.NO_LEADER || failed.code() == ErrorCode.OVERLOADED;
            case Reply.Done _,
                    Reply.Written _,
                    Reply.Purged _,
                    Reply.Leased _,
                    Reply.Found _,
                    Reply.Scanned _,
                    Reply.Counted _,
                    Reply.Status _,
                    Reply.Piece _,
                    Reply.Members _,
                    Reply.Joined _,
                    Reply.RecoveryPlan _,
                    Reply.CasFailed _ ->
                    false;
        };
    }

    /** Stops all servers; fails if one of them has stopped by itself. */
    @Override
    public void close() throws IOException {
        for (int id : List.copyOf(running.keySet())) {
            stop(id);
        }
        if (!failures.isEmpty()) {
            throw new AssertionError("servers failed: " + failures);
        }
    }
}
