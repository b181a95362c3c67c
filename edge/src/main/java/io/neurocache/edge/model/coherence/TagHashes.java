package io.neurocache.edge.model.coherence;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.CacheTag;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The tags of a response as sorted hashes ({@link NameHashes#tag}), in the slab and between peers.
 *
 * <p>In the slab, more than {@value #MAX_FEW} hashes are preceded by a digest of them all, under
 * which {@link ActivePurges} remembers their purges.
 */
public final class TagHashes {
    /** The field in which a peer sends the hashes, because it may no longer have the tags. */
    public static final String FIELD = "NeuroCache-Tags";

    static final int MAX_FEW = 64;

    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private TagHashes() {}

    /** Returns the hashes of the tags in a response's fields. */
    public static long[] of(Fields fields) {
        return of(fields, new long[0]);
    }

    /** Does the same, and includes more hashes. */
    public static long[] of(Fields fields, long[] more) {
        List<String> tags = CacheTag.of(fields).tags();
        return tags.isEmpty() && more.length == 0
                ? more
                : LongStream.concat(LongStream.of(NameHashes.tags(tags)), LongStream.of(more))
                        .sorted()
                        .distinct()
                        .toArray();
    }

    /** Returns the hashes for the response of a peer. */
    public static long[] ofPeer(Fields fields) {
        String value = fields.first(FIELD);
        return value == null
                ? of(fields)
                : of(fields, decode(MemorySegment.ofArray(Base64.getDecoder().decode(value))));
    }

    /** Returns the value of {@link #FIELD} for the result of {@link #encode}. */
    public static String fieldValue(MemorySegment encoded) {
        return Base64.getEncoder().encodeToString(encoded.toArray(ValueLayout.JAVA_BYTE));
    }

    /** Encodes sorted hashes for the slab. */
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

    public static long[] decode(MemorySegment encoded) {
        return encoded.asSlice(areMany(encoded) ? Long.BYTES : 0).toArray(LONG);
    }

    /** Returns whether the first word is a digest. */
    static boolean areMany(MemorySegment encoded) {
        return words(encoded) > MAX_FEW;
    }

    static int words(MemorySegment encoded) {
        return (int) (encoded.byteSize() / Long.BYTES);
    }

    static long word(MemorySegment encoded, int index) {
        return encoded.getAtIndex(LONG, index);
    }

    /** Returns whether hashes that follow a digest contain one. Takes logarithmic time. */
    static boolean contains(MemorySegment many, long hash) {
        int low = 1;
        int high = words(many) - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (word(many, middle) < hash) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return word(many, low) == hash;
    }
}
