package io.neurocache.edge.handler.write;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Recovers the list of tags or hosts from which an application built a regular expression, such as
 * {@code (^|,)(post\-1|post\-2)(,|$)}. The node cannot run the expression itself, because it stores
 * only the hashes of tags.
 *
 * <p>Groups and alternatives are expanded, and anchors and separators become commas. A dot is taken
 * literally, because applications do not escape it in names such as {@code config:system.site}.
 * Time and memory are bounded for any input.
 */
final class PatternWords {
    private static final int MAX_DEPTH = 8;
    private static final int MAX_EXPANDED_CHARS = 1 << 20;

    /** The fixed cost that is charged for each expanded string, in addition to its length. */
    private static final int OVERHEAD_CHARS = 16;

    /**
     * Matches the repetitions and character classes that applications commonly use to mark a tag
     * boundary.
     */
    private static final Pattern BOUNDARY =
            Pattern.compile("\\(,\\.[+*]\\)\\?|\\\\s[*+]|\\[(?:[,; ]|\\\\s){1,4}]");

    private final String pattern;
    private int at;
    private int charsLeft = MAX_EXPANDED_CHARS;
    private boolean hasFailed;

    private PatternWords(String pattern) {
        this.pattern = BOUNDARY.matcher(pattern).replaceAll(",").replace("(?:", "(");
    }

    /**
     * Returns the strings that a pattern matches, or an empty list if the pattern is malformed or
     * its matches cannot be enumerated.
     */
    static List<String> of(String pattern) {
        var parser = new PatternWords(pattern);
        Set<String> words = parser.alternatives(0);
        return parser.hasFailed || parser.hasMore() ? List.of() : List.copyOf(words);
    }

    private Set<String> alternatives(int depth) {
        hasFailed |= depth > MAX_DEPTH;
        Set<String> words = new LinkedHashSet<>();
        do {
            words.addAll(sequence(depth));
        } while (skip('|'));
        return words;
    }

    private Set<String> sequence(int depth) {
        Set<String> words = Set.of("");
        while (hasMore() && !isAt("|)")) {
            if (skip('(')) {
                words = joined(words, alternatives(depth + 1));
                hasFailed |= !skip(')');
            } else {
                words = joined(words, Set.of(literal()));
            }
        }
        return words;
    }

    private String literal() {
        var text = new StringBuilder();
        while (hasMore() && !isAt("(|)")) {
            boolean isBoundary;
            if (at + 1 < pattern.length() && skip('\\')) {
                isBoundary = isAt("bs");
                hasFailed |= !isBoundary && Character.isLetterOrDigit(pattern.charAt(at));
            } else {
                isBoundary = isAt("^$");
                hasFailed |= isAt("*+?[{\\");
            }
            text.append(isBoundary ? ',' : pattern.charAt(at));
            at++;
        }
        return text.toString();
    }

    private Set<String> joined(Set<String> starts, Set<String> ends) {
        Set<String> words = new LinkedHashSet<>();
        for (String start : starts) {
            for (String end : ends) {
                charsLeft -= OVERHEAD_CHARS + start.length() + end.length();
                if (charsLeft < 0) {
                    hasFailed = true;
                    return Set.of();
                }
                words.add(start + end);
            }
        }
        return words;
    }

    private boolean hasMore() {
        return !hasFailed && at < pattern.length();
    }

    private boolean isAt(String characters) {
        return characters.indexOf(pattern.charAt(at)) >= 0;
    }

    private boolean skip(char expected) {
        boolean isNext = hasMore() && pattern.charAt(at) == expected;
        if (isNext) {
            at++;
        }
        return isNext;
    }
}
