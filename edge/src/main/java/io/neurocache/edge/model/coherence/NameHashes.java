package io.neurocache.edge.model.coherence;

import io.neurocache.base.Hashes;
import io.neurocache.edge.http.rules.CacheKey;
import java.util.Collection;

/**
 * Computes the 64-bit hashes by which purges identify keys, prefixes and tags. If two names
 * collide, purging one also purges the other. A collision costs an extra fetch but never causes
 * outdated content to be served.
 *
 * <p>The hashes are stored on disk with the objects, so the algorithm must never change. It is
 * FNV-1a followed by a mixing step, because plain FNV hashes of short names have similar high bits.
 */
public final class NameHashes {
    /** A value that is not the hash of any tag. */
    static final long NO_TAG = 0;

    private static final long OFFSET = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;
    private static final long KEY_SALT = 0x9e3779b97f4a7c15L;

    private NameHashes() {}

    /** Returns the hash of a cache tag. */
    public static long tag(String tag) {
        return endTag(beginTag(tag));
    }

    /** Returns the hashes of the given tags in iteration order. */
    public static long[] tags(Collection<String> tags) {
        long[] hashes = new long[tags.size()];
        int count = 0;
        for (String tag : tags) {
            hashes[count++] = tag(tag);
        }
        return hashes;
    }

    /**
     * Returns the hash of a cache key, ignoring the scheme of a URL. The hash is salted so that it
     * differs from the hash of a tag with the same text.
     */
    public static long key(String key) {
        return Hashes.mix(fnv(OFFSET, key, CacheKey.schemeLength(key)) ^ KEY_SALT);
    }

    /** Returns the hash state after the first characters of a tag. */
    static long beginTag(String start) {
        return fnv(OFFSET, start, 0);
    }

    /** Returns the hash of a tag, given the state after its last character. */
    static long endTag(long state) {
        long hash = Hashes.mix(state);
        return hash == NO_TAG ? NO_TAG + 1 : hash;
    }

    /** Returns the hash of a purged prefix, which must not include a scheme. */
    static long prefix(String prefix) {
        return Hashes.mix(fnv(beginPrefix(prefix), prefix, 0));
    }

    /** Returns the initial hash state for computing the prefix hashes of a key. */
    static long beginPrefix(String key) {
        // Use different seeds for URLs and other keys, so that the prefix "/" does not match every
        // URL.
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

    /** Adds a character to an FNV-1a hash, starting with its low byte. */
    static long next(long state, char c) {
        return (((state ^ (c & 0xff)) * PRIME) ^ (c >>> 8)) * PRIME;
    }
}
