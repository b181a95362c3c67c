package io.neurocache.predict.replay;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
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
        List<ReplayPolicy> named =
                Arrays.stream(values())
                        .filter(each -> label.equals("all") || each.label().equals(label))
                        .toList();
        if (named.isEmpty()) {
            throw new IllegalArgumentException(
                    "unknown policy \"%s\": expected all, or some of %s"
                            .formatted(
                                    label,
                                    Arrays.stream(values())
                                            .map(ReplayPolicy::label)
                                            .collect(Collectors.joining(", "))));
        }
        return named;
    }
}
