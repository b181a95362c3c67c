package io.neurocache.predict.nextkey;

/**
 * Fast natural logarithm, from a table of 2,048 mantissas.
 *
 * <p>The error is at most 0.00025, far below the accuracy of any probability here. {@code Math.log}
 * took a third of the time of a prediction.
 */
final class FastLog {
    private static final int MANTISSA_BITS = 11;
    private static final int SHIFT = 23 - MANTISSA_BITS;
    private static final int BIAS = 127;
    private static final float LN_2 = (float) Math.log(2);
    private static final float[] OF_MANTISSA = new float[1 << MANTISSA_BITS];

    static {
        for (int i = 0; i < OF_MANTISSA.length; i++) {
            OF_MANTISSA[i] = (float) Math.log(1 + (i + 0.5) / OF_MANTISSA.length);
        }
    }

    private FastLog() {}

    /** Returns the logarithm of a positive, normal number. */
    static float ln(float x) {
        int bits = Float.floatToRawIntBits(x);
        int exponent = (bits >>> 23) - BIAS;
        return exponent * LN_2 + OF_MANTISSA[bits >>> SHIFT & OF_MANTISSA.length - 1];
    }

    /** Returns ln(p / (1 - p)), for p strictly between 0 and 1. */
    static float logit(float p) {
        return ln(p) - ln(1 - p);
    }
}
