package io.neurocache.edge.client.files;

import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the file operations of one directory. Each directory has its own threads, so that a disk
 * that hangs does not hold up the directories on other disks. This class is thread-safe.
 */
final class DiskQueue implements Executor {
    private static final int THREADS = 8;
    private static final int MAX_PENDING = 4096;
    private static final long STALLED_NANOS = Duration.ofSeconds(10).toNanos();

    private final EdgeClock clock;
    private final Executor threads;
    private final AtomicInteger pending = new AtomicInteger();

    /** When an operation last ended, or found a free thread. */
    private volatile long progressNanos;

    DiskQueue(EdgeEnvironment environment) {
        this.clock = environment.clock();
        this.threads = environment.blockingPool("edge-files", THREADS);
    }

    /**
     * Returns whether a new call may start. This limits the queue, because a call has only one
     * operation at a time.
     */
    boolean acceptsCalls() {
        int count = pending.get();
        return count < THREADS
                || (count < MAX_PENDING && clock.nanoTime() - progressNanos < STALLED_NANOS);
    }

    @Override
    public void execute(Runnable operation) {
        if (pending.get() < THREADS) {
            progressNanos = clock.nanoTime();
        }
        pending.incrementAndGet();
        threads.execute(() -> {
            try {
                operation.run();
            } finally {
                progressNanos = clock.nanoTime();
                pending.decrementAndGet();
            }
        });
    }
}
