package io.neurocache.predict.replay;

import io.neurocache.base.Check;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A policy that can be replayed: one of a node, or a reference. */
enum ReplayPolicy {
    LRU,
    S3FIFO,
    GDSF,
    PPO,
    /** The learned policy without its agent. */
    LEARNED,
    /** The same without its guard. */
    UNGUARDED,
    RATE,
    CAFFEINE,
    /** The better of two rules that know the future. */
    BELADY;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether it is only for comparison, and no node has it. */
    boolean isReference() {
        return compareTo(LEARNED) >= 0;
    }

    /**
     * Parses {@code all}, or names separated by commas.
     *
     * @throws IllegalArgumentException if a name is unknown; the message lists the known ones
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
        Check.argument(
                labels().contains(label),
                "unknown policy \"%s\": expected all, or some of %s"
                        .formatted(label, String.join(", ", labels())));
        return List.of(valueOf(label.toUpperCase(Locale.ROOT)));
    }

    static List<String> labels() {
        return Stream.of(values()).map(ReplayPolicy::label).toList();
    }
}
