package io.neurocache.edge.glob;

import java.util.ArrayList;
import java.util.List;

/**
 * One element of a pattern without braces: consumes one character, or loops.
 *
 * <p>Immutable.
 */
sealed interface GlobElement {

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
        SEGMENT,
        /** Across segments. */
        ANY;

        @Override
        public boolean accepts(int character) {
            return this == ANY || character != '/';
        }
    }

    /**
     * Converts the tokens of a pattern without braces to elements; see {@link Glob} for the rules.
     */
    static List<GlobElement> parse(List<GlobElement> tokens) {
        List<GlobElement> elements = new ArrayList<>();
        if (isBareExtension(tokens)) {
            // Same as a leading **/ : any number of whole segments.
            elements.add(AnySegments.INSTANCE);
        }
        int index = isAt(tokens, 0, '/') ? 1 : 0;
        while (index < tokens.size()) {
            int stars = 0;
            while (index < tokens.size() && tokens.get(index) == Star.SEGMENT) {
                stars++;
                index++;
            }
            if (stars == 0) {
                elements.add(tokens.get(index++));
            } else if (stars > 1 && startsSegment(elements) && isAt(tokens, index, '/')) {
                addAnySegments(elements);
                index++;
            } else {
                elements.add(stars == 1 ? Star.SEGMENT : Star.ANY);
            }
        }
        return elements;
    }

    /** Converts the tokens of a pattern for texts that are not paths. */
    static List<GlobElement> parseText(List<GlobElement> tokens) {
        List<GlobElement> elements = new ArrayList<>();
        for (GlobElement token : tokens) {
            if (token != Star.SEGMENT) {
                elements.add(token);
            } else if (elements.isEmpty() || elements.getLast() != Star.ANY) {
                elements.add(Star.ANY);
            }
        }
        return elements;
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

    private static boolean isBareExtension(List<GlobElement> tokens) {
        return tokens.size() >= 2
                && tokens.get(0) == Star.SEGMENT
                && isAt(tokens, 1, '.')
                && !tokens.contains(new Literal('/'));
    }

    private static boolean isAt(List<GlobElement> tokens, int index, char character) {
        return index < tokens.size() && tokens.get(index).equals(new Literal(character));
    }

    private static boolean startsSegment(List<GlobElement> elements) {
        return elements.isEmpty()
                || elements.getLast() == AnySegments.INSTANCE
                || elements.getLast().equals(new Literal('/'));
    }
}
