package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.AtomicFiles;
import io.neurocache.edge.EdgeConfig;
import io.neurocache.edge.access.AccessToken;
import io.neurocache.edge.config.HostPort;
import io.neurocache.edge.tls.ServerCertificate;
import io.neurocache.edge.tls.ServerCertificates;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ConfigGate;
import io.neurocache.neurod.config.ConfigException;
import io.neurocache.neurod.config.Option;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.OriginsFile;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.StartException;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node from startup to shutdown:
 *
 * <pre>
 * open the data directory -> token -> certificate -> {@link Node#start} -> ready
 *   the log changes the cluster's origins.yaml or certificates
 *                use them. A new node opens its sites only after that, at its first lease
 *   SIGHUP, or POST /admin/reload
 *                reload origins.yaml, the certificate, and the Raft port's secret and certificate;
 *                all or nothing
 *   every hour   renew development certificates that expire soon, read certificate files again
 *   every 10 s   release unused heap, save what eviction has learned
 *   SIGTERM      /health returns 503 -> wait drain-delay -> stop accepting -> finish requests in
 *                flight, at most 30 s -> {@link Node#close} -> exit 0
 *                during startup: exit 0 immediately; the next start recovers as after a crash
 *   Raft fails   the same shutdown without drain-delay -> exit 1
 * </pre>
 *
 * <p>The edge does not need a Raft leader to serve hits, so it serves after one is lost, also after
 * a restart. If Raft itself fails, usually because of its disk, the process exits: further
 * responses could be wrong, and a supervisor can restart it.
 *
 * <p>{@link #run} belongs to the main thread. {@link #requestReload} and {@link #requestStop} may
 * be called from any thread and do not block.
 */
public final class Daemon {
    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    /** Time limit for requests in flight during shutdown. */
    static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration RENEWAL_PERIOD = Duration.ofHours(1);
    private static final Duration MAINTENANCE_PERIOD = Duration.ofSeconds(10);

    private final Settings settings;
    private final Starter starter;
    private final Clock clock;
    private final SecureRandom random;

    /** Holds at most one request of each kind, since a pending one covers later ones. */
    private final BlockingQueue<Request> requests =
            new ArrayBlockingQueue<>(Request.values().length);

    /** The last seen origins.yaml of the cluster, which replaces the files of this node. */
    private ClusterConfig.Version shared = ClusterConfig.Version.NONE;

    /** The number of the version in use; that of {@link #shared} unless this node cannot use it. */
    private long activeVersion;

    /** Whether the last change in the log has been looked at, with all certificates. */
    private boolean hasFollowed;

    private boolean isCaughtUp;
    private boolean isOpen;
    private volatile @Nullable String failure;
    private volatile boolean hasStarted;

    /** Starts the service. */
    @FunctionalInterface
    interface Starter {
        /**
         * Starts the service. If it throws, everything it opened is closed again.
         *
         * @param onFailure gets the reason if Raft stops for good; called on any thread, must not
         *     block
         * @throws IOException if the address cannot be bound or a file cannot be used
         * @throws StartException for a failure with a specific hint
         */
        Service start(
                Settings settings,
                EdgeConfig config,
                ServerCertificates certificates,
                DataDirectory data,
                Consumer<String> onFailure)
                throws IOException, StartException;
    }

    private enum Request {
        RELOAD,
        UPDATE,
        STOP
    }

    /** Creates a daemon without starting it. */
    Daemon(Settings settings, Starter starter, Clock clock, SecureRandom random) {
        this.settings = settings;
        this.starter = starter;
        this.clock = clock;
        this.random = random;
    }

    /** Requests a reload of origins.yaml, the certificates and the secret. */
    public void requestReload() {
        request(Request.RELOAD);
    }

    /** Requests a graceful shutdown. */
    public void requestStop() {
        request(Request.STOP);
    }

    /**
     * Whether startup is complete. Before that the process may exit without a graceful shutdown.
     */
    boolean hasStarted() {
        return hasStarted;
    }

    private void fail(String reason) {
        failure = reason;
        request(Request.STOP);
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
     * @throws StartException if startup fails or Raft stops
     * @throws IOException if the shutdown fails; the next start may have to verify the data
     */
    public void run() throws StartException, IOException, InterruptedException {
        LOG.info("starting neurod {}: {}", Version.text(), settings.describe());
        try (DataDirectory data = DataDirectory.open(settings.dataDirectory())) {
            AccessToken token = TokenFile.ensure(data.token(), random);
            ServerCertificates certificates = startCertificates();
            try (Service service = start(token, certificates, data)) {
                service.watch(() -> request(Request.UPDATE));
                ActiveConfig active =
                        update(service, new ActiveConfig(settings.origins(), certificates));
                openIfConfigured(service, active);
                hasStarted = true;
                announceReady(service.address(), data);
                serve(service, active);
                stop(service);
            }
        }
        String reason = failure;
        if (reason != null) {
            throw new StartException(
                    "Raft stopped: " + reason,
                    "see the log; neurod verifies its data on the next start");
        }
        LOG.info("stopped");
    }

    private ServerCertificates startCertificates() throws StartException {
        try {
            return loadCertificates(settings.origins());
        } catch (IOException e) {
            throw new StartException(
                    "cannot load the certificate: " + e.getMessage(),
                    "see --tls-cert and --tls-key in neurod --help",
                    e);
        }
    }

    private ServerCertificates loadCertificates(Origins origins) throws IOException {
        ServerCertificate own = settings.certificates().load(clock, random);
        return origins.loadCertificates(
                own, settings.dataDirectory().resolve(Settings.TLS_DIRECTORY), clock, random);
    }

    private Service start(AccessToken token, ServerCertificates certificates, DataDirectory data)
            throws StartException {
        EdgeConfig config =
                new EdgeConfig(
                        settings.listen(),
                        settings.certificates(),
                        token,
                        data.path(),
                        settings.limits());
        try {
            return starter.start(settings, config, certificates, data, this::fail);
        } catch (IOException e) {
            throw BindErrors.of(settings.listen(), Option.EDGE_LISTEN, e);
        }
    }

    private void announceReady(InetSocketAddress address, DataDirectory data) {
        String shown = new HostPort(settings.listen().host(), address.getPort()).toString();
        LOG.info("ready on http://{} and https://{}", shown, shown);
        if (!isOpen) {
            LOG.info("waiting for the cluster's configuration before serving sites");
        }
        if (!settings.raftListen().isLoopback() && settings.raftSecurity().tls() == null) {
            LOG.warn(
                    "Raft listens on {} without TLS: connections are authenticated by the secret,"
                            + " but not encrypted or protected from tampering",
                    settings.raftListen());
        }
        if (!settings.listen().isLoopback()) {
            LOG.info("remote writes and admin requests need the token in {}", data.token());
        }
    }

    private void serve(Service service, ActiveConfig first)
            throws StartException, InterruptedException {
        ActiveConfig active = first;
        HeapTrim heap = new HeapTrim();
        long renewedNanos = System.nanoTime();
        long maintainedNanos = renewedNanos;
        while (true) {
            long waitNanos = maintainedNanos + MAINTENANCE_PERIOD.toNanos() - System.nanoTime();
            @Nullable Request request = requests.poll(waitNanos, TimeUnit.NANOSECONDS);
            if (request == Request.STOP) {
                return;
            }
            try {
                if (System.nanoTime() - maintainedNanos >= MAINTENANCE_PERIOD.toNanos()) {
                    maintainedNanos = System.nanoTime();
                    heap.trimIfIdle();
                    service.checkpoint();
                }
                active = update(service, active);
                if (request == Request.RELOAD || service.hasReloadRequest()) {
                    // A new secret may decrypt more certificates.
                    active = followCluster(service, reload(service, active));
                } else if (System.nanoTime() - renewedNanos >= RENEWAL_PERIOD.toNanos()) {
                    renewedNanos = System.nanoTime();
                    active = renew(service, active);
                }
                openIfConfigured(service, active);
            } catch (RuntimeException | Error e) {
                // None of these tasks is a reason to stop a node that serves.
                LOG.error("internal error in a maintenance task, the node keeps running", e);
            }
        }
    }

    /** Puts a change in the log in force, or repeats the last attempt if that failed. */
    private ActiveConfig update(Service service, ActiveConfig old) throws InterruptedException {
        long change = service.pendingChange();
        if (change == ConfigGate.NONE) {
            return hasFollowed ? old : followCluster(service, old);
        }
        isCaughtUp = true;
        try {
            return followCluster(service, old);
        } finally {
            service.enforced(change);
        }
    }

    private ActiveConfig followCluster(Service service, ActiveConfig old)
            throws InterruptedException {
        if (!isCaughtUp) {
            return old;
        }
        ActiveConfig active = old;
        hasFollowed = false;
        try {
            ClusterConfig.Version next = service.clusterConfig();
            // Also if it is the same as before a restart: an operator may have changed the copy.
            if (next.number() > 0 && next.number() != shared.number()) {
                shared = next;
                active = follow(service, old);
            }
            if (service.copyCertificates(active.origins())) {
                active = renew(service, active);
            }
            hasFollowed = true;
        } catch (IOException e) {
            LOG.warn(
                    "cannot copy the configuration and certificates of the cluster, retrying: {}",
                    e.getMessage());
        }
        return active;
    }

    private void openIfConfigured(Service service, ActiveConfig active) throws StartException {
        boolean isCurrent = hasFollowed && activeVersion == shared.number();
        if (isOpen || !(isCurrent || service.wasConfigured())) {
            return;
        }
        try {
            service.open(active.origins(), active.certificates());
            isOpen = true;
        } catch (IOException e) {
            throw BindErrors.of(settings.listen(), Option.EDGE_LISTEN, e);
        }
    }

    /** The routes and certificates that the service currently uses. */
    private record ActiveConfig(Origins origins, ServerCertificates certificates) {}

    /** Reads all files again. */
    private ActiveConfig reload(Service service, ActiveConfig old) throws InterruptedException {
        try {
            Origins origins = readOrigins(old);
            PortSecurity raft = settings.raftSecurity().read();
            String rejection = settings.reject(origins);
            if (!rejection.isEmpty()) {
                throw new IOException(rejection);
            }
            if (service.needsRestart(origins)) {
                LOG.warn("the public listeners have changed: restart neurod to use the new ones");
            }
            service.copyCertificates(origins);
            ActiveConfig next =
                    replace(service, new ActiveConfig(origins, loadCertificates(origins)), raft);
            activeVersion = shared.number();
            if (shared.number() > 0) {
                service.reportClusterConfig(shared.number(), ignoredChanges());
            }
            return next;
        } catch (ConfigException e) {
            e.errors().forEach(error -> LOG.warn("reload failed: {}", error));
            LOG.warn("reload failed, keeping the old configuration");
            service.reloadFailed(e.errors());
        } catch (IOException e) {
            LOG.warn("reload failed, keeping the old configuration: {}", e.getMessage());
            service.reloadFailed(List.of(String.valueOf(e.getMessage())));
        } catch (RuntimeException | Error e) {
            LOG.error("reload failed with an internal error, keeping the old configuration", e);
            service.reloadFailed(List.of("internal error; see the log of this node"));
        }
        return old;
    }

    private Origins readOrigins(ActiveConfig old) throws ConfigException {
        if (shared.number() > 0) {
            return settings.parseClusterOrigins(shared.text());
        }
        Path copy = settings.clusterOrigins();
        @Nullable Path file = Files.exists(copy) ? copy : settings.originsFile();
        return file == null ? old.origins() : OriginsFile.read(file);
    }

    /**
     * Returns which file of this node has other content than the one that all nodes use, for
     * operators who expect a reload to read it; empty if there is none.
     */
    private String ignoredChanges() throws IOException {
        @Nullable Path own = settings.originsFile();
        boolean isOther =
                own != null && Files.exists(own) && !Files.readString(own).equals(shared.text());
        @Nullable Path ignored = isCopyChanged() ? settings.clusterOrigins() : isOther ? own : null;
        if (ignored == null) {
            return "";
        }
        LOG.warn(
                "ignoring the changes in {}, because all nodes use one file: neuroctl config apply"
                        + " {}",
                ignored,
                ignored);
        return "it ignores the changes in " + ignored;
    }

    /** Returns whether this node's copy of the cluster's version was changed. */
    private boolean isCopyChanged() throws IOException {
        Path copy = settings.clusterOrigins();
        String text = Files.exists(copy) ? Files.readString(copy) : "";
        return ClusterConfig.Version.parse(text).number() == shared.number()
                && !text.equals(shared.stored());
    }

    /** Uses the origins.yaml that an operator has applied to the whole cluster. */
    private ActiveConfig follow(Service service, ActiveConfig old) throws InterruptedException {
        String problem;
        try {
            Origins origins = settings.parseClusterOrigins(shared.text());
            service.copyCertificates(origins);
            ActiveConfig active = new ActiveConfig(origins, loadCertificates(origins));
            replace(service, active, settings.raftSecurity().read());
            if (isCopyChanged()) {
                LOG.warn(
                        "undoing the changes in {}: it is a copy of the file that all nodes use",
                        settings.clusterOrigins());
            }
            // Only its owner may read it: it may have passwords.
            AtomicFiles.writeSecret(settings.clusterOrigins(), shared.stored().getBytes(UTF_8));
            activeVersion = shared.number();
            service.reportClusterConfig(
                    shared.number(),
                    service.needsRestart(origins) ? "restart it to change its listeners" : "");
            LOG.info("using version {} of the cluster's origins.yaml", shared.number());
            return active;
        } catch (ConfigException | IOException e) {
            problem = String.valueOf(e.getMessage());
            LOG.warn("cannot use the cluster's origins.yaml, keeping the old one: {}", problem);
        } catch (RuntimeException | Error e) {
            problem = "internal error; see the log of this node";
            LOG.error("cannot use the cluster's origins.yaml, keeping the old one", e);
        }
        service.reloadFailed(List.of(problem));
        service.reportClusterConfig(shared.number(), problem);
        return old;
    }

    /**
     * Renews the certificates that this node issues itself if they expire soon, and reads the files
     * of the others again.
     */
    private ActiveConfig renew(Service service, ActiveConfig old) {
        try {
            ServerCertificates certificates = loadCertificates(old.origins());
            return certificates.equals(old.certificates())
                    ? old
                    : replace(
                            service,
                            new ActiveConfig(old.origins(), certificates),
                            settings.raftSecurity().read());
        } catch (IOException e) {
            LOG.warn("cannot renew the certificates, retrying in an hour: {}", e.getMessage());
            return old;
        }
    }

    private static ActiveConfig replace(Service service, ActiveConfig next, PortSecurity raft)
            throws IOException {
        service.reload(next.origins(), next.certificates(), raft);
        String file = next.origins().file();
        LOG.info(
                "active configuration: {} routes{}, certificate valid until {}",
                next.origins().routes().all().size(),
                file.isEmpty() ? "" : " from " + file,
                next.certificates().own().expiresAt());
        return next;
    }

    private void stop(Service service) throws InterruptedException {
        String reason = failure;
        if (reason == null) {
            LOG.info("stopping");
        } else {
            LOG.error("stopping because Raft failed: {}", reason);
        }
        service.announceStop();
        if (reason == null) {
            // Gives load balancers time to see /health fail and send clients elsewhere.
            Thread.sleep(settings.drainDelay());
        }
        if (!service.drain(DRAIN_TIMEOUT)) {
            LOG.warn(
                    "aborting requests that did not finish within {} s", DRAIN_TIMEOUT.toSeconds());
        }
    }
}
