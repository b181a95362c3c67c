package io.neurocache.edge.store;

import io.netty.channel.EventLoop;
import io.neurocache.edge.model.environment.EdgeEnvironment;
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
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads that wait for the disks instead of the event loops. Each volume has its own, so a
 * slow disk delays only its keys, and separate ones for writes, which may block while reads work.
 * Safe from any thread.
 */
final class DiskThreads implements AutoCloseable {
    /** For each volume. They exist only while they have work. */
    private static final int READERS = 16;

    private static final int WRITERS = 4;

    /** For each volume. A further request tries again after a pause, and holds nothing here. */
    static final int MAX_WAITING = 1024;

    static final long RETRY_MILLIS = 50;

    /**
     * A volume fails if none of its tasks ends during this many checks. A clock would also count a
     * pause of the process.
     */
    static final int STALL_CHECKS = 7;

    /** A stall is reported after this many checks. */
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

    /** Returns the threads that change a volume. Callers limit their own tasks. */
    Lane writers(Volume volume) {
        return Objects.requireNonNull(writers.get(volume));
    }

    /**
     * Reads from a volume unless too many reads wait for it. Either way {@code again} runs later on
     * the event loop, and has to check whether its bytes are in memory.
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

    /** Starts to look for failed disks. Call it every ten seconds. */
    void check() {
        readers.forEach((volume, reading) -> {
            Lane lane = writers(volume);
            // A disk that only blocks writes still serves hits, so giving it up helps only
            // if another disk can take its keys.
            if (reading.isStalled() || (lane.isStalled() && hasReplacement(volume))) {
                volume.fail("no response for a minute");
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
     * Returns the files of the volumes that are still used although their reads or writes do not
     * end.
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

    /** Gives each task to the worker that has the fewest. */
    final class Lane implements Executor {
        private final String name;
        private final AtomicInteger lateTasks = new AtomicInteger();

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

        /** Runs a task, and then {@code done} on an event loop, also if the task has thrown. */
        void execute(Runnable task, EventLoop loop, Runnable done) {
            execute(() -> {
                try {
                    task.run();
                } finally {
                    if (!loop.isShuttingDown()) {
                        loop.execute(done);
                    }
                }
            });
        }

        /**
         * Does the same, called on that loop. If the task outlasts the patience, runs {@code late}
         * first.
         */
        void execute(
                Runnable task, EventLoop loop, Runnable done, Duration patience, Runnable late) {
            Runnable expire =
                    () -> {
                        lateTasks.incrementAndGet();
                        counters.diskWritesLate.increment();
                        late.run();
                    };
            Future<?> timer = loop.schedule(expire, patience.toNanos(), TimeUnit.NANOSECONDS);
            execute(
                    task,
                    loop,
                    () -> {
                        if (!timer.cancel(false)) {
                            lateTasks.decrementAndGet();
                        }
                        done.run();
                    });
        }

        /** Runs a task that is repeated anyway, unless too many wait. */
        void offer(Runnable task) {
            if (!isFull()) {
                execute(task);
            }
        }

        /**
         * Returns whether a late task has not ended yet. No request should then wait for another.
         */
        boolean isBehind() {
            return lateTasks.get() > 0;
        }

        @Override
        public synchronized void execute(Runnable task) {
            if (isStopped) {
                return;
            }
            int chosen = leastBusy();
            if (chosen == workers.size()) {
                workers.add(environment.worker(name));
            }
            tasks[chosen]++;
            waiting++;
            workers.get(chosen)
                    .execute(() -> {
                        try {
                            ScopedValue.where(CURRENT, this).run(task);
                        } finally {
                            ended(chosen);
                        }
                    });
        }

        /** Returns whether the caller is a thread of another lane. */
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
            idleChecks = 0;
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
