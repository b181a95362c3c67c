package io.neurocache.base;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Shows a watchdog whether a thread makes progress.
 *
 * <p>The thread calls {@link #beat} whenever it starts a piece of work, and {@link #rest} before it
 * waits for the next one. The watchdog calls {@link #check} once a second. The age of the heartbeat
 * is the number of checks in a row that found the thread in the same piece of work. Counting checks
 * instead of reading a clock means that a pause of the whole process, which stops the watchdog too,
 * does not make every thread look stuck.
 *
 * <p>No method blocks, and all are safe from any thread. Only one thread may call {@link #check}.
 */
public final class Heartbeat {
    /** What a thread does, which decides how a stall of it is reported. */
    public enum Role {
        /** It runs an event loop, and never waits for anything. */
        LOOP,
        /** It writes small amounts of data, so a stall means that the disk hangs. */
        DISK,
        /** It does background work that no request depends on. */
        BACKGROUND
    }

    private final String name;
    private final Role role;
    private final int patienceSeconds;
    private final AtomicLong beats = new AtomicLong();
    private volatile boolean isResting = true;
    private volatile int ageSeconds;
    private volatile long checkedBeats;

    /**
     * Creates the heartbeat of a thread that is resting.
     *
     * @param name the name under which operators see the thread
     * @param patienceSeconds the age, at least 1, at which the thread counts as stalled
     */
    public Heartbeat(String name, Role role, int patienceSeconds) {
        Check.argument(patienceSeconds >= 1, "the patience must be at least one second");
        this.name = name;
        this.role = role;
        this.patienceSeconds = patienceSeconds;
    }

    /** Records that the thread starts a piece of work. */
    public void beat() {
        beats.incrementAndGet();
        isResting = false;
    }

    /** Records that the thread has nothing to do. A resting heartbeat does not age. */
    public void rest() {
        isResting = true;
    }

    /**
     * Records that work waits for the thread. Unlike {@link #beat}, this does not count as
     * progress.
     */
    public void expect() {
        if (isResting) {
            beat();
        }
    }

    /** Runs a task on the calling thread as one piece of work, and rests afterwards. */
    public void run(Runnable task) {
        beat();
        try {
            task.run();
        } finally {
            rest();
        }
    }

    /**
     * Passes a task to an executor, and lets the heartbeat age until the task has run. Does nothing
     * while an earlier task is unfinished, so tasks do not pile up behind a stalled thread. Only
     * one thread at a time may call this.
     */
    public void submit(Executor executor, Runnable task) {
        if (isResting) {
            beat();
            executor.execute(() -> run(task));
        }
    }

    /** Updates the age. The watchdog calls this once a second. */
    public void check() {
        long current = beats.get();
        int previousAge = ageSeconds;
        ageSeconds = isResting || current != checkedBeats ? 0 : previousAge + 1;
        checkedBeats = current;
    }

    /**
     * Returns for how many seconds the thread has made no progress. The age drops to 0 as soon as
     * the thread continues.
     */
    public int ageSeconds() {
        return isResting || beats.get() != checkedBeats ? 0 : ageSeconds;
    }

    /** Returns whether the age has reached the patience. */
    public boolean isStalled() {
        return ageSeconds() >= patienceSeconds;
    }

    public String name() {
        return name;
    }

    public Role role() {
        return role;
    }
}
