package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.List;

/**
 * The state that a server must persist besides its log (figure 2, persistent state).
 *
 * <p>A server that lost entries to a damaged disk remembers here how far its log went. Until a
 * leader has replaced them, it votes as if it still had them, and does not campaign. So its votes
 * are those of a server that has lost nothing.
 *
 * @param currentTerm the latest term the server has seen; 0 before the first
 * @param votedFor the candidate that received its vote in that term, or {@link #NONE}
 * @param repairIndex the index of the last entry of the lost log; 0 while the log is complete
 * @param repairTerm the term of that entry; higher than any while it is {@linkplain #isRolledBack
 *     unknown}
 * @param checkpoint reveals logs that were rolled back. No message waits for it
 */
public record HardState(
        long currentTerm, int votedFor, long repairIndex, long repairTerm, Checkpoint checkpoint) {

    /** Represents no server. */
    public static final int NONE = 0;

    /** The state of a new server. */
    public static final HardState INITIAL = new HardState(0, NONE);

    private static final long UNKNOWN_TERM = Long.MAX_VALUE;

    public HardState {
        if (currentTerm < 0 || votedFor < NONE || repairIndex < 0 || repairTerm < 0) {
            throw new IllegalArgumentException("terms, ids and indexes must not be negative");
        }
    }

    /** Creates the state of a server with a complete log. */
    public HardState(long currentTerm, int votedFor) {
        this(currentTerm, votedFor, 0, 0, Checkpoint.NONE);
    }

    /** Returns whether a leader has yet to replace entries that a damaged disk has lost. */
    public boolean isRepairing() {
        return repairIndex > 0;
    }

    /**
     * Returns whether the server has an older copy of its data, and does not know yet what it lost.
     */
    public boolean isRolledBack() {
        return repairTerm == UNKNOWN_TERM;
    }

    /** Returns this state after a rollback. No log counts as up to date then. */
    public HardState rolledBack() {
        return repairing(Math.max(1, repairIndex), UNKNOWN_TERM);
    }

    /** Returns this state with a complete log. */
    public HardState repaired() {
        return new HardState(currentTerm, votedFor, 0, 0, checkpoint);
    }

    public HardState with(Checkpoint newCheckpoint) {
        return new HardState(currentTerm, votedFor, repairIndex, repairTerm, newCheckpoint);
    }

    public HardState with(long newTerm, int newVote) {
        return new HardState(newTerm, newVote, repairIndex, repairTerm, checkpoint);
    }

    /**
     * Returns this state after the loss of a log that ended with this entry. After repeated damage,
     * the most up-to-date of these logs counts (§5.4.1).
     */
    public HardState repairing(long lastIndex, long lastTerm) {
        return isAtMostAsUpToDateAs(lastIndex, lastTerm)
                ? new HardState(currentTerm, votedFor, lastIndex, lastTerm, checkpoint)
                : this;
    }

    /**
     * Returns whether a log with this last entry is at least as up to date as the lost one
     * (§5.4.1). If a leader has sent it, it has every committed entry that the lost one had.
     */
    public boolean isAtMostAsUpToDateAs(long lastIndex, long lastTerm) {
        return lastTerm > repairTerm || (lastTerm == repairTerm && lastIndex >= repairIndex);
    }

    /**
     * How far the logs of a server and of the other voters were committed at some time. Committed
     * entries never disappear, so a log that ends earlier has been rolled back.
     *
     * @param commitIndex a lower bound of the server's commit index. These entries are on its disk
     * @param voters at most {@link #MAX_VOTERS}, in the order of their ids
     */
    public record Checkpoint(long commitIndex, List<Voter> voters) {
        /** A joint configuration has two sets of voters. */
        public static final int MAX_VOTERS = 2 * Configuration.MAX_VOTERS;

        public static final Checkpoint NONE = new Checkpoint(0, List.of());

        /**
         * Another voter.
         *
         * @param index it had committed entries up to here in this data directory
         */
        public record Voter(int id, long directoryId, long index) {}

        public Checkpoint {
            voters = List.copyOf(voters);
            Check.argument(voters.size() <= MAX_VOTERS, "too many voters", voters.size());
        }
    }
}
