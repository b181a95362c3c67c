package io.neurocache.neurod;

import io.neurocache.base.Version;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.ClusterListener;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.edge.Edge;
import io.neurocache.edge.EdgeConfig;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.handler.access.AccessTokens;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.server.HttpServer;
import io.neurocache.neurod.admin.OperatorHandler;
import io.neurocache.neurod.cluster.CatalogReporter;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ClusterTokens;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.cluster.RaftCatalog;
import io.neurocache.neurod.cluster.RaftCluster;
import io.neurocache.neurod.cluster.RaftSettings;
import io.neurocache.neurod.cluster.Shields;
import io.neurocache.neurod.cluster.acme.CertificateManager;
import io.neurocache.neurod.cluster.join.JoinApi;
import io.neurocache.neurod.cluster.join.Joiner;
import io.neurocache.neurod.common.config.AccessLogSettings;
import io.neurocache.neurod.common.config.Origins;
import io.neurocache.neurod.common.config.Settings;
import io.neurocache.neurod.common.config.StartException;
import io.neurocache.neurod.monitoring.accesslog.AccessLog;
import io.neurocache.neurod.monitoring.events.NodeEvents;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.health.ClusterHealth;
import io.neurocache.neurod.monitoring.health.Fallback;
import io.neurocache.neurod.monitoring.health.HealthMonitor;
import io.neurocache.neurod.monitoring.health.HttpProbes;
import io.neurocache.neurod.monitoring.health.Watchdog;
import io.neurocache.neurod.monitoring.metrics.NodeMetrics;
import io.neurocache.neurod.monitoring.metrics.ProcessStatus;
import io.neurocache.neurod.monitoring.traffic.TrafficSampler;
import io.neurocache.neurod.prediction.PopularObjects;
import io.neurocache.neurod.prediction.PredictionService;
import io.neurocache.neurod.prediction.RingObserver;
import io.neurocache.neurod.prediction.eviction.EvictionManager;
import io.neurocache.neurod.prediction.models.Models;
import io.neurocache.raft.store.StorageException;
import io.neurocache.slab.RecoveryReport;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node. The constructor creates its parts in order of dependency: each gets what it needs
 * when it is created. {@link #close} closes the parts in reverse.
 *
 * <p>The slab is mapped memory: after the edge is closed, every access to it throws. So whatever
 * reads the slab is started after the edge: eviction, Raft, prediction, and the periodic events.
 */
final class Node implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /** An election takes at most a second if a majority is up. */
    private static final Duration LEASE_WAIT = Duration.ofSeconds(2);

    /** A new node without peers needs only its own disk for a lease, and serves nothing before. */
    private static final Duration FIRST_LEASE_WAIT = Duration.ofSeconds(30);

    private static final int DISK_CHECK_SECONDS = 10;
    private static final int HISTORY_SAVE_SECONDS = 60;

    final Edge edge;
    final ClusterServer raft;
    final RaftCluster cluster;
    final CertificateManager certificateManager;
    final ClusterConfig clusterConfig;
    final Joiner joiner;
    final ClusterTokens tokens;

    final OperatorHandler operators;
    final NodeEvents events;
    final NodeMetrics metrics;
    final ClusterHealth health;

    /**
     * Whether it starts with the cluster's configuration and certificates of an earlier process.
     */
    final boolean wasConfigured;

    /** Exists once the node has had them. It is lost together with the Raft data. */
    private final Path configured;

    private final Settings settings;
    private final DataDirectory data;
    private final Models models = new Models();
    private final EvictionManager eviction;
    private final PredictionService prediction;
    private final EdgeMembership membership;
    private final Shields shields;
    private final RingObserver requests;
    private final TrafficSampler traffic = new TrafficSampler(System.nanoTime());
    private final Closers parts = new Closers();

    /** Whether the slab started empty and has not been warmed. Confined to the main thread. */
    private boolean isCold;

    /** Null until it has begun. Written by the main thread. */
    private volatile @Nullable AccessLog accessLog;

    /**
     * Starts a node, except for its sites. It may wait briefly for a lease. If it throws,
     * everything is closed again.
     *
     * @param onFailure gets the reason if Raft stops for good; called on any thread, must not block
     * @throws IOException if the edge's address cannot be bound or a file cannot be used
     */
    Node(
            Settings settings,
            EdgeConfig config,
            ServerCertificates certificates,
            DataDirectory data,
            Consumer<String> onFailure)
            throws IOException, StartException {
        this.settings = settings;
        this.data = data;
        configured = data.raft().resolve("configured");
        wasConfigured = Files.exists(configured) && !settings.lacksClusterOrigins();
        try (Closers open = new Closers()) {
            // The edge and Raft need each other. So the Raft server is created first and started
            // after the edge.
            ClusterServerConfig raftConfig = RaftSettings.of(settings, Version.text(), data.raft());
            raft = new ClusterServer(raftConfig);
            cluster = new RaftCluster(raft, System::nanoTime);
            cluster.setRoutes(settings.origins().routes());
            RaftCatalog catalog = new RaftCatalog(raft, settings.id());
            eviction =
                    new EvictionManager(
                            settings.eviction(),
                            settings.objective(),
                            settings.slabBytes(),
                            data.path().resolve("values"));

            events = openEvents(raftConfig);
            open.add("event archive", events::close);
            openAccessLog(settings.origins());
            open.add("access log", () -> accessLog().ifPresent(AccessLog::close));

            requests = new RingObserver(events.objects(), System::nanoTime);
            EdgeObservers observers =
                    new EdgeObservers(
                            requests,
                            events.objects(),
                            requests::responseStarted,
                            this::logResponse);
            edge = openEdge(config, catalog, observers);
            open.add("edge", edge::close);
            open.add("eviction model", eviction::save);
            isCold = edge.recovery().objects() == 0;

            shields = new Shields(raft, settings.id(), Shields::connectMicros);
            open.add("shields", shields::close);
            var place = new PeerSet.Place(settings.zone(), settings.slabBytes());
            membership =
                    new EdgeMembership(raft, settings.id(), place, shields, edge::replacePeers);

            // Applies the purges that the slab has missed.
            tokens = new ClusterTokens(raft, edge.accessControl());
            CacheListener updates = cluster.listener(membership, edge, this::purged);
            startRaft(events.raftListener(onFailure), updates);
            open.add("raft", raft::close);
            open.add("cluster version", this::recordVersion);
            open.add("lease", this::returnLease);
            tokens.useSecret(raft.security().requireSecret());

            certificateManager = new CertificateManager(raft, data.tls(), Clock.systemUTC());
            open.add("certificate manager", certificateManager::close);
            awaitLease();

            open.add("models", models::close);
            prediction =
                    new PredictionService(
                            settings.prefetchBudget(),
                            models,
                            edge,
                            requests,
                            raft,
                            events.objects());
            open.add("prediction", prediction::close);
            eviction.advisor().ifPresent(prediction::advise);

            var measured =
                    new NodeMetrics.Parts(
                            edge,
                            raft,
                            cluster,
                            prediction,
                            models,
                            eviction,
                            certificateManager,
                            events,
                            traffic,
                            () -> accessLog().map(AccessLog::dropped).orElse(0L));
            var probes =
                    new HttpProbes(edge, () -> raft.security().requireSecret(), membership::hasKey);
            health =
                    new ClusterHealth(
                            raft,
                            cluster,
                            membership,
                            probes,
                            EdgeEnvironment.real().clock(),
                            RaftSettings.expectsPeers(settings));
            metrics = new NodeMetrics(measured, health, data.path());
            clusterConfig = new ClusterConfig(raft, settings.id(), Clock.systemUTC());

            joiner = new Joiner(settings, raft, cluster, membership);
            open.add("joiner", joiner::close);
            JoinApi joinApi =
                    new JoinApi(
                            joiner,
                            (text, note) ->
                                    events.archive().add(EventArchive.Kind.CLUSTER, text, note));
            operators = new OperatorHandler(metrics, membership, clusterConfig, settings, joinApi);
            edge.listen(
                    wasConfigured ? settings.origins().routesWithListeners() : Routes.PENDING,
                    certificates.own(),
                    operators);
            reserveLocalhost(open);
            String localToken = AccessTokens.generate();
            edge.accessControl().tokens().replaceLocal(AccessToken.of(localToken));
            data.writeAddresses(edge.address(), raft.address(), localToken);
            settings.options().stateDirectory().ifPresent(data::register);
            var reporter =
                    new CatalogReporter(raft, cluster, settings.id(), membership::zoneSize, edge);
            reporter.start();
            prediction.followCluster();

            events.start(edge, metrics::sample, reporter::addHits);
            open.add("metrics", metrics::close);
            open.add("events", events.bus()::stop);
            startWatchdog(open);
            settings.snapshots().ifPresent(directory -> startBackups(directory, open));

            publish(settings.origins(), certificates.own());
            open.moveTo(parts);
        }
    }

    private void startWatchdog(Closers open) {
        watchFallbacks(metrics.health());
        Watchdog watchdog = new Watchdog(metrics.health()::check, this::maintainFiles);
        open.add("watchdog", watchdog::close);
        health.watch(edge::heartbeats);
        health.watch(() -> accessLog().map(AccessLog::heartbeat).stream().toList());
        health.watch(() ->
                List.of(
                        watchdog.filesHeartbeat(),
                        events.bus().heartbeat(),
                        prediction.heartbeat(),
                        certificateManager.heartbeat(),
                        joiner.heartbeat()));
    }

    private void watchFallbacks(HealthMonitor monitor) {
        monitor.watch(Fallback.NO_SHIELD, shields::problem);
        monitor.watch(
                Fallback.NO_SHARING,
                Fallback.whileGrowing(
                        edge.counters().peerRouteMismatches::sum,
                        "their routes differ from its own"));
        monitor.watch(
                Fallback.NO_STORING,
                Fallback.whileGrowing(
                        edge.counters().diskWritesLate::sum,
                        "writes to the cache take several seconds"));
        monitor.watch(Fallback.NO_QUIC, HttpServer::quicFailure);
        monitor.watch(Fallback.NO_BROTLI, edge::brotliFailure);
        monitor.watch(Fallback.NO_MODELS, models::problem);
        monitor.watch(
                Fallback.NO_PREDICTION,
                Fallback.whileGrowing(
                        () -> prediction.status().failures(),
                        "prediction has failed with an internal error"));
        monitor.watch(Fallback.NO_CERTIFICATE, certificateManager::problem);
        monitor.watch(Fallback.NO_SNAPSHOT, raft::snapshotFailure);
        monitor.watch(Fallback.NO_ARCHIVE, events.archive().store()::failure);
        monitor.watch(Fallback.NO_HISTORY, metrics.history()::failure);
        monitor.watch(Fallback.NO_EVICTION_MODEL, eviction::saveFailure);
        monitor.watch(Fallback.NO_ACCESS_LOG, () -> accessLog().map(AccessLog::failure).orElse(""));
    }

    /** Does the periodic work that may wait for the disk. It runs about once a second. */
    private void maintainFiles(long earlierRuns) {
        events.archive().store().save();
        if (earlierRuns % DISK_CHECK_SECONDS == 0) {
            metrics.health().checkDataDirectory();
        }
        if (earlierRuns % HISTORY_SAVE_SECONDS == 0) {
            metrics.history().save();
        }
    }

    private void reserveLocalhost(Closers open) {
        try {
            open.add("reservation of localhost", LocalhostReservation.open(edge.address()));
            if (LocalhostReservation.coversLocalhost(edge.address())) {
                operators.allowRedirectsToLocalhost();
            }
        } catch (IOException e) {
            LOG.warn(
                    "requests for localhost:{} may reach another program on ::1 ({}); use"
                            + " 127.0.0.1, or choose another port with --edge-listen",
                    edge.address().getPort(),
                    StartException.reason(e));
        }
    }

    private void startBackups(Path directory, Closers open) {
        Backups backups = new Backups(directory, settings.id(), Backups.RESERVE_BYTES);
        open.add("backups", backups.start(raft::takeSnapshot, metrics.health()::backedUp));
    }

    private Edge openEdge(EdgeConfig config, RaftCatalog catalog, EdgeObservers observers)
            throws StartException {
        SlabConfig slab = SlabConfig.of(Settings.slabFile(data.path()), settings.disks());
        checkIndexFits(slab, ProcessStatus.totalBytes());
        String authorities = System.getenv().getOrDefault("SSL_CERT_FILE", ""); // as OpenSSL
        List<Path> files = authorities.isEmpty() ? List.of() : List.of(Path.of(authorities));
        OriginOptions origins = OriginOptions.defaults().withAuthorities(files);
        StartException.Step<Edge> open =
                () -> Edge.open(config, slab, eviction::open, origins, cluster, catalog, observers);
        Edge opened =
                StartException.attempt(
                        "cannot open the slab", "see --slab-size and --data-dir", open);
        report(opened.recovery());
        return opened;
    }

    /** Otherwise the kernel would kill the node once the cache fills, and then at each start. */
    static void checkIndexFits(SlabConfig slab, long memoryBytes) throws StartException {
        if (slab.indexBytes() > memoryBytes / 2) {
            throw new StartException(
                    "the index of the cache needs %d MiB, more than half of the node's %d MiB of memory"
                            .formatted(slab.indexBytes() >> 20, memoryBytes >> 20),
                    "raise the memory limit, or use a smaller --slab or --slab-size");
        }
    }

    private static void report(RecoveryReport found) {
        switch (found.outcome()) {
            case CREATED -> LOG.info("created a new slab");
            case RECREATED -> LOG.warn("starting with an empty slab: {}", found.detail());
            case RECOVERED ->
                    LOG.info(
                            "recovered {} objects from the slab in {} ms; dropped {} torn, {}"
                                    + " superseded, {} overlapping",
                            found.objects(),
                            found.duration().toMillis(),
                            found.torn(),
                            found.superseded(),
                            found.overlapping());
        }
    }

    /**
     * Waits briefly for a lease if one is likely, so that the first requests get the latest
     * configuration and can be served from the cache.
     */
    private void awaitLease() {
        if (!wasConfigured && !RaftSettings.isAlone(settings)) {
            return;
        }
        if (!cluster.awaitLease(wasConfigured ? LEASE_WAIT : FIRST_LEASE_WAIT)) {
            LOG.info(
                    cluster.mayServe(cluster.appliedIndex(), Long.MAX_VALUE)
                            ? "no lease yet: cached responses are served for stale-when-partitioned"
                            : "no lease yet: cached responses are fetched again");
        }
    }

    /** Returns the lease of a node that stops, so that no purge waits for it. */
    private void returnLease() {
        try {
            raft.returnLease().get(LEASE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException _) {
            LOG.warn(
                    "the leader did not confirm the return of the lease: purges may be pending"
                            + " until this node is back or fenced");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void recordVersion() {
        try {
            data.raiseVersion(raft.status().clusterVersion());
        } catch (IOException e) {
            LOG.warn("cannot record the cluster version: {}", StartException.reason(e));
        }
    }

    /** Reads the cluster's tokens, challenges, models and prefetching switch. Does not block. */
    void refreshShared() {
        tokens.refresh();
        certificateManager.refreshChallenges();
        raft.readValue(ModelNames.ACTIVE_KEY, found -> found.ifPresent(models::activate));
        prediction.followCluster();
    }

    private void purged(long index, Purge purge, int found) {
        tokens.purged(purge);
        requests.purged(purge);
        events.purged(index, purge, found);
    }

    private NodeEvents openEvents(ClusterServerConfig config) throws StartException {
        return StartException.attempt(
                "cannot open the event archive",
                "the node can do without its old content: delete " + data.events(),
                () -> new NodeEvents(config, raft, eviction, data.events(), Clock.systemUTC()));
    }

    private Optional<AccessLog> accessLog() {
        return Optional.ofNullable(accessLog);
    }

    private void openAccessLog(Origins origins) throws StartException {
        @Nullable AccessLogSettings log = settings.accessLog().orElse(null);
        if (log != null && !(log.needsSites() && origins.listeners().isEmpty())) {
            accessLog =
                    StartException.attempt(
                            "cannot open the access log",
                            "see --access-log in neurod --help",
                            () -> AccessLog.open(log, Clock.systemUTC()));
        }
    }

    /**
     * Opens the file of the access log again, or for the first time if these are the first sites.
     */
    void reopenAccessLog(Origins origins) {
        if (accessLog != null) {
            accessLog.reopen();
            return;
        }
        try {
            openAccessLog(origins);
        } catch (StartException e) {
            LOG.warn("{}; the next reload tries again", e.getMessage());
        }
    }

    private void logResponse(RequestRecord response) {
        traffic.responseEnded(response);
        @Nullable AccessLog log = accessLog;
        if (log != null) {
            log.responseEnded(response);
        }
    }

    private void startRaft(ClusterListener listener, CacheListener cache) throws StartException {
        try {
            raft.start(listener, cache);
        } catch (StorageException | FileSystemException e) {
            throw DataDirectory.unusableRaftData(e);
        } catch (IOException e) {
            throw BindErrors.of(settings.raftListen(), "--raft-listen", e);
        }
    }

    /**
     * Shows the routes to operators and prediction, and this edge's address and key to its peers.
     */
    void publish(Origins origins, ServerCertificate certificate) {
        operators.replaceOrigins(origins);
        requests.purgedMany();
        events.configure(origins);
        membership.announce(
                RaftSettings.edgeAddress(settings, joiner.host(), edge.address().getPort()),
                Set.of(certificate.fingerprint(), certificate.peerKey().fingerprint()));
    }

    /**
     * Makes {@code /health} return 200, and lets the next start open the sites without a leader.
     */
    void markReady() {
        try {
            Files.write(configured, new byte[0]);
        } catch (IOException e) {
            LOG.warn("the next start may need a leader: {}", StartException.reason(e));
        }
        metrics.health().opened();
        operators.ready(this::obstacle);
        shields.tick(membership.zones(), edge.routes());
        warmFromPeers();
    }

    /** Copies the most requested objects into an empty slab, once the node can store them. */
    private void warmFromPeers() {
        if (isCold
                && !edge.routes().equals(Routes.PENDING)
                && cluster.isLeased(cluster.appliedIndex())) {
            isCold = false;
            if (edge.peerCount() > 0) {
                PopularObjects.find(
                        raft,
                        settings.prefetchBudget(),
                        settings.slabBytes(),
                        edge.refresher()::copyFromPeers);
            }
        }
    }

    /** Returns why the node cannot serve its sites; empty if it can. */
    private String obstacle() {
        if (joiner.isSwitching()) {
            return "this node is changing its cluster";
        } else if (joiner.isSuperseded()) {
            return "--join leads to another cluster, which seems to replace that of this node";
        } else if (cluster.isRemoved()) {
            return "this node was removed from the cluster";
        } else if (cluster.isFenced()) {
            return "this node was fenced";
        }
        return cluster.lostForNanos() > 0 && edge.routes().failsWhenPartitioned()
                ? "the lease is lost, and all routes have when-partitioned: fail"
                : "";
    }

    /**
     * Makes {@code /health} return 503, and clients close their connections. Everything else keeps
     * working.
     */
    void announceStop() {
        edge.announceDrain();
        operators.draining();
        events.bus().endReaders();
        membership.announceShutdown();
    }

    /**
     * Saves state that speeds up the next start, and repeats lost reports; called every few
     * seconds.
     */
    void checkpoint() {
        clusterConfig.repeatReport();
        recordVersion();
        tokens.refresh();
        prediction.followCluster();
        eviction.saveIfDue();
        shields.tick(membership.zones(), edge.routes());
        warmFromPeers();
    }

    @Override
    public void close() throws IOException {
        parts.close();
    }
}
