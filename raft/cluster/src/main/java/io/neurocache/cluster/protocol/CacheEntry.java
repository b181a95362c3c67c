package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.Encoded;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The cluster's information about an upload or a frequently requested object. Immutable, as long as
 * nothing writes to its array; safe from any thread.
 *
 * @param key the cache key
 * @param object size, hash and expiry
 * @param accessCount the number of hits that edges have reported
 * @param index the index of the latest log entry that placed it on an edge
 * @param putIndex the index of the latest client PUT, which replaced all copies; 0 if there was
 *     none
 * @param version that of the upload; 0 if there was none
 * @param edges the ids of the members that hold it, ascending; at most {@value #MAX_EDGES}
 */
@SuppressWarnings("ArrayRecordComponent") // compared by hand below
public record CacheEntry(
        ByteString key,
        CacheObject object,
        long accessCount,
        long index,
        long putIndex,
        long version,
        int[] edges) {
    /** Further edges displace others. */
    public static final int MAX_EDGES = 64;

    /** The fields of an entry in replies and snapshots. */
    record Format(
            ByteString key,
            long size,
            @Encoded(Encoded.As.HEX) ByteString hash,
            long expires,
            long count,
            @Default long put,
            @Default long version,
            int[] edges,
            long index) {}

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static CacheEntry of(Format json) {
        CacheObject object = new CacheObject(json.size, json.hash, json.expires);
        return new CacheEntry(
                json.key, object, json.count, json.index, json.put, json.version, json.edges);
    }

    @JsonValue
    Format format() {
        return new Format(
                key,
                object.size(),
                object.hash(),
                object.expires(),
                accessCount,
                putIndex,
                version,
                edges,
                index);
    }

    /** Creates an entry for an object that no edge holds yet. */
    public static CacheEntry unknown(ByteString key, CacheObject object) {
        return new CacheEntry(key, object, 0, 0, 0, 0, new int[0]);
    }

    /** Creates an entry for an upload that has just been committed. */
    public static CacheEntry put(EdgeRequest.Supersede upload, long at) {
        PlacedObject placed = upload.placed();
        CacheEntry entry =
                new CacheEntry(
                        placed.key(), placed.object(), 0, at, at, upload.version(), new int[0]);
        for (long member : upload.members()) {
            entry = entry.placed(placed.object(), (int) member, 0, at);
        }
        return entry.placed(placed.object(), upload.member(), 0, at);
    }

    /** Returns whether a member's edge holds the object. */
    public boolean isHeldBy(int member) {
        return Arrays.binarySearch(edges, member) >= 0;
    }

    /**
     * Returns a copy that includes another member.
     *
     * @param now the object as that member has it
     */
    public CacheEntry placed(CacheObject now, int member, int hits, long at) {
        return new CacheEntry(
                key, now, accessCount + hits, at, putIndex, version, including(member));
    }

    private int[] including(int member) {
        if (isHeldBy(member)) {
            return edges;
        }
        // Ids increase as servers are replaced, so the lowest one has most likely left.
        int from = Math.max(0, edges.length + 1 - MAX_EDGES);
        int[] more = Arrays.copyOfRange(edges, from, edges.length + 1);
        more[more.length - 1] = member;
        Arrays.sort(more);
        return more;
    }

    /** Returns a copy with only those members that match; it may be empty. */
    public CacheEntry restrictedTo(IntPredicate members) {
        int[] held = Arrays.stream(edges).filter(members).toArray();
        return held.length == edges.length
                ? this
                : new CacheEntry(key, object, accessCount, index, putIndex, version, held);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CacheEntry entry
                && key.equals(entry.key)
                && object.equals(entry.object)
                && accessCount == entry.accessCount
                && index == entry.index
                && putIndex == entry.putIndex
                && version == entry.version
                && Arrays.equals(edges, entry.edges);
    }

    @Override
    public int hashCode() {
        return 31 * key.hashCode() + (int) index;
    }

    @Override
    public String toString() {
        return key + " " + object + " at " + Arrays.toString(edges) + " since " + index;
    }
}
