package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.JsonRecords;
import io.neurocache.raft.wire.JsonText;

/** Writes replies to clients. */
public final class ReplyWriter {
    private ReplyWriter() {}

    /**
     * Writes a reply as a JSON object, without the length prefix.
     *
     * @param id the id of the request, or {@link io.neurocache.raft.wire.WireException#NO_ID}
     */
    public static void write(long id, Reply reply, ByteSink sink) {
        switch (reply) {
            case Reply.Done() -> ok(sink, id).write('}');
            case Reply.Written(long index) -> index(ok(sink, id), index);
            case Reply.Leased(long index) ->
                    ok(sink, id).ascii(",\"lease\":").number(index).write('}');
            case Reply.Found(ByteString value, long index) -> {
                JsonText.value(ok(sink, id), "value", "encoding", value);
                index(sink, index);
            }
            case Reply.Scanned scanned -> scanned(ok(sink, id), scanned);
            case Reply.Purged _, Reply.Piece _, Reply.Status _, Reply.Members _, Reply.Joined _ ->
                    JsonRecords.endWith(reply, ok(sink, id));
            case Reply.Failed(ErrorCode code, String message) ->
                    new ErrorReply(code, message).write(id, sink);
            case Reply.NotLeader(String leader, String message) ->
                    new ErrorReply(ErrorCode.NOT_LEADER, message, leader).write(id, sink);
            case Reply.CasFailed(Content actual, String message) -> {
                ErrorReply.begin(id, ErrorCode.CAS_FAILED, sink);
                switch (actual) {
                    case Content.Absent() -> sink.ascii(",\"actual\":null");
                    case Content.Value(var bytes) ->
                            JsonText.value(sink, "actual", "encoding", bytes);
                }
                ErrorReply.end(message, sink);
            }
        }
    }

    private static ByteSink ok(ByteSink sink, long id) {
        return sink.ascii("{\"id\":").number(id).ascii(",\"ok\":true");
    }

    private static void index(ByteSink sink, long index) {
        sink.ascii(",\"index\":").number(index).write('}');
    }

    private static void scanned(ByteSink sink, Reply.Scanned scanned) {
        sink.ascii(",\"items\":[");
        boolean first = true;
        for (Reply.Item item : scanned.items()) {
            if (!first) {
                sink.write(',');
            }
            first = false;
            JsonText.string(sink.ascii("{\"key\":"), item.key());
            if (item.value() instanceof Content.Value(var byteString)) {
                JsonText.value(sink, "value", "encoding", byteString);
            }
            sink.write('}');
        }
        sink.ascii("],\"more\":").ascii(scanned.more() ? "true}" : "false}");
    }
}
