package io.neurocache.predict.eviction;

/**
 * Encodes a non-negative integer as a 5-bit exponent and a mantissa: exact if it fits the mantissa,
 * otherwise rounded to the nearest.
 */
final class ShortFloat {
    static final int EXPONENT_BITS = 5;

    private ShortFloat() {}

    /** Returns the code of a number; it has {@code mantissaBits} + {@value #EXPONENT_BITS} bits. */
    static int encode(long value, int mantissaBits) {
        int exponent = Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(value) - mantissaBits);
        long half = 1L << exponent >>> 1;
        long mantissa = (value + half) >>> exponent;
        if (mantissa >>> mantissaBits != 0) {
            mantissa >>>= 1;
            exponent++;
        }
        return exponent << mantissaBits | (int) mantissa;
    }

    static long decode(int code, int mantissaBits) {
        return (code & ((1L << mantissaBits) - 1)) << (code >>> mantissaBits);
    }
}
