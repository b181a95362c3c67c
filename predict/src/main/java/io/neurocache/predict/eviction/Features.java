package io.neurocache.predict.eviction;

/**
 * Features of an object at a moment, the input of the learned policy. They are binned and packed
 * into one word, from the lowest bit: age 5, count 3, last gap 4, earlier gaps 4, short rate 4,
 * long rate 4, size 5, lifetime rate 4, cached 1, correction 4.
 *
 * <p>Ages and gaps are binned by their logarithm relative to the eviction age, so that a bin means
 * the same at every cache size.
 */
final class Features {
    static final int AGE = 0;
    static final int COUNT = 5;
    static final int GAP = 8;
    static final int GAPS = 12;
    static final int SHORT_RATE = 16;
    static final int LONG_RATE = 20;
    static final int SIZE = 24;
    static final int LIFE = 29;
    static final int CACHED = 33;
    static final int CORRECTION = 34;

    /** Object classes within one size class, each with its own list for the victim search. */
    static final int KINDS = 16;

    static final int CLASSES = 32 * KINDS;

    private Features() {}

    /** Returns the bin of an age: 0 for an age of 0, otherwise two bins per octave. */
    static int age(int age, float evictionAgeLog) {
        return age == 0
                ? 0
                : Math.clamp(FastLog.floor(2 * (log(age) - evictionAgeLog) + 22), 0, 31);
    }

    static int count(int count) {
        if (count <= 4) {
            return Math.max(0, count - 1);
        }
        return count <= 6 ? 4 : count <= 10 ? 5 : count <= 20 ? 6 : 7;
    }

    /** Returns the bin of a gap between requests, given as log2(gap + 1); 0 if negative. */
    static int gap(float gapLog, float evictionAgeLog) {
        return gapLog < 0 ? 0 : Math.clamp(FastLog.floor(gapLog - evictionAgeLog + 10), 1, 13);
    }

    /** Returns the bin of a request count with a half-life of one eviction age, given as log2. */
    static int shortRate(float rateLog) {
        return Math.clamp(FastLog.floor(1.5f * rateLog + 9), 0, 15);
    }

    /** Returns the bin of a request count with a half-life of 32 eviction ages, given as log2. */
    static int longRate(float rateLog) {
        return Math.clamp(FastLog.floor(1.5f * rateLog + 7), 0, 15);
    }

    /** Returns the bin of the requests per eviction age since the first request. */
    static int life(int count, int sinceFirst, float evictionAgeLog) {
        return Math.clamp(
                FastLog.floor(FastLog.log2(count) - log(sinceFirst) + evictionAgeLog + 7), 0, 15);
    }

    /** Returns the bin of a size: its octave, 0 for a size of 1. */
    static int sizeClass(long bytes) {
        return bytes <= 1 ? 0 : Math.clamp(63 - Long.numberOfLeadingZeros(bytes + 1), 1, 31);
    }

    /** Returns log2(n + 1). */
    static float log(int n) {
        return FastLog.log2(n + 1f);
    }
}
