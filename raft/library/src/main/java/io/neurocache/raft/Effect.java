package io.neurocache.raft;

import java.util.List;

/**
 * An action that the Raft core asks its driver to perform. The driver is the code that calls {@link
 * RaftNode} and does all I/O for it.
 *
 * <p>The driver must perform effects in order, and must perform one step's effects before the next
 * step's. It never has to wait for the disk, because the core holds back any message that depends
 * on a write until the matching {@link Event.Persisted} arrives.
 */
public sealed interface Effect {

    /** Asks the driver to send a message. Delivery does not have to be reliable. */
    record Send(Message message) implements Effect {}

    /**
     * Asks the driver to write the hard state, truncate the log if necessary, and append entries,
     * in that order. A crash before {@link Event.Persisted} may interrupt this sequence at any
     * point. The order ensures that the log on disk never has a later term than the hard state.
     *
     * @param ticket the write's sequence number, which increases by one with each write. Reporting
     *     a ticket as persisted also confirms all earlier tickets.
     * @param hardState the current hard state, whether or not it changed
     * @param entries the entries to append, in order. If the log already contains the index of the
     *     first entry, the log must be truncated at that index first.
     */
    record Persist(long ticket, HardState hardState, List<Entry> entries) implements Effect {
        public Persist {
            entries = List.copyOf(entries);
        }
    }

    /** Asks the driver to apply these committed entries to the state machine, in order. */
    record Apply(List<Entry> entries) implements Effect {
        public Apply {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Reports that a proposal was appended to the leader's log. The driver cannot be sure that the
     * proposal was committed until its entries are applied.
     *
     * @param count the number of commands in the proposal; they have consecutive IDs and log
     *     indexes
     */
    record Accepted(long proposalId, int count, long firstIndex, long term) implements Effect {}

    /** Reports that a proposal, read or other request was rejected and will have no effect. */
    record Refused(long id, Rejection reason, int leader) implements Effect {}

    /** Reports that a linearizable read can now be served from the state machine. */
    record ReadReady(long readId, long readIndex) implements Effect {}

    /**
     * Asks the driver to read a chunk of the latest snapshot so that it can be sent to a follower.
     */
    record ReadSnapshot(int to, long lastIncludedIndex, long offset, int maxBytes)
            implements Effect {}

    /**
     * Asks the driver to store a chunk of the leader's snapshot. An offset of 0 starts a new
     * transfer.
     */
    record WriteSnapshot(SnapshotMeta snapshot, long offset, ByteString data, boolean done)
            implements Effect {}

    /**
     * Asks the driver to install a fully received snapshot, discard the entire log, and load the
     * state machine from the snapshot. The core applies no entries until it receives {@link
     * Event.SnapshotRestored}.
     */
    record Restore(SnapshotMeta snapshot) implements Effect {}

    /** Allows the driver to discard the log entries up to and including {@code upTo}. */
    record Compact(long upTo) implements Effect {}

    /**
     * Reports that a follower needs an entry that was corrupted on disk after this server had
     * applied it. The driver should take a snapshot soon, so that the follower can be sent the
     * snapshot instead.
     */
    record EntryCorrupt(long index) implements Effect {}

    /** Reports that this server was elected leader for the given term. */
    record BecameLeader(long term) implements Effect {}

    /** Reports that this server stepped down as the leader of the given term. */
    record SteppedDown(long term, StepDownCause cause) implements Effect {}

    /**
     * Reports a change of leader. The {@code leader} is {@link HardState#NONE} if no leader is
     * known.
     */
    record LeaderChanged(long term, int leader) implements Effect {}

    /**
     * Reports that a peer's message was ignored because it contradicts this server's state. A
     * correctly working peer never sends such a message.
     */
    record Ignored(Message message, String reason) implements Effect {}

    /**
     * Asks the driver to stop the server because the leader, although a legitimate voter, has a log
     * that contradicts committed entries. This means that a majority has lost those entries, and
     * following the leader could destroy the last remaining copy of them.
     */
    record Diverged(int leader) implements Effect {}

    /** Reports that a different configuration has become active. It may not be committed yet. */
    record ConfigurationChanged(long index, Configuration configuration) implements Effect {}

    /**
     * The reason why a proposal, read or other request was rejected. A rejected request has no
     * effect.
     */
    enum Rejection {
        /** Another server is the leader. Its ID is available from {@link Refused#leader}. */
        NOT_LEADER,
        NO_LEADER,
        /**
         * Too many bytes are uncommitted, or too many reads are pending. The caller can retry
         * later.
         */
        OVERLOADED,
        /**
         * A leadership transfer is in progress, or a newly elected leader does not yet know which
         * members are responsive. The caller can retry immediately.
         */
        TRANSFERRING,
        CHANGE_IN_PROGRESS,
        /** A learner is too far behind to be promoted to voter. The caller can retry later. */
        NOT_CAUGHT_UP,
        /**
         * Too few of the new voters are responding to form a majority. The change could not be
         * committed and would block all further writes.
         */
        NO_MAJORITY,
        /**
         * The requested configuration is joint, is already active, has no voters, or promotes a
         * server that is not yet a learner. For a leadership transfer, the target is not one of the
         * other voters.
         */
        INVALID_TARGET
    }

    /** The reason why a leader stepped down. */
    enum StepDownCause {
        HIGHER_TERM,
        /** The leader did not hear from a majority within an election timeout. */
        NO_QUORUM,
        /** The leader is not a voter in the committed configuration. */
        REMOVED,
        STORAGE_STALLED,
        /** The leader cannot apply entries because the state machine's disk is full. */
        APPLYING_STALLED,
        /**
         * The leader's data was rolled back to an older copy, for example because a running virtual
         * machine was restored from an image.
         */
        ROLLED_BACK
    }
}
