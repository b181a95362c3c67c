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
import java.util.List;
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
 * A complete Raft server, which ties together the Raft core, storage, a state machine and the
 * listening port. It holds no resources until it is {@linkplain #start started}.
 *
 * <p>The server runs on dedicated threads. {@code raft-<id>} is the event loop that drives the core
 * and serves the port, {@code raft-<id>-files} writes and loads snapshots, and {@code
 * raft-<id>-tls} performs the cryptographic work of TLS handshakes. {@link #start} and {@link
 * #close} block and must be called from the same thread. All other methods are thread-safe.
 */
public final class RaftServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RaftServer.class);
    private static final int BACKLOG = 4096;
    private static final int SNAPSHOT_TIMEOUT_SECONDS = 600;
    private static final int HANDSHAKE_STALL_SECONDS = 15;
    private static final long TIMEOUT_SECONDS = 15;

    /**
     * The maximum time to wait for a startup step. The limit is generous because startup can take
     * minutes on an overloaded host, and starting over would take just as long.
     */
    private static final long MAX_START_SECONDS = 3600;

    private static final long RETRY_LOAD_SECONDS = 2;
    private static final long SNAPSHOT_DELAY_SECONDS = 1;
    private static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(256 << 10, 1 << 20);

    private final RaftServerConfig config;
    private final Environment environment;
    private final ExecutorService files;
    private final ExecutorService handshakes;
    private final StateMachine machine;
    private final PortPipelines pipelines;
    private final Heartbeat filesHeartbeat =
            new Heartbeat("raft-files", Heartbeat.Role.BACKGROUND, SNAPSHOT_TIMEOUT_SECONDS);
    private final Heartbeat handshakesHeartbeat =
            new Heartbeat("raft-tls", Heartbeat.Role.BACKGROUND, HANDSHAKE_STALL_SECONDS);
    private volatile PortSecurity security;
    private @Nullable RaftStorage storage;
    private boolean isClosed;

    private volatile @Nullable EventLoopGroup loop;
    private volatile @Nullable Driver driver;
    private volatile @Nullable Channel port;

    /** Creates a server without starting it. The server takes ownership of the state machine. */
    public RaftServer(RaftServerConfig config, Environment environment, StateMachine machine) {
        this.config = config;
        this.machine = machine;
        this.environment = environment;
        this.files = environment.workers().apply("raft-" + config.id() + "-files");
        this.handshakes = environment.workers().apply("raft-" + config.id() + "-tls");
        this.security = config.security();
        this.pipelines =
                new PortPipelines(
                        () -> security,
                        new LoopBuffers(config.memoryBytes(), config.maxClients()),
                        task -> handshakes.execute(() -> handshakesHeartbeat.run(task)));
    }

    /**
     * Opens storage, loads the state machine and starts listening. Startup time grows with the size
     * of the snapshot and the log. If this method throws, the server is closed.
     *
     * @param application a factory for the listener that serves requests; the factory is called on
     *     the event loop
     * @throws io.neurocache.raft.store.StorageException if the stored data is corrupt or belongs to
     *     another server
     * @throws IOException if the port is in use, or a file cannot be read or created
     */
    public void start(Function<Driver, RaftListener> application) throws IOException {
        Check.state(loop == null, "the server has already been started");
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
        loop().execute(driver()::tickRepeatedly);
        log.info(
                "n{} raft is listening on {}",
                config.id(),
                NetUtil.toSocketAddressString(address()));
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
                        task -> onLoopAfter(SNAPSHOT_DELAY_SECONDS, task));
        var core = new Driver.Core(node, opened, machine);
        Driver assembled = new Driver(config, network, core, executors, application);
        assembled.start();
        driver = assembled;
        if (!(opened.status() instanceof StorageStatus.Ready)) {
            // Deliver the status now, because storage may have reported it before the driver
            // existed.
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

    /**
     * Runs a task on the event loop, or drops it if the server is shutting down. This method is
     * thread-safe.
     */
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

    /**
     * Runs a task on the file thread, where it may block on disk I/O. An exception from the task
     * stops the server.
     */
    // This is the top-level exception handler for the file thread.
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
        return Objects.requireNonNull(driver, "the server has not finished starting");
    }

    private EventLoopGroup loop() {
        return Objects.requireNonNull(loop, "the server has not been started yet");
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

    /**
     * Waits for the event loop to complete a future, and then returns its result or throws its
     * exception.
     */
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

    /** Waits for the event loop to complete a future. Returns false if the wait times out. */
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
     * Loads a received snapshot alongside the current state and then switches over to it. If the
     * disk cannot hold both copies, loading is retried until there is enough space. This server
     * cannot become leader until the snapshot has been loaded.
     */
    private void load(SnapshotMeta snapshot) {
        RaftStorage open = Objects.requireNonNull(storage);
        try {
            Runnable loaded = machine.load(open.snapshots());
            onLoop(() -> {
                loaded.run();
                driver().restored(snapshot);
                // Route this call through the file thread, so that the old state is released only
                // after any pending snapshot of it has been written.
                onFiles(() -> onLoop(machine::releaseReplaced));
            });
        } catch (SnapshotException e) {
            onLoop(() -> driver().fail("cannot load a received snapshot: " + e.getMessage()));
        } catch (IOException e) {
            log.warn("n{} cannot load a snapshot, will retry: {}", config.id(), e.getMessage());
            onLoopAfter(RETRY_LOAD_SECONDS, () -> onFiles(() -> load(snapshot)));
        }
    }

    /** Returns the heartbeats that let a watchdog monitor the snapshot and TLS threads. */
    public List<Heartbeat> workerHeartbeats() {
        return List.of(filesHeartbeat, handshakesHeartbeat);
    }

    public RaftCounters counters() {
        return driver().connections.counters;
    }

    public InetSocketAddress address() {
        Channel bound = Objects.requireNonNull(port, "the server is not listening");
        return (InetSocketAddress) bound.localAddress();
    }

    /**
     * Replaces the secret and certificates that are used for new incoming and outgoing connections.
     */
    public void replaceSecurity(PortSecurity replacement) {
        security = replacement;
    }

    /**
     * Sets the handler for TLS clients that have no certificate. Such clients are rejected until a
     * handler is set.
     */
    public void serveGuests(GuestHandler handler) {
        pipelines.serveGuests(handler);
    }

    public PortSecurity security() {
        return security;
    }

    /**
     * Closes all connections, finishes pending writes and closes the files. Each step waits for at
     * most 15 seconds.
     */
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
        boolean areThreadsStopped = stopThreads();
        try {
            machine.close(areThreadsStopped ? kept : SnapshotMeta.NONE);
        } finally {
            if (storage != null) {
                storage.close();
            }
        }
    }

    /**
     * Shuts down the server's threads. Returns whether the event loop and the file thread finished
     * their tasks in time.
     */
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
