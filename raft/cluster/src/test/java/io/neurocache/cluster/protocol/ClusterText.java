package io.neurocache.cluster.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.WireException;

/** Converts requests and replies from and to text, for tests. */
public final class ClusterText {
    private ClusterText() {}

    public static Request request(String json) throws WireException {
        byte[] bytes = json.getBytes(UTF_8);
        return new RequestReader().read(bytes, 0, bytes.length);
    }

    public static String text(Request request) {
        ByteSink sink = new ByteSink();
        request.write(sink);
        return sink.toString();
    }

    public static ReplyFrame reply(String json) throws WireException {
        byte[] bytes = json.getBytes(UTF_8);
        return ReplyFrame.read(bytes, 0, bytes.length);
    }

    public static String text(long id, Reply reply) {
        ByteSink sink = new ByteSink();
        new ReplyFrame(id, reply).write(sink);
        return sink.toString();
    }

    /** Returns the request as it is stored in the log. */
    public static ByteString command(Request request) {
        return ByteString.utf8(text(request));
    }
}
