package io.neurocache.neuroctl.command;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Formats records, maps and JSON trees as JSON or YAML, and parses JSON that has no corresponding
 * record type. Record components are written with snake_case names, and null values are omitted.
 */
public final class Json {
    private static final ObjectMapper MAPPER =
            JsonMapper.builder()
                    .configureForJackson2()
                    // That parser takes longer to load than the JDK's takes for a whole response.
                    .disable(StreamReadFeature.USE_FAST_DOUBLE_PARSER)
                    .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .changeDefaultPropertyInclusion(_ -> JsonInclude.Value.ALL_NON_NULL)
                    .addModule(
                            new SimpleModule()
                                    .addSerializer(double.class, new Rounding())
                                    .addSerializer(Double.class, new Rounding()))
                    .build();

    /**
     * Matches the control characters that JSON allows unescaped but that are unsafe in YAML and on
     * terminals.
     */
    private static final Pattern CONTROL = Pattern.compile("[\\x7f-\\x9f]");

    private Json() {}

    /** Rounds numbers to four decimal places, and writes NaN and infinite values as null. */
    private static final class Rounding extends ValueSerializer<Double> {
        @Override
        public void serialize(Double value, JsonGenerator out, SerializationContext context) {
            if (Double.isFinite(value)) {
                out.writeNumber(Math.rint(value * 1e4) / 1e4);
            } else {
                out.writeNull();
            }
        }
    }

    /**
     * Parses JSON text into a tree.
     *
     * @throws IOException if the text is not valid JSON
     */
    public static JsonNode parse(String text) throws IOException {
        try {
            return MAPPER.readTree(text);
        } catch (JacksonException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Returns the number at a JSON Pointer (RFC 6901) such as {@code /cache/requests}, or NaN if it
     * is missing.
     */
    public static double number(JsonNode json, String path) {
        return json.at(path).asDouble(Double.NaN);
    }

    /** Formats a value as a single line of JSON, without a trailing newline. */
    public static String line(Object value) {
        return escape(CONTROL, MAPPER.writeValueAsString(value));
    }

    /** Formats a command's failure as a single line of JSON, without a trailing newline. */
    public static String error(String message, String hint, ExitCode exitCode) {
        JsonNode error =
                MAPPER.createObjectNode()
                        .put("error", message)
                        .put("hint", hint)
                        .put("exit_code", exitCode.number);
        return escape(CONTROL, error.toString());
    }

    /** Replaces each character that matches the pattern with a JSON Unicode escape. */
    static String escape(Pattern characters, String text) {
        return characters
                .matcher(text)
                .replaceAll(match -> "\\\\u%04x".formatted((int) match.group().charAt(0)));
    }

    /** Formats an object or list as block-style YAML, with a trailing newline. */
    public static String yaml(Object value) {
        StringBuilder to = new StringBuilder();
        yaml(MAPPER.valueToTree(value), "", "", to);
        return to.toString();
    }

    /**
     * Appends a value, prefixing its first line with {@code first} and the remaining lines with
     * {@code indent}.
     */
    private static void yaml(JsonNode value, String first, String indent, StringBuilder to) {
        if (value.isEmpty()) { // Scalars, {} and [] are written exactly as in JSON.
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
