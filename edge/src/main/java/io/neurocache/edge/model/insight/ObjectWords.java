package io.neurocache.edge.model.insight;

/** Off-heap words for the policy's state, which each object has for as long as it is cached. */
public interface ObjectWords {
    int PER_OBJECT = 2;

    /** Returns word {@code n} of an object. Plain memory access. */
    long word(int id, int n);

    /** Sets word {@code n} of an object. Plain memory access. */
    void word(int id, int n, long value);
}
