package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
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
 * Reads replies. The type of a reply follows from its fields, so that it can be read without the
 * request.
 */
public final class ReplyReader {
    /** The replies that are read as records, by the first field in this list that they have. */
    private static final List<Map.Entry<String, Class<? extends Reply>>> RECORDS =
            List.of(
                    Map.entry("found", Reply.Purged.class),
                    Map.entry("items", Reply.Scanned.class),
                    Map.entry("member", Reply.Joined.class),
                    Map.entry("members", Reply.Members.class),
                    Map.entry("status", Reply.Status.class),
                    Map.entry("data", Reply.Piece.class));

    private static final Set<String> KNOWN =
            Stream.concat(
                            Stream.of("id", "ok", "error", "index", "value", "encoding", "lease"),
                            RECORDS.stream().map(Map.Entry::getKey))
                    .collect(Collectors.toUnmodifiableSet());

    private ReplyReader() {}

    /**
     * Reads a reply. The result shares no bytes with the array.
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
            throw fields.invalid("a reply needs \"ok\":true or an \"error\"");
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
}
