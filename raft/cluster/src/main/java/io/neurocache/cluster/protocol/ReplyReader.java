package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Fields;
import io.neurocache.raft.wire.Json;
import io.neurocache.raft.wire.WireException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads replies. The type of a reply follows from its fields, so that it can be read without the
 * request. Confined to the calling thread.
 */
public final class ReplyReader {
    private static final Set<String> KNOWN =
            Set.of(
                    "id",
                    "ok",
                    "index",
                    "value",
                    "encoding",
                    "more",
                    "data",
                    "done",
                    "found",
                    "lease");
    private static final Set<String> ERROR_FIELDS =
            Set.of("code", "leader", "message", "actual", "encoding");
    private static final Set<String> ITEM_FIELDS = Set.of("key", "value", "encoding");
    private static final Set<String> MEMBER_FIELDS =
            Set.of("id", "raft", "edge", "role", "draining");
    private static final Set<String> STATUS_FIELDS =
            Set.of(
                    "node",
                    "version",
                    "uptime_s",
                    "role",
                    "term",
                    "leader",
                    "commit",
                    "applied",
                    "last",
                    "snapshot",
                    "keys",
                    "sessions",
                    "clusterId");
    private static final Set<String> ENTRY_FIELDS =
            Set.of(
                    "key", "size", "hash", "expires", "count", "used", "put", "version", "edges",
                    "index");
    private static final Set<String> PEER_FIELDS = Set.of("id", "match", "rtt_us");

    private static final Set<String> PENDING_FIELDS = Set.of("node", "lease_ms", "stale_ms");

    private final Fields fields = new Fields();
    private List<Reply.PendingNode> pending = List.of();
    private @Nullable Fields error;
    private @Nullable List<Reply.Item> items;
    private @Nullable List<CacheEntry> entries;
    private @Nullable List<Reply.Member> members;
    private @Nullable NodeStatus status;

    private ReplyReader() {}

    /**
     * Reads a reply. The result shares no bytes with the array.
     *
     * @throws WireException if the frame is not a valid reply
     */
    public static ReplyFrame read(byte[] bytes, int offset, int length) throws WireException {
        ReplyReader reader = new ReplyReader();
        try (JsonParser parser = Json.parser(bytes, offset, length)) {
            parser.nextToken();
            reader.parse(parser);
            return reader.frame();
        } catch (WireException e) {
            throw e;
        } catch (IOException e) {
            throw invalid("the reply must be a single JSON object in UTF-8");
        }
    }

    private void parse(JsonParser parser) throws IOException {
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            JsonToken token = parser.nextToken();
            if (name.equals("error") && token == JsonToken.START_OBJECT) {
                error = new Fields();
                error.read(parser, ERROR_FIELDS);
            } else if (name.equals("items") && token == JsonToken.START_ARRAY) {
                items = items(parser);
            } else if (name.equals("entries") && token == JsonToken.START_ARRAY) {
                entries = entries(parser);
            } else if (name.equals("members") && token == JsonToken.START_ARRAY) {
                members = members(parser);
            } else if (name.equals("pending") && token == JsonToken.START_ARRAY) {
                pending = pending(parser);
            } else if (name.equals("status") && token == JsonToken.START_OBJECT) {
                status = status(parser);
            } else {
                fields.addIfKnown(KNOWN, name, parser, token);
            }
        }
        if (!parser.hasToken(JsonToken.END_OBJECT) || parser.nextToken() != null) {
            throw new IOException("data after the object");
        }
    }

    private ReplyFrame frame() throws WireException {
        long id = fields.isNull("id") ? WireException.NO_ID : number(fields, "id");
        return new ReplyFrame(id, error == null ? result() : failure(error));
    }

    private Reply result() throws WireException {
        if (!Boolean.TRUE.equals(fields.bool("ok"))) {
            throw invalid("a reply needs \"ok\":true or an \"error\"");
        }
        if (items != null) {
            return new Reply.Scanned(items, Boolean.TRUE.equals(fields.bool("more")));
        }
        if (entries != null) {
            return new Reply.Entries(entries, Boolean.TRUE.equals(fields.bool("more")));
        }
        if (members != null) {
            return new Reply.Members(members);
        }
        if (status != null) {
            return new Reply.Status(status);
        }
        if (fields.has("data")) {
            ByteString data = Json.decodeBase64(string(fields, "data"));
            if (data == null) {
                throw invalid("\"data\" must be base64");
            }
            return new Reply.Piece(data, Boolean.TRUE.equals(fields.bool("done")));
        }
        if (fields.has("value")) {
            return new Reply.Found(value(fields, "value"), number(fields, "index"));
        }
        if (fields.has("found")) {
            boolean found = Boolean.TRUE.equals(fields.bool("found"));
            return new Reply.Purged(number(fields, "index"), found, pending);
        }
        if (fields.has("lease")) {
            return new Reply.Leased(number(fields, "lease"));
        }
        return fields.has("index") ? new Reply.Written(number(fields, "index")) : new Reply.Done();
    }

    private static Reply failure(Fields error) throws WireException {
        ErrorCode code = ErrorCode.of(string(error, "code"));
        if (code == null) {
            throw invalid("unknown error code");
        }
        String message = string(error, "message");
        if (code == ErrorCode.NOT_LEADER) {
            return new Reply.NotLeader(string(error, "leader"), message);
        }
        if (code == ErrorCode.CAS_FAILED && error.has("actual")) {
            Content actual =
                    error.isNull("actual")
                            ? new Content.Absent()
                            : new Content.Value(value(error, "actual"));
            return new Reply.CasFailed(actual, message);
        }
        return new Reply.Failed(code, message);
    }

    private static List<Reply.Item> items(JsonParser parser) throws IOException {
        List<Reply.Item> items = new ArrayList<>();
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            Fields item = new Fields();
            item.read(parser, ITEM_FIELDS);
            Content value =
                    item.has("value")
                            ? new Content.Value(value(item, "value"))
                            : new Content.Absent();
            items.add(new Reply.Item(ByteString.utf8(string(item, "key")), value));
        }
        return endOfArray(parser, items);
    }

    private static List<CacheEntry> entries(JsonParser parser) throws IOException {
        List<CacheEntry> entries = new ArrayList<>();
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            Fields entry = new Fields();
            entry.read(parser, ENTRY_FIELDS);
            List<Long> edges = entry.numbers("edges");
            if (edges == null) {
                throw invalid("\"edges\" must be a list of integers");
            }
            try {
                ByteString hash = ByteString.wrap(HexFormat.of().parseHex(string(entry, "hash")));
                entries.add(
                        new CacheEntry(
                                ByteString.utf8(string(entry, "key")),
                                new CacheObject(
                                        number(entry, "size"), hash, number(entry, "expires")),
                                number(entry, "count"),
                                number(entry, "used"),
                                number(entry, "index"),
                                entry.has("put") ? number(entry, "put") : 0,
                                entry.has("version") ? number(entry, "version") : 0,
                                edges.stream().mapToInt(Math::toIntExact).toArray()));
            } catch (IllegalArgumentException | ArithmeticException e) {
                throw invalid("invalid value in an entry: " + e.getMessage());
            }
        }
        return endOfArray(parser, entries);
    }

    private static List<Reply.Member> members(JsonParser parser) throws IOException {
        List<Reply.Member> members = new ArrayList<>();
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            Fields member = new Fields();
            member.read(parser, MEMBER_FIELDS);
            members.add(
                    new Reply.Member(
                            int32(member, "id"),
                            string(member, "raft"),
                            member.has("edge") ? string(member, "edge") : "",
                            kind(string(member, "role")),
                            Boolean.TRUE.equals(member.bool("draining"))));
        }
        return endOfArray(parser, members);
    }

    private static List<Reply.PendingNode> pending(JsonParser parser) throws IOException {
        List<Reply.PendingNode> nodes = new ArrayList<>();
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            Fields node = new Fields();
            node.read(parser, PENDING_FIELDS);
            nodes.add(
                    new Reply.PendingNode(
                            int32(node, "node"),
                            number(node, "lease_ms"),
                            number(node, "stale_ms")));
        }
        return endOfArray(parser, nodes);
    }

    private static <T> List<T> endOfArray(JsonParser parser, List<T> read) throws IOException {
        if (!parser.hasToken(JsonToken.END_ARRAY)) {
            throw new IOException("unterminated array of objects");
        }
        return read;
    }

    private static Reply.MemberKind kind(String text) throws WireException {
        for (Reply.MemberKind kind : Reply.MemberKind.values()) {
            if (kind.text().equals(text)) {
                return kind;
            }
        }
        throw invalid("unknown role of a member");
    }

    private static NodeStatus status(JsonParser parser) throws IOException {
        Fields read = new Fields();
        List<NodeStatus.Peer> peers = List.of();
        for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
            JsonToken token = parser.nextToken();
            if (name.equals("peers") && token == JsonToken.START_ARRAY) {
                peers = peers(parser);
            } else {
                read.addIfKnown(STATUS_FIELDS, name, parser, token);
            }
        }
        return new NodeStatus(
                int32(read, "node"),
                string(read, "version"),
                number(read, "uptime_s"),
                string(read, "role"),
                number(read, "term"),
                read.isNull("leader") ? HardState.NONE : int32(read, "leader"),
                number(read, "commit"),
                number(read, "applied"),
                number(read, "last"),
                number(read, "snapshot"),
                number(read, "keys"),
                number(read, "sessions"),
                read.number("clusterId", 0),
                peers);
    }

    private static List<NodeStatus.Peer> peers(JsonParser parser) throws IOException {
        List<NodeStatus.Peer> peers = new ArrayList<>();
        while (parser.nextToken() == JsonToken.START_OBJECT) {
            Fields peer = new Fields();
            peer.read(parser, PEER_FIELDS);
            peers.add(
                    new NodeStatus.Peer(
                            int32(peer, "id"),
                            number(peer, "match"),
                            peer.number("rtt_us", NodeStatus.UNKNOWN)));
        }
        return endOfArray(parser, peers);
    }

    private static ByteString value(Fields fields, String name) throws WireException {
        String text = string(fields, name);
        if (!fields.has("encoding")) {
            return ByteString.utf8(text);
        }
        ByteString decoded =
                string(fields, "encoding").equals("base64") ? Json.decodeBase64(text) : null;
        if (decoded == null) {
            throw invalid("unknown or invalid encoding of a value");
        }
        return decoded;
    }

    private static String string(Fields fields, String name) throws WireException {
        String text = fields.string(name);
        if (text == null) {
            throw invalid("\"" + name + "\" must be a string");
        }
        return text;
    }

    private static int int32(Fields fields, String name) throws WireException {
        long number = number(fields, name);
        if (number > Integer.MAX_VALUE) {
            throw invalid("\"" + name + "\" is too large");
        }
        return (int) number;
    }

    private static long number(Fields fields, String name) throws WireException {
        long number = fields.number(name, -1);
        if (number < 0) {
            throw invalid("\"" + name + "\" must be an integer from 0 to 2^63-1");
        }
        return number;
    }

    private static WireException invalid(String message) {
        return WireException.rejected(ErrorCode.INTERNAL, message, WireException.NO_ID);
    }
}
