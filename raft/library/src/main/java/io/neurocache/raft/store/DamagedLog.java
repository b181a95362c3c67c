package io.neurocache.raft.store;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.HardState;
import io.neurocache.raft.Payload;
import io.neurocache.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A log with damaged records or segments. Reads all others to determine how far the log went.
 *
 * <p>The last entry of a log may have been acknowledged, so the server must vote as if it still had
 * it. That holds for every record here, also for those of a torn last batch: a leader created each
 * of them, and every later leader has an entry of a later term.
 *
 * <p>Changes no file. Confined to the thread that opens storage.
 */
final class DamagedLog {
    private static final int WINDOW_BYTES = 1 << 20;

    private final Segments segments;
    private final HardStateFiles.Content state;
    private final SnapshotMeta snapshot;
    private final ByteBuffer window = RecordReader.newWindow(WINDOW_BYTES);
    private HardState hardState;
    private Configuration configuration;

    /** The snapshot is the latest intact one, or {@link SnapshotMeta#NONE}. */
    DamagedLog(Segments segments, HardStateFiles.Content state, SnapshotMeta snapshot) {
        this.segments = segments;
        this.state = state;
        this.snapshot = snapshot;
        this.hardState =
                state.hardState()
                        .repairing(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm())
                        .repairing(state.sealedIndex(), state.sealedTerm());
        this.configuration = snapshot.configuration();
    }

    void read() throws IOException {
        for (int generation : segments.generations()) {
            Path path = segments.path(generation);
            try (Disk.DiskFile file = segments.open(generation, Disk.Access.READ)) {
                SegmentHeader header = header(path, file, generation);
                hardState = hardState.repairing(header.firstIndex() - 1, header.termBefore());
                if (file.size() > SegmentHeader.BYTES) {
                    read(new RecordReader(path, file, header, window));
                }
            }
        }
    }

    /** Reads a header, or derives what is needed to read the records if it is damaged. */
    private SegmentHeader header(Path path, Disk.DiskFile file, int generation) throws IOException {
        SegmentHeader derived =
                new SegmentHeader(
                        state.logId(), generation, 1, 0, Math.toIntExact(file.size()), false);
        try {
            SegmentHeader header = SegmentHeader.read(path, file);
            return header.generation() == generation ? header : derived;
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.CORRUPT) {
                throw e;
            }
            return derived;
        }
    }

    private void read(RecordReader reader) throws IOException {
        reader.seek(SegmentHeader.BYTES);
        boolean hasMore = true;
        while (hasMore) {
            LogRecord record = reader.head();
            if (record == null) {
                hasMore = reader.skipUnit();
                continue;
            }
            hardState = hardState.repairing(record.index(), record.term());
            if (record.type() == LogRecord.RECONFIGURE
                    && reader.isIntact(record)
                    && reader.entry(record).payload()
                            instanceof Payload.Reconfigure(Configuration members)) {
                configuration = members;
            }
            reader.skip(record);
        }
    }

    /** Returns the hard state of a server that has lost this log. */
    HardState hardState() {
        return hardState;
    }

    /** Returns the latest readable configuration; empty if the files have no configuration. */
    Configuration configuration() {
        return configuration;
    }

    /** Returns a log that ends with the snapshot and continues in a new segment. */
    LogRecovery.Recovered restarted() throws IOException {
        SparseLogIndex map = new SparseLogIndex();
        map.reset(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        int newest = segments.generations().getLast();
        return new LogRecovery.Recovered(
                map,
                new SegmentHeader(state.logId(), newest, 1, 0, 0, false),
                new LogRecovery.Scanned(SegmentHeader.BYTES, true, true, SegmentHeader.BYTES),
                true,
                snapshot.lastIncludedIndex(),
                snapshot.lastIncludedTerm());
    }
}
