package io.neurocache.raft.store;

import io.neurocache.base.Check;
import io.neurocache.raft.HardState;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.store.SpareSegments.DiskFullRetry;
import io.neurocache.raft.store.StorageOpening.Opened;
import io.neurocache.raft.store.WriteQueue.PersistRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes and syncs a node's log and hard state on a dedicated thread, and installs received
 * snapshots.
 *
 * <p>The writer uses group commit: it writes all requests that arrived during the previous sync,
 * syncs once, and reports the ticket (sequence number) of the last request. It also preallocates a
 * {@linkplain SpareSegments spare file} for the next segment, and appends a {@linkplain
 * LogRecord#SEAL seal} when the log becomes idle.
 *
 * <p>If the disk is full, the writer retries indefinitely with exponential backoff, starting at
 * 1/32 of the maximum delay. Pending writes are kept but not acknowledged while the disk is full,
 * and any space that compaction frees is used immediately. Every other failure is fatal. The writer
 * reports the failure once and then stops writing and acknowledging.
 *
 * <p>{@link #start} and {@link #stop} are called by the owner of the storage. All writing happens
 * on the writer thread, which calls {@link #runOnce} in a loop.
 */
final class LogWriter implements Disk.Writer {
    private static final int INITIAL_BACKOFF_DIVISOR = 32;

    /**
     * The number of spare bytes to preallocate for each byte written to the log, chosen so that the
     * next segment is ready in time.
     */
    private static final int SPARE_GROWTH_FACTOR = 2;

    /**
     * The minimum number of steps in which a spare segment is preallocated, so that a full disk is
     * detected early.
     */
    private static final int MIN_STEPS = 16;

    /**
     * How long the log must be idle before the writer preallocates a spare segment ahead of
     * schedule.
     */
    private static final long QUIET_NANOS = 5_000_000;

    final WriteQueue queue;
    private final Segments segments;
    private final StorageConfig config;
    private final StorageListener listener;
    private final LongSupplier nanoClock;
    private final HardStateFiles state;
    private final SpareSegments spares;
    private final SegmentAppender appender;
    private final SnapshotStore snapshots;
    private Disk.@Nullable WriterThread thread;

    /**
     * The highest ticket that is on disk. This field is written last in order to publish the file
     * positions of the persisted writes to the core's thread.
     */
    private volatile long persistedTicket;

    private volatile StorageStatus status = new StorageStatus.Ready();

    /** The number of free bytes in the current segment. */
    private volatile int roomBytes;

    /** The earliest time to retry preallocating a spare segment after the disk was full. */
    private long nextFillNanos;

    private long fillWaitNanos;

    /** The number of bytes by which preallocation of the spare segment is behind schedule. */
    private long spareLagBytes;

    /**
     * Creates a writer that takes ownership of the hard state files, the spare segments and the
     * appender, and closes them when it terminates.
     */
    LogWriter(Segments segments, StorageListener listener, LongSupplier nanoClock, Opened files) {
        this.segments = segments;
        this.queue = new WriteQueue(segments.disk());
        this.config = segments.config();
        this.listener = listener;
        this.nanoClock = nanoClock;
        this.state = files.state();
        this.spares = files.spares();
        this.appender = files.appender();
        this.snapshots = files.snapshots();
        this.nextFillNanos = nanoClock.getAsLong();
        this.roomBytes = appender.roomBytes();
    }

    void start() {
        appender.use(this::untilSpaceIsAvailable);
        thread = segments.disk().start("raft-log-" + config.nodeId(), this);
    }

    long persistedTicket() {
        return persistedTicket;
    }

    StorageStatus status() {
        return status;
    }

    int roomBytes() {
        return roomBytes;
    }

    /**
     * Finishes the queued writes and stops the writer thread.
     *
     * @return false if the thread did not stop within {@code waitMillis}
     */
    boolean stop(long waitMillis) throws InterruptedException {
        queue.close();
        return Objects.requireNonNull(thread, "the writer has not been started yet")
                .join(Duration.ofMillis(waitMillis));
    }

    @Override
    public long idleNanos() {
        return queue.hasWork() ? 0 : maxIdleNanos();
    }

    @Override
    public boolean runOnce(long maxWaitNanos) {
        StorageStatus end = next(maxWaitNanos);
        if (end == null) {
            return true;
        }
        setStatus(closed(end));
        return false;
    }

    /**
     * Performs the next unit of work. Returns the final status if the writer has terminated, or
     * null if it should continue.
     */
    // This is the thread's top-level exception handler. Every failure must be reported so that the
    // node stops.
    @SuppressWarnings("CatchingUnchecked")
    private @Nullable StorageStatus next(long maxWaitNanos) {
        try {
            return work(maxWaitNanos) ? null : new StorageStatus.Closed();
        } catch (StorageException e) {
            boolean closed = e.kind() == StorageException.Kind.CLOSED;
            return closed ? new StorageStatus.Closed() : failed(e);
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            return failed(e);
        }
    }

    /** Closes the files and returns the final status. */
    @SuppressWarnings("CatchingUnchecked")
    private StorageStatus closed(StorageStatus end) {
        try (spares;
                state;
                appender) {
            return end;
        } catch (IOException | RuntimeException | Error e) {
            return end instanceof StorageStatus.Failed ? end : failed(e);
        }
    }

    private static StorageStatus failed(Throwable cause) {
        return new StorageStatus.Failed(String.valueOf(cause));
    }

    private void setStatus(StorageStatus next) {
        status = next;
        listener.statusChanged(next);
    }

    private boolean work(long maxWaitNanos) throws IOException, InterruptedException {
        WriteQueue.Work work =
                queue.take(
                        Math.min(maxIdleNanos(), maxWaitNanos),
                        config.maxBatchBytes(),
                        state.content().hardState());
        switch (work) {
            case WriteQueue.Work.Batch(List<PersistRequest> writes) -> write(writes);
            case WriteQueue.Work.Restore(SnapshotMeta snapshot) -> restore(snapshot);
            case WriteQueue.Work.Release(int before) -> release(before);
            case WriteQueue.Work.Idle() -> idle();
            case WriteQueue.Work.End() -> {
                appender.seal();
                return false;
            }
        }
        return true;
    }

    private void write(List<PersistRequest> writes) throws IOException {
        // Write the hard state first, so that no entry on disk has a later term than the hard
        // state.
        HardState hardState = writes.getLast().persist.hardState();
        if (!hardState.equals(state.content().hardState())) {
            untilSpaceIsAvailable(() -> state.keep(hardState));
        }
        appender.beginBatch();
        long bytes = 0;
        for (PersistRequest persistRequest : writes) {
            persistRequest.pieces = appender.put(persistRequest.persist.entries());
            bytes += persistRequest.bytes;
        }
        appender.flush();
        roomBytes = appender.roomBytes();
        PersistRequest last = writes.getLast();
        queue.written(bytes);
        Check.invariant(
                last.ticket() > persistedTicket,
                "write tickets must increase, but got",
                last.ticket());
        persistedTicket = last.ticket();
        listener.persisted(last.ticket());
        growSpareInStep(bytes);
    }

    private void growSpareInStep(long writtenBytes) throws IOException {
        spareLagBytes += SPARE_GROWTH_FACTOR * writtenBytes;
        int step = Math.min(SpareSegments.CHUNK_BYTES, config.segmentBytes() / MIN_STEPS);
        while (spareLagBytes >= step && !spares.isFilling()) {
            growSpare();
            spareLagBytes -= step;
        }
    }

    private void restore(SnapshotMeta snapshot) throws IOException {
        untilSpaceIsAvailable(() -> snapshots.install(snapshot));
        appender.reset(snapshot);
        roomBytes = appender.roomBytes();
        release(appender.generation());
        listener.restored(snapshot);
    }

    /** Recycles all segments whose generation is lower than {@code before}, oldest first. */
    private void release(int before) throws IOException {
        recycle(before);
        nextFillNanos = nanoClock.getAsLong();
        growSpare();
    }

    private void recycle(int before) throws IOException {
        Check.invariant(
                before <= appender.generation(), "the newest segment cannot be released", before);
        for (int old : segments.generations()) {
            if (old < before) {
                spares.recycle(segments.path(old));
            }
        }
        segments.syncDirectory();
    }

    /** Returns how long the writer may wait for new work. */
    private long maxIdleNanos() {
        if (!spares.isReady()) {
            return Math.max(QUIET_NANOS, nextFillNanos - nanoClock.getAsLong());
        }
        return appender.isSealed() ? Long.MAX_VALUE : config.sealAfter().toNanos();
    }

    private void idle() throws IOException {
        growSpare();
        if (spares.isReady() || status instanceof StorageStatus.DiskFull) {
            appender.seal();
        }
    }

    /**
     * Preallocates the next chunk of the spare segment if necessary. If the disk is full, reports
     * that status and backs off.
     */
    private void growSpare() throws IOException {
        if (!spares.isReady() && nanoClock.getAsLong() - nextFillNanos < 0) {
            return;
        }
        try {
            spares.fillSome();
            fillWaitNanos = 0;
            if (spares.isReady()) {
                spaceIsAvailable();
            }
        } catch (StorageException e) {
            reportDiskFull(e);
            fillWaitNanos = nextBackoff(fillWaitNanos);
            nextFillNanos = nanoClock.getAsLong() + fillWaitNanos;
        }
    }

    private void untilSpaceIsAvailable(DiskFullRetry.Action action) throws IOException {
        long waitNanos = 0;
        while (true) {
            try {
                action.run();
                break;
            } catch (StorageException e) {
                reportDiskFull(e);
                waitNanos = nextBackoff(waitNanos);
                awaitSpace(waitNanos);
            }
        }
        if (spares.isReady()) {
            spaceIsAvailable();
        }
    }

    private long nextBackoff(long waitNanos) {
        long longest = config.maxRetryWait().toNanos();
        return waitNanos == 0
                ? Math.max(1, longest / INITIAL_BACKOFF_DIVISOR)
                : Math.min(longest, 2 * waitNanos);
    }

    private void awaitSpace(long waitNanos) throws IOException {
        try {
            switch (queue.takeRelease(waitNanos)) {
                case WriteQueue.Work.Release(int before) -> recycle(before);
                case WriteQueue.Work.End() ->
                        throw new StorageException(
                                StorageException.Kind.CLOSED,
                                "storage was closed while the disk was full");
                case WriteQueue.Work.Idle() -> {}
                case WriteQueue.Work.Batch _, WriteQueue.Work.Restore _ ->
                        throw new IllegalStateException(
                                "the log writer received an unexpected task while the disk was"
                                        + " full");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(
                    StorageException.Kind.CLOSED,
                    "the writer was interrupted while the disk was full");
        }
    }

    private void reportDiskFull(StorageException cause) throws StorageException {
        if (cause.kind() != StorageException.Kind.DISK_FULL) {
            throw cause;
        }
        if (!(status instanceof StorageStatus.DiskFull)) {
            setStatus(new StorageStatus.DiskFull(String.valueOf(cause.getMessage())));
        }
    }

    private void spaceIsAvailable() {
        if (status instanceof StorageStatus.DiskFull) {
            setStatus(new StorageStatus.Ready());
        }
    }
}
