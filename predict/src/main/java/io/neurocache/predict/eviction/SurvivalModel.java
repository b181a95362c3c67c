package io.neurocache.predict.eviction;

import java.util.Arrays;
import java.util.Optional;

/**
 * Estimates how soon an object will be requested: a discrete survival model with two steps.
 *
 * <p>Head 0 gives the probability of a request within half an eviction age. Head 1 gives that of a
 * request within two eviction ages, provided there was none in the first half. So head 0 can learn
 * from a missing request after half an eviction age, without waiting for the long horizon.
 *
 * <p>Each head is a logistic regression over tables of one or two binned features, that is, an
 * additive model with some interactions. It is trained online by AdaGrad (Duchi, Hazan, Singer,
 * "Adaptive subgradient methods", JMLR 2011), with bounded sums of squares, so that it never stops
 * learning.
 *
 * <p>The weights of both heads are interleaved: 17 KB, and as much for the sums.
 */
final class SurvivalModel {
    static final int HEADS = 2;

    /** The ends of the heads' intervals in eviction ages. */
    private static final float[] HORIZON = {0.5f, 2};

    private static final float LEARNING_RATE = 0.1f;
    static final float MAX_SQUARES = 1_000;
    private static final float MIN_INDEX = 1e-9f;

    /** The mean lifetime of a count with a half-life of 32 eviction ages. */
    private static final float LONG_MEMORY = 32 * 1.44f;

    /** Assumed requests per eviction age of an object that was requested once. */
    private static final float NEW_RATE = 0.02f;

    /** Half of ln 2: the prior is the square root of a rate. */
    private static final float HALF_LN2 = (float) (Math.log(2) / 2);

    // Offsets of the tables.
    private static final int AGE_COUNT = 0;
    private static final int AGE_GAP = AGE_COUNT + 32 * 8;
    private static final int AGE_SHORT_RATE = AGE_GAP + 32 * 16;
    private static final int AGE_LONG_RATE = AGE_SHORT_RATE + 32 * 16;
    private static final int SIZE_COUNT = AGE_LONG_RATE + 16 * 16;
    private static final int GAP_GAPS = SIZE_COUNT + 32 * 8;
    private static final int AGE = GAP_GAPS + 16 * 16;
    private static final int LIFE_COUNT = AGE + 32;
    private static final int CACHED = LIFE_COUNT + 16 * 8;
    private static final int ENTRIES = CACHED + 2 * 16;
    static final int TABLES = 9;

    /** Number of weights. A change of any table requires a new {@link ValueTables#LAYOUT}. */
    static final int LENGTH = ENTRIES * HEADS;

    /** Logits beyond this mean that the weights are corrupt. */
    private static final float MAX_LOGIT = 1_000;

    private final float[] weights = new float[LENGTH];
    private final float[] squares = new float[LENGTH];

    /** Offsets of the current features in the tables; a field to avoid the allocation. */
    private final int[] offsets = new int[TABLES];

    private long resets;

    SurvivalModel() {
        Arrays.fill(squares, 1);
    }

    void copy(SurvivalModel other) {
        System.arraycopy(other.weights, 0, weights, 0, weights.length);
        System.arraycopy(other.squares, 0, squares, 0, squares.length);
    }

    /** Returns what it has learned, or empty if its weights are out of bounds. */
    Optional<ValueTables> tables(long requests) {
        float[] numbers = Arrays.copyOf(weights, 2 * LENGTH);
        System.arraycopy(squares, 0, numbers, LENGTH, LENGTH);
        return ValueTables.areValid(numbers)
                ? Optional.of(new ValueTables(numbers, requests))
                : Optional.empty();
    }

    void restore(ValueTables tables) {
        System.arraycopy(tables.numbers(), 0, weights, 0, LENGTH);
        System.arraycopy(tables.numbers(), LENGTH, squares, 0, LENGTH);
    }

    /** Returns how often the weights were NaN or out of bounds and had to be reset. */
    long resets() {
        return resets;
    }

    /** Returns the end of a head's interval in eviction ages. */
    static float horizon(int head) {
        return HORIZON[head];
    }

    /**
     * Returns the prior logit: a weak assumption that an object is requested at its past rate.
     *
     * @param longRateLog log2 of its request count with a half-life of 32 eviction ages
     * @param perEvictionAge 1 / the eviction age
     */
    static float prior(float longRateLog, int age, float perEvictionAge) {
        float rate =
                FastLog.exp2(longRateLog) / LONG_MEMORY + NEW_RATE / (1 + age * perEvictionAge);
        return HALF_LN2 * FastLog.log2(rate);
    }

    /** Trains a head with the outcome for an object that had these features. */
    void train(int head, long features, float prior, boolean came) {
        locate(features, offsets);
        float logit = prior;
        for (int place : offsets) {
            logit += weights[place + head];
        }
        if (resetIfInvalid(logit)) {
            return;
        }
        float error = (came ? 1 : 0) - FastLog.logistic(logit);
        float square = error * error;
        float step = LEARNING_RATE * error;
        for (int place : offsets) {
            float sum = Math.min(MAX_SQUARES, squares[place + head] + square);
            squares[place + head] = sum;
            weights[place + head] += step * FastLog.inverseRoot(sum);
        }
    }

    /**
     * Returns log2 of an object's value: expected hits per eviction age of holding it. Of the two
     * horizons, the one with the higher value counts (a Gittins index, for the best stopping time).
     *
     * @param bothHeads whether head 1 has seen enough labels to be used
     */
    float value(long features, float prior, boolean bothHeads) {
        locate(features, offsets);
        float logit0 = prior;
        float logit1 = prior;
        for (int place : offsets) {
            logit0 += weights[place];
            logit1 += weights[place + 1];
        }
        if (resetIfInvalid(logit0) || resetIfInvalid(logit1)) {
            return value(features, 0, bothHeads);
        }
        float survived0 = 1 - FastLog.logistic(logit0);
        float held = HORIZON[0] * (1 + survived0) / 2;
        float index = (1 - survived0) / held;
        if (bothHeads) {
            float survived1 = survived0 * (1 - FastLog.logistic(logit1));
            held += (HORIZON[1] - HORIZON[0]) * (survived0 + survived1) / 2;
            index = Math.max(index, (1 - survived1) / held);
        }
        return FastLog.log2(Math.max(index, MIN_INDEX));
    }

    /**
     * Resets the model and returns true if a logit is NaN, which compares as false, or too large.
     */
    private boolean resetIfInvalid(float logit) {
        if (logit > -MAX_LOGIT && logit < MAX_LOGIT) {
            return false;
        }
        resets++;
        Arrays.fill(weights, 0);
        Arrays.fill(squares, 1);
        return true;
    }

    /** Finds the offsets of an object's weights for head 0; those for head 1 follow each. */
    static void locate(long features, int[] offsets) {
        int age = bits(features, Features.AGE, 5);
        int count = bits(features, Features.COUNT, 3);
        int gap = bits(features, Features.GAP, 4);
        offsets[0] = HEADS * (AGE_COUNT + age * 8 + count);
        offsets[1] = HEADS * (AGE_GAP + age * 16 + gap);
        offsets[2] = HEADS * (AGE_SHORT_RATE + age * 16 + bits(features, Features.SHORT_RATE, 4));
        offsets[3] = HEADS * (AGE_LONG_RATE + age / 2 * 16 + bits(features, Features.LONG_RATE, 4));
        offsets[4] = HEADS * (SIZE_COUNT + bits(features, Features.SIZE, 5) * 8 + count);
        offsets[5] = HEADS * (GAP_GAPS + gap * 16 + bits(features, Features.GAPS, 4));
        offsets[6] = HEADS * (AGE + age);
        offsets[7] = HEADS * (LIFE_COUNT + bits(features, Features.LIFE, 4) * 8 + count);
        int correction = bits(features, Features.CORRECTION, 4);
        offsets[8] = HEADS * (CACHED + correction * 2 + bits(features, Features.CACHED, 1));
    }

    private static int bits(long features, int from, int length) {
        return (int) (features >>> from) & ((1 << length) - 1);
    }
}
