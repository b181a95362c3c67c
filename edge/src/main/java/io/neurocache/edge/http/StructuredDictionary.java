package io.neurocache.edge.http;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses a Dictionary of Structured Fields (RFC 9651 §4.2.2). Confined to one call. Never throws on
 * input: if any part is invalid, it has no members.
 *
 * <p>Values of types that no supported field uses (decimals, dates, display strings, inner lists)
 * are validated and returned as {@link Other}. Parameters are validated and dropped.
 */
public final class StructuredDictionary {

    public sealed interface Item {}

    /** An integer of at most 15 digits. */
    public record IntegerItem(long value) implements Item {}

    /** A boolean; a key alone means true. */
    public record BooleanItem(boolean value) implements Item {}

    /** A string without its quotes. */
    public record StringItem(String value) implements Item {}

    public record TokenItem(String value) implements Item {}

    /** A byte sequence in Base64 as received, without its colons. */
    record ByteSequenceItem(String base64) implements Item {}

    /** A valid value of another type. */
    record Other() implements Item {}

    /** The value of a key alone. */
    static final Item TRUE = new BooleanItem(true);

    private static final Item OTHER = new Other();
    private static final int MAX_INTEGER_DIGITS = 15;

    // Their repetitions are possessive, so they take linear time and no stack.
    private static final Pattern STRING =
            Pattern.compile("\"((?:[ -~&&[^\"\\\\]]|\\\\[\"\\\\])*+)\"");
    private static final Pattern TOKEN = Pattern.compile("([A-Za-z*][-!#$%&'*+.^`|~:/\\w]*+)");
    private static final Pattern BYTES = Pattern.compile(":([A-Za-z0-9+/=]*+):");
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
     * Returns the members of a field in order, with the last value of each key; none if it is
     * absent or not valid.
     */
    public static Map<String, Item> of(Fields fields, String name) {
        String text = fields.combined(name);
        Map<String, Item> members =
                text == null ? null : new StructuredDictionary(text).dictionary();
        return members == null ? Map.of() : members;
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
            // A comma stands between two members, and nowhere else.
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

    /** Returns the next char, or NUL at the end; NUL itself is never valid. */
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

    /** Reads an item. The caller rejects what follows unless it is a separator. */
    private @Nullable Item bareItem() {
        return switch (peek()) {
            case '"' -> read(STRING, content -> new StringItem(Tokens.unescaped(content)));
            case '?' -> read(BOOLEAN, digit -> new BooleanItem(digit.equals("1")));
            case ':' -> read(BYTES, ByteSequenceItem::new);
            case '@' -> read(DATE, _ -> OTHER);
            case '%' -> read(DISPLAY_STRING, _ -> OTHER);
            default ->
                    peek() == '-' || Tokens.isDigit(peek())
                            ? number()
                            : read(TOKEN, TokenItem::new);
        };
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
