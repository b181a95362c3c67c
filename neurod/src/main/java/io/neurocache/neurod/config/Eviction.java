package io.neurocache.neurod.config;

import io.neurocache.edge.config.Units;
import io.neurocache.predict.eviction.PolicyKind;

/** The eviction policies that {@code --eviction} accepts. */
public enum Eviction {
    LRU(PolicyKind.LRU),
    S3FIFO(PolicyKind.S3FIFO),
    GDSF(PolicyKind.GDSF),
    /** The learned policy, corrected by the PPO agent. */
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
