package io.neurocache.edge.handler.write;

import java.util.regex.Pattern;

/**
 * The URLs that a purge request selects on a host. The cache can purge only exact URLs and
 * prefixes, so a pattern is widened to a prefix that all of its matches share.
 *
 * @param target a path with an optional query, which starts with a slash
 * @param isPrefix whether every URL that starts with the target is selected
 */
record UrlSelection(String target, boolean isPrefix) {
    static final UrlSelection EVERYTHING = new UrlSelection("/", true);

    /**
     * The maximum length of a target. A longer target is truncated and treated as a prefix, so that
     * all of its encodings fit in the Raft log.
     */
    static final int MAX_CHARS = 2048;

    private static final Pattern FINAL_WILDCARD =
            Pattern.compile("(\\.[*+]|\\*\\*?|\\(\\.[*+]\\))\\$?$");

    /** Matches syntax that suggests a pattern, as opposed to a title such as M*A*S*H or Ke$ha. */
    private static final Pattern PATTERN_SYNTAX =
            Pattern.compile("[.\\])][*+]|[/_-]\\*|\\*[./]|[\\\\|^\\[]|\\$$");

    UrlSelection {
        if (target.length() > MAX_CHARS) {
            target = target.substring(0, MAX_CHARS);
            isPrefix = true;
        }
    }

    /**
     * Interprets a request target as a single URL, unless it contains a wildcard or looks like a
     * pattern.
     */
    static UrlSelection ofTarget(String target) {
        String start = FINAL_WILDCARD.matcher(target).replaceFirst("");
        return PATTERN_SYNTAX.matcher(path(start)).find()
                ? new UrlSelection(ofPattern("^" + target).target, true)
                : new UrlSelection(start, !start.equals(target));
    }

    /**
     * Returns the URLs that a regular expression selects. An expression that is not anchored at the
     * start could match any URL.
     */
    static UrlSelection ofPattern(String pattern) {
        if (!pattern.startsWith("^") || hasOuterAlternatives(pattern)) {
            return EVERYTHING;
        }
        var start = new StringBuilder();
        int at = 1;
        while (literalWidth(pattern, at) > 0) {
            at += literalWidth(pattern, at);
            start.append(pattern.charAt(at - 1));
        }
        String rest = pattern.substring(at);
        boolean isLastOptional = !rest.isEmpty() && "*?{".indexOf(rest.charAt(0)) >= 0;
        String prefix = start.substring(0, Math.max(0, start.length() - (isLastOptional ? 1 : 0)));
        return prefix.startsWith("/") ? new UrlSelection(prefix, !rest.equals("$")) : EVERYTHING;
    }

    /**
     * Returns 1 for a literal URL character, 2 for an escaped character, and 0 for anything else.
     */
    private static int literalWidth(String pattern, int at) {
        int width = pattern.startsWith("\\", at) ? 2 : 1;
        if (at + width > pattern.length()) {
            return 0;
        }
        char c = pattern.charAt(at + width - 1);
        boolean isSpecial =
                width == 2 ? Character.isLetterOrDigit(c) : ".*+?()[{|^$".indexOf(c) >= 0;
        return isSpecial || c <= ' ' || c > '~' || c == '#' ? 0 : width;
    }

    /** Returns whether a pattern may have a {@code |} outside of all groups. */
    private static boolean hasOuterAlternatives(String pattern) {
        int depth = 0;
        for (int at = 0; at < pattern.length(); at++) {
            switch (pattern.charAt(at)) {
                case '\\' -> at++;
                case '(' -> depth++;
                case ')' -> depth--;
                case '[' -> {
                    // A character class may contain parentheses, so the depth is unknown from this
                    // point on.
                    return pattern.indexOf('|', at) >= 0;
                }
                case '|' -> {
                    if (depth <= 0) {
                        return true;
                    }
                }
                default -> {}
            }
        }
        return false;
    }

    private static String path(String target) {
        return target.split("\\?", 2)[0];
    }
}
