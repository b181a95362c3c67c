package io.neurocache.edge.http;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The grammar that HTTP fields share (RFC 9110 §5.6): tokens, optional white space, lists, quoted
 * strings, decimal numbers. Never throws on input.
 */
public final class Tokens {

    public static final long NOT_A_NUMBER = -1;

    private static final byte TOKEN = 1;
    private static final byte VISIBLE = 2;
    private static final byte FIELD = 4;
    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)");

    /** The classes of the chars up to U+00FF; others belong to none. */
    private static final byte[] CLASSES = classes();

    private Tokens() {}

    private static byte[] classes() {
        byte[] classes = new byte[256];
        for (int c = 0x21; c < 0x7f; c++) {
            classes[c] = VISIBLE | FIELD;
            if (Character.isLetterOrDigit(c) || "!#$%&'*+-.^_`|~".indexOf(c) >= 0) {
                classes[c] |= TOKEN;
            }
        }
        Arrays.fill(classes, 0x80, 0x100, FIELD);
        classes[' '] = FIELD;
        classes['\t'] = FIELD;
        return classes;
    }

    private static boolean is(int c, byte kind) {
        return c < CLASSES.length && (CLASSES[c] & kind) != 0;
    }

    /** Returns whether a char or unsigned byte may be part of a token (tchar). */
    public static boolean isTokenChar(int c) {
        return is(c, TOKEN);
    }

    public static boolean isVisible(int c) {
        return is(c, VISIBLE);
    }

    /**
     * Returns whether a char or unsigned byte may be part of a field value: visible, a space, a tab
     * or above ASCII (RFC 9110 §5.5).
     */
    public static boolean isFieldChar(int c) {
        return is(c, FIELD);
    }

    /**
     * Returns whether a text may be sent as a field value. Chars above U+00FF may not, because
     * truncating them to a byte can produce CR LF (U+010D, U+010A).
     */
    public static boolean isFieldValue(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!isFieldChar(text.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether a text may be sent as a target or authority: a field value without blanks.
     */
    public static boolean isTarget(String text) {
        return !text.isEmpty()
                && isFieldValue(text)
                && text.indexOf(' ') < 0
                && text.indexOf('\t') < 0;
    }

    /** Returns whether a char or unsigned byte may be part of a target: visible, or above ASCII. */
    public static boolean isTargetChar(int c) {
        return isFieldChar(c) && !isBlank(c);
    }

    public static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0x7f) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a text is a token: at least one char, all of them tchar. */
    public static boolean isToken(String text) {
        return !text.isEmpty() && tokenEnd(text, 0) == text.length();
    }

    /** Returns the index after the token that begins at {@code from}. */
    public static int tokenEnd(String text, int from) {
        int at = from;
        while (at < text.length() && isTokenChar(text.charAt(at))) {
            at++;
        }
        return at;
    }

    /** Returns whether a list has a name, in any case. */
    public static boolean isAmong(String name, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            if (names.get(i).equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /** Converts ASCII letters to lower case. */
    public static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    /** Replaces what would split a head (RFC 9110 §5.5): CR, LF, NUL and chars above U+00FF. */
    public static String oneLine(String text) {
        return isFieldValue(text) ? text : text.replaceAll("[^\\x01-\\xff]|[\\r\\n]", " ");
    }

    /** Removes spaces and tabs at both ends. */
    public static String trim(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isBlank(text.charAt(from))) {
            from++;
        }
        while (from < to && isBlank(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    public static boolean isBlank(int c) {
        return c == ' ' || c == '\t';
    }

    public static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    /** Returns whether a char or byte is an ASCII letter or digit, or one of some marks. */
    public static boolean isAlphanumericOr(String marks, int c) {
        return isDigit(c)
                || (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || marks.indexOf(c) >= 0;
    }

    /** Returns the index of a character before {@code end}, or {@code end}. */
    public static int indexOf(String text, char wanted, int start, int end) {
        int index = text.indexOf(wanted, start, end);
        return index < 0 ? end : index;
    }

    /**
     * Parses a Content-Length (RFC 9110 §8.6) of up to 18 digits, or returns {@link #NOT_A_NUMBER}.
     */
    public static long length(String text) {
        return text.length() > 18 ? NOT_A_NUMBER : digits(text, Long.MAX_VALUE);
    }

    /** Returns whether a list field has an element, in any case. */
    public static boolean has(Fields fields, String name, String element) {
        return fields.contains(name)
                && list(fields, name).stream().anyMatch(element::equalsIgnoreCase);
    }

    /**
     * Parses a decimal number. Returns {@code max} if it is larger, or {@link #NOT_A_NUMBER} if the
     * text is empty or contains anything but digits.
     */
    public static long digits(String text, long max) {
        if (text.isEmpty()) {
            return NOT_A_NUMBER;
        }
        long number = 0;
        for (int i = 0; i < text.length(); i++) {
            int digit = text.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return NOT_A_NUMBER;
            }
            number = number > (max - digit) / 10 ? max : number * 10 + digit;
        }
        return Math.min(number, max);
    }

    /** Returns the non-empty elements of a comma-separated list (RFC 9110 §5.6.1). */
    public static List<String> list(@Nullable String value) {
        List<String> elements = new ArrayList<>(4);
        if (value != null) {
            split(value, elements);
        }
        return elements;
    }

    /** Returns the non-empty list elements of all lines with this name, in order. */
    public static List<String> list(Fields fields, String name) {
        List<String> elements = new ArrayList<>(4);
        for (int i = fields.find(name, 0); i < fields.count(); i = fields.find(name, i + 1)) {
            split(fields.value(i), elements);
        }
        return elements;
    }

    /** Returns the cookies of a request, as they are written. */
    public static List<String> cookies(Fields request) {
        return request.all("Cookie").stream()
                .flatMap(line -> Stream.of(line.split(";", -1)))
                .map(Tokens::trim)
                .toList();
    }

    /**
     * Adds each non-empty element of a list, trimmed. Commas inside quoted strings do not separate.
     * An unclosed quote is an ordinary char, so it cannot hide the elements after it.
     */
    private static void split(String value, List<String> elements) {
        int start = 0;
        int at = 0;
        boolean mayQuote = true;
        while (at < value.length()) {
            char c = value.charAt(at);
            if (c == '"' && mayQuote) {
                int end = afterQuoted(value, at);
                // All quotes after an unclosed one are escaped. Searching again for each of them
                // would take quadratic time.
                mayQuote = end > at + 1;
                at = end;
                continue;
            }
            if (c == ',') {
                add(value.substring(start, at), elements);
                start = at + 1;
            }
            at++;
        }
        add(value.substring(start), elements);
    }

    private static void add(String element, List<String> elements) {
        String trimmed = trim(element);
        if (!trimmed.isEmpty()) {
            elements.add(trimmed);
        }
    }

    /** Returns the index after the quoted string at {@code quote}, or after the lone quote. */
    private static int afterQuoted(String value, int quote) {
        for (int i = quote + 1; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '\\') {
                i++;
            } else if (c == '"') {
                return i + 1;
            }
        }
        return quote + 1;
    }

    /** Returns the content if the whole text is one quoted string, or null. */
    public static @Nullable String unquote(String text) {
        boolean isQuoted =
                text.length() > 1 && text.charAt(0) == '"' && afterQuoted(text, 0) == text.length();
        return isQuoted ? unescaped(text.substring(1, text.length() - 1)) : null;
    }

    /** Returns the content of a quoted string without the backslashes that escape. */
    static String unescaped(String content) {
        return content.indexOf('\\') < 0 ? content : ESCAPE.matcher(content).replaceAll("$1");
    }
}
