package io.neurocache.edge;

import io.netty.channel.ReflectiveChannelFactory;
import io.neurocache.base.Check;
import io.neurocache.edge.access.AccessControl;
import io.neurocache.edge.catalog.ObjectCatalog;
import io.neurocache.edge.client.OriginCounters;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginPool;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.PeerPool;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.LocalCache;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.config.Limits;
import io.neurocache.edge.config.Listener;
import io.neurocache.edge.config.OriginAddress;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.eviction.EvictionPolicy;
import io.neurocache.edge.eviction.ObjectWords;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.exchange.ExchangeHandler;
import io.neurocache.edge.explain.UrlReport;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.insight.CacheInspector;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.reporting.CatalogReporter;
import io.neurocache.edge.server.HttpServer;
import io.neurocache.edge.server.IoThreads;
import io.neurocache.edge.server.MemoryBudget;
import io.neurocache.edge.server.ServerCounters;
import io.neurocache.edge.server.ServerLimits;
import io.neurocache.edge.server.ServerOptions;
import io.neurocache.edge.server.ServerTimeouts;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.tls.ChallengeSource;
import io.neurocache.edge.tls.ServerCertificate;
import io.neurocache.edge.tls.ServerCertificates;
import io.neurocache.edge.traffic.TrafficRecorder;
import io.neurocache.edge.upstream.PeerSet;
import io.neurocache.slab.RecoveryReport;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabMap;
import io.neurocache.slab.SlabStats;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A caching HTTP edge: the slab, the cache and the HTTP servers, started and stopped together.
 *
 * <p>Thread-safe. Must not be opened, drained or closed from one of its own event loops, which
 * would deadlock.
 */
public final class Edge implements LocalCache, AutoCloseable {
    private final EdgeConfig config;
    private final Cluster cluster;
    private final ObjectCatalog objectCatalog;
    private final EdgeCounters counters = new EdgeCounters();
    private final ResponseStore store;
    private final StoredObjects objects;
    private final IoThreads threads;
    private final OriginPool origins;
    private final PeerPool peers;
    private final EdgeCore core;
    private final AccessControl accessControl;
    private final TrafficRecorder traffic;
    private volatile @Nullable HttpServer server;
    private volatile @Nullable CatalogReporter catalogReporter;
    private volatile @Nullable SiteServers siteServers;
    private volatile @Nullable ServerCertificates certificates;

    /**
     * Opens the slab and recovers its objects. From then on {@link #apply} accepts purges; {@link
     * #listen} starts serving.
     *
     * @param policy creates the eviction policy, given the words that the slab keeps for each
     *     object
     * @param cluster coordinates purges with the other edges. The caller passes its purges to
     *     {@link #apply} and closes it before the edge
     * @param objectCatalog which edge of the cluster has which object
     * @throws IOException when the slab cannot be opened
     */
    public static Edge open(
            EdgeConfig config,
            SlabConfig slab,
            Function<ObjectWords, EvictionPolicy> policy,
            OriginOptions origins,
            Cluster cluster,
            ObjectCatalog objectCatalog,
            EdgeObservers observers)
            throws IOException {
        return new Edge(config, slab, policy, origins, cluster, objectCatalog, observers);
    }

    private Edge(
            EdgeConfig config,
            SlabConfig slab,
            Function<ObjectWords, EvictionPolicy> policy,
            OriginOptions originOptions,
            Cluster cluster,
            ObjectCatalog objectCatalog,
            EdgeObservers observers)
            throws IOException {
        Limits limits = config.limits();
        Clock clock = Clock.systemUTC();
        this.config = config;
        this.cluster = cluster;
        this.objectCatalog = objectCatalog;
        this.traffic = new TrafficRecorder(observers.responses());
        this.accessControl = AccessControl.of(config.token(), config.listen().isLoopback());
        this.store = ResponseStore.open(slab, policy, observers.evictions(), counters);
        this.objects = new StoredObjects(store, counters, limits.maxVariants(), clock);
        this.threads = threadsOf(limits);
        this.origins =
                new OriginPool(
                        threads.group(),
                        new ReflectiveChannelFactory<>(threads.clientChannel()),
                        originOptions);
        this.peers =
                new PeerPool(
                        threads.group(),
                        new ReflectiveChannelFactory<>(threads.datagramChannel()),
                        PeerOptions.defaults());
        this.core =
                new EdgeCore(
                        objects,
                        origins,
                        peers,
                        threads.group(),
                        cluster,
                        objectCatalog,
                        observers.cache(),
                        counters,
                        limits,
                        clock);
    }

    private static IoThreads threadsOf(Limits limits) {
        int count = limits.ioThreads();
        return count == 0 ? IoThreads.start() : IoThreads.start(IoThreads.Transport.BEST, count);
    }

    /**
     * Binds the port and starts serving.
     *
     * @param routes map requests to origins
     * @param certificate presented to clients that use TLS or QUIC
     * @param operations handles health, metrics, events, the dashboard and its API
     * @throws IOException when the port cannot be bound, or the certificate authorities for origins
     *     cannot be read
     */
    public void listen(Routes routes, ServerCertificate certificate, ExchangeHandler operations)
            throws IOException {
        Check.state(server == null, "the edge is already listening");
        replaceRoutes(routes);
        core.upstreams().replaceKey(certificate.peerKey());
        ServerOptions options = serverOptions().withIdentity(certificate);
        server = HttpServer.start(options, threads, core.handler(accessControl, operations));
        certificates = ServerCertificates.of(certificate);
        objects.startSweeper(cluster.activePurges());
    }

    private ServerOptions serverOptions() {
        Limits limits = config.limits();
        ServerLimits defaults = ServerLimits.defaults();
        ServerLimits serverLimits =
                new ServerLimits(
                        limits.maxHeaderBytes(),
                        limits.maxUriBytes(),
                        limits.maxConnections() == 0
                                ? defaults.connections()
                                : limits.maxConnections(),
                        limits.maxStreams(),
                        limits.minUploadBytesPerSecond(),
                        defaults.memoryBytes());
        ServerTimeouts timeouts =
                ServerTimeouts.defaults()
                        .withHeader(limits.headerTimeout())
                        .withIdle(limits.idleTimeout());
        return ServerOptions.on(config.listen())
                .withLimits(serverLimits)
                .withTimeouts(timeouts)
                .withResponseListener(traffic);
    }

    /**
     * Binds the public listeners of the sites. On them all paths belong to the sites, so that
     * operations are only available at {@link #address()}. The edge must be listening.
     *
     * @param challenges answers those of certificate authorities
     * @return the bound addresses, such as {@code https://0.0.0.0:443}
     * @throws IOException when a port cannot be bound; then none of them is
     */
    public List<String> listenForSites(
            List<Listener> listeners, ServerCertificates certificates, ChallengeSource challenges)
            throws IOException {
        Check.state(siteServers == null, "the sites already have listeners");
        // A TCP proxy on this host makes every visitor look local, so loopback is not trusted.
        EdgeHandler pages = core.handler(accessControl.withoutLoopback(), Exchange::abort);
        SiteServers servers =
                SiteServers.start(
                        listeners,
                        certificates,
                        server(),
                        serverOptions().withChallenges(challenges),
                        port ->
                                new SiteHandler(
                                        core::routes, pages, port, challenges, Clock.systemUTC()));
        siteServers = servers;
        this.certificates = certificates;
        return servers.addresses();
    }

    /**
     * Resolves PUTs that were in progress when the previous process ended: publishes those that the
     * cluster committed. Any that stay undecided are resolved in the background after {@link
     * #startReporting}. Call it before {@link #listen}, while the node holds a lease.
     *
     * @return whether the catalog replied in time
     */
    public boolean resolveStagedPuts(Duration atMost) throws InterruptedException {
        List<String> keys = objects.stagedPuts().beginResolving();
        if (keys.isEmpty()) {
            return true;
        }
        CompletableFuture<List<ObjectCatalog.Known>> reply = new CompletableFuture<>();
        objectCatalog.locate(keys, reply::complete);
        try {
            List<ObjectCatalog.Known> known = reply.get(atMost.toMillis(), TimeUnit.MILLISECONDS);
            objects.stagedPuts().resolve(known, cluster.activePurges());
            return true;
        } catch (TimeoutException e) {
            objects.stagedPuts().cancelResolving();
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("the catalog failed the request", e);
        }
    }

    /**
     * Starts to report cached objects and their use to the catalog, in the background. The edge
     * must be listening.
     */
    public void startReporting() {
        Check.state(catalogReporter == null, "the edge is already reporting");
        CatalogReporter reporter =
                new CatalogReporter(store, objects.stagedPuts(), cluster, objectCatalog, counters);
        catalogReporter = reporter;
        reporter.start();
    }

    /** Does nothing before {@link #startReporting}, which starts with a comparison anyway. */
    @Override
    public void requestComparison() {
        CatalogReporter reporter = catalogReporter;
        if (reporter != null) {
            reporter.requestComparison();
        }
    }

    private HttpServer server() {
        HttpServer running = server;
        if (running == null) {
            throw new IllegalStateException("the edge is not listening yet");
        }
        return running;
    }

    /**
     * Returns the log index up to which the slab needs no purges any more: named keys are removed,
     * the space of other purged objects is freed, and objects that must be revalidated are marked
     * as such in the slab. A restart with this slab can skip all purges up to this index. The edge
     * advances it in the background. It may return a lower index than before; the higher one
     * remains valid. Before the edge listens it is 0.
     */
    public long purgeCheckpoint() {
        if (server == null) {
            return 0;
        }
        // Read first: purges applied by then are in the table that is checked next.
        long appliedIndex = cluster.appliedIndex();
        return objects.settledIndex(cluster.activePurges(), appliedIndex);
    }

    /** May be called as soon as the edge is open. */
    @Override
    public int apply(long index, Purge purge) {
        return objects.apply(index, purge);
    }

    /** Returns the bound address. TCP and UDP use the same port. */
    public InetSocketAddress address() {
        return server().address();
    }

    /**
     * Replaces the routes for new requests.
     *
     * @throws IOException when the certificate authorities for origins cannot be read; the old
     *     routes stay
     */
    public void replaceRoutes(Routes routes) throws IOException {
        if (routes.usesTls()) {
            origins.prepareTls();
        }
        activate(routes);
    }

    /**
     * Replaces the routes for new requests and the certificates for new connections.
     *
     * @throws IOException when one cannot be used; all old ones stay
     */
    public void replace(Routes routes, ServerCertificates certificates) throws IOException {
        if (routes.usesTls()) {
            origins.prepareTls();
        }
        SiteServers sites = siteServers;
        if (sites != null) {
            sites.replaceCertificates(certificates);
        }
        server().replaceCertificate(certificates.own());
        core.upstreams().replaceKey(certificates.own().peerKey());
        this.certificates = certificates;
        activate(routes);
    }

    private void activate(Routes routes) {
        // First, so that no page of a new route finds its browser trusted.
        accessControl.replaceRoutes(routes);
        core.replaceRoutes(traffic.register(routes));
    }

    /**
     * Replaces the peers that missing objects are fetched from, and connects to them.
     *
     * @param peerSet the edges of the cluster
     */
    public void replacePeers(PeerSet peerSet) {
        core.upstreams().replacePeers(peerSet);
        peers.connect(peerSet.others().stream().map(PeerSet.Peer::address).toList());
    }

    /** Ignored before the edge listens. */
    @Override
    public void prefetch(List<String> names) {
        if (server != null) {
            core.prefetcher().fetch(names);
        }
    }

    /** Returns a read-only view of the stored objects. */
    public CacheInspector inspector() {
        return core.inspector();
    }

    /**
     * Returns what this edge knows of a URL, without asking its origin.
     *
     * @param url as in the address bar of a browser, or only its path
     * @param question the request of the operator, whose host a path belongs to if there are no
     *     sites
     * @throws IllegalArgumentException if it is not a URL; the message says what to enter
     */
    public UrlReport explain(String url, RequestHead question) {
        return core.explainer().explain(url, question);
    }

    /**
     * Adds hits to what {@link #explain} returns. Somebody who counts them anyway should call this
     * a few times a second.
     */
    public void addHits(String key, int count) {
        core.explainer().addHits(key, count);
    }

    /** Returns the number of other edges that this one may fetch from. */
    public int peerCount() {
        return core.upstreams().peerCount();
    }

    /** Returns the counters of the cache. */
    public EdgeCounters counters() {
        return counters;
    }

    /** Returns the active routes. */
    public Routes routes() {
        return core.routes();
    }

    /** Returns the numbers of requests by outcome. */
    public TrafficRecorder traffic() {
        return traffic;
    }

    /** Returns the calls to an address of an origin. */
    public OriginStats originStats(OriginAddress address) {
        return origins.stats(address);
    }

    /** Returns the counters of the calls to all origins. */
    public OriginCounters originCounters() {
        return origins.counters();
    }

    /** Returns the counters of the HTTP servers. */
    public ServerCounters serverCounters() {
        return server().counters();
    }

    /** Returns the memory budget of the HTTP servers. */
    public MemoryBudget memory() {
        return server().memory();
    }

    /** Returns the certificates for new connections. The edge must be listening. */
    public ServerCertificates certificates() {
        return Objects.requireNonNull(certificates, "the edge is not listening yet");
    }

    /** Returns the number of fills in progress. */
    public int activeFills() {
        return core.activeFills().running();
    }

    /** Returns how full the slab is. */
    public SlabStats storage() {
        return store.slab().stats();
    }

    /** Returns the access control for writes and operations. */
    public AccessControl accessControl() {
        return accessControl;
    }

    /**
     * Returns a map of the slab's space.
     *
     * @param maxCells the maximum number of cells, at least 1
     */
    public SlabMap storageMap(int maxCells) {
        return store.slab().map(maxCells);
    }

    /** Returns what recovery found when the slab was opened. */
    public RecoveryReport recovery() {
        return store.slab().recovery();
    }

    /** Returns whether the native epoll transport is in use. */
    public boolean epoll() {
        return threads.epoll();
    }

    /**
     * Stops accepting connections and requests, and waits for those in progress.
     *
     * @return whether all of them finished before the deadline
     */
    public boolean drain(Duration deadline) {
        SiteServers sites = siteServers;
        if (sites == null) {
            return server().drain(deadline);
        }
        long endNanos = System.nanoTime() + deadline.toNanos();
        sites.startDraining();
        boolean isDrained = server().drain(deadline);
        Duration left = Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
        return sites.awaitDrained(left) && isDrained;
    }

    /** Stops at once, and flushes the slab to disk. */
    @Override
    public void close() throws IOException {
        SiteServers sites = siteServers;
        if (sites != null) {
            sites.close();
        }
        HttpServer running = server;
        if (running != null) {
            running.close();
        }
        origins.close();
        peers.close();
        core.close();
        threads.close();
        CatalogReporter reporter = catalogReporter;
        if (reporter != null) {
            reporter.close();
        }
        objects.close();
        store.close();
    }
}
