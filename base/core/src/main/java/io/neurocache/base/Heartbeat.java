package io.neurocache.base;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lets a watchdog detect that a thread has stopped making progress.
 *
 * <p>The thread calls {@link #beat} whenever it starts a task, and {@link #rest} before it waits
 * for more work. The watchdog calls {@link #check} once a second, or less often if the process is
 * idle and no thread appears to be stuck. The heartbeat's <em>age</em> is the number of consecutive
 * checks that found the thread working on the same task. Age is measured in checks rather than
 * clock time so that a process-wide pause, which also stops the watchdog, does not make every
 * thread look stuck.
 *
 * <p>This class is thread-safe and non-blocking, but only one thread may call {@link #check}.
 */
public final class Heartbeat {
    /** The kind of work that a thread performs, which determines how a stall is reported. */
    public enum Role {
        /** The thread runs an event loop and should never block. */
        LOOP,
        /**
         * The thread writes only small amounts of data, so a stall indicates an unresponsive disk.
         */
        DISK,
        /** The thread performs work that the node does not need for serving pages. */
        BACKGROUND
    }

    private final String name;
    private final Role role;
    private final int timeoutSeconds;
    private final AtomicLong beats = new AtomicLong();
    private volatile boolean isResting = true;
    private volatile int ageSeconds;
    private volatile long checkedBeats;

    /**
     * Creates a heartbeat for a thread that is initially idle.
     *
     * @param name the thread name that is shown to operators
     * @param timeoutSeconds the number of seconds without progress after which the thread is
     *     considered stalled; must be at least 1
     */
    public Heartbeat(String name, Role role, int timeoutSeconds) {
        Check.argument(timeoutSeconds >= 1, "the stall timeout must be at least one second");
        this.name = name;
        this.role = role;
        this.timeoutSeconds = timeoutSeconds;
    }

    /** Records that the thread is starting a new task. */
    public void beat() {
        beats.incrementAndGet();
        isResting = false;
    }

    /** Records that the thread is idle. The heartbeat does not age while the thread is idle. */
    public void rest() {
        isResting = true;
    }

    /**
     * Records that work is waiting for the thread, so that an idle heartbeat starts to age. Unlike
     * {@link #beat}, this method does not reset the age of a busy thread.
     */
    public void expect() {
        if (isResting) {
            beat();
        }
    }

    /**
     * Runs a task on the calling thread, calling {@link #beat} before it and {@link #rest} after
     * it.
     */
    public void run(Runnable task) {
        beat();
        try {
            task.run();
        } finally {
            rest();
        }
    }

    /**
     * Submits a task to an executor and lets the heartbeat age until the task has run. If an
     * earlier task has not finished, the new task is dropped so that tasks do not pile up behind a
     * stalled thread. This method must not be called concurrently.
     */
    public void submit(Executor executor, Runnable task) {
        if (isResting) {
            beat();
            executor.execute(() -> run(task));
        }
    }

    /** Updates the heartbeat's age. The watchdog calls this method at most once a second. */
    public void check() {
        long current = beats.get();
        int previousAge = ageSeconds;
        ageSeconds = isResting || current != checkedBeats ? 0 : previousAge + 1;
        checkedBeats = current;
    }

    /**
     * Returns the number of seconds since the thread last made progress. The age drops to 0 as soon
     * as the thread starts another task or becomes idle.
     */
    public int ageSeconds() {
        return isResting || beats.get() != checkedBeats ? 0 : ageSeconds;
    }

    /** Returns whether the thread has gone without progress for at least the configured timeout. */
    public boolean isStalled() {
        return ageSeconds() >= timeoutSeconds;
    }

    public String name() {
        return name;
    }

    public Role role() {
        return role;
    }
}
