package io.neurocache.edge.model.environment;

import io.neurocache.base.Heartbeat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

/**
 * An environment wrapper that gives each worker a {@link Heartbeat}, so that the watchdog can
 * detect stuck tasks. This class is thread-safe.
 */
public final class WatchedEnvironment implements EdgeEnvironment {
    /**
     * How long a task may run before it is considered stuck. The limit is generous because scanning
     * or syncing a large cache can take minutes.
     */
    private static final int TIMEOUT_SECONDS = 600;

    private final EdgeEnvironment environment;
    private final List<Heartbeat> heartbeats = new CopyOnWriteArrayList<>();

    /** Creates a wrapper that delegates to the given environment. */
    public WatchedEnvironment(EdgeEnvironment environment) {
        this.environment = environment;
    }

    /** Returns the heartbeats of all workers that are not closed. */
    public List<Heartbeat> heartbeats() {
        return List.copyOf(heartbeats);
    }

    @Override
    public EdgeClock clock() {
        return environment.clock();
    }

    @Override
    public RandomGenerator random() {
        return environment.random();
    }

    @Override
    public Worker worker(String name) {
        return watch(name, environment.worker(name));
    }

    @Override
    public Worker lowPriorityWorker(String name) {
        return watch(name, environment.lowPriorityWorker(name));
    }

    @Override
    public Executor blockingPool(String name, int maxThreads) {
        return environment.blockingPool(name, maxThreads);
    }

    private Worker watch(String name, Worker worker) {
        Heartbeat heartbeat = new Heartbeat(name, Heartbeat.Role.BACKGROUND, TIMEOUT_SECONDS);
        heartbeats.add(heartbeat);
        return new Worker() {
            @Override
            public Future<?> schedule(Runnable task, long delayNanos) {
                return worker.schedule(() -> heartbeat.run(task), delayNanos);
            }

            @Override
            public void close() {
                heartbeats.remove(heartbeat);
                worker.close();
            }
        };
    }
}
