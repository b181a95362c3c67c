package io.neurocache.raft;

import java.util.List;

/**
 * An action that the shell must perform. Effects are performed in order, those of one step before
 * those of the next. None of them has to wait for the disk: the core releases a message that
 * promises something only after the {@link Event.Persisted} that covers it.
 */
public sealed interface Effect {

    /** Send a message. It may get lost. */
    record Send(Message message) implements Effect {}

    /**
     * Write to disk: first the hard state, then the truncation of the log, then the new entries. A
     * crash before the {@link Event.Persisted} may leave any prefix of that. This order ensures
     * that the log on disk never has a later term than the hard state.
     *
     * @param ticket increases by one with each write. The {@link Event.Persisted} of a later ticket
     *     covers this one
     * @param hardState the current hard state, whether or not it changed
     * @param entries the entries to append, in order. If the log already has the first one's index,
     *     truncate the log there first
     */
    record Persist(long ticket, HardState hardState, List<Entry> entries) implements Effect {
        public Persist {
            entries = List.copyOf(entries);
        }
    }

    /** Apply these committed entries to the state machine, in order. */
    record Apply(List<Entry> entries) implements Effect {
        public Apply {
            entries = List.copyOf(entries);
        }
    }

    /**
     * The proposal is in the leader's log. Whether it will be committed is known only when it is
     * applied.
     *
     * @param count the number of commands. Their ids and indexes are consecutive
     */
    record Accepted(long proposalId, int count, long firstIndex, long term) implements Effect {}

    /** The proposal, read or request was rejected and will have no effect. */
    record Refused(long id, Rejection reason, int leader) implements Effect {}

    /** The read can be served from the current state of the state machine. */
    record ReadReady(long readId, long readIndex) implements Effect {}

    /** Read a chunk of the latest snapshot, to send it to a follower. */
    record ReadSnapshot(int to, long lastIncludedIndex, long offset, int maxBytes)
            implements Effect {}

    /** Store a chunk of the leader's snapshot. Offset 0 starts a new transfer. */
    record WriteSnapshot(SnapshotMeta snapshot, long offset, ByteString data, boolean done)
            implements Effect {}

    /**
     * The received snapshot is complete: install it, drop the whole log, and load the state machine
     * from it. Nothing is applied until {@link Event.SnapshotRestored}.
     */
    record Restore(SnapshotMeta snapshot) implements Effect {}

    /** Entries up to this index, inclusive, are no longer needed. */
    record Compact(long upTo) implements Effect {}

    /**
     * The disk has damaged an entry that a follower needs, after it was applied. Take a snapshot
     * soon, which the follower then gets instead.
     */
    record EntryDamaged(long index) implements Effect {}

    /** This server was elected in this term. */
    record BecameLeader(long term) implements Effect {}

    /** This server stopped being the leader of this term. */
    record SteppedDown(long term, StepDownCause cause) implements Effect {}

    /** The known leader has changed, perhaps to {@link HardState#NONE}. */
    record LeaderChanged(long term, int leader) implements Effect {}

    /**
     * A message from a peer was ignored, because it contradicts what this server knows. No correct
     * server sends one.
     */
    record Ignored(Message message, String reason) implements Effect {}

    /**
     * Stop the server. A true voter leads with a log that contradicts committed entries, so a
     * majority has lost them. Following it would destroy what may be their last copy.
     */
    record Diverged(int leader) implements Effect {}

    record ConfigurationChanged(long index, Configuration configuration) implements Effect {}

    /** The reason why a proposal, read or request was rejected. It will have no effect. */
    enum Rejection {
        /** Another server is the leader. The effect names it. */
        NOT_LEADER,
        NO_LEADER,
        /**
         * Too many bytes are uncommitted, or too many reads are pending. The caller can retry
         * later.
         */
        OVERLOADED,
        /**
         * Leadership is changing: a transfer is in progress, or a new leader does not know yet
         * which members respond. The caller can retry at once.
         */
        TRANSFERRING,
        CHANGE_IN_PROGRESS,
        /** A learner that is to become a voter lags too much. The caller can retry later. */
        NOT_CAUGHT_UP,
        /**
         * No majority of the new voters responds, so the change could not be committed and would
         * end all writes.
         */
        NO_MAJORITY,
        /**
         * The requested configuration is joint, is already active, has no voter, or gives a vote to
         * a server that is not a learner yet.
         */
        INVALID_TARGET
    }

    enum StepDownCause {
        HIGHER_TERM,
        /** No majority replied for an election timeout. */
        NO_QUORUM,
        /** The committed configuration does not include it as a voter. */
        REMOVED,
        STORAGE_STALLED,
        /** The disk of its state machine is full. */
        APPLYING_STALLED,
        /** Its data is an older copy, as after a running virtual machine was restored. */
        ROLLED_BACK
    }
}
