package io.neurocache.slab;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * SipHash with a 128-bit result (Aumasson and Bernstein), keyed with the slab's own seed.
 *
 * <p>Keys come from untrusted clients, who do not know the seed and so cannot choose keys that fall
 * into the same bucket (hash flooding). SipHash-1-3 is enough against that. The numbers of rounds
 * are parameters, so that the published test vectors of SipHash-2-4 cover the same code. The two
 * halves have separate methods, because a cache hit needs only the low one and a pair would have to
 * be allocated.
 *
 * <p>Immutable; safe from any thread.
 */
record SipHash(long k0, long k1, int compressions, int finalizations) {
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    // What the paper mixes in for a result of 128 bits, and of 64.
    private static final int WIDE = 0xee;
    private static final int NARROW = 0xff;

    static SipHash oneThree(long k0, long k1) {
        return new SipHash(k0, k1, 1, 3);
    }

    /** Returns the first 64 bits of the hash. */
    long low(byte[] key) {
        return hash(key, WIDE, false);
    }

    /** Returns the last 64 bits of the hash. */
    long high(byte[] key) {
        return hash(key, WIDE, true);
    }

    /** Returns the 64-bit SipHash, used as a MAC. */
    long code(byte[] message) {
        return hash(message, NARROW, false);
    }

    private long hash(byte[] key, int variant, boolean high) {
        long v0 = k0 ^ 0x736f6d6570736575L;
        long v1 = k1 ^ 0x646f72616e646f6dL ^ (variant == WIDE ? WIDE : 0);
        long v2 = k0 ^ 0x6c7967656e657261L;
        long v3 = k1 ^ 0x7465646279746573L;
        int whole = key.length & ~7;
        for (int i = 0; i <= whole; i += 8) {
            long m = i < whole ? (long) LONGS.get(key, i) : tail(key, whole);
            v3 ^= m;
            for (int round = 0; round < compressions; round++) {
                v0 += v1;
                v2 += v3;
                v1 = Long.rotateLeft(v1, 13) ^ v0;
                v3 = Long.rotateLeft(v3, 16) ^ v2;
                v0 = Long.rotateLeft(v0, 32) + v3;
                v2 += v1;
                v1 = Long.rotateLeft(v1, 17) ^ v2;
                v3 = Long.rotateLeft(v3, 21) ^ v0;
                v2 = Long.rotateLeft(v2, 32);
            }
            v0 ^= m;
        }
        v2 ^= variant;
        int rounds = high ? 2 * finalizations : finalizations;
        for (int round = 0; round < rounds; round++) {
            if (round == finalizations) {
                v1 ^= 0xdd;
            }
            v0 += v1;
            v2 += v3;
            v1 = Long.rotateLeft(v1, 13) ^ v0;
            v3 = Long.rotateLeft(v3, 16) ^ v2;
            v0 = Long.rotateLeft(v0, 32) + v3;
            v2 += v1;
            v1 = Long.rotateLeft(v1, 17) ^ v2;
            v3 = Long.rotateLeft(v3, 21) ^ v0;
            v2 = Long.rotateLeft(v2, 32);
        }
        return v0 ^ v1 ^ v2 ^ v3;
    }

    private static long tail(byte[] key, int from) {
        long m = (long) key.length << 56;
        for (int i = key.length - 1; i >= from; i--) {
            m |= (key[i] & 0xffL) << (8 * (i - from));
        }
        return m;
    }
}
