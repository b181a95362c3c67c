package io.neurocache.edge.model.eviction;

/**
 * Off-heap storage for an eviction policy's per-object state. Each object has {@value #PER_OBJECT}
 * 64-bit words for as long as it is cached.
 */
public interface ObjectWords {
    int PER_OBJECT = 2;

    /** Returns word {@code n} of the object with the given ID. The read is not synchronized. */
    long word(int id, int n);

    /** Sets word {@code n} of the object with the given ID. The write is not synchronized. */
    void word(int id, int n, long value);
}
