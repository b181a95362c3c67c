package io.neurocache.predict.prefetch;

import java.util.BitSet;

/** The share of useful prefetches among the last {@value #WINDOW} with a known outcome. */
final class PrefetchPrecision {
    static final int WINDOW = 500;

    /** Minimum number of outcomes for a result. */
    static final int MIN_OUTCOMES = 100;

    private final BitSet useful = new BitSet(WINDOW);
    private int count;
    private int next;

    void add(boolean wasUseful) {
        useful.set(next, wasUseful);
        next = (next + 1) % WINDOW;
        count = Math.min(count + 1, WINDOW);
    }

    void clear() {
        useful.clear();
        count = 0;
        next = 0;
    }

    /** Returns the share of useful prefetches, or 1 if no prefetch has ended yet. */
    double precision() {
        return count == 0 ? 1 : (double) useful.cardinality() / count;
    }

    boolean isBelow(double min) {
        return count >= MIN_OUTCOMES && precision() < min;
    }
}
