package io.neurocache.edge.glob;

import java.util.ArrayList;
import java.util.List;

/**
 * The tokens of a glob before brace expansion. Expansion comes first because an alternative may
 * change the meaning of the tokens next to it: in <code>{a/,}**</code>{@code /b} the stars start a
 * segment in both cases.
 *
 * <p>Immutable.
 */
sealed interface GlobToken {
    /** The maximum number of plain patterns that the braces of one pattern expand to. */
    int MAX_ALTERNATIVES = 256;

    /** The maximum nesting depth of braces. */
    int MAX_DEPTH = 8;

    /** One character or character class. */
    record Single(GlobElement element) implements GlobToken {}

    /** A run of {@code *}. */
    record Stars(int count) implements GlobToken {}

    /** A brace group. */
    record Group(List<List<GlobToken>> alternatives) implements GlobToken {
        public Group {
            alternatives = List.copyOf(alternatives);
        }
    }

    /** Splits a pattern into tokens. Throws IllegalArgumentException when it is malformed. */
    static List<GlobToken> scan(String pattern) {
        GlobScanner scanner = new GlobScanner(pattern);
        return scanner.scan();
    }

    /**
     * Expands the brace groups. The result has one list per plain pattern, without any {@link
     * Group}.
     */
    static List<List<GlobToken>> expand(List<GlobToken> tokens) {
        List<List<GlobToken>> expanded = new ArrayList<>();
        expanded.add(List.of());
        for (GlobToken token : tokens) {
            List<List<GlobToken>> choices = choices(token);
            if ((long) expanded.size() * choices.size() > MAX_ALTERNATIVES) {
                throw tooManyAlternatives();
            }
            List<List<GlobToken>> longer = new ArrayList<>();
            for (List<GlobToken> head : expanded) {
                for (List<GlobToken> tail : choices) {
                    List<GlobToken> joined = new ArrayList<>(head);
                    joined.addAll(tail);
                    longer.add(joined);
                }
            }
            expanded = longer;
        }
        return expanded;
    }

    private static List<List<GlobToken>> choices(GlobToken token) {
        if (!(token instanceof Group group)) {
            return List.of(List.of(token));
        }
        List<List<GlobToken>> choices = new ArrayList<>();
        for (List<GlobToken> alternative : group.alternatives()) {
            choices.addAll(expand(alternative));
            if (choices.size() > MAX_ALTERNATIVES) {
                throw tooManyAlternatives();
            }
        }
        return choices;
    }

    private static IllegalArgumentException tooManyAlternatives() {
        return new IllegalArgumentException(
                "the braces expand to more than " + MAX_ALTERNATIVES + " patterns");
    }
}
