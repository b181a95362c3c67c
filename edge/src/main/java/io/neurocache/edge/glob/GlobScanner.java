package io.neurocache.edge.glob;

import java.util.ArrayList;
import java.util.List;

/**
 * Parses a pattern in one pass.
 *
 * <p>Confined to the thread that compiles the pattern.
 */
final class GlobScanner {
    private final String pattern;
    private int at;

    GlobScanner(String pattern) {
        this.pattern = pattern;
    }

    List<GlobToken> scan() {
        List<GlobToken> tokens = sequence(0);
        if (at < pattern.length()) {
            throw malformed("} without {", at);
        }
        return tokens;
    }

    /** Reads up to the end of the pattern, or inside braces up to the end of the alternative. */
    private List<GlobToken> sequence(int depth) {
        List<GlobToken> tokens = new ArrayList<>();
        while (at < pattern.length()) {
            char c = pattern.charAt(at);
            if (c == '}' || (c == ',' && depth > 0)) {
                return tokens;
            }
            tokens.add(
                    switch (c) {
                        case '*' -> stars();
                        case '{' -> group(depth + 1);
                        case '[' -> new GlobToken.Single(characterClass());
                        case '?' -> questionMark();
                        default -> new GlobToken.Single(new GlobElement.Literal(character()));
                    });
        }
        return tokens;
    }

    private GlobToken stars() {
        int start = at;
        while (at < pattern.length() && pattern.charAt(at) == '*') {
            at++;
        }
        return new GlobToken.Stars(at - start);
    }

    private GlobToken questionMark() {
        at++;
        return new GlobToken.Single(GlobElement.CharacterClass.ANY_BUT_SLASH);
    }

    private GlobToken group(int depth) {
        int start = at;
        if (depth > GlobToken.MAX_DEPTH) {
            throw malformed("braces are nested deeper than " + GlobToken.MAX_DEPTH, start);
        }
        List<List<GlobToken>> alternatives = new ArrayList<>();
        do {
            at++;
            alternatives.add(sequence(depth));
        } while (at < pattern.length() && pattern.charAt(at) == ',');
        if (at == pattern.length()) {
            throw malformed("{ is not closed", start);
        }
        at++;
        return new GlobToken.Group(alternatives);
    }

    private GlobElement characterClass() {
        int start = at++;
        boolean negated = at < pattern.length() && (peek() == '!' || peek() == '^');
        if (negated) {
            at++;
        }
        List<GlobElement.Range> ranges = new ArrayList<>();
        while (at < pattern.length() && (peek() != ']' || ranges.isEmpty())) {
            int low = character();
            int high = low;
            if (at + 1 < pattern.length() && peek() == '-' && pattern.charAt(at + 1) != ']') {
                at++;
                high = character();
            }
            if (high < low) {
                throw malformed("the range in [ ] is reversed", start);
            }
            ranges.add(new GlobElement.Range(low, high));
        }
        if (at == pattern.length()) {
            throw malformed("[ is not closed", start);
        }
        at++;
        return new GlobElement.CharacterClass(ranges, negated);
    }

    private char peek() {
        return pattern.charAt(at);
    }

    private int character() {
        int start = at;
        if (peek() == '\\') {
            at++;
            if (at == pattern.length()) {
                throw malformed("\\ at the end escapes nothing", start);
            }
        }
        int character = pattern.codePointAt(at);
        at += Character.charCount(character);
        return character;
    }

    private static IllegalArgumentException malformed(String message, int index) {
        return new IllegalArgumentException(message + " (character " + (index + 1) + ")");
    }
}
