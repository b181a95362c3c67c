package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Default;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An entry in the cluster's catalog. It records which members hold a copy of an uploaded or
 * frequently requested object.
 *
 * @param accessCount the number of hits that nodes have reported
 * @param index the index of the latest log entry that recorded a copy of the object
 * @param putIndex the log index of the latest PUT, which replaced all copies, or 0 if the object
 *     was not uploaded
 * @param version the version of the uploaded object, or 0 if the object was not uploaded
 * @param edges the IDs of up to {@value #MAX_EDGES} members that hold the object, in ascending
 *     order
 * @param isExpendable whether eviction has reduced an uploaded object to a single copy. The cluster
 *     does not treat it as a problem if such an object lacks a second copy or disappears.
 */
public record CacheEntry(
        ByteString key,
        @JsonUnwrapped CacheObject object,
        @JsonProperty("count") long accessCount,
        long index,
        @JsonProperty("put") @Default long putIndex,
        @Default long version,
        List<Integer> edges,
        @JsonProperty("expendable") @Default boolean isExpendable) {
    /**
     * The maximum number of nodes in an entry. Adding another node drops the node with the lowest
     * ID.
     */
    public static final int MAX_EDGES = 64;

    public CacheEntry {
        edges = List.copyOf(edges);
    }

    /** Returns a blank entry for an object, with no holders, hits or upload recorded. */
    public static CacheEntry unknown(ByteString key, CacheObject object) {
        return new CacheEntry(key, object, 0, 0, 0, 0, List.of(), false);
    }

    /**
     * Returns the entry for a newly uploaded object, which lists every member that stored the
     * upload.
     *
     * @param at the log index of the upload
     */
    public static CacheEntry put(EdgeRequest.Supersede upload, long at) {
        PlacedObject placed = upload.placed();
        CacheEntry entry =
                new CacheEntry(
                        placed.key(),
                        placed.object(),
                        0,
                        at,
                        at,
                        upload.version(),
                        List.of(),
                        false);
        for (long member : upload.members()) {
            entry = entry.placed(placed.object(), (int) member, 0, at);
        }
        return entry.placed(placed.object(), upload.member(), 0, at);
    }

    /** Returns whether the given member is listed as holding a copy of the object. */
    public boolean isHeldBy(int member) {
        return edges.contains(member);
    }

    /**
     * Returns a copy of this entry that also lists the given member as a holder.
     *
     * @param now the size, hash and expiration time of that member's copy
     * @param hits the number of hits to add to the access count
     * @param at the log index of the member's report
     */
    public CacheEntry placed(CacheObject now, int member, int hits, long at) {
        return new CacheEntry(
                key,
                now,
                accessCount + hits,
                at,
                putIndex,
                version,
                including(member),
                isExpendable && isHeldBy(member));
    }

    private List<Integer> including(int member) {
        if (isHeldBy(member)) {
            return edges;
        }
        // If the list is full, drop the lowest ID. IDs increase as servers are replaced, so the
        // member with the lowest ID is the most likely to have left.
        Stream<Integer> rest = edges.stream().skip(Math.max(0, edges.size() + 1 - MAX_EDGES));
        return Stream.concat(rest, Stream.of(member)).sorted().toList();
    }

    /**
     * Returns a copy of this entry that lists only the members that match the predicate. The
     * resulting list may be empty.
     */
    public CacheEntry restrictedTo(Predicate<Integer> members) {
        List<Integer> held = edges.stream().filter(members).toList();
        return new CacheEntry(
                key, object, accessCount, index, putIndex, version, held, isExpendable);
    }

    /** Returns a copy of this entry without the given member, which has evicted the object. */
    public CacheEntry evictedBy(int member) {
        if (!isHeldBy(member)) {
            return this;
        }
        List<Integer> rest = edges.stream().filter(edge -> edge != member).toList();
        return new CacheEntry(
                key,
                object,
                accessCount,
                index,
                putIndex,
                version,
                rest,
                putIndex > 0 && rest.size() == 1);
    }
}
