package io.neurocache.raft.wire;

import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The scalar fields of a JSON frame. All fields are collected before any of them is interpreted,
 * because their types depend on the operation, which may appear last in the frame. Each accessor
 * checks the field's type and throws an exception that identifies the field if the type is wrong.
 *
 * <p>Unknown fields are ignored. For arrays and nested objects, only their presence is recorded,
 * except that a reply's {@code error} object is read as well.
 */
public final class Fields {
    /** Placeholders for values that are not strings, 64-bit integers or booleans. */
    private enum Special {
        NULL,
        UNSUPPORTED
    }

    /**
     * The maximum number of fields stored per frame. A server always sends fewer than half this
     * many.
     */
    private static final int MAX_FIELDS = 64;

    private final Predicate<String> known;
    private final ErrorCode code;
    private final Map<String, Object> values = new HashMap<>();
    private @Nullable String duplicate;

    /**
     * Creates an empty instance that stores the fields accepted by {@code known} and reports errors
     * with the given code.
     */
    Fields(Predicate<String> known, ErrorCode code) {
        this.known = known;
        this.code = code;
    }

    /**
     * Parses an untrusted frame.
     *
     * @param known the names of the fields to keep
     * @param code the error code for exceptions from this method and from the accessors
     * @throws WireException if the frame is not a single JSON object, or if a known field appears
     *     twice
     */
    public static Fields of(ByteString frame, Set<String> known, ErrorCode code)
            throws WireException {
        Fields fields = new Fields(known::contains, code);
        try (JsonParser parser = Json.parser(frame)) {
            fields.read(parser);
            if (parser.nextToken() != null) {
                throw new IOException("unexpected data after the JSON object");
            }
        } catch (IOException | JacksonException e) {
            throw fields.invalid("the frame must be a single JSON object in UTF-8");
        }
        fields.checkNoDuplicate();
        return fields;
    }

    private Fields read(JsonParser parser) throws IOException {
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            add(name, parser, parser.nextToken());
        }
        return this;
    }

    /** Consumes the value at the parser's position, and stores it if the field is known. */
    void add(String name, JsonParser parser, @Nullable JsonToken token) throws IOException {
        if (known.test(name)
                && values.putIfAbsent(name, value(name, parser, token)) != null
                && duplicate == null) {
            duplicate = name;
        }
        if (values.size() > MAX_FIELDS) {
            throw invalid("a frame must not have more than " + MAX_FIELDS + " fields");
        }
        parser.skipChildren();
    }

    private Object value(String name, JsonParser parser, @Nullable JsonToken token)
            throws IOException {
        return switch (token) {
            case VALUE_STRING -> parser.getString();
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

    /** Returns whether the field is present, regardless of its type. */
    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** Returns whether the field is present and is a JSON null. */
    public boolean isNull(String name) {
        return values.get(name) == Special.NULL;
    }

    /**
     * Returns whether the field equals {@code value}, which should be a {@code String}, {@code
     * Long} or {@code Boolean}.
     */
    public boolean is(String name, Object value) {
        return value.equals(values.get(name));
    }

    /**
     * Returns the frame's request ID, or {@link WireException#NO_ID} if the ID is missing or
     * invalid.
     */
    public long id() {
        return values.get("id") instanceof Long id && id >= 0 ? id : WireException.NO_ID;
    }

    /** Returns the fields of a reply's error, or null if the request succeeded. */
    public @Nullable Fields error() {
        return values.get("error") instanceof Fields error ? error : null;
    }

    /**
     * Returns the value of a string field.
     *
     * @throws WireException if the field is missing or is not a string
     */
    public String string(String name) throws WireException {
        if (values.get(name) instanceof String text) {
            return text;
        }
        throw invalid(name, "must be a string");
    }

    /**
     * Decodes a field that was written by {@link ByteSink#value}.
     *
     * @throws WireException if the field is missing or is not valid in the specified encoding
     */
    public ByteString bytes(String name, String encodingName) throws WireException {
        String encoding = has(encodingName) ? string(encodingName) : null;
        try {
            return Json.decode(string(name), encoding);
        } catch (IllegalArgumentException e) {
            throw invalid(name, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns the value of a non-negative integer field.
     *
     * @throws WireException if the field is missing or is not an integer from 0 to {@code
     *     Long.MAX_VALUE}
     */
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

    /**
     * Returns an exception that rejects this frame because of an invalid field.
     *
     * @param problem the text that follows the field's name in the message, such as "must be a
     *     string"
     */
    public WireException invalid(String name, String problem) {
        return invalid('"' + name + "\" " + problem);
    }

    /**
     * Returns an exception that rejects this frame with the given message. The exception carries
     * the frame's request ID.
     */
    public WireException invalid(String message) {
        return WireException.rejected(code, message, id());
    }
}
