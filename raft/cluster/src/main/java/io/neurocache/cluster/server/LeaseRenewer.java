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
 * Obtains and renews the {@link Lease} that allows this node to serve from its cache (see
 * docs/internals/design.md). After each start, the node first registers as a {@link LeaseHolder}.
 * It then renews the lease every second, and also immediately after applying a purge, because a
 * renewal request acknowledges the purge. An idle node without peers renews less often, because its
 * event loop runs less often.
 *
 * <p>The node must never serve for longer than the leader assumes, even after a restart. It
 * therefore shortens and saves its lease <em>before</em> it reports the change to the leader.
 */
final class LeaseRenewer {
    private static final Logger log = LoggerFactory.getLogger(LeaseRenewer.class);

    private static final long MAX_INTERVAL_NANOS = 1_000_000_000;
    static final int MIN_RENEWALS_PER_LEASE = 4;
    private static final long REGISTER_TIMEOUT_NANOS = 3_000_000_000L;

    /**
     * How long an unregistered node waits for a leader before it asks the voters whether it has
     * been removed.
     */
    private static final long LEADER_WAIT_NANOS = 10_000_000_000L;

    /**
     * The divisor for the clock drift margin. The leader waits 1/50 longer than the node's lease
     * lasts. This margin is twice the maximum assumed drift of 1% between two clocks.
     */
    private static final int DRIFT_PARTS = 50;

    /**
     * The maximum number of granted leases that may wait for their log index to be applied. At this
     * limit, the oldest lease is dropped.
     */
    private static final int MAX_WAITING = 16;

    private final RaftNode node;
    private final CacheListener cache;
    private final LeaderRequests requests;
    private final LeaseWriter store;
    private final long leaseNanos;

    /**
     * The log indexes of the purges that matched a locally stored object and have not been reported
     * to the leader yet.
     */
    private final List<Long> found = new ArrayList<>();

    private final Deque<Lease> waiting = new ArrayDeque<>();
    private Lease lease;

    /** Whether the current lease was restored from before the last restart. */
    private boolean isResumed;

    private boolean hasReportedRollback;

    /** The log index of the registration that this process made, or 0 if it is not registered. */
    private long own;

    /**
     * How long the node may keep serving after its lease expires, as specified in the registration
     * at {@link #own}.
     */
    private long ownStaleNanos;

    /**
     * The log index of this node's registration according to the applied log, or 0 if there is no
     * registration.
     */
    private long logged;

    /**
     * The registration request that is awaiting a reply, or null. Replies to any earlier requests
     * are ignored.
     */
    private LeaseRequest.@Nullable Register registering;

    /**
     * Whether the leader has reported that this node is not a member, in which case the node must
     * remove its registration.
     */
    private boolean isRemoved;

    /**
     * The callback to run once the lease has been returned. It is non-null only while the node is
     * shutting down.
     */
    private @Nullable Runnable whenReturned;

    /**
     * Whether the leader has reported, since the last lease was granted, that this node is not a
     * member.
     */
    private boolean isKnownRemoved;

    /** The term of the latest cluster recovery that this process has seen in the log. */
    private long recoveryTerm;

    private long leaderSeenNanos;
    private long requestedNanos;
    private boolean isDue = true;

    /** Whether a request is being held back until the lease is saved. */
    private boolean isSaving;

    /**
     * Creates a renewer and restores the lease that was saved before the restart. That lease is
     * treated as expired, so until a leader is available, the node may serve only during the
     * lease's grace period.
     */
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
        reportRollback();
        LeaseStore.Saved saved = store.load();
        if (node.isRolledBack()) {
            // Discard the saved lease. The data directory was restored from an older copy, and the
            // node may have acknowledged purges that this copy does not contain.
            store.save(new LeaseStore.Saved(nowNanos, 0, 0, 0));
        } else if (saved != null) {
            // The purges that the node acknowledged before the restart must be applied again, even
            // if there is no leader.
            node.recallCommitted(saved.index(), saved.term());
            lease =
                    new Lease(saved.endNanos(), saved.staleNanos(), saved.index())
                            .atMost(nowNanos, Long.MAX_VALUE);
            cache.leaseChanged(lease);
            isResumed = true;
        }
    }

    private void reportRollback() {
        if (!hasReportedRollback && node.wasRolledBack()) {
            hasReportedRollback = true;
            if (node.configuration().all().stream().anyMatch(id -> id != node.id())) {
                cache.rolledBack();
            }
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

    /**
     * Schedules an immediate renewal after a snapshot has been loaded, because the leader is
     * waiting for the snapshot's purges to be acknowledged.
     */
    void restored() {
        isDue = true;
    }

    /**
     * Schedules an immediate renewal, because the new leader does not know this server's applied
     * index.
     */
    void leaderChanged() {
        isDue = true;
        registering = null;
    }

    /**
     * Permanently gives up the lease, notifies the leader, and then runs the callback. If there is
     * no leader, the lease is kept so that the node can serve after a restart.
     */
    void returnLease(Runnable callback) {
        if (node.leader() == HardState.NONE) {
            callback.run();
        } else {
            returnLeaseToAnyLeader(callback);
        }
    }

    /**
     * Gives up the lease like {@link #returnLease}, but searches for the leader if no leader is
     * known.
     */
    void returnLeaseToAnyLeader(Runnable callback) {
        whenReturned = callback;
        isDue = true;
    }

    /**
     * Updates the lease from the applied log and sends any request that is due. Called at the end
     * of each event loop iteration.
     */
    void run(KvStateMachine kv, long nowNanos) {
        reportRollback();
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
                // Try each voter in turn. The leader no longer contacts a removed node, so the node
                // can learn of its removal only by asking.
                requests.guessLeader(node.configuration().voters());
            }
            renew(kv, nowNanos);
        }
    }

    /**
     * Returns whether the leader has reported, since the last lease was granted, that this node is
     * not a member.
     */
    boolean isKnownRemoved() {
        return isKnownRemoved;
    }

    Lease lease() {
        return lease;
    }

    /** Stops the local cache from serving, without notifying a leader. */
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
            // Discard the waiting leases and any registration that the recovery did not carry over,
            // because their log indexes may now refer to different entries.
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
            // Stop serving, because purges do not wait for an unregistered node. This happens when
            // an operator fences (declares dead) a node that is still running.
            hold(lease.atMost(nowNanos, 0), kv);
        }
    }

    private void hold(Lease next, KvStateMachine kv) {
        if (!next.equals(lease)) {
            // If the lease has only been extended, saving it can wait until the next renewal. A
            // restart before then resumes the previous lease, which is safe because it is shorter.
            boolean isExtension = next.atMost(lease.endNanos(), Long.MAX_VALUE).equals(lease);
            lease = next;
            cache.leaseChanged(next);
            if (!isExtension) {
                save(kv);
            }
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
        // Drop the grace period of a restored lease. The node may have been fenced while it was
        // down, and it can now obtain a new lease instead.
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
     * Sends a request after the lease has been saved, so that the node honors what it told the
     * leader even after a restart.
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

    // Requests are compared by identity, because several equal requests may be in flight and only
    // the latest one counts.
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
