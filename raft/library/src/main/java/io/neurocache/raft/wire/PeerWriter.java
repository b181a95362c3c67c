package io.neurocache.raft.wire;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Event.LogReport;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import java.util.List;

/**
 * Writes frames between servers, with the names of the Raft paper.
 *
 * <p>Commands are JSON objects already and are copied unchanged.
 */
public final class PeerWriter {
    private PeerWriter() {}

    /** Writes a frame as a JSON object, without the length prefix. */
    public static void write(PeerFrame frame, ByteSink sink) {
        switch (frame) {
            case PeerFrame.Hello hello -> {
                begin(sink, "Hello").ascii(",\"protocol\":").number(hello.protocol());
                if (hello.clusterVersion() > 1) {
                    number(sink, "minProtocol", hello.minProtocol());
                    number(sink, "clusterVersion", hello.clusterVersion());
                }
                JsonText.string(sink.ascii(",\"cluster\":"), hello.cluster());
                number(sink, "from", hello.from());
                number(sink, "to", hello.to());
                number(sink, "directory", hello.directoryId());
                if (hello.clusterId() > 0) {
                    number(sink, "clusterId", hello.clusterId());
                }
                if (hello.configurationIndex() > 0) {
                    number(sink, "configurationTerm", hello.configurationTerm());
                    number(sink, "configurationIndex", hello.configurationIndex());
                }
                report(sink, hello.report());
            }
            case PeerFrame.Refused(ErrorCode code, String message) -> {
                begin(sink, "Refused").ascii(",\"code\":\"").ascii(code.text()).write('"');
                JsonText.string(sink.ascii(",\"message\":"), message);
            }
            case PeerFrame.ForwardedRequest(ByteString request) ->
                    unparsed(begin(sink, "Ask").ascii(",\"request\":"), request);
            case PeerFrame.ForwardedReply(ByteString reply) ->
                    unparsed(begin(sink, "Answer").ascii(",\"reply\":"), reply);
            case PeerFrame.SideChannel(ByteString body) ->
                    unparsed(begin(sink, "Aside").ascii(",\"body\":"), body);
            case PeerFrame.Rpc(Message message) -> message(sink, message);
        }
        sink.write('}');
    }

    private static void report(ByteSink sink, LogReport report) {
        if (report.term() > 0) {
            number(sink, "term", report.term());
        }
        if (report.lastLogIndex() > 0) {
            number(sink, "lastLogIndex", report.lastLogIndex());
            number(sink, "lastLogTerm", report.lastLogTerm());
            number(sink, "commit", report.commitIndex());
        }
        if (report.receiverIndex() > 0) {
            number(sink, "toDirectory", report.receiverDirectoryId());
            number(sink, "toCommit", report.receiverIndex());
        }
    }

    private static void unparsed(ByteSink sink, ByteString object) {
        sink.write(object.backing(), object.offset(), object.length());
    }

    private static void message(ByteSink sink, Message message) {
        switch (message) {
            case Message.PreVote vote -> {
                begin(sink, "PreVote", vote, "candidateId");
                number(sink, "lastLogIndex", vote.lastLogIndex());
                number(sink, "lastLogTerm", vote.lastLogTerm());
            }
            case Message.PreVoteReply reply -> {
                begin(sink, "PreVoteReply", reply, "from");
                bool(sink, "voteGranted", reply.voteGranted());
            }
            case Message.RequestVote vote -> {
                begin(sink, "RequestVote", vote, "candidateId");
                number(sink, "lastLogIndex", vote.lastLogIndex());
                number(sink, "lastLogTerm", vote.lastLogTerm());
                bool(sink, "transfer", vote.transfer());
            }
            case Message.RequestVoteReply reply -> {
                begin(sink, "RequestVoteReply", reply, "from");
                bool(sink, "voteGranted", reply.voteGranted());
            }
            case Message.AppendEntries append -> appendEntries(sink, append);
            case Message.AppendEntriesReply reply -> {
                begin(sink, "AppendEntriesReply", reply, "from");
                bool(sink, "success", true);
                number(sink, "matchIndex", reply.matchIndex());
                number(sink, "round", reply.round());
            }
            case Message.AppendEntriesRejected rejected -> {
                begin(sink, "AppendEntriesReply", rejected, "from");
                bool(sink, "success", false);
                number(sink, "prevLogIndex", rejected.prevLogIndex());
                number(sink, "conflictTerm", rejected.conflictTerm());
                number(sink, "conflictIndex", rejected.conflictIndex());
                number(sink, "round", rejected.round());
            }
            case Message.InstallSnapshot install -> installSnapshot(sink, install);
            case Message.InstallSnapshotReply reply -> {
                begin(sink, "InstallSnapshotReply", reply, "from");
                number(sink, "lastIncludedIndex", reply.lastIncludedIndex());
                number(sink, "nextOffset", reply.nextOffset());
                number(sink, "round", reply.round());
            }
            case Message.TimeoutNow now -> begin(sink, "TimeoutNow", now, "leaderId");
        }
    }

    private static void installSnapshot(ByteSink sink, Message.InstallSnapshot install) {
        begin(sink, "InstallSnapshot", install, "leaderId");
        number(sink, "lastIncludedIndex", install.snapshot().lastIncludedIndex());
        number(sink, "lastIncludedTerm", install.snapshot().lastIncludedTerm());
        JsonRecords.write(install.snapshot().configuration(), sink.ascii(",\"configuration\":"));
        number(sink, "offset", install.offset());
        bool(sink, "done", install.done());
        number(sink, "round", install.round());
        JsonText.base64(sink.ascii(",\"data\":"), install.data());
    }

    private static void appendEntries(ByteSink sink, Message.AppendEntries append) {
        begin(sink, "AppendEntries", append, "leaderId");
        number(sink, "prevLogIndex", append.prevLogIndex());
        number(sink, "prevLogTerm", append.prevLogTerm());
        number(sink, "leaderCommit", append.leaderCommit());
        number(sink, "round", append.round());
        sink.ascii(",\"entries\":[");
        entries(sink, append.prevLogIndex(), append.entries());
        sink.write(']');
    }

    private static void entries(ByteSink sink, long prevLogIndex, List<Entry> entries) {
        long term = 0;
        long index = prevLogIndex;
        for (Entry entry : entries) {
            index++;
            Check.argument(entry.index() == index, "gap in the entries' indices", index);
            if (entry.term() != term) {
                separate(sink);
                term = entry.term();
                sink.number(term);
            }
            sink.write(',');
            payload(sink, entry.payload());
        }
    }

    private static void separate(ByteSink sink) {
        if (sink.array()[sink.length() - 1] != '[') {
            sink.write(',');
        }
    }

    private static void payload(ByteSink sink, Payload payload) {
        switch (payload) {
            case Payload.Noop() -> sink.ascii("[\"Noop\"]");
            case Payload.Command(var byteString) -> {
                byte[] array = byteString.backing();
                int from = byteString.offset();
                int last = from + byteString.length() - 1;
                Check.argument(
                        last > from && array[from] == '{' && array[last] == '}',
                        "a command must be a JSON object");
                sink.write(array, from, byteString.length());
            }
            case Payload.Reconfigure(var configuration) -> {
                JsonRecords.write(configuration, sink.ascii("[\"Reconfigure\","));
                sink.write(']');
            }
        }
    }

    private static ByteSink begin(ByteSink sink, String rpc) {
        return sink.ascii("{\"rpc\":\"").ascii(rpc).write('"');
    }

    private static void begin(ByteSink sink, String rpc, Message message, String fromName) {
        begin(sink, rpc);
        number(sink, "term", message.term());
        number(sink, fromName, message.from());
        number(sink, "to", message.to());
    }

    private static void number(ByteSink sink, String name, long value) {
        sink.ascii(",\"").ascii(name).ascii("\":").number(value);
    }

    private static void bool(ByteSink sink, String name, boolean value) {
        sink.ascii(",\"").ascii(name).ascii("\":").ascii(value ? "true" : "false");
    }
}
