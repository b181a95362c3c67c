package io.neurocache.predict.gpt;

import io.neurocache.base.Check;
import io.neurocache.predict.forecast.Fact;
import io.neurocache.predict.forecast.Gaps;
import io.neurocache.predict.forecast.History;
import java.util.Arrays;

/**
 * The input of GPT-2: rows of visits. A row may hold several objects, because most have few visits.
 * A visit attends to itself and to the earlier visits to its object.
 */
public final class Tokens {
    /** The number of visits in a row. */
    public static final int CONTEXT = History.MAX_VISITS;

    private static final Fact[] ALL_FACTS = Fact.values();

    public static final int FACTS = ALL_FACTS.length;

    /** Added to the attention score of a visit that must not be seen. */
    private static final float HIDDEN = -1e30f;

    /** Facts are scaled to this range around 0. */
    private static final float FACT_RANGE = 3;

    private final long[] visits;
    private final float[] positions;
    private int size;

    /** Creates an empty input with space for some rows. */
    public Tokens(int maxRows) {
        visits = new long[maxRows * CONTEXT];
        positions = new float[maxRows * CONTEXT];
    }

    /**
     * Adds consecutive visits to one object, in the current row if they fit.
     *
     * @param sequence from 1 to {@link #CONTEXT} visits, the oldest first
     * @return the index of the last one among all tokens
     */
    public int add(long[] sequence) {
        Check.argument(sequence.length <= CONTEXT, "too many visits", sequence.length);
        if (size % CONTEXT + sequence.length > CONTEXT) {
            size = rows() * CONTEXT;
        }
        for (int position = 0; position < sequence.length; position++) {
            visits[size] = sequence[position];
            positions[size++] = position;
        }
        return size - 1;
    }

    /** Returns the number of rows in use. */
    public int rows() {
        return Math.ceilDiv(size, CONTEXT);
    }

    /** Returns the bin of each token's gap: [tokens]. */
    public float[] gaps() {
        float[] gaps = new float[rows() * CONTEXT];
        for (int token = 0; token < size; token++) {
            gaps[token] = Math.min(Gaps.BINS - 1, (int) (Fact.GAP.of(visits[token]) * Gaps.BINS));
        }
        return gaps;
    }

    /** Returns each token's position among those of its object: [tokens]. */
    public float[] positions() {
        return Arrays.copyOf(positions, rows() * CONTEXT);
    }

    /** Returns the facts: [tokens, facts]. */
    public float[] facts() {
        float[] facts = new float[rows() * CONTEXT * FACTS];
        for (int token = 0; token < size; token++) {
            for (int i = 0; i < FACTS; i++) {
                facts[token * FACTS + i] = (ALL_FACTS[i].of(visits[token]) - .5f) * FACT_RANGE;
            }
        }
        return facts;
    }

    /** Returns what is added to the attention scores: [rows, 1, context, context]. */
    public float[] mask() {
        float[] mask = new float[rows() * CONTEXT * CONTEXT];
        Arrays.fill(mask, HIDDEN);
        for (int token = 0; token < rows() * CONTEXT; token++) {
            int self = token * CONTEXT + token % CONTEXT;
            Arrays.fill(mask, self - (int) positions[token], self + 1, 0);
        }
        return mask;
    }
}
