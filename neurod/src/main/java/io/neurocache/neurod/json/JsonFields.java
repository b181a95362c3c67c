package io.neurocache.neurod.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.neurocache.edge.http.UrlText;
import java.util.Collection;
import java.util.Locale;

/** Builds the fields of a JSON object, in the order of the calls. Confined to one thread. */
public final class JsonFields {
    /** Longer keys are cut and end in an ellipsis. */
    public static final int MAX_KEY_CHARS = 256;

    /** Larger integers are not exact as a double. */
    private static final double MAX_WHOLE = 1L << 53;

    private final StringBuilder text = new StringBuilder();

    /** Adds a string. */
    public JsonFields text(String name, String value) {
        name(name);
        quote(value);
        return this;
    }

    /** Adds a cache key without secrets, shortened if it is long. */
    public JsonFields key(String name, String value) {
        return text(name, cut(value));
    }

    /** Returns a cache key as {@link #key} writes it. */
    public static String cut(String key) {
        String shown = UrlText.of(key);
        return shown.length() <= MAX_KEY_CHARS
                ? shown
                : shown.substring(0, MAX_KEY_CHARS - 1) + "…";
    }

    /** Adds an integer. */
    public JsonFields number(String name, long value) {
        return json(name, Long.toString(value));
    }

    /** Adds a number without rounding it; null for NaN and infinity. */
    public JsonFields number(String name, double value) {
        if (!Double.isFinite(value)) {
            return json(name, "null");
        }
        boolean isWhole = value == Math.rint(value) && Math.abs(value) < MAX_WHOLE;
        return json(name, isWhole ? Long.toString((long) value) : Double.toString(value));
    }

    /** Adds a number with up to four decimals; null for NaN and infinity. */
    public JsonFields rounded(String name, double value) {
        if (!Double.isFinite(value)) {
            return json(name, "null");
        }
        String digits = String.format(Locale.ROOT, "%.4f", value).replaceAll("\\.?0+$", "");
        return json(name, digits);
    }

    /** Adds a boolean. */
    public JsonFields truth(String name, boolean value) {
        return json(name, Boolean.toString(value));
    }

    /** Adds a value that is already JSON. */
    public JsonFields json(String name, String value) {
        name(name);
        text.append(value);
        return this;
    }

    /** Adds an object. */
    public JsonFields object(String name, JsonFields value) {
        return json(name, value.object());
    }

    /** Adds an array of strings. */
    public JsonFields texts(String name, Collection<String> values) {
        name(name);
        String separator = "[";
        for (String value : values) {
            text.append(separator);
            quote(value);
            separator = ",";
        }
        text.append(values.isEmpty() ? "[]" : "]");
        return this;
    }

    /** Adds an array of integers, a part of the given ones. */
    public JsonFields numbers(String name, int[] values, int from, int to) {
        name(name);
        text.append('[');
        for (int i = from; i < to; i++) {
            text.append(i == from ? "" : ",").append(values[i]);
        }
        text.append(']');
        return this;
    }

    /** Adds an array of integers. */
    public JsonFields numbers(String name, int[] values) {
        return numbers(name, values, 0, values.length);
    }

    /** Adds an array of objects. */
    public JsonFields objects(String name, Collection<JsonFields> values) {
        name(name);
        String separator = "[";
        for (JsonFields value : values) {
            text.append(separator).append('{').append(value.text).append('}');
            separator = ",";
        }
        text.append(values.isEmpty() ? "[]" : "]");
        return this;
    }

    private void name(String name) {
        text.append(text.isEmpty() ? "" : ",").append('"').append(name).append("\":");
    }

    private void quote(String value) {
        text.append('"').append(JsonStringEncoder.getInstance().quoteAsString(value)).append('"');
    }

    /** Returns the fields in braces. */
    public String object() {
        return "{" + text + "}";
    }

    /** Returns the object as UTF-8. */
    public byte[] bytes() {
        return object().getBytes(UTF_8);
    }

    /** Returns the fields without braces. */
    @Override
    public String toString() {
        return text.toString();
    }
}
