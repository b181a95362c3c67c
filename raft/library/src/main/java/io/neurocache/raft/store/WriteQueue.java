package io.neurocache.raft.store;

import io.neurocache.raft.Effect;
import io.neurocache.raft.Entry;
import io.neurocache.raft.HardState;
import io.neurocache.raft.SnapshotMeta;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The queue from the core's thread to the writer. Released segments skip the queue, because they
 * free space when the disk is full.
 *
 * <p>The producer limits its size, see {@link RaftStorage#hasRoom}. The lock is held only for a few
 * instructions. Safe from any thread.
 */
final class WriteQueue {
    sealed interface Work {
        /** Write these requests, then sync once. Only the last one may change the hard state. */
        record Batch(List<PersistRequest> writes) implements Work {}

        /** Install the received snapshot and drop the log. */
        record Restore(SnapshotMeta snapshot) implements Work, Item {}

        /** Segments before this generation are no longer needed. */
        record Release(int beforeGeneration) implements Work {}

        /** No work arrived within the timeout. */
        record Idle() implements Work {}

        /** The queue is closed and empty. */
        record End() implements Work {}
    }

    /** An item of the queue: a write, or a restore between writes. */
    sealed interface Item {}

    private final Disk disk;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Deque<Item> items = new ArrayDeque<>();
    private final AtomicLong bytes = new AtomicLong();
    private int releaseBefore;
    private boolean isClosed;

    WriteQueue(Disk disk) {
        this.disk = disk;
    }

    void put(Item item) {
        if (item instanceof PersistRequest request) {
            bytes.addAndGet(request.bytes);
        }
        change(() -> items.add(item));
    }

    void release(int beforeGeneration) {
        change(() -> releaseBefore = Math.max(releaseBefore, beforeGeneration));
    }

    void close() {
        change(() -> isClosed = true);
    }

    private void change(Runnable action) {
        lock.lock();
        try {
            action.run();
            changed.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether {@link #take} would return at once. */
    boolean hasWork() {
        lock.lock();
        try {
            return !items.isEmpty() || releaseBefore != 0 || isClosed;
        } finally {
            lock.unlock();
        }
    }

    /** Returns the size of the entries that are queued or being written, in bytes. */
    long bytes() {
        return bytes.get();
    }

    void written(long count) {
        bytes.addAndGet(-count);
    }

    /**
     * Waits for work, at most for a number of nanoseconds.
     *
     * @param kept the hard state on disk. A batch ends with the first write that changes it, so
     *     that a crash always leaves the result of a prefix of the writes
     */
    Work take(long waitNanos, int maxBytes, HardState kept) throws InterruptedException {
        lock.lock();
        try {
            long left = waitNanos;
            while (items.isEmpty() && releaseBefore == 0 && !isClosed && left > 0) {
                left = disk.await(changed, left);
            }
            if (releaseBefore != 0) {
                return takeRelease();
            }
            return switch (items.peek()) {
                case null -> isClosed ? new Work.End() : new Work.Idle();
                case Work.Restore restore -> {
                    items.remove();
                    yield restore;
                }
                case PersistRequest _ -> new Work.Batch(takeBatch(maxBytes, kept));
            };
        } finally {
            lock.unlock();
        }
    }

    private Work takeRelease() {
        int before = releaseBefore;
        releaseBefore = 0;
        return new Work.Release(before);
    }

    private List<PersistRequest> takeBatch(int maxBytes, HardState kept) {
        List<PersistRequest> batch = new ArrayList<>();
        long size = 0;
        while (size < maxBytes && items.peek() instanceof PersistRequest persistRequest) {
            items.remove();
            batch.add(persistRequest);
            size += persistRequest.bytes;
            if (!persistRequest.persist.hardState().equals(kept)) {
                break;
            }
        }
        return batch;
    }

    /** Waits for segments to release while the disk is full, or until it is time to retry. */
    Work takeRelease(long waitNanos) throws InterruptedException {
        lock.lock();
        try {
            long left = waitNanos;
            while (releaseBefore == 0 && !isClosed && left > 0) {
                left = disk.await(changed, left);
            }
            if (releaseBefore != 0) {
                return takeRelease();
            }
            return isClosed ? new Work.End() : new Work.Idle();
        } finally {
            lock.unlock();
        }
    }

    /**
     * A request to the writer.
     *
     * <p>Created by the core's thread. The writer sets the positions before it publishes the ticket
     * as persisted (a volatile write), and the core's thread reads them only after reading the
     * ticket.
     */
    static final class PersistRequest implements Item {
        final Effect.Persist persist;
        final long sinceNanos;
        final long bytes;
        List<LogView.Piece> pieces = List.of();

        /** Whether the log was dropped after this request. Confined to the core's thread. */
        boolean isObsolete;

        PersistRequest(Effect.Persist persist, long sinceNanos) {
            this.persist = persist;
            this.sinceNanos = sinceNanos;
            this.bytes = Entry.sizeBytes(persist.entries());
        }

        long ticket() {
            return persist.ticket();
        }
    }
}
