package io.neurocache.neurod.sim;

/**
 * Time and network of the simulation that the edges run in: {@link CoreHosts} or {@link NodeLife}.
 * Confined to one thread.
 */
interface Hosts {
    /** Returns the number of hosts, whose IDs start at 1. */
    int maxId();

    long nowMicros();

    /** Returns the time on a host's monotonic clock. */
    long nanoTime(int id);

    /** Schedules an action of a client or origin. */
    void outside(long delayMicros, Runnable action);

    /** Schedules an action of the running process. A pause delays it, and a crash drops it. */
    void after(int id, long delayMicros, Runnable action);

    /** Schedules an action for whichever process runs on a host by then. */
    void reach(int id, long delayMicros, Runnable action);

    /** Sends a message, which may be lost. */
    void send(int from, int to, Runnable arrival);

    void pause(int id, long micros);

    /** Adds an observation to the digest of the run. */
    void note(long seen);

    boolean isTraced();

    void trace(String line);
}
