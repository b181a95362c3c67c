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
 * A blocking client that sends requests to a cluster, one at a time.
 *
 * <p>The client finds the leader and retries failed requests automatically (see {@link
 * RequestExecutor}). Every write to a key carries a client name and a sequence number, so that it
 * is applied only once even if it is resent. Reads are always safe to retry. Requests that change
 * the membership or the leader have no sequence number, so they are retried only if the previous
 * attempt is known to have had no effect.
 *
 * <p>Methods throw {@link RaftClientException} if no reply arrives within the timeout or if the
 * server rejects the request. This class is not thread-safe. Interrupting the calling thread aborts
 * the call in progress.
 */
public final class RaftClient implements AutoCloseable {
    /**
     * An arbitrary key that the client reads in order to trigger a redirect to the leader. The key
     * does not have to exist.
     */
    private static final ByteString ANY_KEY = ByteString.utf8("leader");

    private final RequestExecutor requestExecutor;
    private final Duration timeout;

    /**
     * The random name of this client's session, or an empty string if there is no session. The name
     * is generated lazily, because obtaining the first random number takes 20 ms of CPU time.
     */
    private String name = "";

    private long lastSeq;
    private long lastId;

    /** Creates a client. No connection is opened until the first request. */
    public RaftClient(ClientConfig config) {
        requestExecutor = new RequestExecutor(config);
        timeout = config.timeout();
    }

    /**
     * Returns the value of a key, or an empty result if the key does not exist.
     *
     * @throws IOException if the request fails or times out
     */
    public Optional<Reply.Found> get(ByteString key, Consistency read) throws IOException {
        Reply reply = requestExecutor.call(new KvRequest.Get(nextId(), key, read), true);
        // Avoid a type switch here. The first type switch in a JVM takes 20 ms of CPU time, as much
        // as all the rest of "neuroctl get".
        return reply.hasCode(ErrorCode.NOT_FOUND)
                ? Optional.empty()
                : Optional.of(expect(Reply.Found.class, reply));
    }

    /**
     * Sets the value of a key and returns the log index of the write.
     *
     * @throws IOException if the request fails or times out; {@link
     *     RaftClientException#mayHaveHappened} reports whether the write may still have been
     *     applied
     */
    public long put(ByteString key, ByteString value) throws IOException {
        Reply reply = write(writeId -> new KvRequest.Put(nextId(), key, value, writeId));
        return expect(Reply.Written.class, reply).index();
    }

    /**
     * Deletes a key and returns whether it existed.
     *
     * @throws IOException if the request fails or times out
     */
    public boolean del(ByteString key) throws IOException {
        Reply reply = write(writeId -> new KvRequest.Del(nextId(), key, writeId));
        if (reply.hasCode(ErrorCode.NOT_FOUND)) {
            return false;
        }
        expect(Reply.Done.class, reply);
        return true;
    }

    /**
     * Atomically sets a key to {@code value} if its current content equals {@code expect}.
     *
     * @param expect the expected value, or {@link Content.Absent} if the key must not exist
     * @throws IOException if the request fails or times out
     */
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

    /**
     * Reads a page of keys as described in {@link KvRequest.Scan}. The page may contain fewer than
     * {@code limit} keys even if more keys follow.
     *
     * @throws IOException if the arguments are invalid, or if the request fails or times out
     */
    public Reply.Scanned scan(
            ByteString prefix, ByteString after, int limit, boolean keysOnly, Consistency read)
            throws IOException {
        return call(
                Reply.Scanned.class,
                id -> new KvRequest.Scan(id, prefix, after, limit, keysOnly, read));
    }

    /**
     * Counts recent writes as described in {@link KvRequest.CountWrites}.
     *
     * @throws IOException if the arguments are invalid, or if the request fails or times out
     */
    public Reply.Counted countWrites(ByteString prefix, boolean exact, long since)
            throws IOException {
        return call(Reply.Counted.class, id -> new KvRequest.CountWrites(id, prefix, exact, since));
    }

    /**
     * Purges cached objects on all nodes as described in {@link EdgeRequest.Purge}. The reply lists
     * the nodes that have not acknowledged the purge yet.
     *
     * @throws IOException if the names are invalid, or if the request fails or times out
     */
    public Reply.Purged purge(
            EdgeRequest.Purge.Target target, List<ByteString> names, boolean isSoft)
            throws IOException {
        return call(Reply.Purged.class, id -> new EdgeRequest.Purge(id, target, names, isSoft));
    }

    /**
     * Raises the cluster version, which determines the data formats that all servers write.
     *
     * @throws IOException if a member is disconnected or does not support the version, or if the
     *     request fails for another reason
     */
    public void finalizeUpgrade(int version) throws IOException {
        call(Reply.Written.class, id -> new ServerRequest.Finalize(id, version));
    }

    /**
     * Fences a node (declares it dead) so that purges no longer wait for it.
     *
     * @param force whether to fence the node even if it still responds
     * @throws IOException if the leader refuses to fence the node, or if the request fails for
     *     another reason
     */
    public void fence(int member, boolean force) throws IOException {
        call(Reply.Written.class, id -> new LeaseRequest.Fence(id, member, force));
    }

    /**
     * Describes what {@link #recover} would do, without changing anything.
     *
     * @throws IOException if the request fails; the reason is {@code REJECTED} if a majority of the
     *     cluster is still reachable
     */
    public Reply.RecoveryPlan planRecovery() throws IOException {
        return call(Reply.RecoveryPlan.class, ServerRequest.PlanRecovery::new);
    }

    /**
     * Recovers a cluster that has lost its majority, and waits until the surviving members have a
     * leader. The parameters are described in {@link ServerRequest.Recover}.
     *
     * @throws IOException if the recovery is rejected or no leader is available in time
     */
    public void recover(List<Integer> stopped, List<Integer> running, boolean keepCaches)
            throws IOException {
        callOnce(
                Reply.Done.class,
                id -> new ServerRequest.Recover(id, stopped, running, keepCaches));
        var _ = get(ANY_KEY, Consistency.LINEARIZABLE);
    }

    /**
     * Takes a member's HTTP cache out of service until {@link #undrain} is called.
     *
     * @throws IOException if the node is unknown, or if the request fails or times out
     */
    public void drain(int member) throws IOException {
        call(Reply.Written.class, id -> new EdgeRequest.Drain(id, member, true));
    }

    /**
     * Puts a drained member back into service.
     *
     * @throws IOException if the node is unknown, or if the request fails or times out
     */
    public void undrain(int member) throws IOException {
        call(Reply.Written.class, id -> new EdgeRequest.Drain(id, member, false));
    }

    /**
     * Asks nodes to prefetch the named objects, and returns the log index of the request. A node is
     * free to ignore the request.
     *
     * @param members the members that should prefetch the objects, or an empty list for all members
     * @throws IOException if the names are invalid, or if the request fails or times out
     */
    public long prefetch(List<ByteString> names, List<Long> members) throws IOException {
        return call(Reply.Written.class, id -> new EdgeRequest.Prefetch(id, names, members))
                .index();
    }

    /**
     * Returns the status of the first server that responds.
     *
     * @throws IOException if no server reports its status in time
     */
    public NodeStatus status() throws IOException {
        return call(Reply.Status.class, ServerRequest.Status::new).status();
    }

    /**
     * Returns the cluster members that are known to the first server that responds.
     *
     * @throws IOException if the request fails or times out
     */
    public List<Reply.Member> members() throws IOException {
        return call(Reply.Members.class, ServerRequest.Members::new).members();
    }

    /**
     * Adds a node to the cluster, or updates its addresses if it is already a member.
     *
     * @throws IOException if the request fails; the reason is {@code NOT_FOUND} if the node was
     *     removed and cannot rejoin with its current data directory
     */
    public Reply.Joined join(JoiningNode node) throws IOException {
        return call(Reply.Joined.class, id -> new MemberRequest.Join(id, node));
    }

    /**
     * Adds a server as a voter and waits until it has caught up with the log. If the server does
     * not catch up within the timeout, it remains a learner.
     *
     * @param edge the address of the server's edge, or an empty string
     * @throws IOException if the change is rejected, or if the request fails or times out
     */
    public void addVoter(int member, String raft, String edge) throws IOException {
        long end = System.nanoTime() + timeout.toNanos();
        Request add = create(id -> new MemberRequest.AddMember(id, member, raft, edge, false));
        Reply reply = requestExecutor.call(add, false);
        // The leader waits only a few seconds for the new member to catch up, so keep requesting
        // the promotion until the client's own timeout expires.
        while (reply.hasCode(ErrorCode.TIMEOUT) && System.nanoTime() - end < 0) {
            Request promote = new MemberRequest.PromoteMember(nextId(), member);
            reply = requestExecutor.call(promote, false);
        }
        expect(Reply.Done.class, reply);
    }

    /**
     * Adds a server as a learner, which receives the log but does not vote.
     *
     * @throws IOException if the change is rejected, or if the request fails or times out
     */
    public void addLearner(int member, String raft, String edge) throws IOException {
        callOnce(Reply.Done.class, id -> new MemberRequest.AddMember(id, member, raft, edge, true));
    }

    /**
     * Promotes a learner to a voter.
     *
     * @throws IOException if the change is rejected, or if the request fails or times out
     */
    public void promoteMember(int member) throws IOException {
        callOnce(Reply.Done.class, id -> new MemberRequest.PromoteMember(id, member));
    }

    /**
     * Removes a member from the cluster.
     *
     * @throws IOException if the change is rejected, or if the request fails or times out
     */
    public void removeMember(int member) throws IOException {
        callOnce(Reply.Done.class, id -> new MemberRequest.RemoveMember(id, member));
    }

    /**
     * Transfers leadership to another member as described in {@link MemberRequest.TransferLeader}.
     *
     * @throws IOException if the transfer is rejected, or if the request fails or times out
     */
    public void transferLeader(int member) throws IOException {
        callOnce(Reply.Done.class, id -> new MemberRequest.TransferLeader(id, member));
    }

    /**
     * Takes a snapshot and returns the index of its last entry. The snapshot is taken on the
     * leader, because other servers may be lagging or may have been removed.
     *
     * @throws IOException if the snapshot cannot be written, or if the request fails or times out
     */
    public long snapshot() throws IOException {
        // A linearizable read redirects this client to the leader, which then also receives the
        // next request.
        var _ = get(ANY_KEY, Consistency.LINEARIZABLE);
        return callSameServer(Reply.Written.class, ServerRequest.Snapshot::new).index();
    }

    /**
     * Reads a chunk of the snapshot file from the server on which {@link #snapshot} created the
     * file.
     *
     * @param index the index that {@link #snapshot} returned
     * @param offset the byte offset of the chunk within the file
     * @throws IOException if the snapshot is no longer available, or if the request fails or times
     *     out
     */
    public Reply.Piece readSnapshot(long index, long offset) throws IOException {
        // Do not retry on another server, because snapshot files differ between servers even for
        // the same index.
        return callSameServer(
                Reply.Piece.class, id -> new ServerRequest.ReadSnapshot(id, index, offset));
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

    private <T extends Reply> T callSameServer(Class<T> type, LongFunction<Request> request)
            throws IOException {
        return expect(type, requestExecutor.callSameServer(create(request)));
    }

    /**
     * Creates a request, and reports invalid arguments with the same error that a server would
     * return.
     */
    private Request create(LongFunction<Request> request) throws RaftClientException {
        try {
            return request.apply(nextId());
        } catch (IllegalArgumentException e) {
            throw requestExecutor.invalid(String.valueOf(e.getMessage()));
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
            // The server records only these kinds of replies under the write's sequence number.
            hasResult =
                    !(reply instanceof Reply.Failed)
                            || reply.hasCode(ErrorCode.NOT_FOUND)
                            || reply.hasCode(ErrorCode.CAS_FAILED);
            return reply;
        } finally {
            if (!hasResult) {
                // Start a new session for the next write. The failed write's sequence number cannot
                // be reused, and a server may reject a higher number from an unknown client.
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
