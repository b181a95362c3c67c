package io.neurocache.predict.eviction;

/** Fast approximations of binary logarithms and powers, accurate to about three digits. */
final class FastLog {
    private static final int BITS = 10;
    private static final int MASK = (1 << BITS) - 1;
    private static final float[] LOG2 = new float[1 << BITS];
    private static final float[] EXP2 = new float[1 << BITS];

    static {
        double ln2 = StrictMath.log(2);
        for (int i = 0; i <= MASK; i++) {
            LOG2[i] = (float) (StrictMath.log1p((i + 0.5) / (MASK + 1)) / ln2);
            EXP2[i] = (float) StrictMath.exp((i + 0.5) / (MASK + 1) * ln2);
        }
    }

    private FastLog() {}

    /** Returns the binary logarithm of a positive number. */
    static float log2(float x) {
        int bits = Float.floatToRawIntBits(x);
        return (bits >>> 23) - 127 + LOG2[bits >>> (23 - BITS) & MASK];
    }

    /** Returns 2^x after clamping x to the range [-120, 120]. */
    static float exp2(float x) {
        float bounded = Math.max(-120, Math.min(120, x));
        int floor = floor(bounded);
        int fraction = (int) ((bounded - floor) * (MASK + 1));
        return Float.intBitsToFloat((floor + 127) << 23) * EXP2[fraction & MASK];
    }

    /** Rounds x down to an integer. The argument must be between -1024 and 2^22. */
    static int floor(float x) {
        // Shift the value into the positive range first, because a cast rounds negative numbers up.
        return (int) (x + 1024) - 1024;
    }
}
