package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.wire.ErrorCode;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Consumer;

/**
 * Purges that this server, as the leader, has applied but not replied to. Each waits a short time
 * for the nodes that have a lease. Bounded by the core's limit for uncommitted entries and by the
 * number of requests in flight.
 */
final class PendingPurges {
    /** It is committed, but only the next leader learns when all edges have applied it. */
    static final Reply.Failed NOT_CONFIRMED =
            new Reply.Failed(ErrorCode.TIMEOUT, "the purge was not confirmed in time");

    /** With the commit and the way to the publisher, the reply takes 2 s at most. */
    static final long MAX_WAIT_NANOS = 1_500_000_000;

    /** How many purges that have found an object are remembered. */
    private static final int MAX_FOUND = 4096;

    private final LeaseTable leases;

    /**
     * By index, in the order of arrival. A retried upload waits together with its first attempt.
     */
    private final SequencedMap<Long, Waiting> waiting = new LinkedHashMap<>();

    /** Edges may report a find before this server applies the purge, and a retry needs it again. */
    private final SequencedSet<Long> found = new LinkedHashSet<>();

    private record Waiting(Consumer<Reply> request, long sinceNanos, boolean isFound) {
        Waiting join(Waiting retry) {
            return new Waiting(request.andThen(retry.request), sinceNanos, isFound);
        }
    }

    PendingPurges(LeaseTable leases) {
        this.leases = leases;
    }

    /** Adds a purge that was applied and that a client of this server waits for. */
    void add(long index, Consumer<Reply> request, long nowNanos) {
        waiting.merge(index, new Waiting(request, nowNanos, found.contains(index)), Waiting::join);
        complete(nowNanos);
    }

    /** Records the purges that covered an object of a member. */
    void found(List<Long> indexes) {
        for (long index : indexes) {
            waiting.computeIfPresent(
                    index, (_, old) -> new Waiting(old.request, old.sinceNanos, true));
            if (found.add(index) && found.size() > MAX_FOUND) {
                found.removeFirst();
            }
        }
    }

    /** Replies to the purges that have nothing more to wait for. */
    void complete(long nowNanos) {
        while (!waiting.isEmpty()) {
            Map.Entry<Long, Waiting> first = waiting.firstEntry();
            long index = first.getKey();
            Waiting purge = first.getValue();
            if (nowNanos - purge.sinceNanos() >= MAX_WAIT_NANOS) {
                leases.waitedInVain(index);
            } else if (leases.isWorthWaiting(index, nowNanos)) {
                return;
            }
            waiting.remove(index);
            Reply reply = new Reply.Purged(index, purge.isFound(), leases.pending(index, nowNanos));
            purge.request().accept(reply);
        }
    }

    /** Replies that all purges are unconfirmed. */
    void steppedDown() {
        waiting.values().forEach(pending -> pending.request().accept(NOT_CONFIRMED));
        waiting.clear();
    }
}
