package io.neurocache.raft.store;

import io.neurocache.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log's segment files at startup and determines which entries are valid.
 *
 * <p>Corruption is reported with its file and offset, and is never hidden by skipping entries. The
 * only invalid data that is tolerated is a final batch that was torn by a crash, as described in
 * {@link #scan}. This class does not modify any files, and is confined to the thread that opens
 * storage.
 */
final class LogRecovery {
    private static final int MAX_WINDOW_BYTES = 1 << 20;

    /** A segment file and its validated header. */
    private record Segment(Path path, SegmentHeader header) {}

    /**
     * The result of recovering the log.
     *
     * @param map the file positions of the entries after the snapshot
     * @param newest the segment to append to
     * @param scanned the result of scanning that segment
     * @param isSuperseded whether the log ends before the snapshot or conflicts with it. If so, all
     *     entries must be discarded and the log must restart after the snapshot.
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
     * The result of scanning a segment.
     *
     * @param end the offset at which the next record should be written
     * @param isEnded whether the segment was closed with a {@link LogRecord#END} record
     * @param isSealed whether the last record is a {@linkplain LogRecord#SEAL seal}
     * @param tornEnd the offset just after the last valid record header of a torn batch, or {@code
     *     end} if no batch is torn. The torn batch must be erased before anything is appended. If
     *     it were left in place and a new record ended exactly where a leftover record starts, the
     *     leftover record would become part of the log again.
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

    /**
     * Recovers the log, which must have at least one segment. {@link #checkNewest} must be called
     * first.
     */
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
                    ("%s starts with entry %s, but the snapshot ends with entry %s,"
                                    + " so the entries in between are missing")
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

    /**
     * Checks that the log extends at least to the last entry that the hard state recorded as being
     * on disk.
     */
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
                    "the log ends with entry %s, but entries up to %s had been written to disk"
                            .formatted(lastIndex, state.sealedIndex()));
        }
    }

    /**
     * Checks that the newest segment exists and has not been truncated. Without that segment, the
     * server cannot know which entries it has acknowledged, so it must not vote.
     */
    void checkNewest() throws IOException {
        List<Integer> generations = segments.generations();
        int newest = generations.isEmpty() ? 0 : generations.getLast();
        if (newest < state.generation() || newest == 0) {
            Path missing = segments.path(Math.max(1, state.generation()));
            throw StorageException.missing(missing + " is missing, so the end of the log is lost");
        }
        if (newest > state.generation() + 1) {
            throw StorageException.missing(
                    ("%s is older than the log: it records %s as the newest segment,"
                                    + " but %s newer segments exist")
                            .formatted(
                                    HardStateFiles.path(segments.directory(), 0),
                                    segments.path(state.generation()).getFileName(),
                                    newest - state.generation()));
        }
        try (Disk.DiskFile file = segments.open(newest, Disk.Access.READ)) {
            if (file.size() < segments.config().segmentBytes()) {
                // Reading the header throws an exception unless the segment was originally created
                // with this size.
                SegmentHeader.read(segments.path(newest), file);
            }
        }
    }

    /**
     * Returns the segments that make up the log, oldest first. The search goes backward from the
     * newest segment until it reaches a gap or a segment at which the log restarted. A gap is not
     * necessarily an error, because a crash can interrupt the removal of old segments. The caller
     * uses the first index to check that no required segment is missing.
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
                // The segment was recycled, but the disk lost the write of its new header.
                throw StorageException.corrupt(
                        path, 0, "the file's header belongs to segment " + header.generation());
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
                    "this segment does not continue the previous segment, which ends with entry "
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
            // This record replaces entries from segments that have since been deleted. The snapshot
            // includes everything before the record, so the in-memory index can restart here.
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
        // The term may be unknown (0) if the log starts immediately after the snapshot.
        long term = map.term(index);
        return term != snapshot.lastIncludedTerm() && (index > map.baseIndex() || term != 0);
    }

    /**
     * Scans a segment and distinguishes a torn write from corruption.
     *
     * <p>Each batch is synced before the next batch is written, so a crash can tear only the last
     * batch. That batch was never acknowledged, and any subset of its sectors may have reached the
     * disk. If an invalid record is followed by a valid record from a <em>later</em> batch, the
     * invalid record must once have been intact and is therefore corrupt. If no such record
     * follows, the invalid record belongs to the last batch, and the log is truncated there. Only
     * the newest segment can be torn, because a segment is closed with {@link LogRecord#END} before
     * its successor is created.
     *
     * <p>To make corruption detectable in the last batch as well, the writer appends a {@link
     * LogRecord#SEAL} when it becomes idle or shuts down.
     *
     * @throws StorageException of kind CORRUPT if the segment is corrupt. The exception reports the
     *     offset of the first invalid record.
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
                    reader.path,
                    end,
                    "found an invalid record in a segment that had been completely written");
        }
        int tornEnd = tornEnd(reader, end, record);
        return new Scanned(end, false, last != null && last.isSeal(), tornEnd);
    }

    /**
     * Scans the rest of the segment and returns the offset after the last valid record header of a
     * torn batch. A record from a later batch proves that the segment is corrupt, and causes an
     * exception.
     */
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
                        "the record is invalid, although it had been synced before the record at"
                                + " byte "
                                + reader.position()
                                + " was written");
            }
            tornEnd = reader.position() + LogRecord.HEAD_BYTES;
        }
        return tornEnd;
    }
}
