package io.neurocache.edge.http;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a header whose value is a Structured Fields dictionary (RFC 9651 §4.2.2). If any part of
 * the value is invalid, the result is an empty dictionary. Each call uses its own parser instance,
 * so parsing is thread-safe.
 *
 * <p>The node has no use for decimals, dates, display strings or inner lists, so these values are
 * validated and then returned as {@link Other}. Parameters are validated and discarded.
 */
public final class StructuredDictionary {

    /** The value of a dictionary member. */
    public sealed interface Item {}

    /** An integer of at most 15 digits. */
    public record IntegerItem(long value) implements Item {}

    /** A Boolean value. A key that appears without a value is true. */
    public record BooleanItem(boolean value) implements Item {}

    /** A string value, with its quotes and escapes removed. */
    public record StringItem(String value) implements Item {}

    /** An unquoted token, such as {@code gzip}. */
    public record TokenItem(String value) implements Item {}

    /** A byte sequence, still encoded in Base64 but without the enclosing colons. */
    record ByteSequenceItem(String base64) implements Item {}

    /** A placeholder for a valid value whose type the node does not use. */
    record Other() implements Item {}

    /** The implicit value of a key that is not followed by an equals sign. */
    static final Item TRUE = new BooleanItem(true);

    private static final Item OTHER = new Other();
    private static final int MAX_INTEGER_DIGITS = 15;

    // These patterns use possessive quantifiers so that they run in linear time and cannot overflow
    // the stack.
    private static final Pattern TOKEN = Pattern.compile("([A-Za-z*][-!#$%&'*+.^`|~:/\\w]*+)");
    private static final Pattern BOOLEAN = Pattern.compile("\\?([01])");
    private static final Pattern DECIMAL = Pattern.compile("(-?\\d{1,12}+\\.\\d{1,3}+)");
    private static final Pattern DATE = Pattern.compile("@(-?\\d{1,15}+)");
    private static final Pattern DISPLAY_STRING =
            Pattern.compile("%\"((?:[ -~&&[^\"%]]|%[0-9a-f]{2})*+)\"");

    private final String text;
    private int at;

    private StructuredDictionary(String text) {
        this.text = text;
    }

    /**
     * Parses the given header and returns its members in order. If a key is repeated, its last
     * value wins. The map is empty if the header is missing or invalid.
     */
    public static Map<String, Item> of(Fields fields, String name) {
        String text = fields.combined(name);
        if (text == null) {
            return Map.of();
        }
        Map<String, Item> known = fields.line(fields.find(name, 0)).dictionary;
        return known != null && fields.count(name) == 1 ? known : parse(text);
    }

    static Map<String, Item> parse(String text) {
        Map<String, Item> members = new StructuredDictionary(text).dictionary();
        return members == null ? Map.of() : Collections.unmodifiableMap(members);
    }

    private @Nullable Map<String, Item> dictionary() {
        Map<String, Item> members = new LinkedHashMap<>();
        skip(false);
        while (at < text.length()) {
            String key = key();
            Item item = key == null ? null : memberValue();
            if (key == null || item == null) {
                return null;
            }
            members.put(key, item);
            skip(true);
            boolean hasComma = take(',');
            skip(true);
            // Members must be separated by commas, and a trailing comma is not allowed.
            if (hasComma != (at < text.length())) {
                return null;
            }
        }
        return members;
    }

    private void skip(boolean tabsToo) {
        while (at < text.length()
                && (text.charAt(at) == ' ' || (tabsToo && text.charAt(at) == '\t'))) {
            at++;
        }
    }

    private boolean take(char c) {
        boolean there = peek() == c;
        if (there) {
            at++;
        }
        return there;
    }

    /**
     * Returns the next character without consuming it. At the end of the input it returns NUL,
     * which is never valid in a dictionary.
     */
    private char peek() {
        return at < text.length() ? text.charAt(at) : 0;
    }

    private @Nullable String key() {
        int start = at;
        char first = peek();
        if (first != '*' && !isLower(first)) {
            return null;
        }
        while (isLower(peek()) || Tokens.isDigit(peek()) || "_-.*".indexOf(peek()) >= 0) {
            at++;
        }
        return text.substring(start, at);
    }

    private @Nullable Item memberValue() {
        Item item = TRUE;
        if (take('=')) {
            item = peek() == '(' ? innerList() : bareItem();
        }
        return item != null && parameters() ? item : null;
    }

    private boolean parameters() {
        while (take(';')) {
            skip(false);
            if (key() == null || (take('=') && bareItem() == null)) {
                return false;
            }
        }
        return true;
    }

    private @Nullable Item innerList() {
        at++;
        while (at < text.length()) {
            skip(false);
            if (take(')')) {
                return OTHER;
            }
            if (bareItem() == null || !parameters() || (peek() != ' ' && peek() != ')')) {
                return null;
            }
        }
        return null;
    }

    /**
     * Reads a single item, or returns null if it is malformed. The caller must check that a
     * separator follows.
     */
    private @Nullable Item bareItem() {
        return switch (peek()) {
            case '"' -> string();
            case '?' -> read(BOOLEAN, digit -> new BooleanItem(digit.equals("1")));
            case ':' -> byteSequence();
            case '@' -> read(DATE, _ -> OTHER);
            case '%' -> read(DISPLAY_STRING, _ -> OTHER);
            default ->
                    peek() == '-' || Tokens.isDigit(peek())
                            ? number()
                            : read(TOKEN, TokenItem::new);
        };
    }

    private @Nullable Item string() {
        int start = ++at;
        while (!take('"')) {
            boolean isValid =
                    take('\\') ? peek() == '"' || peek() == '\\' : peek() >= ' ' && peek() <= '~';
            if (!isValid) {
                return null;
            }
            at++;
        }
        String content = text.substring(start, at - 1);
        return new StringItem(content.indexOf('\\') < 0 ? content : Tokens.unescaped(content));
    }

    private @Nullable Item byteSequence() {
        int start = ++at;
        while (isBase64(peek())) {
            at++;
        }
        return take(':') ? new ByteSequenceItem(text.substring(start, at - 1)) : null;
    }

    private static boolean isBase64(char c) {
        return isLower(c) || (c >= 'A' && c <= 'Z') || Tokens.isDigit(c) || "+/=".indexOf(c) >= 0;
    }

    private @Nullable Item read(Pattern syntax, Function<String, Item> ofContent) {
        Matcher matcher = syntax.matcher(text).region(at, text.length());
        if (!matcher.lookingAt()) {
            return null;
        }
        at = matcher.end();
        return ofContent.apply(matcher.group(1));
    }

    private @Nullable Item number() {
        int start = at;
        int digits = take('-') ? start + 1 : start;
        while (Tokens.isDigit(peek())) {
            at++;
        }
        if (peek() == '.') {
            at = start;
            return read(DECIMAL, _ -> OTHER);
        }
        return at == digits || at - digits > MAX_INTEGER_DIGITS
                ? null
                : new IntegerItem(Long.parseLong(text, start, at, 10));
    }

    private static boolean isLower(char c) {
        return c >= 'a' && c <= 'z';
    }
}
