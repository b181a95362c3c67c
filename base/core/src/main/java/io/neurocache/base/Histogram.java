package io.neurocache.base;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A histogram of durations from 1 µs to about three days. Each power of two has the same number of
 * buckets, so quantiles have the same relative error at any size. Recording takes two atomic
 * additions and allocates nothing.
 *
 * <p>Safe from any thread. To read several numbers that fit together, read a {@link #copy}.
 */
public final class Histogram {
    /** The number of limits of {@link #cumulative}: powers of two from 2^8 µs. */
    public static final int LIMITS = 16;

    private static final int FIRST_LIMIT_BITS = 8;

    /** Durations of 2^38 µs and more are in the last bucket. */
    private static final int MAX_BITS = 38;

    private final int stepBits;
    private final int buckets;

    /** The buckets, followed by the sum of the durations. */
    private final AtomicLongArray counts;

    /** Creates an empty histogram whose quantiles are accurate to one eighth. It takes 2.3 KB. */
    public Histogram() {
        this(3);
    }

    /**
     * Creates an empty histogram.
     *
     * @param stepBits 0 to 8; each power of two has {@code 2^stepBits} buckets
     */
    public Histogram(int stepBits) {
        Check.argument(
                stepBits >= 0 && stepBits <= FIRST_LIMIT_BITS, "stepBits must be 0 to 8", stepBits);
        this.stepBits = stepBits;
        this.buckets = firstBucket(MAX_BITS);
        this.counts = new AtomicLongArray(buckets + 1);
    }

    /** Records a duration in nanoseconds. Negative ones count as 0. */
    public void record(long nanos) {
        // Rounded so that a duration of exactly a limit is in the buckets up to that limit.
        long micros = (Math.max(1, nanos) - 1) / 1_000;
        int shift = Math.max(0, Long.SIZE - 1 - Long.numberOfLeadingZeros(micros) - stepBits);
        counts.getAndIncrement(
                Math.min((shift << stepBits) + (int) (micros >>> shift), buckets - 1));
        counts.getAndAdd(buckets, Math.max(0, nanos));
    }

    /** Returns the bucket that starts at {@code 2^bits} µs. */
    private int firstBucket(int bits) {
        return (bits - stepBits + 1) << stepBits;
    }

    /** Adds the durations of another histogram with the same buckets, and returns this one. */
    public Histogram add(Histogram other) {
        return add(other, 1);
    }

    private Histogram add(Histogram other, int sign) {
        Check.argument(other.stepBits == stepBits, "the histograms have different buckets");
        for (int i = 0; i <= buckets; i++) {
            long count = other.counts.get(i);
            if (count != 0) {
                counts.getAndAdd(i, sign * count);
            }
        }
        return this;
    }

    /** Returns the durations recorded so far. */
    public Histogram copy() {
        return new Histogram(stepBits).add(this);
    }

    /** Returns the durations recorded since an earlier copy. */
    public Histogram since(Histogram earlier) {
        return copy().add(earlier, -1);
    }

    public long count() {
        return countBelow(buckets);
    }

    private long countBelow(int end) {
        long sum = 0;
        for (int i = 0; i < end; i++) {
            sum += counts.get(i);
        }
        return sum;
    }

    /** Returns the sum of the durations in nanoseconds. */
    public long totalNanos() {
        return counts.get(buckets);
    }

    /** Returns one of the {@link #LIMITS} in seconds, from 0.000256 to 8.388608. */
    public static double limitSeconds(int index) {
        return (1L << (FIRST_LIMIT_BITS + index)) / 1e6;
    }

    /** Returns how many durations are at most each limit. The last number is that of all. */
    public long[] cumulative() {
        long[] cumulative = new long[LIMITS + 1];
        for (int i = 0; i < LIMITS; i++) {
            cumulative[i] = countBelow(firstBucket(FIRST_LIMIT_BITS + i));
        }
        cumulative[LIMITS] = count();
        return cumulative;
    }

    /**
     * Returns a quantile in milliseconds: the middle of its bucket, or NaN if there is no duration.
     *
     * @param share above 0 and at most 1
     */
    public double quantileMillis(double share) {
        long all = count();
        long left = (long) Math.ceil((double) all * share);
        for (int i = 0; i < buckets && all > 0; i++) {
            left -= counts.get(i);
            if (left <= 0) {
                int shift = Math.max(0, (i >> stepBits) - 1);
                return Math.scalb(i - (shift << stepBits) + .5, shift) / 1_000;
            }
        }
        return Double.NaN;
    }
}
