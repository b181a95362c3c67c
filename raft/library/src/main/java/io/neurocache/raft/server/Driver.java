package io.neurocache.raft.server;

import io.netty.channel.EventLoop;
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
import io.neurocache.raft.store.CorruptStateException;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.StorageStatus;
import io.neurocache.raft.transport.PeerLink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.WireException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Raft core, {@link RaftNode}, on an event loop. The driver feeds events to the core and
 * carries out the resulting effects on storage, the state machine and the network. It is also the
 * application's interface for proposing commands and reading state, and it stops the server after
 * an unrecoverable error.
 *
 * <p>The same event loop serves the Raft port, so each request is read, proposed and answered on a
 * single thread. Requests that arrive in the same loop iteration are batched into one proposal, one
 * read confirmation, one log write and one flush per connection. Unless documented otherwise,
 * methods must be called on the event loop.
 */
public final class Driver implements PeerLink.Listener {
    private static final Logger log = LoggerFactory.getLogger(Driver.class);

    private static final ErrorReply STATE_DISK_FULL =
            ErrorReply.overloaded(
                    "cannot apply log entries because the disk is full; free up some space on this"
                            + " node");

    /**
     * The interval between checkpoints of the commit index. A checkpoint costs two disk syncs if
     * anything has been committed since the previous checkpoint.
     */
    private static final long CHECKPOINT_NANOS = 1_000_000_000L;

    final RaftListener listener;
    final Connections connections;
    private final EventLoop loop;
    private final LongSupplier nanoClock;
    private final RaftNode node;
    private final RaftStorage storage;
    private final StateMachine machine;
    private final Peers peers;
    private final Lineage lineage;
    private final Survivors survivors;
    private final Snapshots snapshots;
    private final PendingWrites writes;
    private final PendingReads reads = new PendingReads();
    private final MemberChanges changes;
    private final TickClock ticks;
    private final StorageHealth storageHealth;
    private final Applier applier;
    private final ElectionLog electionLog;

    /** The most recently assigned proposal or read ID. */
    private long lastId;

    private @Nullable Future<?> nextTick;
    private long checkpointNanos;
    private boolean wasRolledBack;
    private boolean isApplyingStalled;
    private boolean isStepping;
    private boolean isFlushScheduled;
    private boolean isBacklogScheduled;
    private boolean isStopped;

    /** The Raft core, together with the storage and the state machine that its effects apply to. */
    record Core(RaftNode node, RaftStorage storage, StateMachine machine) {}

    Driver(
            RaftServerConfig config,
            PeerLink.Network network,
            Core core,
            Snapshots.Executors executors,
            Function<Driver, RaftListener> application) {
        this.loop = network.loop();
        this.nanoClock = network.nanoClock();
        this.node = core.node();
        this.storage = core.storage();
        this.machine = core.machine();
        long now = nanoClock.getAsLong();
        this.lineage = new Lineage(core, executors.worker(), nanoClock);
        this.peers = new Peers(config, network, this, node, storage.directoryId(), lineage);
        this.connections = new Connections(config, nanoClock, peers);
        this.snapshots = new Snapshots(config, core, executors, this::completed, now);
        this.survivors = new Survivors(node, peers, lineage, snapshots, this::completed, now);
        this.writes = new PendingWrites(config.raft().maxAppendBytes());
        this.changes =
                new MemberChanges(
                        node, peers::addresses, peers::rejectionOf, () -> ++lastId, this::step);
        this.ticks = new TickClock(config, now);
        this.storageHealth = new StorageHealth(ticks, storage, node);
        this.applier = new Applier(config, core, writes, this::applied);
        this.electionLog = new ElectionLog(node, peers, now);
        this.checkpointNanos = now;
        this.listener = application.apply(this);
    }

    /** Tells the core this server's directory ID and connects to the other members. */
    void start() {
        connected(new Event.Connected(node.id(), directoryId(), 0, 0));
        peers.setConfiguration(node.configuration());
        listener.membersChanged();
    }

    /**
     * Proposes a command for the log. Commands from the same event loop iteration are proposed as a
     * batch.
     *
     * @param command an encoded JSON object, which is embedded verbatim in messages between servers
     * @param proposal the pending operation. It is passed to {@link StateMachine#apply} if the
     *     command is committed, and it fails if the command is rejected or times out.
     */
    public void propose(ByteString command, PendingOperation proposal) {
        scheduleFlush();
        ErrorReply rejection = storageHealth.rejectionOf(command);
        if (rejection == null && applier.isBehind() && !hasOtherLeader()) {
            rejection = STATE_DISK_FULL;
        }
        if (rejection != null) {
            proposal.failed(rejection);
        } else if (writes.add(proposal, command)) {
            submitWrites();
        }
    }

    private boolean hasOtherLeader() {
        return node.leader() != HardState.NONE && node.leader() != node.id();
    }

    /**
     * Starts a linearizable read. The read is confirmed once a majority has acknowledged this
     * server as leader and the state machine is up to date.
     */
    public void read(Confirmation read) {
        scheduleFlush();
        reads.add(read);
    }

    /**
     * Starts a linearizable read like {@link #read}, but waits for the next regular heartbeat
     * instead of sending extra messages.
     */
    public void readLazily(Confirmation read) {
        scheduleFlush();
        reads.addLazily(read);
    }

    /**
     * Returns the handler for membership changes if this server is the leader. Otherwise, fails the
     * request and returns null.
     */
    public @Nullable MemberChanges changes(Confirmation request) {
        wake();
        if (node.role() instanceof Leader) {
            return changes;
        }
        request.failed(redirect());
        return null;
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    public Lineage lineage() {
        return lineage;
    }

    public Survivors survivors() {
        return survivors;
    }

    public Peers peers() {
        return peers;
    }

    /** Queues a frame for another server. Returns false if that server is not connected. */
    public boolean send(int to, PeerFrame frame) {
        scheduleFlush();
        return peers.send(to, frame) || connections.send(to, frame);
    }

    /** Returns the core so that its state can be inspected. Callers must not pass events to it. */
    public RaftNode node() {
        return node;
    }

    public long directoryId() {
        return storage.directoryId();
    }

    /** Returns the current election timeout in nanoseconds. This method is thread-safe. */
    public long electionTimeoutNanos() {
        return ticks.timeoutNanos();
    }

    /**
     * Returns the request timeout in nanoseconds. The request timeout grows with the election
     * timeout so that a request can survive a leader failure followed by a split vote, each of
     * which can take two election timeouts.
     *
     * @param leastNanos the timeout to use when the latency between the voters is low
     */
    public long requestTimeoutNanos(long leastNanos) {
        return leastNanos + 4 * ticks.excessNanos();
    }

    /**
     * Returns whether this server has no leader and other members have rejected it for having lost
     * its disk.
     */
    public boolean isDiskLost() {
        return node.leader() == HardState.NONE && connections.isDiskLost();
    }

    /**
     * Returns whether a log write has been pending for more than two election timeouts even though
     * the disk is not full.
     */
    public boolean isDiskHanging() {
        return storageHealth.isDiskHanging();
    }

    /** Returns the current value of the server's monotonic clock, in nanoseconds. */
    public long nanoTime() {
        return nanoClock.getAsLong();
    }

    /** Returns whether the server has failed or was closed. */
    public boolean isStopped() {
        return isStopped;
    }

    /**
     * Schedules a task on the event loop. The task is skipped if the server has stopped by then. An
     * exception from the task stops the server.
     */
    public void execute(Runnable task) {
        loop.execute(() -> runGuarded(task));
    }

    /** Runs a task and passes any exception to {@link #internalError} instead of throwing it. */
    // Catch everything, so that a bug in one request does not affect other requests.
    @SuppressWarnings("CatchingUnchecked")
    public void isolate(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            internalError(e);
        }
    }

    /**
     * Counts and logs an internal error that affects a single request. The server keeps running
     * unless the cause is a {@link CorruptStateException}.
     */
    @Override
    public void internalError(Throwable cause) {
        if (cause instanceof CorruptStateException) {
            execute(() -> crashed(cause));
        } else {
            connections.internalError(cause);
        }
    }

    /**
     * Runs a task unless the server has stopped. An exception from the task indicates a bug or a
     * disk error that cannot be reported to a client. In that case, this server stops so that
     * another server can take over.
     */
    // This is the top-level exception handler for tasks on the event loop.
    @SuppressWarnings("CatchingUnchecked")
    void runGuarded(Runnable work) {
        if (isStopped) {
            return;
        }
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            crashed(e);
        }
    }

    @Override
    public void connected(PeerFrame.Hello reply) {
        connections.acceptedBy(reply);
        accepted(reply);
    }

    /** Passes the directory ID and log report from an accepted Hello to the core. */
    void accepted(PeerFrame.Hello hello) {
        connected(Peers.connected(hello));
        completed(new Event.Reported(hello.from(), hello.report()));
    }

    /**
     * Updates the election timeout from the latest round-trip times and passes a server's identity
     * to the core.
     */
    private void connected(Event.Connected server) {
        step(
                new Event.TimeoutChanged(
                        ticks.updateTimeout(node.configuration(), peers::roundTripNanos)));
        completed(server);
    }

    @Override
    public void received(int from, PeerFrame frame) throws WireException {
        PeerFrame.Hello sender = peers.accepted(from);
        if (sender != null && !lineage.accepts(sender)) {
            return;
        }
        switch (frame) {
            case PeerFrame.Rpc(var message) -> received(message);
            case PeerFrame.ForwardedRequest(var request) -> listener.receivedRequest(from, request);
            case PeerFrame.ForwardedReply(var reply) -> listener.receivedReply(reply);
            case PeerFrame.SideChannel(var body) -> listener.receivedSideChannel(from, body);
            case PeerFrame.Hello _, PeerFrame.Refused _ ->
                    throw new IllegalArgumentException("unexpected handshake frame");
        }
    }

    /**
     * Handles a peer's message. Incoming entries are dropped while the disk is slow or full, and
     * the leader resends them later.
     */
    private void received(Message message) {
        if (isStopped) {
            return;
        }
        if (log.isTraceEnabled()) {
            log.trace("n{} t{} received {}", node.id(), node.currentTerm(), message);
        }
        electionLog.passed(message);
        if (storageHealth.accepts(message)) {
            completed(new Event.Received(message));
            survivors.received(message);
        }
    }

    /** Runs a tick and schedules the next one, until the server stops. */
    void tickRepeatedly() {
        nextTick = null;
        runGuarded(this::tick);
        if (!isStopped) {
            long delay = ticks.nextNanos(node, listener.idleTickNanos());
            nextTick = loop.schedule(this::tickRepeatedly, delay, TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Makes an idle server tick immediately and return to its normal tick interval. Writes,
     * membership changes and messages from other servers do this automatically.
     */
    public void wake() {
        if (ticks.recordActivity() && nextTick != null && nextTick.cancel(false)) {
            loop.execute(this::tickRepeatedly);
        }
    }

    /** Passes elapsed ticks to the core, and checks deadlines, disks and snapshots. */
    void tick() {
        long now = nanoClock.getAsLong();
        for (int left = ticks.elapsedTicks(now); left > 0; left--) {
            step(new Event.Ticked());
        }
        writes.expire(now);
        reads.expire(now);
        changes.expire(now);
        electionLog.tick(now);
        survivors.tick(now, ticks.timeoutNanos());
        if (storageHealth.hasJustStalled()) {
            log.warn("n{} t{} log writes are stalled", node.id(), node.currentTerm());
            step(new Event.StorageStalled());
        }
        checkApplying(now);
        checkpointIfDue(now);
        changes.promoteIfDue(now);
        compactSurplus();
        snapshots.takeIfDue(now, storageHealth.isDiskFull());
        if (storageHealth.shouldPassLeadership(node.role() instanceof Leader, now)) {
            changes.passLeadership(now);
        }
        listener.ticked(now);
        scheduleFlush();
    }

    private void compactSurplus() {
        long upTo = storage.surplusIndex();
        if (upTo > node.compactedIndex()) {
            step(new Event.CompactionNeeded(upTo));
        }
    }

    private void checkpointIfDue(long now) {
        if (now - checkpointNanos >= CHECKPOINT_NANOS) {
            checkpointNanos = now;
            step(new Event.CheckpointDue());
        }
        if (node.isRolledBack() && !wasRolledBack) {
            log.warn(
                    "n{} is running on a copy of its Raft data, which may be missing acknowledged"
                        + " writes. It will not participate in the cluster until the other voters"
                        + " have reported their log positions",
                    node.id());
        }
        wasRolledBack = node.isRolledBack();
    }

    /**
     * Retries applying any backlog of entries, and tells the core whether the state machine is
     * stalled. The retry is skipped if a received snapshot is about to replace the state.
     */
    private void checkApplying(long now) {
        if (!snapshots.isRestoring()) {
            applier.retry(now);
            listener.applied();
        }
        // Also report a stall if the cluster was recovered without this server, so that this server
        // cannot become leader even as the only voter.
        boolean stalls = applier.isBehind() || lineage.isLeftBehind();
        if (stalls != isApplyingStalled) {
            isApplyingStalled = stalls;
            step(stalls ? new Event.ApplyingStalled() : new Event.ApplyingResumed());
        }
    }

    void persisted(long ticket) {
        storage.settle(ticket);
        completed(new Event.Persisted(ticket));
    }

    /** Passes an event to the core and schedules a flush of the resulting messages. */
    private void completed(Event event) {
        wake();
        step(event);
        scheduleFlush();
    }

    /** Resumes normal operation after the state machine has loaded a snapshot from the leader. */
    void restored(SnapshotMeta snapshot) {
        log.info(
                "n{} installed the leader's snapshot at index {}",
                node.id(),
                snapshot.lastIncludedIndex());
        applier.restored();
        snapshots.restored(nanoClock.getAsLong());
        listener.restored();
        completed(new Event.SnapshotRestored(snapshot));
    }

    void statusChanged(StorageStatus changed) {
        switch (changed) {
            case StorageStatus.Ready() -> log.info("n{} disk space is available again", node.id());
            case StorageStatus.DiskFull(String message) ->
                    log.warn("n{} is rejecting writes: {}", node.id(), message);
            case StorageStatus.Failed(String message) -> fail(message);
            case StorageStatus.Closed() -> log.debug("n{} storage is closed", node.id());
        }
    }

    /**
     * Passes an event to the core and performs all of the resulting effects. This method is not
     * reentrant, so an effect that produces another event must schedule it on the event loop. Any
     * exception stops the server, because the core's state may be inconsistent.
     */
    // Catch exceptions here, because a request handler further up the stack would treat them as
    // harmless to the server.
    @SuppressWarnings("CatchingUnchecked")
    private void step(Event event) {
        Check.invariant(!isStepping, "the Raft core is already processing an event");
        isStepping = true;
        try {
            // An effect may stop the server, in which case the remaining effects must be skipped.
            for (Effect effect : node.step(event)) {
                if (isStopped) {
                    return;
                }
                perform(effect);
            }
        } catch (IOException e) {
            fail("cannot truncate the log to a snapshot: " + e.getMessage());
        } catch (RuntimeException | Error e) {
            crashed(e);
        } finally {
            isStepping = false;
        }
    }

    private void perform(Effect effect) throws IOException {
        switch (effect) {
            case Effect.Send(Message message) -> {
                electionLog.passed(message);
                listener.sent(message);
                send(message.to(), new PeerFrame.Rpc(message));
            }
            case Effect.Persist persist -> {
                wake();
                storage.persist(persist);
            }
            case Effect.Apply(List<Entry> entries) -> {
                applier.apply(entries, nanoClock.getAsLong());
                listener.applied();
                scheduleBacklog();
            }
            case Effect.Accepted accepted -> {
                if (!changes.accepted(accepted)) {
                    writes.accepted(accepted);
                }
            }
            case Effect.Refused refused -> rejected(refused.id(), replyTo(refused.reason()));
            case Effect.ReadReady ready -> {
                if (machine.appliedIndex() >= ready.readIndex()) {
                    reads.ready(ready.readId(), ready.readIndex());
                } else {
                    rejected(ready.readId(), STATE_DISK_FULL);
                }
            }
            case Effect.ReadSnapshot wanted -> snapshots.read(wanted);
            case Effect.WriteSnapshot chunk -> snapshots.write(chunk);
            case Effect.Restore(SnapshotMeta snapshot) -> {
                snapshots.restoring();
                storage.restore(snapshot);
            }
            case Effect.Compact(long upTo) -> storage.compact(upTo);
            case Effect.EntryCorrupt(long index) -> snapshots.logCorrupt(index);
            case Effect.BecameLeader became -> {
                log.info("n{} t{} became leader", node.id(), became.term());
                listener.becameLeader(became.term());
            }
            case Effect.SteppedDown down -> {
                log.info("n{} t{} stepped down: {}", node.id(), down.term(), down.cause());
                listener.steppedDown();
                changes.steppedDown(down.cause());
            }
            case Effect.LeaderChanged changed -> leaderChanged(changed.term(), changed.leader());
            case Effect.Ignored(Message message, String reason) ->
                    connections.ignored(message, reason);
            case Effect.Diverged(int leader) ->
                    fail(
                            "leader n"
                                    + leader
                                    + " is missing acknowledged writes or purges, probably because"
                                    + " a node was restored from an outdated copy of its data. This"
                                    + " node still has the missing entries: keep its data directory"
                                    + " and see \"Restore a node\" in the cluster guide");
            case Effect.ConfigurationChanged changed -> {
                log.info(
                        "n{} members changed at index {}: {}",
                        node.id(),
                        changed.index(),
                        changed.configuration().describe());
                peers.setConfiguration(changed.configuration());
                listener.membersChanged();
            }
        }
    }

    /**
     * Schedules another step if more entries are ready to be applied, as they are after a restart.
     * The step runs as a timer, so that the event loop serves its connections between batches.
     */
    private void scheduleBacklog() {
        long ready = Math.min(node.commitIndex(), node.persistedIndex());
        if (node.lastApplied() < ready && !isBacklogScheduled) {
            isBacklogScheduled = true;
            var _ = loop.schedule(() -> runGuarded(this::applyBacklog), 0, TimeUnit.NANOSECONDS);
        }
    }

    private void applyBacklog() {
        isBacklogScheduled = false;
        completed(new Event.ApplyingDue());
    }

    private void leaderChanged(long term, int leader) {
        if (leader == HardState.NONE) {
            log.info("n{} t{} has no leader", node.id(), term);
        } else if (leader != node.id()) {
            log.info("n{} t{} follows n{}", node.id(), term, leader);
        }
        listener.leaderChanged(term, leader);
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
            reads.rejected(id, reason);
            writes.rejected(id, reason);
        }
    }

    private ErrorReply replyTo(Rejection reason) {
        return switch (reason) {
            case NOT_LEADER, NO_LEADER -> redirect();
            case OVERLOADED ->
                    ErrorReply.overloaded("too many uncommitted entries or pending reads");
            // NO_LEADER makes callers retry, which is safe because the request had no effect.
            case TRANSFERRING ->
                    new ErrorReply(ErrorCode.NO_LEADER, "leadership is changing; try again");
            case CHANGE_IN_PROGRESS -> MemberChanges.BUSY;
            case NOT_CAUGHT_UP ->
                    ErrorReply.overloaded("the new voter's log has not caught up yet");
            case NO_MAJORITY ->
                    new ErrorReply(
                            ErrorCode.INVALID_REQUEST,
                            "too few of the remaining voters are responding to form a majority;"
                                    + " start the missing voters first");
            case INVALID_TARGET ->
                    new ErrorReply(ErrorCode.INVALID_REQUEST, "invalid membership change");
        };
    }

    private ErrorReply redirect() {
        int leader = node.leader();
        if (!hasOtherLeader()) {
            return new ErrorReply(ErrorCode.NO_LEADER, "no leader is known");
        }
        String address = peers.raftAddress(leader);
        return address.isEmpty()
                ? new ErrorReply(
                        ErrorCode.NO_LEADER, "the address of leader n" + leader + " is unknown")
                : new ErrorReply(ErrorCode.NOT_LEADER, "the leader is n" + leader, address);
    }

    /** Stops the server after an unexpected exception. */
    void crashed(Throwable cause) {
        if (cause instanceof CorruptStateException) {
            fail(String.valueOf(cause.getMessage()));
            return;
        }
        log.error("n{} t{} internal error", node.id(), node.currentTerm(), cause);
        fail(
                cause instanceof UncheckedIOException
                        ? "cannot access a file: " + cause.getMessage()
                        : "internal error: " + cause);
    }

    /**
     * Stops the server permanently after a fatal error. The message is logged and passed to {@link
     * RaftListener#failed}.
     */
    public void fail(String message) {
        if (!isStopped) {
            log.error("n{} t{} stopped: {}", node.id(), node.currentTerm(), message);
            close();
            listener.failed(message);
        }
    }

    /**
     * Records the port that the server is bound to. The port is not known in advance if port 0 was
     * configured.
     */
    void setPort(int port) {
        peers.setPort(port);
        listener.membersChanged();
    }

    /**
     * Persists a final checkpoint and closes the driver. Returns the position from which the state
     * machine can resume at the next start, or {@link SnapshotMeta#NONE}.
     */
    SnapshotMeta closeResumably() {
        runGuarded(() -> completed(new Event.CheckpointDue()));
        SnapshotMeta kept = isStopped ? SnapshotMeta.NONE : snapshots.resumableState();
        close();
        return kept;
    }

    /** Stops all work and closes all connections. */
    public void close() {
        isStopped = true;
        listener.closed();
        connections.close();
        peers.close();
    }

    /**
     * Schedules {@link #flush} to run after the current event loop iteration has processed its
     * input.
     */
    void scheduleFlush() {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            execute(this::flush);
        }
    }

    private void flush() {
        listener.iterationEnding(nanoClock.getAsLong());
        submitWrites();
        if (reads.hasBatch()) {
            step(reads.submit(++lastId));
            // Notify the listener again, because a sole voter confirms reads immediately and its
            // next loop iteration may not happen for some time.
            listener.iterationEnding(nanoClock.getAsLong());
        }
        peers.flush();
        isFlushScheduled = false;
        connections.flush();
    }

    private void submitWrites() {
        if (writes.hasBatch()) {
            Event.Proposed batch = writes.batch(lastId + 1);
            lastId += batch.commands().size();
            step(batch);
        }
    }
}
