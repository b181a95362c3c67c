package io.neurocache.edge.store;

import io.netty.channel.EventLoop;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.environment.Worker;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.slab.Slab;
import io.neurocache.slab.Volume;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that wait for the disks instead of the event loops. Each volume has its own, so a
 * slow disk delays only its keys. Safe from any thread.
 */
final class DiskThreads implements AutoCloseable {
    /** For each volume. They exist only while they have work. */
    static final int THREADS = 16;

    /** For each volume. A further request tries again after a pause, and holds nothing here. */
    static final int MAX_WAITING = 1024;

    static final long RETRY_MILLIS = 50;

    /**
     * A volume fails if none of its tasks ends during this many checks. A clock would also count a
     * pause of the process.
     */
    static final int STALL_CHECKS = 6;

    private final Map<Volume, Lane> lanes = new ConcurrentHashMap<>();
    private final EdgeEnvironment environment;
    private final EdgeCounters counters;

    DiskThreads(Slab slab, EdgeEnvironment environment, EdgeCounters counters) {
        this.environment = environment;
        this.counters = counters;
        for (Volume volume : slab.volumes()) {
            lanes.put(volume, new Lane());
            volume.prepareSlotsOn(of(volume));
        }
    }

    /** Returns the threads of a volume, for callers that limit their own tasks. */
    Lane of(Volume volume) {
        return Objects.requireNonNull(lanes.get(volume));
    }

    /**
     * Reads from a volume unless too many reads wait for it. Either way {@code again} runs later on
     * the event loop, and has to check whether its bytes are in memory.
     */
    void read(Volume volume, Runnable read, EventLoop loop, Runnable again) {
        Lane lane = of(volume);
        if (lane.isFull()) {
            counters.diskReadsDelayed.increment();
            var _ = loop.schedule(again, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            return;
        }
        counters.diskReads.increment();
        lane.execute(() -> {
            try {
                volume.runUnlessFailed(read);
            } finally {
                if (!loop.isShuttingDown()) {
                    loop.execute(again);
                }
            }
        });
    }

    /** Starts to look for failed disks. Call it every ten seconds. */
    void check() {
        lanes.forEach((volume, lane) -> {
            if (lane.isStalled()) {
                volume.fail("no response for a minute");
            } else if (volume.failure() == null && !lane.isFull()) {
                lane.execute(volume::check);
            }
        });
    }

    @Override
    public void close() {
        lanes.values().forEach(lane -> lane.stop().forEach(Worker::close));
    }

    /** Gives each task to the worker that has the fewest. */
    final class Lane implements Executor {
        // Guarded by this.
        private final List<Worker> workers = new ArrayList<>();
        private final int[] tasks = new int[THREADS];
        private int waiting;
        private int idleChecks;
        private boolean isStopped;

        @Override
        public synchronized void execute(Runnable task) {
            if (isStopped) {
                return;
            }
            int chosen = leastBusy();
            if (chosen == workers.size()) {
                workers.add(environment.worker("edge-disk"));
            }
            tasks[chosen]++;
            waiting++;
            workers.get(chosen)
                    .execute(() -> {
                        try {
                            task.run();
                        } finally {
                            ended(chosen);
                        }
                    });
        }

        private int leastBusy() {
            int least = 0;
            for (int i = 1; i < THREADS; i++) {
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

        synchronized List<Worker> stop() {
            isStopped = true;
            return List.copyOf(workers);
        }
    }
}
