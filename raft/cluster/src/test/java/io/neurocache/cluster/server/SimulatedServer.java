package io.neurocache.cluster.server;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.Future;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.RaftConfig;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.server.Environment;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.server.RaftCounters;
import io.neurocache.raft.server.RaftServerConfig;
import io.neurocache.raft.server.VersionRange;
import io.neurocache.raft.store.Disk;
import io.neurocache.raft.store.StorageConfig;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Runs the production {@link ClusterServer} in a simulated environment, and exposes the state that
 * the invariants check. Single-threaded.
 */
public final class SimulatedServer {
    private static final KvRequest.Scan ALL_KEYS =
            new KvRequest.Scan(
                    0,
                    ByteString.EMPTY,
                    ByteString.EMPTY,
                    Limits.MAX_SCAN_ITEMS,
                    false,
                    Consistency.STALE);

    private final ClusterServer server;
    private final MemoryLeaseStore leases;

    /** The sources of nondeterminism for one process. */
    public interface Surroundings {
        /** Returns the event loop. */
        EventLoopGroup loop();

        /** Returns the limit for the history of purges. */
        long purgeHistoryBytes();

        /** Creates a connection to another server. */
        Channel newSocket();

        /** Creates a channel that listens. */
        ServerChannel newPort();

        /** Returns the disk as the process sees it. */
        Disk disk();

        /** Creates a thread for work that may block. */
        ExecutorService newWorker(String name);

        /** Returns the time on the server's clock. */
        long nanoTime();

        /** Creates a generator of random numbers. */
        RandomGenerator newRandom();

        /** Runs the event loop until the future is done. */
        boolean await(Future<?> future);
    }

    /** The state that survives a server restart but not a power loss. */
    public static final class Machine {
        private final MemoryLeaseStore store = new MemoryLeaseStore();
    }

    /** Creates a server without starting it. */
    public SimulatedServer(ClusterServerConfig config, Surroundings around, Machine machine) {
        server =
                new ClusterServer(
                        config,
                        new Environment(
                                _ -> around.loop(),
                                around::newSocket,
                                around::newPort,
                                Runnable::run,
                                around.disk(),
                                around::newWorker,
                                around::nanoTime,
                                around::newRandom,
                                (future, _) -> around.await(future)),
                        new ReplicatedState(
                                config.server().directory().resolve("state"),
                                around.purgeHistoryBytes()),
                        machine.store);
        leases = machine.store;
    }

    /** Returns how many times a lease has been saved on this machine. */
    public int leaseSaves() {
        return leases.saves();
    }

    /** Returns the production limits and timeouts. */
    public static RaftConfig productionLimits() {
        return RaftConfig.DEFAULT;
    }

    /** Returns a configuration with the production timeouts. */
    public static ClusterServerConfig config(
            int id,
            InetSocketAddress listen,
            List<MemberAddress> members,
            Path directory,
            RaftConfig raft,
            StorageConfig storage,
            long snapshotBytes,
            VersionRange versions,
            Duration lease) {
        RaftServerConfig production =
                RaftServerConfig.of(
                        id, listen, members, directory, PortSecurity.NONE, Duration.ZERO);
        return ClusterServerConfig.of(
                new RaftServerConfig(
                        id,
                        production.cluster(),
                        listen,
                        members,
                        directory,
                        raft,
                        storage,
                        production.tick(),
                        production.electionTimeout(),
                        snapshotBytes,
                        Duration.ofDays(1),
                        // Do not derive this limit from the heap size, so that a seed produces the
                        // same run on every machine.
                        32 << 20,
                        1000,
                        PortSecurity.NONE,
                        versions),
                "simulated",
                lease);
    }

    /** Returns a copy of a configuration in which the leader drops silent nodes sooner. */
    public static ClusterServerConfig withAbsence(ClusterServerConfig config, Duration absence) {
        return new ClusterServerConfig(
                config.server(),
                config.version(),
                config.requestTimeout(),
                config.lease(),
                config.maxRequests(),
                absence);
    }

    /** Starts the server; see {@link ClusterServer#start}. */
    public void start(ClusterListener listener, CacheListener cache) throws IOException {
        server.start(listener, cache);
    }

    /** Returns whether the server has failed or was closed. */
    public boolean isStopped() {
        return server.handler().driver.isStopped();
    }

    /** Gives up the lease; see {@link ClusterServer#returnLease}. */
    public CompletableFuture<Void> returnLease() {
        return server.returnLease();
    }

    /** Leaves the cluster; see {@link ClusterServer#leave}. */
    public void leave(Consumer<Reply> callback) {
        server.leave(callback);
    }

    /** Returns the ID of the Raft directory. */
    public long directoryId() {
        return server.directoryId();
    }

    /** Stops the server cleanly, as SIGTERM does. */
    public void close() throws IOException {
        server.close();
    }

    /** Releases the resources that a killed server still holds in the test's JVM. */
    public void bury() throws IOException {
        // Stop the driver first, so that closing the server saves no state for the next start.
        server.handler().driver.close();
        server.close();
    }

    /** Returns the current election timeout. */
    public Duration electionTimeout() {
        return server.electionTimeout();
    }

    /** Returns the server as the other parts of a node use it. */
    public ClusterServer access() {
        return server;
    }

    /** Returns the core. */
    public RaftNode node() {
        return server.handler().driver.node();
    }

    /** Returns the index up to which the state machine has applied the log. */
    public long appliedIndex() {
        return server.handler().kv().appliedIndex();
    }

    /** Returns statistics, among them the number of internal errors. */
    public RaftCounters counters() {
        return server.counters();
    }

    /** Sends a request of this server's edge to the leader. */
    public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
        server.sendToLeader(request, callback);
    }

    /** Reads a key from this server's state machine. */
    public Reply get(ByteString key) {
        return server.handler().kv().get(new KvRequest.Get(0, key, Consistency.STALE), 0);
    }

    /** Returns whether the catalog names a member as the holder of an object. */
    public boolean hasObjectOf(int member) {
        return server.handler().kv().cacheEntries(ByteString.EMPTY, Integer.MAX_VALUE).stream()
                .anyMatch(entry -> entry.isHeldBy(member));
    }

    /** Returns the modes of the purges that the state machine has applied, oldest first. */
    public List<EdgeRequest.Purge.Mode> purgeModes() {
        List<EdgeRequest.Purge.Mode> modes = new ArrayList<>();
        server.handler().kv().purges().forEachAfter(0, each -> modes.add(each.purge().mode()));
        return modes;
    }

    /** Returns a checksum of the whole state machine, which is equal on servers that agree. */
    public long stateChecksum() throws IOException {
        KvStateMachine kv = server.handler().kv();
        CRC32C crc = new CRC32C();
        try (OutputStream out = new CheckedOutputStream(OutputStream.nullOutputStream(), crc)) {
            // The term is not part of the state.
            kv.saveSessions(
                    new SnapshotMeta(
                            kv.appliedIndex(), 1, server.handler().driver.node().configuration()),
                    out);
        }
        int keys = kv.scan(ALL_KEYS, 0).hashCode();
        List<CacheEntry> objects = kv.cacheEntries(ByteString.EMPTY, Integer.MAX_VALUE);
        return (crc.getValue() * 31 + keys) * 31 + objects.hashCode();
    }
}
