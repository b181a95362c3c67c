package io.neurocache.neurod.common.json;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses small JSON objects. Numbers become {@link Long} or {@link Double}; null fields are
 * omitted. This class is stateless and thread-safe.
 */
public final class JsonReader {
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder().maxNestingDepth(16).build())
                    .build();

    private JsonReader() {}

    /**
     * Parses an object.
     *
     * @throws IOException if the text is not a single JSON object
     */
    public static Map<String, Object> object(String text) throws IOException {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            Map<String, Object> read = members(parser);
            if (parser.nextToken() != null) {
                throw new IOException("unexpected content after the JSON object");
            }
            return read;
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Map<String, Object> members(JsonParser parser) throws IOException {
        Map<String, Object> members = new LinkedHashMap<>();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            parser.nextToken();
            Object value = value(parser);
            if (value != null) {
                members.put(name, value);
            }
        }
        return members;
    }

    private static @Nullable Object value(JsonParser parser) throws IOException {
        return switch (parser.currentToken()) {
            case START_OBJECT -> members(parser);
            case START_ARRAY -> {
                List<Object> values = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    Object each = value(parser);
                    if (each != null) {
                        values.add(each);
                    }
                }
                yield values;
            }
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> null;
            default -> parser.getString();
        };
    }

    /** Returns an integer field, or the default if it is missing. */
    public static long number(Map<String, Object> object, String name, long defaultValue) {
        return object.get(name) instanceof Long number ? number : defaultValue;
    }

    /** Returns a string field, or "" if it is missing. */
    public static String text(Map<String, Object> object, String name) {
        return object.get(name) instanceof String text ? text : "";
    }

    /** Returns an object field, or an empty object if it is missing. */
    public static Map<String, Object> child(Map<String, Object> object, String name) {
        Map<String, Object> child = new LinkedHashMap<>();
        if (object.get(name) instanceof Map<?, ?> map) {
            map.forEach((key, member) -> child.put(String.valueOf(key), member));
        }
        return child;
    }

    /** Returns the objects of an array. */
    public static List<Map<String, Object>> objects(Map<String, Object> object, String name) {
        List<Map<String, Object>> found = new ArrayList<>();
        if (object.get(name) instanceof List<?> values) {
            for (Object value : values) {
                if (value instanceof Map<?, ?> map) {
                    Map<String, Object> each = new LinkedHashMap<>();
                    map.forEach((key, member) -> each.put(String.valueOf(key), member));
                    found.add(each);
                }
            }
        }
        return found;
    }
}
