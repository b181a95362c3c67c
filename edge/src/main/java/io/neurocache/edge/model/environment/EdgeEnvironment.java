package io.neurocache.edge.model.environment;

import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * Supplies a node with clocks, random numbers and background threads, so that a simulation can
 * control them. Request timers run on the event loops, and all other background work runs on a
 * {@link Worker}.
 */
public interface EdgeEnvironment {
    static EdgeEnvironment real() {
        return SystemEnvironment.INSTANCE;
    }

    EdgeClock clock();

    /**
     * Returns a random number generator for immediate use by the calling thread. It is not
     * cryptographically secure.
     */
    RandomGenerator random();

    /**
     * Creates a worker whose thread has the given name. The caller is responsible for closing the
     * worker.
     */
    Worker worker(String name);

    /**
     * Creates a worker that yields most of its CPU time when other threads are busy. The caller is
     * responsible for closing the worker.
     */
    default Worker lowPriorityWorker(String name) {
        return worker(name);
    }

    /**
     * Creates an executor for tasks that may block forever. Its threads end when they are idle, so
     * it is not closed, and a hanging task does not delay the node's shutdown. The caller must
     * limit the number of queued tasks.
     */
    default Executor blockingPool(String name, int maxThreads) {
        return worker(name);
    }
}
