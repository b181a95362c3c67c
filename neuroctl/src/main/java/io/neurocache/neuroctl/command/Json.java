package io.neurocache.neuroctl.command;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Prints records, maps and trees as JSON or YAML, and parses documents that have no record. Fields
 * have the names of the components in snake case; those that are null are left out.
 */
public final class Json {
    private static final ObjectMapper MAPPER =
            JsonMapper.builder()
                    .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .defaultPropertyInclusion(JsonInclude.Value.ALL_NON_NULL)
                    .addModule(
                            new SimpleModule()
                                    .addSerializer(double.class, new Rounding())
                                    .addSerializer(Double.class, new Rounding()))
                    .build();

    /** The control characters that JSON allows in strings, but YAML and terminals do not. */
    private static final Pattern CONTROL = Pattern.compile("[\\x7f-\\x9f]");

    private Json() {}

    /** Writes four decimal places at most, and null for NaN. */
    private static final class Rounding extends JsonSerializer<Double> {
        @Override
        public void serialize(Double value, JsonGenerator out, SerializerProvider provider)
                throws IOException {
            if (Double.isFinite(value)) {
                out.writeNumber(Math.rint(value * 1e4) / 1e4);
            } else {
                out.writeNull();
            }
        }
    }

    public static JsonNode parse(String text) throws IOException {
        return MAPPER.readTree(text);
    }

    /** Returns the number at a path (RFC 6901), such as /cache/requests; NaN if it is missing. */
    public static double number(JsonNode json, String path) {
        return json.at(path).asDouble(Double.NaN);
    }

    /** Returns JSON without a line break. */
    public static String line(Object value) throws IOException {
        return escape(CONTROL, MAPPER.writeValueAsString(value));
    }

    /** Escapes some characters as JSON does. */
    static String escape(Pattern characters, String text) {
        return characters
                .matcher(text)
                .replaceAll(match -> "\\\\u%04x".formatted((int) match.group().charAt(0)));
    }

    /** Returns an object or a list as YAML in block style, including the last line break. */
    public static String yaml(Object value) throws IOException {
        StringBuilder to = new StringBuilder();
        yaml(MAPPER.valueToTree(value), "", "", to);
        return to.toString();
    }

    /** Appends a value whose first line starts with {@code first}, and others with the indent. */
    private static void yaml(JsonNode value, String first, String indent, StringBuilder to)
            throws IOException {
        if (value.isEmpty()) { // A scalar, {} or []: the same as in JSON.
            to.append(first).append(line(value)).append('\n');
        } else if (value.isArray()) {
            for (JsonNode item : value) {
                yaml(item, indent + "- ", indent + "  ", to);
            }
        } else {
            String start = first;
            for (Map.Entry<String, JsonNode> field : value.properties()) {
                JsonNode child = field.getValue();
                String inner = child.isArray() ? indent : indent + "  ";
                to.append(start).append(field.getKey()).append(child.isEmpty() ? ":" : ":\n");
                yaml(child, child.isEmpty() ? " " : inner, inner, to);
                start = indent;
            }
        }
    }
}
