package io.neurocache.edge.glob;

import java.util.ArrayList;
import java.util.List;

/**
 * One element of a pattern without braces: consumes one character, or loops.
 *
 * <p>Immutable.
 */
sealed interface GlobElement {

    /** Returns whether the element consumes this character. */
    boolean accepts(int character);

    /** One character. */
    record Literal(int character) implements GlobElement {
        @Override
        public boolean accepts(int candidate) {
            return candidate == character;
        }
    }

    /** A range of characters, both ends inclusive. */
    record Range(int low, int high) {}

    /** One character inside or outside these ranges; never a slash. */
    record CharacterClass(List<Range> ranges, boolean negated) implements GlobElement {
        static final CharacterClass ANY_BUT_SLASH = new CharacterClass(List.of(), true);

        public CharacterClass {
            ranges = List.copyOf(ranges);
        }

        @Override
        public boolean accepts(int candidate) {
            if (candidate == '/') {
                return false;
            }
            for (Range range : ranges) {
                if (candidate >= range.low() && candidate <= range.high()) {
                    return !negated;
                }
            }
            return negated;
        }
    }

    /** Any number of characters. */
    enum Star implements GlobElement {
        /** Within one segment. */
        SEGMENT {
            @Override
            public boolean accepts(int character) {
                return character != '/';
            }
        },
        /** Across segments. */
        ANY {
            @Override
            public boolean accepts(int character) {
                return true;
            }
        }
    }

    /**
     * Converts the tokens of a pattern without braces to elements; see {@link Glob} for the rules.
     */
    static List<GlobElement> parse(List<GlobToken> tokens) {
        List<GlobElement> elements = new ArrayList<>();
        if (isBareExtension(tokens)) {
            // Same as a leading **/ : any number of whole segments.
            elements.add(AnySegments.INSTANCE);
        }
        boolean leadingSlash = !tokens.isEmpty() && isLiteral(tokens.getFirst(), '/');
        int index = leadingSlash ? 1 : 0;
        while (index < tokens.size()) {
            int stars = 0;
            while (index < tokens.size() && tokens.get(index) instanceof GlobToken.Stars run) {
                stars += run.count();
                index++;
            }
            if (stars == 0) {
                elements.add(((GlobToken.Single) tokens.get(index++)).element());
            } else if (stars > 1 && startsSegment(elements) && slashAt(tokens, index)) {
                addAnySegments(elements);
                index++;
            } else {
                elements.add(stars == 1 ? Star.SEGMENT : Star.ANY);
            }
        }
        return elements;
    }

    /** Converts the tokens of a pattern for texts that are not paths. */
    static List<GlobElement> parseText(List<GlobToken> tokens) {
        return tokens.stream()
                .map(token -> token instanceof GlobToken.Single(GlobElement one) ? one : Star.ANY)
                .toList();
    }

    /** Zero or more whole segments, each with its slash. */
    enum AnySegments implements GlobElement {
        INSTANCE;

        @Override
        public boolean accepts(int character) {
            return false;
        }
    }

    private static void addAnySegments(List<GlobElement> elements) {
        if (elements.isEmpty() || elements.getLast() != AnySegments.INSTANCE) {
            elements.add(AnySegments.INSTANCE);
        }
    }

    private static boolean isBareExtension(List<GlobToken> tokens) {
        return tokens.size() >= 2
                && tokens.get(0) instanceof GlobToken.Stars run
                && run.count() == 1
                && isLiteral(tokens.get(1), '.')
                && tokens.stream().noneMatch(token -> isLiteral(token, '/'));
    }

    private static boolean startsSegment(List<GlobElement> elements) {
        return elements.isEmpty()
                || elements.getLast() == AnySegments.INSTANCE
                || elements.getLast().equals(new Literal('/'));
    }

    private static boolean slashAt(List<GlobToken> tokens, int index) {
        return index < tokens.size() && isLiteral(tokens.get(index), '/');
    }

    private static boolean isLiteral(GlobToken token, char character) {
        return token instanceof GlobToken.Single(Literal literal)
                && literal.character() == character;
    }
}
