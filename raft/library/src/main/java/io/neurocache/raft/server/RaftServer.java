package io.neurocache.raft.server;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.neurocache.base.Check;
import io.neurocache.base.Heartbeat;
import io.neurocache.loops.Handlers;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.auth.GuestHandler;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.store.BootstrapRecord;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.SnapshotException;
import io.neurocache.raft.store.StorageListener;
import io.neurocache.raft.store.StorageStatus;
import io.neurocache.raft.transport.LoopBuffers;
import io.neurocache.raft.transport.PeerLink;
import io.neurocache.raft.transport.PortPipelines;
import io.neurocache.raft.wire.JsonRecords;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft server: storage, core, state machine and port. Until it is {@linkplain #start started} it
 * holds no resources.
 *
 * <p>It has its own threads: {@code raft-<id>} is the event loop that drives the core and serves
 * the port, {@code raft-<id>-files} takes and loads snapshots, and {@code raft-<id>-tls} runs the
 * cryptography of TLS handshakes. {@link #start} and {@link #close} block and must be called from
 * the same thread; all other methods are safe from any thread.
 */
public final class RaftServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RaftServer.class);
    private static final int BACKLOG = 4096;
    private static final int SNAPSHOT_PATIENCE_SECONDS = 600;
    private static final long TIMEOUT_SECONDS = 15;

    /** A starved host can take minutes to start, and another attempt would take just as long. */
    private static final long MAX_START_SECONDS = 3600;

    private static final long RETRY_LOAD_SECONDS = 2;
    private static final long RETRY_CHUNK_SECONDS = 1;
    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(256 << 10, 1 << 20);

    private final RaftServerConfig config;
    private final Environment environment;
    private final ExecutorService files;
    private final ExecutorService handshakes;
    private final StateMachine machine;
    private final PortPipelines pipelines;
    private final Heartbeat filesHeartbeat =
            new Heartbeat("raft-files", Heartbeat.Role.BACKGROUND, SNAPSHOT_PATIENCE_SECONDS);
    private volatile PortSecurity security;
    private @Nullable RaftStorage storage;
    private boolean isClosed;

    private volatile @Nullable EventLoopGroup loop;
    private volatile @Nullable Driver driver;
    private volatile @Nullable Channel port;

    /** Creates a server without starting it. It owns the state machine. */
    public RaftServer(RaftServerConfig config, Environment environment, StateMachine machine) {
        this.config = config;
        this.machine = machine;
        this.environment = environment;
        this.files = environment.workers().apply("raft-" + config.id() + "-files");
        this.handshakes = environment.workers().apply("raft-" + config.id() + "-tls");
        this.security = config.security();
        this.pipelines =
                new PortPipelines(
                        () -> security, new LoopBuffers(config.memoryBytes()), handshakes);
    }

    /**
     * Opens storage, loads the state machine and listens. The time it takes grows with the size of
     * the snapshot and the log. If it throws, the server is closed.
     *
     * @param application creates the part that serves requests, on the event loop
     * @throws io.neurocache.raft.store.StorageException if the stored data is damaged or belongs to
     *     another server
     * @throws IOException if the port is in use, or a file cannot be read or created
     */
    public void start(Function<Driver, RaftListener> application) throws IOException {
        Check.state(loop == null, "the server has been started before");
        boolean isStarted = false;
        try {
            loop = environment.loops().apply("raft-" + config.id());
            open(application);
            isStarted = true;
        } finally {
            if (!isStarted) {
                close();
            }
        }
    }

    private void open(Function<Driver, RaftListener> application) throws IOException {
        JsonRecords.load();
        RaftStorage opened = new ServerFiles(config, environment, machine).open(new OnLoop());
        storage = opened;
        RandomGenerator random = environment.random().get();
        RaftNode node =
                new RaftNode(
                        config.id(),
                        config.raft(),
                        opened.hardState(),
                        opened.log(),
                        config.initialMembers(),
                        random);
        BootstrapRecord.check(
                environment.disk(),
                config.directory(),
                config.cluster(),
                config.initialMembers(),
                node);
        var _ = await(loop().submit(() -> assemble(opened, node, random, application)));
        port = bind();
        int boundPort = address().getPort();
        var _ = await(loop().submit(() -> driver().setPort(boundPort)));
        loop().execute(this::tick);
        log.info("n{} raft listens on {}", config.id(), NetUtil.toSocketAddressString(address()));
    }

    private Driver assemble(
            RaftStorage opened,
            RaftNode node,
            RandomGenerator random,
            Function<Driver, RaftListener> application) {

        Bootstrap sockets = new Bootstrap().channelFactory(environment.sockets());
        var network =
                new PeerLink.Network(
                        sockets,
                        loop().next(),
                        pipelines,
                        random,
                        environment.resolver(),
                        environment.nanoClock());
        var executors =
                new Snapshots.Executors(
                        this::onFiles,
                        this::onLoop,
                        task -> onLoopAfter(RETRY_CHUNK_SECONDS, task));
        var core = new Driver.Core(node, opened, machine);
        Driver assembled = new Driver(config, network, core, executors, application);
        assembled.start();
        driver = assembled;
        if (!(opened.status() instanceof StorageStatus.Ready)) {
            // Storage may have reported this before there was a driver.
            assembled.statusChanged(opened.status());
        }
        return assembled;
    }

    private Channel bind() throws IOException {
        ChannelFuture binding =
                new ServerBootstrap()
                        .group(loop())
                        .channelFactory(environment.ports())
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                        .childHandler(Handlers.onInit(this::accept))
                        .bind(config.listen());
        await(binding);
        return binding.channel();
    }

    private void accept(Channel channel) {
        pipelines.initServer(
                channel,
                buffers -> new PortConnection(channel, buffers, driver()),
                reason ->
                        driver().connections
                                .rejectedPeer(String.valueOf(channel.remoteAddress()), reason));
    }

    private void tick() {
        driver().runGuarded(driver()::tick);
        if (!driver().isStopped()) {
            var _ = loop().schedule(this::tick, driver().tickNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** Runs a task on the event loop, or drops it during shutdown. Safe from any thread. */
    private void onLoop(Runnable task) {
        if (!submit(() -> driver().runGuarded(task))) {
            log.debug("n{} is shutting down, dropped a task", config.id());
        }
    }

    /** Runs a task on the event loop after a delay, or drops it during shutdown. */
    private void onLoopAfter(long seconds, Runnable task) {
        onLoop(() -> {
            var _ = loop().schedule(() -> onLoop(task), seconds, TimeUnit.SECONDS);
        });
    }

    /** Runs a task on the event loop. Returns false if the server is not running. */
    public boolean execute(Runnable task) {
        return driver != null && submit(task);
    }

    /** Runs a task that may block on a disk. An exception stops the server. */
    // The top of what runs on that thread.
    @SuppressWarnings("CatchingUnchecked")
    private void onFiles(Runnable task) {
        files.execute(() -> {
            try {
                filesHeartbeat.run(task);
            } catch (RuntimeException | Error e) {
                onLoop(() -> driver().crashed(e));
            }
        });
    }

    private Driver driver() {
        return Objects.requireNonNull(driver, "the server is not assembled yet");
    }

    private EventLoopGroup loop() {
        return Objects.requireNonNull(loop, "the server is not started yet");
    }

    /** Runs a task on the event loop. Returns false if the loop has shut down. */
    private boolean submit(Runnable task) {
        try {
            loop().execute(task);
            return true;
        } catch (RejectedExecutionException _) {
            return false;
        }
    }

    /** Waits for a future of the event loop, and returns its result or throws its failure. */
    private <T extends @Nullable Object> T await(Future<T> future) throws IOException {
        for (long seconds = TIMEOUT_SECONDS; !isDone(future); seconds += TIMEOUT_SECONDS) {
            if (seconds >= MAX_START_SECONDS) {
                throw new IOException("Raft did not start within an hour");
            }
            log.warn(
                    "n{} is still starting after {} s; the host is short of CPU time, or its disk"
                            + " is slow",
                    config.id(),
                    seconds);
        }
        Throwable cause = future.cause();
        return switch (cause) {
            case null -> future.getNow();
            case IOException failure -> throw failure;
            case RuntimeException failure -> throw failure;
            case Error failure -> throw failure;
            default -> throw new IOException(cause);
        };
    }

    /** Waits for a future of the event loop; returns false after the timeout. */
    private boolean isDone(Future<?> future) {
        return environment.waiting().await(future, TIMEOUT_SECONDS);
    }

    /** Forwards events from storage's writer thread to the event loop. */
    private final class OnLoop implements StorageListener {
        @Override
        public void persisted(long ticket) {
            onLoop(() -> driver().persisted(ticket));
        }

        @Override
        public void restored(SnapshotMeta snapshot) {
            onLoop(() -> onFiles(() -> load(snapshot)));
        }

        @Override
        public void statusChanged(StorageStatus status) {
            if (driver != null) {
                onLoop(() -> driver().statusChanged(status));
            }
        }
    }

    /**
     * Loads a received snapshot next to the current state machine, then switches to it. Both must
     * fit on the disk. Loading is retried until they do; until then, this server cannot lead.
     */
    private void load(SnapshotMeta snapshot) {
        RaftStorage open = Objects.requireNonNull(storage);
        try {
            Runnable loaded = machine.load(open.snapshots());
            onLoop(() -> {
                loaded.run();
                driver().restored(snapshot);
                // Runs after pending writes of the old state machine, its last use.
                onFiles(() -> onLoop(machine::releaseReplaced));
            });
        } catch (SnapshotException e) {
            onLoop(() -> driver().fail("cannot load a received snapshot: " + e.getMessage()));
        } catch (IOException e) {
            log.warn("n{} cannot load a snapshot, will retry: {}", config.id(), e.getMessage());
            onLoopAfter(RETRY_LOAD_SECONDS, () -> onFiles(() -> load(snapshot)));
        }
    }

    /** Returns the heartbeat of the thread that takes and loads snapshots. */
    public Heartbeat filesHeartbeat() {
        return filesHeartbeat;
    }

    public RaftCounters counters() {
        return driver().connections.counters;
    }

    public InetSocketAddress address() {
        Channel bound = Objects.requireNonNull(port, "the server is not listening");
        return (InetSocketAddress) bound.localAddress();
    }

    /** Replaces the secret and certificates for new connections, in both directions. */
    public void replaceSecurity(PortSecurity replacement) {
        security = replacement;
    }

    /** Sets the handler for clients without a certificate, which are rejected until then. */
    public void serveGuests(GuestHandler handler) {
        pipelines.serveGuests(handler);
    }

    public PortSecurity security() {
        return security;
    }

    /** Closes all connections, finishes pending writes and closes the files; 15 s each at most. */
    @Override
    public void close() throws IOException {
        if (isClosed || loop == null) {
            return;
        }
        isClosed = true;
        Channel bound = port;
        if (bound != null) {
            isDone(bound.close());
        }
        Driver assembled = driver;
        SnapshotMeta kept = SnapshotMeta.NONE;
        if (assembled != null) {
            var closing = loop().submit(assembled::closeResumably);
            if (isDone(closing)) {
                kept = await(closing);
            }
        }
        boolean isQuiet = stopThreads();
        try {
            machine.close(isQuiet ? kept : SnapshotMeta.NONE);
        } finally {
            if (storage != null) {
                storage.close();
            }
        }
    }

    /** Returns whether the event loop and the file thread have finished their tasks. */
    private boolean stopThreads() {
        isDone(loop().shutdownGracefully(0, TIMEOUT_SECONDS, TimeUnit.SECONDS));
        handshakes.shutdownNow();
        if (!loop().isTerminated()) {
            return false;
        }
        files.shutdown();
        try {
            if (files.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                return true;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        files.shutdownNow();
        return false;
    }
}
