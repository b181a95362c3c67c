package io.neurocache.raft.sim;

import io.neurocache.raft.Message;

/**
 * The network and the scheduler of all events. {@link #step} delivers the next event in the order
 * of time and sequence number. Time jumps from event to event.
 *
 * <p>At most {@value #MAX_ON_A_PATH} messages are in flight from one server to another. Further
 * ones are lost, as with a full socket buffer. Single-threaded.
 */
public final class SimNetwork {
    static final int MAX_ON_A_PATH = 256;

    /**
     * The kinds of events. They are plain numbers, because an event is four array cells and not an
     * object.
     */
    static final int MESSAGE = 0;

    static final int TICK = 1;
    static final int DISK = 2;
    static final int DISK_STALLED = 3;
    static final int REQUEST = 4;
    static final int RESPONSE = 5;
    static final int CLIENT_WAKES = 6;
    static final int NEMESIS = 7;
    static final int OPERATOR = 8;
    static final int RESTART = 9;
    static final int SNAPSHOT_READ = 10;
    static final int DISK_ROOM = 11;

    /** The receiver of all events. */
    interface Receiver {
        /**
         * Called when an event is due.
         *
         * @param kind one of the constants of {@link SimNetwork}
         * @param target the receiving server or client
         */
        void deliver(int kind, int target, long argument, Object payload);
    }

    private final EventQueue queue = new EventQueue();
    private final ChaosNetwork chaos;
    private final int stride;
    private final int[] inFlight;
    private long digest;
    private int most;

    SimNetwork(int maxId, ChaosNetwork chaos) {
        this.chaos = chaos;
        this.stride = maxId + 1;
        this.inFlight = new int[stride * stride];
    }

    /** Returns the time since the start in microseconds. */
    public long nowMicros() {
        return queue.now;
    }

    /** Returns a digest of all delivered events. Two runs with the same digest were identical. */
    public long digest() {
        return digest;
    }

    /** Returns the number of scheduled events. */
    public int size() {
        return queue.size();
    }

    /** Returns the highest number of messages that were in flight on one path. */
    int most() {
        return most;
    }

    /** Sends a message through the simulated network. */
    void send(Message message) {
        int from = message.from();
        int to = message.to();
        long now = queue.now;
        long delay = chaos.fate(from, to, now);
        if (delay == ChaosNetwork.LOST) {
            return;
        }
        post(message, now + delay, from * stride + to);
        long echo = chaos.echo(from, to, now);
        if (echo != ChaosNetwork.LOST) {
            post(message, now + echo, from * stride + to);
        }
    }

    private void post(Message message, long arrivalMicros, int path) {
        if (inFlight[path] < MAX_ON_A_PATH) {
            most = Math.max(most, ++inFlight[path]);
            queue.add(arrivalMicros, MESSAGE, message.to(), path, message);
        }
    }

    /** Schedules an event that needs only a number. */
    void plan(long timeMicros, int kind, int target, long argument) {
        queue.add(timeMicros, kind, target, argument);
    }

    /** Schedules an event. */
    void plan(long timeMicros, int kind, int target, long argument, Object payload) {
        queue.add(timeMicros, kind, target, argument, payload);
    }

    /** Delivers the next event; returns false if no event is left. */
    boolean step(Receiver receiver) {
        if (!queue.poll()) {
            return false;
        }
        if (queue.kind == MESSAGE) {
            inFlight[(int) queue.argument]--;
        }
        note((queue.now << 8) ^ (queue.kind << 4) ^ queue.target);
        receiver.deliver(queue.kind, queue.target, queue.argument, queue.payload);
        return true;
    }

    /** Postpones the current message, because its receiver is paused. */
    void putOff(long untilMicros, Message message) {
        int path = message.from() * stride + message.to();
        post(message, untilMicros, path);
    }

    /** Adds an observation to the digest. */
    void note(long seen) {
        digest = SimRandom.mix(digest + seen);
    }
}
