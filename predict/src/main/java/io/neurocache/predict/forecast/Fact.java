package io.neurocache.predict.forecast;

import java.util.Arrays;

/**
 * The features that are recorded for each visit to an object. Each feature is quantized to a few
 * bits between a lower and an upper bound, so that an entire visit fits in one {@code long}.
 * Changing this layout invalidates all trained models.
 */
public enum Fact {
    /**
     * The {@link Gaps} bin for the time since the previous visit. For an object's first visit, the
     * time is measured from when tracking began.
     */
    GAP(8, 0, Gaps.BINS),
    /**
     * The logarithm of the object's visits per second, averaged with a half-life of five minutes.
     */
    RATE_FIVE_MINUTES(7, -7, -2),
    /** The logarithm of the object's visits per second, averaged with a half-life of one hour. */
    RATE_HOUR(7, -9, -2),
    /**
     * The logarithm of the object's visits per second, averaged with a half-life of eight hours.
     */
    RATE_EIGHT_HOURS(7, -11, -2),
    /** The logarithm of the object's visits per second, averaged with a half-life of three days. */
    RATE_THREE_DAYS(7, -13, -2),
    /** The logarithm of the object's visits per second, averaged with a half-life of one month. */
    RATE_MONTH(7, -16, -2),
    /** The logarithm of the number of visits so far. */
    NUMBER(6, 0, 9),
    /** Whether this is the first visit to the object (1) or not (0). */
    FIRST(1, 0, 1),
    /**
     * How busy the node is, expressed as the logarithm of the ratio of the recent visitor arrival
     * rate to the long-term rate.
     */
    LOAD(6, -2, 2),
    /**
     * The value log(1 + t), where t is the number of seconds since the client last requested any
     * object. It helps the model tell a page's assets from the page itself, and navigation within
     * the site from the arrival of a new visitor.
     */
    CLIENT_IDLE(5, 0, 8),
    /** Whether the previous visit came from the same client (1) or not (0). */
    SAME_CLIENT(1, 0, 1),
    /** Whether the client is a crawler (1) or not (0). */
    CRAWLER(1, 0, 1);

    /** The bit offset of each feature within a packed visit. */
    private static final int[] SHIFTS = new int[values().length];

    static {
        Arrays.setAll(SHIFTS, i -> i == 0 ? 0 : SHIFTS[i - 1] + values()[i - 1].bits);
    }

    private final int bits;
    private final double min;
    private final double max;

    Fact(int bits, double min, double max) {
        this.bits = bits;
        this.min = min;
        this.max = max;
    }

    /**
     * Extracts this feature from a packed visit, normalized so that its lower bound is 0 and its
     * upper bound is 1.
     */
    public float of(long visit) {
        return (float) (visit >>> shift() & topLevel()) / topLevel();
    }

    /**
     * Clamps a value to this feature's bounds, quantizes it, and shifts it into position for a
     * packed visit.
     */
    long pack(double value) {
        long level = Math.round((value - min) / (max - min) * topLevel());
        return (long) Math.clamp(level, 0, topLevel()) << shift();
    }

    @SuppressWarnings("EnumOrdinal") // The order of the constants defines the bit layout.
    private int shift() {
        return SHIFTS[ordinal()];
    }

    private int topLevel() {
        return (1 << bits) - 1;
    }
}
