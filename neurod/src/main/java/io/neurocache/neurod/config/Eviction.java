package io.neurocache.neurod.config;

import io.neurocache.predict.eviction.PolicyKind;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The eviction policies that {@code --eviction} accepts. */
public enum Eviction {
    /** Evicts the least recently used object. */
    LRU(PolicyKind.LRU),
    /** S3-FIFO: a small queue for new objects, a main queue, and a ghost queue of evicted keys. */
    S3FIFO(PolicyKind.S3FIFO),
    /** Greedy-Dual-Size-Frequency: evicts large, rarely requested objects first. */
    GDSF(PolicyKind.GDSF),
    /** Evicts the object with the lowest value, learned from the times between requests. */
    LEARNED(PolicyKind.LEARNED),
    /**
     * The learned policy, with an agent that lets the objects of some sites count more before and
     * while their origins fail.
     */
    PPO(PolicyKind.LEARNED, "ppo");

    /** The accepted names, for messages. */
    static final String ACCEPTED =
            Arrays.stream(values()).map(Eviction::label).collect(Collectors.joining(", "));

    private final PolicyKind kind;
    private final String label;

    Eviction(PolicyKind kind) {
        this(kind, kind.label());
    }

    Eviction(PolicyKind kind, String label) {
        this.kind = kind;
        this.label = label;
    }

    /** Returns the policy. */
    public PolicyKind kind() {
        return kind;
    }

    /** Returns the name used on the command line. */
    public String label() {
        return label;
    }

    /**
     * Parses a policy name.
     *
     * @throws IllegalArgumentException with the accepted names
     */
    static Eviction parse(String text) {
        for (Eviction each : values()) {
            if (each.label().equals(text)) {
                return each;
            }
        }
        throw new IllegalArgumentException("unknown eviction policy; accepted: " + ACCEPTED);
    }
}
