package io.neurocache.raft.wire;

import io.neurocache.raft.ByteString;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a request failed.
 *
 * @param leader the leader's Raft address if the code is {@link ErrorCode#NOT_LEADER}, else empty
 */
public record ErrorReply(ErrorCode code, String message, String leader) {
    static final Set<String> FIELDS = Set.of("code", "message", "leader", "actual", "encoding");

    public ErrorReply(ErrorCode code, String message) {
        this(code, message, "");
    }

    /** Returns an error after which the client should retry later. */
    public static ErrorReply overloaded(String message) {
        return new ErrorReply(ErrorCode.OVERLOADED, message);
    }

    /**
     * Writes the reply as a JSON object, without the length prefix.
     *
     * @param id the request's id, or {@link WireException#NO_ID} if it could not be read
     */
    public void write(long id, ByteSink sink) {
        begin(id, code, sink);
        if (!leader.isEmpty()) {
            sink.field("leader").string(leader);
        }
        end(message, sink);
    }

    /** Writes the start of an error reply; more fields of the error may follow. */
    public static void begin(long id, ErrorCode code, ByteSink sink) {
        sink.ascii("{\"id\":").ascii(id == WireException.NO_ID ? "null" : Long.toString(id));
        sink.ascii(",\"ok\":false,\"error\":{\"code\":\"").ascii(code.text()).write('"');
    }

    public static void end(String message, ByteSink sink) {
        sink.field("message").string(message).ascii("}}");
    }

    /**
     * Reads a reply; returns null if it is not an error.
     *
     * @throws WireException if it is malformed
     */
    public static @Nullable ErrorReply read(byte[] bytes, int offset, int length)
            throws WireException {
        ByteString frame = ByteString.wrap(bytes, offset, length);
        Fields error = Fields.of(frame, Set.of("error"), ErrorCode.INVALID_REQUEST).error();
        return error == null ? null : of(error);
    }

    /**
     * Reads the {@linkplain Fields#error error} of a reply.
     *
     * @throws WireException if a field is missing or the code is unknown
     */
    public static ErrorReply of(Fields error) throws WireException {
        ErrorCode code = ErrorCode.of(error.string("code"));
        if (code == null) {
            throw error.invalid("unknown error code");
        }
        String leader = code == ErrorCode.NOT_LEADER ? error.string("leader") : "";
        return new ErrorReply(code, error.string("message"), leader);
    }
}
