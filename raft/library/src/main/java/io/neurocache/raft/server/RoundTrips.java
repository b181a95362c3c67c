package io.neurocache.raft.server;

import io.neurocache.raft.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Average response time of each member, measured by the leader: from the first AppendEntries of a
 * heartbeat round to the first reply to this or a later round. The latest value has a weight of one
 * eighth.
 *
 * <p>If a round carries entries, the time includes the member's disk. There is one measurement per
 * member at a time, so the clock is read only twice per round.
 */
final class RoundTrips {
    /** The average expires after this time without a reply. */
    static final long EXPIRY_NANOS = 5_000_000_000L;

    /** Returned for a member without a recent reply. */
    static final long UNKNOWN = -1;

    private static final int WEIGHT = 8;

    private final LongSupplier nanoClock;
    private final Map<Integer, Member> members = new HashMap<>();

    private static final class Member {
        private long sentRound;
        private long awaitedRound;
        private long sentNanos;
        private boolean isMeasuring;
        private long averageNanos;
        private boolean isKnown;
    }

    RoundTrips(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Records a message that is sent. */
    void sent(Message message) {
        if (message instanceof Message.AppendEntries append) {
            Member member = members.computeIfAbsent(append.to(), _ -> new Member());
            if (append.round() > member.sentRound) {
                member.sentRound = append.round();
                begin(member);
            }
        }
    }

    private void begin(Member member) {
        long now = nanoClock.getAsLong();
        if (!member.isMeasuring) {
            member.isMeasuring = true;
            member.awaitedRound = member.sentRound;
            member.sentNanos = now;
        } else if (now - member.sentNanos > EXPIRY_NANOS) {
            member.isKnown = false;
            member.awaitedRound = member.sentRound;
            member.sentNanos = now;
        }
    }

    /** Records a message that was received. */
    void received(Message message) {
        switch (message) {
            case Message.AppendEntriesReply reply -> replyReceived(reply.from(), reply.round());
            case Message.AppendEntriesRejected reply -> replyReceived(reply.from(), reply.round());
            default -> {}
        }
    }

    private void replyReceived(int from, long round) {
        Member member = members.get(from);
        if (member != null && member.isMeasuring && round >= member.awaitedRound) {
            member.isMeasuring = false;
            long took = nanoClock.getAsLong() - member.sentNanos;
            member.averageNanos =
                    member.isKnown
                            ? member.averageNanos + (took - member.averageNanos) / WEIGHT
                            : took;
            member.isKnown = true;
        }
    }

    /** Clears all averages when leadership ends, as rounds restart from 0 in the next term. */
    void clear() {
        members.clear();
    }

    /** Returns the average in microseconds, or {@link #UNKNOWN}. */
    long micros(int member) {
        Member known = members.get(member);
        return known == null || !known.isKnown ? UNKNOWN : known.averageNanos / 1000;
    }
}
