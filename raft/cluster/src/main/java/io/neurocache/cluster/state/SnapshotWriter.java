package io.neurocache.cluster.state;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.base.Check;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeIdentity;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.Encoded;
import io.neurocache.raft.wire.JsonRecords;
import io.neurocache.raft.wire.JsonText;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Writes a snapshot as JSON, with a line for each session and each key, so that only one of them
 * has to be in memory at a time. The caller compresses the output.
 *
 * <p>Confined to the thread that writes.
 */
public final class SnapshotWriter {
    static final String FORMAT = "neurocache-kv";

    /** The version of the format. */
    public static final int VERSION = 5;

    private static final int BUFFER_BYTES = 64 << 10;

    private final OutputStream out;
    private final ByteSink line = new ByteSink();
    private long lines;

    /** The number of catalog entries; negative while they are being written. */
    private long entries = -1;

    record Purge(long index, @JsonUnwrapped EdgeRequest.Purge.Scope scope) {}

    record Edge(
            long index,
            int member,
            String edge,
            @Encoded(Encoded.As.HEX) List<ByteString> fingerprints,
            @Default boolean draining,
            @Default boolean drained,
            @Default String zone,
            @Default("1") long cacheBytes) {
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
                    edge.cacheBytes());
        }

        KnownEdge known() {
            return new KnownEdge(
                    new EdgeIdentity(member, edge, fingerprints, draining, zone, cacheBytes),
                    drained);
        }
    }

    /** The numbers of lines, which reveal an incomplete file, and the cluster version. */
    record End(long sessions, long entries, long keys, @Default("1") int clusterVersion) {}

    private SnapshotWriter(OutputStream out) {
        this.out = out;
    }

    /**
     * Writes and flushes a complete snapshot. The stream must be buffered and is not closed.
     *
     * @param meta the position and configuration, at the same index as the snapshot
     */
    public static void write(KvSnapshot snapshot, SnapshotMeta meta, OutputStream out)
            throws IOException {
        Check.argument(
                snapshot.index() == meta.lastIncludedIndex(),
                "the snapshot and its metadata are at different indices",
                snapshot.index());
        try {
            new SnapshotWriter(out).document(snapshot, meta);
            out.flush();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private void document(KvSnapshot snapshot, SnapshotMeta meta) throws IOException {
        line.ascii("{\"format\":\"").ascii(FORMAT).ascii("\",\"version\":").number(VERSION);
        line.ascii(",\"lastIncludedIndex\":").number(meta.lastIncludedIndex());
        line.ascii(",\"lastIncludedTerm\":").number(meta.lastIncludedTerm());
        JsonRecords.write(meta.configuration(), line.ascii(",\"configuration\":"));
        line.ascii(",\n\"droppedSessions\":").number(snapshot.sessions.dropped());
        beginList(",\n\"sessions\":[");
        snapshot.sessions.forEach(this::session);
        line.ascii("\n],\n\"forgottenPurges\":").number(snapshot.lastDroppedPurge);
        beginList(",\n\"purges\":[");
        snapshot.view.scan(this::purge);
        long purges = lines;
        beginList("\n],\n\"edges\":[");
        snapshot.edges.forEach(each -> add(Edge.of(each)));
        beginList("\n],\n\"holders\":[");
        snapshot.holders.forEach(this::add);
        JsonRecords.write(snapshot.catalog, line.ascii("\n],\n\"catalog\":"));
        beginList(",\n\"entries\":[");
        snapshot.view.scan(this::inOrder);
        beginKeys();
        long all = snapshot.view.size();
        Check.invariant(
                all == 0 || entries == snapshot.catalog.count(), "missing entries", entries);
        Check.invariant(purges + entries + lines == all, "missing keys", lines);
        line.ascii("\n],\n\"end\":");
        JsonRecords.write(
                new End(snapshot.sessions.size(), entries, lines, snapshot.clusterVersion), line);
        line.ascii("}\n");
        flush();
    }

    private void beginList(String text) {
        line.ascii(text);
        lines = 0;
    }

    /** Writes the next cell of the table: first the catalog entries, then the keys. */
    private boolean inOrder(KvEntry cell) {
        if (CatalogCells.isCatalogKey(cell.key())) {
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

    /** Keys and sessions are written by hand: they are most of the file, and may be binary. */
    private void key(KvEntry entry) {
        next();
        JsonText.string(line.ascii("{\"key\":"), entry.key());
        JsonText.value(line, "value", "encoding", entry.value());
        line.ascii(",\"index\":").number(entry.index()).write('}');
    }

    /** Writes the next cell of the table if it is a purge. Returns whether it is. */
    private boolean purge(KvEntry cell) {
        if (!PurgeHistory.isPurge(cell)) {
            return false;
        }
        add(new Purge(cell.index(), PurgeHistory.purge(cell).purge().scope()));
        return true;
    }

    private void session(String client, ClientSession session) {
        next();
        JsonText.string(line.ascii("{\"client\":"), client);
        line.ascii(",\"results\":[");
        boolean first = true;
        // Counts back from the highest number, which may be 2^63-1 and have no successor.
        for (long back = Math.min(session.lastSeq(), ClientSession.WINDOW) - 1; back >= 0; back--) {
            long seq = session.lastSeq() - back;
            KvResult result = session.result(seq);
            if (result != null) {
                line.ascii(first ? "{\"seq\":" : ",{\"seq\":").number(seq);
                result(result);
                line.write('}');
                first = false;
            }
        }
        line.ascii("]}");
    }

    private void result(KvResult result) {
        switch (result) {
            case KvResult.Written(long index) -> line.ascii(",\"written\":").number(index);
            case KvResult.Deleted() -> line.ascii(",\"deleted\":true");
            case KvResult.NotFound() -> line.ascii(",\"deleted\":false");
            case KvResult.CasFailed(Content.Absent()) -> line.ascii(",\"actual\":null");
            case KvResult.CasFailed(Content.Value(var actual)) ->
                    JsonText.value(line, "actual", "encoding", actual);
            case KvResult.CasFailedWithoutValue() -> line.ascii(",\"casFailed\":true");
            case KvResult.Purged _, KvResult.Registered _, KvResult.Prefetch _ ->
                    throw new IllegalStateException("idempotent operations have no session");
            case KvResult.Rejected _ ->
                    throw new IllegalStateException("rejected writes are not recorded");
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
