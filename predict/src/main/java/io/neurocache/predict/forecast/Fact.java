package io.neurocache.predict.forecast;

import java.util.Arrays;

/**
 * What is known at a visit. All facts of a visit fit into one {@code long}: each is rounded to one
 * of a few levels between its bounds. The trained models depend on this layout.
 */
public enum Fact {
    /** The bin of the time since the previous visit, or since the table's first request. */
    GAP(8, 0, Gaps.BINS),
    /** The logarithm of the visits per second, with a half-life of five minutes. */
    RATE_FIVE_MINUTES(7, -7, -2),
    /** The same with a half-life of an hour. */
    RATE_HOUR(7, -9, -2),
    /** The same with a half-life of eight hours. */
    RATE_EIGHT_HOURS(7, -11, -2),
    /** The same with a half-life of three days. */
    RATE_THREE_DAYS(7, -13, -2),
    /** The same with a half-life of a month. */
    RATE_MONTH(7, -16, -2),
    /** The logarithm of the number of visits so far. */
    NUMBER(6, 0, 9),
    /** 1 for the first visit. */
    FIRST(1, 0, 1),
    /** The logarithm of the recent visitors to all objects over the usual ones. */
    LOAD(6, -2, 2),
    /**
     * The logarithm of 1 plus the seconds since the client's previous request for any object. It
     * separates the files of a page from the page, and clicks from arrivals.
     */
    CLIENT_IDLE(5, 0, 8),
    /** 1 if the client also made the previous visit. */
    SAME_CLIENT(1, 0, 1),
    /** 1 if the client is a crawler. */
    CRAWLER(1, 0, 1);

    /** The position of each fact's lowest bit. */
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

    /** Returns this fact of a visit, from 0 for its lower bound to 1 for its upper one. */
    public float of(long visit) {
        return (float) (visit >>> shift() & topLevel()) / topLevel();
    }

    /** Returns this fact of a visit in its own unit. */
    public double value(long visit) {
        return min + of(visit) * (max - min);
    }

    /** Returns the bits for a value; one beyond a bound counts as that bound. */
    long pack(double value) {
        long level = Math.round((value - min) / (max - min) * topLevel());
        return (long) Math.clamp(level, 0, topLevel()) << shift();
    }

    @SuppressWarnings("EnumOrdinal") // The order of the constants is the layout.
    private int shift() {
        return SHIFTS[ordinal()];
    }

    private int topLevel() {
        return (1 << bits) - 1;
    }
}
