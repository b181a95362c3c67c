package io.neurocache.predict.eviction;

import io.neurocache.base.FetchCost;
import io.neurocache.base.OffHeapTable;
import io.neurocache.predict.agent.Observation;

/**
 * Stores a compact access history for every object that the learned policy tracks, whether or not
 * the object is cached. An object's {@link Observation} is computed from its history. Objects are
 * identified by their node number in the {@link ObjectTable}, and each history occupies 12 bytes
 * off-heap. A separate table holds each object's last price factor.
 *
 * <p>Time is measured in requests, and only the low 32 bits of the request counter are stored. To
 * keep ages from overflowing, {@link #limitAge} must be called for every node at least once every
 * 2^30 requests.
 */
final class AccessHistories {
    /** The value at which {@link #limitAge} caps an object's age, in requests. */
    static final int MAX_AGE = 1 << 30;

    static final int PATTERNS = 13;
    private static final int POPULAR_COUNT = 3;

    /**
     * Log2 of the lowest ratio of the short-term to the long-term request count at which an
     * object's popularity is new. Steady requests fall below it after about three eviction ages.
     */
    private static final float RECENT_SHARE_LOG = -1;

    /**
     * How long a newly popular object may be idle, as a multiple of the time from its first request
     * to its last. Random visits rarely pause for that long.
     */
    private static final float IDLE_PER_LIFE = 8;

    private static final float MAX_INPUT = 3;

    /** The amount of traffic that costs as much as one request at the default prices. */
    private static final float REQUEST_BYTES =
            (float) (FetchCost.DEFAULT.of(1, 0) / FetchCost.DEFAULT.of(0, 1));

    /** The fixed-point scale for request rates, whose logarithms are stored in units of 1/256. */
    private static final float RATE_SCALE = 256;

    private static final float GAP_SCALE = 8;
    private static final int NO_GAP = 255;
    private static final int MAX_COUNT = 127;
    private static final int MAX_RATE = (1 << 13) - 1;
    private static final int LIFE_MANTISSA_BITS = 10;

    /**
     * The half-life of the short-term request rate, as a multiple of the {@linkplain EvictionAge
     * eviction age}.
     */
    private static final float SHORT_HALF_LIFE = 1;

    private static final float LONG_HALF_LIFE = 16;

    // Each record holds the time of the last request, followed by a 64-bit word of packed fields.
    private static final int LAST = 0;
    private static final int WORD = 4;
    private static final int NODE_BYTES = 12;

    /**
     * The fixed-point scale for price factors, whose logarithms are stored in units of 1/8.
     * Non-negative values are offset by 1 so that 0 can stand for an unknown factor.
     */
    private static final float FACTOR_SCALE = 8;

    /** The number of recent misses that the moving average of price factors covers. */
    private static final int AVERAGED_FACTORS = 1024;

    // Bit offsets of the fields in the packed word:
    // - LONG_RATE and SHORT_RATE (13 bits each) hold log2 of the decayed request count as of the
    // last request, which is never negative.
    // - GAP (8 bits) holds log2(gap + 1), where gap is the time between the last two requests.
    // - GAPS (8 bits) holds the moving average of earlier gaps, encoded in the same way.
    // - COUNT (7 bits) holds the number of requests.
    // - LIFE (15 bits) holds the time from the first request to the last, as a ShortFloat.
    private static final int LONG_RATE = 0;
    private static final int SHORT_RATE = 13;
    private static final int GAP = 26;
    private static final int GAPS = 34;
    private static final int COUNT = 42;
    private static final int LIFE = 49;

    private static final long NEW = packed(0, NO_GAP, NO_GAP, 0, 0, 0);

    private final OffHeapTable nodes = new OffHeapTable(NODE_BYTES);

    // Each node's last price factor.
    private final OffHeapTable priceFactors = new OffHeapTable(1);

    /**
     * The moving average of log2 of the price factor, which is used for objects whose factor is
     * unknown.
     */
    private float meanFactorLog;

    private int averagedFactors;

    /** Resets a node to an empty history. */
    void begin(int node, int now) {
        nodes.putInt(node, LAST, now);
        nodes.putLong(node, WORD, NEW);
        set(priceFactors, node, 0);
    }

    void copy(int node, int to) {
        nodes.putInt(to, LAST, last(node));
        nodes.putLong(to, WORD, word(node));
        set(priceFactors, to, priceFactors.getByte(node, 0));
    }

    /** Writes a value only if it has changed, so that an unused table never allocates memory. */
    private static void set(OffHeapTable table, int node, int value) {
        if ((byte) value != table.getByte(node, 0)) {
            table.putByte(node, 0, (byte) value);
        }
    }

    void request(int node, int now, float evictionAge) {
        float perEvictionAge = 1 / evictionAge;
        long word = word(node);
        int count = field(word, COUNT, MAX_COUNT);
        int gap = field(word, GAP, NO_GAP);
        int gaps = field(word, GAPS, NO_GAP);
        int shortRate = field(word, SHORT_RATE, MAX_RATE);
        int longRate = field(word, LONG_RATE, MAX_RATE);
        long life = life(word);
        if (count > 0) {
            int age = age(node, now);
            if (gap != NO_GAP) {
                gaps = gaps == NO_GAP ? gap : mean(gap, gaps);
            }
            gap = (int) (FastLog.log2(age + 1f) * GAP_SCALE);
            shortRate = counted(decayed(shortRate, age, perEvictionAge / SHORT_HALF_LIFE));
            longRate = counted(decayed(longRate, age, perEvictionAge / LONG_HALF_LIFE));
            life += age;
        }
        nodes.putInt(node, LAST, now);
        count = Math.min(MAX_COUNT, count + 1);
        nodes.putLong(node, WORD, packed(count, gap, gaps, shortRate, longRate, life));
    }

    /**
     * Records an object's price factor. Nothing is stored until the first factor other than 1
     * arrives, so that a node without configured prices needs no memory for them.
     */
    void setPriceFactor(int node, float factor) {
        if (factor == 1 && averagedFactors == 0) {
            return;
        }
        int log = Math.round(FastLog.log2(Math.max(Float.MIN_NORMAL, factor)) * FACTOR_SCALE);
        int bounded = Math.clamp(log, Byte.MIN_VALUE, Byte.MAX_VALUE - 1);
        priceFactors.putByte(node, 0, (byte) (bounded < 0 ? bounded : bounded + 1));
        averagedFactors = Math.min(AVERAGED_FACTORS, averagedFactors + 1);
        meanFactorLog += (bounded / FACTOR_SCALE - meanFactorLog) / averagedFactors;
    }

    /**
     * Returns log2 of an object's price factor. Falls back to the mean if the factor is unknown, as
     * it is for objects that were recovered after a restart.
     */
    private float priceFactorLog(int node) {
        byte stored = priceFactors.getByte(node, 0);
        return stored == 0 ? meanFactorLog : (stored < 0 ? stored : stored - 1) / FACTOR_SCALE;
    }

    /** Returns an object's price factor, or the mean if no factor was recorded. */
    float priceFactor(int node) {
        return averagedFactors == 0 ? 1 : FastLog.exp2(priceFactorLog(node));
    }

    /**
     * Caps an object's age so that it cannot wrap around and make the object look recently used.
     */
    void limitAge(int node, int now) {
        if (age(node, now) > MAX_AGE) {
            nodes.putInt(node, LAST, now - MAX_AGE);
        }
    }

    /** Returns how many requests the cache has received since this object was last requested. */
    int age(int node, int now) {
        return now - last(node);
    }

    /** Returns the time at which the object was last requested. */
    private int last(int node) {
        return nodes.getInt(node, LAST);
    }

    private long word(int node) {
        return nodes.getLong(node, WORD);
    }

    /**
     * Classifies an object by its number of requests and the gap between the last two. Among
     * objects with the same pattern and size, the score depends mostly on the age.
     *
     * @return a number below {@link #PATTERNS}
     */
    int pattern(int node, float evictionAge) {
        long word = word(node);
        int count = field(word, COUNT, MAX_COUNT);
        if (count <= 1) {
            return 0;
        }
        float gap = gapLog(word, GAP, FastLog.log2(evictionAge));
        int gapClass = gap < -5 ? 0 : gap < -2 ? 1 : gap < 0 ? 2 : 3;
        return (count == 2 ? 1 : count <= 6 ? 5 : 9) + gapClass;
    }

    /**
     * Returns whether an object is newly popular. It must have had at least three requests, most of
     * them recently, and the last two within two eviction ages.
     *
     * <p>The status lapses after one eviction age without a request. It lapses up to four times
     * sooner if all requests came in one short burst, because the segments of a live stream would
     * otherwise fill the whole cache.
     */
    boolean isNewlyPopular(int node, int now, float evictionAge) {
        long word = word(node);
        int recentShare = field(word, SHORT_RATE, MAX_RATE) - field(word, LONG_RATE, MAX_RATE);
        float maxIdle =
                Math.clamp(IDLE_PER_LIFE * (float) life(word), evictionAge / 4, evictionAge);
        return field(word, COUNT, MAX_COUNT) >= POPULAR_COUNT
                && recentShare / RATE_SCALE >= RECENT_SHARE_LOG
                && (float) age(node, now) <= maxIdle
                && gapLog(word, GAP, FastLog.log2(evictionAge)) < 1;
    }

    /** Writes the {@link Observation} of an object that has been requested at least once. */
    void observe(int node, int now, float evictionAge, float bytes, float meanBytes, float[] to) {
        long word = word(node);
        int count = field(word, COUNT, MAX_COUNT);
        float perEvictionAge = 1 / evictionAge;
        float evictionAgeLog = FastLog.log2(evictionAge);
        float age = age(node, now) * perEvictionAge;
        float life = (float) life(word) * perEvictionAge + age;
        float longRate = field(word, LONG_RATE, MAX_RATE) / RATE_SCALE;
        // The divisors give all inputs a similar spread.
        to[Observation.BIAS] = 1;
        to[Observation.AGE] = input(age);
        to[Observation.LOG_AGE] = input(FastLog.log2(age + perEvictionAge) / 4);
        to[Observation.LONG_RATE] = input(longRate / 2);
        to[Observation.SHORT_RATE] = input(field(word, SHORT_RATE, MAX_RATE) / RATE_SCALE / 2);
        to[Observation.MEAN_RATE] = input(FastLog.log2(count / (life + 1)) / 3);
        to[Observation.LAST_GAP] = input(gapLog(word, GAP, evictionAgeLog) / 4);
        to[Observation.EARLIER_GAPS] = input(gapLog(word, GAPS, evictionAgeLog) / 4);
        to[Observation.COUNT] = FastLog.log2(count) / 3;
        to[Observation.ONCE] = count == 1 ? 1 : 0;
        to[Observation.TWICE] = count == 2 ? 1 : 0;
        to[Observation.SIZE] = input(FastLog.log2(bytes / meanBytes) / 4);
        float cost = (1 + REQUEST_BYTES / bytes) * priceFactor(node);
        to[Observation.COST] = cost;
        to[Observation.RULE] = longRate - age / LONG_HALF_LIFE + FastLog.log2(cost);
    }

    private static float input(float value) {
        return Math.abs(value) > MAX_INPUT ? Math.copySign(MAX_INPUT, value) : value;
    }

    /** Returns log2 of a gap in eviction ages, or 0 if the object has had no such gap. */
    private static float gapLog(long word, int shift, float evictionAgeLog) {
        int gap = field(word, shift, NO_GAP);
        return gap == NO_GAP ? 0 : gap / GAP_SCALE - evictionAgeLog;
    }

    private static float decayed(int rate, int age, float halfLives) {
        return rate / RATE_SCALE - age * halfLives;
    }

    private static long packed(
            int count, int gap, int gaps, int shortRate, int longRate, long life) {
        return (long) ShortFloat.encode(life, LIFE_MANTISSA_BITS) << LIFE
                | (long) count << COUNT
                | (long) gaps << GAPS
                | (long) gap << GAP
                | (long) shortRate << SHORT_RATE
                | (long) longRate << LONG_RATE;
    }

    private static long life(long word) {
        return ShortFloat.decode((int) (word >>> LIFE), LIFE_MANTISSA_BITS);
    }

    private static int field(long word, int shift, int mask) {
        return (int) (word >>> shift) & mask;
    }

    /**
     * Adds one request to a decayed count that is given as a logarithm, and returns the new
     * logarithm in fixed-point form.
     */
    private static int counted(float decayedLog) {
        float more = FastLog.log2(FastLog.exp2(decayedLog) + 1);
        return Math.clamp((int) (more * RATE_SCALE), 0, MAX_RATE);
    }

    private static int mean(int gapLog, int gapsLog) {
        float sum = FastLog.exp2(gapLog / GAP_SCALE) + FastLog.exp2(gapsLog / GAP_SCALE);
        return (int) (FastLog.log2(sum / 2) * GAP_SCALE);
    }
}
