package io.neurocache.neurod.process;

import java.util.SplittableRandom;

/** Faults to inject into a cluster, with their weights in percent. */
enum Fault {
    /** {@code kill -9} of the leader, with a restart soon after. */
    KILL_LEADER(24, 0),
    /** {@code kill -9} of a follower, with a restart soon after. */
    KILL_FOLLOWER(10, 0),
    /** Kills two nodes at once, which leaves no majority. */
    KILL_TWO(7, 0),
    /** Kills all nodes at once. */
    KILL_ALL(4, 0),
    /** Pauses the leader, possibly until another one is elected. */
    PAUSE_LEADER(19, 0),
    /** Pauses a follower. */
    PAUSE_FOLLOWER(11, 0),
    /**
     * Disconnects a node from one or both others, sometimes in one direction only. Requires {@link
     * NetworkNamespaces}.
     */
    DISCONNECT(17, 0),
    /** Stops a follower until it needs a snapshot. */
    LONG_ABSENCE(5, 120),
    /** Replaces the disk of a follower, which then leaves the cluster and joins again. */
    LOST_DISK(3, 120);

    private final int weight;
    private final int minSeconds;

    Fault(int weight, int minSeconds) {
        this.weight = weight;
        this.minSeconds = minSeconds;
    }

    /** Randomly chooses a fault that fits into a run of the given length. */
    static Fault draw(SplittableRandom random, long seconds) {
        while (true) {
            int draw = random.nextInt(100);
            for (Fault fault : values()) {
                draw -= fault.weight;
                if (draw < 0) {
                    if (seconds >= fault.minSeconds) {
                        return fault;
                    }
                    break;
                }
            }
        }
    }
}
