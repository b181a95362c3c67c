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
 * Writes and syncs the log, the hard state and the received snapshots of a node.
 *
 * <p>It writes everything that arrived during the last sync, syncs once, and reports the highest
 * ticket (group commit). In addition it fills the next spare segment. When idle, it seals the end
 * of the log.
 *
 * <p>If the disk is full it retries without limit, with exponential backoff from 1/32 of the
 * longest wait. Nothing is lost or acknowledged in the meantime, and space freed by compaction is
 * used immediately. Any other failure is final: it is reported once, and after that nothing is
 * written or acknowledged.
 *
 * <p>{@link #start} and {@link #stop} are called on the core's thread, everything else on the
 * writer's own, which repeats {@link #runOnce}.
 */
final class LogWriter implements Disk.Writer {
    private static final int WAIT_SHARES = 32;

    /** How much faster than the log the next spare segment grows, so that it is ready in time. */
    private static final int SPARE_SHARE = 2;

    /**
     * In how many steps a spare segment grows, at least, so that a full disk is noticed in time.
     */
    private static final int MIN_STEPS = 16;

    /** How long the log must be idle before a spare segment is filled without need. */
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

    /** Written last, to publish the positions of all writes up to this ticket. */
    private volatile long persistedTicket;

    private volatile StorageStatus status = new StorageStatus.Ready();

    /** The size of the rest of the current segment. */
    private volatile int roomBytes;

    /** When to retry filling a spare segment after the disk was full. */
    private long nextFillNanos;

    private long fillWaitNanos;

    /** How many bytes the next spare segment trails the log. */
    private long spareLagBytes;

    /** Takes over the hard state, spares and appender, which it closes when it ends. */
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
     * Completes the queued writes and ends the thread.
     *
     * @return false if it has not ended within that time
     */
    boolean stop(long waitMillis) throws InterruptedException {
        queue.close();
        return Objects.requireNonNull(thread, "the writer is not started yet")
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

    /** Does the next piece of work; returns the final status after the last one, else null. */
    // This is the top of a thread: whatever is thrown, the node must be notified and stop.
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

    /** Closes the files; returns the final status. */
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
        // The term comes first, so that no entry on disk has a later term than the hard state.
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
        Check.invariant(last.ticket() > persistedTicket, "the ticket decreases to", last.ticket());
        persistedTicket = last.ticket();
        listener.persisted(last.ticket());
        growSpareInStep(bytes);
    }

    private void growSpareInStep(long writtenBytes) throws IOException {
        spareLagBytes += SPARE_SHARE * writtenBytes;
        int step = Math.min(SpareSegments.PIECE_BYTES, config.segmentBytes() / MIN_STEPS);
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

    /** Recycles the segments before a generation, the oldest first. */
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

    /** Writes a chunk of the next spare segment if one is due. Logs when the disk is full. */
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
            fillWaitNanos = nextWait(fillWaitNanos);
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
                waitNanos = nextWait(waitNanos);
                awaitSpace(waitNanos);
            }
        }
        if (spares.isReady()) {
            spaceIsAvailable();
        }
    }

    private long nextWait(long waitNanos) {
        long longest = config.maxRetryWait().toNanos();
        return waitNanos == 0
                ? Math.max(1, longest / WAIT_SHARES)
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
                        throw new IllegalStateException("unexpected work while the disk is full");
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
