package io.neurocache.raft.wire;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Event.LogReport;
import io.neurocache.raft.Message;
import io.neurocache.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Decodes the frames that servers send to each other.
 *
 * <p>Jackson parses everything except the log entries. Because a frame may contain many entries,
 * the entries are left to {@link EntryScanner}, which finds their boundaries without parsing the
 * commands.
 */
public final class PeerReader {
    private static final byte[] PREFIX = "{\"rpc\":".getBytes(StandardCharsets.US_ASCII);

    /** The names of the fields whose JSON objects are passed on without being parsed. */
    private static final Set<String> UNPARSED = Set.of("request", "reply", "body");

    private final Fields fields = new Fields(_ -> true, ErrorCode.INVALID_REQUEST);
    private Configuration configuration = Configuration.EMPTY;
    private @Nullable EntryScanner entries;
    private @Nullable ByteString data;

    /** The raw values of the {@link #UNPARSED} fields in this frame. */
    private final Map<String, ByteString> objects = new HashMap<>();

    private PeerReader() {}

    /** Returns whether a payload starts with the prefix that all server-to-server frames share. */
    public static boolean isPeer(byte[] bytes, int offset, int length) {
        return length >= PREFIX.length
                && Arrays.equals(PREFIX, 0, PREFIX.length, bytes, offset, offset + PREFIX.length);
    }

    /**
     * Decodes a frame's payload. The result does not reference the array, so the caller may reuse
     * the array.
     *
     * @throws WireException if the frame is invalid
     */
    public static PeerFrame read(byte[] bytes, int offset, int length) throws WireException {
        PeerReader reader = new PeerReader();
        try {
            reader.parse(bytes, offset, length);
            return reader.frame();
        } catch (WireException e) {
            throw e;
        } catch (IOException | JacksonException e) {
            throw invalid("a peer's frame must be a single JSON object in UTF-8");
        } catch (IllegalArgumentException e) {
            // A record constructor has rejected a value, such as a server ID of 0.
            throw invalid("invalid value in a peer's frame: " + e.getMessage());
        }
    }

    private void parse(byte[] bytes, int offset, int length) throws IOException {
        if (!isPeer(bytes, offset, length)) {
            throw invalid("a peer's frame must start with \"rpc\"");
        }
        try (JsonParser parser = Json.peerParser(bytes, offset, length)) {
            parser.nextToken();
            for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                JsonToken token = parser.nextToken();
                if (name.equals("entries") && token == JsonToken.START_ARRAY) {
                    int at = offset + (int) parser.currentTokenLocation().getByteOffset();
                    entries = new EntryScanner(bytes, at, offset + length);
                    return;
                }
                if (name.equals("configuration") && token == JsonToken.START_OBJECT) {
                    configuration =
                            JsonRecords.readBounded(
                                    object(parser, bytes, offset), Configuration.class);
                } else if (UNPARSED.contains(name) && token == JsonToken.START_OBJECT) {
                    objects.put(name, object(parser, bytes, offset));
                } else if (name.equals("data") && token == JsonToken.VALUE_STRING) {
                    data = ByteString.wrap(parser.getBinaryValue());
                } else {
                    fields.add(name, parser, token);
                }
            }
            if (!parser.hasToken(JsonToken.END_OBJECT) || parser.nextToken() != null) {
                throw new IOException("unexpected data after the JSON object");
            }
        }
    }

    /** Consumes the object at the parser's position and returns a copy of its raw bytes. */
    private static ByteString object(JsonParser parser, byte[] bytes, int offset) {
        int from = offset + (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren();
        int to = offset + (int) parser.currentLocation().getByteOffset();
        return ByteString.wrap(Arrays.copyOfRange(bytes, from, to));
    }

    private PeerFrame frame() throws WireException {
        fields.checkNoDuplicate();
        String kind = fields.string("rpc");
        if (entries != null && !kind.equals("AppendEntries")) {
            throw invalid("\"entries\" is valid only in AppendEntries");
        }
        return switch (kind) {
            case "Hello" -> hello();
            case "Ask" -> new PeerFrame.ForwardedRequest(unparsed("request"));
            case "Answer" -> new PeerFrame.ForwardedReply(unparsed("reply"));
            case "Aside" -> sideChannel();
            case "Refused" -> new PeerFrame.Refused(code(), fields.string("message"));
            case String rpc -> new PeerFrame.Rpc(message(rpc));
        };
    }

    private PeerFrame hello() throws WireException {
        String cluster = fields.string("cluster");
        if (!Json.isUnicode(cluster) || !Utf8.isName(cluster, PeerFrame.MAX_CLUSTER_BYTES)) {
            throw invalid("\"cluster\" is not a valid name");
        }
        return new PeerFrame.Hello(
                fields.positive("protocol"),
                version("minProtocol"),
                version("clusterVersion"),
                cluster,
                fields.positive("from"),
                fields.positive("to"),
                fields.number("directory"),
                optional("clusterId"),
                optional("configurationTerm"),
                optional("configurationIndex"),
                new LogReport(
                        optional("term"),
                        optional("lastLogIndex"),
                        optional("lastLogTerm"),
                        optional("commit"),
                        optional("toDirectory"),
                        optional("toCommit")),
                new PeerFrame.RecoveryNotice(
                        optional("recoveryTerm"),
                        optional("forkIndex"),
                        optional("forkTerm"),
                        flag("toSurvivor"),
                        flag("probe"),
                        flag("leftBehind")));
    }

    private int version(String name) throws WireException {
        return fields.has(name) ? fields.positive(name) : 1;
    }

    private boolean flag(String name) throws WireException {
        return fields.has(name) && fields.bool(name);
    }

    private long optional(String name) throws WireException {
        return fields.has(name) ? fields.number(name) : 0;
    }

    private ByteString unparsed(String name) throws WireException {
        ByteString object = objects.get(name);
        if (object == null) {
            throw invalid('"' + name + "\" must be an object");
        }
        return object;
    }

    private PeerFrame sideChannel() throws WireException {
        ByteString body = unparsed("body");
        if (body.length() > PeerFrame.MAX_SIDE_CHANNEL_BYTES) {
            throw invalid("\"body\" is too large");
        }
        return new PeerFrame.SideChannel(body);
    }

    private ErrorCode code() throws WireException {
        ErrorCode code = ErrorCode.of(fields.string("code"));
        // Tolerate unknown codes from newer versions, since the connection has been rejected either
        // way.
        return code == null ? ErrorCode.INTERNAL : code;
    }

    private Message message(String rpc) throws WireException {
        int to = fields.positive("to");
        long term = fields.number("term");
        return switch (rpc) {
            case "PreVote" ->
                    new Message.PreVote(
                            fields.positive("candidateId"),
                            to,
                            term,
                            fields.number("lastLogIndex"),
                            fields.number("lastLogTerm"));
            case "PreVoteReply" ->
                    new Message.PreVoteReply(
                            fields.positive("from"), to, term, fields.bool("voteGranted"));
            case "RequestVote" ->
                    new Message.RequestVote(
                            fields.positive("candidateId"),
                            to,
                            term,
                            fields.number("lastLogIndex"),
                            fields.number("lastLogTerm"),
                            fields.bool("transfer"));
            case "RequestVoteReply" ->
                    new Message.RequestVoteReply(
                            fields.positive("from"), to, term, fields.bool("voteGranted"));
            case "AppendEntries" -> appendEntries(to, term);
            case "AppendEntriesReply" -> appendEntriesReply(to, term);
            case "InstallSnapshot" -> installSnapshot(to, term);
            case "InstallSnapshotReply" ->
                    new Message.InstallSnapshotReply(
                            fields.positive("from"),
                            to,
                            term,
                            fields.number("lastIncludedIndex"),
                            fields.number("nextOffset"),
                            fields.number("round"));
            case "TimeoutNow" -> new Message.TimeoutNow(fields.positive("leaderId"), to, term);
            default -> throw invalid("unknown \"rpc\"");
        };
    }

    private Message appendEntries(int to, long term) throws WireException {
        if (entries == null) {
            throw invalid("\"entries\" must be an array");
        }
        long prevLogIndex = fields.number("prevLogIndex");
        List<Entry> read = entries.read(prevLogIndex);
        return new Message.AppendEntries(
                fields.positive("leaderId"),
                to,
                term,
                prevLogIndex,
                fields.number("prevLogTerm"),
                read,
                fields.number("leaderCommit"),
                fields.number("round"));
    }

    private Message appendEntriesReply(int to, long term) throws WireException {
        int from = fields.positive("from");
        long round = fields.number("round");
        if (fields.bool("success")) {
            return new Message.AppendEntriesReply(
                    from, to, term, fields.number("matchIndex"), round);
        }
        return new Message.AppendEntriesRejected(
                from,
                to,
                term,
                fields.number("prevLogIndex"),
                fields.number("conflictTerm"),
                fields.number("conflictIndex"),
                round);
    }

    private Message installSnapshot(int to, long term) throws WireException {
        if (data == null) {
            throw invalid("\"data\" must be base64");
        }
        SnapshotMeta snapshot =
                new SnapshotMeta(
                        fields.number("lastIncludedIndex"),
                        fields.number("lastIncludedTerm"),
                        configuration);
        return new Message.InstallSnapshot(
                fields.positive("leaderId"),
                to,
                term,
                snapshot,
                fields.number("offset"),
                data,
                fields.bool("done"),
                fields.number("round"));
    }

    static WireException invalid(String message) {
        return WireException.rejected(ErrorCode.INVALID_REQUEST, message, WireException.NO_ID);
    }
}
