package io.neurocache.predict.eviction;

import java.util.Optional;

/**
 * A policy that learns, and can start from saved tables. Confined to one thread at a time, as every
 * policy. Saving and restoring copy 36 KB.
 */
public interface LearningPolicy extends Policy {
    @Override
    default boolean admit(long hash, long bytes) {
        return admit(hash, bytes, 1, GroupWeights.NONE);
    }

    @Override
    boolean admit(long hash, long bytes, float cost, int group);

    /** Returns what it has learned, or empty if its weights are out of bounds. */
    Optional<ValueTables> tables();

    /**
     * Replaces what it has learned with saved tables, and continues learning from there. Its object
     * histories stay.
     */
    void restore(ValueTables tables);

    /** Returns the part through which an agent corrects its values. */
    Reviewable corrections();
}
