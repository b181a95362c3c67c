package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The record of a cluster's latest recovery from a lost majority. It is part of the {@link
 * Configuration}, so that servers can recognize former members whose logs may have continued
 * differently.
 *
 * @param term the term of the entries that the recovery appended, which identifies it; 0 if the
 *     cluster has never been recovered
 * @param forkIndex the index of the last entry that was taken over from the old cluster
 * @param forkTerm the term of that entry
 * @param survivors the members that were taken over
 * @param lost the addresses of members that this or an earlier recovery left behind, until another
 *     member takes their id or address, or an operator removes them
 */
public record Recovery(
        long term,
        long forkIndex,
        long forkTerm,
        SortedSet<Integer> survivors,
        SortedMap<Integer, MemberEndpoints> lost) {
    /** The record of a cluster that has never been recovered. */
    public static final Recovery NONE =
            new Recovery(0, 0, 0, Collections.emptySortedSet(), Collections.emptySortedMap());

    /**
     * Exceeds both the number of elections that a lost majority can have held and every member id.
     */
    private static final long SKIPPED_TERMS = 1 << 16;

    public Recovery {
        Check.argument(
                forkIndex >= 0 && forkTerm >= 0 && term >= forkTerm,
                "invalid position of a recovery");
        Check.argument(
                Math.max(survivors.size(), lost.size()) <= Configuration.MAX_MEMBERS,
                "a recovery lists too many members");
        survivors = Collections.unmodifiableSortedSet(new TreeSet<>(survivors));
        lost = Collections.unmodifiableSortedMap(new TreeMap<>(lost));
    }

    /**
     * Returns the term for a new recovery. It is far beyond the terms of the old cluster, and no
     * other server would choose it, so index and term still identify an entry.
     *
     * @param highestTerm the highest term of any survivor
     * @param server the id of the server that carries out the recovery
     */
    public static long termAfter(long highestTerm, int server) {
        return (highestTerm / SKIPPED_TERMS + 2) * SKIPPED_TERMS + server % SKIPPED_TERMS;
    }

    /** Returns a copy without the lost members that have one of these ids or Raft addresses. */
    public Recovery without(Map<Integer, MemberEndpoints> members) {
        SortedMap<Integer, MemberEndpoints> remaining = new TreeMap<>(lost);
        members.forEach((id, address) -> {
            remaining.remove(id);
            remaining.values().removeIf(each -> each.raft().equals(address.raft()));
        });
        return new Recovery(term, forkIndex, forkTerm, survivors, remaining);
    }
}
