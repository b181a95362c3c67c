package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Plural;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.server.ListenException;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ConfigGate;
import io.neurocache.neurod.cluster.RaftSettings;
import io.neurocache.neurod.config.BindErrors;
import io.neurocache.neurod.config.CertificateLoader;
import io.neurocache.neurod.config.ConfigException;
import io.neurocache.neurod.config.Nodes;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.PortCheck;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.SiteArguments;
import io.neurocache.neurod.config.StartException;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.raft.auth.PortSecurity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a running node's routes, certificates and cluster secret up to date, and opens and closes
 * its site listeners.
 *
 * <p>The sites always come from a single source. A node that was started with {@code --origins}
 * always uses that file, and any other node uses the cluster's shared configuration. A new node
 * serves no sites until it has caught up with the cluster, because it may otherwise lack a
 * certificate or a rule such as {@code deny}. If a change cannot be applied, the previous
 * configuration stays active. A faulty cluster configuration never prevents a node from starting.
 *
 * <p>A port that cannot be opened does not hold back the rest of a change, which may protect a
 * site. The exception is a node without peers, which has nothing to agree with and nobody to serve
 * in its place. It rejects a change that would leave one of its sites without any open port.
 */
final class Reloader {
    private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);
    private static final String INTERNAL_ERROR = "internal error; see this node's log";

    /** How long a changed file must remain stable before it is reloaded. */
    static final Duration WATCH_PERIOD = Duration.ofSeconds(2);

    /**
     * The number of polls after which a failed reload is retried. The cause of the failure may be
     * temporary, such as a missing file or a full disk.
     */
    private static final int RETRY_POLLS = 15;

    private final Settings settings;
    private final FileWatch watch;
    private final SitePortStatus ports;
    private final Node node;
    private final ConfigGate gate;
    private final Clock clock;
    private final Nodes startupSettings;

    // The active configuration and certificates.
    private Origins origins;
    private ServerCertificates certificates;

    /** Whether the node has begun to open its site listeners. */
    private boolean isOpen;

    private ClusterConfig.Version shared = ClusterConfig.Version.NONE;

    /**
     * The version number of the active configuration. It matches {@link #shared} unless this node
     * failed to apply that version.
     */
    private long activeVersion;

    /**
     * Whether the latest configuration change in the Raft log has been processed and all
     * certificates have been copied.
     */
    private boolean hasFollowed;

    private boolean isCaughtUp;

    /**
     * The errors from the last reload or configuration change, or an empty list if it succeeded.
     */
    private List<String> errors = List.of();

    /** The errors from the last attempt to load the certificates, if any. */
    private List<String> certificateProblems = List.of();

    private int pollsSinceError;
    private int pollsSinceRenewal;
    private long polledNanos = System.nanoTime();

    /**
     * Creates a reloader that applies changes to the cluster's configuration. From now on, a new
     * lease (the permission to serve from the cache) takes effect only after {@link #update} has
     * applied all configuration changes that precede the lease in the Raft log.
     *
     * @param certificates the certificates that the node started with
     * @param onChange called when {@link #update} has work to do. It may be called on any thread
     *     and must not block.
     */
    Reloader(
            Settings settings,
            Node node,
            ServerCertificates certificates,
            Clock clock,
            Runnable onChange) {
        this.settings = settings;
        this.node = node;
        this.ports = new SitePortStatus(node);
        this.gate = node.cluster.configGate();
        this.watch = new FileWatch(settings.files(settings.origins()), settings.readAt());
        this.clock = clock;
        this.startupSettings = settings.readStartupSettings();
        this.origins = node.applications.applyTo(settings.origins());
        this.certificates = certificates;
        origins.files().problems().forEach(problem -> LOG.warn("{}", problem));
        gate.follow(() -> {
            node.refreshShared();
            onChange.run();
        });
        node.refreshShared();
        node.operators.reloads().watch(onChange);
    }

    /**
     * Activates a pending configuration change from the Raft log, or retries the previous attempt
     * if it failed.
     */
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
        node.cookies.replicaChanged();
        try {
            ClusterConfig.Version next = applyNewArguments();
            // After a restart, reapply the cluster's configuration even if its version is
            // unchanged, because an operator may have edited the local copy.
            if (next.number() > 0 && next.number() != shared.number()) {
                if (hasOwnFile()) {
                    keepOwnFile(next);
                } else {
                    shared = next;
                    useShared();
                }
            }
            if (next.number() > 0) {
                node.joiner.returnToService();
            }
            if (node.applications.refresh(origins)) {
                replace(origins, certificates, node.raft.security());
            }
            if (copyCertificates(origins)) {
                renew();
            }
            hasFollowed = true;
        } catch (IOException e) {
            LOG.warn(
                    "cannot copy the cluster's configuration and certificates, retrying: {}",
                    e.getMessage());
        }
    }

    /**
     * Returns the cluster's current configuration. If the node has been started with new site
     * arguments and has no peers, they are first applied as a new version.
     *
     * <p>A node that had nothing on disk to merge them with only records them. Its configuration
     * comes from a snapshot, which does not say whether the arguments are new. They are usually
     * older than its settings, and would bring back an origin or a listener that has been replaced.
     */
    private ClusterConfig.Version applyNewArguments() throws IOException, InterruptedException {
        ClusterConfig.Version current = node.clusterConfig.current();
        SiteArguments arguments = settings.arguments();
        String recorded = SiteArguments.recorded(settings.dataDirectory());
        if (!arguments.differFrom(recorded)) {
            return current;
        }
        String saved = current.number() > 0 ? current.text() : recorded;
        boolean mayChange = isLone() && !saved.isEmpty();
        if (mayChange && arguments.merge() == null) {
            LOG.warn(
                    "using the saved sites instead of those on the command line; change them"
                            + " with neuroctl site set");
        } else if (mayChange) {
            // The previous arguments become the first version, so that a rollback can reach them.
            current = current.number() > 0 ? current : apply(saved, current);
            try {
                current = apply(arguments.mergeInto(saved, recorded), current);
            } catch (IllegalArgumentException e) {
                LOG.warn("ignoring the sites on the command line: {}", e.getMessage());
            }
        }
        arguments.record(
                settings.dataDirectory(),
                settings.sharedFiles(),
                List.of(saved, current.text(), arguments.text()));
        return current;
    }

    private boolean isLone() {
        return settings.arguments().isForLoneNode() && node.membership.members().size() <= 1;
    }

    private ClusterConfig.Version apply(String text, ClusterConfig.Version current)
            throws IOException, InterruptedException {
        return text.equals(current.text())
                ? current
                : node.clusterConfig
                        .apply(text, current.number())
                        .orElseThrow(
                                () -> new IOException("another version was applied concurrently"));
    }

    private boolean hasOwnFile() {
        return settings.originsFile() != null;
    }

    /**
     * Handles a new shared configuration on a node that was started with {@code --origins}. The
     * node keeps using its own file, but saves the shared configuration in case it is later started
     * without that option.
     */
    private void keepOwnFile(ClusterConfig.Version next) throws IOException, InterruptedException {
        Path copy = settings.clusterOrigins();
        if (!Files.exists(copy) || !Files.readString(copy).equals(next.stored())) {
            AtomicFiles.writeSecret(copy, next.stored().getBytes(UTF_8));
        }
        shared = next;
        activeVersion = next.number();
        if (origins.text().equals(next.text())) {
            reportAllBut(new HashSet<>(origins.files().problems()));
        } else if (settings.ownOrigins().equals(next.text())) {
            // The operator edited the file and ran "config apply" before this node detected the
            // edit.
            reload();
        } else {
            LOG.warn(
                    "using the local file {}, which differs from version {} of the cluster's shared"
                            + " configuration; to use that version instead, start neurod without"
                            + " --origins",
                    settings.originsFile(),
                    next.number());
            report("");
        }
    }

    /** Activates the origins.yaml that an operator has applied to the whole cluster. */
    private void useShared() throws InterruptedException {
        String problem;
        try {
            boolean isParsed =
                    activeVersion == 0 && settings.arguments().wereMergedTo(shared.text());
            Origins next =
                    isParsed
                            ? settings.origins()
                            : settings.parseClusterOrigins(shared.text(), origins);
            copyCertificates(next);
            if (isCopyChanged()) {
                LOG.warn(
                        "discarding local edits to {} because it is only a copy of the cluster's"
                                + " configuration",
                        settings.clusterOrigins());
            }
            Set<String> inherited = inheritedProblems(next);
            storeAndActivate(next, settings.readSecurity());
            // If the sites are not being served yet, the outcome is reported later, after the
            // attempt to bind their listeners.
            if (isOpen()) {
                reportAllBut(inherited);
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
     * Saves the cluster's configuration to disk and then activates it, so that a restart uses the
     * same version as this process. If this method throws, the old version remains both on disk and
     * active.
     */
    private void storeAndActivate(Origins next, PortSecurity security) throws IOException {
        Path copy = settings.clusterOrigins();
        byte @Nullable [] old = Files.exists(copy) ? Files.readAllBytes(copy) : null;
        byte[] stored = shared.stored().getBytes(UTF_8);
        // Skip the write if the local copy is up to date, so that the node can restart on a full
        // disk.
        boolean isNew = !Arrays.equals(old, stored);
        if (isNew) {
            // Make the file readable only by its owner, because it may contain passwords.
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

    /** Reloads all files if any of them has changed, and periodically retries a failed reload. */
    void reloadIfChanged() throws InterruptedException {
        if (System.nanoTime() - polledNanos < WATCH_PERIOD.toNanos()) {
            return;
        }
        FileWatch.State files = watch.poll();
        boolean isDue =
                switch (files) {
                    case CHANGED -> true;
                    case CHANGING -> false;
                    case UNCHANGED -> !errors.isEmpty() && ++pollsSinceError == RETRY_POLLS;
                };
        polledNanos = System.nanoTime();
        if (isDue) {
            reload(errors);
            if (!errors.isEmpty() && files == FileWatch.State.CHANGED) {
                refreshFiles();
            }
        } else if (!certificateProblems.isEmpty() && ++pollsSinceRenewal >= RETRY_POLLS) {
            pollsSinceRenewal = 0;
            renew();
        }
    }

    void reload() throws InterruptedException {
        reload(List.of());
        if (!errors.isEmpty()) {
            refreshFiles();
        }
    }

    private void reload(List<String> logged) throws InterruptedException {
        watch.accept();
        pollsSinceError = 0;
        try {
            Origins next = readOrigins();
            PortSecurity security = settings.readSecurity();

            Set<String> inherited = inheritedProblems(next);
            copyCertificates(next);
            if (activeVersion == shared.number()) {
                activate(next, security);
                succeeded(next);
                record("Reloaded the configuration");
            } else {
                storeAndActivate(next, security);
            }
            reportAllBut(inherited);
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
            // The old configuration stays active, so keep renewing its certificates to prevent them
            // from expiring.
            renew(node.raft.security());
        }
        // Copy the cluster's certificates again, because a new secret may decrypt certificates that
        // the old secret could not.
        followCluster();
    }

    private Origins readOrigins() throws ConfigException, IOException {
        if (!hasOwnFile() && shared.number() > 0) {
            return settings.parseClusterOrigins(shared.text(), origins);
        }
        Origins next = settings.readOrigins(origins);
        List<String> closed =
                isLone() ? PortCheck.problems(origins, node.edge.openListeners(), next) : List.of();
        if (!closed.isEmpty()) {
            throw new IOException(String.join("; ", closed));
        }
        return next;
    }

    /**
     * Rereads the files that the active configuration names, such as a list of bans. They must stay
     * current while a newer configuration cannot be used.
     */
    private void refreshFiles() {
        try {
            activate(settings.parseAgain(origins), node.raft.security());
        } catch (ConfigException | IOException e) {
            LOG.warn("cannot reread the files of the active configuration: {}", e.getMessage());
        }
    }

    /**
     * Describes the changes that have not taken effect even though the configuration has been
     * activated. A reload fails unless this list is empty.
     */
    private List<String> unappliedChanges() throws IOException {
        List<String> changes = new ArrayList<>(certificateProblems);
        changes.addAll(origins.files().problems());
        changes.addAll(ports.problems());
        if (!settings.readStartupSettings().equals(startupSettings)) {
            changes.add("restart the node to use the new limits and timing in nodes.yaml");
        }
        if (!hasOwnFile() && shared.number() > 0 && isCopyChanged()) {
            changes.add(
                    "the node is ignoring the changes in "
                            + settings.clusterOrigins()
                            + "; to use them, run neuroctl config apply with that file");
        }
        return changes;
    }

    /**
     * Returns the problems that a new configuration does not cause. One site's broken file or
     * occupied port must not make the changes of all other sites fail.
     */
    private Set<String> inheritedProblems(Origins next) {
        Set<String> inherited = new HashSet<>(next.files().problems());
        next.files().problemsSince(origins.files()).forEach(inherited::remove);
        if (!next.text().equals(origins.text())) {
            inherited.addAll(certificateProblems);
            inherited.addAll(ports.problemsUnaffectedBy(next));
        }
        return inherited;
    }

    private void reportAllBut(Set<String> inherited) throws IOException {
        List<String> unapplied = unappliedChanges();
        unapplied.removeIf(inherited::contains);
        report(String.join("; ", unapplied));
    }

    /**
     * Logs a warning if the node belongs to a cluster whose configuration differs from the sites on
     * the node's command line.
     */
    void warnOfIgnoredSites() {
        Path copy = settings.clusterOrigins();
        try {
            String own = settings.usesClusterOrigins() && !isLone() ? settings.ownOrigins() : "";
            if (!own.isEmpty()
                    && !ClusterConfig.Version.parse(Files.readString(copy)).text().equals(own)) {
                LOG.warn(
                        "ignoring the sites on the command line because the cluster has a shared"
                                + " configuration; change it with neuroctl site set or in the"
                                + " dashboard");
            }
        } catch (IOException e) {
            LOG.debug("cannot compare this node's sites with the cluster's: {}", e.toString());
        }
    }

    private boolean isCopyChanged() throws IOException {
        Path copy = settings.clusterOrigins();
        String text = Files.exists(copy) ? Files.readString(copy) : "";
        return ClusterConfig.Version.parse(text).number() == shared.number()
                && !text.equals(shared.stored());
    }

    /**
     * Reloads all certificates. A host whose certificate cannot be read keeps its old certificate,
     * without affecting the other hosts.
     */
    void renew() {
        renew(settings.renewSecurity(node.raft.security()));
    }

    private void renew(PortSecurity security) {
        // Make the next update rewrite any local certificate files that differ from the cluster's
        // certificates.
        hasFollowed = false;
        CertificateLoader loader = settings.certificateLoader(security.requireSecret(), clock);
        ServerCertificates next =
                loader.renew(
                        RaftSettings.edgeCertificate(settings, node.joiner.host()),
                        origins,
                        certificates);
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

    /**
     * Loads the certificates for a new configuration, and activates them together with the
     * configuration.
     */
    private void activate(Origins next, PortSecurity security) throws IOException {
        watch.watch(settings.files(next));
        CertificateLoader loader = settings.certificateLoader(security.requireSecret(), clock);
        ServerCertificates loaded =
                loader.load(
                        RaftSettings.edgeCertificate(settings, node.joiner.host()),
                        next,
                        certificates);
        replace(next, loaded, security);
        reportCertificates(loader.problems());
    }

    /** Logs any new certificate problems, and passes the current list to the health monitor. */
    void reportCertificates(List<String> problems) {
        problems.stream()
                .filter(problem -> !certificateProblems.contains(problem))
                .forEach(problem -> LOG.warn("{}", problem));
        certificateProblems = problems;
        node.metrics.health().certificatesLoaded(problems);
    }

    /**
     * Writes the cluster's ACME certificates for the given sites to local files, and returns
     * whether any file changed. This does not depend on the {@code acme} setting, because a node
     * that joins after its removal needs the remaining certificates too.
     */
    private boolean copyCertificates(Origins sites) throws IOException, InterruptedException {
        List<String> hosts =
                sites.routes().sites().hosts().stream().filter(sites::mayUseAcme).toList();
        return !hosts.isEmpty()
                && gate.isCaughtUp()
                && node.certificateManager.copy(hosts, node.raft.security().requireSecret());
    }

    /**
     * Switches future requests and connections to a new configuration. If this method throws, the
     * old configuration stays active.
     */
    private void replace(
            Origins configured, ServerCertificates nextCertificates, PortSecurity security)
            throws IOException {
        Origins next = node.applications.applyTo(configured);
        Routes routes = next.routesWithListeners();
        Map<Listener, ListenException> failures = Map.of();
        if (isOpen) {
            failures = node.edge.serveSites(routes, nextCertificates, node.certificateManager);
        } else {
            node.edge.replace(node.mayUseOwnCopy() ? routes : Routes.PENDING, nextCertificates);
        }
        origins = next;
        certificates = nextCertificates;
        if (isOpen) {
            ports.opened(failures, origins);
            node.certificateManager.configure(next.acme(), security.requireSecret());
        }
        node.cluster.setRoutes(routes);
        node.publish(next, certificates.own());
        node.raft.replaceSecurity(security);
        node.tokens.useSecret(security.requireSecret());
        node.reopenAccessLog(next);
    }

    /**
     * Reports a successful reload and clears the errors from earlier attempts. Merely renewing a
     * certificate does not clear them.
     */
    private void succeeded(Origins next) throws IOException {
        Routes routes = next.routes();
        errors = List.of();
        node.metrics.health().reloaded();
        String changed = routes.rules().size() + " routes, certificate and secret";
        node.events.bus().publish(new EventBody.Reload(true, changed, ""));
        List<String> unapplied = unappliedChanges();
        unapplied.stream()
                .filter(change ->
                        !certificateProblems.contains(change) && !ports.problems().contains(change))
                .forEach(change -> LOG.warn("{}", change));
        node.operators.reloads().succeeded(unapplied);
        LOG.info(
                "active configuration: {}{}",
                Plural.of(routes.rules().size(), "route"),
                next.file().isEmpty() ? "" : " from " + next.file());
    }

    private void failed(List<String> reasons) {
        errors = reasons;
        pollsSinceError = 0;
        node.metrics.health().reloadFailed(errors.getFirst());
        node.events.bus().publish(new EventBody.Reload(false, "", errors.getFirst()));
        node.operators.reloads().failed(errors);
    }

    /** Returns the active configuration. */
    Origins origins() {
        return origins;
    }

    boolean isOpen() {
        return isOpen;
    }

    /**
     * Starts serving the sites, provided that the node has received the cluster's configuration in
     * this run or an earlier one. Later calls try again to open the ports that have failed.
     *
     * @throws StartException if a listener from the node's own file or arguments cannot be bound.
     *     If the listener comes from the cluster's configuration, binding is retried instead,
     *     because the node must keep running to receive a corrected version.
     */
    void openListeners() throws StartException {
        if (isOpen) {
            maintainListeners();
            return;
        }
        boolean isCurrent = hasFollowed && activeVersion == shared.number();
        if (!isCurrent && !node.mayUseOwnCopy()) {
            return;
        }
        Map<Listener, ListenException> failures;
        try {
            failures =
                    node.edge.serveSites(
                            origins.routesWithListeners(), certificates, node.certificateManager);
        } catch (IOException e) {
            throw BindErrors.of(settings.listen(), "--edge-listen", e);
        }
        for (Map.Entry<Listener, ListenException> failure : failures.entrySet()) {
            if (!settings.usesClusterOrigins()
                    || (isLone() && settings.arguments().listeners().contains(failure.getKey()))) {
                throw BindErrors.ofSite(failure.getValue());
            }
        }
        isOpen = true;
        // Configure ACME even if a listener has failed, because the leader orders certificates for
        // all nodes and this node may be the leader.
        node.certificateManager.configure(origins.acme(), node.raft.security().requireSecret());
        ports.opened(failures, origins);
        if (errors.isEmpty()) {
            report(String.join("; ", ports.problems()));
        }
    }

    private void maintainListeners() {
        List<String> before = ports.problems();
        try {
            ports.opened(node.edge.maintainListeners(), origins);
        } catch (IOException e) {
            ports.report(List.of("cannot use a listener's certificates: " + e.getMessage()));
        }
        if (errors.isEmpty() && !ports.problems().equals(before)) {
            report(String.join("; ", ports.problems()));
        }
    }

    private void report(String problem) {
        if (shared.number() > 0) {
            // Never confirm a version that differs from this node's --origins file.
            boolean isIgnored = hasOwnFile() && !origins.text().equals(shared.text());
            node.clusterConfig.report(isIgnored ? 0 : shared.number(), problem);
        }
    }
}
