package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.raft.Leader;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.Recovery;
import io.neurocache.raft.wire.ErrorCode;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates purges and leases across the nodes' caches. A lease is a node's time-limited
 * permission to serve from its cache (see docs/internals/design.md). On every server, the
 * coordinator passes purges to the local cache and renews that cache's lease. On the leader, the
 * coordinator also grants leases to all members.
 */
final class CacheCoordinator {
    static final Reply NO_MEMBER =
            new Reply.Failed(ErrorCode.UNAUTHORIZED, "only cluster members can be granted a lease");
    private static final Reply BEHIND =
            new Reply.Failed(
                    ErrorCode.NOT_FOUND,
                    "the node must catch up with the log before it can be granted a lease");

    private static final Reply STILL_LEASED =
            new Reply.Failed(
                    ErrorCode.TIMEOUT,
                    "the node left the cluster but could not return its lease; stop the node and"
                            + " fence it so that purges do not wait for it");

    /**
     * How long a departing server tries to give its lease back to the leader. This is long enough
     * to contact each of five voters twice in search of the leader.
     */
    private static final long LEAVE_NANOS = 10_000_000_000L;

    private final RaftNode node;
    private final @Nullable CacheListener cache;
    private final LeaseTable leases = new LeaseTable();
    private final PendingPurges pendingPurges = new PendingPurges(leases);
    private final @Nullable LeaseRenewer leaseRenewer;
    private long reportedEdgesVersion;
    private long lastPurgeIndex;
    private volatile int unconfirmedNodes;

    /**
     * The callback passed to {@link #left}. It is non-null only while this server is giving up its
     * lease after leaving the cluster.
     */
    private @Nullable Consumer<Reply> whenLeft;

    private long leftNanos;

    /**
     * Creates a coordinator.
     *
     * @param cache the local cache, or null if the server has no cache
     */
    CacheCoordinator(
            Duration lease,
            RaftNode node,
            @Nullable CacheListener cache,
            LeaseWriter store,
            LeaderRequests requests,
            long nowNanos) {
        this.node = node;
        this.cache = cache;
        this.leaseRenewer =
                cache == null
                        ? null
                        : new LeaseRenewer(node, cache, requests, store, lease.toNanos(), nowNanos);
    }

    private boolean isLeading() {
        return node.role() instanceof Leader;
    }

    /**
     * Switches to a new state machine. This happens at startup and after a snapshot from the leader
     * has been loaded.
     */
    void setStateMachine(KvStateMachine kv, long nowNanos) {
        holdersChanged(kv, nowNanos);
        if (cache != null && leaseRenewer != null) {
            leaseRenewer.restored();
            cache.configChanged(kv.configIndex());
            cache.restored(kv.appliedIndex(), kv.purges());
            edgesChanged(kv);
        }
    }

    /**
     * Passes the current list of nodes to the local cache, after a node or the membership has
     * changed.
     */
    void edgesChanged(KvStateMachine kv) {
        reportedEdgesVersion = kv.edges().version();
        if (cache != null) {
            cache.edgesChanged(
                    kv.edges().known().stream()
                            .filter(edge -> node.configuration().contains(edge.member()))
                            .toList());
        }
    }

    /** Asks the local cache to prefetch objects if the request is addressed to this server. */
    void prefetch(EdgeRequest.Prefetch prefetch) {
        boolean isForAll = prefetch.members().isEmpty();
        if (cache != null && (isForAll || prefetch.members().contains((long) node.id()))) {
            cache.prefetch(prefetch.keys());
        }
    }

    /** Returns whether the list of nodes may have changed since it was last passed to the cache. */
    boolean hasNewEdges(KvStateMachine kv) {
        return kv.edges().version() != reportedEdgesVersion;
    }

    /**
     * Reports the applied index to the cache, along with the list of nodes if that list has
     * changed.
     */
    void applied(KvStateMachine kv) {
        if (hasNewEdges(kv)) {
            edgesChanged(kv);
        }
        if (cache != null) {
            cache.applied(kv.appliedIndex());
            cache.configChanged(kv.configIndex());
        }
    }

    /**
     * Renews the local cache's lease when a renewal is due. Called at the end of each event loop
     * iteration.
     */
    void renewLease(KvStateMachine kv, long nowNanos) {
        if (leaseRenewer != null) {
            leaseRenewer.run(kv, nowNanos);
        }
    }

    /**
     * Stops the local cache from serving. Called instead of {@link #renewLease} once the cluster
     * has been recovered without this node.
     */
    void abandonLease(KvStateMachine kv, long nowNanos) {
        if (leaseRenewer != null) {
            leaseRenewer.abandon(kv, nowNanos);
        }
    }

    /** Returns the local cache's most recent lease, or null if the server has no cache. */
    @Nullable Lease lease() {
        return leaseRenewer == null ? null : leaseRenewer.lease();
    }

    void returnLease(Runnable callback) {
        if (leaseRenewer == null) {
            callback.run();
        } else {
            leaseRenewer.returnLease(callback);
        }
    }

    boolean isRemoved() {
        return leaseRenewer != null && leaseRenewer.isKnownRemoved();
    }

    /**
     * Gives up the lease after this server has left the cluster. The callback runs exactly once.
     */
    void left(Consumer<Reply> callback, long nowNanos) {
        whenLeft = whenLeft == null ? callback : whenLeft.andThen(callback);
        leftNanos = nowNanos;
        if (leaseRenewer == null) {
            endLeave(new Reply.Done());
        } else {
            leaseRenewer.returnLeaseToAnyLeader(() -> endLeave(new Reply.Done()));
        }
    }

    private void endLeave(Reply reply) {
        Consumer<Reply> callback = whenLeft;
        whenLeft = null;
        if (callback != null) {
            callback.accept(reply);
        }
    }

    /**
     * Handles a purge that the state machine has applied.
     *
     * @param index the log index of the purge, or of the first attempt if the purge is a retry
     * @param pendingRequest the request on this server that is waiting for the purge, or null
     */
    void purged(KvPurge purge, long index, @Nullable PendingRequest pendingRequest, long nowNanos) {
        lastPurgeIndex = Math.max(lastPurgeIndex, index);
        if (index == purge.index() && cache != null && leaseRenewer != null) {
            boolean isFound = cache.purged(purge);
            if (isFound) {
                pendingPurges.found(List.of(index));
            }
            leaseRenewer.purged(index, isFound);
        }
        if (pendingRequest != null && isLeading()) {
            pendingPurges.add(index, pendingRequest::reply, nowNanos);
        } else if (pendingRequest != null) {
            pendingRequest.reply(PendingPurges.NOT_CONFIRMED);
        }
    }

    /** Updates the lease table after the set of nodes that may hold leases has changed. */
    void holdersChanged(KvStateMachine kv, long nowNanos) {
        leases.update(kv.edges().holders(), nowNanos);
    }

    /**
     * Returns whether a lease registration should be accepted. A node that is not a member may only
     * remove its registration.
     */
    boolean mayRegister(LeaseRequest.Register request) {
        return request.isRemoval() || node.configuration().contains(request.member());
    }

    /**
     * Records a member's lease request. This method must be called before the request is processed
     * as a linearizable read. Returns an error reply if the request is rejected, or null otherwise.
     */
    @Nullable Reply handleLease(LeaseRequest.Renew request, long nowNanos) {
        if (!isLeading()) {
            return null;
        }
        if (!node.configuration().contains(request.member())) {
            return NO_MEMBER;
        }
        // Reject an index beyond the end of the log, because recording it would stop later purges
        // from waiting for this member. Such an index cannot be genuine, since members apply only
        // committed entries and the leader has all of them.
        if (request.applied() > node.lastIndex()) {
            String problem = request.applied() + ", but the log ends at " + node.lastIndex();
            return new Reply.Failed(
                    ErrorCode.INVALID_REQUEST, "the node reported applied index " + problem);
        }
        boolean isAccepted = leases.renew(request, node.commitIndex(), nowNanos);
        pendingPurges.found(request.found());
        pendingPurges.complete(nowNanos);
        return isAccepted ? null : BEHIND;
    }

    /** Returns the reply to a lease request, once its read index has been applied. */
    Reply grant(LeaseRequest.Renew request, long readIndex) {
        return leases.isRegistered(request) ? new Reply.Leased(readIndex) : BEHIND;
    }

    /**
     * Returns a reply that lists the nodes that have not acknowledged a purge yet. The read index
     * must have been applied.
     */
    Reply pending(long index, long readIndex, long nowNanos) {
        // The purge's log entry may have been lost when the cluster was recovered. In that case,
        // the objects are removed only by the recovery's first entry, which purges everything.
        Recovery recovery = node.configuration().recovery();
        long needed = recovery.term() == 0 ? index : Math.max(index, recovery.forkIndex() + 1);
        return index > readIndex
                ? new Reply.Failed(ErrorCode.NOT_FOUND, "the log has no entry at index " + index)
                : new Reply.Purged(index, false, leases.pending(needed, nowNanos));
    }

    void becameLeader(long nowNanos) {
        leases.elected(nowNanos);
    }

    void steppedDown() {
        pendingPurges.steppedDown();
    }

    void leaderChanged() {
        if (leaseRenewer != null) {
            leaseRenewer.leaderChanged();
        }
    }

    /**
     * Runs the periodic checks for expired leases and timeouts. On the leader, this may propose new
     * log entries.
     */
    void tick(long nowNanos, Consumer<LeaseRequest.Register> log) {
        if (isLeading()) {
            leases.countDown(nowNanos, log);
        }
        pendingPurges.complete(nowNanos);
        if (nowNanos - leftNanos >= LEAVE_NANOS) {
            endLeave(STILL_LEASED);
        }
        unconfirmedNodes = isLeading() ? leases.pending(lastPurgeIndex, nowNanos).size() : 0;
    }

    /**
     * Returns the number of nodes that had not confirmed the latest purge as of the last tick. This
     * method is thread-safe.
     */
    int unconfirmedNodes() {
        return unconfirmedNodes;
    }

    void close() {
        endLeave(STILL_LEASED);
    }
}
