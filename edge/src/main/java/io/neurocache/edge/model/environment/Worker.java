package io.neurocache.edge.model.environment;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/**
 * Runs tasks in the background, one at a time. A task must not wait for time to pass or for another
 * task: it schedules its continuation instead. The owner limits how many tasks wait.
 */
public interface Worker extends Executor, AutoCloseable {
    /** Runs a task after a delay, unless it is canceled or the worker is closed by then. */
    Future<?> schedule(Runnable task, long delayNanos);

    /** Runs a task after those that are due, unless the worker is closed by then. */
    @Override
    default void execute(Runnable task) {
        var _ = schedule(task, 0);
    }

    /** Drops the tasks that wait, and waits for the one that is running. */
    @Override
    void close();
}
