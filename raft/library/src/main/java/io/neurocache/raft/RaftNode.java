package io.neurocache.raft;

import io.neurocache.base.Check;
import io.neurocache.raft.Effect.Rejection;
import io.neurocache.raft.Effect.StepDownCause;
import io.neurocache.raft.Event.LogReport;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The Raft core, which models one server as a deterministic state machine. {@link #step} consumes
 * an event and returns the effects that the caller, known as the <em>driver</em>, must perform. The
 * server changes roles as follows:
 *
 * <pre>
 *   from          to            cause
 *   (start)       Follower      every server starts as a follower
 *   Follower      PreCandidate  it has not heard from a leader for a randomized election timeout
 *                               and may campaign (it is a voter or its removal is uncommitted,
 *                               its disk works, and it is not restoring a snapshot)
 *   Follower      Candidate     the leader asked it to campaign (TimeoutNow)
 *   PreCandidate  PreCandidate  the election timeout expired without a result
 *   PreCandidate  Candidate     a majority would vote for it, so it increments its term
 *   Candidate     Leader        a majority voted for it (if its log is empty, both the pre-vote
 *                               and the election must be unanimous)
 *   Candidate     PreCandidate  the election timeout expired without a result
 *   PreCandidate, Follower      it heard from a leader of the same or a higher term, a majority
 *     Candidate                 rejected it, or its disk or state machine is stalled
 *   Leader        Follower      it saw a higher term, no majority replied for an election timeout,
 *                               it was removed, or its disk or state machine is stalled
 *   Follower      Follower      it saw a higher term
 * </pre>
 *
 * <p>The core holds back every action that depends on a disk write, so the driver never has to
 * wait. A server sends votes and acknowledgments, and a leader counts itself toward a majority,
 * only after the matching {@link Event.Persisted} has arrived. Each step returns its effects in
 * this order: replies and notifications, {@link Effect.Persist}, the leader's messages, {@link
 * Effect.Apply}, reads that are ready, and {@link Effect.Compact}.
 *
 * <p>This class is not thread-safe. A step takes constant time for each entry that it accepts,
 * writes, sends or applies, plus O(members²).
 *
 * <p>Section numbers in this package refer to D. Ongaro and J. Ousterhout, "In Search of an
 * Understandable Consensus Algorithm (Extended Version)", unless a comment mentions Ongaro's
 * dissertation.
 */
public final class RaftNode {
    /**
     * The maximum total size of the entries applied in one step, as a multiple of {@link
     * RaftConfig#maxAppendBytes}.
     */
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
     * Creates a server from its persisted state. The server starts as a follower with no known
     * leader, and scans the entries after the snapshot once to find configuration changes.
     *
     * @param id this server's ID, at least 1
     * @param bootstrap the initial members, which are used if storage contains no configuration.
     *     Pass an empty configuration for a server that is waiting to be added to a cluster.
     * @param random the source of randomness for election timeouts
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
        this.log.discardTornRecovery(id);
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
                        !proposal.commands().isEmpty(), "a proposal requires at least one command");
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
            case Event.ApplyingDue() -> {
                // The next batch is applied at the end of every step.
            }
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

    /** Runs {@code handler} if this server is the leader, and rejects the request otherwise. */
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
        Check.argument(term > currentTerm(), "a recovery requires a new term", term);
        Check.state(
                !isRepairing() && !receiver.isRestoring(),
                "cannot recover the cluster from an incomplete log");
        roleTransitions.becomeFollower(term, HardState.NONE);
        for (Payload command : request.commands()) {
            log.append(new Entry(term, log.lastIndex() + 1, command));
        }
        Payload members = new Payload.Reconfigure(serverState.withIds(request.target()));
        log.append(new Entry(term, log.lastIndex() + 1, members));
        serverState.adoptConfiguration();
    }

    /**
     * Completes the step by committing, persisting, sending and applying entries, in that order.
     */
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
            // This check must not run during a snapshot restore, because storage may already have
            // dropped the entries that the check reads.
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

    /**
     * Compacts the entries that the snapshot includes, but keeps any entries that a follower will
     * need soon.
     */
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
     * Returns whether a server is a voter whose data directory differs from the directory recorded
     * in the configuration. Such a server has lost its votes and its acknowledged entries, so it
     * must not participate until it has been added to the cluster again.
     */
    public boolean hasLostDisk(Event.Connected server) {
        return serverState.hasLostDisk(server);
    }

    /** Returns the event that identifies this server and its data directory to other servers. */
    public Event.Connected identity(long directoryId) {
        boolean isConfigured = configuration().directoryIds().getOrDefault(id(), 0L) == directoryId;
        return isConfigured
                ? new Event.Connected(
                        id(), directoryId, log.configurationTerm(), log.configurationIndex())
                : new Event.Connected(id(), directoryId, 0, 0);
    }

    /**
     * Returns the log report to send to another server, whose core receives it as {@link
     * Event.Reported}.
     */
    public LogReport reportTo(int server) {
        return rollbacks.reportTo(server);
    }

    /**
     * Returns whether this server's data was rolled back to an older copy and the server is still
     * waiting for log reports from the other voters.
     */
    public boolean isRolledBack() {
        return serverState.hardState().isRolledBack();
    }

    /**
     * Returns whether {@link #isRolledBack} has been true at any time since this server started.
     */
    public boolean wasRolledBack() {
        return rollbacks.wasRolledBack();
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

    /**
     * Returns the candidate that this server voted for in the current term, or {@link
     * HardState#NONE}.
     */
    public int votedFor() {
        return serverState.votedFor();
    }

    /** Returns the leader's ID, or {@link HardState#NONE} if the leader is unknown. */
    public int leader() {
        return roleTransitions.leader();
    }

    /** Returns the index of the last entry known to be committed. */
    public long commitIndex() {
        return log.commitIndex();
    }

    /**
     * Advances the commit index to an entry that this server applied before it restarted. Does
     * nothing if the log does not contain that entry. This method must be called before the first
     * step.
     */
    public void recallCommitted(long index, long term) {
        if (index > log.commitIndex() && index <= log.lastIndex() && log.term(index) == term) {
            log.commitTo(index);
        }
    }

    /** Returns the index of the last entry that was emitted in an {@link Effect.Apply}. */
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
     * Returns the term at {@code index}, which must be between {@link #compactedIndex} and {@link
     * #lastIndex}, inclusive.
     */
    public long term(long index) {
        return log.term(index);
    }

    /** Returns the latest configuration in this server's log. */
    public Configuration configuration() {
        return serverState.configuration();
    }

    /**
     * Returns the index of the entry or snapshot that contains the latest configuration, or 0 for
     * the bootstrap configuration.
     */
    public long configurationIndex() {
        return log.configurationIndex();
    }

    /**
     * Returns whether this server has lost entries that a leader has not yet replaced. The server
     * does not campaign until the repair is complete.
     */
    public boolean isRepairing() {
        return serverState.isRepairing();
    }

    /**
     * Returns whether this server is the leader and has recently received a reply from the given
     * member.
     */
    public boolean isResponsive(int member) {
        return role() instanceof Leader leader && leader.isResponsive(member);
    }

    /**
     * Returns whether this server is the leader and the given member has caught up far enough to
     * become a voter.
     */
    public boolean isCaughtUp(int member) {
        return role() instanceof Leader leader && leader.isCaughtUp(member);
    }

    /**
     * Returns the replication progress of the other members, or an empty list if this server is not
     * the leader.
     */
    public List<PeerStatus> peers() {
        return role() instanceof Leader leader ? leader.replication.status() : List.of();
    }
}
