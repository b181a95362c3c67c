package io.neurocache.predict.links;

/**
 * Finds {@code url(...)} and {@code @import} in a style sheet, which may be truncated.
 *
 * <p>It follows the tokenization of CSS Syntax Level 3 as far as necessary: comments, strings and
 * escapes, unquoted URLs, and names. It does not parse rules, so invalid rules do not confuse it.
 * It makes one pass without recursion, in time and memory linear in the text. A CSS library would
 * add a megabyte and reject truncated style sheets.
 */
final class CssScanner {
    private static final int MAX_ESCAPE_DIGITS = 6;

    private final String text;
    private final LinkCollector links;
    private int at;

    /** Whether the target of an {@code @import} is expected next. */
    private boolean isImport;

    CssScanner(String text, LinkCollector links) {
        this.text = text;
        this.links = links;
    }

    void scan() {
        while (at < text.length() && !links.isFull()) {
            char next = text.charAt(at);
            if (text.startsWith("/*", at)) {
                int end = text.indexOf("*/", at + 2);
                at = end < 0 ? text.length() : end + 2;
            } else if (next == '"' || next == '\'') {
                String string = string();
                if (isImport) {
                    found(string);
                }
            } else if (next == '@' || isName(next)) {
                name();
            } else {
                isImport &= next != ';' && next != '{';
                at++;
            }
        }
    }

    private void name() {
        int begin = at++;
        while (at < text.length() && isName(text.charAt(at))) {
            at++;
        }
        int length = at - begin;
        if (length == 7 && text.regionMatches(true, begin, "@import", 0, 7)) {
            isImport = true;
        } else if (length == 3
                && text.regionMatches(true, begin, "url", 0, 3)
                && at < text.length()
                && text.charAt(at) == '(') {
            at++;
            url();
        }
    }

    private void url() {
        skipSpace();
        if (at < text.length() && (text.charAt(at) == '"' || text.charAt(at) == '\'')) {
            found(string());
            return;
        }
        StringBuilder url = new StringBuilder();
        while (at < text.length() && text.charAt(at) != ')') {
            char next = text.charAt(at);
            // §4.3.6: a quote or parenthesis makes an unquoted URL invalid.
            if (next == '"' || next == '\'' || next == '(') {
                url.setLength(0);
                break;
            }
            if (next == '\\') {
                escape(url);
            } else {
                url.append(next);
                at++;
            }
        }
        // A URL at the end of a truncated style sheet may be truncated, too.
        if (at < text.length()) {
            found(url.toString());
        }
    }

    /** Reads a string up to its closing quote; returns an empty string if the quote is missing. */
    private String string() {
        char quote = text.charAt(at++);
        StringBuilder string = new StringBuilder();
        while (at < text.length()) {
            char next = text.charAt(at);
            if (next == quote) {
                at++;
                return string.toString();
            }
            if (next == '\n') {
                return "";
            }
            if (next == '\\') {
                escape(string);
            } else {
                string.append(next);
                at++;
            }
        }
        return "";
    }

    /** §4.3.7: up to six hexadecimal digits and one space, or any other character. */
    private void escape(StringBuilder to) {
        int begin = ++at;
        while (at < text.length()
                && at - begin < MAX_ESCAPE_DIGITS
                && Character.digit(text.charAt(at), 16) >= 0) {
            at++;
        }
        if (at > begin) {
            int point = Integer.parseInt(text, begin, at, 16);
            to.appendCodePoint(Character.isValidCodePoint(point) ? point : 0xFFFD);
            at += at < text.length() && Character.isWhitespace(text.charAt(at)) ? 1 : 0;
        } else if (at < text.length()) {
            char next = text.charAt(at++);
            if (next != '\n') {
                to.append(next);
            }
        }
    }

    private void found(String reference) {
        links.add(reference, isImport ? Role.STYLE : Role.OF_STYLE);
        isImport = false;
    }

    private void skipSpace() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
    }

    private static boolean isName(char c) {
        return c == '-' || c == '_' || Character.isLetterOrDigit(c);
    }
}
