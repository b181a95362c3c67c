package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.Fields;
import io.neurocache.raft.wire.JsonRecords;
import io.neurocache.raft.wire.WireException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A reply together with the ID of its request, as sent on the wire. The type of the reply is
 * inferred from its JSON fields, so a reply can be parsed without knowing the request.
 *
 * @param id the request ID, or {@link WireException#NO_ID} if the server could not parse it
 */
public record ReplyFrame(long id, Reply reply) {

    /**
     * The reply types that are deserialized as records, each with the JSON field that identifies
     * it. The first matching field in this list determines the type.
     */
    private static final List<Map.Entry<String, Class<? extends Reply>>> RECORDS =
            List.of(
                    Map.entry("found", Reply.Purged.class),
                    Map.entry("items", Reply.Scanned.class),
                    Map.entry("writes", Reply.Counted.class),
                    Map.entry("member", Reply.Joined.class),
                    Map.entry("members", Reply.Members.class),
                    Map.entry("status", Reply.Status.class),
                    Map.entry("survivors", Reply.RecoveryPlan.class),
                    Map.entry("data", Reply.Piece.class));

    private static final Set<String> KNOWN =
            Stream.concat(
                            Stream.of("id", "ok", "error", "index", "value", "encoding", "lease"),
                            RECORDS.stream().map(Map.Entry::getKey))
                    .collect(Collectors.toUnmodifiableSet());

    /**
     * Parses a reply frame. The result does not refer to the array, so the caller may reuse the
     * array.
     *
     * @throws WireException if the frame is not a valid reply
     */
    public static ReplyFrame read(byte[] bytes, int offset, int length) throws WireException {
        ByteString frame = ByteString.wrap(bytes, offset, length);
        Fields fields = Fields.of(frame, KNOWN, ErrorCode.INTERNAL);
        long id = fields.isNull("id") ? WireException.NO_ID : fields.number("id");
        Fields error = fields.error();
        return new ReplyFrame(id, error == null ? result(fields, frame) : failure(error));
    }

    private static Reply result(Fields fields, ByteString frame) throws WireException {
        if (!fields.is("ok", true)) {
            throw fields.invalid("a reply must contain \"ok\":true or an \"error\"");
        } else if (fields.has("value")) {
            return new Reply.Found(fields.bytes("value", "encoding"), fields.number("index"));
        } else if (fields.has("lease")) {
            return new Reply.Leased(fields.number("lease"));
        }
        for (var each : RECORDS) {
            if (fields.has(each.getKey())) {
                try {
                    return JsonRecords.read(frame, each.getValue());
                } catch (IOException | IllegalArgumentException e) {
                    throw fields.invalid("invalid reply: " + e.getMessage());
                }
            }
        }
        return fields.has("index") ? new Reply.Written(fields.number("index")) : new Reply.Done();
    }

    private static Reply failure(Fields fields) throws WireException {
        ErrorReply error = ErrorReply.of(fields);
        if (error.code() != ErrorCode.CAS_FAILED || !fields.has("actual")) {
            return Reply.of(error);
        }
        Content actual =
                fields.isNull("actual")
                        ? new Content.Absent()
                        : new Content.Value(fields.bytes("actual", "encoding"));
        return new Reply.CasFailed(actual, error.message());
    }

    /** Writes the reply as a JSON object, without the length prefix. */
    public void write(ByteSink sink) {
        switch (reply) {
            case Reply.Done() -> ok(sink).write('}');
            case Reply.Written(long index) -> ok(sink).field("index", index).write('}');
            case Reply.Leased(long index) -> ok(sink).field("lease", index).write('}');
            case Reply.Found(ByteString value, long index) ->
                    ok(sink).value("value", "encoding", value).field("index", index).write('}');
            case Reply.Scanned scanned -> scanned(ok(sink), scanned);
            case Reply.Purged _,
                    Reply.Piece _,
                    Reply.Counted _,
                    Reply.Status _,
                    Reply.Members _,
                    Reply.Joined _,
                    Reply.RecoveryPlan _ ->
                    JsonRecords.endWith(reply, ok(sink));
            case Reply.Failed(ErrorCode code, String message) ->
                    new ErrorReply(code, message).write(id, sink);
            case Reply.NotLeader(String leader, String message) ->
                    new ErrorReply(ErrorCode.NOT_LEADER, message, leader).write(id, sink);
            case Reply.CasFailed(Content actual, String message) -> {
                ErrorReply.begin(id, ErrorCode.CAS_FAILED, sink);
                actual.write("actual", "encoding", sink);
                ErrorReply.end(message, sink);
            }
        }
    }

    private ByteSink ok(ByteSink sink) {
        return sink.ascii("{\"id\":").number(id).ascii(",\"ok\":true");
    }

    private static void scanned(ByteSink sink, Reply.Scanned scanned) {
        sink.field("items").write('[');
        String separator = "";
        for (Reply.Item item : scanned.items()) {
            sink.ascii(separator).ascii("{\"key\":").string(item.key());
            if (item.value() instanceof Content.Value(ByteString value)) {
                sink.value("value", "encoding", value);
            }
            sink.write('}');
            separator = ",";
        }
        sink.write(']').field("more", scanned.more()).write('}');
    }
}
