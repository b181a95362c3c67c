package io.neurocache.raft.store;

import io.neurocache.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the segments of the log in order and determines which entries are valid.
 *
 * <p>Changes no file. It reports corruption with file and offset and never skips entries to repair
 * it. The one exception is a torn last batch, see {@link #scan}. Confined to the thread that opens
 * storage.
 */
final class LogRecovery {
    private static final int MAX_WINDOW_BYTES = 1 << 20;

    private record Segment(Path path, SegmentHeader header) {}

    /**
     * The recovered log.
     *
     * @param map the positions of the entries after the snapshot
     * @param newest the segment to append to
     * @param scanned the scan result of that segment
     * @param isSuperseded whether the snapshot replaces every entry, because the log ends before it
     *     or contradicts it. The log must then restart
     * @param lastIndex the index of the last entry on disk
     * @param lastTerm the term of that entry
     */
    record Recovered(
            SparseLogIndex map,
            SegmentHeader newest,
            Scanned scanned,
            boolean isSuperseded,
            long lastIndex,
            long lastTerm) {}

    /**
     * The result of a scan.
     *
     * @param end the offset for the next record
     * @param isEnded whether the segment was completed
     * @param isSealed whether the last record is a seal
     * @param tornEnd the end of valid records of a torn batch after {@code end}; {@code end} if no
     *     batch is torn. They must be overwritten before anything is appended. Otherwise a later
     *     record that ends exactly where one of them starts would make it valid again
     */
    record Scanned(int end, boolean isEnded, boolean isSealed, int tornEnd) {}

    private final Segments segments;
    private final HardStateFiles.Content state;
    private final SnapshotMeta snapshot;
    private final SparseLogIndex map = new SparseLogIndex();
    private final ByteBuffer window;

    LogRecovery(Segments segments, HardStateFiles.Content state, SnapshotMeta snapshot) {
        this.segments = segments;
        this.state = state;
        this.snapshot = snapshot;
        this.window =
                RecordReader.newWindow(
                        Math.min(MAX_WINDOW_BYTES, segments.config().segmentBytes()));
    }

    /** Recovers the log from at least one segment; call {@link #checkNewest} first. */
    Recovered recover() throws IOException {
        List<Segment> valid = readHeaders(segments.generations());
        Segment oldest = valid.getFirst();
        map.reset(oldest.header().firstIndex() - 1, oldest.header().termBefore());
        for (Segment segment : valid.subList(0, valid.size() - 1)) {
            replay(segment, false);
        }
        Scanned scanned = replay(valid.getLast(), true);
        if (map.baseIndex() > snapshot.lastIncludedIndex()) {
            throw StorageException.missing(
                    "%s starts with entry %s, but earlier ones are missing: the snapshot ends with entry %s"
                            .formatted(
                                    oldest.path(),
                                    map.baseIndex() + 1,
                                    snapshot.lastIncludedIndex()));
        }
        long lastIndex = map.lastIndex();
        long lastTerm = map.term(lastIndex);
        checkEnd(valid.getLast(), scanned, lastIndex, lastTerm);
        boolean isSuperseded = isSuperseded();
        if (isSuperseded) {
            map.reset(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        } else {
            map.compact(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        }
        SegmentHeader newest = valid.getLast().header();
        return new Recovered(map, newest, scanned, isSuperseded, lastIndex, lastTerm);
    }

    /** Checks that the log still has the entry that it was sealed with. */
    private void checkEnd(Segment newest, Scanned scanned, long lastIndex, long lastTerm)
            throws StorageException {
        SegmentHeader header = newest.header();
        boolean hasRestarted = header.isRestart() && header.generation() > state.generation();
        boolean isComplete =
                lastTerm > state.sealedTerm()
                        || (lastTerm == state.sealedTerm() && lastIndex >= state.sealedIndex());
        if (!hasRestarted && !isComplete) {
            throw StorageException.corrupt(
                    newest.path(),
                    scanned.end(),
                    "the log ends with entry %s, but had entry %s on disk"
                            .formatted(lastIndex, state.sealedIndex()));
        }
    }

    /**
     * Checks that the segment with the end of the log exists and is not truncated. Otherwise the
     * server cannot know which entries it has acknowledged, and must not vote.
     */
    void checkNewest() throws IOException {
        List<Integer> generations = segments.generations();
        int newest = generations.isEmpty() ? 0 : generations.getLast();
        if (newest < state.generation() || newest == 0) {
            Path missing = segments.path(Math.max(1, state.generation()));
            throw StorageException.missing(missing + " is missing, which has the end of the log");
        }
        if (newest > state.generation() + 1) {
            throw StorageException.missing(
                    "%s is older than the log: it has %s as the newest segment, but there are %s newer ones"
                            .formatted(
                                    HardStateFiles.path(segments.directory(), 0),
                                    segments.path(state.generation()).getFileName(),
                                    newest - state.generation()));
        }
        try (Disk.DiskFile file = segments.open(newest, Disk.Access.READ)) {
            if (file.size() < segments.config().segmentBytes()) {
                // Throws unless the segment was created with this size.
                SegmentHeader.read(segments.path(newest), file);
            }
        }
    }

    /**
     * Returns the headers of the valid segments: from the newest back to a missing one, or to where
     * the log restarted. A crash may interrupt the removal of older ones, so the first index
     * decides whether all needed ones exist.
     */
    private List<Segment> readHeaders(List<Integer> generations) throws IOException {
        List<Segment> valid = new ArrayList<>();
        int expected = generations.getLast();
        for (int i = generations.size() - 1; i >= 0 && generations.get(i) == expected; i--) {
            Path path = segments.path(expected);
            SegmentHeader header;
            try (Disk.DiskFile file = segments.open(expected, Disk.Access.READ)) {
                header = SegmentHeader.read(path, file);
            }
            if (header.logId() != state.logId()) {
                throw new StorageException(
                        StorageException.Kind.FOREIGN_FILE, path + " belongs to a different log");
            }
            if (header.generation() != expected) {
                // A recycled segment whose new header the disk has lost.
                throw StorageException.corrupt(
                        path, 0, "it has the header of segment " + header.generation());
            }
            valid.addFirst(new Segment(path, header));
            if (header.isRestart()) {
                break;
            }
            expected--;
        }
        return valid;
    }

    private Scanned replay(Segment segment, boolean isLast) throws IOException {
        SegmentHeader header = segment.header();
        if (header.firstIndex() != map.lastIndex() + 1
                || header.termBefore() != map.term(map.lastIndex())) {
            throw StorageException.corrupt(
                    segment.path(),
                    0,
                    "it does not continue the previous segment, which ends with entry "
                            + map.lastIndex());
        }
        try (Disk.DiskFile file = segments.open(header.generation(), Disk.Access.READ)) {
            return scan(segment, new RecordReader(segment.path(), file, header, window), isLast);
        }
    }

    private void replay(Segment segment, int offset, LogRecord record) throws StorageException {
        long index = record.index();
        if (record.isSeal()) {
            return;
        }
        if (index >= 1 && index <= map.baseIndex()) {
            // The truncated entries were in segments that no longer exist; the snapshot covers all
            // of them.
            map.reset(index - 1, 0);
        }
        if (index < 1
                || index > map.lastIndex() + 1
                || record.term() < map.term(index - 1)
                || record.term() < 1) {
            throw StorageException.corrupt(
                    segment.path(),
                    offset,
                    "entry " + index + " cannot follow entry " + map.lastIndex());
        }
        map.add(segment.header().generation(), offset, index, record.term());
    }

    private boolean isSuperseded() {
        long index = snapshot.lastIncludedIndex();
        if (map.lastIndex() < index) {
            return true;
        }
        // If the log starts after the snapshot, this term may be unknown (0).
        long term = map.term(index);
        return term != snapshot.lastIncludedTerm() && (index > map.baseIndex() || term != 0);
    }

    /**
     * Scans a segment after a crash and distinguishes a torn tail from corruption.
     *
     * <p>Each batch is synced before the next one is written. A crash can therefore tear only the
     * last batch, any subset of whose sectors may be on disk, and which was never acknowledged. If
     * an invalid record is followed by a valid one that started a <em>later</em> batch, the invalid
     * one had been on disk and is corrupt. Without such a record, the invalid data belongs to the
     * last batch and is truncated. A segment with a successor was completed by a {@link
     * LogRecord#END} before that was created, so nothing in it can be torn.
     *
     * <p>For the last batch, the proof is a {@link LogRecord#SEAL}, which the writer adds when it
     * is idle or closed.
     *
     * @throws StorageException of kind CORRUPT, with the offset of the first invalid record
     */
    private Scanned scan(Segment segment, RecordReader reader, boolean isLast) throws IOException {
        reader.seek(SegmentHeader.BYTES);
        LogRecord last = null;
        LogRecord record = reader.head();
        while (record != null && reader.isIntact(record)) {
            replay(segment, reader.position(), record);
            reader.skip(record);
            last = record;
            record = record.type() == LogRecord.END ? null : reader.head();
        }
        int end = reader.position();
        boolean isEnded = last != null && last.type() == LogRecord.END;
        if (isEnded) {
            return new Scanned(end, true, true, end);
        }
        if (!isLast) {
            throw StorageException.corrupt(
                    reader.path, end, "a record is invalid, although a later segment exists");
        }
        int tornEnd = tornEnd(reader, end, record);
        return new Scanned(end, false, last != null && last.isSeal(), tornEnd);
    }

    /** Searches the rest of the segment for records that reveal its end. */
    private static int tornEnd(RecordReader reader, int end, @Nullable LogRecord first)
            throws IOException {
        int tornEnd = first == null ? end : end + LogRecord.HEAD_BYTES;
        while (reader.skipUnit()) {
            LogRecord record = reader.head();
            if (record == null) {
                continue;
            }
            if (record.batchStart() > end) {
                throw StorageException.corrupt(
                        reader.path,
                        end,
                        "a record is invalid that was on disk before the one at byte "
                                + reader.position()
                                + " was written");
            }
            tornEnd = reader.position() + LogRecord.HEAD_BYTES;
        }
        return tornEnd;
    }
}
