package io.neurocache.cluster.server;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.GuestHandler;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.server.Environment;
import io.neurocache.raft.server.Lineage;
import io.neurocache.raft.server.RaftCounters;
import io.neurocache.raft.server.RaftServer;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.PeerFrame;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft server of a NeuroCache node. It uses a {@link RaftServer} to replicate the key-value
 * store, the catalog of cached objects, the purge history and the addresses of the members' caches.
 * Until it is {@linkplain #start started}, it holds no resources, rejects requests with {@code
 * NO_LEADER}, and returns empty results for lookups.
 *
 * <p>{@link #start} and {@link #close} block and must be called from the same thread. All other
 * methods are thread-safe.
 */
public final class ClusterServer implements ClusterAccess, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterServer.class);
    private static final int SNAPSHOT_MINUTES = 30;
    private static final int LEASE_CLOSE_SECONDS = 5;
    private static final Reply NOT_RUNNING =
            new Reply.Failed(ErrorCode.NO_LEADER, "this Raft server is not running");

    private final ClusterServerConfig config;
    private final ReplicatedState state;
    private final RaftServer raft;
    private final LeaseStore leaseStore;
    private final ExecutorService leaseWorker;
    private final Vitals vitals;
    private final AtomicBoolean hasUsedSideChannel = new AtomicBoolean();
    private final AtomicBoolean isLossQueued = new AtomicBoolean();
    private volatile @Nullable RequestHandler handler;

    /** Creates a server without starting it. */
    public ClusterServer(ClusterServerConfig config) {
        this(
                config,
                Environment.real(),
                new ReplicatedState(
                        config.server().directory().resolve("state"), PurgeHistory.MAX_BYTES),
                new LeaseFile(
                        config.server().directory().resolve("lease"),
                        LeaseFile.BOOT_ID,
                        InstantSource.system(),
                        System::nanoTime));
    }

    ClusterServer(
            ClusterServerConfig config,
            Environment environment,
            ReplicatedState state,
            LeaseStore leaseStore) {
        this.leaseStore = leaseStore;
        this.config = config;
        this.state = state;
        this.raft = new RaftServer(config.server(), environment, state);
        this.leaseWorker = environment.workers().apply("raft-" + config.server().id() + "-lease");
        this.vitals = new Vitals(raft.workerHeartbeats());
    }

    /**
     * Loads the server's state and starts listening, as described in {@link RaftServer#start}.
     *
     * @param cache the local cache that receives purges and {@linkplain Lease leases}, or null if
     *     the server has no cache
     * @throws IOException if the server's files cannot be opened or its port cannot be bound
     */
    public void start(ClusterListener listener, @Nullable CacheListener cache) throws IOException {
        raft.start(driver -> {
            LeaseWriter leases =
                    new LeaseWriter(
                            leaseStore,
                            this::onLeaseWorker,
                            task -> {
                                var _ = raft.execute(() -> driver.execute(task));
                            });
            RequestHandler created =
                    new RequestHandler(config, driver, state, listener, cache, leases, vitals);
            handler = created;
            return created;
        });
    }

    private void onLeaseWorker(Runnable task) {
        vitals.lease.expect();
        leaseWorker.execute(() -> vitals.lease.run(task));
    }

    /** Returns the health indicators that a watchdog uses to monitor this server. */
    public Vitals vitals() {
        return vitals;
    }

    /**
     * Returns the object that tracks which nodes have been fenced (declared dead). The server must
     * have been started.
     */
    public Fences fences() {
        return handler().fences;
    }

    /**
     * Returns why the last snapshot could not be written, or an empty string if it was written
     * successfully. The server must have been started.
     */
    public String snapshotFailure() {
        return handler().driver.snapshots().lastFailure();
    }

    RequestHandler handler() {
        return Objects.requireNonNull(handler, "the server has not been started yet");
    }

    /**
     * Runs {@code task} on the event loop, or runs {@code otherwise} if the server is not running.
     */
    private void execute(Consumer<RequestHandler> task, Runnable otherwise) {
        RequestHandler started = handler;
        if (started == null || !raft.execute(() -> run(started, task, otherwise))) {
            otherwise.run();
        }
    }

    private static void run(
            RequestHandler started, Consumer<RequestHandler> task, Runnable otherwise) {
        if (started.driver.isStopped()) {
            otherwise.run();
        } else {
            started.driver.isolate(() -> task.accept(started));
        }
    }

    @Override
    public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
        vitals.startWrite(
                callback,
                once ->
                        execute(
                                running -> running.sendToLeader(request, once),
                                () -> once.accept(NOT_RUNNING)));
    }

    /**
     * Permanently removes this server from the cluster and then gives up its lease, so that purges
     * do not wait for it. If this server is the leader, it transfers leadership as soon as its
     * removal is committed.
     *
     * @param callback called exactly once with {@link Reply.Done} or {@link Reply.Failed}
     */
    public void leave(Consumer<Reply> callback) {
        execute(running -> running.leave(callback), () -> callback.accept(NOT_RUNNING));
    }

    /**
     * Gives up the local cache's lease and notifies the leader, so that purges do not wait for this
     * node. If there is no leader, the lease is kept for use after a restart.
     *
     * @return a future that completes when the operation has finished. It may never complete, so
     *     callers should wait with a timeout.
     */
    public CompletableFuture<Void> returnLease() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Runnable finish = () -> done.complete(null);
        execute(
                running -> {
                    running.caches.returnLease(finish);
                    running.driver.wake();
                },
                finish);
        return done;
    }

    /**
     * Takes a snapshot of this server's state and waits until it has been written.
     *
     * @return the path of the snapshot file, which a later snapshot will replace atomically
     * @throws IOException if the server is not running or has no data, or if the snapshot fails or
     *     takes more than 30 minutes
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public Path takeSnapshot() throws IOException, InterruptedException {
        BlockingQueue<Reply> replies = new ArrayBlockingQueue<>(1);
        execute(running -> running.takeSnapshot(replies::add), () -> replies.add(NOT_RUNNING));
        Reply reply = replies.poll(SNAPSHOT_MINUTES, TimeUnit.MINUTES);
        if (reply instanceof Reply.Written(long index) && index > 0) {
            return handler().driver.snapshots().path();
        }
        throw new IOException(
                reply instanceof Reply.Failed failed ? failed.message() : "no snapshot was taken");
    }

    @Override
    public void sendSideChannel(int to, ByteString body) {
        Check.argument(
                body.length() <= PeerFrame.MAX_SIDE_CHANNEL_BYTES,
                "the side-channel message is too long",
                body.length());
        hasUsedSideChannel.set(true);
        sendUnlessStalled(to, body);
    }

    /**
     * Sends a keep-alive message to all other members, unless {@link #sendSideChannel} has been
     * used since the last call. Without these messages, the other members would conclude that this
     * server's Raft port is blocked. The watchdog calls this method once per second.
     */
    public void keepAlive() {
        if (!hasUsedSideChannel.getAndSet(false)) {
            for (int member : vitals.members()) {
                if (member != config.server().id()) {
                    sendUnlessStalled(member, Vitals.KEEP_ALIVE);
                }
            }
        }
    }

    private void sendUnlessStalled(int to, ByteString body) {
        if (!vitals.isLoopStalled()) {
            execute(running -> running.driver.send(to, new PeerFrame.SideChannel(body)), () -> {});
        }
    }

    @Override
    public void findCacheEntries(List<ByteString> keys, Consumer<List<CacheEntry>> callback) {
        // HTTP requests trigger these lookups, so they must not pile up behind a stalled event
        // loop. An empty result is safe here, because callers trust it only while they hold a
        // lease, and no lease outlasts a stall this long.
        if (vitals.isLoopStalledFor(config.lease())) {
            callback.accept(List.of());
        } else {
            query(kv -> kv.cacheEntries(keys), List.of(), callback);
        }
    }

    @Override
    public void listCacheEntries(ByteString after, int limit, Consumer<List<CacheEntry>> callback) {
        query(kv -> kv.cacheEntries(after, limit), List.of(), callback);
    }

    @Override
    public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
        if (vitals.isLoopStalled()) {
            callback.accept(Optional.empty());
        } else {
            query(kv -> Optional.of(kv.content(key)), Optional.empty(), callback);
        }
    }

    /**
     * Runs a query on the event loop and passes its result to the callback. The callback receives
     * the fallback value if the server is not running or the query fails.
     */
    private <T> void query(
            Function<KvStateMachine, T> query, T fallback, Consumer<? super T> callback) {
        execute(
                running -> {
                    T result = fallback;
                    try {
                        result = query.apply(running.kv());
                    } finally {
                        callback.accept(result);
                    }
                },
                () -> callback.accept(fallback));
    }

    @Override
    public NodeStatus status() {
        return handler().status.latest();
    }

    /**
     * Returns the members whose connection to this server was rejected by either side. Each member
     * is mapped to the reason, such as a lost disk or data from another cluster. The result is at
     * most a few seconds old. The server must have been started.
     */
    public Map<Integer, String> rejections() {
        return handler().status.rejections();
    }

    /**
     * Returns the running servers that are no longer in this server's cluster because of a recovery
     * from a lost majority, keyed by ID. The result is at most a few seconds old. The server must
     * have been started.
     */
    public Map<Integer, Lineage.Outsider> outsiders() {
        return handler().status.outsiders();
    }

    /**
     * Calls {@link Lineage#reportedLost} on the event loop without waiting for it. The call is
     * dropped if an earlier one is still queued, so that calls cannot pile up behind a stalled
     * loop.
     */
    public void reportedLost(long clusterId, long term, long forkTerm) {
        if (isLossQueued.compareAndSet(false, true)) {
            execute(
                    running -> {
                        isLossQueued.set(false);
                        running.driver.lineage().reportedLost(clusterId, term, forkTerm);
                    },
                    () -> isLossQueued.set(false));
        }
    }

    @Override
    public Duration electionTimeout() {
        return Duration.ofNanos(handler().driver.electionTimeoutNanos());
    }

    /** Returns the ID of the Raft directory. The server must have been started. */
    public long directoryId() {
        return handler().driver.directoryId();
    }

    /**
     * Passes the members that this server knows of to the callback. The list is empty if the server
     * is not running.
     */
    public void readMembers(Consumer<List<Reply.Member>> callback) {
        query(_ -> handler().status.members(), List.<Reply.Member>of(), callback);
    }

    public RaftCounters counters() {
        return raft.counters();
    }

    /**
     * Returns the counts and latencies of client requests, excluding requests that were redirected
     * to the leader.
     */
    public RequestMetrics requests() {
        return handler().metrics;
    }

    /**
     * Returns the number of nodes that may still be serving purged content, or 0 if this server is
     * not the leader.
     */
    public int unconfirmedNodes() {
        return handler().caches.unconfirmedNodes();
    }

    public InetSocketAddress address() {
        return raft.address();
    }

    /**
     * Replaces the secret and certificates that are used for new inbound and outbound connections.
     */
    public void replaceSecurity(PortSecurity replacement) {
        raft.replaceSecurity(replacement);
    }

    /**
     * Sets the handler for TLS clients that have no certificate. Such clients are rejected until a
     * handler is set.
     */
    public void serveGuests(GuestHandler handler) {
        raft.serveGuests(handler);
    }

    public PortSecurity security() {
        return raft.security();
    }

    /**
     * Closes all connections, finishes pending writes and closes the files, waiting at most 15
     * seconds for each step.
     */
    @Override
    public void close() throws IOException {
        try {
            raft.close();
        } finally {
            stopLeaseWorker();
        }
    }

    private void stopLeaseWorker() {
        leaseWorker.shutdown();
        try {
            if (!leaseWorker.awaitTermination(LEASE_CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn(
                        "could not save the lease before shutting down because the disk is not"
                                + " responding");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
