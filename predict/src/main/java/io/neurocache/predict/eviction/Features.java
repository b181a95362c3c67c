package io.neurocache.predict.eviction;

/**
 * Defines the features that the learned policy's model uses to describe an object. Each feature is
 * quantized into bins, and the bin numbers are packed into one {@code long}. Starting from the
 * lowest bit, the fields are: age (5 bits), request count (3), last gap between requests (4),
 * earlier gaps (4), short-term rate (4), long-term rate (4), size (5), lifetime rate (4) and cached
 * flag (1).
 *
 * <p>Ages and gaps are binned logarithmically, relative to the {@linkplain EvictionAge eviction
 * age}, so that a bin has the same meaning at every cache size.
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

    /**
     * The number of access pattern classes within each size class. Each combination has a separate
     * LRU list for the victim search.
     */
    static final int KINDS = 16;

    static final int CLASSES = 32 * KINDS;

    private Features() {}

    /**
     * Returns the bin for an object's age. An age of 0 maps to bin 0, and each doubling of the age
     * spans two bins.
     */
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

    /**
     * Returns the bin for the gap between two requests, given as log2(gap + 1). A negative argument
     * means that there is no gap and maps to bin 0.
     */
    static int gap(float gapLog, float evictionAgeLog) {
        return gapLog < 0 ? 0 : Math.clamp(FastLog.floor(gapLog - evictionAgeLog + 10), 1, 13);
    }

    /**
     * Returns the bin for the short-term rate, given log2 of a request count that decays with a
     * half-life of one eviction age.
     */
    static int shortRate(float rateLog) {
        return Math.clamp(FastLog.floor(1.5f * rateLog + 9), 0, 15);
    }

    /**
     * Returns the bin for the long-term rate, given log2 of a request count that decays with a
     * half-life of 32 eviction ages.
     */
    static int longRate(float rateLog) {
        return Math.clamp(FastLog.floor(1.5f * rateLog + 7), 0, 15);
    }

    /** Returns the bin for an object's average request rate since it was first requested. */
    static int life(int count, int sinceFirst, float evictionAgeLog) {
        return Math.clamp(
                FastLog.floor(FastLog.log2(count) - log(sinceFirst) + evictionAgeLog + 7), 0, 15);
    }

    /**
     * Returns the bin for an object's size. There is one bin per power of two, and a size of 1 maps
     * to bin 0.
     */
    static int sizeClass(long bytes) {
        return bytes <= 1 ? 0 : Math.clamp(63 - Long.numberOfLeadingZeros(bytes + 1), 1, 31);
    }

    /** Returns log2(n + 1). */
    static float log(int n) {
        return FastLog.log2(n + 1f);
    }
}
