package io.neurocache.edge.store;

import io.neurocache.base.Check;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Keys in the slab. One is either a cache key, or a cache key followed by NUL and the number of a
 * variant. Variants have negative numbers; the others are the versions of staged PUTs.
 */
public final class StoredKey {

    private StoredKey() {}

    public static byte[] ofPut(byte[] cacheKey, long version) {
        Check.argument(version >= 0, "the version of a PUT is negative", version);
        return numbered(cacheKey, version);
    }

    public static boolean isPut(byte[] slabKey) {
        return isVariant(slabKey) && number(slabKey) >= 0;
    }

    /** Returns the number in the key of a variant or a staged PUT. */
    static long number(byte[] slabKey) {
        return ByteBuffer.wrap(slabKey).getLong(slabKey.length - Long.BYTES);
    }

    public static byte[] ofVariant(byte[] cacheKey, long variantId) {
        Check.argument(variantId < 0, "the ID of a variant is reserved for PUTs", variantId);
        return numbered(cacheKey, variantId);
    }

    private static byte[] numbered(byte[] cacheKey, long variantId) {
        // A cache key contains no NUL: it comes from a request target or authority.
        return ByteBuffer.allocate(cacheKey.length + 1 + Long.BYTES)
                .put(cacheKey)
                .put((byte) 0)
                .putLong(variantId)
                .array();
    }

    /** Returns whether a key in the slab is that of a variant or a staged PUT. */
    public static boolean isVariant(byte[] slabKey) {
        int end = cacheKeyEnd(slabKey);
        return end > 0 && slabKey[end] == 0;
    }

    /** Returns the cache key that a key in the slab belongs to, each char one byte. */
    public static String cacheKey(byte[] slabKey) {
        byte[] key = isVariant(slabKey) ? Arrays.copyOf(slabKey, cacheKeyEnd(slabKey)) : slabKey;
        return new String(key, StandardCharsets.ISO_8859_1);
    }

    private static int cacheKeyEnd(byte[] slabKey) {
        return slabKey.length - Long.BYTES - 1;
    }
}
