package io.neurocache.predict.agent;

/**
 * The layout of the {@value #LENGTH} floats that describe one candidate for eviction. The first
 * {@value #INPUTS} are the inputs of the network, and lie between -3 and 3.
 *
 * <p>Times are relative to the eviction age, which is how long LRU would keep an unused object. The
 * same weights therefore suit caches of any size and traffic of any speed.
 */
public final class Observation {
    /** Always 1, which gives each hidden unit a bias. */
    public static final int BIAS = 0;

    /** The time since the last request. */
    public static final int AGE = 1;

    /** The logarithm of the time since the last request. */
    public static final int LOG_AGE = 2;

    /** The logarithm of a slowly decaying request count, as of the last request. */
    public static final int LONG_RATE = 3;

    /** The logarithm of a quickly decaying request count, as of the last request. */
    public static final int SHORT_RATE = 4;

    /** The logarithm of the average request rate since the first request. */
    public static final int MEAN_RATE = 5;

    /** The logarithm of the time between the last two requests, or 0 if there was only one. */
    public static final int LAST_GAP = 6;

    /** The logarithm of the average of earlier gaps, or 0 if there were none. */
    public static final int EARLIER_GAPS = 7;

    /** The logarithm of the number of requests. */
    public static final int COUNT = 8;

    /** 1 if the object was requested exactly once, and 0 otherwise. */
    public static final int ONCE = 9;

    /** 1 if the object was requested exactly twice, and 0 otherwise. */
    public static final int TWICE = 10;

    /** The logarithm of the object's size, relative to the average cached object. */
    public static final int SIZE = 11;

    public static final int INPUTS = 12;

    /** The cost of fetching the object, divided by its size. It is always positive. */
    public static final int COST = 12;

    /** The score under the starting rule: log2 of the decayed request count times {@link #COST}. */
    public static final int RULE = 13;

    public static final int LENGTH = 14;

    private Observation() {}
}
