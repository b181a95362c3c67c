package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Leader;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.wire.ErrorCode;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates leases and purges for caches: renews the lease of the local cache and, on the leader,
 * grants the leases of all members (docs/internals/decisions/0009). Event loop only.
 */
final class CacheCoordinator {
    private final RaftNode node;
    private final @Nullable CacheListener cache;
    private final long leaseNanos;
    private final PendingPurges pendingPurges;
    private final LeaseRenewer leaseRenewer;
    private final LeaderRequests leaderRequests;

    /** From the last applied membership change, or from the snapshot before it. */
    private Configuration configuration;

    /**
     * Creates a coordinator.
     *
     * @param cache the local cache, or null if there is none
     * @param transport delivers requests to the leader
     */
    CacheCoordinator(
            Duration lease,
            RaftNode node,
            @Nullable CacheListener cache,
            LeaderRequests.Transport transport,
            long nowNanos) {
        this.node = node;
        this.cache = cache;
        this.leaseNanos = lease.toNanos();
        this.pendingPurges = new PendingPurges(leaseNanos, nowNanos);
        this.leaseRenewer = new LeaseRenewer(node.id(), leaseNanos, nowNanos);
        this.leaderRequests = new LeaderRequests(transport, firstId(nowNanos));
        this.configuration = node.appliedSnapshot().configuration();
    }

    /**
     * Returns an id above those of earlier processes, which made less than one request per
     * nanosecond. It is limited to 52 bits because many JSON parsers read numbers as doubles.
     */
    private static long firstId(long nowNanos) {
        return nowNanos & ((1L << 52) - 1);
    }

    private boolean isLeading() {
        return node.role() instanceof Leader;
    }

    // ---- The local cache.

    /** Reports a new state machine to the cache. */
    void setStateMachine(KvStateMachine kv) {
        if (cache != null) {
            cache.restored(kv.appliedIndex(), kv.purges());
            edgesChanged(kv);
        }
    }

    /** Reports the edges of all members to the cache, after one of them or the members changed. */
    void edgesChanged(KvStateMachine kv) {
        if (cache != null) {
            cache.edgesChanged(
                    kv.edges().stream()
                            .filter(edge -> node.configuration().contains(edge.member()))
                            .toList());
        }
    }

    /**
     * Like {@link #setStateMachine}, after a leader's snapshot was loaded, which may have skipped
     * membership changes.
     */
    void restored(SnapshotMeta snapshot, KvStateMachine kv, long nowNanos) {
        configuration = snapshot.configuration();
        pendingPurges.leases().skipped(nowNanos);
        leaseRenewer.restored();
        setStateMachine(kv);
    }

    /** Asks the cache to prefetch objects, if the request includes this server. */
    void prefetch(EdgeRequest.Prefetch prefetch) {
        boolean isForAll = prefetch.members().isEmpty();
        if (cache != null && (isForAll || prefetch.members().contains((long) node.id()))) {
            cache.prefetch(prefetch.keys());
        }
    }

    /** Reports the applied index to the cache. */
    void applied(KvStateMachine kv) {
        if (cache != null) {
            cache.applied(kv.appliedIndex());
        }
    }

    /** Sends a request to the leader for the cache. The callback runs exactly once. */
    void sendToLeader(
            LongFunction<Request> request,
            long deadlineNanos,
            long nowNanos,
            Consumer<Reply> callback) {
        leaderRequests.send(request, true, deadlineNanos, nowNanos, callback);
    }

    /** Handles the leader's reply to one of this server's requests. */
    void handleReply(ReplyFrame reply) {
        leaderRequests.handleReply(reply);
    }

    /** Requests a new lease if it is due. Called at the end of each event loop iteration. */
    void renewLease(KvStateMachine kv, long nowNanos) {
        CacheListener listener = cache;
        if (listener == null || !leaseRenewer.isDue(nowNanos)) {
            return;
        }
        EdgeRequest.Lease request = leaseRenewer.nextRequest(0, kv.appliedIndex(), nowNanos);
        leaderRequests.send(
                id ->
                        new EdgeRequest.Lease(
                                id, request.member(), request.applied(), request.found()),
                false,
                nowNanos + leaseNanos,
                nowNanos,
                reply -> {
                    if (reply instanceof Reply.Leased(long index)) {
                        leaseRenewer.confirmed(request);
                        listener.granted(nowNanos, index);
                    }
                });
    }

    // ---- All members, while this server leads.

    /**
     * Handles an applied purge.
     *
     * @param pendingRequest the request that waits on this server for the purge, or null
     */
    void purged(
            Entry entry,
            EdgeRequest.Purge purge,
            @Nullable PendingRequest pendingRequest,
            long nowNanos) {
        boolean isFound = purge.target() != EdgeRequest.Purge.Target.KEYS;
        if (cache != null) {
            isFound |= cache.purged(new KvPurge(entry.index(), purge));
            leaseRenewer.purged(entry.index(), isFound);
        }
        if (pendingRequest != null) {
            pendingPurges.add(entry.index(), pendingRequest, isFound, nowNanos);
        }
    }

    /**
     * Records a member's lease request. Call it before the request is treated as a linearizable
     * read. Returns the reply if the request is rejected, else null.
     */
    @Nullable Reply handleLease(EdgeRequest.Lease request, long nowNanos) {
        if (!isLeading()) {
            return null;
        }
        if (!isMember(request.member())) {
            return new Reply.Failed(ErrorCode.UNAUTHORIZED, "leases are granted to members only");
        }
        // Members apply only committed entries, and a leader has all of those. If such an index
        // were recorded, no later purge would wait for the member.
        if (request.applied() > node.lastIndex()) {
            return new Reply.Failed(
                    ErrorCode.INVALID_REQUEST,
                    "the applied index is "
                            + request.applied()
                            + ", but the log ends at "
                            + node.lastIndex());
        }
        pendingPurges.leaseRequested(request, nowNanos);
        return null;
    }

    /**
     * Returns whether a server may get leases: it must be a member in a committed configuration. If
     * the entry that added it were lost, the next leader would not know it and would not wait for
     * its lease.
     */
    private boolean isMember(int id) {
        return node.configuration().contains(id)
                && node.appliedSnapshot().configuration().contains(id);
    }

    void becameLeader(long nowNanos) {
        pendingPurges.leases().elected(node.configuration().all(), nowNanos);
    }

    void steppedDown() {
        pendingPurges.steppedDown();
    }

    void leaderChanged(long nowNanos) {
        leaseRenewer.leaderChanged();
        leaderRequests.leaderChanged(nowNanos);
    }

    /**
     * Handles an applied membership change: removed members get no more leases. This happens when
     * changes are applied, not when they are appended, because the core reports only the last of
     * several appended at once, so a member that was added and removed between them would be
     * missed. Changes are applied one by one, and before any later purge.
     */
    void membersApplied(Configuration next, long nowNanos) {
        SortedSet<Integer> removed = new TreeSet<>(configuration.all());
        removed.removeAll(next.all());
        removed.forEach(member -> pendingPurges.leases().left(member, nowNanos));
        configuration = next;
    }

    void tick(long nowNanos) {
        pendingPurges.complete(nowNanos);
        leaderRequests.tick(nowNanos);
    }

    void close() {
        leaderRequests.close();
    }
}
