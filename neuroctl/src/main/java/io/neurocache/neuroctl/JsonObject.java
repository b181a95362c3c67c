package io.neurocache.neuroctl;

import io.neurocache.raft.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** An object that is built field by field and written as JSON or YAML. Confined to one thread. */
final class JsonObject {
    private final List<Field> fields = new ArrayList<>();

    private sealed interface Value {}

    /** A number, a boolean, null or a quoted string, which JSON and YAML write the same way. */
    private record Scalar(String text) implements Value {}

    private record Texts(List<String> quoted) implements Value {}

    private record Objects(List<JsonObject> objects) implements Value {}

    private record Field(String name, Value value) {}

    JsonObject put(String name, String value) {
        return add(name, new Scalar(quote(value)));
    }

    JsonObject put(String name, long value) {
        return add(name, new Scalar(Long.toString(value)));
    }

    JsonObject put(String name, boolean value) {
        return add(name, new Scalar(Boolean.toString(value)));
    }

    /** Adds a number, rounded to four decimal places; null for NaN. */
    JsonObject put(String name, double value) {
        double rounded = Math.rint(value * 1e4) / 1e4;
        return add(name, new Scalar(Double.isNaN(value) ? "null" : Double.toString(rounded)));
    }

    JsonObject put(String name, List<JsonObject> values) {
        return add(name, new Objects(List.copyOf(values)));
    }

    JsonObject putTexts(String name, List<String> values) {
        return add(name, new Texts(values.stream().map(JsonObject::quote).toList()));
    }

    JsonObject putNumbers(String name, int[] values) {
        return add(name, new Texts(Arrays.stream(values).mapToObj(Integer::toString).toList()));
    }

    /**
     * Adds a string or, if the bytes are not UTF-8, base64 and an "encoding" field, as on the wire.
     */
    JsonObject put(String name, ByteString value) {
        String decoded = new String(value.array(), StandardCharsets.UTF_8);
        if (ByteString.utf8(decoded).equals(value)) {
            return put(name, decoded);
        }
        return put(name, Base64.getEncoder().encodeToString(value.array()))
                .put("encoding", "base64");
    }

    private JsonObject add(String name, Value value) {
        fields.add(new Field(name, value));
        return this;
    }

    /** Quotes and escapes a string so that JSON and YAML both accept it. */
    private static String quote(String value) {
        StringBuilder to = new StringBuilder(value.length() + 2).append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                to.append('\\').append(c);
            } else if (Character.isISOControl(c)) {
                to.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
            } else {
                to.append(c);
            }
        }
        return to.append('"').toString();
    }

    /** Returns JSON without a line break. */
    @Override
    public String toString() {
        return "{" + String.join(",", fields.stream().map(JsonObject::json).toList()) + "}";
    }

    private static String json(Field field) {
        String value =
                switch (field.value()) {
                    case Scalar(String text) -> text;
                    case Texts(List<String> quoted) -> "[" + String.join(",", quoted) + "]";
                    case Objects(List<JsonObject> objects) ->
                            "["
                                    + String.join(
                                            ",",
                                            objects.stream().map(JsonObject::toString).toList())
                                    + "]";
                };
        return quote(field.name()) + ":" + value;
    }

    /** Returns YAML in block style, including the last line break. */
    String yaml() {
        StringBuilder to = new StringBuilder();
        yaml(to, "", "");
        return to.toString();
    }

    /** Returns the object as an item of a YAML list. */
    String yamlItem() {
        StringBuilder to = new StringBuilder();
        yaml(to, "- ", "  ");
        return to.toString();
    }

    private void yaml(StringBuilder to, String first, String indent) {
        String before = first;
        for (Field field : fields) {
            to.append(before).append(field.name()).append(':');
            before = indent;
            switch (field.value()) {
                case Scalar(String text) -> to.append(' ').append(text).append('\n');
                case Texts(List<String> quoted) -> {
                    to.append(quoted.isEmpty() ? " []\n" : "\n");
                    quoted.forEach(
                            text -> to.append(indent).append("- ").append(text).append('\n'));
                }
                case Objects(List<JsonObject> objects) -> {
                    to.append(objects.isEmpty() ? " []\n" : "\n");
                    objects.forEach(one -> one.yaml(to, indent + "- ", indent + "  "));
                }
            }
        }
    }
}
