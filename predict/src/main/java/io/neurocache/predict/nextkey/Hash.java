package io.neurocache.predict.nextkey;

import io.neurocache.base.Hashes;

/** 64-bit hashes of keys and of combinations. */
final class Hash {
    private static final long ODD = 0x9E3779B97F4A7C15L;

    private Hash() {}

    /** Returns the hash of the first {@code length} chars of a text. */
    static long of(CharSequence text, int length, long seed) {
        long hash = seed ^ length;
        for (int i = 0; i < length; i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001B3L;
            hash ^= hash >>> 29;
        }
        return Hashes.mix(hash);
    }

    /** Returns the hash of an ordered pair. */
    static long of(long first, long second) {
        return Hashes.mix(first * ODD + second);
    }
}
