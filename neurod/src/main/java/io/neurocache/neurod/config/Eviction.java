package io.neurocache.neurod.config;

import io.neurocache.edge.config.Units;
import io.neurocache.predict.eviction.PolicyKind;

/** The eviction policies that {@code --eviction} accepts. */
public enum Eviction {
    LRU(PolicyKind.LRU),
    /** S3-FIFO: a small queue for new objects, a main queue, and a ghost queue of evicted keys. */
    S3FIFO(PolicyKind.S3FIFO),
    /** Greedy-Dual-Size-Frequency: evicts large, rarely requested objects first. */
    GDSF(PolicyKind.GDSF),
    /**
     * Evicts the object with the lowest value, learned from the times between requests and
     * corrected by the PPO agent.
     */
    PPO(PolicyKind.LEARNED);

    private final PolicyKind kind;

    Eviction(PolicyKind kind) {
        this.kind = kind;
    }

    public PolicyKind kind() {
        return kind;
    }

    public String label() {
        return Units.label(this);
    }
}
