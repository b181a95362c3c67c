package io.neurocache.predict.nextkey;

import java.util.Arrays;

/**
 * Estimates, for each of a number of states, how often a candidate in that state was the next key.
 *
 * <p>A state's probability is at first the mean of its outcomes, and later a moving average over
 * {@value #MEMORY} outcomes, like the adaptive maps of Mahoney's PAQ.
 */
final class StateTable {
    private static final int MEMORY = 300;

    /** The first outcome moves a probability by 1 / PRIOR of its error. */
    private static final int PRIOR = 3;

    private static final float MIN = .0005f;
    private static final float MAX = .999f;
    private static final float[] RATES = new float[MEMORY + 1];

    static {
        for (int seen = 0; seen <= MEMORY; seen++) {
            RATES[seen] = Math.max(1f / MEMORY, 1f / (seen + PRIOR));
        }
    }

    private final float[] probabilities;
    private final float[] logits;
    private final short[] seen;

    StateTable(int states, float start) {
        this.probabilities = new float[states];
        this.logits = new float[states];
        this.seen = new short[states];
        Arrays.fill(probabilities, start);
        Arrays.fill(logits, FastLog.logit(start));
    }

    /** Sets the initial probability of a state. */
    void start(int state, float probability) {
        set(state, probability);
    }

    float logit(int state) {
        return logits[state];
    }

    /** Records the outcome of each candidate that has a state in a column of the step. */
    void learn(Step step, int column, int right) {
        for (int index = 0; index < step.count; index++) {
            int state = step.state(index, column);
            if (state != Step.NO_STATE && index == right) {
                hit(state);
            } else if (state != Step.NO_STATE) {
                miss(state);
            }
        }
    }

    /** Records that a candidate in this state was the next key; this is not a cache hit. */
    void hit(int state) {
        set(state, probabilities[state] + (1 - probabilities[state]) * nextRate(state));
    }

    void miss(int state) {
        set(state, probabilities[state] - probabilities[state] * nextRate(state));
    }

    /** Records several misses in a row. */
    void miss(int state, int times) {
        float probability = probabilities[state];
        for (int i = 0; i < times; i++) {
            probability -= probability * nextRate(state);
        }
        set(state, probability);
    }

    private float nextRate(int state) {
        int before = seen[state];
        if (before < MEMORY) {
            seen[state]++;
        }
        return RATES[before];
    }

    private void set(int state, float probability) {
        float clamped = Math.min(Math.max(probability, MIN), MAX);
        probabilities[state] = clamped;
        logits[state] = FastLog.logit(clamped);
    }
}
