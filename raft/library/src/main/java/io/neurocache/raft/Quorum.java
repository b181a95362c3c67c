package io.neurocache.raft;

import java.util.Collection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;

/**
 * The majorities of a configuration. While it is joint, the voters and the outgoing voters each
 * need one (§6).
 *
 * <p>Confined to the thread that drives the core.
 */
final class Quorum {
    /** The result of an election so far. */
    enum Outcome {
        WON,
        LOST,
        OPEN
    }

    private final int[] voters;
    private final int[] outgoing;
    private final long[] sorted;

    Quorum(Configuration configuration) {
        this.voters = ids(configuration.voters());
        this.outgoing = ids(configuration.outgoing());
        this.sorted = new long[Math.max(voters.length, outgoing.length)];
    }

    private static int[] ids(SortedSet<Integer> members) {
        return members.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Returns whether this server alone is a majority. */
    boolean isOnly(int id) {
        return voters.length == 1 && voters[0] == id && outgoing.length == 0;
    }

    /**
     * Returns the result of an election after these votes.
     *
     * @param needsAll whether a candidate needs all votes instead of majorities
     */
    Outcome outcome(Collection<Integer> granted, Collection<Integer> rejected, boolean needsAll) {
        Outcome incoming = outcome(voters, granted, rejected, needsAll);
        if (outgoing.length == 0 || incoming == Outcome.LOST) {
            return incoming;
        }
        Outcome old = outcome(outgoing, granted, rejected, needsAll);
        return old == Outcome.WON ? incoming : old;
    }

    private static Outcome outcome(
            int[] ids,
            Collection<Integer> granted,
            Collection<Integer> rejected,
            boolean needsAll) {
        int needed = needsAll ? Math.max(1, ids.length) : ids.length / 2 + 1;
        if (count(ids, granted) >= needed) {
            return Outcome.WON;
        }
        return ids.length - count(ids, rejected) < needed ? Outcome.LOST : Outcome.OPEN;
    }

    private static int count(int[] ids, Collection<Integer> votes) {
        int count = 0;
        for (int id : ids) {
            count += votes.contains(id) ? 1 : 0;
        }
        return count;
    }

    /**
     * Returns the highest value that a majority has reached. Costs O(voters²), which is cheap for
     * few voters.
     */
    long reached(IntToLongFunction valueOf) {
        long incoming = reached(voters, valueOf);
        return outgoing.length == 0 ? incoming : Math.min(incoming, reached(outgoing, valueOf));
    }

    /** Uses an insertion sort, because the values are few and nearly equal. */
    private long reached(int[] ids, IntToLongFunction valueOf) {
        if (ids.length == 0) {
            return 0;
        }
        for (int i = 0; i < ids.length; i++) {
            long value = valueOf.applyAsLong(ids[i]);
            int at = i;
            while (at > 0 && sorted[at - 1] < value) {
                sorted[at] = sorted[at - 1];
                at--;
            }
            sorted[at] = value;
        }
        return sorted[ids.length / 2];
    }

    /**
     * The votes in one election. Only the first vote of each server counts.
     *
     * <p>Confined to the thread that drives the core.
     */
    static final class Votes {
        private final Set<Integer> granted = new TreeSet<>();
        private final Set<Integer> rejected = new TreeSet<>();

        void count(int from, boolean voteGranted) {
            if (granted.contains(from) || rejected.contains(from)) {
                return;
            }
            (voteGranted ? granted : rejected).add(from);
        }

        /**
         * Returns the result so far.
         *
         * @param needsAll whether a candidate needs all votes instead of majorities
         */
        Quorum.Outcome outcome(Quorum quorum, boolean needsAll) {
            return quorum.outcome(granted, rejected, needsAll);
        }
    }
}
