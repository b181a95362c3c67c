package io.neurocache.neurod;

import io.neurocache.base.Plural;
import io.neurocache.base.Version;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.edge.Edge;
import io.neurocache.edge.EdgeConfig;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.neurod.admin.OperatorHandler;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ClusterStore;
import io.neurocache.neurod.cluster.ClusterTokens;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.cluster.RaftCatalog;
import io.neurocache.neurod.cluster.RaftCluster;
import io.neurocache.neurod.cluster.RaftSettings;
import io.neurocache.neurod.cluster.UnreportedHits;
import io.neurocache.neurod.cluster.acme.CertificateManager;
import io.neurocache.neurod.cluster.join.JoinApi;
import io.neurocache.neurod.cluster.join.Joiner;
import io.neurocache.neurod.config.BindErrors;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.StartException;
import io.neurocache.neurod.monitoring.accesslog.AccessLog;
import io.neurocache.neurod.monitoring.accesslog.OptionalAccessLog;
import io.neurocache.neurod.monitoring.events.NodeEvents;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.health.ClusterHealth;
import io.neurocache.neurod.monitoring.health.HttpProbes;
import io.neurocache.neurod.monitoring.health.InternalErrors;
import io.neurocache.neurod.monitoring.metrics.NodeMetrics;
import io.neurocache.neurod.monitoring.metrics.ProcessStatus;
import io.neurocache.neurod.prediction.PredictionService;
import io.neurocache.neurod.prediction.RingObserver;
import io.neurocache.neurod.prediction.WarmerFile;
import io.neurocache.neurod.prediction.eviction.EvictionManager;
import io.neurocache.neurod.prediction.models.Models;
import io.neurocache.neurod.presets.recognition.CookieReplicator;
import io.neurocache.neurod.traffic.TrafficSampler;
import io.neurocache.raft.store.StorageException;
import io.neurocache.slab.RecoveryReport;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that {@link Node#start} runs to create a node's components. Each step takes the results
 * of its prerequisites as parameters, so the steps cannot run in the wrong order. Anything that
 * must be closed is registered with the {@link Closers}. This class is confined to the main thread.
 */
final class Startup {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    /**
     * How long to wait for the leader to grant or take back a lease (the node's permission to serve
     * from its cache). The wait is long enough for an election, which takes at most a second if a
     * majority of the nodes is running.
     */
    private static final Duration LEASE_WAIT = Duration.ofSeconds(2);

    /**
     * How long a new standalone node waits for its first lease. The wait can be long because it
     * depends only on the local disk, and the node cannot serve anything until the lease arrives.
     */
    private static final Duration FIRST_LEASE_WAIT = Duration.ofSeconds(30);

    private final Settings settings;
    private final DataDirectory data;
    private final Closers open;

    Startup(Settings settings, DataDirectory data, Closers open) {
        this.settings = settings;
        this.data = data;
        this.open = open;
    }

    /**
     * The components that must be created before the edge (the HTTP cache) but are started after
     * it.
     */
    record Foundation(
            ClusterServerConfig raftConfig,
            ClusterServer raft,
            RaftCluster cluster,
            EvictionManager eviction,
            boolean wasConfigured) {}

    /**
     * Creates the Raft server and the eviction manager. The server is not started yet, because it
     * needs the edge, which in turn needs the server.
     */
    Foundation createFoundation() throws StartException {
        boolean wasConfigured =
                Files.exists(data.configuredMarker()) && !settings.lacksClusterOrigins();
        ClusterServerConfig raftConfig = RaftSettings.of(settings, Version.text(), data.raft());
        var raft = new ClusterServer(raftConfig);
        var cluster = new RaftCluster(raft, System::nanoTime);
        cluster.setRoutes(settings.origins().routes());
        var eviction =
                new EvictionManager(
                        settings.eviction(),
                        settings.slabBytes(),
                        data.path().resolve("eviction.model"));

        return new Foundation(raftConfig, raft, cluster, eviction, wasConfigured);
    }

    /** The components that record the activity of the edge and of Raft. */
    record Recorders(
            NodeEvents events,
            OptionalAccessLog accessLog,
            RingObserver requests,
            TrafficSampler traffic,
            InternalErrors internalErrors) {
        private EdgeObservers observers() {
            return new EdgeObservers(
                    requests, events.objects(), requests::responseStarted, this::responseEnded);
        }

        private void responseEnded(RequestRecord response) {
            // Health probes and metric scrapes change nothing, so they do not keep a node awake.
            if (response.outcome() != Outcome.OPERATOR
                    || !response.request().method().equals("GET")) {
                events.activity().record();
            }
            try {
                accessLog.responseEnded(response);
            } finally {
                traffic.responseEnded(response);
            }
        }
    }

    /**
     * Opens the event archive and the access log. They are closed last, so that they also record
     * the shutdown.
     */
    Recorders openRecorders(Foundation foundation) throws StartException {
        InternalErrors internalErrors = InternalErrors.watchLog();
        open.add("log watcher", internalErrors::close);
        NodeEvents events =
                StartException.attempt(
                        "cannot open the event archive",
                        "the node can run without its past events, so you can delete "
                                + data.events(),
                        () ->
                                new NodeEvents(
                                        foundation.raftConfig(),
                                        foundation.raft(),
                                        foundation.eviction(),
                                        data.events(),
                                        Clock.systemUTC()));
        open.add("event archive", events::close);
        var accessLog =
                new OptionalAccessLog(
                        settings.accessLog().orElse(null),
                        settings.log().addresses(),
                        settings.origins());
        open.add("access log", () -> accessLog.current().ifPresent(AccessLog::close));
        var requests = new RingObserver(events.objects(), System::nanoTime);
        return new Recorders(
                events, accessLog, requests, new TrafficSampler(System.nanoTime()), internalErrors);
    }

    /**
     * Recovers the slab, the memory-mapped file that holds the cached objects, and returns an edge
     * that is not listening yet.
     */
    Edge recoverCache(EdgeConfig config, Foundation foundation, Recorders recorders)
            throws StartException {
        Edge edge = openEdge(config, foundation, recorders.observers());
        open.add("edge", edge::close);
        open.add("eviction model", foundation.eviction()::save);
        return edge;
    }

    private Edge openEdge(EdgeConfig config, Foundation foundation, EdgeObservers observers)
            throws StartException {
        SlabConfig slab = SlabConfig.of(Settings.slabFile(data.path()), settings.disks());
        checkIndexFits(slab, ProcessStatus.totalBytes());
        // Read the same variable as OpenSSL.
        String authorities = System.getenv().getOrDefault("SSL_CERT_FILE", "");
        List<Path> files = authorities.isEmpty() ? List.of() : List.of(Path.of(authorities));
        OriginOptions origins = OriginOptions.defaults().withAuthorities(files);
        RaftCatalog catalog = new RaftCatalog(foundation.raft(), settings.id());
        StartException.Step<Edge> open =
                () ->
                        Edge.open(
                                config,
                                slab,
                                foundation.eviction()::open,
                                origins,
                                PeerOptions.defaults().withTransport(settings.peerTransport()),
                                foundation.cluster(),
                                catalog,
                                observers);
        Edge opened =
                StartException.attempt(
                        "cannot open the slab", "see --slab-size and --data-dir", open);
        report(opened.recovery());
        return opened;
    }

    /**
     * Rejects a slab whose index needs more than half of the available memory. Without this check,
     * the kernel would kill the node once the cache filled up, and again on every restart.
     */
    static void checkIndexFits(SlabConfig slab, long memoryBytes) throws StartException {
        if (slab.indexBytes() > memoryBytes / 2) {
            throw new StartException(
                    "the cache index needs %d MiB, more than half of the node's %d MiB of memory"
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
                            "recovered {} from the slab in {} ms; dropped {} torn, {}"
                                    + " superseded and {}",
                            Plural.of(found.objects(), "object"),
                            found.duration().toMillis(),
                            found.torn(),
                            found.superseded(),
                            Plural.of(found.overlapping(), "overlapping record"));
        }
    }

    /**
     * The components that keep this node's peers, access tokens and certificates in sync with the
     * cluster.
     */
    record Member(
            EdgeMembership membership,
            ClusterTokens tokens,
            CertificateManager certificateManager) {}

    /** Starts Raft, which applies any purges that the cache missed while the node was down. */
    Member startRaft(
            Foundation foundation, Recorders recorders, Edge edge, Consumer<String> onFailure)
            throws StartException {
        ClusterServer raft = foundation.raft();
        var place = new PeerSet.Place(settings.zone(), settings.slabBytes());
        var membership =
                new EdgeMembership(raft, settings.id(), place, edge::isEmpty, edge::replacePeers);
        RaftCluster cluster = foundation.cluster();
        var tokens = new ClusterTokens(raft, edge.accessControl(), cluster::isRemoved);
        var observers = new ErrorBarrier("recording a purge", System::nanoTime);
        CacheListener updates =
                cluster.listener(
                        membership,
                        edge,
                        (index, purge, found) -> {
                            tokens.purged(purge);
                            observers.run(() -> recorders.requests().purged());
                            observers.run(() -> recorders.events().purged(index, purge, found));
                        });
        try {
            raft.start(recorders.events().raftListener(onFailure), updates);
        } catch (StorageException | FileSystemException e) {
            throw DataDirectory.unusableRaftData(e);
        } catch (IOException e) {
            throw BindErrors.of(settings.raftListen(), "--raft-listen", e);
        }
        open.add("raft", raft::close);
        open.add("cluster version", () -> data.recordVersion(raft.status().clusterVersion()));
        open.add("lease", () -> returnLease(raft));
        tokens.useSecret(raft.security().requireSecret());

        var certificateManager = new CertificateManager(raft, data.tls(), Clock.systemUTC());
        open.add("certificate manager", certificateManager::close);
        return new Member(membership, tokens, certificateManager);
    }

    /**
     * Waits briefly for a lease if the node is likely to get one, so that the first requests use
     * the latest configuration and can be served from the cache.
     */
    void awaitLease(Foundation foundation) {
        RaftCluster cluster = foundation.cluster();
        boolean wasConfigured = foundation.wasConfigured();
        if (!wasConfigured && !RaftSettings.isAlone(settings)) {
            return;
        }
        if (!cluster.awaitLease(wasConfigured ? LEASE_WAIT : FIRST_LEASE_WAIT)) {
            LOG.info(
                    cluster.mayServe(cluster.appliedIndex(), Long.MAX_VALUE)
                            ? "no lease yet: cached responses are served until"
                                    + " stale-when-partitioned expires"
                            : "no lease yet: responses are fetched again instead of being served"
                                    + " from the cache");
        }
    }

    /**
     * Gives the lease back to the leader during shutdown, so that purges do not wait for this node.
     */
    private static void returnLease(ClusterServer raft) {
        try {
            raft.returnLease().get(LEASE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException _) {
            LOG.warn(
                    "the leader did not confirm that this node gave up its lease; purges may stay"
                            + " pending until the node restarts or is fenced");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The service that prefetches objects, together with the model that it runs. */
    record Prediction(PredictionService service, Models models) {}

    Prediction startPrediction(Foundation foundation, Recorders recorders, Edge edge) {
        var models = new Models();
        open.add("models", models::close);
        var service =
                new PredictionService(
                        settings.prefetchTime(),
                        models,
                        new WarmerFile(data.path().resolve("warm-pages"), InstantSource.system()),
                        edge,
                        recorders.requests(),
                        foundation.raft(),
                        recorders.events().objects());
        open.add("prediction", service::close);
        return new Prediction(service, models);
    }

    /** The components that collect metrics and assess the health of the node and its cluster. */
    record Monitoring(NodeMetrics metrics, ClusterHealth health) {}

    Monitoring createMonitoring(
            Foundation foundation,
            Recorders recorders,
            Edge edge,
            Member member,
            Prediction prediction) {
        ClusterServer raft = foundation.raft();
        RaftCluster cluster = foundation.cluster();
        EdgeMembership membership = member.membership();
        var measured =
                new NodeMetrics.Parts(
                        edge,
                        raft,
                        cluster,
                        prediction.service(),
                        prediction.models(),
                        foundation.eviction(),
                        member.certificateManager(),
                        recorders.events(),
                        recorders.traffic(),
                        recorders.internalErrors(),
                        () -> recorders.accessLog().current().map(AccessLog::dropped).orElse(0L),
                        settings.log().addresses());
        var probes =
                new HttpProbes(edge, () -> raft.security().requireSecret(), membership::hasKey);
        var health =
                new ClusterHealth(
                        raft,
                        cluster,
                        membership,
                        probes,
                        EdgeEnvironment.real().clock(),
                        RaftSettings.expectsPeers(settings),
                        settings.peerTransport());
        return new Monitoring(new NodeMetrics(measured, health, data.path()), health);
    }

    /** The components that implement the dashboard and the admin API. */
    record Administration(
            ClusterConfig clusterConfig,
            Joiner joiner,
            CookieReplicator cookies,
            UnreportedHits hits,
            OperatorHandler operators) {}

    Administration createAdministration(
            Foundation foundation, Recorders recorders, Member member, Monitoring monitoring) {
        EdgeMembership membership = member.membership();
        var clusterConfig = new ClusterConfig(foundation.raft(), settings.id(), Clock.systemUTC());
        var joiner = new Joiner(settings, foundation.raft(), foundation.cluster(), membership);
        open.add("joiner", joiner::close);
        EventArchive archive = recorders.events().archive();
        var joinApi =
                new JoinApi(
                        joiner, (text, note) -> archive.add(EventArchive.Kind.CLUSTER, text, note));
        CookieReplicator cookies =
                createCookieReplicator(foundation, monitoring.metrics().parts().edge());
        var hits = new UnreportedHits();
        var operators =
                new OperatorHandler(
                        monitoring.metrics(),
                        membership,
                        clusterConfig,
                        settings,
                        joinApi,
                        cookies,
                        hits);
        return new Administration(clusterConfig, joiner, cookies, hits, operators);
    }

    private CookieReplicator createCookieReplicator(Foundation foundation, Edge edge) {
        var thread =
                new ScheduledThreadPoolExecutor(
                        1,
                        Thread.ofPlatform().daemon().name("cookie-replicator").factory(),
                        new ThreadPoolExecutor.DiscardPolicy());
        open.add(
                "cookie replicator",
                () -> {
                    thread.shutdownNow();
                    thread.close();
                });
        return new CookieReplicator(
                edge.learnedCookies(),
                new ClusterStore(foundation.raft()),
                data.path().resolve("cookies"),
                thread);
    }
}
