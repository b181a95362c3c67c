package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.AtomicFiles;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ConfigGate;
import io.neurocache.neurod.common.config.Acme;
import io.neurocache.neurod.common.config.CertificateLoader;
import io.neurocache.neurod.common.config.ConfigException;
import io.neurocache.neurod.common.config.Origins;
import io.neurocache.neurod.common.config.Settings;
import io.neurocache.neurod.common.config.StartException;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a running node's routes, certificates and secret up to date, and opens its sites.
 *
 * <p>Once an operator has applied an origins.yaml to the cluster, it replaces the files of this
 * node. A node without the cluster's configuration serves no sites, because its own origins.yaml
 * may lack a rule such as {@code deny}. A change that cannot be used changes nothing, and no
 * version of the cluster keeps a node from starting.
 */
final class Reloader {
    private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);
    private static final String INTERNAL_ERROR = "internal error; see the log of this node";

    /** A changed file is used once it has had the same content for this long. */
    static final Duration WATCH_PERIOD = Duration.ofSeconds(2);

    /** A failed reload is repeated after this many polls: it may only lack a file or disk space. */
    private static final int RETRY_POLLS = 15;

    private static final Duration LISTEN_RETRY = Duration.ofSeconds(10);

    private final Settings settings;
    private final FileWatch watch;
    private final Node node;
    private final ConfigGate gate;
    private final Clock clock;

    // What the node uses.
    private Origins origins;
    private ServerCertificates certificates;

    /** The bound listeners of the sites; null until they are open. */
    private @Nullable List<Listener> listeners;

    private ClusterConfig.Version shared = ClusterConfig.Version.NONE;

    /** The number of the version in use; that of {@link #shared} unless this node cannot use it. */
    private long activeVersion;

    /** Whether the last change in the log has been looked at, with all certificates. */
    private boolean hasFollowed;

    private boolean isCaughtUp;

    /** Why the last reload or change has failed; empty if it has not. */
    private List<String> errors = List.of();

    /** Why some certificates could not be loaded at the last attempt; else empty. */
    private List<String> certificateProblems = List.of();

    /** Why the cluster's listeners could not be bound at the last attempt; else empty. */
    private String listenError = "";

    private long nextListenNanos = System.nanoTime();
    private int pollsSinceError;
    private int pollsSinceRenewal;
    private long polledNanos = System.nanoTime();

    /**
     * Starts to follow the cluster. From now on no new lease counts until {@link #update} has
     * enforced the changes before it.
     *
     * @param certificates those that the node has started with
     * @param onChange runs when {@link #update} has work to do; on any thread, must not block
     */
    Reloader(
            Settings settings,
            Node node,
            ServerCertificates certificates,
            Clock clock,
            Runnable onChange) {
        this.settings = settings;
        this.node = node;
        this.gate = node.cluster.configGate();
        this.watch = new FileWatch(settings.files(settings.origins()), settings.readAt());
        this.clock = clock;
        this.origins = settings.origins();
        this.certificates = certificates;
        gate.follow(() -> {
            node.refreshShared();
            onChange.run();
        });
        node.refreshShared();
        node.operators.reloads().watch(onChange);
    }

    /** Activates a change in the log, or repeats the last attempt if that failed. */
    void update() throws InterruptedException {
        long change = gate.pending();
        if (change != ConfigGate.NONE) {
            isCaughtUp = true;
            try {
                followCluster();
            } finally {
                gate.enforced(change);
            }
        } else if (!hasFollowed) {
            followCluster();
        }
    }

    private void followCluster() throws InterruptedException {
        if (!isCaughtUp) {
            return;
        }
        hasFollowed = false;
        try {
            ClusterConfig.Version next = node.clusterConfig.current();
            // Also if it is the same as before a restart: an operator may have changed the copy.
            if (next.number() > 0 && next.number() != shared.number()) {
                shared = next;
                useShared();
            }
            if (copyCertificates(origins)) {
                renew();
            }
            hasFollowed = true;
        } catch (IOException e) {
            LOG.warn(
                    "cannot copy the configuration and certificates of the cluster, retrying: {}",
                    e.getMessage());
        }
    }

    /** Uses the origins.yaml that an operator has applied to the whole cluster. */
    private void useShared() throws InterruptedException {
        String problem;
        try {
            Origins next = settings.parseClusterOrigins(shared.text());
            copyCertificates(next);
            if (isCopyChanged()) {
                LOG.warn(
                        "undoing the changes in {}: it is a copy of the file that all nodes use",
                        settings.clusterOrigins());
            }
            storeAndActivate(next, settings.readSecurity());
            // A node that is not open reports once it has tried to bind its listeners.
            if (isOpen()) {
                report(
                        needsRestart(next)
                                ? "restart it to change its listeners"
                                : String.join("; ", certificateProblems));
            }
            LOG.info("using version {} of the cluster's origins.yaml", shared.number());
            return;
        } catch (ConfigException | IOException e) {
            problem = String.valueOf(e.getMessage());
            LOG.warn("cannot use the cluster's origins.yaml, keeping the old one: {}", problem);
        } catch (RuntimeException | Error e) {
            problem = INTERNAL_ERROR;
            LOG.error("cannot use the cluster's origins.yaml, keeping the old one", e);
        }
        failed(List.of(problem));
        report(problem);
    }

    /**
     * Stores the cluster's version and then activates it, so that the next start uses the same one
     * as this process. If it throws, both keep the old one.
     */
    private void storeAndActivate(Origins next, PortSecurity security) throws IOException {
        Path copy = settings.clusterOrigins();
        byte @Nullable [] old = Files.exists(copy) ? Files.readAllBytes(copy) : null;
        byte[] stored = shared.stored().getBytes(UTF_8);
        // A restart on a full disk has nothing to write.
        boolean isNew = !Arrays.equals(old, stored);
        if (isNew) {
            // Only its owner may read it: it may have passwords.
            AtomicFiles.writeSecret(copy, stored);
        }
        try {
            activate(next, security);
        } catch (IOException e) {
            if (old == null) {
                Files.delete(copy);
            } else if (isNew) {
                AtomicFiles.writeSecret(copy, old);
            }
            throw e;
        }
        succeeded(next);
        activeVersion = shared.number();
        if (isNew) {
            record("Applied version " + activeVersion + " of origins.yaml");
        }
    }

    private void record(String change) {
        node.events.archive().add(EventArchive.Kind.CONFIG, change, change, "");
    }

    /** Reads all files again if one has changed, and now and then after an error. */
    void reloadIfChanged() throws InterruptedException {
        if (System.nanoTime() - polledNanos < WATCH_PERIOD.toNanos()) {
            return;
        }
        boolean isDue =
                switch (watch.poll()) {
                    case CHANGED -> true;
                    case CHANGING -> false;
                    case UNCHANGED -> !errors.isEmpty() && ++pollsSinceError == RETRY_POLLS;
                };
        polledNanos = System.nanoTime();
        if (isDue) {
            reload(errors);
        } else if (!certificateProblems.isEmpty() && ++pollsSinceRenewal >= RETRY_POLLS) {
            pollsSinceRenewal = 0;
            renew();
        }
    }

    void reload() throws InterruptedException {
        reload(List.of());
    }

    private void reload(List<String> logged) throws InterruptedException {
        watch.accept();
        pollsSinceError = 0;
        try {
            Origins next = readOrigins();
            PortSecurity security = settings.readSecurity();
            String rejection = settings.reject(next);
            if (!rejection.isEmpty()) {
                throw new IOException(rejection);
            }
            if (needsRestart(next)) {
                LOG.warn("the public listeners have changed: restart neurod to use the new ones");
            }
            copyCertificates(next);
            if (activeVersion == shared.number()) {
                activate(next, security);
                succeeded(next);
                record("Reloaded the configuration");
            } else {
                storeAndActivate(next, security);
            }
            report(shared.number() > 0 ? ignoredChanges() : "");
        } catch (ConfigException e) {
            if (!e.errors().equals(logged)) {
                e.errors().forEach(error -> LOG.warn("reload failed: {}", error));
                LOG.warn("reload failed, keeping the old configuration");
                failed(e.errors());
            }
        } catch (IOException e) {
            List<String> error = List.of(String.valueOf(e.getMessage()));
            if (!error.equals(logged)) {
                LOG.warn("reload failed, keeping the old configuration: {}", e.getMessage());
                failed(error);
            }
        } catch (RuntimeException | Error e) {
            LOG.error("reload failed with an internal error, keeping the old configuration", e);
            failed(List.of(INTERNAL_ERROR));
        }
        if (!errors.isEmpty()) {
            // The old configuration stays, but its certificates must not expire because of that.
            renew(node.raft.security());
        }
        // A new secret may decrypt more certificates.
        followCluster();
    }

    private Origins readOrigins() throws ConfigException {
        return shared.number() > 0
                ? settings.parseClusterOrigins(shared.text())
                : settings.readOrigins();
    }

    /**
     * Returns which file of this node has other content than the one that all nodes use, for
     * operators who expect a reload to read it; empty if no file differs.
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

    /** Logs if the node was started with other sites than those that all nodes use. */
    void warnOfIgnoredSites() {
        Path copy = settings.clusterOrigins();
        try {
            String own = Files.exists(copy) ? settings.ownOrigins() : "";
            if (!own.isEmpty()
                    && !ClusterConfig.Version.parse(Files.readString(copy)).text().equals(own)) {
                LOG.warn(
                        "using the sites as changed by neuroctl or the dashboard, not those of the"
                            + " command line; neuroctl config rollback 0 discards these changes on"
                            + " all nodes");
            }
        } catch (IOException e) {
            LOG.debug("cannot compare the sites with those of the cluster: {}", e.toString());
        }
    }

    private boolean isCopyChanged() throws IOException {
        Path copy = settings.clusterOrigins();
        String text = Files.exists(copy) ? Files.readString(copy) : "";
        return ClusterConfig.Version.parse(text).number() == shared.number()
                && !text.equals(shared.stored());
    }

    /**
     * Reads all certificates again. If one cannot be read, its host keeps the old one, and the
     * others are still renewed.
     */
    void renew() {
        renew(settings.renewSecurity(node.raft.security()));
    }

    private void renew(PortSecurity security) {
        // The next update also writes the cluster's certificates again, if their files differ.
        hasFollowed = false;
        CertificateLoader loader = settings.certificateLoader(security.requireSecret(), clock);
        ServerCertificates next = loader.renew(settings.certificates(), origins, certificates);
        try {
            if (!next.equals(certificates)) {
                replace(origins, next, security);
                record("Installed new certificates");
            }
            reportCertificates(loader.problems());
        } catch (IOException e) {
            reportCertificates(List.of("all hosts keep their old certificates: " + e.getMessage()));
        }
    }

    /** Loads the certificates of a new configuration, and activates both. */
    private void activate(Origins next, PortSecurity security) throws IOException {
        watch.watch(settings.files(next));
        CertificateLoader loader = settings.certificateLoader(security.requireSecret(), clock);
        ServerCertificates loaded = loader.load(settings.certificates(), next, certificates);
        replace(next, loaded, security);
        reportCertificates(loader.problems());
    }

    /** Logs new problems with certificates, and reports them until they have ended. */
    void reportCertificates(List<String> problems) {
        problems.stream()
                .filter(problem -> !certificateProblems.contains(problem))
                .forEach(problem -> LOG.warn("{}", problem));
        certificateProblems = problems;
        node.metrics.health().certificatesLoaded(problems);
    }

    /**
     * Writes the cluster's certificates for some sites to files. Returns whether one has changed.
     */
    private boolean copyCertificates(Origins sites) throws IOException, InterruptedException {
        Acme acme = sites.acme();
        return acme != null
                && gate.isCaughtUp()
                && node.certificateManager.copy(acme, node.raft.security().requireSecret());
    }

    /** Applies to future requests and connections. If it throws, nothing has changed. */
    private void replace(Origins next, ServerCertificates nextCertificates, PortSecurity security)
            throws IOException {
        if (listeners != null && listeners.isEmpty()) {
            try {
                listen(next, nextCertificates);
            } catch (StartException e) {
                throw new IOException(retried(e), e);
            }
        }
        Routes routes = next.routesWithListeners();
        node.edge.replace(
                node.wasConfigured || isOpen() ? routes : Routes.PENDING, nextCertificates);
        origins = next;
        certificates = nextCertificates;
        nextListenNanos = System.nanoTime();
        if (isOpen()) {
            node.certificateManager.configure(next.acme(), security.requireSecret());
        }
        node.cluster.setRoutes(routes);
        node.publish(next, certificates.own());
        node.raft.replaceSecurity(security);
        node.tokens.useSecret(security.requireSecret());
        node.reopenAccessLog(next);
    }

    /** Ends the errors of earlier attempts. A new certificate alone does not. */
    private void succeeded(Origins next) {
        Routes routes = next.routes();
        errors = List.of();
        node.metrics.health().reloaded(needsRestart(next));
        String changed = routes.all().size() + " routes, certificate and secret";
        node.events.bus().publish(new EventBody.Reload(true, changed, ""));
        node.operators.reloads().succeeded(needsRestart(next), certificateProblems);
        LOG.info(
                "active configuration: {} routes{}",
                routes.all().size(),
                next.file().isEmpty() ? "" : " from " + next.file());
    }

    private void failed(List<String> reasons) {
        errors = reasons;
        pollsSinceError = 0;
        node.metrics.health().reloadFailed(errors.getFirst());
        node.events.bus().publish(new EventBody.Reload(false, "", errors.getFirst()));
        node.operators.reloads().failed(errors);
    }

    private boolean needsRestart(Origins next) {
        return listeners != null && !listeners.isEmpty() && !listeners.equals(next.listeners());
    }

    boolean isOpen() {
        return listeners != null;
    }

    /**
     * Starts to serve the sites and makes {@code /health} return 200, once this or an earlier
     * process has the cluster's configuration.
     *
     * @throws StartException if a listener in this node's own file cannot be bound. Those of the
     *     cluster are retried: only a running node can receive a corrected version
     */
    void openIfConfigured() throws StartException {
        boolean isCurrent = hasFollowed && activeVersion == shared.number();
        if (isOpen()
                || !(isCurrent || node.wasConfigured)
                || System.nanoTime() - nextListenNanos < 0) {
            return;
        }
        try {
            node.edge.replace(origins.routesWithListeners(), certificates);
        } catch (IOException e) {
            throw BindErrors.of(settings.listen(), "--edge-listen", e);
        }

        try {
            listen(origins, certificates);
        } catch (StartException e) {
            if (!Files.exists(settings.clusterOrigins())) {
                throw e;
            }
            listenFailed(retried(e));
        }
        // Also without listeners: a leader orders the certificates of all nodes.
        node.certificateManager.configure(origins.acme(), node.raft.security().requireSecret());
        if (!isOpen()) {
            return;
        }
        if (errors.isEmpty()) {
            if (!listenError.isEmpty()) {
                node.metrics.health().reloaded(false);
            }
            report("");
        }
        node.markReady();
    }

    private static String retried(StartException e) {
        return e.getMessage() + "; " + e.hint() + "; the node keeps trying";
    }

    private void listenFailed(String error) {
        if (!error.equals(listenError)) {
            LOG.warn("serving no sites: {}", error);
        }
        listenError = error;
        nextListenNanos = System.nanoTime() + LISTEN_RETRY.toNanos();
        node.operators.ready(() -> "a port of the sites cannot be opened");
        node.metrics.health().reloadFailed(error);
        if (errors.isEmpty()) {
            report(error);
        }
    }

    private void report(String problem) {
        if (shared.number() > 0) {
            node.clusterConfig.report(shared.number(), problem);
        }
    }

    /** Binds the listeners of the sites. Once a node has some, only a restart changes them. */
    private void listen(Origins next, ServerCertificates nextCertificates) throws StartException {
        try {
            if (!next.listeners().isEmpty()) {
                List<String> bound =
                        node.edge.listenForSites(
                                next.listeners(), nextCertificates, node.certificateManager);
                LOG.info("sites are served on {}", String.join(", ", bound));
            }
        } catch (IOException e) {
            throw BindErrors.of(settings.listen(), "--edge-listen", e);
        }
        listeners = next.listeners();
    }
}
