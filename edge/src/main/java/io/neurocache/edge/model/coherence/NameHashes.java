package io.neurocache.edge.model.coherence;

import io.neurocache.base.Hashes;
import io.neurocache.edge.http.rules.CacheKey;
import java.util.Collection;

/**
 * 64-bit hashes of keys and tags. If two names have the same hash, a purge of one also covers the
 * other, which costs a fetch and is never wrong.
 *
 * <p>The hashes are stored with the objects, so they must never change. Their bits are mixed,
 * because FNV hashes of short names have similar high bits.
 */
public final class NameHashes {
    private static final long OFFSET = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;
    private static final long KEY_SALT = 0x9e3779b97f4a7c15L;

    private NameHashes() {}

    public static long tag(String tag) {
        return Hashes.mix(fnv(OFFSET, tag, 0));
    }

    public static long[] tags(Collection<String> tags) {
        return tags.stream().mapToLong(NameHashes::tag).toArray();
    }

    /**
     * Returns the hash of a key. It differs from that of an equal tag, and it is the same for both
     * schemes of a page.
     */
    public static long key(String key) {
        return Hashes.mix(fnv(OFFSET, key, CacheKey.schemeLength(key)) ^ KEY_SALT);
    }

    /** Returns the hash of a prefix as purges name it. */
    static long prefix(String prefix) {
        return Hashes.mix(fnv(beginPrefix(prefix), prefix, 0));
    }

    /** Returns the state before the first character of a key, after its scheme. */
    static long beginPrefix(String key) {
        // A prefix covers either pages or other objects: "/" is not a prefix of any URL.
        boolean isOfPages = CacheKey.isPage(key) || key.equals(CacheKey.ALL_PAGES);
        return next(OFFSET, isOfPages ? '\u0001' : '\u0002');
    }

    private static long fnv(long state, String name, int from) {
        long hash = state;
        for (int i = from; i < name.length(); i++) {
            hash = next(hash, name.charAt(i));
        }
        return hash;
    }

    /** A step of FNV-1a, low byte first. */
    static long next(long state, char c) {
        return (((state ^ (c & 0xff)) * PRIME) ^ (c >>> 8)) * PRIME;
    }
}
