package io.neurocache.edge.model.environment;

import java.util.random.RandomGenerator;

/**
 * What the behavior of an edge depends on, apart from its sockets and its slab. Timers of requests
 * run on their event loops; all other background work runs on a {@link Worker}.
 */
public interface EdgeEnvironment {
    static EdgeEnvironment real() {
        return SystemEnvironment.INSTANCE;
    }

    EdgeClock clock();

    /** Returns a generator for immediate use by the calling thread. It is not for secrets. */
    RandomGenerator random();

    /** Creates a worker whose thread has this name. The caller closes it. */
    Worker worker(String name);

    /** Creates a worker that gets little CPU time while other threads need it. */
    default Worker lowPriorityWorker(String name) {
        return worker(name);
    }
}
