package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The servers that joined a cluster automatically, rather than being listed or added by an
 * operator. The Raft core replicates this record as part of the {@link Configuration} but does not
 * interpret it.
 *
 * @param lastId the ID that was most recently assigned to a new server, or 0 if no server has
 *     joined
 * @param directories the data directory ID of each server that joined, keyed by server ID. A server
 *     that is listed here but is not a member has been permanently removed.
 */
public record Joins(int lastId, SortedMap<Integer, Long> directories) {
    /**
     * The maximum number of recorded directories. The limit allows for a full cluster and an equal
     * number of removed servers.
     */
    public static final int MAX_DIRECTORIES = 2 * Configuration.MAX_MEMBERS;

    /** The value for a cluster that no server has joined automatically. */
    public static final Joins NONE = new Joins(0, Collections.emptySortedMap());

    public Joins {
        Check.argument(
                lastId >= 0 && directories.size() <= MAX_DIRECTORIES,
                "too many joined servers are recorded, or the last server ID is negative");
        directories = Collections.unmodifiableSortedMap(new TreeMap<>(directories));
    }

    /** Returns whether the server is recorded as having joined automatically. */
    public boolean contains(int id) {
        return directories.containsKey(id);
    }

    /**
     * Returns a copy that records the given directory ID for a server. The value of {@code lastId}
     * is unchanged.
     *
     * @throws IllegalArgumentException if the copy would have more than {@link #MAX_DIRECTORIES}
     *     directories
     */
    public Joins with(int id, long directoryId) {
        SortedMap<Integer, Long> more = new TreeMap<>(directories);
        more.put(id, directoryId);
        return new Joins(lastId, more);
    }

    /** Returns a copy without the given server. */
    public Joins without(int id) {
        SortedMap<Integer, Long> fewer = new TreeMap<>(directories);
        fewer.remove(id);
        return new Joins(lastId, fewer);
    }
}
