package io.neurocache.edge.model.coherence;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.CacheTag;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/**
 * Encodes a response's cache tags as a sorted array of {@linkplain NameHashes#tag hashes}, for
 * storage and for transfer between peers.
 *
 * <p>If there are more than {@value #MAX_FEW} hashes, the encoding starts with a digest of the
 * whole set. {@link ActivePurges} uses this digest to cache its lookup results.
 */
public final class TagHashes {
    /**
     * The header that carries tag hashes between peers. It is needed because the peer may not have
     * kept the original tag headers.
     */
    public static final String FIELD = "NeuroCache-Tags";

    static final int MAX_FEW = 64;

    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private TagHashes() {}

    /** Returns the sorted hashes of the tags in a response's headers. */
    public static long[] of(Fields fields) {
        return of(fields, new long[0]);
    }

    /**
     * Returns the hashes of a response's tags merged with the given hashes, sorted and without
     * duplicates.
     */
    public static long[] of(Fields fields, long[] more) {
        return merge(CacheTag.of(fields).tags(), more);
    }

    /**
     * Returns the hashes of the given tags merged with more hashes, sorted and without duplicates.
     */
    public static long[] merge(List<String> tags, long[] more) {
        long[] hashes = NameHashes.tags(tags);
        long[] all = Arrays.copyOf(hashes, hashes.length + more.length);
        System.arraycopy(more, 0, all, hashes.length, more.length);
        Arrays.sort(all);
        int count = 0;
        for (long hash : all) {
            if (count == 0 || hash != all[count - 1]) {
                all[count++] = hash;
            }
        }
        return Arrays.copyOf(all, count);
    }

    /**
     * Returns the tag hashes of a peer's response, including the hashes in its {@link #FIELD}
     * header.
     */
    public static long[] ofPeer(Fields fields) {
        String value = fields.first(FIELD);
        return value == null
                ? of(fields)
                : of(fields, decode(MemorySegment.ofArray(Base64.getDecoder().decode(value))));
    }

    /**
     * Converts hashes that were encoded by {@link #encode} to a value for the {@link #FIELD}
     * header.
     */
    public static String fieldValue(MemorySegment encoded) {
        return Base64.getEncoder().encodeToString(encoded.toArray(ValueLayout.JAVA_BYTE));
    }

    /** Encodes hashes for storage. The array must already be sorted. */
    public static byte[] encode(long[] hashes) {
        ByteBuffer bytes = ByteBuffer.allocate(hashes.length * Long.BYTES);
        bytes.asLongBuffer().put(hashes);
        if (hashes.length <= MAX_FEW) {
            return bytes.array();
        }
        return ByteBuffer.allocate(Long.BYTES + bytes.capacity())
                .put(Sha256.of(bytes.array()), 0, Long.BYTES)
                .put(bytes)
                .array();
    }

    /**
     * Decodes hashes that were encoded by {@link #encode}, skipping the digest if it is present.
     */
    public static long[] decode(MemorySegment encoded) {
        return encoded.asSlice(areMany(encoded) ? Long.BYTES : 0).toArray(LONG);
    }

    /** Returns whether the encoded set is large enough to start with a digest. */
    static boolean areMany(MemorySegment encoded) {
        return words(encoded) > MAX_FEW;
    }

    static int words(MemorySegment encoded) {
        return (int) (encoded.byteSize() / Long.BYTES);
    }

    static long word(MemorySegment encoded, int index) {
        return encoded.getAtIndex(LONG, index);
    }

    /** Performs a binary search for a hash in an encoded set. */
    static boolean contains(MemorySegment encoded, long hash) {
        int low = areMany(encoded) ? 1 : 0;
        int high = words(encoded) - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (word(encoded, middle) < hash) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == high && word(encoded, low) == hash;
    }
}
