package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Describes a cluster's most recent recovery from the loss of a majority. This record is part of
 * the {@link Configuration}, so that servers can recognize former members whose logs may have
 * diverged.
 *
 * @param term the term of the entries that the recovery appended, or 0 if the cluster has never
 *     been recovered. The term also identifies the recovery.
 * @param forkIndex the index of the last entry that was carried over from the old cluster
 * @param forkTerm the term of that entry
 * @param survivors the members that were carried over from the old cluster
 * @param lost the addresses of the members that this or an earlier recovery excluded. A member
 *     stays in this map until its ID or address is reused or an operator removes it.
 */
public record Recovery(
        long term,
        long forkIndex,
        long forkTerm,
        SortedSet<Integer> survivors,
        SortedMap<Integer, MemberEndpoints> lost) {
    /** The value for a cluster that has never been recovered. */
    public static final Recovery NONE =
            new Recovery(0, 0, 0, Collections.emptySortedSet(), Collections.emptySortedMap());

    /**
     * The minimum number of terms that a recovery skips. It is greater than any member ID and
     * greater than the number of elections that the lost majority could have held.
     */
    private static final long SKIPPED_TERMS = 1 << 16;

    public Recovery {
        Check.argument(
                forkIndex >= 0 && forkTerm >= 0 && term >= forkTerm,
                "the recovery record has an invalid term or fork index");
        Check.argument(
                Math.max(survivors.size(), lost.size()) <= Configuration.MAX_MEMBERS,
                "the recovery record lists too many members");
        survivors = Collections.unmodifiableSortedSet(new TreeSet<>(survivors));
        lost = Collections.unmodifiableSortedMap(new TreeMap<>(lost));
    }

    /**
     * Returns the term to use for a new recovery. The term is far above the old cluster's terms and
     * is unique to the given server, so an index and a term still identify a single entry.
     *
     * @param highestTerm the highest term of any surviving member
     * @param server the ID of the server that performs the recovery
     */
    public static long termAfter(long highestTerm, int server) {
        return (highestTerm / SKIPPED_TERMS + 2) * SKIPPED_TERMS + server % SKIPPED_TERMS;
    }

    /**
     * Returns whether the given server could have chosen {@code term} to recover a log that ended
     * in {@code forkTerm}.
     */
    static boolean isPossibleTerm(long term, long forkTerm, int server) {
        return term >= termAfter(forkTerm, server)
                && term % SKIPPED_TERMS == server % SKIPPED_TERMS;
    }

    /**
     * Returns a copy that omits every lost member whose ID or Raft address appears in {@code
     * members}.
     */
    public Recovery without(Map<Integer, MemberEndpoints> members) {
        SortedMap<Integer, MemberEndpoints> remaining = new TreeMap<>(lost);
        members.forEach((id, address) -> {
            remaining.remove(id);
            remaining.values().removeIf(each -> each.raft().equals(address.raft()));
        });
        return new Recovery(term, forkIndex, forkTerm, survivors, remaining);
    }

    /**
     * Returns whether this recovery and the one with the given terms took place independently, so
     * that neither builds on the other.
     */
    public boolean isRivalOf(long otherTerm, long otherForkTerm) {
        return otherTerm != term && otherTerm > forkTerm && term > otherForkTerm;
    }
}
