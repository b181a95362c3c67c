package io.neurocache.cluster.server;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.GuestHandler;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.server.Driver;
import io.neurocache.raft.server.Environment;
import io.neurocache.raft.server.RaftCounters;
import io.neurocache.raft.server.RaftServer;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.PeerFrame;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A server of the cluster: a {@link RaftServer} that replicates keys, catalog, purges and edges.
 * Until it is {@linkplain #start started} it holds no resources, replies to requests with {@code
 * NO_LEADER}, and finds nothing.
 *
 * <p>{@link #start} and {@link #close} block and must be called from the same thread; all other
 * methods are safe from any thread.
 */
public final class ClusterServer implements ClusterAccess, AutoCloseable {
    private static final int SNAPSHOT_MINUTES = 30;
    private static final Reply NOT_RUNNING =
            new Reply.Failed(ErrorCode.NO_LEADER, "this Raft server is not running");

    private final ClusterServerConfig config;
    private final ReplicatedState state;
    private final RaftServer raft;
    private final LeaseStore leaseStore;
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
    }

    /**
     * Opens storage, loads the state and listens. The time it takes grows with the size of the
     * snapshot and the log. If it throws, the server is closed.
     *
     * @param cache gets purges and leases; null for a server without an edge
     * @throws io.neurocache.raft.store.StorageException if the stored data is damaged or belongs to
     *     another server
     * @throws IOException if the port is in use, or a file cannot be read or created
     */
    public void start(ClusterListener listener, @Nullable CacheListener cache) throws IOException {
        raft.start(driver -> {
            RequestHandler created =
                    new RequestHandler(config, driver, state, listener, cache, leaseStore);
            handler = created;
            return created;
        });
    }

    RequestHandler handler() {
        return Objects.requireNonNull(handler, "the server is not started yet");
    }

    /** Runs a task on the event loop. Returns false if the server is not running. */
    private boolean execute(Consumer<RequestHandler> task) {
        RequestHandler started = handler;
        return started != null && raft.execute(() -> task.accept(started));
    }

    @Override
    public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
        request(running -> running.sendToLeader(request, callback), callback);
    }

    /**
     * Removes this server from the cluster for good, and then returns its lease, so that no purge
     * waits for it. If it leads, it passes leadership on as soon as its removal is committed.
     *
     * @param callback runs once, with {@link Reply.Done} or {@link Reply.Failed}
     */
    public void leave(Consumer<Reply> callback) {
        request(running -> running.leave(callback), callback);
    }

    private void request(Consumer<RequestHandler> task, Consumer<Reply> callback) {
        boolean isQueued =
                execute(running -> {
                    if (running.driver().isStopped()) {
                        callback.accept(NOT_RUNNING);
                    } else {
                        running.driver().isolate(() -> task.accept(running));
                    }
                });
        if (!isQueued) {
            callback.accept(NOT_RUNNING);
        }
    }

    /**
     * Ends the edge's lease and notifies the leader, so that no purge waits for this node. Without
     * a leader the lease is kept for the next process.
     *
     * @return completes when that is done, which may be never
     */
    public CompletableFuture<Void> returnLease() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (!execute(running -> running.caches().returnLease(() -> done.complete(null)))) {
            done.complete(null);
        }
        return done;
    }

    /**
     * Takes a snapshot of this server's state, and waits for it.
     *
     * @return its file, which a later snapshot replaces atomically
     */
    public Path takeSnapshot() throws IOException, InterruptedException {
        BlockingQueue<Reply> replies = new ArrayBlockingQueue<>(1);
        execute(running -> {
            Driver driver = running.driver();
            PendingRequest request =
                    running.pending(
                            new ServerRequest.Snapshot(0), (_, reply) -> replies.add(reply));
            if (!driver.isStopped()) {
                driver.isolate(() -> driver.snapshots().take(driver.nanoTime(), request));
            }
        });
        Reply reply = replies.poll(SNAPSHOT_MINUTES, TimeUnit.MINUTES);
        if (reply instanceof Reply.Written(long index) && index > 0) {
            return handler().driver().snapshots().path();
        }
        throw new IOException(
                reply instanceof Reply.Failed failed ? failed.message() : "no snapshot was taken");
    }

    @Override
    public void sendSideChannel(int to, ByteString body) {
        Check.argument(
                body.length() <= PeerFrame.MAX_SIDE_CHANNEL_BYTES, "body too long", body.length());
        execute(running -> {
            if (!running.driver().isStopped()) {
                running.driver().send(to, new PeerFrame.SideChannel(body));
            }
        });
    }

    @Override
    public void findCacheEntries(List<ByteString> keys, Consumer<List<CacheEntry>> callback) {
        query(
                kv -> {
                    List<CacheEntry> found = new ArrayList<>(keys.size());
                    for (ByteString key : keys) {
                        CacheEntry entry = kv.cacheEntry(key);
                        if (entry != null) {
                            found.add(entry);
                        }
                    }
                    return found;
                },
                List.of(),
                callback);
    }

    @Override
    public void listCacheEntries(ByteString after, int limit, Consumer<List<CacheEntry>> callback) {
        query(
                kv -> {
                    List<CacheEntry> found = new ArrayList<>();
                    kv.cacheEntries(
                            after,
                            entry -> {
                                found.add(entry);
                                return found.size() < limit;
                            });
                    return found;
                },
                List.of(),
                callback);
    }

    @Override
    public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
        KvRequest.Get get = new KvRequest.Get(0, key, Consistency.STALE);
        query(
                kv ->
                        Optional.of(
                                kv.get(get, 0) instanceof Reply.Found found
                                        ? new Content.Value(found.value())
                                        : new Content.Absent()),
                Optional.empty(),
                callback);
    }

    private <T> void query(
            Function<KvStateMachine, T> query, T fallback, Consumer<? super T> callback) {
        boolean isQueued =
                execute(running -> {
                    List<T> found = new ArrayList<>(1);
                    if (!running.driver().isStopped()) {
                        running.driver().isolate(() -> found.add(query.apply(running.kv())));
                    }
                    callback.accept(found.isEmpty() ? fallback : found.getFirst());
                });
        if (!isQueued) {
            callback.accept(fallback);
        }
    }

    @Override
    public NodeStatus status() {
        return handler().status().latest();
    }

    @Override
    public Map<Integer, String> rejections() {
        return handler().status().rejections();
    }

    @Override
    public Duration electionTimeout() {
        return Duration.ofNanos(handler().driver().electionTimeoutNanos());
    }

    /** Returns the ID of the Raft directory. The server must have been started. */
    public long directoryId() {
        return handler().driver().directoryId();
    }

    /** Passes the members that this server knows to a callback; none if it is not running. */
    public void readMembers(Consumer<List<Reply.Member>> callback) {
        query(_ -> handler().status().members(), List.<Reply.Member>of(), callback);
    }

    /** Returns the counters of the Raft server. */
    public RaftCounters counters() {
        return raft.counters();
    }

    /** Returns the numbers of client requests. Redirects to the leader are not counted. */
    public RequestMetrics requests() {
        return handler().metrics();
    }

    /** Returns, on the leader, how many nodes may still serve what a purge has covered; else 0. */
    public int unconfirmedNodes() {
        return handler().caches().unconfirmedNodes();
    }

    /** Returns the address that the server listens on. */
    public InetSocketAddress address() {
        return raft.address();
    }

    /** Replaces the secret and certificates for new connections, in both directions. */
    public void replaceSecurity(PortSecurity replacement) {
        raft.replaceSecurity(replacement);
    }

    /** Sets the handler for clients without a certificate, which are rejected until then. */
    public void serveGuests(GuestHandler handler) {
        raft.serveGuests(handler);
    }

    /** Returns the secret and certificates for new connections. */
    public PortSecurity security() {
        return raft.security();
    }

    /** Closes all connections, finishes pending writes and closes the files; 15 s each at most. */
    @Override
    public void close() throws IOException {
        raft.close();
    }
}
