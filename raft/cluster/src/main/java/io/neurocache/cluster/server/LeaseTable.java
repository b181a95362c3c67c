package io.neurocache.cluster.server;

import io.neurocache.base.Check;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The leader's table of cache leases. It knows which members may serve from their caches without
 * revalidation, until when, and which purges still wait for members
 * (docs/internals/decisions/0009).
 *
 * <p>The leader counts a member's lease from the moment when the request <em>arrived</em>, whether
 * or not it is granted. That is later than the moment from which the member counts. A purge waits
 * for the leases that started before it. Later leases name the index of the purge, so a member can
 * use one only after it has applied the purge.
 *
 * <p>Every server keeps a table from its start on, because it may be elected. All times come from
 * one monotonic clock of the caller, in nanoseconds. Confined to one thread.
 */
public final class LeaseTable {
    /**
     * The leader waits longer than a lease by 1/50, twice the 1 % by which two clocks may differ.
     */
    private static final int DRIFT_PARTS = 50;

    private final long timeoutNanos;

    /** By member: the end of the last lease that it may hold. */
    private final Map<Integer, Long> heldUntil = new HashMap<>();

    /** By member: the index up to which it reported to have applied the log. */
    private final Map<Integer, Long> applied = new HashMap<>();

    private final Map<Long, Wait> waits = new LinkedHashMap<>();

    /** Until this time, members that this server does not know may hold a lease. */
    private long unknownHoldersUntil;

    /** The members that a purge waits for, and until when at most. */
    private record Wait(Map<Integer, Long> heldUntil, long unknownHoldersUntil) {
        boolean isOver(long now) {
            return unknownHoldersUntil - now <= 0
                    && heldUntil.values().stream().allMatch(until -> until - now <= 0);
        }
    }

    /**
     * Creates the table of a server that starts and does not know about earlier leases.
     *
     * @param leaseNanos the length of a lease on the holder's clock
     */
    public LeaseTable(long leaseNanos, long nowNanos) {
        Check.argument(
                leaseNanos >= DRIFT_PARTS, "a lease must last at least 50 ns, not", leaseNanos);
        this.timeoutNanos = leaseNanos + leaseNanos / DRIFT_PARTS;
        this.unknownHoldersUntil = nowNanos + timeoutNanos;
    }

    /**
     * Records that a snapshot was installed. Members may have joined and left in the entries that
     * it replaced.
     */
    public void skipped(long nowNanos) {
        unknownHoldersUntil = nowNanos + timeoutNanos;
    }

    /**
     * Records that this server was elected. Leases granted by earlier leaders were requested before
     * this moment.
     */
    public void elected(Collection<Integer> members, long nowNanos) {
        members.forEach(member -> hold(member, nowNanos));
    }

    /**
     * Drops all waiting purges, because this server is no longer the leader. Their callers must ask
     * the next one.
     */
    public void steppedDown() {
        waits.clear();
    }

    /**
     * Records that a member was removed by an applied configuration. No leader grants it a lease
     * after this.
     */
    public void left(int member, long nowNanos) {
        hold(member, nowNanos);
    }

    private void hold(int member, long nowNanos) {
        heldUntil.merge(
                member, nowNanos + timeoutNanos, (old, until) -> until - old > 0 ? until : old);
    }

    /**
     * Records a lease request. Call it before replying, and only as the leader.
     *
     * @param appliedIndex the index up to which the member has applied the log
     */
    public void leaseRequested(int member, long appliedIndex, long nowNanos) {
        hold(member, nowNanos);
        applied.merge(member, appliedIndex, Math::max);
        waits.forEach((index, wait) -> {
            if (index <= appliedIndex) {
                wait.heldUntil().remove(member);
            }
        });
    }

    /**
     * Starts to wait for the other members after applying a purge as the leader. Some may have
     * applied it earlier, if this server's disk is slower.
     *
     * @param index the index of the purge's entry
     */
    public void awaitPurge(long index, long nowNanos) {
        heldUntil.values().removeIf(until -> until - nowNanos <= 0);
        applied.keySet().retainAll(heldUntil.keySet());
        Map<Integer, Long> others = new HashMap<>(heldUntil);
        others.keySet().removeIf(member -> applied.getOrDefault(member, 0L) >= index);
        Wait before = waits.put(index, new Wait(others, unknownHoldersUntil));
        Check.invariant(before == null, "a purge is already waiting, at index", index);
    }

    /**
     * Removes and returns the purges that every member has applied or whose leases have expired.
     */
    public List<Long> removeCompleted(long nowNanos) {
        List<Long> over = new ArrayList<>();
        Iterator<Map.Entry<Long, Wait>> each = waits.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<Long, Wait> next = each.next();
            if (next.getValue().isOver(nowNanos)) {
                over.add(next.getKey());
                each.remove();
            }
        }
        return over;
    }
}
