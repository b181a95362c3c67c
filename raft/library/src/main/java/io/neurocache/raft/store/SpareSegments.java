package io.neurocache.raft.store;

import io.neurocache.base.Check;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/**
 * Preallocated files that are ready to become the next segment.
 *
 * <p>Writing to such a file changes no metadata, so a sync is a single disk write and cannot fail
 * because the disk is full. New files are filled with zeros chunk by chunk in the background, so a
 * batch waits for zeros only if the log catches up with them. Segments that are no longer needed
 * are reused as they are: the checksums of their old records are invalid under the new generation.
 *
 * <p>Confined to the thread that opens storage, then to the writer. The background task only writes
 * one chunk to the growing file, which the writer does not touch until the chunk is done.
 */
final class SpareSegments implements Closeable {
    /** More segments than a snapshot usually releases. Others are deleted, which stalls the log. */
    private static final int MAX_READY = 6;

    /** Only this many are kept on a disk with space for fewer than {@link #AMPLE_SEGMENTS}. */
    private static final int MIN_READY = 2;

    private static final long AMPLE_SEGMENTS = 64;

    /** Even the second segment of a log leaves the reserve divided by this number free. */
    private static final int LAST_RESERVE_SHARE = 8;

    /** The size of a chunk, which limits how long it keeps the disk busy. */
    static final int PIECE_BYTES = 256 << 10;

    private final Segments segments;
    private final Disk disk;
    private final StorageConfig config;
    private final Deque<Path> ready = new ArrayDeque<>();
    private final ByteBuffer zeros;
    private int nextNumber;
    private Disk.@Nullable DiskFile growing;
    private Path growingPath;
    private int grownBytes;
    private @Nullable FutureTask<Integer> piece;

    private SpareSegments(Segments segments) {
        this.segments = segments;
        this.disk = segments.disk();
        this.config = segments.config();
        this.growingPath = segments.spare(0);
        this.zeros = ByteBuffer.allocateDirect(Math.min(PIECE_BYTES, config.segmentBytes()));
    }

    /** Opens the complete spares and deletes those that a crash left unfinished. */
    static SpareSegments open(Segments segments) throws IOException {
        SpareSegments spares = new SpareSegments(segments);
        for (int number : segments.spares()) {
            spares.nextNumber = number + 1;
            spares.offer(segments.spare(number));
        }
        return spares;
    }

    boolean isReady() {
        return !ready.isEmpty();
    }

    boolean isFilling() {
        return piece != null && !piece.isDone();
    }

    /**
     * Starts to write the next chunk of a spare segment, unless one is in progress. {@link
     * #isReady} reports when a spare is complete.
     *
     * @throws StorageException of kind DISK_FULL if there is no space for this chunk or the last
     *     one; retry later
     */
    void fillSome() throws IOException {
        if (isFilling()) {
            return;
        }
        if (piece != null) {
            finishPiece();
        }
        if (!isReady()) {
            beginPiece();
        }
        if (piece != null && piece.isDone()) {
            finishPiece();
        }
    }

    private void beginPiece() throws IOException {
        Disk.DiskFile file = growing;
        if (file == null) {
            growingPath = segments.spare(nextNumber);
            long wanted = config.segmentBytes() + reserveBytes();
            if (disk.usableBytes(segments.directory()) < wanted) {
                throw StorageException.diskFull(growingPath, wanted);
            }
            file = disk.open(growingPath, Disk.Access.WRITE_SYNCED);
            nextNumber++;
            growing = file;
            grownBytes = 0;
        }
        Disk.DiskFile target = file;
        int from = grownBytes;
        int length = Math.min(zeros.capacity(), config.segmentBytes() - from);
        FutureTask<Integer> next =
                new FutureTask<>(() -> {
                    target.write(zeros.clear().limit(length), from);
                    return length;
                });
        piece = next;
        disk.background().execute(next);
    }

    /**
     * Returns the space that a new file must leave free. A log with a single segment may use most
     * of the reserve, because no snapshot can release that segment until a second one exists.
     */
    private long reserveBytes() throws IOException {
        boolean isSecond = segments.generations().size() == 1;
        return config.reserveBytes() / (isSecond ? LAST_RESERVE_SHARE : 1);
    }

    /** Waits for the chunk in progress and counts it. */
    private void finishPiece() throws IOException {
        FutureTask<Integer> begun = Objects.requireNonNull(piece);
        Disk.DiskFile file = Objects.requireNonNull(growing);
        piece = null;
        try {
            grownBytes += begun.get();
        } catch (ExecutionException e) {
            // Release the space, which others need more than half a spare does.
            growing = null;
            file.close();
            disk.delete(growingPath);
            throw failure(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(
                    StorageException.Kind.CLOSED,
                    "the writer was interrupted while it filled a spare segment");
        }
        if (grownBytes == config.segmentBytes()) {
            file.close();
            growing = null;
            ready.add(growingPath);
        }
    }

    private static IOException failure(@Nullable Throwable cause) {
        return switch (cause) {
            case IOException failure -> failure;
            case RuntimeException failure -> throw failure;
            case Error failure -> throw failure;
            case null, default -> new IOException(cause);
        };
    }

    /** Creates the next segment: first writes the header to a spare, then renames it. */
    Disk.DiskFile makeSegment(SegmentHeader header, DiskFullRetry diskFullRetry)
            throws IOException {
        Check.argument(
                header.segmentBytes() == config.segmentBytes(), "spares have a different size");
        diskFullRetry.untilSpaceIsAvailable(this::fillWhole);
        Path spare = ready.getFirst();
        Path segment = segments.path(header.generation());
        Disk.DiskFile file = disk.open(spare, Disk.Access.WRITE_SYNCED);
        try {
            diskFullRetry.untilSpaceIsAvailable(() -> file.write(header.encoded(), 0));
            diskFullRetry.untilSpaceIsAvailable(() -> disk.rename(spare, segment));
            segments.syncDirectory();
        } catch (IOException e) {
            file.close();
            throw e;
        }
        ready.removeFirst();
        return file;
    }

    private void fillWhole() throws IOException {
        while (!isReady()) {
            if (piece != null) {
                finishPiece();
            } else {
                fillSome();
            }
        }
    }

    /**
     * Keeps a segment that is no longer needed as a spare, or deletes it.
     *
     * <p>The caller must sync the directory before the spare is used. After a crash, a file with
     * its old name must have its old content.
     */
    void recycle(Path segment) throws IOException {
        if (!wantsMore()) {
            disk.delete(segment);
            return;
        }
        Path spare = segments.spare(nextNumber++);
        disk.rename(segment, spare);
        offer(spare);
    }

    private boolean wantsMore() throws IOException {
        long space = disk.usableBytes(segments.directory()) / config.segmentBytes();
        if (space == 0) {
            // The next snapshot and the state machine need the space more than a second spare.
            return ready.isEmpty();
        }
        return ready.size() < (space < AMPLE_SEGMENTS ? MIN_READY : MAX_READY);
    }

    private void offer(Path spare) throws IOException {
        long size;
        try (Disk.DiskFile file = disk.open(spare, Disk.Access.READ)) {
            size = file.size();
        }
        if (size == config.segmentBytes() && wantsMore()) {
            ready.add(spare);
        } else {
            disk.delete(spare);
        }
    }

    @Override
    public void close() throws IOException {
        if (piece != null) {
            finishPiece();
        }
        if (growing != null) {
            growing.close();
            growing = null;
        }
    }

    /** How to react to a full disk. */
    interface DiskFullRetry {
        /** Fails immediately. The disk must have space when storage is opened. */
        DiskFullRetry NONE = Action::run;

        /** An action that can be repeated from its start if the disk was full. */
        interface Action {
            void run() throws IOException;
        }

        /** Repeats the action until the disk has space for it. Any other failure is thrown. */
        void untilSpaceIsAvailable(Action action) throws IOException;
    }
}
