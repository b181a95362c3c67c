package io.neurocache.neurod.process;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.SplittableRandom;

/**
 * Generates bodies from a seed and computes their hashes. This class is stateless and thread-safe.
 */
final class Bytes {
    private Bytes() {}

    /** Returns random bytes that depend only on the seed. */
    static byte[] of(long seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    /** Returns the SHA-256 in hex. */
    static String hash(byte[] bytes) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(bytes);
            return HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform supports SHA-256", e);
        }
    }

    /** Returns a length from 1 to {@code max}, distributed logarithmically. */
    static int length(SplittableRandom random, int max) {
        return Math.clamp((int) Math.exp(random.nextDouble() * Math.log(max)), 1, max);
    }
}
