package io.neurocache.predict.eviction;

import java.util.Arrays;
import java.util.Optional;

/**
 * A two-step, discrete-time survival model that predicts how soon an object will be requested
 * again. Time is measured in {@linkplain EvictionAge eviction ages}.
 *
 * <p>The model has two outputs, called heads. Head 0 predicts the probability of a request within
 * half an eviction age. Head 1 predicts the probability of a request within two eviction ages,
 * given that no request arrived during head 0's interval. This split lets head 0 learn from a
 * negative example without waiting for the longer horizon to pass.
 *
 * <p>Each head is a logistic regression whose weights are looked up in tables indexed by one or two
 * binned features, which makes it an additive model with some pairwise interactions. The model is
 * trained online with AdaGrad (Duchi, Hazan, Singer, "Adaptive subgradient methods", JMLR 2011).
 * The sums of squared gradients are capped so that the learning rate never decays to zero.
 *
 * <p>The weights of the two heads are interleaved in a 17 KB array, and the sums use another 17 KB.
 */
final class SurvivalModel {
    static final int HEADS = 2;

    /** The time horizon of each head, in eviction ages. */
    private static final float[] HORIZON = {0.5f, 2};

    private static final float LEARNING_RATE = 0.1f;
    static final float MAX_SQUARES = 1_000;
    private static final float MIN_INDEX = 1e-9f;

    /**
     * The time constant of an exponential decay with a half-life of 32 eviction ages. Dividing a
     * decayed count by this constant gives a rate.
     */
    private static final float LONG_MEMORY = 32 * 1.44f;

    /**
     * The request rate, per eviction age, that is assumed for an object that has been requested
     * only once.
     */
    private static final float NEW_RATE = 0.02f;

    /**
     * The factor that converts log2 of a rate to the prior logit. It is ln(2)/2 because the prior
     * odds are the square root of the rate.
     */
    private static final float HALF_LN2 = (float) (Math.log(2) / 2);

    // The starting offset of each weight table, named after the features that index it.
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

    /**
     * The total number of weights. Increment {@link ValueTables#LAYOUT} whenever you change a
     * table.
     */
    static final int LENGTH = ENTRIES * HEADS;

    /**
     * The largest plausible magnitude of a logit. A larger value indicates that the weights are
     * corrupt.
     */
    private static final float MAX_LOGIT = 1_000;

    private final float[] weights = new float[LENGTH];
    private final float[] squares = new float[LENGTH];

    /** Scratch space for {@link #locate}, kept in a field to avoid allocation. */
    private final int[] offsets = new int[TABLES];

    private long resets;
    long updates;

    SurvivalModel() {
        Arrays.fill(squares, 1);
    }

    void copy(SurvivalModel other) {
        System.arraycopy(other.weights, 0, weights, 0, weights.length);
        System.arraycopy(other.squares, 0, squares, 0, squares.length);
    }

    /** Returns a snapshot of the model, or an empty optional if the weights are out of range. */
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

    /**
     * Returns the number of times the model was reset because its weights were NaN or out of range.
     */
    long resets() {
        return resets;
    }

    /** Returns the given head's time horizon, in eviction ages. */
    static float horizon(int head) {
        return HORIZON[head];
    }

    /**
     * Returns the prior logit, which encodes a weak assumption that the object will continue to be
     * requested at its past rate.
     *
     * @param longRateLog log2 of the object's request count, decayed with a half-life of 32
     *     eviction ages
     * @param perEvictionAge the reciprocal of the eviction age
     */
    static float prior(float longRateLog, int age, float perEvictionAge) {
        float rate =
                FastLog.exp2(longRateLog) / LONG_MEMORY + NEW_RATE / (1 + age * perEvictionAge);
        return HALF_LN2 * FastLog.log2(rate);
    }

    /**
     * Updates one head with a single training example.
     *
     * @param wasRequested whether the object was requested within the head's interval
     */
    void train(int head, long features, float prior, boolean wasRequested) {
        locate(features, offsets);
        float logit = prior;
        for (int place : offsets) {
            logit += weights[place + head];
        }
        if (resetIfInvalid(logit)) {
            return;
        }
        float error = (wasRequested ? 1 : 0) - FastLog.logistic(logit);
        updates++;
        float square = error * error;
        float step = LEARNING_RATE * error;
        for (int place : offsets) {
            float sum = Math.min(MAX_SQUARES, squares[place + head] + square);
            squares[place + head] = sum;
            weights[place + head] += step * FastLog.inverseRoot(sum);
        }
    }

    /**
     * Returns log2 of the number of hits that an object is expected to get per eviction age spent
     * in the cache. The value is computed for both horizons and the higher result is used, so the
     * value is a Gittins index.
     *
     * @param bothHeads whether head 1 has seen enough training examples to be used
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
     * Resets the model if the logit is too large or is NaN. (NaN is caught because it fails every
     * comparison.) Returns true if the model was reset.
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

    /**
     * Fills {@code offsets} with the index of head 0's weight in each table. The corresponding
     * weight for head 1 is at the next index.
     */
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

        offsets[8] = HEADS * (CACHED + bits(features, Features.CACHED, 1));
    }

    private static int bits(long features, int from, int length) {
        return (int) (features >>> from) & ((1 << length) - 1);
    }
}
