package io.neurocache.raft.server;

import io.netty.channel.EventLoop;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Event;
import io.neurocache.raft.HardState;
import io.neurocache.raft.MemberEndpoints;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.store.DamagedStateException;
import io.neurocache.raft.store.StorageStatus;
import io.neurocache.raft.transport.PeerLink;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.WireException;
import java.io.UncheckedIOException;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a server's {@link Replica} on the event loop, and gives the application access to it. It
 * batches requests and output, and stops the server after an error that it cannot contain.
 *
 * <p>The event loop also serves the Raft port, so that a request is read, proposed and replied to
 * on a single thread. Requests that arrive in the same event loop iteration share a proposal, a
 * read, a write to the log and one flush per connection.
 */
public final class Driver {
    private static final Logger log = LoggerFactory.getLogger(Driver.class);

    private final EventLoop loop;
    private final LongSupplier nanoClock;
    private final RaftNode node;
    private final long directoryId;
    private final Peers peers;
    private final Snapshots snapshots;
    private final Replica replica;
    private final Connections connections;
    private final RaftListener listener;
    private boolean isFlushScheduled;
    private boolean isStopped;

    /**
     * Creates a driver.
     *
     * @param application creates the part that serves requests
     */
    Driver(
            RaftServerConfig config,
            PeerLink.Network network,
            Replica.Core core,
            Peers peers,
            Snapshots snapshots,
            Function<Driver, RaftListener> application) {
        this.loop = network.loop();
        this.nanoClock = network.nanoClock();
        this.node = core.node();
        this.directoryId = core.storage().directoryId();
        this.peers = peers;
        this.snapshots = snapshots;
        this.replica = new Replica(config, this, nanoClock, core, peers, snapshots);
        this.connections = new Connections(config, nanoClock, peers);
        this.listener = application.apply(this);
    }

    // ---- Requests.

    /**
     * Proposes a command, together with all others of this event loop iteration.
     *
     * @param command a JSON object, which messages between servers contain as it is
     */
    public void propose(ByteString command, PendingOperation proposal) {
        scheduleFlush();
        replica.propose(command, proposal);
    }

    /** Confirms that this server leads, so that the state machine can be read. */
    public void read(Confirmation read) {
        scheduleFlush();
        replica.proposals().read(read);
    }

    /** Like {@link #read}, but causes no messages: it waits for the next heartbeat. */
    public void readLazily(Confirmation read) {
        scheduleFlush();
        replica.proposals().readLazily(read);
    }

    /**
     * Returns the changes of members if this server leads; else fails the request and returns null.
     */
    public @Nullable MemberChanges changes(Confirmation request) {
        return replica.changes(request);
    }

    /** Returns the snapshots of this server. */
    public Snapshots snapshots() {
        return snapshots;
    }

    /** Queues a frame for another server; returns false if there is no connection to it. */
    public boolean send(int to, PeerFrame frame) {
        scheduleFlush();
        return peers.send(to, frame) || connections.send(to, frame);
    }

    // ---- The state of the server.

    /** Returns the core, to read its state. Only the replica passes events to it. */
    public RaftNode node() {
        return node;
    }

    /** Returns the ID of the data directory. */
    public long directoryId() {
        return directoryId;
    }

    /** Returns the known addresses of the members. */
    public SortedMap<Integer, MemberEndpoints> addresses() {
        return peers.addresses();
    }

    /** Returns the round trip to a member; 0 if it is unknown. */
    public long roundTripNanos(int member) {
        return peers.roundTripNanos(member);
    }

    /** Returns the current election timeout. Safe from any thread. */
    public long electionTimeoutNanos() {
        return replica.electionTimeout().nanos();
    }

    /**
     * Returns the timeout of a request. It grows with the election timeout, so that a request
     * outlasts the loss of a leader and a split vote, each of up to two timeouts.
     *
     * @param leastNanos the timeout while the voters are close to each other
     */
    public long requestTimeoutNanos(long leastNanos) {
        return leastNanos + 4 * replica.electionTimeout().excessNanos();
    }

    /**
     * Returns whether this server has no leader because it lost its disk, for which others have
     * rejected it.
     */
    public boolean isDiskLost() {
        return node.leader() == HardState.NONE && connections.isDiskLost();
    }

    /**
     * Returns why this server has rejected a member or was rejected by it, for example after the
     * loss of a disk. Empty if neither has happened since their last successful connection.
     */
    public String rejectionOf(int member) {
        return peers.rejectionOf(member);
    }

    /** Returns the highest cluster version that a member supports; 0 if it is not connected. */
    public int maxVersionOf(int member) {
        return peers.maxVersionOf(member);
    }

    /**
     * Sets the cluster version that this server has applied. Servers that do not support it are
     * rejected.
     *
     * @param isLatest whether the log has no higher one
     */
    public void setClusterVersion(int version, boolean isLatest) {
        peers.setClusterVersion(version, isLatest);
    }

    /** Returns the time on the server's clock. */
    public long nanoTime() {
        return nanoClock.getAsLong();
    }

    /** Returns whether the server has failed or was closed. */
    public boolean isStopped() {
        return isStopped;
    }

    // ---- Tasks on the event loop.

    /** Runs a task in a later iteration of the event loop, unless the server has stopped then. */
    public void execute(Runnable task) {
        loop.execute(() -> runGuarded(task));
    }

    /** Runs work whose failure affects only its caller. */
    // An internal error is counted and logged, and stops nothing else.
    @SuppressWarnings("CatchingUnchecked")
    public void isolate(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            internalError(e);
        }
    }

    /**
     * Counts and logs an internal error that affects a single request. Only a {@link
     * DamagedStateException} stops the server.
     */
    public void internalError(Throwable cause) {
        if (cause instanceof DamagedStateException) {
            execute(() -> crashed(cause));
        } else {
            connections.internalError(cause);
        }
    }

    /**
     * Runs a task unless the server has stopped. An exception is an internal error, or a disk error
     * that cannot be reported to a client. It stops the server, so that another one can take over.
     */
    // The top of what runs on the loop.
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

    // ---- Events and lifecycle.

    /** Reports the data directory of a server that this one has accepted. */
    void connected(PeerFrame.Hello hello) {
        replica.connected(Peers.connected(hello));
        replica.completed(new Event.Reported(hello.from(), hello.report()));
    }

    /** Passes on a frame of a server that this one has accepted. */
    void received(int from, PeerFrame frame) throws WireException {
        switch (frame) {
            case PeerFrame.Rpc(var message) -> replica.received(message);
            case PeerFrame.ForwardedRequest(var request) -> listener.receivedRequest(from, request);
            case PeerFrame.ForwardedReply(var reply) -> listener.receivedReply(reply);
            case PeerFrame.SideChannel(var body) -> listener.receivedSideChannel(from, body);
            case PeerFrame.Hello _, PeerFrame.Refused _ ->
                    throw new IllegalArgumentException("handled by the connection");
        }
    }

    void statusChanged(StorageStatus changed) {
        switch (changed) {
            case StorageStatus.Ready() -> log.info("n{} disk space is available again", node.id());
            case StorageStatus.DiskFull(long _, String message) ->
                    log.warn("n{} rejecting writes: {}", node.id(), message);
            case StorageStatus.Failed(String message) -> fail(message);
            case StorageStatus.Closed() -> log.debug("n{} storage is closed", node.id());
        }
    }

    /** Stops the server after an unexpected exception. */
    void crashed(Throwable cause) {
        if (cause instanceof DamagedStateException) {
            fail(String.valueOf(cause.getMessage()));
            return;
        }
        log.error("n{} t{} internal error", node.id(), node.currentTerm(), cause);
        fail(
                cause instanceof UncheckedIOException
                        ? "cannot access a file: " + cause.getMessage()
                        : "internal error: " + cause);
    }

    /** Stops the server for good, because it can no longer be relied on. */
    public void fail(String message) {
        if (!isStopped) {
            log.error("n{} t{} stopped: {}", node.id(), node.currentTerm(), message);
            close();
            listener.failed(message);
        }
    }

    /** Sets the actual port after binding to port 0. */
    void setPort(int port) {
        peers.setPort(port);
        listener.membersChanged();
    }

    /**
     * Persists a last checkpoint, and returns the position from which the next start may resume.
     * Call it before {@link #close}.
     */
    SnapshotMeta resumableState() {
        runGuarded(() -> replica.completed(new Event.CheckpointDue()));
        return isStopped ? SnapshotMeta.NONE : snapshots.resumableState();
    }

    /** Stops all work and closes all connections. */
    public void close() {
        isStopped = true;
        listener.closed();
        connections.close();
        peers.close();
    }

    // ---- Event loop iterations.

    /** Schedules {@link #flush} after everything that this event loop iteration reads. */
    void scheduleFlush() {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            execute(this::flush);
        }
    }

    private void flush() {
        listener.iterationEnding(nanoClock.getAsLong());
        replica.proposals().submit();
        peers.flush();
        isFlushScheduled = false;
        connections.flush();
    }

    // ---- The parts.

    Replica replica() {
        return replica;
    }

    RaftListener listener() {
        return listener;
    }

    Connections connections() {
        return connections;
    }
}
