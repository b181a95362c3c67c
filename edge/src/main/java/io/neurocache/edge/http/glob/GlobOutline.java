package io.neurocache.edge.http.glob;

/**
 * Reduces a pattern to the characters that its author may have typed by mistake, so that a check
 * for such characters does not have to know the syntax of a {@link Glob}. In an outline:
 *
 * <ul>
 *   <li>an escaped character is an underscore, except that an escaped letter stays as it is;
 *   <li>a comma between the alternatives in braces is {@link #OR};
 *   <li>punctuation and whitespace in a character class are tildes, except for {@code !^.-}.
 * </ul>
 */
public final class GlobOutline {
    /** Stands for a comma that separates alternatives. */
    public static final char OR = '¦';

    private GlobOutline() {}

    /** Returns the outline of any text, even of a malformed pattern, in linear time. */
    public static String of(String pattern) {
        StringBuilder outline = new StringBuilder();
        int depth = 0;
        int at = 0;
        while (at < pattern.length()) {
            char next = pattern.charAt(at++);
            switch (next) {
                case '\\' -> at = appendEscaped(pattern, at, outline);
                case '[' -> at = appendClass(pattern, at, outline);
                case ',' -> outline.append(depth > 0 ? OR : next);
                case OR -> outline.append('_');
                case '{', '}' -> {
                    depth += next == '{' ? 1 : -1;
                    outline.append(next);
                }
                default -> outline.append(next);
            }
        }
        return outline.toString();
    }

    /** Appends the character after a backslash, and returns the index that follows it. */
    private static int appendEscaped(String pattern, int at, StringBuilder outline) {
        if (at == pattern.length()) {
            return at;
        }
        int escaped = pattern.codePointAt(at);
        boolean isLetter = escaped < 0x80 && Character.isLetter(escaped);
        outline.append(isLetter ? "\\" + (char) escaped : "_");
        return at + Character.charCount(escaped);
    }

    /** Appends the class whose members begin at {@code start}, and returns the index after it. */
    private static int appendClass(String pattern, int start, StringBuilder outline) {
        boolean isNegated = pattern.startsWith("!", start) || pattern.startsWith("^", start);
        int first = isNegated ? start + 1 : start;
        outline.append('[');
        int at = start;
        while (at < pattern.length() && (pattern.charAt(at) != ']' || at == first)) {
            char member = pattern.charAt(at++);
            if (member == '\\') {
                at = appendEscaped(pattern, at, outline);
            } else {
                boolean isKept = Character.isLetterOrDigit(member) || "!^._-".indexOf(member) >= 0;
                outline.append(isKept ? member : '~');
            }
        }
        outline.append(']');
        return at + 1;
    }
}
