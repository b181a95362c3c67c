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
 * A pool of preallocated files, called spares, that are ready to become log segments.
 *
 * <p>Writing to a preallocated file changes no file system metadata, so a sync takes a single disk
 * write and cannot run out of space. New files are filled with zeros in the background, one chunk
 * at a time. A log write has to wait only if the next file is not ready. Obsolete segments are
 * reused without being cleared, because their old records fail the checksum under the segment's new
 * generation number.
 *
 * <p>An instance is created by the thread that opens storage and is then handed over to the writer
 * thread. Each background task writes a single chunk, and the writer does not touch the file until
 * that task has finished.
 */
final class SpareSegments implements Closeable {
    /**
     * The maximum number of spares to keep. The limit is higher than the number of segments that a
     * snapshot usually frees, because deleting the excess files stalls log writes.
     */
    private static final int MAX_READY = 6;

    /**
     * The number of spares to keep if the disk has room for fewer than {@link #AMPLE_SEGMENTS} more
     * segments.
     */
    private static final int MIN_READY = 2;

    private static final long AMPLE_SEGMENTS = 64;

    /**
     * The factor by which the free space reserve is reduced when a log's second segment is created.
     */
    private static final int SECOND_SEGMENT_RESERVE_DIVISOR = 8;

    /**
     * The number of bytes preallocated per write, which limits how long each write occupies the
     * disk.
     */
    static final int CHUNK_BYTES = 256 << 10;

    private final Segments segments;
    private final Disk disk;
    private final StorageConfig config;
    private final Deque<Path> ready = new ArrayDeque<>();
    private final ByteBuffer zeros;
    private int nextNumber;
    private Disk.@Nullable DiskFile growing;
    private Path growingPath;
    private int grownBytes;
    private @Nullable FutureTask<Integer> chunk;

    private SpareSegments(Segments segments) {
        this.segments = segments;
        this.disk = segments.disk();
        this.config = segments.config();
        this.growingPath = segments.spare(0);
        this.zeros = ByteBuffer.allocateDirect(Math.min(CHUNK_BYTES, config.segmentBytes()));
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
        return chunk != null && !chunk.isDone();
    }

    /**
     * Starts preallocating the next chunk of a spare, unless a chunk is already being written.
     * {@link #isReady} returns true once a spare is complete.
     *
     * @throws StorageException of kind DISK_FULL if this chunk or the previous chunk did not fit on
     *     the disk. The caller should retry later.
     */
    void fillSome() throws IOException {
        if (isFilling()) {
            return;
        }
        if (chunk != null) {
            finishChunk();
        }
        if (!isReady()) {
            beginChunk();
        }
        if (chunk != null && chunk.isDone()) {
            finishChunk();
        }
    }

    private void beginChunk() throws IOException {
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
        chunk = next;
        disk.background().execute(next);
    }

    /**
     * Returns the disk space that must remain free after a new file is created. A log with a single
     * segment may use most of the reserve, because compaction cannot free that segment until a
     * second segment exists.
     */
    private long reserveBytes() throws IOException {
        boolean isSecond = segments.generations().size() == 1;
        return config.reserveBytes() / (isSecond ? SECOND_SEGMENT_RESERVE_DIVISOR : 1);
    }

    /** Waits for the chunk in progress, and adds the file to the pool if it is now complete. */
    private void finishChunk() throws IOException {
        FutureTask<Integer> begun = Objects.requireNonNull(chunk);
        Disk.DiskFile file = Objects.requireNonNull(growing);
        chunk = null;
        try {
            grownBytes += begun.get();
        } catch (ExecutionException e) {
            // Delete the incomplete spare so that its space is available for other files.
            growing = null;
            file.close();
            disk.delete(growingPath);
            throw failure(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(
                    StorageException.Kind.CLOSED,
                    "the writer was interrupted while preallocating a log segment");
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

    /** Turns a spare into the next segment by writing the header and then renaming the file. */
    Disk.DiskFile makeSegment(SegmentHeader header, DiskFullRetry diskFullRetry)
            throws IOException {
        Check.argument(
                header.segmentBytes() == config.segmentBytes(),
                "the segment size differs from the preallocated size");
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
            if (chunk != null) {
                finishChunk();
            } else {
                fillSome();
            }
        }
    }

    /**
     * Turns an obsolete segment into a spare, or deletes it if there are enough spares.
     *
     * <p>The caller must sync the directory before the spare is used. Otherwise, a crash could
     * leave a file with its old name but new content.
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
            // Keep only one spare on a nearly full disk, to leave space for the next snapshot and
            // the state machine.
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
        if (chunk != null) {
            finishChunk();
        }
        if (growing != null) {
            growing.close();
            growing = null;
        }
    }

    /** A strategy for handling writes that fail because the disk is full. */
    interface DiskFullRetry {
        /** The strategy that fails immediately. It is used while storage is being opened. */
        DiskFullRetry NONE = Action::run;

        /** An action that can safely be retried from the beginning if the disk was full. */
        interface Action {
            void run() throws IOException;
        }

        /**
         * Retries the action until the disk has enough space for it. Any other failure is
         * propagated to the caller.
         */
        void untilSpaceIsAvailable(Action action) throws IOException;
    }
}
