package io.neurocache.raft.server;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Effect.Rejection;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Event;
import io.neurocache.raft.HardState;
import io.neurocache.raft.Leader;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.PeerFrame;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft core together with its storage and state machine: passes events to the core and carries
 * out its effects in order.
 *
 * <p>Its {@link Driver} decides when batches are submitted and output is flushed, and stops the
 * server if an effect fails.
 */
final class Replica {
    private static final Logger log = LoggerFactory.getLogger(Replica.class);

    private static final ErrorReply STATE_DISK_FULL =
            ErrorReply.overloaded("the disk of the state machine is full");

    /** A checkpoint costs two syncs if anything was committed since the last one. */
    private static final long CHECKPOINT_NANOS = 1_000_000_000L;

    private final Driver driver;
    private final LongSupplier nanoClock;
    private final RaftStorage storage;
    private final RaftNode node;
    private final StateMachine machine;
    private final Peers peers;
    private final Snapshots snapshots;
    private final Proposals proposals;
    private final MemberChanges changes;
    private final TickClock ticks;
    private final ElectionTimeout electionTimeout;
    private final StorageHealth storageHealth;
    private final Applier applier;
    private final ElectionLog electionLog;

    private long checkpointNanos;
    private boolean wasRolledBack;
    private boolean isApplyingStalled;
    private boolean isStepping;

    /** The Raft core with the storage and the state machine that its effects act on. */
    record Core(RaftNode node, RaftStorage storage, StateMachine machine) {}

    Replica(
            RaftServerConfig config,
            Driver driver,
            LongSupplier nanoClock,
            Core core,
            Peers peers,
            Snapshots snapshots) {
        this.driver = driver;
        this.nanoClock = nanoClock;
        this.storage = core.storage();
        this.node = core.node();
        this.machine = core.machine();
        this.peers = peers;
        this.snapshots = snapshots;
        this.proposals = new Proposals(config.raft().maxAppendBytes(), 0, this::step);
        this.changes =
                new MemberChanges(
                        node, peers::addresses, peers::rejectionOf, proposals::nextId, this::step);
        this.ticks = new TickClock(config, nanoClock.getAsLong());
        this.checkpointNanos = nanoClock.getAsLong();
        this.electionTimeout = new ElectionTimeout(config);
        this.storageHealth = new StorageHealth(electionTimeout, storage);
        this.applier =
                new Applier(
                        config.id(),
                        storage.log(),
                        config.raft().maxAppendBytes(),
                        machine,
                        proposals,
                        this::applied);

        this.electionLog = new ElectionLog(node, peers, nanoClock.getAsLong());
    }

    // ---- Requests.

    /** Adds a command to the current batch, or fails the proposal if a disk cannot take it. */
    void propose(ByteString command, PendingOperation proposal) {
        ErrorReply rejection = storageHealth.rejectionOf(command);
        if (rejection == null && applier.isBehind() && !hasOtherLeader()) {
            rejection = STATE_DISK_FULL;
        }
        if (rejection == null) {
            proposals.write(command, proposal);
        } else {
            proposal.failed(rejection);
        }
    }

    private boolean hasOtherLeader() {
        return node.leader() != HardState.NONE && node.leader() != node.id();
    }

    Proposals proposals() {
        return proposals;
    }

    /** See {@link Driver#changes}. */
    @Nullable MemberChanges changes(Confirmation request) {
        if (node.role() instanceof Leader) {
            return changes;
        }
        request.failed(replyTo(Rejection.NOT_LEADER));
        return null;
    }

    ElectionTimeout electionTimeout() {
        return electionTimeout;
    }

    /** Returns whether committed entries wait for disk space in the state machine. */
    boolean isBehind() {
        return applier.isBehind();
    }

    // ---- Events.

    /** Passes elapsed ticks to the core, and checks deadlines, disks and snapshots. */
    void tick() {
        long now = nanoClock.getAsLong();
        for (int left = ticks.elapsedTicks(now); left > 0; left--) {
            step(new Event.Ticked());
        }
        proposals.expire(now);
        changes.expire(now);
        electionLog.tick(now);
        if (storageHealth.hasJustStalled()) {
            log.warn("n{} t{} log writes are stalled", node.id(), node.currentTerm());
            step(new Event.StorageStalled());
        }
        checkApplying(now);
        checkpointIfDue(now);
        changes.promoteIfDue(now);
        snapshots.takeIfDue(now, storageHealth.isDiskFull());
        if (storageHealth.shouldPassLeadership(node.role() instanceof Leader, now)) {
            changes.passLeadership(now);
        }
        driver.listener().ticked(now);
        driver.scheduleFlush();
    }

    /** Returns the time until the next tick is due. */
    long tickNanos() {
        return ticks.nextNanos(node);
    }

    private void checkpointIfDue(long now) {
        if (now - checkpointNanos >= CHECKPOINT_NANOS) {
            checkpointNanos = now;
            step(new Event.CheckpointDue());
        }
        if (node.isRolledBack() && !wasRolledBack) {
            log.warn(
                    "n{} runs with a copy of its Raft data, which may lack acknowledged writes. It"
                            + " takes no part until the other voters have told it how far they are",
                    node.id());
        }
        wasRolledBack = node.isRolledBack();
    }

    /** Retries the backlog, unless a received snapshot is about to replace the state machine. */
    private void checkApplying(long now) {
        if (!snapshots.isRestoring()) {
            applier.retry(now);
            driver.listener().applied();
        }
        boolean stalls = applier.isBehind();
        if (stalls != isApplyingStalled) {
            isApplyingStalled = stalls;
            step(stalls ? new Event.ApplyingStalled() : new Event.ApplyingResumed());
        }
    }

    /**
     * Handles a peer's message. Entries are dropped while the disk is slow or full; the leader
     * resends them.
     */
    void received(Message message) {
        if (driver.isStopped()) {
            return;
        }
        if (log.isTraceEnabled()) {
            log.trace("n{} t{} received {}", node.id(), node.currentTerm(), message);
        }
        electionLog.passed(message);
        if (storageHealth.accepts(message)) {
            step(new Event.Received(message));
            driver.scheduleFlush();
        }
    }

    /** Reports to the core that storage has persisted a ticket. */
    void persisted(long ticket) {
        storage.settle(ticket);
        step(new Event.Persisted(ticket));
        driver.scheduleFlush();
    }

    /** Reports a server that has connected, or this one, and adapts the timeouts. */
    void connected(Event.Connected server) {
        electionTimeout.update(node.configuration(), peers::roundTripNanos);
        step(new Event.TimeoutChanged(ticks.ticksIn(electionTimeout.nanos())));
        completed(server);
    }

    /** Passes the result of another thread's work to the core. */
    void completed(Event event) {
        step(event);
        driver.scheduleFlush();
    }

    /** Continues after the state machine's content was replaced by a received snapshot. */
    void restored(SnapshotMeta snapshot) {
        log.info(
                "n{} installed the leader's snapshot at index {}",
                node.id(),
                snapshot.lastIncludedIndex());
        applier.restored();
        snapshots.restored(nanoClock.getAsLong());
        driver.listener().restored(snapshot);
        step(new Event.SnapshotRestored(snapshot));
        driver.scheduleFlush();
    }

    /**
     * Passes an event to the core and carries out all its effects before the next event. Effects
     * must not call this method but use the event loop. An exception stops the server, because the
     * core may then hold a wrong state.
     */
    // Below the handling of requests, whose own errors stop nothing.
    @SuppressWarnings("CatchingUnchecked")
    private void step(Event event) {
        Check.invariant(!isStepping, "an event was passed to the core during another event");
        isStepping = true;
        try {
            // Not a stream: an effect may stop the server, and then the others are skipped.
            for (Effect effect : node.step(event)) {
                if (driver.isStopped()) {
                    return;
                }
                perform(effect);
            }
        } catch (IOException e) {
            driver.fail("cannot truncate the log to a snapshot: " + e.getMessage());
        } catch (RuntimeException | Error e) {
            driver.crashed(e);
        } finally {
            isStepping = false;
        }
    }

    // ---- Effects.

    private void perform(Effect effect) throws IOException {
        switch (effect) {
            case Effect.Send(Message message) -> {
                electionLog.passed(message);
                driver.listener().sent(message);
                driver.send(message.to(), new PeerFrame.Rpc(message));
            }
            case Effect.Persist persist -> storage.persist(persist);
            case Effect.Apply(List<Entry> entries) -> {
                applier.apply(entries, nanoClock.getAsLong());
                driver.listener().applied();
            }
            case Effect.Accepted accepted -> {
                if (!changes.accepted(accepted)) {
                    proposals.accepted(accepted);
                }
            }
            case Effect.Refused refused -> rejected(refused.id(), replyTo(refused.reason()));
            case Effect.ReadReady ready -> {
                if (machine.appliedIndex() >= ready.readIndex()) {
                    proposals.ready(ready);
                } else {
                    rejected(ready.readId(), STATE_DISK_FULL);
                }
            }
            case Effect.ReadSnapshot wanted -> snapshots.read(wanted);
            case Effect.WriteSnapshot piece -> snapshots.write(piece);
            case Effect.Restore(SnapshotMeta snapshot) -> {
                snapshots.restoring();
                storage.restore(snapshot);
            }
            case Effect.Compact(long upTo) -> storage.compact(upTo);
            case Effect.EntryDamaged(long index) -> snapshots.logDamaged(index);
            case Effect.BecameLeader became -> {
                log.info("n{} t{} became leader", node.id(), became.term());
                driver.listener().becameLeader(became.term());
            }
            case Effect.SteppedDown down -> {
                log.info("n{} t{} stepped down: {}", node.id(), down.term(), down.cause());
                driver.listener().steppedDown();
                changes.steppedDown(down.cause());
            }
            case Effect.LeaderChanged changed -> leaderChanged(changed.term(), changed.leader());
            case Effect.Ignored(Message message, String reason) ->
                    driver.connections().ignored(message, reason);
            case Effect.Diverged(int leader) ->
                    driver.fail(
                            "the leader n"
                                    + leader
                                    + " lacks writes or purges that were acknowledged, probably"
                                    + " because a node was restored from an older copy. This node"
                                    + " still has them: keep its data directory, and see \"Restore"
                                    + " a node\" in the cluster guide");
            case Effect.ConfigurationChanged changed -> {
                log.info(
                        "n{} members changed at index {}: {}",
                        node.id(),
                        changed.index(),
                        changed.configuration().describe());
                peers.setConfiguration(changed.configuration());
                driver.listener().membersChanged();
            }
        }
    }

    private void leaderChanged(long term, int leader) {
        if (leader == HardState.NONE) {
            log.info("n{} t{} has no leader", node.id(), term);
        } else if (leader != node.id()) {
            log.info("n{} t{} follows n{}", node.id(), term, leader);
        }
        driver.listener().leaderChanged(term, leader);
        changes.leaderChanged(leader);
    }

    private void applied(Entry entry) {
        if (entry.payload() instanceof Payload.Reconfigure(var configuration)) {
            changes.applied(entry.index(), configuration);
        }
        snapshots.applied(entry.sizeBytes());
    }

    private void rejected(long id, ErrorReply reason) {
        if (!changes.rejected(id, reason)) {
            proposals.rejected(id, reason);
        }
    }

    /** Translates a rejection by the core into a reply to a client. */
    private ErrorReply replyTo(Rejection reason) {
        return switch (reason) {
            case NOT_LEADER, NO_LEADER -> redirect();
            case OVERLOADED ->
                    ErrorReply.overloaded("too many uncommitted entries or pending reads");
            // Not carried out, and soon there is a leader again: callers retry.
            case TRANSFERRING ->
                    new ErrorReply(ErrorCode.NO_LEADER, "leadership is changing; try again");
            case CHANGE_IN_PROGRESS ->
                    ErrorReply.overloaded("another membership change is in progress");
            case NOT_CAUGHT_UP ->
                    ErrorReply.overloaded("the new voter's log has not caught up yet");
            case NO_MAJORITY ->
                    new ErrorReply(
                            ErrorCode.INVALID_REQUEST,
                            "a majority of the remaining voters does not respond; start them"
                                    + " first");
            case INVALID_TARGET ->
                    new ErrorReply(ErrorCode.INVALID_REQUEST, "invalid membership change");
        };
    }

    private ErrorReply redirect() {
        int leader = node.leader();
        if (leader == HardState.NONE || leader == node.id()) {
            return new ErrorReply(ErrorCode.NO_LEADER, "no leader is known");
        }
        String address = peers.raftAddress(leader);
        return address.isEmpty()
                ? new ErrorReply(
                        ErrorCode.NO_LEADER, "the address of the leader n" + leader + " is unknown")
                : new ErrorReply(ErrorCode.NOT_LEADER, "the leader is n" + leader, address);
    }
}
