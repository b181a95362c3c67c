package io.neurocache.neurod;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Heartbeat;
import io.neurocache.base.Version;
import io.neurocache.edge.Edge;
import io.neurocache.edge.EdgeConfig;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.neurod.advice.ObservationPrinter;
import io.neurocache.neurod.cluster.RaftSettings;
import io.neurocache.neurod.cluster.UnreportedHits;
import io.neurocache.neurod.config.BindErrors;
import io.neurocache.neurod.config.CertificateLoader;
import io.neurocache.neurod.config.ConfigException;
import io.neurocache.neurod.config.Options;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.StartException;
import io.neurocache.raft.auth.SharedSecret;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node from startup to shutdown. The daemon decides when to start, reload and stop, and
 * delegates configuration changes to a {@link Reloader}.
 *
 * <p>At startup, the daemon opens the data directory, loads the admin token, the cluster secret and
 * the certificates, and starts the {@link Node}. It then handles the following events:
 *
 * <ul>
 *   <li>When a Raft log entry changes the cluster's origins.yaml or certificates, the change is
 *       activated. A new node does not serve its sites until it has received both, which happens
 *       when the leader first grants it a lease (permission to serve from its cache).
 *   <li>On SIGHUP or {@code POST /admin/reload}, origins.yaml, the certificates and the cluster
 *       secret are reloaded. A reload is atomic, except that each site's certificate is loaded and
 *       each port is opened independently. The files are also checked for changes every 2 seconds.
 *   <li>Every hour, certificate files are reread, and development certificates that are about to
 *       expire are renewed.
 *   <li>Every 10 seconds, the daemon calls {@link Node#checkpoint}, which also writes the eviction
 *       model to disk if a save is due.
 *   <li>On SIGTERM, {@code /health} starts to return 503 and responses carry {@code Connection:
 *       close}. After the {@link DrainDelay}, the node stops accepting connections, gives in-flight
 *       requests up to 30 seconds to finish, and closes. The exit code is 0, or 1 if the shutdown
 *       takes too long. A node without peers keeps its ports open for those 30 seconds, as {@link
 *       LoneStop} describes. A SIGTERM during startup exits immediately with code 0, and the next
 *       start recovers as it would after a crash.
 *   <li>When the {@link io.neurocache.neurod.cluster.join.Joiner} assigns a new identity because
 *       the node joins or leaves a cluster, the daemon closes the node, calls {@link
 *       DataDirectory#settle}, and starts a new node.
 *   <li>If Raft fails, the node shuts down without the drain delay and exits with code 1.
 * </ul>
 *
 * <p>The edge (the HTTP cache) does not need a Raft leader to serve cache hits, so it keeps serving
 * while there is no leader, even across a restart. If the local Raft server fails, usually because
 * of a disk error, further responses could be wrong. The process therefore exits, so that a
 * supervisor can restart it.
 *
 * <p>{@link #run} must be called on the main thread. {@link #requestReload} and {@link
 * #requestStop} may be called from any thread and do not block.
 */
public final class Daemon {
    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

    /**
     * How long in-flight requests may take before the node restarts with a new identity. This
     * leaves enough time to send the response to {@code neuroctl join}.
     */
    private static final Duration SWITCH_DRAIN_TIMEOUT = Duration.ofSeconds(5);

    /** The time allowed for {@link Node#close}, which flushes the cache file to disk. */
    private static final Duration CLOSE_TIME = Duration.ofSeconds(60);

    /** The time allowed for closing a node that is known to have stalled. */
    private static final Duration STALLED_CLOSE_TIME = Duration.ofSeconds(15);

    private static final Duration DRAIN_POLL = Duration.ofMillis(50);
    private static final Duration RENEWAL_PERIOD = Duration.ofHours(1);
    private static final Duration MAINTENANCE_PERIOD = Duration.ofSeconds(10);

    private final Starter starter;
    private final Clock clock;

    private final Systemd systemd;

    /**
     * The pending requests for the main thread. Duplicates are coalesced, so the queue holds at
     * most one request of each kind.
     */
    private final BlockingQueue<Request> requests =
            new ArrayBlockingQueue<>(Request.values().length);

    /**
     * Completes with true when the shutdown misses its deadline, or with false when {@link #run}
     * returns.
     */
    private final CompletableFuture<Boolean> isStopOverdue = new CompletableFuture<>();

    /** The current settings, which are reread whenever the node's identity changes. */
    private volatile Settings settings;

    /**
     * The hit counts of the last node that this process started. A lone node restarts to open its
     * ports when it invites another node, which then needs these counts to warm its cache.
     */
    private UnreportedHits previousHits = new UnreportedHits();

    private volatile @Nullable String failure;
    private volatile boolean hasStarted;

    /** Starts a node. Tests use this interface to replace {@link Node#start}. */
    @FunctionalInterface
    interface Starter {
        /**
         * Starts the node. If startup fails, everything that was opened is closed before this
         * method throws.
         *
         * @param onFailure receives the reason if Raft fails permanently. It may be called on any
         *     thread and must not block.
         * @throws IOException if the address cannot be bound or a file cannot be used
         */
        Node start(
                Settings settings,
                EdgeConfig config,
                ServerCertificates certificates,
                DataDirectory data,
                Consumer<String> onFailure)
                throws IOException, StartException;
    }

    /** An action that another thread asks the main thread to perform. */
    private enum Request {
        RELOAD,
        /** Wakes the main thread so that it applies changes to the cluster's configuration. */
        UPDATE,
        /** Restarts the node with the new identity that has been written to the data directory. */
        SWITCH,
        STOP
    }

    Daemon(Settings settings, Starter starter, Clock clock) {
        this(settings, starter, clock, Systemd.ofEnvironment());
    }

    Daemon(Settings settings, Starter starter, Clock clock, Systemd systemd) {
        this.systemd = systemd;
        this.settings = settings;
        this.starter = starter;
        this.clock = clock;
    }

    public void requestReload() {
        request(Request.RELOAD);
    }

    public void requestStop() {
        // Set the deadline on the calling thread, because the main thread may already be blocked on
        // disk I/O.
        limitStop(
                new DrainDelay(settings.drainDelay(), 0)
                        .atMost()
                        .plus(DRAIN_TIMEOUT)
                        .plus(CLOSE_TIME));
        request(Request.STOP);
    }

    /**
     * Registers an action to run on another thread if the shutdown takes too long. The action
     * should terminate the process, because a thread that is blocked on a hung disk cannot be
     * interrupted.
     */
    void onOverdueStop(Runnable action) {
        var _ =
                isStopOverdue.thenAcceptAsync(isOverdue -> {
                    if (isOverdue) {
                        action.run();
                    }
                });
    }

    /**
     * Sets a deadline for the shutdown. If this method is called more than once, the earliest
     * deadline applies.
     */
    private void limitStop(Duration time) {
        var _ = isStopOverdue.completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Returns whether startup is complete. Until then, the process may exit without a graceful
     * shutdown.
     */
    boolean hasStarted() {
        return hasStarted;
    }

    private void fail(String reason) {
        failure = reason;
        requestStop();
    }

    private void request(Request request) {
        synchronized (requests) {
            if (!requests.contains(request)) {
                requests.add(request);
            }
        }
    }

    /**
     * Starts the node, serves until a stop is requested, and shuts down.
     *
     * @throws StartException if startup fails, or if Raft fails while the node is running
     * @throws IOException if the shutdown fails, in which case the next start may have to verify
     *     the data
     * @throws InterruptedException if the main thread is interrupted
     */
    public void run() throws StartException, IOException, InterruptedException {
        LOG.info("starting neurod {}: {}", Version.text(), settings.describe());
        try (DataDirectory data = DataDirectory.open(settings.dataDirectory())) {
            AccessToken token = DataDirectory.ensureToken(data.token());
            do {
                settleIdentity(data);
            } while (runNode(token, data));
        } finally {
            isStopOverdue.complete(false);
        }
        String reason = failure;
        if (reason != null) {
            throw new StartException(
                    "Raft stopped: " + reason,
                    "see the log; neurod verifies its data on the next start");
        }
        LOG.info("stopped");
    }

    /**
     * Completes any pending identity change, including a change that was interrupted by a crash.
     */
    private void settleIdentity(DataDirectory data) throws StartException {
        int before = settings.id();
        try {
            if (settings.nodes().isEmpty() && data.settle(settings)) {
                settings = Settings.read(settings.options());
            }
        } catch (ConfigException e) {
            throw new StartException(
                    e.errors().getFirst(), "fix the error and start neurod again", e);
        } catch (IOException e) {
            throw StartException.of(
                    "cannot prepare the data directory for this node's new cluster identity",
                    "fix the error and restart neurod to resume the change",
                    e);
        }
        if (settings.id() != before) {
            Logging.start(settings.log(), settings.id());
        }
    }

    /** Runs a node until it stops, and returns true if it must be restarted with a new identity. */
    private boolean runNode(AccessToken token, DataDirectory data)
            throws StartException, IOException, InterruptedException {
        String host = RaftSettings.host(settings, settings.join().identity().host());
        CertificateLoader loader = settings.certificateLoader(ensureSecret(), clock);
        ServerCertificates certificates =
                StartException.attempt(
                        "cannot load the certificate",
                        "see --tls-cert and --tls-key in neurod --help",
                        () ->
                                loader.load(
                                        RaftSettings.edgeCertificate(settings, host),
                                        settings.origins(),
                                        null));
        try (Node node = start(token, certificates, data)) {
            Reloader reloader =
                    new Reloader(
                            settings, node, certificates, clock, () -> request(Request.UPDATE));
            reloader.reportCertificates(loader.problems());
            if (settings.lacksClusterOrigins()) {
                // The local copy of the cluster's origins.yaml could not be loaded. Reloading the
                // file reports the errors and schedules retries.
                reloader.reload();
            }
            reloader.update();
            reloader.openListeners();
            hasStarted = true;
            announceReady(node, reloader, data);
            systemd.ready(status(node, reloader));
            node.joiner.start(() -> request(Request.SWITCH));
            if (serve(node, reloader) == Request.STOP) {
                stop(node);
                return false;
            }
            LOG.info("restarting with a new identity");
            hasStarted = false;
            node.announceStop();
            var _ = node.edge.drain(SWITCH_DRAIN_TIMEOUT);
            return true;
        }
    }

    /**
     * Reads the cluster secret, generating it first if it is neither configured nor on disk. A
     * secret is generated only at startup, so a reload that finds the file missing keeps the
     * current secret.
     */
    private SharedSecret ensureSecret() throws StartException {
        return StartException.attempt(
                "cannot load the cluster secret",
                "see --raft-secret-file in neurod --help",
                () -> {
                    if (settings.raftSecurity().secret() == null) {
                        generateSecret(settings.secretFile());
                    }
                    return SharedSecret.read(settings.secretFile());
                });
    }

    /**
     * Creates the secret file if it is missing. This method takes a file lock because the nodes
     * listed in nodes.yaml share the secret file and may start concurrently.
     */
    private static synchronized void generateSecret(Path file) throws IOException {
        if (Files.notExists(file)) {
            Files.createDirectories(file.resolveSibling(""), AtomicFiles.mode("rwx------"));
            Path lock = file.resolveSibling(file.getFileName() + ".lock");
            try (FileChannel channel =
                            FileChannel.open(
                                    lock,
                                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                                    AtomicFiles.mode("rw-------"));
                    var _ = channel.lock()) {
                SharedSecret.createIfMissing(file);
            }
            // The lock file is safe to delete, because any node that starts later finds the
            // existing secret.
            Files.deleteIfExists(lock);
        }
    }

    private Node start(AccessToken token, ServerCertificates certificates, DataDirectory data)
            throws StartException {
        EdgeConfig config =
                new EdgeConfig(
                        settings.listen(), settings.isLoopbackOnly(), token, settings.limits());
        try {
            Node node = starter.start(settings, config, certificates, data, this::fail);
            node.hits.addAll(previousHits);
            previousHits = node.hits;
            return node;
        } catch (IOException e) {
            throw BindErrors.of(settings.listen(), "--edge-listen", e);
        }
    }

    private void announceReady(Node node, Reloader reloader, DataDirectory data) {
        HostPort shown = new HostPort(settings.listen().host(), node.edge.address().getPort());
        LOG.info("ready on http://{} and https://{}", shown, shown);
        var greeting =
                new Greeting(
                        settings.id(), node.edge, node.operators, reloader.origins(), System.out);
        if (!reloader.isOpen()) {
            LOG.info("not serving any sites until the cluster's configuration is active");
        }
        if (reloader.isOpen() && settings.options().isInteractive()) {
            greeting.print(shown, node.applications, settings.arguments());
        } else if (Options.isInTerminal()) {
            greeting.printDashboard(shown);
        }
        reloader.warnOfIgnoredSites();

        LOG.info(
                "to administer this node, run neuroctl on this host (\"neuroctl ui\" prints a link"
                        + " to the dashboard) or use the token in {}",
                data.token());
    }

    /**
     * Returns the status line for systemd. A node reports readiness even while it waits for its
     * cluster, because the other nodes may start much later.
     */
    private static String status(Node node, Reloader reloader) {
        return reloader.isOpen() ? "serving" : node.operators.beforeReady().reason();
    }

    private Request serve(Node node, Reloader reloader)
            throws StartException, InterruptedException {
        Heartbeat heartbeat =
                new Heartbeat("main", Heartbeat.Role.BACKGROUND, /* timeoutSeconds= */ 45);
        node.health.watch(() -> List.of(heartbeat));
        var observations =
                new ObservationPrinter(
                        node.edge,
                        settings.options().isInteractive()
                                ? report -> System.out.print("\n" + report)
                                : report ->
                                        report.lines()
                                                .filter(line -> !line.isBlank())
                                                .forEach(line -> LOG.info("{}", line)));
        long renewedNanos = System.nanoTime();
        String savedHost = settings.join().identity().host();
        long maintainedNanos = renewedNanos;
        while (true) {
            @Nullable Request request =
                    requests.poll(Reloader.WATCH_PERIOD.toNanos(), TimeUnit.NANOSECONDS);
            if (request == Request.STOP || request == Request.SWITCH) {
                observations.printFinal();
                return request;
            }
            heartbeat.beat();
            try {
                if (System.nanoTime() - maintainedNanos >= MAINTENANCE_PERIOD.toNanos()) {
                    maintainedNanos = System.nanoTime();
                    node.checkpoint();
                    observations.printNews();
                }

                reloader.update();
                if (request == Request.RELOAD || node.operators.reloads().take()) {
                    systemd.reloading();
                    reloader.reload();
                    node.certificateManager.retryFailedOrders();
                    systemd.ready(status(node, reloader));
                } else if (System.nanoTime() - renewedNanos >= RENEWAL_PERIOD.toNanos()) {
                    renewedNanos = System.nanoTime();
                    reloader.renew();
                } else if (!savedHost.equals(node.joiner.savedHost())) {
                    // The development certificate has to cover the new address.
                    savedHost = node.joiner.savedHost();
                    reloader.renew();
                } else {
                    reloader.reloadIfChanged();
                }
                boolean wasOpen = reloader.isOpen();
                reloader.openListeners();
                if (!wasOpen) {
                    systemd.ready(status(node, reloader));
                }
            } catch (RuntimeException | Error e) {
                // A failed maintenance task must not stop a node that is serving traffic.
                LOG.error("internal error in a maintenance task; the node will keep running", e);
            }
            heartbeat.rest();
        }
    }

    private void stop(Node node) throws InterruptedException {
        String reason = failure;
        if (reason == null) {
            LOG.info("stopping");
        } else {
            LOG.error("stopping because Raft failed: {}", reason);
        }
        LongSupplier visits = () -> node.edge.traffic().total().requests(Outcome.OF_VISITORS);
        boolean wasServing = reason == null && !node.joiner.isWaiting();
        DrainDelay delay =
                new DrainDelay(
                        wasServing ? settings.drainDelay() : Duration.ZERO, visits.getAsLong());
        systemd.stopping(delay.atMost().plus(DRAIN_TIMEOUT).plus(CLOSE_TIME));
        node.announceStop();
        boolean closesPortsLast = wasServing && node.raft.vitals().members().size() == 1;
        if (closesPortsLast) {
            node.edge.endEventStreams();
        }
        await(System.nanoTime(), waited -> delay.isOver(waited, visits.getAsLong()));
        if (closesPortsLast) {
            drainAlone(node);
        } else if (!node.edge.drain(DRAIN_TIMEOUT)) {
            LOG.warn(
                    "aborting requests that did not finish within {} s", DRAIN_TIMEOUT.toSeconds());
        }
        if (!node.raft.vitals().stall().isEmpty()) {
            limitStop(STALLED_CLOSE_TIME);
        }
    }

    /** Does everything that may take long while the ports are still open, and then closes them. */
    private static void drainAlone(Node node) throws InterruptedException {
        Edge edge = node.edge;
        LoneStop stop = new LoneStop(DRAIN_TIMEOUT);
        Predicate<Duration> mayClose = waited -> stop.mayClosePorts(waited, edge.openRequests());
        long startNanos = System.nanoTime();
        await(startNanos, mayClose);
        if (node.raft.vitals().stall().isEmpty()) {
            edge.flush();
            // Long requests may have arrived while the disks were writing.
            await(startNanos, mayClose);
        }
        edge.closePorts();
        await(System.nanoTime(), closed -> LoneStop.mayExit(closed, edge.openRequests()));
        long unfinished = edge.openRequests().size();
        if (unfinished > 0) {
            LOG.warn("aborting requests that did not finish in time: {}", unfinished);
        }
        edge.endEventStreams();
        var _ = edge.drain(Duration.ZERO);
    }

    /** Waits until a condition holds. The condition receives the time since {@code startNanos}. */
    private static void await(long startNanos, Predicate<Duration> isOver)
            throws InterruptedException {
        while (!isOver.test(Duration.ofNanos(System.nanoTime() - startNanos))) {
            Thread.sleep(DRAIN_POLL);
        }
    }
}
