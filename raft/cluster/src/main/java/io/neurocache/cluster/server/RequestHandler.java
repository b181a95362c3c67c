package io.neurocache.cluster.server;

import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.RequestReader;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.server.PendingRequest.ReplySink;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.KvResult;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.HardState;
import io.neurocache.raft.Message;
import io.neurocache.raft.server.ClientReceiver;
import io.neurocache.raft.server.Driver;
import io.neurocache.raft.server.PortConnection;
import io.neurocache.raft.server.RaftListener;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.WireException;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Handles requests from clients and from other servers. The handler proposes writes, performs
 * reads, and replies once the cluster has confirmed each operation. It also forwards timer ticks
 * and cluster changes to the {@link CacheCoordinator} and the {@link ClusterListener}.
 */
final class RequestHandler implements RaftListener {
    /**
     * The size of the snapshot chunks that are sent to clients. Even after Base64 encoding, a chunk
     * is far below the frame size limit.
     */
    static final int SNAPSHOT_PIECE_BYTES = 1 << 20;

    /**
     * The longest interval between ticks. It is half the time after which the watchdog considers
     * the event loop stuck.
     */
    private static final long MAX_TICK_NANOS = Vitals.LOOP_TIMEOUT_SECONDS * 1_000_000_000L / 2;

    private static final Reply INTERNAL_ERROR =
            new Reply.Failed(ErrorCode.INTERNAL, "internal error while serving the request");

    final Driver driver;
    final Status status;
    final RequestMetrics metrics = new RequestMetrics();
    final CacheCoordinator caches;
    final Fences fences;
    final PurgePacer purges;
    private final Vitals vitals;
    private final ReplicatedState state;
    private final ClusterListener listener;
    private final LeaderRequests leaderRequests;
    private final Membership membership;
    private final ClusterVersion version;
    private final RecoveryRequests recovery;
    private final RequestReader reader = new RequestReader();
    final long timeoutNanos;
    private final long idleTickNanos;
    private final int maxRequests;
    private int inFlight;

    /**
     * Creates a handler.
     *
     * @param cache the local cache, or null if the server has no cache
     */
    RequestHandler(
            ClusterServerConfig config,
            Driver driver,
            ReplicatedState state,
            ClusterListener listener,
            @Nullable CacheListener cache,
            LeaseWriter leaseWriter,
            Vitals vitals) {
        this.vitals = vitals;
        this.fences = new Fences(driver);
        this.version = new ClusterVersion(config.server().versions(), driver, state);
        this.purges = new PurgePacer(driver, version, cache);
        this.driver = driver;
        this.state = state;
        this.listener = listener;
        this.timeoutNanos = config.requestTimeout().toNanos();
        this.idleTickNanos =
                Math.min(
                        MAX_TICK_NANOS,
                        config.lease().toNanos() / LeaseRenewer.MIN_RENEWALS_PER_LEASE);
        this.maxRequests = config.maxRequests();
        this.leaderRequests = new LeaderRequests(new LeaderTransport(), driver.nanoTime());
        this.membership = new Membership(driver, state, listener, config.maxAbsence());
        this.caches =
                new CacheCoordinator(
                        config.lease(),
                        driver.node(),
                        cache,
                        leaseWriter,
                        leaderRequests,
                        driver.nanoTime());
        this.status = new Status(config, driver, state, caches);
        this.recovery = new RecoveryRequests(driver, status, caches, vitals, config.lease());
        state.setListener(this);
        if (cache != null) {
            cache.opened(driver.directoryId(), driver.node().lastIndex());
        }
        caches.setStateMachine(state.kv(), driver.nanoTime());
        fences.holdersChanged(state.kv());
    }

    KvStateMachine kv() {
        return state.kv();
    }

    @Override
    public ClientReceiver connected(PortConnection connection) {
        return new ClientConnection(this, connection);
    }

    Request read(byte[] frame) throws WireException {
        return reader.read(frame, 0, frame.length);
    }

    /** Returns the number of requests in flight across all clients. */
    int inFlight() {
        return inFlight;
    }

    /**
     * Counts a new request as in flight, or returns false if the limit on in-flight requests has
     * been reached.
     */
    boolean admit() {
        boolean hasRoom = inFlight < maxRequests;
        if (hasRoom) {
            inFlight++;
        }
        return hasRoom;
    }

    /**
     * Records the completion of an admitted request. Redirects to the leader are excluded from the
     * metrics.
     */
    void completed(PendingRequest pendingRequest, Reply reply) {
        inFlight--;
        Check.invariant(inFlight >= 0, "more replies than requests", inFlight);
        if (!(reply instanceof Reply.NotLeader)) {
            metrics.record(
                    pendingRequest.request, driver.nanoTime() - pendingRequest.receivedNanos);
        }
    }

    /**
     * Handles a request. An unexpected exception is reported in the reply and does not affect other
     * requests.
     *
     * @param from the ID of the server that sent the request, or {@link HardState#NONE} if it came
     *     from a client
     * @param command the raw bytes of the request; for a write, these bytes are appended to the log
     */
    @SuppressWarnings("CatchingUnchecked")
    void serve(int from, PendingRequest pendingRequest, ByteString command) {
        try {
            if (from == HardState.NONE) {
                serveClient(pendingRequest, command);
            } else {
                serveServer(from, pendingRequest, command);
            }
        } catch (RuntimeException | Error e) {
            driver.internalError(e);
            pendingRequest.reply(INTERNAL_ERROR);
        }
    }

    private void serveClient(PendingRequest pendingRequest, ByteString command) {
        switch (pendingRequest.request) {
            case Request.ServerWrite _ ->
                    pendingRequest.reject(
                            ErrorCode.UNAUTHORIZED, "only nodes may use this operation");
            case LeaseRequest.Fence fence -> fences.serve(fence, pendingRequest);
            case EdgeRequest.Purge purge -> purges.proposeForClient(purge, command, pendingRequest);
            case Request.Write _ -> driver.propose(command, pendingRequest);
            case LeaseRequest.Renew _ ->
                    pendingRequest.reject(ErrorCode.UNAUTHORIZED, "only nodes may request a lease");
            default -> serve(pendingRequest);
        }
    }

    private void serve(PendingRequest pendingRequest) {
        switch (pendingRequest.request) {
            case KvRequest.Get get -> read(pendingRequest, get.read());
            case KvRequest.Scan scan -> read(pendingRequest, scan.read());

            case KvRequest.CountWrites _, LeaseRequest.Pending _ -> driver.read(pendingRequest);
            case ServerRequest.Status _ -> pendingRequest.reply(new Reply.Status(status.now()));
            case ServerRequest.Members _ ->
                    pendingRequest.reply(new Reply.Members(status.members()));
            case MemberRequest change -> membership.serve(change, pendingRequest);
            case ServerRequest.PlanRecovery _ -> pendingRequest.reply(recovery.plan());
            case ServerRequest.Recover recover -> pendingRequest.reply(recovery.recover(recover));
            case ServerRequest.Finalize raise -> finalizeUpgrade(raise, pendingRequest);
            case ServerRequest.Snapshot _ ->
                    driver.snapshots().take(driver.nanoTime(), pendingRequest);
            case ServerRequest.ReadSnapshot(long _, long index, long offset) ->
                    driver.snapshots()
                            .read(
                                    index,
                                    offset,
                                    SNAPSHOT_PIECE_BYTES,
                                    read ->
                                            pendingRequest.reply(
                                                    new Reply.Piece(read.data(), read.done())),
                                    pendingRequest::failed);
            case KvRequest.KeyWrite _, EdgeRequest _, LeaseRequest _ ->
                    throw new IllegalArgumentException(
                            "this request should have been handled by the caller");
        }
    }

    private void finalizeUpgrade(ServerRequest.Finalize request, PendingRequest pendingRequest) {
        if (driver.changes(pendingRequest) == null) {
            return; // This server is not the leader, and the request has been rejected.
        }
        String obstacle = version.obstacle(request.version());
        if (obstacle.isEmpty()) {
            driver.propose(request.encoded(), pendingRequest);
        } else {
            pendingRequest.reject(ErrorCode.INVALID_REQUEST, obstacle);
        }
    }

    private void read(PendingRequest pendingRequest, Consistency consistency) {
        if (consistency == Consistency.STALE && driver.isDiskLost()) {
            pendingRequest.reject(
                    ErrorCode.NO_LEADER,
                    "this node has lost its data; send the request to another node");
        } else if (consistency == Consistency.STALE) {
            pendingRequest.confirmed(0);
        } else {
            driver.read(pendingRequest);
        }
    }

    /**
     * Builds the reply to a request that the cluster has confirmed. Writes are not handled here,
     * because their replies are sent when they are applied.
     */
    private Reply replyTo(PendingRequest pendingRequest, long index) {
        return switch (pendingRequest.request) {
            case KvRequest.Get get -> state.kv().get(get, index);
            case KvRequest.Scan scan when pendingRequest.isAnonymous() ->
                    state.kv().scanOrdinaryKeys(scan, index);
            case KvRequest.Scan scan -> state.kv().scan(scan, index);
            case KvRequest.CountWrites count ->
                    state.kv().countWrites(count, pendingRequest::maySee);

            case LeaseRequest.Renew renew -> caches.grant(renew, index);
            case LeaseRequest.Pending purge ->
                    caches.pending(purge.index(), index, driver.nanoTime());
            case MemberRequest.Join join ->
                    new Reply.Joined(
                            membership.idOf(join.node()),
                            driver.node().configuration().clusterId(),
                            status.members());
            case MemberRequest _ -> new Reply.Done();
            case ServerRequest.Snapshot _ -> new Reply.Written(index);
            case KvRequest.KeyWrite _, EdgeRequest _, LeaseRequest _, ServerRequest _ ->
                    throw new IllegalArgumentException(
                            "this type of request does not wait for a confirmation");
        };
    }

    // Catch everything, so that a failure in one request is reported in its reply and does not
    // affect other requests.
    @SuppressWarnings("CatchingUnchecked")
    Reply replyOrError(PendingRequest pendingRequest, long index) {
        try {
            return replyTo(pendingRequest, index);
        } catch (RuntimeException | Error e) {
            driver.internalError(e);
            return INTERNAL_ERROR;
        }
    }

    @Override
    public void receivedRequest(int from, ByteString command) throws WireException {
        if (!driver.isStopped()) {
            Request request = reader.read(command.backing(), command.offset(), command.length());
            serve(from, request, command);
        }
    }

    /** Handles a request that a server, possibly this one, has sent to the leader. */
    private void serve(int from, Request request, ByteString command) {
        ReplySink sink = (_, reply) -> sendReply(from, new ReplyFrame(request.id(), reply));
        serve(from, new PendingRequest(request, sink, this), command);
    }

    private void serveServer(int from, PendingRequest pendingRequest, ByteString command) {
        switch (pendingRequest.request) {
            case Request.ServerWrite write when write.member() != from ->
                    pendingRequest.reject(
                            ErrorCode.UNAUTHORIZED,
                            "a node may send this request only on its own behalf");
            case LeaseRequest.Register register when !caches.mayRegister(register) ->
                    pendingRequest.reply(CacheCoordinator.NO_MEMBER);
            case LeaseRequest.Fence fence -> fences.serve(fence, pendingRequest);
            case EdgeRequest.Purge purge -> purges.proposeForServer(purge, command, pendingRequest);
            case Request.Write _ -> driver.propose(command, pendingRequest);
            case LeaseRequest.Renew lease when lease.member() == from -> {
                Reply rejection = caches.handleLease(lease, driver.nanoTime());
                if (rejection == null) {
                    // The reply can wait for the next heartbeat, because the purge acknowledgments
                    // in the request were recorded as soon as it arrived.
                    driver.readLazily(pendingRequest);
                } else {
                    pendingRequest.reply(rejection);
                }
            }
            // Operators may send these requests to any server, which forwards them to the leader.
            case LeaseRequest.Pending _,
                    MemberRequest.Join _,
                    MemberRequest.PromoteMember _,
                    MemberRequest.RemoveMember _,
                    MemberRequest.TransferLeader _,
                    ServerRequest.Snapshot _ ->
                    serve(pendingRequest);
            default ->
                    pendingRequest.reject(
                            ErrorCode.INVALID_REQUEST,
                            "this type of request cannot be forwarded to the leader");
        }
    }

    private void sendReply(int to, ReplyFrame reply) {
        if (to == driver.node().id()) {
            leaderRequests.handleReply(reply);
        } else {
            ByteSink encoded = new ByteSink();
            reply.write(encoded);
            driver.send(to, new PeerFrame.ForwardedReply(encoded.copy()));
        }
    }

    @Override
    public void receivedReply(ByteString reply) throws WireException {
        if (!driver.isStopped()) {
            leaderRequests.handleReply(
                    ReplyFrame.read(reply.backing(), reply.offset(), reply.length()));
        }
    }

    /** Sends a retryable request to the leader. The callback runs once, on the event loop. */
    void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
        long now = driver.nanoTime();
        leaderRequests.send(
                request, true, now + driver.requestTimeoutNanos(timeoutNanos), now, callback);
    }

    /** Removes this server from the cluster, as described in {@link ClusterServer#leave}. */
    void leave(Consumer<Reply> callback) {
        long now = driver.nanoTime();
        leaderRequests.send(
                id -> new MemberRequest.RemoveMember(id, driver.node().id()),
                true,
                // Allow extra time, because the removal may have to wait for other membership
                // changes.
                now + 4 * driver.requestTimeoutNanos(timeoutNanos),
                now,
                reply -> {
                    if (reply instanceof Reply.Failed && !reply.hasCode(ErrorCode.NOT_FOUND)) {
                        callback.accept(reply);
                    } else {
                        caches.left(callback, driver.nanoTime());
                    }
                });
    }

    void takeSnapshot(Consumer<Reply> callback) {
        ReplySink sink = (_, reply) -> callback.accept(reply);
        serve(new PendingRequest(new ServerRequest.Snapshot(0), sink, this));
    }

    /** Proposes a log entry on the leader's own behalf and ignores the result. */
    private void propose(Request request) {
        driver.propose(request.encoded(), new PendingRequest(request, (_, _) -> {}, this));
    }

    /** Delivers requests to the leader, which may be this server. */
    private final class LeaderTransport implements LeaderRequests.Transport {
        @Override
        public int leader() {
            return driver.node().leader();
        }

        @Override
        public boolean isLocal() {
            return leader() == driver.node().id();
        }

        @Override
        public boolean send(int leader, Request request, ByteString command) {
            if (leader == driver.node().id()) {
                // Queue the request as if it came from another server, because this server may only
                // just have been elected.
                driver.execute(() -> serve(leader, request, command));
                return true;
            }
            return driver.send(leader, new PeerFrame.ForwardedRequest(command));
        }
    }

    /**
     * Called after each command has been applied.
     *
     * @param own the request on this server that is waiting for the command, or null
     */
    void applied(Entry entry, KvResult result, @Nullable PendingRequest own) {
        if (result.request() instanceof LeaseRequest.Fence fence) {
            fences.applied(fence.member(), result.reply(), own);
        } else if (own != null && !(result.reply() instanceof Reply.Purged)) {
            own.reply(result.reply());
        }
        switch (result.request()) {
            // A purge is complete only when every node's cache has applied it, so the reply is
            // deferred.
            case EdgeRequest.Purge purge -> purged(entry, purge, result, own);
            case EdgeRequest.Supersede upload -> purged(entry, upload.purge(), result, own);
            case LeaseRequest _ -> {
                caches.holdersChanged(kv(), driver.nanoTime());
                fences.holdersChanged(kv());
                // Refresh the status now, because a new lease may let the node start before the
                // next tick.
                status.refresh();
            }
            case EdgeRequest.Prefetch prefetch -> caches.prefetch(prefetch);
            case null, default -> {}
        }
    }

    private void purged(
            Entry entry, EdgeRequest.Purge purge, KvResult result, @Nullable PendingRequest own) {
        if (own != null) {
            purges.release(own);
        }
        long first = ((Reply.Purged) result.reply()).index();
        caches.purged(new KvPurge(entry.index(), purge), first, own, driver.nanoTime());
    }

    @Override
    public void applied() {
        version.applied();
        if (!driver.isStopped()) {
            if (caches.hasNewEdges(kv())) {
                listener.membersChanged(status.members());
            }
            caches.applied(kv());
        }
    }

    @Override
    public void restored() {
        caches.setStateMachine(kv(), driver.nanoTime());
        fences.holdersChanged(kv());
        listener.membersChanged(status.members());
    }

    @Override
    public void ticked(long nowNanos) {
        vitals.ticked(driver.isDiskHanging());
        caches.tick(nowNanos, this::propose);
        leaderRequests.tick(nowNanos);
        membership.tick(nowNanos);
        version.tick(nowNanos, this::propose);
        status.refresh();
    }

    @Override
    public long idleTickNanos() {
        return idleTickNanos;
    }

    @Override
    public void iterationEnding(long nowNanos) {
        if (!driver.lineage().isRecoveryPending()) {
            vitals.setRecovery(driver.node().configuration().recovery());
        }
        if (driver.lineage().isLeftBehind()) {
            caches.abandonLease(kv(), nowNanos);
        } else {
            caches.renewLease(kv(), nowNanos);
        }
    }

    @Override
    public void becameLeader(long term) {
        listener.leaderChanged(term, driver.node().id());
        long now = driver.nanoTime();
        caches.becameLeader(now);
        membership.becameLeader(now);
        version.becameLeader(now);
    }

    @Override
    public void steppedDown() {
        caches.steppedDown();
        purges.steppedDown();
    }

    @Override
    public void leaderChanged(long term, int leader) {
        listener.leaderChanged(term, leader);
        caches.leaderChanged();
        leaderRequests.leaderChanged(driver.nanoTime());
    }

    @Override
    public void membersChanged() {
        vitals.membersChanged(driver.node().configuration());
        listener.membersChanged(status.members());
        caches.edgesChanged(kv());
    }

    @Override
    public void sent(Message message) {
        listener.sent(message);
    }

    @Override
    public void receivedSideChannel(int from, ByteString body) {
        if (!driver.isStopped()) {
            vitals.received(from);
            if (!body.equals(Vitals.KEEP_ALIVE)) {
                listener.receivedSideChannel(from, body);
            }
        }
    }

    @Override
    public void closed() {
        leaderRequests.close();
        caches.close();
    }

    @Override
    public void failed(String message) {
        listener.failed(message);
    }
}
