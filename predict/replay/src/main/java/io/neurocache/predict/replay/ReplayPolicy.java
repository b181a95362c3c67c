package io.neurocache.predict.replay;

import io.neurocache.base.Check;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The eviction policies that a replay can simulate, including reference policies that exist only
 * for comparison.
 */
enum ReplayPolicy {
    LRU,
    S3FIFO,
    GDSF,
    PPO,

    /** Like {@link #PPO}, but without the guard that can fall back to a conventional policy. */
    UNGUARDED,

    /** Like {@link #UNGUARDED}, but the agent keeps its starting weights instead of learning. */
    FROZEN,

    /**
     * The agent's starting rule, which ranks objects by decayed request count times cost per byte.
     */
    UNTRAINED,

    RATE,
    CAFFEINE,
    /** The better of the two {@link Belady} variants, both of which know all future requests. */
    BELADY;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether this policy exists only for comparison and cannot be selected on a node. */
    boolean isReference() {
        return this != LRU && this != S3FIFO && this != PPO;
    }

    /**
     * Parses a comma-separated list of policy names, or the word {@code all}.
     *
     * @throws IllegalArgumentException if a name is unknown. The message lists the valid names.
     */
    static List<ReplayPolicy> parse(String text) {
        return Stream.of(text.toLowerCase(Locale.ROOT).split(",", -1))
                .flatMap(name -> named(name.strip()).stream())
                .distinct()
                .toList();
    }

    private static List<ReplayPolicy> named(String label) {
        if (label.equals("all")) {
            return List.of(values());
        }
        Check.argument(!label.equals("learned"), "the learned policy is now called ppo");
        Check.argument(
                labels().contains(label),
                "unknown policy \"%s\": expected all, or one or more of %s"
                        .formatted(label, String.join(", ", labels())));
        return List.of(valueOf(label.toUpperCase(Locale.ROOT)));
    }

    static List<String> labels() {
        return Stream.of(values()).map(ReplayPolicy::label).toList();
    }
}
