package io.neurocache.edge.http.glob;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * A single element of a glob pattern after brace expansion, such as a literal character, a
 * character class or a wildcard. {@link GlobAutomaton} builds its states from these elements.
 */
final class GlobElement {
    /** The {@link #character} of an element that is not a literal. */
    static final int WILDCARD = -1;

    /** The literals up to U+00FF, which all patterns share. */
    private static final List<GlobElement> LATIN_1 =
            IntStream.rangeClosed(0, 0xff).mapToObj(GlobElement::new).toList();

    static final GlobElement SLASH = literal('/');
    static final GlobElement DOT = literal('.');
    static final GlobElement ANY_BUT_SLASH = new GlobElement(c -> c != '/', false, true);

    /** Matches zero or more characters within a single path segment. */
    static final GlobElement STAR = new GlobElement(c -> c != '/', true, true);

    /** Matches zero or more characters, including slashes. */
    static final GlobElement ANY = new GlobElement(_ -> true, true, true);

    /**
     * Matches zero or more whole segments, including their trailing slashes. This element accepts
     * no characters itself, because the automaton expands it into several states.
     */
    static final GlobElement SEGMENTS = new GlobElement(_ -> false, false, true);

    final IntPredicate accepts;

    /** The only character that this element accepts, or {@link #WILDCARD}. */
    final int character;

    /** Whether this element matches any number of characters rather than exactly one. */
    final boolean isLoop;

    /** Whether this element treats all characters above U+00FF the same way. */
    final boolean isLatin1;

    GlobElement(IntPredicate accepts, boolean isLoop, boolean isLatin1) {
        this.accepts = accepts;
        this.isLoop = isLoop;
        this.isLatin1 = isLatin1;
        this.character = WILDCARD;
    }

    private GlobElement(int character) {
        this.accepts = c -> c == character;
        this.isLoop = false;
        this.isLatin1 = character <= 0xff;
        this.character = character;
    }

    static GlobElement literal(int character) {
        return character < LATIN_1.size() ? LATIN_1.get(character) : new GlobElement(character);
    }

    /**
     * Converts the scanner's tokens to the elements of a path pattern, using the syntax described
     * in {@link Glob}.
     */
    static List<GlobElement> parse(List<GlobElement> tokens) {
        List<GlobElement> elements = new ArrayList<>();
        if (isBareExtension(tokens)) {
            // A pattern such as *.js matches at any depth, as if it started with "**/".
            elements.add(SEGMENTS);
        }
        int index = isAt(tokens, 0, SLASH) ? 1 : 0;
        while (index < tokens.size()) {
            int stars = 0;
            while (isAt(tokens, index, STAR)) {
                stars++;
                index++;
            }
            if (stars == 0) {
                elements.add(tokens.get(index++));
            } else if (stars > 1 && startsSegment(elements) && isAt(tokens, index, SLASH)) {
                addOnce(elements, SEGMENTS);
                index++;
            } else {
                elements.add(stars == 1 ? STAR : ANY);
            }
        }
        return elements;
    }

    /**
     * Converts the scanner's tokens to the elements of a plain text pattern, in which a star also
     * matches slashes.
     */
    static List<GlobElement> parseText(List<GlobElement> tokens) {
        List<GlobElement> elements = new ArrayList<>();
        for (GlobElement token : tokens) {
            if (token != STAR) {
                elements.add(token);
            } else {
                addOnce(elements, ANY);
            }
        }
        return elements;
    }

    private static boolean isBareExtension(List<GlobElement> tokens) {
        return isAt(tokens, 0, STAR) && isAt(tokens, 1, DOT) && !tokens.contains(SLASH);
    }

    private static boolean startsSegment(List<GlobElement> elements) {
        return elements.isEmpty() || elements.getLast() == SEGMENTS || elements.getLast() == SLASH;
    }

    private static boolean isAt(List<GlobElement> tokens, int index, GlobElement element) {
        return index < tokens.size() && tokens.get(index) == element;
    }

    private static void addOnce(List<GlobElement> elements, GlobElement loop) {
        if (elements.isEmpty() || elements.getLast() != loop) {
            elements.add(loop);
        }
    }
}
