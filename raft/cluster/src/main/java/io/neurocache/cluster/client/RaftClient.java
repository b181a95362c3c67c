package io.neurocache.cluster.client;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.JoiningNode;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * A blocking client of the cluster with one request at a time.
 *
 * <p>{@link RequestExecutor} finds the leader and retries. Every write to a key carries a client
 * name and a sequence number, so that it is applied only once even if it is sent again. Reads can
 * be retried without them. Requests that change the cluster have no such id. They are retried only
 * if the server replied that it did nothing.
 *
 * <p>Each method throws {@link RaftClientException} if there is no reply within the timeout, or if
 * the server rejects the request. Confined to one thread at a time; interrupting the thread ends a
 * call.
 */
public final class RaftClient implements AutoCloseable {
    /** Reading it leads to the leader, whether it exists or not. */
    private static final ByteString ANY_KEY = ByteString.utf8("leader");

    private final RequestExecutor requestExecutor;
    private final Duration timeout;

    /** Empty until the next write, because the first random number takes 20 ms of CPU time. */
    private String name = "";

    private long lastSeq;
    private long lastId;

    /** Creates a client, which connects with its first request. */
    public RaftClient(ClientConfig config) {
        requestExecutor = new RequestExecutor(config);
        timeout = config.timeout();
    }

    /** Reads a key; empty if it does not exist. */
    public Optional<Reply.Found> get(ByteString key, Consistency read) throws IOException {
        Reply reply = requestExecutor.call(new KvRequest.Get(nextId(), key, read), true);
        // Not a switch: the first one over types takes a JVM 20 ms of CPU time, as long as the
        // rest of "neuroctl get".
        return reply.hasCode(ErrorCode.NOT_FOUND)
                ? Optional.empty()
                : Optional.of(expect(Reply.Found.class, reply));
    }

    /** Sets a key; returns the index of the write in the log. */
    public long put(ByteString key, ByteString value) throws IOException {
        Reply reply = write(writeId -> new KvRequest.Put(nextId(), key, value, writeId));
        return expect(Reply.Written.class, reply).index();
    }

    /** Deletes a key; returns whether it existed. */
    public boolean del(ByteString key) throws IOException {
        Reply reply = write(writeId -> new KvRequest.Del(nextId(), key, writeId));
        if (reply.hasCode(ErrorCode.NOT_FOUND)) {
            return false;
        }
        expect(Reply.Done.class, reply);
        return true;
    }

    public CasResult cas(ByteString key, Content expect, ByteString value) throws IOException {
        Reply reply = write(writeId -> new KvRequest.Cas(nextId(), key, expect, value, writeId));
        return switch (reply) {
            case Reply.Written(long index) -> new CasResult.Swapped(index);
            case Reply.CasFailed(Content actual, String _) -> new CasResult.Mismatch(actual);
            case Reply.Failed(ErrorCode code, String _) when code == ErrorCode.CAS_FAILED ->
                    new CasResult.MismatchUnknownValue();
            default -> throw requestExecutor.unexpected(reply);
        };
    }

    /** Reads a page of keys, see {@link KvRequest.Scan}. It may be shorter than the limit. */
    public Reply.Scanned scan(
            ByteString prefix, ByteString after, int limit, boolean keysOnly, Consistency read)
            throws IOException {
        return call(
                Reply.Scanned.class,
                id -> new KvRequest.Scan(id, prefix, after, limit, keysOnly, read));
    }

    /** Sends a {@link EdgeRequest.Purge}. The reply names the edges that it has not reached yet. */
    public Reply.Purged purge(
            EdgeRequest.Purge.Target target, List<ByteString> names, boolean isSoft)
            throws IOException {
        return call(Reply.Purged.class, id -> new EdgeRequest.Purge(id, target, names, isSoft));
    }

    /** Raises the cluster version, unless a member does not support it or is not connected. */
    public void finalizeUpgrade(int version) throws IOException {
        call(Reply.Written.class, id -> new ServerRequest.Finalize(id, version));
    }

    /**
     * States that a node is dead, so that no purge waits for it.
     *
     * @param force whether to fence a node that still responds, which the leader refuses otherwise
     */
    public void fence(int member, boolean force) throws IOException {
        call(Reply.Written.class, id -> new LeaseRequest.Fence(id, member, force));
    }

    /**
     * Returns what {@link #recover} would do. Fails with {@code REJECTED} if a majority is
     * reachable.
     */
    public Reply.RecoveryPlan planRecovery() throws IOException {
        return call(Reply.RecoveryPlan.class, ServerRequest.PlanRecovery::new);
    }

    /** Sends a {@link ServerRequest.Recover}, and waits until the survivors have a leader. */
    public void recover(List<Integer> stopped, List<Integer> running, boolean keepCaches)
            throws IOException {
        callOnce(
                Reply.Done.class,
                id -> new ServerRequest.Recover(id, stopped, running, keepCaches));
        var _ = get(ANY_KEY, Consistency.LINEARIZABLE);
    }

    /** Drains a member's edge until {@link #undrain}. */
    public void drain(int member) throws IOException {
        call(Reply.Written.class, id -> new EdgeRequest.Drain(id, member, true));
    }

    public void undrain(int member) throws IOException {
        call(Reply.Written.class, id -> new EdgeRequest.Drain(id, member, false));
    }

    /** Sends a {@link EdgeRequest.Prefetch}, which each edge may ignore; returns its log index. */
    public long prefetch(List<ByteString> names, List<Long> members) throws IOException {
        return call(Reply.Written.class, id -> new EdgeRequest.Prefetch(id, names, members))
                .index();
    }

    /** Returns the status of the first server that responds. */
    public NodeStatus status() throws IOException {
        return call(Reply.Status.class, ServerRequest.Status::new).status();
    }

    public List<Reply.Member> members() throws IOException {
        return call(Reply.Members.class, ServerRequest.Members::new).members();
    }

    /**
     * Makes a node a member, or updates its addresses. Fails with {@code NOT_FOUND} if it can no
     * longer be a member with its directory.
     */
    public Reply.Joined join(JoiningNode node) throws IOException {
        return call(Reply.Joined.class, id -> new MemberRequest.Join(id, node));
    }

    /**
     * Adds a server as a voter, which takes until it has caught up. If that is too long, it stays a
     * learner.
     *
     * @param edge the address of its edge, or empty
     */
    public void addVoter(int member, String raft, String edge) throws IOException {
        long end = System.nanoTime() + timeout.toNanos();
        Request add = create(id -> new MemberRequest.AddMember(id, member, raft, edge, false));
        Reply reply = requestExecutor.call(add, false);
        // Servers wait for a few seconds only.
        while (reply.hasCode(ErrorCode.TIMEOUT) && System.nanoTime() - end < 0) {
            Request promote = new MemberRequest.PromoteMember(nextId(), member);
            reply = requestExecutor.call(promote, false);
        }
        expect(Reply.Done.class, reply);
    }

    /** Adds a server as a learner, which receives the log but does not vote. */
    public void addLearner(int member, String raft, String edge) throws IOException {
        callOnce(Reply.Done.class, id -> new MemberRequest.AddMember(id, member, raft, edge, true));
    }

    public void promoteMember(int member) throws IOException {
        callOnce(Reply.Done.class, id -> new MemberRequest.PromoteMember(id, member));
    }

    public void removeMember(int member) throws IOException {
        callOnce(Reply.Done.class, id -> new MemberRequest.RemoveMember(id, member));
    }

    /** Sends a {@link MemberRequest.TransferLeader}. */
    public void transferLeader(int member) throws IOException {
        callOnce(Reply.Done.class, id -> new MemberRequest.TransferLeader(id, member));
    }

    /**
     * Takes a snapshot on the leader, as other servers may lag or have been removed; returns the
     * index of its last entry.
     */
    public long snapshot() throws IOException {
        // Leads to the leader, and the next request goes to the same server.
        var _ = get(ANY_KEY, Consistency.LINEARIZABLE);
        return callOnce(Reply.Written.class, ServerRequest.Snapshot::new).index();
    }

    /** Sends a {@link ServerRequest.ReadSnapshot} to the server that {@link #snapshot} used. */
    public Reply.Piece readSnapshot(long index, long offset) throws IOException {
        // Not retried: other servers have other files, even for the same index.
        return callOnce(Reply.Piece.class, id -> new ServerRequest.ReadSnapshot(id, index, offset));
    }

    /** Sends a request that may be retried. */
    private <T extends Reply> T call(Class<T> type, LongFunction<Request> request)
            throws IOException {
        return expect(type, requestExecutor.call(create(request), true));
    }

    private <T extends Reply> T callOnce(Class<T> type, LongFunction<Request> request)
            throws IOException {
        return expect(type, requestExecutor.call(create(request), false));
    }

    /** Rejects invalid arguments as a server would. */
    private Request create(LongFunction<Request> request) throws RaftClientException {
        try {
            return request.apply(nextId());
        } catch (IllegalArgumentException e) {
            throw requestExecutor.unexpected(
                    new Reply.Failed(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage())));
        }
    }

    private <T extends Reply> T expect(Class<T> type, Reply reply) throws RaftClientException {
        if (!type.isInstance(reply)) {
            throw requestExecutor.unexpected(reply);
        }
        return type.cast(reply);
    }

    private Reply write(Function<WriteId, Request> request) throws IOException {
        if (name.isEmpty()) {
            name = UUID.randomUUID().toString();
        }
        lastSeq++;
        boolean hasResult = false;
        try {
            Reply reply = requestExecutor.call(request.apply(new WriteId(name, lastSeq)), true);
            // Whether the server stores the reply under the sequence number.
            hasResult =
                    !(reply instanceof Reply.Failed)
                            || reply.hasCode(ErrorCode.NOT_FOUND)
                            || reply.hasCode(ErrorCode.CAS_FAILED);
            return reply;
        } finally {
            if (!hasResult) {
                // The failed number is not reused, and a server may reject a higher number from a
                // client that it does not know. So the next write uses a new client name.
                name = "";
                lastSeq = 0;
            }
        }
    }

    private long nextId() {
        return ++lastId;
    }

    @Override
    public void close() throws IOException {
        requestExecutor.close();
    }
}
