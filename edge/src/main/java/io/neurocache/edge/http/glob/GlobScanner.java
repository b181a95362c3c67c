package io.neurocache.edge.http.glob;

import io.neurocache.base.Check;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Splits a glob pattern into tokens and expands its braces, in a single pass.
 *
 * <p>A scanner is used only by the thread that compiles the pattern.
 */
final class GlobScanner {
    /** The maximum number of alternatives that brace expansion may produce for a single pattern. */
    static final int MAX_ALTERNATIVES = 256;

    static final int MAX_DEPTH = 8;

    private final String pattern;
    private int at;

    GlobScanner(String pattern) {
        this.pattern = pattern;
    }

    /**
     * Returns one token list for each alternative that the braces expand to. Every star becomes a
     * separate {@link GlobElement#STAR} token. Stars are interpreted later, because their meaning
     * depends on which tokens end up next to them.
     */
    List<List<GlobElement>> scan() {
        List<List<GlobElement>> alternatives = sequence(0);
        if (at < pattern.length()) {
            throw malformed("the pattern has a } without a matching {", at);
        }
        return alternatives;
    }

    /** Splits a valid path pattern into its wildcards and the literal characters between them. */
    List<GlobParts.Piece> pieces() {
        List<GlobParts.Piece> pieces = new ArrayList<>();
        at = pattern.startsWith("/") ? 1 : 0;
        while (at < pattern.length()) {
            pieces.add(
                    switch (peek()) {
                        case '*' -> stars();
                        case '{' -> GlobParts.Piece.ofBraces(group(1));
                        case '?', '[' -> GlobParts.Piece.of(GlobParts.Kind.WILDCARD, element());
                        default -> GlobParts.Piece.of(GlobParts.Kind.LITERAL, element());
                    });
        }
        return pieces;
    }

    private GlobParts.Piece stars() {
        int start = at;
        while (pattern.startsWith("*", at)) {
            at++;
        }
        if (at - start == 1) {
            boolean isAtAnyDepth = start == 0 && pattern.startsWith("*.") && !pattern.contains("/");
            return GlobParts.Piece.of(
                    GlobParts.Kind.WILDCARD, isAtAnyDepth ? GlobElement.ANY : GlobElement.STAR);
        }
        if ((start == 0 || pattern.charAt(start - 1) == '/') && pattern.startsWith("/", at)) {
            at++;
            return GlobParts.Piece.SEGMENTS;
        }
        return GlobParts.Piece.of(GlobParts.Kind.DOUBLE_STAR, GlobElement.ANY);
    }

    /** Reads to the end of the pattern or, inside braces, to the end of the current alternative. */
    private List<List<GlobElement>> sequence(int depth) {
        List<List<GlobElement>> expanded = List.of(new ArrayList<>());
        while (at < pattern.length() && peek() != '}' && (peek() != ',' || depth == 0)) {
            if (peek() != '{') {
                GlobElement element = element();
                expanded.forEach(head -> head.add(element));
                continue;
            }
            List<List<GlobElement>> choices = group(depth + 1);
            checkCount(expanded.size() * choices.size());
            List<List<GlobElement>> longer = new ArrayList<>();
            for (List<GlobElement> head : expanded) {
                for (List<GlobElement> tail : choices) {
                    // Reuse the list when there is only one choice, because copying it for every
                    // group would take quadratic time.
                    longer.add(choices.size() == 1 ? head : new ArrayList<>(head));
                    longer.getLast().addAll(tail);
                }
            }
            expanded = longer;
        }
        return expanded;
    }

    private static void checkCount(int alternatives) {
        Check.argument(
                alternatives <= MAX_ALTERNATIVES,
                "the braces expand to more than " + MAX_ALTERNATIVES + " patterns");
    }

    private GlobElement element() {
        if (peek() == '*' || peek() == '?') {
            return pattern.charAt(at++) == '*' ? GlobElement.STAR : GlobElement.ANY_BUT_SLASH;
        }
        return peek() == '[' ? characterClass() : GlobElement.literal(character());
    }

    private List<List<GlobElement>> group(int depth) {
        int start = at;
        if (depth > MAX_DEPTH) {
            throw malformed("braces are nested more than " + MAX_DEPTH + " levels deep", start);
        }
        List<List<GlobElement>> alternatives = new ArrayList<>();
        do {
            at++;
            alternatives.addAll(sequence(depth));
            checkCount(alternatives.size());
        } while (at < pattern.length() && pattern.charAt(at) == ',');
        if (at == pattern.length()) {
            throw malformed("the pattern has a { without a matching }", start);
        }
        at++;
        return alternatives;
    }

    private GlobElement characterClass() {
        int start = at++;
        boolean negated = at < pattern.length() && (peek() == '!' || peek() == '^');
        if (negated) {
            at++;
        }
        IntPredicate members = _ -> false;
        int highest = -1;
        while (at < pattern.length() && (peek() != ']' || highest < 0)) {
            int low = character();
            boolean isRange =
                    at + 1 < pattern.length() && peek() == '-' && pattern.charAt(at + 1) != ']';
            at += isRange ? 1 : 0;
            int high = isRange ? character() : low;
            if (high < low) {
                throw malformed("a character range must be in ascending order, as in [a-z]", start);
            }
            members = members.or(c -> c >= low && c <= high);
            highest = Math.max(highest, high);
        }
        if (at == pattern.length()) {
            throw malformed("the pattern has a [ without a matching ]", start);
        }
        at++;
        IntPredicate accepts = negated ? members.negate() : members;
        return new GlobElement(accepts.and(c -> c != '/'), false, highest <= 0xff);
    }

    private char peek() {
        return pattern.charAt(at);
    }

    private int character() {
        int start = at;
        if (peek() == '\\') {
            at++;
            if (at == pattern.length()) {
                throw malformed("the pattern must not end with an unescaped backslash", start);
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
