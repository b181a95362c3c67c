package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Default;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The cluster's information about an upload or a frequently requested object.
 *
 * @param accessCount the number of hits that edges have reported
 * @param index the index of the latest log entry that placed it on an edge
 * @param putIndex the index of the latest client PUT, which replaced all copies; 0 if there was
 *     none
 * @param version that of the upload; 0 if there was none
 * @param edges the ids of the members that hold it, ascending; at most {@value #MAX_EDGES}
 */
public record CacheEntry(
        ByteString key,
        @JsonUnwrapped CacheObject object,
        @JsonProperty("count") long accessCount,
        long index,
        @JsonProperty("put") @Default long putIndex,
        @Default long version,
        List<Integer> edges) {
    /** Further edges displace others. */
    public static final int MAX_EDGES = 64;

    public CacheEntry {
        edges = List.copyOf(edges);
    }

    public static CacheEntry unknown(ByteString key, CacheObject object) {
        return new CacheEntry(key, object, 0, 0, 0, 0, List.of());
    }

    public static CacheEntry put(EdgeRequest.Supersede upload, long at) {
        PlacedObject placed = upload.placed();
        CacheEntry entry =
                new CacheEntry(
                        placed.key(), placed.object(), 0, at, at, upload.version(), List.of());
        for (long member : upload.members()) {
            entry = entry.placed(placed.object(), (int) member, 0, at);
        }
        return entry.placed(placed.object(), upload.member(), 0, at);
    }

    public boolean isHeldBy(int member) {
        return edges.contains(member);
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

    private List<Integer> including(int member) {
        if (isHeldBy(member)) {
            return edges;
        }
        // Ids increase as servers are replaced, so the lowest one has most likely left.
        Stream<Integer> rest = edges.stream().skip(Math.max(0, edges.size() + 1 - MAX_EDGES));
        return Stream.concat(rest, Stream.of(member)).sorted().toList();
    }

    /** Returns a copy with only those members that match; it may be empty. */
    public CacheEntry restrictedTo(Predicate<Integer> members) {
        List<Integer> held = edges.stream().filter(members).toList();
        return new CacheEntry(key, object, accessCount, index, putIndex, version, held);
    }
}
