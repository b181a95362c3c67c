package io.neurocache.raft.store;

import io.neurocache.base.Check;
import io.neurocache.raft.Entry;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.StableLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The file-based {@link StableLog} through which the Raft core reads persisted entries. The view is
 * confined to the core's thread and changes only on that thread, so the core never sees an entry
 * before being told that the entry is persisted.
 *
 * <p>Entries are read directly from the segment files, without locking or waiting for a sync. This
 * class needs no cache, because the core keeps recent entries in memory and the kernel caches the
 * files. {@link #read} stops before any entry that has been corrupted since the log was opened. If
 * the disk reports an error, that method throws {@link UncheckedIOException} and the node must
 * stop.
 */
final class LogView implements StableLog {
    /**
     * The number of recent segments in which entries are retained even though a snapshot includes
     * them.
     */
    private static final int RECENT_SEGMENTS = 2;

    private static final int WINDOW_BYTES = 64 << 10;
    private static final int MAX_OPEN_SEGMENTS = 8;

    /** A segment that is open for reading. The view is responsible for closing the file. */
    private record OpenSegment(SegmentHeader header, Disk.DiskFile file) {}

    private final Segments segments;
    private final SparseLogIndex map;
    private final ByteBuffer window = RecordReader.newWindow(WINDOW_BYTES);

    /** The open segments, ordered from least to most recently used. */
    private final Map<Integer, OpenSegment> open = new LinkedHashMap<>(16, 0.75f, true);

    private SnapshotMeta snapshot;

    /**
     * The generation (sequence number) of the newest known segment. Future entries will be in this
     * segment or a later segment.
     */
    private int newestGeneration;

    LogView(Segments segments, LogRecovery.Recovered found, SnapshotMeta snapshot) {
        this.segments = segments;
        this.map = found.map();
        this.newestGeneration = found.newest().generation();
        this.snapshot = snapshot;
    }

    @Override
    public SnapshotMeta snapshot() {
        return snapshot;
    }

    @Override
    public long firstIndex() {
        return map.baseIndex() + 1;
    }

    @Override
    public long lastIndex() {
        return map.lastIndex();
    }

    @Override
    public long term(long index) {
        return index == snapshot.lastIncludedIndex()
                ? snapshot.lastIncludedTerm()
                : map.term(index);
    }

    @Override
    public List<Entry> read(long from, long to, long maxBytes) {
        Check.argument(
                from > map.baseIndex(), "cannot read compacted entries, starting at index", from);
        Check.argument(to <= map.lastIndex(), "cannot read beyond the last entry, up to index", to);
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        long index = from;
        try {
            while (index <= to && (entries.isEmpty() || bytes < maxBytes)) {
                int had = entries.size();
                bytes = readSome(index, to, maxBytes, entries, bytes);
                Check.invariant(
                        entries.size() > had || bytes >= maxBytes,
                        "could not read any entries starting at index",
                        index);
                index = from + entries.size();
            }
        } catch (IOException e) {
            // If an entry is corrupt, return the entries that were read before it.
            if (!(e instanceof StorageException known
                    && known.kind() == StorageException.Kind.CORRUPT)) {
                throw new UncheckedIOException(e);
            }
        }
        return entries;
    }

    /**
     * Reads a contiguous run of entries from one segment into {@code entries}. Returns the total
     * size so far, or {@code maxBytes} if the next entry would exceed the limit.
     */
    private long readSome(long from, long to, long maxBytes, List<Entry> entries, long before)
            throws IOException {
        long bytes = before;
        SparseLogIndex.Place place = map.place(from);
        OpenSegment segment = segment(place.generation());
        RecordReader reader =
                new RecordReader(
                        segments.path(place.generation()),
                        segment.file(),
                        segment.header(),
                        window);
        reader.seek(place.offset());
        long index = from;
        while (index <= Math.min(to, place.lastIndex())) {
            LogRecord record = reader.head();
            if (record == null || (!record.isSeal() && record.index() > index)) {
                throw StorageException.corrupt(
                        reader.path,
                        reader.position(),
                        "cannot find the record for entry " + index);
            }
            if (!record.isSeal() && record.index() == index) {
                if (record.term() != map.term(index)) {
                    throw StorageException.corrupt(
                            reader.path,
                            reader.position(),
                            "found an outdated record for entry " + index);
                }
                Entry entry = reader.entry(record);
                if (!entries.isEmpty() && bytes + entry.sizeBytes() > maxBytes) {
                    return maxBytes;
                }
                entries.add(entry);
                bytes += entry.sizeBytes();
                index++;
            }
            reader.skip(record);
        }
        return bytes;
    }

    private OpenSegment segment(int generation) throws IOException {
        OpenSegment known = open.get(generation);
        if (known != null) {
            return known;
        }
        if (open.size() == MAX_OPEN_SEGMENTS) {
            close(open.keySet().iterator().next());
        }
        Path path = segments.path(generation);
        Disk.DiskFile file = segments.open(generation, Disk.Access.READ);
        try {
            OpenSegment segment = new OpenSegment(SegmentHeader.read(path, file), file);
            open.put(generation, segment);
            return segment;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Adds entries that are now on disk. */
    void add(List<Entry> entries, List<Piece> pieces) {
        int at = 0;
        for (Piece piece : pieces) {
            int offset = piece.offset();
            for (int i = 0; i < piece.entries(); i++) {
                Entry entry = entries.get(at);
                map.add(piece.generation(), offset, entry.index(), entry.term());
                offset += LogRecord.sizeBytes(Payloads.bytes(entry.payload()).length());
                at++;
            }
            newestGeneration = piece.generation();
        }
        Check.invariant(
                at == entries.size(),
                "some entries have no file position; number of positions:",
                at);
    }

    /** A run of consecutive entries that starts at {@code offset} in one segment. */
    record Piece(int generation, int offset, int entries) {}

    /** Removes the entries up to and including {@code upTo}, which the snapshot must include. */
    void compact(long upTo, SnapshotMeta current) {
        snapshot = current;
        map.compact(upTo, upTo == current.lastIncludedIndex() ? current.lastIncludedTerm() : 0);
    }

    /** Returns the generation of the oldest segment that is still needed. */
    int firstGeneration() {
        return map.firstGeneration(newestGeneration);
    }

    /**
     * Returns the index up to which the log must be compacted so that only the newest {@code
     * segmentCount} segments remain. The count must be at least 1.
     */
    long lastIndexBeforeNewest(int segmentCount) {
        return map.lastIndexBefore(newestGeneration - segmentCount + 1);
    }

    @Override
    public long bulkyIndex() {
        return segmentCount() > RECENT_SEGMENTS ? lastIndexBeforeNewest(RECENT_SEGMENTS) : 0;
    }

    /** Returns the number of segments that the log needs, which is at least 1. */
    int segmentCount() {
        return newestGeneration - firstGeneration() + 1;
    }

    /** Discards all entries, so that the log continues after the given snapshot. */
    void reset(SnapshotMeta restored) {
        snapshot = restored;
        map.reset(restored.lastIncludedIndex(), restored.lastIncludedTerm());
    }

    /**
     * Closes all open segments older than {@code generation}, because their files are about to be
     * recycled.
     */
    void closeBefore(int generation) throws IOException {
        for (int known : List.copyOf(open.keySet())) {
            if (known < generation) {
                close(known);
            }
        }
    }

    private void close(int generation) throws IOException {
        OpenSegment segment = open.remove(generation);
        if (segment != null) {
            segment.file().close();
        }
    }
}
