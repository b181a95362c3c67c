package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.LeaseHolder;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.raft.HardState;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.Recovery;
import io.neurocache.raft.wire.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the lease of this server's edge (docs/internals/decisions/0009). Each process registers as
 * a {@link LeaseHolder} first. Then it renews every second, and at once after a purge was applied,
 * because the request also acknowledges the purge.
 *
 * <p>The edge never has more than the leader assumes, also after a restart: the lease is shortened
 * and saved <em>before</em> a request says so.
 */
final class LeaseRenewer {
    private static final Logger log = LoggerFactory.getLogger(LeaseRenewer.class);

    private static final long MAX_INTERVAL_NANOS = 1_000_000_000;
    private static final int MIN_RENEWALS_PER_LEASE = 4;
    private static final long REGISTER_TIMEOUT_NANOS = 3_000_000_000L;

    /** How long a process without a holder waits for a leader before it asks if it was removed. */
    private static final long LEADER_WAIT_NANOS = 10_000_000_000L;

    /** The leader waits longer by 1/50, twice the 1 % by which two clocks may differ. */
    private static final int DRIFT_PARTS = 50;

    /** The maximum number of grants that wait for the log. The oldest is dropped. */
    private static final int MAX_WAITING = 16;

    private final RaftNode node;
    private final CacheListener cache;
    private final LeaderRequests requests;
    private final LeaseWriter store;
    private final long leaseNanos;

    /** Purges that covered a stored object here and have not been reported to the leader yet. */
    private final List<Long> found = new ArrayList<>();

    private final Deque<Lease> waiting = new ArrayDeque<>();
    private Lease lease;

    /** Whether the lease is still that of the last process. */
    private boolean isResumed;

    /** The index of this process's holder; 0 if it has none. */
    private long own;

    /** The time after a lease that {@link #own} was registered with. */
    private long ownStaleNanos;

    /** The index of this node's holder in the applied log; 0 if it has none. */
    private long logged;

    /** The only registration whose reply counts; null if none is in flight. */
    private LeaseRequest.@Nullable Register registering;

    /** Whether the leader has said that this node is no member. */
    private boolean isRemoved;

    /** Runs when the lease has been returned; null unless the node stops. */
    private @Nullable Runnable whenReturned;

    /** Whether it has said so since the last lease. */
    private boolean isKnownRemoved;

    /** The term of the latest recovery that this process has seen in the log. */
    private long recoveryTerm;

    private long leaderSeenNanos;
    private long requestedNanos;
    private boolean isDue = true;

    /** Whether a request is held back until the lease is saved. */
    private boolean isSaving;

    /** Resumes the lease of the last process as one that has ended, until there is a leader. */
    LeaseRenewer(
            RaftNode node,
            CacheListener cache,
            LeaderRequests requests,
            LeaseWriter store,
            long leaseNanos,
            long nowNanos) {
        this.node = node;
        this.cache = cache;
        this.requests = requests;
        this.store = store;
        this.leaseNanos = leaseNanos;
        this.lease = Lease.none(nowNanos);
        this.leaderSeenNanos = nowNanos;
        LeaseStore.Saved saved = store.load();
        if (node.isRolledBack()) {
            // It may have acknowledged later purges than this copy knows of.
            store.save(new LeaseStore.Saved(nowNanos, 0, 0, 0));
        } else if (saved != null) {
            // The purges that it has acknowledged must be applied again, even without a leader.
            node.recallCommitted(saved.index(), saved.term());
            lease =
                    new Lease(saved.endNanos(), saved.staleNanos(), saved.index())
                            .atMost(nowNanos, Long.MAX_VALUE);
            cache.leaseChanged(lease);
            isResumed = true;
        }
    }

    void purged(long index, boolean isFound) {
        isDue = true;
        if (isFound) {
            if (found.size() == LeaseRequest.Renew.MAX_FOUND) {
                found.removeFirst();
            }
            found.add(index);
        }
    }

    /** Renews at once after a snapshot: the leader waits for the purges in it. */
    void restored() {
        isDue = true;
    }

    /** Asks a new leader at once, as it does not know this server's applied index. */
    void leaderChanged() {
        isDue = true;
        registering = null;
    }

    /**
     * Ends the lease for good and notifies the leader, then runs the callback. Without a leader the
     * lease is kept, so that the next process can serve.
     */
    void returnLease(Runnable callback) {
        if (node.leader() == HardState.NONE) {
            callback.run();
        } else {
            returnLeaseToAnyLeader(callback);
        }
    }

    /** Like {@link #returnLease}, but looks for the leader if none is known. */
    void returnLeaseToAnyLeader(Runnable callback) {
        whenReturned = callback;
        isDue = true;
    }

    /** Follows the log and sends what is due. Called at the end of each event loop iteration. */
    void run(KvStateMachine kv, long nowNanos) {
        follow(kv, nowNanos);
        long interval = Math.min(MAX_INTERVAL_NANOS, leaseNanos / MIN_RENEWALS_PER_LEASE);
        if (isSaving || registering != null || (!isDue && nowNanos - requestedNanos < interval)) {
            return;
        }
        isDue = false;
        requestedNanos = nowNanos;
        long staleNanos = cache.staleNanos();
        boolean hasLeader = node.leader() != HardState.NONE;
        if (hasLeader) {
            leaderSeenNanos = nowNanos;
        }
        if (whenReturned != null || isRemoved) {
            register(kv, 0, 0, nowNanos);
        } else if (hasLeader && (own == 0 || staleNanos != ownStaleNanos)) {
            register(kv, leaseNanos, staleNanos, nowNanos);
        } else if (own != 0 || mayBeRemoved(nowNanos)) {
            if (!hasLeader) {
                // A node that was removed hears from no leader, and has to find out by asking.
                requests.guessLeader(node.configuration().voters());
            }
            renew(kv, nowNanos);
        }
    }

    /** Returns whether the leader has said since the last lease that this node is no member. */
    boolean isKnownRemoved() {
        return isKnownRemoved;
    }

    Lease lease() {
        return lease;
    }

    /** Stops the edge from serving, without telling any leader. */
    void abandon(KvStateMachine kv, long nowNanos) {
        cache.removed(true);
        hold(lease.atMost(nowNanos, 0), kv);
    }

    private boolean mayBeRemoved(long nowNanos) {
        return !isKnownRemoved
                && node.configurationIndex() > 0
                && nowNanos - leaderSeenNanos >= LEADER_WAIT_NANOS;
    }

    private void follow(KvStateMachine kv, long nowNanos) {
        Recovery recovery = node.configuration().recovery();
        if (recovery.term() != recoveryTerm) {
            // Replies of the old leader may name indexes that now belong to other entries.
            recoveryTerm = recovery.term();
            own = own > recovery.forkIndex() ? 0 : own;
            waiting.clear();
        }
        long applied = kv.appliedIndex();
        LeaseHolder holder = kv.edges().holder(node.id());
        long index = holder == null ? 0 : holder.index();
        if (own != 0 && own <= applied && own != index) {
            own = 0;
            waiting.clear();
        }
        isDue |= own == 0 && logged != index;
        logged = index;
        while (!waiting.isEmpty()
                && waiting.getFirst().index() <= applied
                && cache.isConfigured(waiting.getFirst().index())) {
            Lease granted = waiting.removeFirst();
            if (granted.endNanos() - lease.endNanos() > 0) {
                hold(granted, kv);
            }
        }
        if (holder == null && lease.index() <= applied) {
            // It was fenced although it runs, and no purge waits for it.
            hold(lease.atMost(nowNanos, 0), kv);
        }
    }

    private void hold(Lease next, KvStateMachine kv) {
        if (!next.equals(lease)) {
            lease = next;
            cache.leaseChanged(next);
            save(kv);
        }
    }

    private void save(KvStateMachine kv) {
        long index = Math.max(kv.appliedIndex(), lease.index());
        store.save(
                new LeaseStore.Saved(
                        lease.endNanos(), lease.staleNanos(), index, kv.appliedTerm()));
    }

    private void register(KvStateMachine kv, long length, long staleNanos, long nowNanos) {
        LeaseRequest.Register request =
                new LeaseRequest.Register(
                        0, node.id(), Math.max(own, logged), padded(length), padded(staleNanos));

        own = 0;
        waiting.clear();
        // A node that was down may have been fenced, and can now get a new lease instead.
        hold(lease.atMost(nowNanos + length, isResumed ? 0 : staleNanos), kv);
        isResumed = false;
        registering = request;
        sendWhenSaved(
                id ->
                        new LeaseRequest.Register(
                                id,
                                request.member(),
                                request.holder(),
                                request.leaseMillis(),
                                request.staleMillis()),
                nowNanos + REGISTER_TIMEOUT_NANOS,
                nowNanos,
                reply -> registered(request, staleNanos, reply));
    }

    /**
     * Sends a request after the lease has been saved, so that the node still honors what it told
     * the leader if it restarts.
     */
    private void sendWhenSaved(
            LongFunction<Request> request,
            long deadlineNanos,
            long nowNanos,
            Consumer<Reply> callback) {
        isSaving = true;
        store.afterSaving(() -> {
            isSaving = false;
            requests.send(request, false, deadlineNanos, nowNanos, callback);
        });
    }

    private static long padded(long nanos) {
        return Math.ceilDiv(nanos + nanos / DRIFT_PARTS, 1_000_000);
    }

    // Equal requests may be in flight, and only the last one counts.
    @SuppressWarnings("ReferenceEquality")
    private void registered(LeaseRequest.Register request, long staleNanos, Reply reply) {
        if (registering != request) {
            return;
        }
        registering = null;
        if (reply instanceof Reply.Written || reply.hasCode(ErrorCode.NOT_FOUND)) {
            isRemoved = false;
        } else {
            requests.guessLeader(node.configuration().voters());
        }
        if (reply instanceof Reply.Written(long index)) {
            isDue = !request.isRemoval();
            own = request.isRemoval() ? 0 : index;
            ownStaleNanos = staleNanos;
            if (request.isRemoval() && whenReturned != null) {
                whenReturned.run();
            }
        }
    }

    private void renew(KvStateMachine kv, long nowNanos) {
        long holder = own;
        long applied = kv.appliedIndex();
        save(kv);
        sendWhenSaved(
                id -> new LeaseRequest.Renew(id, node.id(), holder, applied, found),
                nowNanos + leaseNanos,
                nowNanos,
                reply -> {
                    if (holder == own) {
                        renewed(reply, applied, nowNanos);
                    }
                });
    }

    private void renewed(Reply reply, long applied, long askedNanos) {
        if (reply instanceof Reply.Leased(long index)) {
            isKnownRemoved = false;
            cache.removed(false);
            found.removeIf(purge -> purge <= applied);
            if (waiting.size() == MAX_WAITING) {
                waiting.removeFirst();
            }
            waiting.addLast(new Lease(askedNanos + leaseNanos, ownStaleNanos, index));
        } else if (reply.hasCode(ErrorCode.UNAUTHORIZED)) {
            isRemoved = true;
            if (!isKnownRemoved) {
                log.warn("n{} was removed from the cluster", node.id());
            }
            isKnownRemoved = true;
            cache.removed(true);
            isDue = true;
        }
    }
}
