package io.neurocache.cluster.state;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeIdentity;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.LeaseHolder;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.server.StateMachine;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.Encoded;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.JsonRecords;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Captures the state of a {@link KvStateMachine} so that another thread can write it as a snapshot.
 * Each instance can be written only once. The snapshot is a JSON document with one line per session
 * and per key, so it can be streamed without being held in memory. The caller is responsible for
 * compressing the output.
 */
public final class SnapshotWriter implements StateMachine.Frozen {
    static final String FORMAT = "neurocache-kv";

    public static final int VERSION = 5;

    private static final int BUFFER_BYTES = 64 << 10;

    private final long index;
    private final KvTable.View view;
    private final SessionTable sessions;
    private final long lastDroppedPurge;
    private final Catalog.Position catalog;
    private final List<EdgeTable.Announcement> edges;
    private final List<LeaseHolder> holders;
    private final int clusterVersion;
    private final ByteSink line = new ByteSink();
    private OutputStream out = OutputStream.nullOutputStream();
    private long lines;

    /** The number of catalog entries in the snapshot, or -1 until all of them have been written. */
    private long entries = -1;

    /** The JSON form of an entry in the purge history. */
    record Purge(long index, @JsonUnwrapped EdgeRequest.Purge.Scope scope) {}

    /** The JSON form of an announcement in the {@link EdgeTable}. */
    record Edge(
            long index,
            int member,
            String edge,
            @Encoded(Encoded.As.HEX) List<ByteString> fingerprints,
            @Default boolean draining,
            @Default boolean drained,
            @Default String zone,
            @Default("1") long cacheBytes,
            @Default boolean empty) {
        static Edge of(EdgeTable.Announcement last) {
            EdgeIdentity edge = last.edge().identity();
            return new Edge(
                    last.index(),
                    edge.member(),
                    edge.address(),
                    edge.fingerprints(),
                    edge.isDraining(),
                    last.edge().isDrained(),
                    edge.zone(),
                    edge.cacheBytes(),
                    edge.isEmpty());
        }

        KnownEdge known() {
            return new KnownEdge(
                    new EdgeIdentity(member, edge, fingerprints, draining, zone, cacheBytes, empty),
                    drained);
        }
    }

    /**
     * The snapshot's trailer. It contains the cluster version and the item counts, which allow a
     * reader to detect an incomplete file.
     */
    record End(long sessions, long entries, long keys, @Default("1") int clusterVersion) {}

    SnapshotWriter(KvStateMachine machine, KvTable.View view) {
        this.index = machine.appliedIndex();
        this.view = view;
        this.sessions = machine.sessions.copy();
        this.lastDroppedPurge = machine.purges.lastDropped();
        this.catalog = machine.catalog.position();
        this.edges = machine.edges.list();
        this.holders = machine.edges.holders();
        this.clusterVersion = machine.clusterVersion;
    }

    @Override
    public void write(SnapshotMeta meta, OutputStream target) throws IOException {
        Check.argument(
                index == meta.lastIncludedIndex(),
                "the snapshot metadata does not match the applied index",
                index);
        out = target;
        try {
            document(meta);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    @Override
    public void close() {
        view.close().run();
    }

    private void document(SnapshotMeta meta) {
        line.ascii("{\"format\":\"").ascii(FORMAT).ascii("\",\"version\":").number(VERSION);
        line.field("lastIncludedIndex", meta.lastIncludedIndex());
        line.field("lastIncludedTerm", meta.lastIncludedTerm());
        JsonRecords.write(meta.configuration(), line.ascii(",\"configuration\":"));
        line.ascii(",\n\"droppedSessions\":").number(sessions.dropped());
        beginList(",\n\"sessions\":[");
        sessions.forEach(this::session);
        line.ascii("\n],\n\"forgottenPurges\":").number(lastDroppedPurge);
        beginList(",\n\"purges\":[");
        view.scan().accept(this::purge);
        long purges = lines;
        beginList("\n],\n\"edges\":[");
        edges.forEach(each -> add(Edge.of(each)));
        beginList("\n],\n\"holders\":[");
        holders.forEach(this::add);
        JsonRecords.write(catalog, line.ascii("\n],\n\"catalog\":"));
        beginList(",\n\"entries\":[");
        view.scan().accept(this::inOrder);
        beginKeys();
        long all = view.size();
        Check.invariant(all == 0 || entries == catalog.count(), "missing entries", entries);
        Check.invariant(purges + entries + lines == all, "missing keys", lines);
        line.ascii("\n],\n\"end\":");
        JsonRecords.write(new End(sessions.size(), entries, lines, clusterVersion), line);
        line.ascii("}\n");
        flush();
    }

    private void beginList(String text) {
        line.ascii(text);
        lines = 0;
    }

    /**
     * Writes a table entry to its section of the snapshot. The table yields the catalog entries
     * first, followed by the client keys.
     */
    private boolean inOrder(KvEntry cell) {
        if (cell.key().startsWith(CatalogCells.PREFIX)) {
            add(CatalogCells.entry(cell));
        } else if (!PurgeHistory.isPurge(cell)) {
            beginKeys();
            key(cell);
        }
        return true;
    }

    private void beginKeys() {
        if (entries < 0) {
            entries = lines;
            beginList("\n],\n\"keys\":[");
        }
    }

    private void add(Object record) {
        next();
        JsonRecords.write(record, line);
    }

    /**
     * Writes one key-value entry. Keys and sessions have hand-written serialization because they
     * make up most of the file and may contain binary data.
     */
    private void key(KvEntry entry) {
        next();
        line.ascii("{\"key\":").string(entry.key());
        line.value("value", "encoding", entry.value());
        line.field("index", entry.index()).write('}');
    }

    /**
     * Writes a table entry if it is a purge. Returns false for any other entry, which ends the
     * scan.
     */
    private boolean purge(KvEntry cell) {
        if (!PurgeHistory.isPurge(cell)) {
            return false;
        }
        add(new Purge(cell.index(), PurgeHistory.purge(cell).purge().scope()));
        return true;
    }

    private void session(String client, ClientSession session) {
        next();
        line.ascii("{\"client\":").string(client);
        line.ascii(",\"results\":[");
        boolean first = true;
        // Iterate over the distance from the last sequence number to avoid an overflow at 2^63-1.
        for (long back = Math.min(session.lastSeq(), ClientSession.WINDOW) - 1; back >= 0; back--) {
            long seq = session.lastSeq() - back;
            Reply result = session.result(seq);
            if (result != null) {
                line.ascii(first ? "{\"seq\":" : ",{\"seq\":").number(seq);
                result(result);
                line.write('}');
                first = false;
            }
        }
        line.ascii("]}");
    }

    private void result(Reply result) {
        switch (result) {
            case Reply.Written(long at) -> line.field("written", at);
            case Reply.Done() -> line.ascii(",\"deleted\":true");
            case Reply.Failed(var code, var _) when code == ErrorCode.NOT_FOUND ->
                    line.ascii(",\"deleted\":false");
            case Reply.CasFailed(Content actual, var _) -> actual.write("actual", "encoding", line);
            default -> line.ascii(",\"casFailed\":true");
        }
    }

    private void next() {
        if (line.length() >= BUFFER_BYTES) {
            flush();
        }
        line.ascii(lines == 0 ? "\n" : ",\n");
        lines++;
    }

    private void flush() {
        try {
            out.write(line.array(), 0, line.length());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        line.reset();
    }
}
