package io.neurocache.edge.http.glob;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** One element of a pattern without braces. */
final class GlobElement {
    static final GlobElement SLASH = new GlobElement(c -> c == '/', false, true);
    static final GlobElement DOT = new GlobElement(c -> c == '.', false, true);
    static final GlobElement ANY_BUT_SLASH = new GlobElement(c -> c != '/', false, true);

    /** Any characters within one segment. */
    static final GlobElement STAR = new GlobElement(c -> c != '/', true, true);

    /** Any characters, also across segments. */
    static final GlobElement ANY = new GlobElement(_ -> true, true, true);

    /** Zero or more whole segments, each with its slash. It consumes nothing itself. */
    static final GlobElement SEGMENTS = new GlobElement(_ -> false, false, true);

    final IntPredicate accepts;

    /** Whether it consumes any number of characters, or else one. */
    final boolean isLoop;

    /** Whether it treats all characters above U+00FF alike. */
    final boolean isLatin1;

    GlobElement(IntPredicate accepts, boolean isLoop, boolean isLatin1) {
        this.accepts = accepts;
        this.isLoop = isLoop;
        this.isLatin1 = isLatin1;
    }

    static GlobElement literal(int character) {
        return switch (character) {
            case '/' -> SLASH;
            case '.' -> DOT;
            default -> new GlobElement(c -> c == character, false, character <= 0xff);
        };
    }

    /** Converts the tokens of a pattern for paths, by the rules of {@link Glob}. */
    static List<GlobElement> parse(List<GlobElement> tokens) {
        List<GlobElement> elements = new ArrayList<>();
        if (isBareExtension(tokens)) {
            // Same as a leading **/ : any number of whole segments.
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

    /** Converts the tokens of a pattern for texts that are not paths. */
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
