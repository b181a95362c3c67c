package io.neurocache.raft;

import io.neurocache.base.Check;
import io.neurocache.raft.Effect.Rejection;
import io.neurocache.raft.Effect.StepDownCause;
import io.neurocache.raft.Event.LogReport;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A server of a Raft cluster as a deterministic state machine: {@link #step} takes an event and
 * returns the effects to perform.
 *
 * <pre>
 *   from          to            cause
 *   (start)       Follower      always
 *   Follower      PreCandidate  no contact with a leader for a randomized election timeout, and
 *                               the server can campaign: it has a vote, or loses it only by an
 *                               uncommitted change; its disk works; it is not restoring a snapshot
 *   Follower      Candidate     the leader asked it to campaign (TimeoutNow)
 *   PreCandidate  PreCandidate  the election timeout passed without a result
 *   PreCandidate  Candidate     a majority would vote for it; the term increases
 *   Candidate     Leader        a majority voted for it. Without any entry, it needs all votes in
 *                               both elections
 *   Candidate     PreCandidate  the election timeout passed without a result
 *   PreCandidate, Follower      it received a message from a leader of its term or a higher term, a
 *     Candidate                 majority rejected it, or its disk or state machine is stalled
 *   Leader        Follower      it saw a higher term, no majority replied for an election timeout,
 *                               it was removed, or its disk or state machine is stalled
 *   Follower      Follower      it saw a higher term
 * </pre>
 *
 * <p>The core, not the shell, delays everything that depends on the disk. Votes, acknowledgements
 * and the leader's own share of a majority are released by the {@link Event.Persisted} that covers
 * them. The effects of one step come in this order: replies and notifications, {@link
 * Effect.Persist}, the leader's messages, {@link Effect.Apply}, reads that are ready, {@link
 * Effect.Compact}.
 *
 * <p>Confined to one thread. A step costs O(1) for each entry that it accepts, writes, sends or
 * applies, plus O(members²).
 *
 * <p>Papers: D. Ongaro, J. Ousterhout, "In Search of an Understandable Consensus Algorithm
 * (Extended Version)", whose sections are cited as §, and D. Ongaro's dissertation where it is
 * named.
 */
public final class RaftNode {
    /** The maximum size of the entries applied in one step, in full AppendEntries messages. */
    private static final long MAX_APPLIED_APPENDS = 4;

    private final ServerState serverState;
    private final RaftLog log;
    private final SnapshotReceiver receiver;
    private final RoleTransitions roleTransitions;
    private final MessageHandler messages;
    private final RollbackRecovery rollbacks;
    private int reportedLeader = HardState.NONE;
    private long reportedTerm;

    /**
     * Starts as a follower without a leader, from the stored state. Reads the log after the
     * snapshot once, to find the configurations.
     *
     * @param id the id of this server, from 1
     * @param bootstrap the initial members, used while storage has no configuration; empty for a
     *     server that waits to be added
     * @param random draws the election timeouts
     */
    public RaftNode(
            int id,
            RaftConfig config,
            HardState hardState,
            StableLog log,
            Configuration bootstrap,
            RandomGenerator random) {
        this.serverState = new ServerState(id, config, hardState, log, bootstrap, random);
        this.log = serverState.log;
        this.receiver = new SnapshotReceiver(serverState);
        this.roleTransitions = new RoleTransitions(serverState, receiver);
        this.messages = new MessageHandler(serverState, receiver, roleTransitions);
        this.rollbacks = new RollbackRecovery(serverState, receiver, roleTransitions);
    }

    /** Processes an event and returns the effects to perform, in order. */
    public List<Effect> step(Event event) {
        switch (event) {
            case Event.Ticked() -> tick();
            case Event.TimeoutChanged(int ticks) -> serverState.setElectionTimeout(ticks);
            case Event.Connected connected -> {
                boolean isReplaced = serverState.recordDirectory(connected);
                if (isReplaced && role() instanceof Leader leader) {
                    leader.replaced(connected.server());
                }
            }
            case Event.Reported(int server, LogReport report) -> rollbacks.reported(server, report);
            case Event.CheckpointDue() -> rollbacks.checkpoint();
            case Event.Received(Message message) -> messages.receive(message);
            case Event.Proposed proposal -> {
                Check.argument(
                        !proposal.commands().isEmpty(), "a proposal needs at least one command");
                request(proposal.proposalId(), leader -> leader.propose(proposal));
            }
            case Event.ReadRequested(long id) ->
                    request(id, leader -> leader.read(id, ReadQueue.Round.OWN));
            case Event.LazyReadRequested(long id) ->
                    request(id, leader -> leader.read(id, ReadQueue.Round.NEXT));
            case Event.MembersRequested change ->
                    request(change.proposalId(), leader -> leader.changeMembers(change));
            case Event.RecoveryRequested recovery -> recover(recovery);
            case Event.TransferRequested transfer ->
                    request(transfer.proposalId(), leader -> leader.transfer(transfer));
            case Event.Persisted(long ticket) -> {
                serverState.persisted(ticket);
                roleTransitions.persisted();
            }
            case Event.StorageStalled() -> roleTransitions.stall();
            case Event.ApplyingStalled() -> roleTransitions.stallApplying();
            case Event.ApplyingResumed() -> roleTransitions.resumeApplying();
            case Event.SnapshotTaken(SnapshotMeta snapshot) -> snapshotTaken(snapshot);
            case Event.CompactionNeeded(long upTo) -> {
                if (!receiver.isRestoring()) {
                    compactTo(Math.min(upTo, log.snapshot().lastIncludedIndex()));
                }
            }
            case Event.SnapshotRead read -> {
                if (role() instanceof Leader leader) {
                    leader.snapshotRead(read);
                }
            }
            case Event.SnapshotUnreadable unreadable -> {
                if (role() instanceof Leader leader) {
                    leader.snapshotUnreadable(unreadable);
                }
            }
            case Event.SnapshotWritten written -> receiver.written(role(), written);
            case Event.SnapshotRestored(SnapshotMeta snapshot) -> restored(snapshot);
        }
        return finish();
    }

    /** Passes a request to the role of the leader, or rejects it. */
    private void request(long id, Consumer<Leader> handler) {
        if (role() instanceof Leader leader) {
            handler.accept(leader);
        } else {
            Rejection reason =
                    leader() == HardState.NONE ? Rejection.NO_LEADER : Rejection.NOT_LEADER;
            serverState.add(new Effect.Refused(id, reason, leader()));
        }
    }

    private void recover(Event.RecoveryRequested request) {
        long term = request.target().recovery().term();
        Check.argument(term > currentTerm(), "a recovery needs a new term", term);
        Check.state(!isRepairing() && !receiver.isRestoring(), "a recovery needs a complete log");
        roleTransitions.becomeFollower(term, HardState.NONE);
        for (Payload command : request.commands()) {
            log.append(new Entry(term, log.lastIndex() + 1, command));
        }
        Payload members = new Payload.Reconfigure(serverState.withIds(request.target()));
        log.append(new Entry(term, log.lastIndex() + 1, members));
        serverState.adoptConfiguration();
    }

    /** Completes the step: commits, persists, sends and applies in the required order. */
    private List<Effect> finish() {
        if (role() instanceof Leader leader) {
            leader.advance();
            if (leader.isRemoved()) {
                leader.retire();
                roleTransitions.stepDown(StepDownCause.REMOVED);
            }
        }
        rollbacks.advance();
        reportLeader();
        if (!receiver.isRestoring()) {
            // Until then, storage may have dropped the entries that this reads.
            serverState.checkRepair();
        }
        serverState.persist();
        if (role() instanceof Leader leader) {
            leader.flush();
        }
        if (!receiver.isRestoring()) {
            List<Entry> entries =
                    log.takeCommitted(MAX_APPLIED_APPENDS * serverState.config.maxAppendBytes());
            if (!entries.isEmpty()) {
                serverState.add(new Effect.Apply(entries));
            }
        }
        if (role() instanceof Leader leader) {
            leader.reads.answer();
        }
        return serverState.takeEffects();
    }

    private void reportLeader() {
        int leader = leader();
        boolean isNewLeader = leader != reportedLeader;
        boolean isNewTerm = leader != HardState.NONE && currentTerm() != reportedTerm;
        if (isNewLeader || isNewTerm) {
            reportedLeader = leader;
            reportedTerm = currentTerm();
            serverState.add(new Effect.LeaderChanged(reportedTerm, leader));
        }
    }

    private void tick() {
        serverState.tick();
        roleTransitions.tick();
        if (role() instanceof Leader) {
            compact();
        }
    }

    private void snapshotTaken(SnapshotMeta snapshot) {
        boolean isLater = snapshot.lastIncludedIndex() > log.snapshot().lastIncludedIndex();
        if (isLater && !receiver.isRestoring()) {
            log.snapshotTaken(snapshot);
            compact();
        }
    }

    /** Compacts entries that a snapshot covers, except those that a follower will need soon. */
    private void compact() {
        long upTo = log.replaceableIndex(serverState.config.keptEntries());
        if (role() instanceof Leader leader) {
            upTo = Math.min(upTo, leader.replication.retainedAbove());
        }
        compactTo(upTo);
    }

    private void compactTo(long upTo) {
        if (upTo > log.compactedIndex()) {
            log.compactTo(upTo);
            serverState.add(new Effect.Compact(upTo));
        }
    }

    private void restored(SnapshotMeta snapshot) {
        if (receiver.restored(snapshot) && role() instanceof Follower follower) {
            follower.verified(log.commitIndex());
            follower.acknowledgeAgain();
        }
    }

    /**
     * Returns whether a server is a voter that has lost its disk, because it has another data
     * directory than in the configuration. It has lost its votes and what it acknowledged, so it
     * must not take part until it is added again.
     */
    public boolean hasLostDisk(Event.Connected server) {
        return serverState.hasLostDisk(server);
    }

    /** Returns what other servers have to know about this one and its data directory. */
    public Event.Connected identity(long directoryId) {
        boolean isConfigured = configuration().directoryIds().getOrDefault(id(), 0L) == directoryId;
        return isConfigured
                ? new Event.Connected(
                        id(), directoryId, log.configurationTerm(), log.configurationIndex())
                : new Event.Connected(id(), directoryId, 0, 0);
    }

    /** Returns the report for another server, which gets it as {@link Event.Reported}. */
    public LogReport reportTo(int server) {
        return rollbacks.reportTo(server);
    }

    /**
     * Returns whether this server has an older copy of its data, and waits for the other voters.
     */
    public boolean isRolledBack() {
        return serverState.hardState().isRolledBack();
    }

    public int id() {
        return serverState.id;
    }

    public Role role() {
        return roleTransitions.current();
    }

    public long currentTerm() {
        return serverState.currentTerm();
    }

    /** Returns its vote in the current term, or {@link HardState#NONE}. */
    public int votedFor() {
        return serverState.votedFor();
    }

    /** Returns the known leader, or {@link HardState#NONE}. */
    public int leader() {
        return roleTransitions.leader();
    }

    /** Returns the index of the last entry known to be committed. */
    public long commitIndex() {
        return log.commitIndex();
    }

    /**
     * Commits the log up to an entry that an earlier process of this server has applied, if the log
     * has it. Call it before the first step.
     */
    public void recallCommitted(long index, long term) {
        if (index > log.commitIndex() && index <= log.lastIndex() && log.term(index) == term) {
            log.commitTo(index);
        }
    }

    /** Returns the index of the last entry passed on in an {@link Effect.Apply}. */
    public long lastApplied() {
        return log.lastApplied();
    }

    /** Returns the metadata of a snapshot that includes all applied entries. */
    public SnapshotMeta appliedSnapshot() {
        return log.appliedSnapshot();
    }

    /** Returns the index of the last entry, persisted or not. */
    public long lastIndex() {
        return log.lastIndex();
    }

    /** Returns the index of the last persisted entry. */
    public long persistedIndex() {
        return log.persistedIndex();
    }

    /** Returns the index of the last entry that was compacted. */
    public long compactedIndex() {
        return log.compactedIndex();
    }

    /**
     * Returns the term of an entry, for indexes from {@link #compactedIndex} to {@link #lastIndex}.
     */
    public long term(long index) {
        return log.term(index);
    }

    /** Returns the latest configuration in this server's log. */
    public Configuration configuration() {
        return serverState.configuration();
    }

    /**
     * Returns the index of the entry or snapshot with that configuration; 0 for the bootstrap
     * configuration.
     */
    public long configurationIndex() {
        return log.configurationIndex();
    }

    /**
     * Returns whether the disk has lost entries that a leader has yet to replace. Until then, this
     * server does not campaign.
     */
    public boolean isRepairing() {
        return serverState.isRepairing();
    }

    /** Returns whether this server leads, and another member has replied to it recently. */
    public boolean isResponsive(int member) {
        return role() instanceof Leader leader && leader.isResponsive(member);
    }

    /** Returns whether this server leads, and another member is close enough to get a vote. */
    public boolean isCaughtUp(int member) {
        return role() instanceof Leader leader && leader.isCaughtUp(member);
    }

    /** Returns the leader's view of the other members; empty if this server is not the leader. */
    public List<PeerStatus> peers() {
        return role() instanceof Leader leader ? leader.replication.status() : List.of();
    }
}
