package io.neurocache.neurod;

import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.ClusterListener;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.edge.Edge;
import io.neurocache.edge.EdgeConfig;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.exchange.ResponseListener;
import io.neurocache.edge.tls.ServerCertificate;
import io.neurocache.edge.tls.ServerCertificates;
import io.neurocache.neurod.accesslog.AccessLog;
import io.neurocache.neurod.acme.CertificateManager;
import io.neurocache.neurod.admin.OperatorHandler;
import io.neurocache.neurod.cluster.CacheUpdates;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ClusterTokens;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.cluster.RaftCatalog;
import io.neurocache.neurod.cluster.RaftCluster;
import io.neurocache.neurod.cluster.RaftSettings;
import io.neurocache.neurod.config.Acme;
import io.neurocache.neurod.config.Eviction;
import io.neurocache.neurod.config.Option;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.StartException;
import io.neurocache.neurod.events.NodeEvents;
import io.neurocache.neurod.eviction.EvictionManager;
import io.neurocache.neurod.metrics.NodeMetrics;
import io.neurocache.neurod.prediction.CompositeObserver;
import io.neurocache.neurod.prediction.PredictionService;
import io.neurocache.neurod.prediction.RingObserver;
import io.neurocache.neurod.training.EvictionTrainer;
import io.neurocache.neurod.training.ModelPublisher;
import io.neurocache.neurod.training.NodeHost;
import io.neurocache.neurod.training.TrainingScheduler;
import io.neurocache.predict.record.SampledRecorder;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.store.StorageException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A running node. {@link #start} creates its parts in order of dependency: each gets what it needs
 * when it is created. {@link #close} closes the parts in reverse. Main thread only.
 *
 * <p>The slab is mapped memory: after the edge is closed, every access to it throws. So whatever
 * reads the slab is started after the edge: Raft, which applies purges, prediction, and the
 * periodic events.
 *
 * @param parts closes everything
 */
record Node(
        Settings settings,
        EvictionManager eviction,
        Edge edge,
        ClusterServer raft,
        RaftCluster cluster,
        EdgeMembership membership,
        CertificateManager certificateManager,
        Sites sites,
        ClusterConfig sharedConfig,
        ClusterTokens tokens,
        OperatorHandler operators,
        NodeEvents events,
        NodeMetrics metrics,
        Optional<AccessLog> accessLog,
        Closers parts)
        implements Service {
    /**
     * Starts a node, except for its sites. It may wait briefly for a lease. If it throws,
     * everything is closed again.
     *
     * @param onFailure gets the reason if Raft stops for good; called on any thread, must not block
     * @throws IOException if the edge's address cannot be bound or a file cannot be used
     * @throws StartException for a failure with a specific hint
     */
    static Service start(
            Settings settings,
            EdgeConfig config,
            ServerCertificates certificates,
            DataDirectory data,
            Consumer<String> onFailure)
            throws IOException, StartException {
        try (Closers open = new Closers()) {
            // The edge and Raft need each other. So the Raft server is created first and started
            // after the edge.
            ClusterServerConfig raftConfig = RaftSettings.of(settings, Version.text(), data.raft());
            ClusterServer raft = new ClusterServer(raftConfig);
            RaftCluster cluster = new RaftCluster(raft, System::nanoTime);
            cluster.setRoutes(settings.origins().routes());
            RaftCatalog catalog = new RaftCatalog(raft, settings.id());
            EvictionManager eviction =
                    new EvictionManager(
                            settings.eviction(),
                            settings.objective(),
                            settings.slabBytes(),
                            data.values());

            NodeEvents events = openEvents(raftConfig, raft, eviction, data);
            open.add("event journal", events::close);
            Optional<AccessLog> accessLog = openAccessLog(settings);
            accessLog.ifPresent(log -> open.add("access log", log::close));

            RingObserver requests = new RingObserver();
            EdgeObservers observers = observers(requests, events, accessLog);
            Edge edge =
                    EdgeLifecycle.open(
                            settings, config, data, eviction, cluster, catalog, observers);

            open.add("edge", () -> EdgeLifecycle.close(edge, eviction));

            EdgeMembership membership = new EdgeMembership(raft, settings.id(), edge::replacePeers);

            // Applies the purges that the slab has missed.
            ClusterTokens tokens = new ClusterTokens(raft, edge.accessControl().tokens());
            CacheUpdates updates =
                    new CacheUpdates(
                            cluster,
                            membership,
                            edge,
                            (index, purge, found) -> {
                                tokens.purged(purge);
                                events.purged(index, purge, found);
                            });
            startRaft(settings, raft, events.raftListener(onFailure), updates);
            open.add("raft", raft::close);
            open.add("lease", () -> EdgeLifecycle.returnLease(raft));

            CertificateManager certificateManager =
                    new CertificateManager(raft, data.tls(), Clock.systemUTC());
            open.add("certificate manager", certificateManager::close);
            Sites sites = new Sites(edge, certificateManager, data);
            EdgeLifecycle.awaitLease(edge, cluster, sites, settings);

            PredictionService prediction =
                    startPrediction(settings, data, edge, requests, raft, events);
            open.add("prediction", prediction::close);
            Optional<TrainingScheduler> training =
                    startTraining(settings, data, edge, raft, prediction);
            training.ifPresent(scheduler -> open.add("training", scheduler::close));
            startEvictionTrainer(settings, data, eviction)
                    .ifPresent(trainer -> open.add("eviction training", trainer::close));

            NodeMetrics metrics =
                    new NodeMetrics(
                            edge,
                            raft,
                            cluster,
                            prediction,
                            training,
                            eviction,
                            certificateManager,
                            events,
                            accessLog,
                            RaftSettings.expectsPeers(settings),
                            data.path(),
                            data.history());
            ClusterConfig clusterConfig = new ClusterConfig(raft, settings.id(), Clock.systemUTC());

            OperatorHandler operators =
                    new OperatorHandler(
                            edge,
                            raft,
                            membership,
                            metrics,
                            events,
                            clusterConfig,
                            settings::parseClusterOrigins,
                            training,
                            data.path());
            edge.listen(sites.routesOf(settings.origins()), certificates.own(), operators);
            edge.startReporting();
            prediction.followCluster();

            events.start(edge, metrics::sample, prediction::status);
            open.add("metrics", metrics::close);
            open.add("events", events::stop);

            Node node =
                    new Node(
                            settings,
                            eviction,
                            edge,
                            raft,
                            cluster,
                            membership,
                            certificateManager,
                            sites,
                            clusterConfig,
                            tokens,
                            operators,
                            events,
                            metrics,
                            accessLog,
                            new Closers());
            node.publish(settings.origins(), certificates.own());

            open.moveTo(node.parts());
            return node;
        }
    }

    private static NodeEvents openEvents(
            ClusterServerConfig config,
            ClusterServer raft,
            EvictionManager eviction,
            DataDirectory data)
            throws StartException {
        return DataDirectory.expendable(
                "the event journal",
                data.events(),
                () -> NodeEvents.open(config, raft, eviction, data.events(), Clock.systemUTC()));
    }

    private static PredictionService startPrediction(
            Settings settings,
            DataDirectory data,
            Edge edge,
            RingObserver requests,
            ClusterServer raft,
            NodeEvents events)
            throws StartException {
        Optional<SampledRecorder> week = openWeek(settings, data);
        return DataDirectory.expendable(
                "the access record",
                data.record(),
                () ->
                        PredictionService.start(
                                settings.prefetching(),
                                data.record(),
                                week,
                                data.models(),
                                edge,
                                requests,
                                raft,
                                events));
    }

    private static Optional<SampledRecorder> openWeek(Settings settings, DataDirectory data)
            throws StartException {
        if (settings.eviction() != Eviction.PPO) {
            return Optional.empty();
        }
        return Optional.of(
                DataDirectory.expendable(
                        "the record of the eviction agent",
                        data.week(),
                        () -> SampledRecorder.open(data.week())));
    }

    private static Optional<TrainingScheduler> startTraining(
            Settings settings,
            DataDirectory data,
            Edge edge,
            ClusterServer raft,
            PredictionService prediction) {
        ModelPublisher publisher = new ModelPublisher(edge::address, data.token(), raft);
        NodeHost host = new NodeHost(raft, prediction, publisher);
        return settings.training()
                .map(options ->
                        TrainingScheduler.start(options, data.record(), data.models(), host));
    }

    private static Optional<EvictionTrainer> startEvictionTrainer(
            Settings settings, DataDirectory data, EvictionManager eviction) {
        return settings.training()
                .filter(_ -> settings.eviction() == Eviction.PPO)
                .map(options ->
                        EvictionTrainer.start(
                                options.program(),
                                data.week(),
                                settings.slabBytes(),
                                eviction.scheduleFile()));
    }

    private static Optional<AccessLog> openAccessLog(Settings settings) throws StartException {
        if (settings.accessLog().isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(AccessLog.open(settings.accessLog().get(), Clock.systemUTC()));
        } catch (IOException e) {
            throw new StartException(
                    "cannot open the access log: " + DataDirectory.reason(e),
                    "see --access-log in neurod --help",
                    e);
        }
    }

    private static EdgeObservers observers(
            RingObserver requests, NodeEvents events, Optional<AccessLog> accessLog) {
        return new EdgeObservers(
                new CompositeObserver(requests, events.observer()),
                events.evictionListener(),
                accessLog.<ResponseListener>map(log -> log).orElse(ResponseListener.NONE));
    }

    private static void startRaft(
            Settings settings, ClusterServer raft, ClusterListener listener, CacheListener cache)
            throws StartException {
        try {
            raft.start(listener, cache);
        } catch (StorageException | FileSystemException e) {
            throw DataDirectory.unusableRaftData(e);
        } catch (IOException e) {
            throw BindErrors.of(settings.raftListen(), Option.RAFT_LISTEN, e);
        }
    }

    /** Shows the routes to operators, and this edge's address and key to its peers. */
    private void publish(Origins origins, ServerCertificate certificate) {
        operators.replaceOrigins(origins);
        events.routes(origins.routes());
        membership.announce(
                RaftSettings.edgeAddress(settings, edge.address().getPort()),
                Set.of(certificate.fingerprint(), certificate.peerKey().fingerprint()));
    }

    @Override
    public InetSocketAddress address() {
        return edge.address();
    }

    @Override
    public void reload(Origins origins, ServerCertificates certificates, PortSecurity security)
            throws IOException {
        Routes routes = origins.routes();
        sites.replace(origins, certificates, security.secret());
        cluster.setRoutes(routes);
        publish(origins, certificates.own());
        raft.replaceSecurity(security);
        accessLog.ifPresent(AccessLog::reopen);

        metrics.health().reloaded();
        events.reloaded(routes.all().size() + " routes, certificate and secret");
        operators.reloads().succeeded(needsRestart(origins));
    }

    @Override
    public boolean needsRestart(Origins origins) {
        return sites.needsRestart(origins);
    }

    @Override
    public boolean wasConfigured() {
        return sites.wasConfigured();
    }

    @Override
    public void open(Origins origins, ServerCertificates certificates) throws IOException {
        sites.open(origins, certificates, raft.security().secret());
        operators.ready(this::obstacle);
    }

    /** Returns why the node cannot serve its sites; empty if it can. */
    private String obstacle() {
        if (cluster.isRemoved()) {
            return "this node was removed from the cluster";
        }
        return cluster.lostForNanos() > 0 && edge.routes().failsWhenPartitioned()
                ? "the lease is lost, and all routes have when-partitioned: fail"
                : "";
    }

    @Override
    public void watch(Runnable listener) {
        cluster.configGate()
                .follow(() -> {
                    tokens.refresh();
                    listener.run();
                });
        tokens.refresh();
        operators.reloads().watch(listener);
    }

    @Override
    public long pendingChange() {
        return cluster.configGate().pending();
    }

    @Override
    public void enforced(long change) {
        cluster.configGate().enforced(change);
    }

    @Override
    public boolean hasReloadRequest() {
        return operators.reloads().take();
    }

    @Override
    public boolean copyCertificates(Origins origins) throws IOException, InterruptedException {
        Acme acme = origins.acme();
        return acme != null
                && cluster.configGate().isCaughtUp()
                && certificateManager.copy(acme, raft.security().secret());
    }

    @Override
    public void reloadFailed(List<String> errors) {
        metrics.health().reloadFailed(errors.getFirst());
        events.reloadFailed(errors.getFirst());
        operators.reloads().failed(errors);
    }

    @Override
    public ClusterConfig.Version clusterConfig() throws IOException, InterruptedException {
        return sharedConfig.current();
    }

    @Override
    public void reportClusterConfig(long version, String problem) {
        sharedConfig.report(version, problem);
    }

    @Override
    public void announceStop() {
        operators.draining();
        events.endReaders();
        membership.announceShutdown();
    }

    @Override
    public boolean drain(Duration atMost) {
        return edge.drain(atMost);
    }

    @Override
    public void checkpoint() {
        sharedConfig.repeatReport();
        eviction.saveIfDue();
    }

    @Override
    public void close() throws IOException {
        parts.close();
    }
}
