package io.neurocache.predict.accesslog;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses access logs that have one JSON object per line. If a field holds an array, only the first
 * element is used.
 */
final class JsonFormat implements LogFormat {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int MAX_DEPTH = 3;

    /**
     * The maximum length of a nested object's name. Objects with longer names are skipped, because
     * the name would be copied for every value inside them. None of the fields that we need are in
     * such objects.
     */
    private static final int MAX_NAME_CHARS = 64;

    private final Map<String, String> found = new HashMap<>();

    @Override
    public @Nullable LogEntry parse(String line) {
        if (!line.startsWith("{")) {
            return null;
        }
        found.clear();
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), line)) {
            parser.nextToken();
            read(parser, "", 0);
        } catch (JacksonException e) {
            return null;
        }
        // A line without a status is not a request. Caddy, for example, writes its other messages
        // to the same log.
        return LogField.STATUS.in(found).isEmpty()
                ? new LogEntry(LogEntry.Kind.OTHER_METHOD, 0, -1, "", "", -1, -1, false, "")
                : LogEntry.of(found);
    }

    /**
     * Reads the current JSON value into {@code found}, flattening nested objects into dotted names
     * such as {@code request.uri}.
     */
    private void read(JsonParser parser, String name, int depth) {
        JsonToken start = parser.currentToken();
        if (start.isScalarValue() && start != JsonToken.VALUE_NULL) {
            found.putIfAbsent(name, parser.getString());
        } else if (start.isStructStart() && depth <= MAX_DEPTH && name.length() <= MAX_NAME_CHARS) {
            String prefix = depth == 0 ? "" : name + '.';
            while (!parser.nextValue().isStructEnd()) {
                read(
                        parser,
                        start == JsonToken.START_ARRAY ? name : prefix + parser.currentName(),
                        depth + 1);
            }
        } else {
            parser.skipChildren();
        }
    }
}
