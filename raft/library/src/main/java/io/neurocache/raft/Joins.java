package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The servers that have joined a cluster by themselves, as opposed to those that an operator has
 * listed or added. The core carries this record in its {@link Configuration} but does not use it.
 *
 * @param lastId the id that the last new server got; 0 if none has joined
 * @param directories the ID of each such server's data directory. A server that is listed here but
 *     is no member was removed for good
 */
public record Joins(int lastId, SortedMap<Integer, Long> directories) {
    /** The maximum number of directories: those of all members, and as many of removed ones. */
    public static final int MAX_DIRECTORIES = 2 * Configuration.MAX_MEMBERS;

    /** The record of a cluster that no server has joined. */
    public static final Joins NONE = new Joins(0, Collections.emptySortedMap());

    public Joins {
        Check.argument(
                lastId >= 0 && directories.size() <= MAX_DIRECTORIES,
                "invalid list of the servers that have joined");
        directories = Collections.unmodifiableSortedMap(new TreeMap<>(directories));
    }

    public boolean contains(int id) {
        return directories.containsKey(id);
    }

    public Joins with(int id, long directoryId) {
        SortedMap<Integer, Long> more = new TreeMap<>(directories);
        more.put(id, directoryId);
        return new Joins(lastId, more);
    }

    public Joins without(int id) {
        SortedMap<Integer, Long> fewer = new TreeMap<>(directories);
        fewer.remove(id);
        return new Joins(lastId, fewer);
    }
}
