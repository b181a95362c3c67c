package io.neurocache.raft.server;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Leader;
import io.neurocache.raft.RaftConfig;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.store.FakeDisk;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.StorageConfig;
import io.neurocache.raft.store.StorageListener;
import io.neurocache.raft.store.StorageStatus;
import io.neurocache.raft.transport.LoopBuffers;
import io.neurocache.raft.transport.PeerLink;
import io.neurocache.raft.transport.PortPipelines;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * A single server whose state is a single value. The driver and everything it drives are real, but
 * the clock and the disk are simulated. Runs on the test's thread, except for the log's writer.
 */
final class Shell implements StorageListener, AutoCloseable {
    static final Duration TICK = Duration.ofMillis(20);
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The production settings, except that snapshots are taken after fewer entries. */
    private static final RaftConfig RAFT = RaftConfig.DEFAULT;

    private static final long POLL_NANOS = 500_000;

    final FakeDisk disk;
    final OneValue machine = new OneValue();
    final List<String> failures = new ArrayList<>();

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Queue<Runnable> reported = new ConcurrentLinkedQueue<>();
    private final Queue<Outcome> outcomes = new ArrayDeque<>();
    private final RaftStorage storage;
    private final Driver driver;
    // Also read by the log's writer.
    private final AtomicLong nowNanos = new AtomicLong(1);
    private final Queue<Runnable> workerTasks = new ArrayDeque<>();

    /** The tasks that wait for the clock to advance. */
    private final List<Runnable> delayed = new ArrayList<>();

    private boolean isWorkerPaused;
    private long lastId;

    Shell(Path directory, StorageConfig limits) throws IOException {
        this(directory, limits, new FakeDisk());
    }

    /** Starts a server on a disk that may hold the log of an earlier server. */
    Shell(Path directory, StorageConfig limits, FakeDisk disk) throws IOException {
        this.disk = disk;
        storage = disk.open(directory, limits, this, nowNanos::get);
        RaftServerConfig config =
                new RaftServerConfig(
                        1,
                        "test",
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                        List.of(new MemberAddress(1, "127.0.0.1", 1, "")),
                        directory,
                        RAFT,
                        limits,
                        TICK,
                        Duration.ZERO,
                        1L << 30,
                        Duration.ofDays(1),
                        32 << 20,
                        1000,
                        PortSecurity.NONE,
                        VersionRange.OF_BUILD);
        driver = driver(config);
    }

    private Driver driver(RaftServerConfig config) throws IOException {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(1);
        LoopBuffers buffers = new LoopBuffers(config.memoryBytes(), config.maxClients());
        RaftNode node =
                new RaftNode(
                        1,
                        config.raft(),
                        storage.hardState(),
                        storage.log(),
                        Configuration.of(List.of(1)),
                        random);
        var network =
                new PeerLink.Network(
                        new Bootstrap(),
                        channel.eventLoop(),
                        new PortPipelines(() -> PortSecurity.NONE, buffers, Runnable::run),
                        random,
                        Environment.real().resolver(),
                        nowNanos::get);
        var core = new Driver.Core(node, storage, machine);
        var executors = new Snapshots.Executors(this::runOnWorker, reported::add, delayed::add);
        return new Driver(config, network, core, executors, _ -> new Failures(failures));
    }

    private void runOnWorker(Runnable task) {
        workerTasks.add(task);
        setWorkerPaused(isWorkerPaused);
    }

    /** Pauses or resumes the writing of snapshots. */
    void setWorkerPaused(boolean paused) {
        isWorkerPaused = paused;
        while (!isWorkerPaused && !workerTasks.isEmpty()) {
            workerTasks.remove().run();
        }
    }

    // ---- Storage, on its own thread.

    @Override
    public void persisted(long ticket) {
        reported.add(() -> driver.persisted(ticket));
    }

    @Override
    public void restored(SnapshotMeta snapshot) {
        throw new AssertionError("unexpected snapshot");
    }

    @Override
    public void statusChanged(StorageStatus status) {
        reported.add(() -> driver.statusChanged(status));
    }

    // ---- Time.

    /** Advances the clock in ticks, and handles what storage reports in the meantime. */
    void advance(Duration time) {
        for (long left = time.toNanos(); left > 0; left -= TICK.toNanos()) {
            nowNanos.addAndGet(TICK.toNanos());
            reported.addAll(delayed);
            delayed.clear();
            driver.runGuarded(driver::tick);
            runLoop();
        }
    }

    /** Runs an event loop iteration. */
    void runLoop() {
        for (Runnable report = reported.poll(); report != null; report = reported.poll()) {
            driver.runGuarded(report);
        }
        channel.runPendingTasks();
    }

    /** Advances the clock until a condition holds; fails after twenty real seconds. */
    void await(BooleanSupplier condition) {
        long end = System.nanoTime() + TestTimeouts.WAIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("timed out: " + driver.node().role() + ", " + failures);
            }
            LockSupport.parkNanos(POLL_NANOS);
            advance(TICK);
        }
    }

    /** Like {@link #await}, but without advancing the clock. */
    void awaitWithoutTime(BooleanSupplier condition) {
        long end = System.nanoTime() + TestTimeouts.WAIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("timed out: " + driver.node().role() + ", " + failures);
            }
            LockSupport.parkNanos(POLL_NANOS);
            runLoop();
        }
    }

    void awaitLeader() {
        await(this::isLeader);
    }

    boolean isLeader() {
        return driver.node().role() instanceof Leader;
    }

    /** Returns whether committed entries could not be applied. */
    boolean isBehind() {
        return machine.appliedIndex() < driver.node().lastApplied();
    }

    Snapshots snapshots() {
        return driver.snapshots();
    }

    StorageStatus storageStatus() {
        return storage.status();
    }

    boolean hasRoom() {
        return storage.hasRoom();
    }

    // ---- The client.

    /** Proposes a value in an iteration of its own; returns the id of the request. */
    long put(String value) {
        driver.runGuarded(() -> driver.propose(ByteString.utf8(value), request()));
        runLoop();
        return lastId;
    }

    /** Starts a linearizable read; returns the id of the request. */
    long read() {
        driver.runGuarded(() -> driver.read(request()));
        runLoop();
        return lastId;
    }

    private Outcome.Request request() {
        return new Outcome.Request(++lastId, nowNanos.get() + TIMEOUT.toNanos(), outcomes);
    }

    /** Returns the next outcome; fails if the queue is empty. */
    Outcome outcome() {
        Outcome outcome = outcomes.poll();
        if (outcome == null) {
            throw new AssertionError("no outcome: " + driver.node().role() + ", " + failures);
        }
        return outcome;
    }

    /** Advances the clock until there is an outcome. */
    Outcome awaitOutcome() {
        await(this::hasOutcome);
        return outcome();
    }

    boolean hasOutcome() {
        return !outcomes.isEmpty();
    }

    @Override
    public void close() throws IOException {
        driver.close();
        runLoop();
        channel.finishAndReleaseAll();
        disk.empty();
        disk.setSilent(false);
        storage.close();
        if (!failures.isEmpty()) {
            throw new AssertionError("the server failed: " + failures);
        }
    }
}
