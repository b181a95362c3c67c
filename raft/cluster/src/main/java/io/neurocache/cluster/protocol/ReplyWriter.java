package io.neurocache.cluster.protocol;

import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.JsonText;
import java.util.HexFormat;

/** Writes replies to clients. Safe from any thread. */
public final class ReplyWriter {
    private ReplyWriter() {}

    /**
     * Writes a reply as a JSON object, without the length prefix.
     *
     * @param id the id of the request, or {@link io.neurocache.raft.wire.WireException#NO_ID}
     */
    public static void write(long id, Reply reply, ByteSink sink) {
        switch (reply) {
            case Reply.Done() -> ok(sink, id);
            case Reply.Written(long index) -> ok(sink, id).ascii(",\"index\":").number(index);
            case Reply.Purged result -> purged(ok(sink, id), result);
            case Reply.Leased(long index) -> ok(sink, id).ascii(",\"lease\":").number(index);
            case Reply.Entries result -> entries(ok(sink, id), result);
            case Reply.Found found -> {
                ok(sink, id);
                JsonText.value(sink, "value", "encoding", found.value());
                sink.ascii(",\"index\":").number(found.index());
            }
            case Reply.Scanned scanned -> scanned(ok(sink, id), scanned);
            case Reply.Piece(var data, boolean done) -> {
                JsonText.base64(ok(sink, id).ascii(",\"data\":"), data);
                sink.ascii(",\"done\":").ascii(done ? "true" : "false");
            }
            case Reply.Status(NodeStatus status) -> status(ok(sink, id), status);
            case Reply.Members result -> members(ok(sink, id), result);
            case Reply.Failed(ErrorCode code, String message) -> {
                new ErrorReply(code, message).write(id, sink);
                return;
            }
            case Reply.NotLeader(String leader, String message) -> {
                new ErrorReply(ErrorCode.NOT_LEADER, message, leader).write(id, sink);
                return;
            }
            case Reply.CasFailed(Content actual, String message) -> {
                ErrorReply.begin(id, ErrorCode.CAS_FAILED, sink);
                switch (actual) {
                    case Content.Absent() -> sink.ascii(",\"actual\":null");
                    case Content.Value(var byteString) ->
                            JsonText.value(sink, "actual", "encoding", byteString);
                }
                ErrorReply.end(message, sink);
                return;
            }
        }
        sink.write('}');
    }

    private static ByteSink ok(ByteSink sink, long id) {
        return sink.ascii("{\"id\":").number(id).ascii(",\"ok\":true");
    }

    private static void purged(ByteSink sink, Reply.Purged reply) {
        sink.ascii(",\"index\":").number(reply.index());
        sink.ascii(",\"found\":").ascii(reply.found() ? "true" : "false");
        String before = ",\"pending\":[";
        for (Reply.PendingNode each : reply.pending()) {
            sink.ascii(before).ascii("{\"node\":").number(each.node());
            sink.ascii(",\"lease_ms\":").number(each.leaseMillis());
            sink.ascii(",\"stale_ms\":").number(each.staleMillis()).write('}');
            before = ",";
        }
        sink.ascii(reply.pending().isEmpty() ? "" : "]");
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
        sink.ascii("],\"more\":").ascii(scanned.more() ? "true" : "false");
    }

    private static void entries(ByteSink sink, Reply.Entries reply) {
        sink.ascii(",\"entries\":[");
        boolean first = true;
        for (CacheEntry entry : reply.entries()) {
            entry(first ? sink : sink.ascii(","), entry);
            first = false;
        }
        sink.ascii("],\"more\":").ascii(reply.more() ? "true" : "false");
    }

    /** Writes a catalog entry as a JSON object. */
    public static void entry(ByteSink sink, CacheEntry entry) {
        JsonText.string(sink.ascii("{\"key\":"), entry.key());
        CacheObject object = entry.object();
        sink.ascii(",\"size\":").number(object.size());
        sink.ascii(",\"hash\":\"").ascii(HexFormat.of().formatHex(object.hash().array()));
        sink.ascii("\",\"expires\":").number(object.expires());
        sink.ascii(",\"count\":").number(entry.accessCount());
        sink.ascii(",\"used\":").number(entry.lastUse());
        if (entry.putIndex() > 0) {
            sink.ascii(",\"put\":").number(entry.putIndex());
            sink.ascii(",\"version\":").number(entry.version());
        }
        sink.ascii(",\"edges\":[");
        for (int i = 0; i < entry.edges().length; i++) {
            (i == 0 ? sink : sink.ascii(",")).number(entry.edges()[i]);
        }
        sink.ascii("],\"index\":").number(entry.index()).write('}');
    }

    private static void status(ByteSink sink, NodeStatus status) {
        sink.ascii(",\"status\":{\"node\":").number(status.node());
        JsonText.string(sink.ascii(",\"version\":"), status.version());
        sink.ascii(",\"uptime_s\":").number(status.uptimeSeconds());
        JsonText.string(sink.ascii(",\"role\":"), status.role());
        sink.ascii(",\"term\":").number(status.term()).ascii(",\"leader\":");
        if (status.leader() == HardState.NONE) {
            sink.ascii("null");
        } else {
            sink.number(status.leader());
        }
        sink.ascii(",\"commit\":").number(status.commit());
        sink.ascii(",\"applied\":").number(status.applied());
        sink.ascii(",\"last\":").number(status.last());
        sink.ascii(",\"snapshot\":").number(status.snapshot());
        sink.ascii(",\"keys\":").number(status.keys());
        sink.ascii(",\"sessions\":").number(status.sessions());
        if (status.clusterId() != 0) {
            sink.ascii(",\"clusterId\":").number(status.clusterId());
        }
        sink.ascii(",\"peers\":[");
        boolean first = true;
        for (NodeStatus.Peer peer : status.peers()) {
            sink.ascii(first ? "{\"id\":" : ",{\"id\":").number(peer.id());
            sink.ascii(",\"match\":").number(peer.match());
            if (peer.rttMicros() != NodeStatus.UNKNOWN) {
                sink.ascii(",\"rtt_us\":").number(peer.rttMicros());
            }
            sink.write('}');
            first = false;
        }
        sink.ascii("]}");
    }

    private static void members(ByteSink sink, Reply.Members reply) {
        sink.ascii(",\"members\":[");
        boolean first = true;
        for (Reply.Member member : reply.members()) {
            sink.ascii(first ? "{\"id\":" : ",{\"id\":").number(member.id());
            JsonText.string(sink.ascii(",\"raft\":"), member.raft());
            if (!member.edge().isEmpty()) {
                JsonText.string(sink.ascii(",\"edge\":"), member.edge());
            }
            sink.ascii(",\"role\":\"").ascii(member.kind().text()).write('"');
            sink.ascii(member.isDrained() ? ",\"draining\":true}" : "}");
            first = false;
        }
        sink.write(']');
    }
}
