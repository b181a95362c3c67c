package io.neurocache.predict.accesslog;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One JSON object per line. Of an array, the first value counts. */
final class JsonFormat implements LogFormat {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int MAX_DEPTH = 3;

    private final Map<String, String> found = new HashMap<>();

    @Override
    public @Nullable LogEntry parse(String line) {
        if (!line.startsWith("{")) {
            return null;
        }
        found.clear();
        try (JsonParser parser = JSON.createParser(line)) {
            parser.nextToken();
            readObject(parser, "", 1);
        } catch (IOException e) {
            return null;
        }
        // A server's other messages, which Caddy writes to the same log, have no status.
        return LogField.STATUS.in(found).isEmpty()
                ? new LogEntry(LogEntry.Kind.OTHER_METHOD, -1, "", "", -1, -1, false, "")
                : LogEntry.of(found);
    }

    private void readObject(JsonParser parser, String prefix, int depth) throws IOException {
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = prefix + parser.currentName();
            JsonToken value = parser.nextToken();
            if (value == null) {
                throw new IOException("the line ends early");
            }
            if (value == JsonToken.START_OBJECT && depth < MAX_DEPTH) {
                readObject(parser, name + '.', depth + 1);
            } else if (value == JsonToken.START_ARRAY) {
                if (parser.nextToken().isScalarValue()) {
                    set(name, parser);
                }
                while (parser.currentToken() != JsonToken.END_ARRAY) {
                    parser.skipChildren();
                    parser.nextToken();
                }
            } else if (value.isScalarValue()) {
                set(name, parser);
            } else {
                parser.skipChildren();
            }
        }
    }

    private void set(String name, JsonParser parser) throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_NULL) {
            found.put(name, parser.getText());
        }
    }
}
