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
 * For each {@link LeaseHolder} in the log: until when it may serve from its cache, and which purges
 * it has acknowledged (docs/internals/decisions/0009). No state is kept for a purge.
 *
 * <p>The leader counts a lease from the moment when the request <em>arrived</em>, which is later
 * than the moment from which the holder counts. When a lease has ended, it writes the time that is
 * left to the log, so that an election or a restart does not start that time again.
 *
 * <p>Every server keeps a table, because it may be elected.
 */
final class LeaseTable {
    private static final long MILLI = 1_000_000;

    /** How often the time that is left is written. A restart of the leader adds at most this. */
    private static final long COUNTDOWN_NANOS = 60_000 * MILLI;

    private static final long RETRY_NANOS = 2_000 * MILLI;

    private Map<Integer, Holder> holders = new TreeMap<>();

    private static final class Holder {
        final LeaseHolder logged;

        /** The end of the last lease that it may hold. */
        long endNanos;

        long acknowledged;

        /** What it must acknowledge before it gets another lease. */
        long required;

        /** Whether a purge has waited for it without success since it last made progress. */
        boolean isOverdue;

        /** Whether this leader has proposed that its lease has ended. */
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

    /** Takes the holders from the state machine, after they may have changed. */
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

    /** Records that this server was elected. Earlier leaders granted leases before this moment. */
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
     * Records a request as the leader. Returns false if it must be rejected.
     *
     * <p>A holder gets no lease before it has applied what its last one needed. Otherwise one that
     * asks but cannot apply would delay a purge forever.
     */
    boolean renew(LeaseRequest.Renew request, long commitIndex, long nowNanos) {
        Holder holder = holders.get(request.member());
        if (holder == null || holder.logged.index() != request.holder()) {
            // This server may not have applied it yet. See isRegistered.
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

    /** Returns whether a request may be granted, once its read index has been applied. */
    boolean isRegistered(LeaseRequest.Renew request) {
        Holder holder = holders.get(request.member());
        return holder != null && holder.logged.index() == request.holder();
    }

    /** Returns the nodes that may still serve what the purges up to an applied index cover. */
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

    /** Returns whether a holder is likely to acknowledge a purge soon. */
    boolean isWorthWaiting(long index, long nowNanos) {
        for (Holder each : holders.values()) {
            if (each.acknowledged < index && !each.isOverdue && each.endNanos - nowNanos > 0) {
                return true;
            }
        }
        return false;
    }

    /** Lets further purges not wait for the holders that have not acknowledged this one. */
    void waitedInVain(long index) {
        holders.values().forEach(each -> each.isOverdue |= each.acknowledged < index);
    }

    /** Proposes, as the leader, the time that is left for each holder whose lease has ended. */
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
