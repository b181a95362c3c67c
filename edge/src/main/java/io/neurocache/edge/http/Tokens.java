package io.neurocache.edge.http;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Utilities for the syntax that HTTP headers have in common: tokens, optional whitespace, lists,
 * quoted strings and decimal numbers (RFC 9110 §5.6). These methods never throw on malformed input.
 */
public final class Tokens {

    public static final long NOT_A_NUMBER = -1;

    private static final byte TOKEN = 1;
    private static final byte VISIBLE = 2;
    private static final byte FIELD = 4;
    private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(.)");

    /**
     * The character class flags for each character up to U+00FF. Higher characters do not belong to
     * any class.
     */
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

    /**
     * Returns whether a character or unsigned byte is allowed in a token ({@code tchar} in RFC
     * 9110).
     */
    public static boolean isTokenChar(int c) {
        return is(c, TOKEN);
    }

    /** Returns whether a character or unsigned byte is visible ASCII, from 0x21 to 0x7E. */
    public static boolean isVisible(int c) {
        return is(c, VISIBLE);
    }

    /**
     * Returns whether a character or unsigned byte is allowed in a header value. RFC 9110 §5.5
     * allows visible ASCII, spaces, tabs and non-ASCII bytes.
     */
    public static boolean isFieldChar(int c) {
        return is(c, FIELD);
    }

    /**
     * Returns whether a string is safe to send as a header value. Characters above U+00FF are
     * rejected because truncating them to a byte could produce a line break. For example, U+010A
     * would become LF.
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
     * Returns whether a string is safe to send as a request target or authority. It must be a
     * non-empty header value without spaces or tabs.
     */
    public static boolean isTarget(String text) {
        return !text.isEmpty()
                && isFieldValue(text)
                && text.indexOf(' ') < 0
                && text.indexOf('\t') < 0;
    }

    /**
     * Returns whether a character or unsigned byte is allowed in a request target, which may
     * contain visible ASCII and non-ASCII bytes.
     */
    public static boolean isTargetChar(int c) {
        return isFieldChar(c) && !isBlank(c);
    }

    /** Returns whether a string contains only ASCII characters. */
    public static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0x7f) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a string consists of one or more token characters. */
    public static boolean isToken(String text) {
        return !text.isEmpty() && tokenEnd(text, 0) == text.length();
    }

    /** Returns the index just past the end of the token that starts at {@code from}. */
    public static int tokenEnd(String text, int from) {
        int at = from;
        while (at < text.length() && isTokenChar(text.charAt(at))) {
            at++;
        }
        return at;
    }

    /** Returns whether the list contains the given name, ignoring case. */
    public static boolean isAmong(String name, List<String> names) {
        for (int i = 0; i < names.size(); i++) {
            if (names.get(i).equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /** Converts a string to lower case, independently of the default locale. */
    public static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    /**
     * Replaces CR, LF, NUL and characters above U+00FF with spaces, so that the string cannot be
     * used to inject a header (RFC 9110 §5.5).
     */
    public static String oneLine(String text) {
        return isFieldValue(text) ? text : text.replaceAll("[^\\x01-\\xff]|[\\r\\n]", " ");
    }

    /** Replaces each character that is not printable ASCII with a question mark. */
    public static String printable(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return text.replaceAll("[^ -~]", "?");
            }
        }
        return text;
    }

    /** Removes leading and trailing spaces and tabs. */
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

    /** Returns whether a character is a space or a tab. */
    public static boolean isBlank(int c) {
        return c == ' ' || c == '\t';
    }

    /** Returns whether a character is an ASCII digit. */
    public static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    /**
     * Returns whether a character is an ASCII letter, a digit, or one of the characters in {@code
     * marks}.
     */
    public static boolean isAlphanumericOr(String marks, int c) {
        return isDigit(c)
                || (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || marks.indexOf(c) >= 0;
    }

    /**
     * Returns the index of the first occurrence of a character between {@code start} and {@code
     * end}, or {@code end} if the character is not found.
     */
    public static int indexOf(String text, char wanted, int start, int end) {
        int index = text.indexOf(wanted, start, end);
        return index < 0 ? end : index;
    }

    /**
     * Parses a Content-Length value (RFC 9110 §8.6). Returns {@link #NOT_A_NUMBER} unless the value
     * consists of 1 to 18 digits.
     */
    public static long length(String text) {
        return text.length() > 18 ? NOT_A_NUMBER : digits(text, Long.MAX_VALUE);
    }

    /** Returns whether a comma-separated header contains the given element, ignoring case. */
    public static boolean has(Fields fields, String name, String element) {
        return fields.contains(name) && isAmong(element, list(fields, name));
    }

    /**
     * Parses a non-negative decimal number and caps it at {@code max}. Returns {@link
     * #NOT_A_NUMBER} if the string is empty or contains anything but digits.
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

    /**
     * Splits every header with the given name at its commas, and returns the non-empty elements in
     * order.
     */
    public static List<String> list(Fields fields, String name) {
        List<String> elements = new ArrayList<>(4);
        for (int i = fields.find(name, 0); i < fields.count(); i = fields.find(name, i + 1)) {
            split(fields.value(i), elements);
        }
        return elements;
    }

    /**
     * Returns a request's cookies as {@code name=value} strings, without decoding them. The caller
     * may modify the returned list.
     */
    public static List<String> cookies(Fields request) {
        List<String> cookies = new ArrayList<>();
        for (String line : request.all("Cookie")) {
            int end;
            for (int start = 0; start <= line.length(); start = end + 1) {
                end = indexOf(line, ';', start, line.length());
                cookies.add(trim(line.substring(start, end)));
            }
        }
        return cookies;
    }

    /**
     * Splits a comma-separated list and adds its trimmed, non-empty elements to {@code elements}.
     * Commas inside quoted strings are not separators. An unclosed quote is treated as an ordinary
     * character so that it cannot hide the rest of the list.
     */
    private static void split(String value, List<String> elements) {
        int start = 0;
        int at = 0;
        boolean mayQuote = true;
        while (at < value.length()) {
            char c = value.charAt(at);
            if (c == '"' && mayQuote) {
                int end = afterQuoted(value, at);
                // Stop looking for quoted strings after an unclosed quote. All remaining quotes
                // must be escaped, and scanning again from each of them would take quadratic time.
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

    /**
     * Returns the index just past the quoted string that starts at {@code quote}, or {@code quote +
     * 1} if the string is never closed.
     */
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

    /**
     * Removes the quotes and escapes from a quoted string. Returns null if the input is not exactly
     * one quoted string.
     */
    public static @Nullable String unquote(String text) {
        boolean isQuoted =
                text.length() > 1 && text.charAt(0) == '"' && afterQuoted(text, 0) == text.length();
        return isQuoted ? unescaped(text.substring(1, text.length() - 1)) : null;
    }

    /** Resolves the backslash escapes in the contents of a quoted string. */
    static String unescaped(String content) {
        return content.indexOf('\\') < 0 ? content : ESCAPE.matcher(content).replaceAll("$1");
    }
}
