package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.LeaseHolder;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Tracks how long each {@link LeaseHolder} may still serve from its cache and which purges it has
 * acknowledged (see docs/internals/design.md). The table does not keep any state for individual
 * purges.
 *
 * <p>The leader measures a lease from the moment the lease request <em>arrived</em>, whereas the
 * holder measures it from the moment the request was sent, so the lease always expires on the
 * holder first. A holder may keep serving for a grace period after its lease has expired. The
 * leader writes the remaining grace period to the log, so that an election or a restart does not
 * reset the countdown.
 *
 * <p>Every server maintains a table, because any server may become the leader.
 */
final class LeaseTable {
    private static final long MILLI = 1_000_000;

    /**
     * The interval at which the remaining grace period is written to the log. If the leader
     * restarts, the countdown is set back by at most this amount.
     */
    private static final long COUNTDOWN_NANOS = 60_000 * MILLI;

    private static final long RETRY_NANOS = 2_000 * MILLI;

    private Map<Integer, Holder> holders = new TreeMap<>();

    /** The in-memory state of one registered lease holder. */
    private static final class Holder {
        final LeaseHolder logged;

        /** The expiration time of the latest lease that the holder may hold. */
        long endNanos;

        long acknowledged;

        /** The log index that the holder must acknowledge before it is granted another lease. */
        long required;

        /**
         * Whether a purge has timed out waiting for the holder since the holder last made progress.
         */
        boolean isOverdue;

        /** Whether the leader has proposed a log entry that marks the holder's lease as expired. */
        boolean isEnding;

        long proposedNanos;

        Holder(LeaseHolder logged, long nowNanos) {
            this.logged = logged;
            hold(nowNanos);
        }

        void hold(long nowNanos) {
            endNanos = nowNanos + logged.leaseMillis() * MILLI;
        }

        long millisLeft(long nowNanos, long afterEndMillis) {
            return Math.max(0, Math.ceilDiv(endNanos - nowNanos, MILLI) + afterEndMillis);
        }
    }

    /** Synchronizes the table with the holders that are registered in the state machine. */
    void update(List<LeaseHolder> logged, long nowNanos) {
        Map<Integer, Holder> before = holders;
        holders = new TreeMap<>();
        for (LeaseHolder each : logged) {
            Holder old = before.get(each.member());
            Holder next = old != null && old.logged.equals(each) ? old : new Holder(each, nowNanos);
            next.acknowledged = old == null ? 0 : old.acknowledged;
            holders.put(each.member(), next);
        }
    }

    /**
     * Restarts all active leases after this server has been elected, because a previous leader may
     * have renewed them right up to the election.
     */
    void elected(long nowNanos) {
        for (Holder each : holders.values()) {
            if (each.logged.leaseMillis() > 0) {
                each.hold(nowNanos);
            }
            each.isEnding = false;
            each.isOverdue = false;
        }
    }

    /**
     * Records a renewal request on the leader. Returns false if the request must be rejected.
     *
     * <p>A holder is not granted a new lease until it has applied the log index that its previous
     * lease required. Otherwise, a node that keeps renewing but cannot apply entries would delay a
     * purge forever.
     */
    boolean renew(LeaseRequest.Renew request, long commitIndex, long nowNanos) {
        Holder holder = holders.get(request.member());
        if (holder == null || holder.logged.index() != request.holder()) {
            // Accept the request for now, because this server may not have applied the registration
            // yet. isRegistered() checks the request again before the lease is granted.
            return true;
        }
        if (request.applied() > holder.acknowledged) {
            holder.acknowledged = request.applied();
            holder.isOverdue = false;
        }
        if (holder.isEnding || request.applied() < holder.required) {
            return false;
        }
        holder.required = commitIndex;
        holder.hold(nowNanos);
        return true;
    }

    /**
     * Returns whether a request refers to the node's current registration and may therefore be
     * granted. The request's read index must have been applied.
     */
    boolean isRegistered(LeaseRequest.Renew request) {
        Holder holder = holders.get(request.member());
        return holder != null && holder.logged.index() == request.holder();
    }

    /**
     * Returns the nodes that may still serve content that was purged at or before the given log
     * index.
     */
    List<Reply.PendingNode> pending(long index, long nowNanos) {
        List<Reply.PendingNode> pending = new ArrayList<>();
        for (Holder each : holders.values()) {
            long lease = each.millisLeft(nowNanos, 0);
            long all = each.millisLeft(nowNanos, each.logged.staleMillis());
            if (each.acknowledged < index && all > 0) {
                pending.add(new Reply.PendingNode(each.logged.member(), lease, all - lease));
            }
        }
        return pending;
    }

    /** Returns whether any holder that has not acknowledged a purge yet is likely to do so soon. */
    boolean isWorthWaiting(long index, long nowNanos) {
        for (Holder each : holders.values()) {
            if (each.acknowledged < index && !each.isOverdue && each.endNanos - nowNanos > 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Marks the holders that have not acknowledged the given purge as overdue, so that replies to
     * later purges do not wait for them.
     */
    void markOverdue(long index) {
        holders.values().forEach(each -> each.isOverdue |= each.acknowledged < index);
    }

    /**
     * Proposes a log entry with the remaining grace period for each holder whose lease has expired.
     * Called only on the leader.
     */
    void countDown(long nowNanos, Consumer<LeaseRequest.Register> log) {
        for (Holder each : holders.values()) {
            LeaseHolder logged = each.logged;
            long left = each.millisLeft(nowNanos, logged.staleMillis());
            long silence = logged.leaseMillis() > 0 ? 0 : COUNTDOWN_NANOS;
            boolean isDue =
                    each.isEnding
                            ? nowNanos - each.proposedNanos >= RETRY_NANOS
                            : left == 0 || nowNanos - each.endNanos >= silence;
            if (isDue) {
                each.isEnding = true;
                each.proposedNanos = nowNanos;
                log.accept(new LeaseRequest.Register(0, logged.member(), logged.index(), 0, left));
            }
        }
    }
}
