package io.neurocache.cluster.protocol;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.JsonText;

/** Writes what several requests have in common. */
final class RequestText {
    private RequestText() {}

    static ByteSink begin(ByteSink sink, String op, long id) {
        return sink.ascii("{\"id\":").number(id).ascii(",\"op\":\"").ascii(op).write('"');
    }

    static void begin(ByteSink sink, String op, long id, ByteString key) {
        JsonText.string(begin(sink, op, id).ascii(",\"key\":"), key);
    }

    static void end(ByteSink sink, WriteId writeId) {
        if (writeId.isPresent()) {
            JsonText.string(sink.ascii(",\"client\":"), writeId.client());
            sink.ascii(",\"seq\":").number(writeId.seq());
        }
        sink.write('}');
    }
}
