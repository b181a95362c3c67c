package io.neurocache.raft.wire;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The known scalar fields of a frame. They are collected before they are interpreted, because the
 * operation, which determines their types, may come last. Each accessor checks the type, and throws
 * an error that names the field.
 *
 * <p>Unknown fields are ignored. Of lists and objects only the presence is noted, except for the
 * {@code error} of a reply.
 */
public final class Fields {
    /** Values that are neither a string, a 64-bit integer nor a boolean. */
    private enum Special {
        NULL,
        UNSUPPORTED
    }

    /** More than twice as many as any frame of a server has. */
    private static final int MAX_FIELDS = 64;

    private final Predicate<String> known;
    private final ErrorCode code;
    private final Map<String, Object> values = new HashMap<>();
    private @Nullable String duplicate;

    /** Creates an empty set of at most {@link #MAX_FIELDS} fields, whose errors have this code. */
    Fields(Predicate<String> known, ErrorCode code) {
        this.known = known;
        this.code = code;
    }

    /**
     * Reads a frame that has not been checked.
     *
     * @param code the code of all errors, also of those that the accessors throw
     * @throws WireException if it is not one JSON object, or has a known field twice
     */
    public static Fields of(ByteString frame, Set<String> known, ErrorCode code)
            throws WireException {
        Fields fields = new Fields(known::contains, code);
        try (JsonParser parser = Json.parser(frame)) {
            fields.read(parser);
            if (parser.nextToken() != null) {
                throw new IOException("data after the object");
            }
        } catch (IOException e) {
            throw fields.invalid("the frame must be a single JSON object in UTF-8");
        }
        fields.checkNoDuplicate();
        return fields;
    }

    private Fields read(JsonParser parser) throws IOException {
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            add(name, parser, parser.nextToken());
        }
        return this;
    }

    /** Stores the value at the parser's position if the field is known, and skips the value. */
    void add(String name, JsonParser parser, @Nullable JsonToken token) throws IOException {
        if (known.test(name)
                && values.putIfAbsent(name, value(name, parser, token)) != null
                && duplicate == null) {
            duplicate = name;
        }
        if (values.size() > MAX_FIELDS) {
            throw invalid("a frame may have at most " + MAX_FIELDS + " fields");
        }
        parser.skipChildren();
    }

    private Object value(String name, JsonParser parser, @Nullable JsonToken token)
            throws IOException {
        return switch (token) {
            case VALUE_STRING -> parser.getText();
            case VALUE_NUMBER_INT ->
                    parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                            ? Special.UNSUPPORTED
                            : (Object) parser.getLongValue();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> Special.NULL;
            case START_OBJECT ->
                    name.equals("error")
                            ? new Fields(ErrorReply.FIELDS::contains, code).read(parser)
                            : Special.UNSUPPORTED;
            case null -> throw new IOException("missing value");
            default -> Special.UNSUPPORTED;
        };
    }

    void checkNoDuplicate() throws WireException {
        if (duplicate != null) {
            throw invalid("duplicate field \"" + duplicate + "\"");
        }
    }

    /** Returns whether the field is present, with any type. */
    public boolean has(String name) {
        return values.containsKey(name);
    }

    public boolean isNull(String name) {
        return values.get(name) == Special.NULL;
    }

    public boolean is(String name, Object value) {
        return value.equals(values.get(name));
    }

    /** Returns the frame's id, or {@link WireException#NO_ID} if it has no valid one. */
    public long id() {
        return values.get("id") instanceof Long id && id >= 0 ? id : WireException.NO_ID;
    }

    /** Returns the fields of a reply's error, or null if the request succeeded. */
    public @Nullable Fields error() {
        return values.get("error") instanceof Fields error ? error : null;
    }

    public String string(String name) throws WireException {
        if (values.get(name) instanceof String text) {
            return text;
        }
        throw invalid(name, "must be a string");
    }

    /** Returns the bytes of a value that {@link ByteSink#value} has written. */
    public ByteString bytes(String name, String encodingName) throws WireException {
        String encoding = has(encodingName) ? string(encodingName) : null;
        try {
            return Json.decode(string(name), encoding);
        } catch (IllegalArgumentException e) {
            throw invalid(name, String.valueOf(e.getMessage()));
        }
    }

    /** Returns an integer that is not negative. */
    public long number(String name) throws WireException {
        if (values.get(name) instanceof Long number && number >= 0) {
            return number;
        }
        throw invalid(name, "must be an integer from 0 to 2^63-1");
    }

    int positive(String name) throws WireException {
        if (values.get(name) instanceof Long number && number >= 1 && number <= Integer.MAX_VALUE) {
            return number.intValue();
        }
        throw invalid(name, "must be an integer from 1 to 2^31-1");
    }

    boolean bool(String name) throws WireException {
        if (values.get(name) instanceof Boolean value) {
            return value;
        }
        throw invalid(name, "must be true or false");
    }

    public WireException invalid(String name, String problem) {
        return invalid('"' + name + "\" " + problem);
    }

    public WireException invalid(String message) {
        return WireException.rejected(code, message, id());
    }
}
