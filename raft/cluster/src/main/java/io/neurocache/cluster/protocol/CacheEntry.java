package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.Encoded;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * The cluster's information about a cached object. Immutable, as long as nothing writes to its
 * array; safe from any thread.
 *
 * @param key the cache key
 * @param object size, hash and expiry
 * @param accessCount the number of requests that edges have reported
 * @param lastUse the index of the latest log entry about this object
 * @param index the index of the latest log entry that placed it on an edge
 * @param putIndex the index of the latest client PUT, which replaced all copies; 0 if there was
 *     none
 * @param version that of the upload; 0 if there was none
 * @param edges the ids of the members that hold it, ascending; limited to the maximum cluster size
 */
@SuppressWarnings("ArrayRecordComponent") // compared by hand below
public record CacheEntry(
        ByteString key,
        CacheObject object,
        long accessCount,
        long lastUse,
        long index,
        long putIndex,
        long version,
        int[] edges) {

    /** The fields of an entry in replies and snapshots. */
    record Format(
            ByteString key,
            long size,
            @Encoded(Encoded.As.HEX) ByteString hash,
            long expires,
            long count,
            long used,
            @Default long put,
            @Default long version,
            int[] edges,
            long index) {}

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    static CacheEntry of(Format json) {
        CacheObject object = new CacheObject(json.size, json.hash, json.expires);
        return new CacheEntry(
                json.key,
                object,
                json.count,
                json.used,
                json.index,
                json.put,
                json.version,
                json.edges);
    }

    @JsonValue
    Format format() {
        return new Format(
                key,
                object.size(),
                object.hash(),
                object.expires(),
                accessCount,
                lastUse,
                putIndex,
                version,
                edges,
                index);
    }

    /** Creates an entry for an object that no edge holds yet. */
    public static CacheEntry unknown(ByteString key, CacheObject object) {
        return new CacheEntry(key, object, 0, 0, 0, 0, 0, new int[0]);
    }

    /** Creates an entry for an upload that has just been committed. */
    public static CacheEntry put(EdgeRequest.Supersede upload, long at) {
        PlacedObject placed = upload.placed();
        CacheEntry entry =
                new CacheEntry(
                        placed.key(), placed.object(), 0, at, at, at, upload.version(), new int[0]);
        for (long member : upload.members()) {
            entry = entry.placed(placed.object(), (int) member, at);
        }
        return entry.placed(placed.object(), upload.member(), at);
    }

    /** Returns whether a member's edge holds the object. */
    public boolean isHeldBy(int member) {
        return Arrays.binarySearch(edges, member) >= 0;
    }

    /**
     * Returns a copy that includes another member.
     *
     * @param now the object with the same body, and possibly a new expiry
     */
    public CacheEntry placed(CacheObject now, int member, long at) {
        return new CacheEntry(key, now, accessCount, at, at, putIndex, version, including(member));
    }

    private int[] including(int member) {
        if (isHeldBy(member)) {
            return edges;
        }
        // Ids increase as servers are replaced, so the lowest one has most likely left.
        int from = Math.max(0, edges.length + 1 - Configuration.MAX_MEMBERS);
        int[] more = Arrays.copyOfRange(edges, from, edges.length + 1);
        more[more.length - 1] = member;
        Arrays.sort(more);
        return more;
    }

    /** Returns a copy without a member that holds the object. */
    public CacheEntry without(int member) {
        Check.argument(isHeldBy(member), "the member does not hold it", member);
        int[] fewer = Arrays.stream(edges).filter(edge -> edge != member).toArray();
        return new CacheEntry(key, object, accessCount, lastUse, index, putIndex, version, fewer);
    }

    /** Returns a copy with only those members that match; it may be empty. */
    public CacheEntry restrictedTo(IntPredicate members) {
        int[] held = Arrays.stream(edges).filter(members).toArray();
        return held.length == edges.length
                ? this
                : new CacheEntry(key, object, accessCount, lastUse, index, putIndex, version, held);
    }

    /** Returns a copy with a higher access count. */
    public CacheEntry used(long times, long at) {
        return new CacheEntry(
                key, object, accessCount + times, at, index, putIndex, version, edges);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CacheEntry entry
                && key.equals(entry.key)
                && object.equals(entry.object)
                && accessCount == entry.accessCount
                && lastUse == entry.lastUse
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
