package io.neurocache.edge.store;

import io.netty.channel.EventLoop;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.PatientTimeout;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.slab.Slab;
import io.neurocache.slab.Volume;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The thread pools that perform disk I/O on behalf of the event loops. Each volume (cache file) has
 * dedicated threads, so a slow disk delays only the keys stored on it. Reads and writes use
 * separate pools, because a disk may block writes while it still serves reads.
 *
 * <p>This class is thread-safe.
 */
final class DiskThreads implements AutoCloseable {
    /** The maximum number of reader threads per volume. Threads exist only while they have work. */
    private static final int READERS = 16;

    private static final int WRITERS = 4;

    /**
     * The number of outstanding tasks at which a pool is considered full. Additional reads are
     * retried after a short delay instead of being queued.
     */
    static final int MAX_WAITING = 1024;

    static final long RETRY_MILLIS = 50;

    /**
     * How many consecutive checks may pass without a task completing before a volume is considered
     * failed. Counting checks instead of elapsed time avoids blaming the disk when the whole
     * process was suspended.
     */
    static final int STALL_CHECKS = 7;

    /**
     * How many consecutive checks may pass without a task completing before a stall is reported.
     */
    private static final int REPORT_CHECKS = 2;

    private static final ScopedValue<Lane> CURRENT = ScopedValue.newInstance();

    private final Map<Volume, Lane> readers = new LinkedHashMap<>();
    private final Map<Volume, Lane> writers = new LinkedHashMap<>();
    private final EdgeEnvironment environment;
    private final EdgeCounters counters;

    DiskThreads(Slab slab, EdgeEnvironment environment, EdgeCounters counters) {
        this.environment = environment;
        this.counters = counters;
        for (Volume volume : slab.volumes()) {
            readers.put(volume, new Lane("edge-disk", READERS));
            writers.put(volume, new Lane("edge-write", WRITERS));
        }
    }

    /**
     * Returns the pool that writes to a volume. Callers are responsible for limiting the number of
     * tasks that they submit.
     */
    Lane writers(Volume volume) {
        return Objects.requireNonNull(writers.get(volume));
    }

    /**
     * Submits a read, unless the volume's queue is full. In either case, {@code again} runs later
     * on the event loop and must check whether the data is now in memory.
     */
    void read(Volume volume, Runnable read, EventLoop loop, Runnable again) {
        Lane lane = Objects.requireNonNull(readers.get(volume));
        if (lane.isFull()) {
            counters.diskReadsDelayed.increment();
            var _ = loop.schedule(again, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        counters.diskReads.increment();
        lane.execute(() -> volume.runUnlessFailed(read), loop, again);
    }

    /**
     * Checks for stalled disks and starts an asynchronous health check of each volume. Call this
     * every ten seconds.
     */
    void check() {
        readers.forEach((volume, reading) -> {
            Lane lane = writers(volume);
            // A disk that blocks only writes can still serve hits, so take it out of service only
            // if another disk can take over its keys.
            if (reading.isStalled() || (lane.isStalled() && hasReplacement(volume))) {
                volume.fail("the disk has not responded for a minute");
            } else if (volume.failure() == null) {
                lane.offer(volume::check);
            }
        });
    }

    private boolean hasReplacement(Volume volume) {
        return writers.keySet().stream()
                .anyMatch(other ->
                        !other.equals(volume)
                                && other.failure() == null
                                && !writers(other).isOverdue());
    }

    /**
     * Returns the paths of the volumes that are still in service even though their reads or writes
     * have stalled.
     */
    List<Path> stalled() {
        List<Path> files = new ArrayList<>();
        readers.forEach((volume, reading) -> {
            if (volume.failure() == null && (reading.isOverdue() || writers(volume).isOverdue())) {
                files.add(volume.path());
            }
        });
        return files;
    }

    @Override
    public void close() {
        readers.values().forEach(lane -> lane.stop().forEach(Worker::close));
        writers.values().forEach(lane -> lane.stop().forEach(Worker::close));
    }

    /** A small thread pool that assigns each task to its least busy worker. */
    final class Lane implements Executor {
        private final String name;
        private final AtomicInteger lateTasks = new AtomicInteger();

        /** The tasks that each event loop is about to submit. Each list is confined to its loop. */
        private final Map<EventLoop, List<Runnable>> batches = new ConcurrentHashMap<>();

        // Guarded by this.
        private final List<Worker> workers = new ArrayList<>();
        private final int[] tasks;
        private int waiting;
        private int idleChecks;
        private boolean isStopped;

        Lane(String name, int threads) {
            this.name = name;
            this.tasks = new int[threads];
        }

        /** Runs a task and then runs {@code done} on the event loop, even if the task throws. */
        void execute(Runnable task, EventLoop loop, Runnable done) {
            execute(andThen(task, loop, done));
        }

        private static Runnable andThen(Runnable task, EventLoop loop, Runnable done) {
            return () -> {
                try {
                    task.run();
                } finally {
                    if (!loop.isShuttingDown()) {
                        loop.execute(done);
                    }
                }
            };
        }

        /**
         * Runs a task and then runs {@code done} on the event loop. If the task exceeds the
         * timeout, {@code late} runs first. Must be called on that event loop.
         *
         * <p>Tasks that a loop submits together form a batch that wakes each thread at most once,
         * because waking a thread is expensive compared with a small write.
         */
        void execute(
                Runnable task, EventLoop loop, Runnable done, Duration timeout, Runnable late) {
            Runnable expire =
                    () -> {
                        lateTasks.incrementAndGet();
                        counters.diskWritesLate.increment();
                        late.run();
                    };
            var timer = new PatientTimeout(loop, timeout.toNanos(), expire);
            Runnable finish =
                    () -> {
                        if (!timer.cancel()) {
                            lateTasks.decrementAndGet();
                        }
                        done.run();
                    };
            List<Runnable> batch = batches.computeIfAbsent(loop, _ -> new ArrayList<>());
            batch.add(andThen(task, loop, finish));
            if (batch.size() == 1) {
                loop.execute(() -> submit(batch));
            }
        }

        /**
         * Lets the threads take the tasks of a batch from a shared queue, so that a slow task does
         * not hold up the others.
         */
        private void submit(List<Runnable> batch) {
            Queue<Runnable> queue = new ConcurrentLinkedQueue<>(batch);
            int threads = Math.min(batch.size(), tasks.length);
            batch.clear();
            for (int i = 0; i < threads && !queue.isEmpty(); i++) {
                execute(() -> drain(queue));
            }
        }

        private void drain(Queue<Runnable> queue) {
            try {
                Runnable task;
                while (!isStopped() && (task = queue.poll()) != null) {
                    task.run();
                    recordProgress();
                }
            } finally {
                if (!queue.isEmpty()) {
                    // If a task has thrown an exception, the remaining tasks must still run. If the
                    // pool has stopped, this call does nothing.
                    execute(() -> drain(queue));
                }
            }
        }

        private synchronized boolean isStopped() {
            return isStopped;
        }

        private synchronized void recordProgress() {
            idleChecks = 0;
        }

        /**
         * Submits a task, or drops it if the queue is full. Use this only for tasks that will be
         * repeated anyway.
         */
        void offer(Runnable task) {
            if (!isFull()) {
                execute(task);
            }
        }

        /**
         * Returns whether a task that timed out is still outstanding. If so, requests should not
         * wait for new tasks in this pool.
         */
        boolean isBehind() {
            return lateTasks.get() > 0;
        }

        @Override
        public void execute(Runnable task) {
            int chosen;
            Worker worker;
            synchronized (this) {
                if (isStopped) {
                    return;
                }
                chosen = leastBusy();
                if (chosen == workers.size()) {
                    workers.add(environment.worker(name));
                }
                tasks[chosen]++;
                waiting++;
                worker = workers.get(chosen);
            }
            // Release the lock before waking the worker. The worker often preempts this thread, and
            // would otherwise block on the lock as soon as it finished the task.
            worker.execute(() -> {
                try {
                    ScopedValue.where(CURRENT, this).run(task);
                } finally {
                    ended(chosen);
                }
            });
        }

        /** Returns whether the current thread belongs to a different disk pool. */
        boolean isForeign() {
            return !equals(CURRENT.orElse(this));
        }

        private int leastBusy() {
            int least = 0;
            for (int i = 1; i < tasks.length; i++) {
                least = tasks[i] < tasks[least] ? i : least;
            }
            return least;
        }

        private synchronized void ended(int worker) {
            tasks[worker]--;
            waiting--;
            recordProgress();
        }

        synchronized boolean isFull() {
            return waiting >= MAX_WAITING;
        }

        synchronized boolean isStalled() {
            return waiting > 0 && ++idleChecks >= STALL_CHECKS;
        }

        synchronized boolean isOverdue() {
            return idleChecks >= REPORT_CHECKS;
        }

        synchronized List<Worker> stop() {
            isStopped = true;
            return List.copyOf(workers);
        }
    }
}
