package io.neurocache.predict.eviction;

/** A rule that can choose the victims of the guarded policy. */
public enum Expert {
    /** The value model. */
    LEARNED,
    /** S3-FIFO. */
    S3FIFO,
    /** Least recently used. */
    LRU
}
