package io.neurocache.bench.jmh;

import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.RequestReader;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.PeerReader;
import io.neurocache.raft.wire.PeerWriter;
import io.neurocache.raft.wire.WireException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/** Measures the cost of reading and writing the most common frames on the Raft port. */
public class RaftCodecBenchmark extends Measured {
    private static final int ENTRIES = 100;

    @Param("100")
    public int valueBytes;

    private final ByteSink sink = new ByteSink();
    private final RequestReader reader = new RequestReader();
    private KvRequest.Put put;
    private byte[] putFrame;
    private Reply found;
    private PeerFrame appendEntries;
    private byte[] appendEntriesFrame;

    @Setup
    public void createFrames() {
        ByteString value = ByteString.utf8("v".repeat(valueBytes));
        put =
                new KvRequest.Put(
                        123_456,
                        ByteString.utf8("key-0000012345"),
                        value,
                        new WriteId("client-17", 4711));
        putFrame = written(writePut());
        found = new Reply.Found(value, 17);
        Payload command = new Payload.Command(ByteString.wrap(putFrame));
        List<Entry> entries =
                IntStream.rangeClosed(1, ENTRIES)
                        .mapToObj(index -> new Entry(3, index, command))
                        .toList();
        appendEntries = new PeerFrame.Rpc(new Message.AppendEntries(1, 2, 3, 0, 0, entries, 0, 1));
        appendEntriesFrame = written(writeAppendEntries());
    }

    private static byte[] written(ByteSink sink) {
        return Arrays.copyOf(sink.array(), sink.length());
    }

    @Benchmark
    public Request readPut() throws WireException {
        return reader.read(putFrame, 0, putFrame.length);
    }

    @Benchmark
    public ByteSink writePut() {
        sink.reset();
        put.write(sink);
        return sink;
    }

    @Benchmark
    public ByteSink writeReplyToGet() {
        sink.reset();
        new ReplyFrame(1, found).write(sink);
        return sink;
    }

    /** The time is per entry. */
    @Benchmark
    @OperationsPerInvocation(ENTRIES)
    public PeerFrame readAppendEntries() throws WireException {
        return PeerReader.read(appendEntriesFrame, 0, appendEntriesFrame.length);
    }

    /** The time is per entry. */
    @Benchmark
    @OperationsPerInvocation(ENTRIES)
    public ByteSink writeAppendEntries() {
        sink.reset();
        PeerWriter.write(appendEntries, sink);
        return sink;
    }
}
