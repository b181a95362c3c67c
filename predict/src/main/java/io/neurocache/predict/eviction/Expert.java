package io.neurocache.predict.eviction;

import java.util.Locale;

/**
 * The eviction strategies that a {@link Guard} can switch between. The name comes from online
 * learning, where competing strategies are called experts.
 */
public enum Expert {
    /** Evicts the object that the agent considers least valuable. */
    LEARNED,
    /** Evicts objects according to the S3-FIFO algorithm. */
    S3FIFO,
    /** Evicts the least recently used object. */
    LRU;

    /** Returns the name that operators use for this strategy, as in {@code --eviction ppo}. */
    public String label() {
        return this == LEARNED ? "ppo" : name().toLowerCase(Locale.ROOT);
    }
}
