package io.neurocache.raft;

import io.neurocache.raft.HardState.Checkpoint;
import java.util.List;

/**
 * An input to the Raft core. Events come from the driver, the code that calls {@link RaftNode} and
 * does all I/O for it. Events are the only way for the core to learn about the outside world.
 */
public sealed interface Event {

    /** One tick of the driver's clock has passed. The core measures all time in ticks. */
    record Ticked() implements Event {}

    /**
     * The driver has chosen a new election timeout, which overrides {@link
     * RaftConfig#electionTimeoutTicks}. All of the core's timeouts are scaled accordingly, even if
     * they are already running, but the heartbeat interval stays the same. Servers may use
     * different values because the timeout affects only liveness, not safety.
     *
     * @param electionTimeoutTicks the new timeout, at least 1
     */
    record TimeoutChanged(int electionTimeoutTicks) implements Event {}

    /**
     * Identifies a connected server and its data directory. The driver repeats this event every
     * second for each connected peer, and also delivers it for the local server at startup.
     *
     * @param server the ID of the peer or of the local server
     * @param directoryId the ID of that server's data directory
     * @param configurationTerm the term of a configuration that lists the directory ID, or 0 if the
     *     server's log contains no such configuration
     * @param configurationIndex the index of that configuration, or 0
     */
    record Connected(int server, long directoryId, long configurationTerm, long configurationIndex)
            implements Event {}

    /**
     * A peer has sent its {@link LogReport}. The driver delivers this event after each {@link
     * Connected} event for the peer, and before any of the peer's messages.
     */
    record Reported(int server, LogReport report) implements Event {}

    /**
     * It is time to persist a {@link Checkpoint}. The driver delivers this event about once a
     * second and before shutting down.
     */
    record CheckpointDue() implements Event {}

    /** A message has arrived from another server. */
    record Received(Message message) implements Event {}

    /**
     * Clients have submitted commands for the log. The core accepts or rejects the commands as a
     * batch, and responds with {@link Effect.Accepted} or {@link Effect.Refused}.
     *
     * @param proposalId the ID that the driver assigned to the first command. The remaining
     *     commands are numbered consecutively.
     */
    record Proposed(long proposalId, List<Payload.Command> commands) implements Event {
        public Proposed {
            commands = List.copyOf(commands);
        }
    }

    /**
     * A client has requested a linearizable read. The core responds with {@link Effect.ReadReady}
     * or {@link Effect.Refused}.
     *
     * @param readId the ID that the driver assigned to the read; it must be greater than all
     *     earlier read IDs
     */
    record ReadRequested(long readId) implements Event {}

    /**
     * A variant of {@link ReadRequested} that waits for the next round of heartbeats instead of
     * triggering an extra round.
     */
    record LazyReadRequested(long readId) implements Event {}

    /**
     * An operator has requested a membership change. The core responds with {@link Effect.Accepted}
     * or {@link Effect.Refused}.
     */
    record MembersRequested(long proposalId, Configuration target) implements Event {}

    /**
     * An operator has declared a majority of the voters lost and is forcing a new configuration.
     * This server appends the commands and the new configuration even though it is not the leader,
     * and the new voters then hold a normal election. Entries that existed only on the lost servers
     * are gone even if they were committed, so the driver must prevent those servers from
     * rejoining.
     *
     * @param target the new configuration, which must include this server as a voter and contain a
     *     new {@link Recovery}
     * @param commands the commands to append ahead of the configuration, so that no log can contain
     *     the new configuration without these commands
     */
    record RecoveryRequested(Configuration target, List<Payload.Command> commands)
            implements Event {
        public RecoveryRequested {
            commands = List.copyOf(commands);
        }
    }

    /**
     * An operator has requested a leadership transfer.
     *
     * @param to the voter that should take over, or {@link HardState#NONE} to choose the most
     *     up-to-date voter
     */
    record TransferRequested(long proposalId, int to) implements Event {}

    /** All {@link Effect.Persist} writes up to and including this ticket have reached the disk. */
    record Persisted(long ticket) implements Event {}

    /**
     * The disk did not complete a write within the driver's timeout. The server steps down if it is
     * the leader, and does not campaign until the next {@link Persisted} event.
     */
    record StorageStalled() implements Event {}

    /**
     * The state machine cannot apply entries because its disk is full. Since the server cannot
     * serve clients, it steps down if it is the leader, and does not campaign until it receives
     * {@link ApplyingResumed}. Until then, the driver holds on to the unapplied entries.
     */
    record ApplyingStalled() implements Event {}

    /**
     * The driver is ready for the next batch of committed entries. The core hands over one batch
     * after any event, so this event is needed only to work through a backlog on an idle server.
     */
    record ApplyingDue() implements Event {}

    /** The state machine has applied all pending entries. */
    record ApplyingResumed() implements Event {}

    /** The driver has written a snapshot of the state machine to disk. */
    record SnapshotTaken(SnapshotMeta snapshot) implements Event {}

    /**
     * The log is running out of space. The core compacts it even if followers still need the
     * entries, and sends those followers a snapshot instead. Entries that are not yet included in a
     * snapshot are always kept.
     *
     * @param upTo the index of the last entry to remove
     */
    record CompactionNeeded(long upTo) implements Event {}

    /** The driver has read the chunk that was requested by {@link Effect.ReadSnapshot}. */
    record SnapshotRead(int to, long lastIncludedIndex, long offset, ByteString data, boolean done)
            implements Event {}

    /**
     * An {@link Effect.ReadSnapshot} has failed because the snapshot is unreadable or has been
     * replaced by a newer snapshot.
     */
    record SnapshotUnreadable(int to, long lastIncludedIndex) implements Event {}

    /**
     * An {@link Effect.WriteSnapshot} has finished, and all bytes before {@code nextOffset} are
     * stored.
     */
    record SnapshotWritten(long lastIncludedIndex, long nextOffset) implements Event {}

    /** An {@link Effect.Restore} has finished loading the state machine from the snapshot. */
    record SnapshotRestored(SnapshotMeta snapshot) implements Event {}

    /**
     * A summary of the sender's log and of what the sender remembers about the receiver's log.
     * Servers exchange these reports when they connect and once a second after that, in order to
     * detect data that was rolled back.
     *
     * @param term the sender's current term
     * @param lastLogIndex the index of the last entry on the sender's disk
     * @param lastLogTerm the term of that entry
     * @param commitIndex the highest index on the sender's disk that the sender knows to be
     *     committed
     * @param receiverDirectoryId the directory ID that the sender has recorded for the receiver, or
     *     0 if unknown
     * @param receiverIndex the highest committed index that the receiver is known to have stored in
     *     that directory
     */
    record LogReport(
            long term,
            long lastLogIndex,
            long lastLogTerm,
            long commitIndex,
            long receiverDirectoryId,
            long receiverIndex) {}
}
