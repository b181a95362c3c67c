package io.neurocache.raft.wire;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.LogReport;
import io.neurocache.raft.Message;
import io.neurocache.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads frames between servers.
 *
 * <p>Jackson parses the few fields around the entries. There may be many entries, so {@link
 * EntryScanner} only finds where each one ends. Confined to the calling thread.
 */
public final class PeerReader {
    private static final byte[] PREFIX = "{\"rpc\":".getBytes(StandardCharsets.US_ASCII);
    private static final Set<String> KNOWN =
            Set.of(
                    "rpc",
                    "protocol",
                    "cluster",
                    "directory",
                    "clusterId",
                    "configurationTerm",
                    "configurationIndex",
                    "commit",
                    "toDirectory",
                    "toCommit",
                    "code",
                    "message",
                    "from",
                    "to",
                    "term",
                    "candidateId",
                    "leaderId",
                    "lastLogIndex",
                    "lastLogTerm",
                    "transfer",
                    "voteGranted",
                    "success",
                    "prevLogIndex",
                    "prevLogTerm",
                    "leaderCommit",
                    "round",
                    "matchIndex",
                    "conflictTerm",
                    "conflictIndex",
                    "lastIncludedIndex",
                    "lastIncludedTerm",
                    "offset",
                    "nextOffset",
                    "done");

    private final Fields fields = new Fields();
    private Configuration configuration = Configuration.EMPTY;
    private @Nullable EntryScanner entries;
    private @Nullable ByteString data;
    private @Nullable ByteString request;
    private @Nullable ByteString reply;
    private @Nullable ByteString body;

    private PeerReader() {}

    /** Returns whether a frame comes from a server: all of them start with the same bytes. */
    public static boolean isPeer(byte[] bytes, int offset, int length) {
        return length >= PREFIX.length
                && Arrays.equals(PREFIX, 0, PREFIX.length, bytes, offset, offset + PREFIX.length);
    }

    /**
     * Reads a frame. The result shares no bytes with the array.
     *
     * @param offset the start of the payload
     * @param length the size of the payload
     * @throws WireException if the frame is invalid
     */
    public static PeerFrame read(byte[] bytes, int offset, int length) throws WireException {
        PeerReader reader = new PeerReader();
        try {
            reader.parse(bytes, offset, length);
            return reader.frame();
        } catch (WireException e) {
            throw e;
        } catch (IOException e) {
            throw invalid("a peer's frame must be a single JSON object in UTF-8");
        } catch (IllegalArgumentException e) {
            // Thrown by the records' own checks, for example for an id of 0.
            throw invalid("invalid value in a peer's frame: " + e.getMessage());
        }
    }

    private void parse(byte[] bytes, int offset, int length) throws IOException {
        if (!isPeer(bytes, offset, length)) {
            throw invalid("a peer's frame must start with \"rpc\"");
        }
        try (JsonParser parser = Json.peerParser(bytes, offset, length)) {
            parser.nextToken();
            for (String name = parser.nextFieldName();
                    name != null;
                    name = parser.nextFieldName()) {
                JsonToken token = parser.nextToken();
                if (name.equals("entries") && token == JsonToken.START_ARRAY) {
                    int at = offset + (int) parser.currentTokenLocation().getByteOffset();
                    entries = new EntryScanner(bytes, at, offset + length);
                    return;
                }
                if (name.equals("configuration") && token == JsonToken.START_OBJECT) {
                    configuration = ConfigurationReader.read(parser);
                } else if (name.equals("request") && token == JsonToken.START_OBJECT) {
                    request = object(parser, bytes, offset);
                } else if (name.equals("reply") && token == JsonToken.START_OBJECT) {
                    reply = object(parser, bytes, offset);
                } else if (name.equals("body") && token == JsonToken.START_OBJECT) {
                    body = object(parser, bytes, offset);
                } else if (name.equals("data") && token == JsonToken.VALUE_STRING) {
                    data = ByteString.wrap(parser.getBinaryValue());
                } else {
                    fields.addIfKnown(KNOWN, name, parser, token);
                }
            }
            if (!parser.hasToken(JsonToken.END_OBJECT) || parser.nextToken() != null) {
                throw new IOException("data after the object");
            }
        }
    }

    /** Returns an unparsed copy of the object that the parser is at, and skips it. */
    private static ByteString object(JsonParser parser, byte[] bytes, int offset)
            throws IOException {
        int from = offset + (int) parser.currentTokenLocation().getByteOffset();
        parser.skipChildren();
        int to = offset + (int) parser.currentLocation().getByteOffset();
        return ByteString.wrap(Arrays.copyOfRange(bytes, from, to));
    }

    private PeerFrame frame() throws WireException {
        if (fields.duplicate() != null) {
            throw invalid("duplicate field \"" + fields.duplicate() + "\"");
        }
        String kind = string("rpc");
        if (entries != null && !kind.equals("AppendEntries")) {
            throw invalid("\"entries\" is valid only in AppendEntries");
        }
        return switch (kind) {
            case "Hello" -> hello();
            case "Ask" -> forwardedRequest();
            case "Answer" -> forwardedReply();
            case "Aside" -> sideChannel();
            case "Refused" -> new PeerFrame.Refused(code(), string("message"));
            case String rpc -> new PeerFrame.Rpc(message(rpc));
        };
    }

    private PeerFrame hello() throws WireException {
        String cluster = string("cluster");
        if (!Json.isUnicode(cluster) || !Utf8.isName(cluster, PeerFrame.MAX_CLUSTER_BYTES)) {
            throw invalid("\"cluster\" is not a valid name");
        }
        return new PeerFrame.Hello(
                positive("protocol"),
                cluster,
                positive("from"),
                positive("to"),
                number("directory"),
                optional("clusterId"),
                optional("configurationTerm"),
                optional("configurationIndex"),
                new LogReport(
                        optional("term"),
                        optional("lastLogIndex"),
                        optional("lastLogTerm"),
                        optional("commit"),
                        optional("toDirectory"),
                        optional("toCommit")));
    }

    private long optional(String name) throws WireException {
        return fields.has(name) ? number(name) : 0;
    }

    private PeerFrame forwardedRequest() throws WireException {
        if (request == null) {
            throw invalid("\"request\" must be an object");
        }
        return new PeerFrame.ForwardedRequest(request);
    }

    private PeerFrame forwardedReply() throws WireException {
        if (reply == null) {
            throw invalid("\"reply\" must be an object");
        }
        return new PeerFrame.ForwardedReply(reply);
    }

    private PeerFrame sideChannel() throws WireException {
        if (body == null) {
            throw invalid("\"body\" must be an object");
        }
        if (body.length() > PeerFrame.MAX_SIDE_CHANNEL_BYTES) {
            throw invalid("\"body\" is too large");
        }
        return new PeerFrame.SideChannel(body);
    }

    private ErrorCode code() throws WireException {
        ErrorCode code = ErrorCode.of(string("code"));
        // A later version may send others. What matters is that the connection was rejected.
        return code == null ? ErrorCode.INTERNAL : code;
    }

    private Message message(String rpc) throws WireException {
        int to = positive("to");
        long term = number("term");
        return switch (rpc) {
            case "PreVote" ->
                    new Message.PreVote(
                            positive("candidateId"),
                            to,
                            term,
                            number("lastLogIndex"),
                            number("lastLogTerm"));
            case "PreVoteReply" ->
                    new Message.PreVoteReply(positive("from"), to, term, bool("voteGranted"));
            case "RequestVote" ->
                    new Message.RequestVote(
                            positive("candidateId"),
                            to,
                            term,
                            number("lastLogIndex"),
                            number("lastLogTerm"),
                            bool("transfer"));
            case "RequestVoteReply" ->
                    new Message.RequestVoteReply(positive("from"), to, term, bool("voteGranted"));
            case "AppendEntries" -> appendEntries(to, term);
            case "AppendEntriesReply" -> appendEntriesReply(to, term);
            case "InstallSnapshot" -> installSnapshot(to, term);
            case "InstallSnapshotReply" ->
                    new Message.InstallSnapshotReply(
                            positive("from"),
                            to,
                            term,
                            number("lastIncludedIndex"),
                            number("nextOffset"),
                            number("round"));
            case "TimeoutNow" -> new Message.TimeoutNow(positive("leaderId"), to, term);
            default -> throw invalid("unknown \"rpc\"");
        };
    }

    private Message appendEntries(int to, long term) throws WireException {
        if (entries == null) {
            throw invalid("\"entries\" must be an array");
        }
        long prevLogIndex = number("prevLogIndex");
        List<Entry> read = entries.read(prevLogIndex);
        return new Message.AppendEntries(
                positive("leaderId"),
                to,
                term,
                prevLogIndex,
                number("prevLogTerm"),
                read,
                number("leaderCommit"),
                number("round"));
    }

    private Message appendEntriesReply(int to, long term) throws WireException {
        int from = positive("from");
        long round = number("round");
        if (bool("success")) {
            return new Message.AppendEntriesReply(from, to, term, number("matchIndex"), round);
        }
        return new Message.AppendEntriesRejected(
                from,
                to,
                term,
                number("prevLogIndex"),
                number("conflictTerm"),
                number("conflictIndex"),
                round);
    }

    private Message installSnapshot(int to, long term) throws WireException {
        if (data == null) {
            throw invalid("\"data\" must be base64");
        }
        SnapshotMeta snapshot =
                new SnapshotMeta(
                        number("lastIncludedIndex"), number("lastIncludedTerm"), configuration);
        return new Message.InstallSnapshot(
                positive("leaderId"),
                to,
                term,
                snapshot,
                number("offset"),
                data,
                bool("done"),
                number("round"));
    }

    private String string(String name) throws WireException {
        String text = fields.string(name);
        if (text == null) {
            throw invalid("\"" + name + "\" must be a string");
        }
        return text;
    }

    private int positive(String name) throws WireException {
        long number = number(name);
        if (number < 1 || number > Integer.MAX_VALUE) {
            throw invalid("\"" + name + "\" must be an integer from 1 to 2^31-1");
        }
        return (int) number;
    }

    /** Returns a term, index, offset or round, which must not be negative. */
    private long number(String name) throws WireException {
        long number = fields.number(name, -1);
        if (number < 0) {
            throw invalid("\"" + name + "\" must be an integer from 0 to 2^63-1");
        }
        return number;
    }

    private boolean bool(String name) throws WireException {
        Boolean truth = fields.bool(name);
        if (truth == null) {
            throw invalid("\"" + name + "\" must be true or false");
        }
        return truth;
    }

    static WireException invalid(String message) {
        return WireException.rejected(ErrorCode.INVALID_REQUEST, message, WireException.NO_ID);
    }
}
