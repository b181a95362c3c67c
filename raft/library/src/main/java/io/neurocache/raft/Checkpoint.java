package io.neurocache.raft;

import java.util.List;

/**
 * How far the logs of a server and of the other voters were committed at some time. Committed
 * entries never disappear, so a log that ends earlier has been rolled back.
 *
 * <p>Immutable; safe from any thread.
 *
 * @param commitIndex a lower bound of the server's commit index. These entries are on its disk
 * @param voters at most {@link #MAX_VOTERS}, in the order of their ids
 */
public record Checkpoint(long commitIndex, List<Voter> voters) {
    /** A joint configuration has two sets of voters. */
    public static final int MAX_VOTERS = 2 * Configuration.MAX_MEMBERS;

    /** The checkpoint of a new server. */
    public static final Checkpoint NONE = new Checkpoint(0, List.of());

    /**
     * Another voter.
     *
     * @param index it had committed entries up to here in this data directory
     */
    public record Voter(int id, long directoryId, long index) {}

    /** Copies the list, and checks its size. */
    public Checkpoint {
        voters = List.copyOf(voters);
        if (voters.size() > MAX_VOTERS) {
            throw new IllegalArgumentException(
                    "a checkpoint has at most " + MAX_VOTERS + " voters");
        }
    }
}
