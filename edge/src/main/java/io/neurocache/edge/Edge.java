package io.neurocache.edge;

import io.netty.channel.ReflectiveChannelFactory;
import io.neurocache.base.Check;
import io.neurocache.base.Heartbeat;
import io.neurocache.base.OpenFiles;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.OriginWork;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.PoolCounters;
import io.neurocache.edge.client.QueueReport;
import io.neurocache.edge.client.pool.OriginPool;
import io.neurocache.edge.client.pool.PeerPool;
import io.neurocache.edge.client.pool.PeerSockets;
import io.neurocache.edge.handler.EdgeHandler;
import io.neurocache.edge.handler.SiteHandler;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.SitePorts;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.WatchedEnvironment;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.tls.ChallengeSource;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.edge.model.tls.ServerCertificates;
import io.neurocache.edge.server.HttpServer;
import io.neurocache.edge.server.IoThreads;
import io.neurocache.edge.server.ListenException;
import io.neurocache.edge.server.OpenRequest;
import io.neurocache.edge.server.ServerOptions;
import io.neurocache.edge.server.limits.MemoryBudget;
import io.neurocache.edge.server.limits.ServerCounters;
import io.neurocache.edge.server.limits.ServerLimits;
import io.neurocache.edge.server.limits.ServerTimeouts;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A caching HTTP server. It adds real sockets and event loops to {@link EdgeCore}, and starts and
 * stops them together with the cache and its memory-mapped storage (the slab).
 *
 * <p>Do not open, drain or close an edge from one of its own event loops, because that would
 * deadlock.
 */
public final class Edge extends EdgeCore {
    private final EdgeConfig config;

    private final Sockets sockets;

    private volatile @Nullable HttpServer server;

    private final SiteServers siteServers = new SiteServers(this::bindForSites, System::nanoTime);
    private volatile ChallengeSource challenges = ChallengeSource.NONE;

    /** The handler that all site listeners share, so that they also share its rate limits. */
    private volatile @Nullable EdgeHandler sitePages;

    /** The sites whose listeners are meant to be open, or null before {@link #serveSites}. */
    private volatile SiteServers.@Nullable Plan plan;

    private volatile @Nullable ServerCertificates certificates;

    /**
     * Opens the slab and creates an edge that uses real sockets and clocks. Call {@link #listen} to
     * start serving. The constructor of {@link EdgeCore} describes the parameters in more detail.
     *
     * @param policy creates the eviction policy, as described in {@link Storage}
     * @throws IOException if the slab cannot be opened
     */
    public static Edge open(
            EdgeConfig config,
            SlabConfig slab,
            Function<ObjectWords, EvictionPolicy> policy,
            OriginOptions origins,
            PeerOptions peers,
            Cluster cluster,
            ObjectCatalog objectCatalog,
            EdgeObservers observers)
            throws IOException {
        Sockets sockets = Sockets.open(config.limits(), origins, peers);
        try {
            return new Edge(
                    config, new Storage(slab, policy), sockets, cluster, objectCatalog, observers);
        } catch (IOException | RuntimeException e) {
            sockets.close();
            throw e;
        }
    }

    private Edge(
            EdgeConfig config,
            Storage storage,
            Sockets sockets,
            Cluster cluster,
            ObjectCatalog objectCatalog,
            EdgeObservers observers)
            throws IOException {
        super(config, storage, sockets.outside(), cluster, objectCatalog, observers);
        this.config = config;
        this.sockets = sockets;
    }

    /**
     * The edge's network resources: its event loops and its connection pools for origins and peers.
     */
    private record Sockets(
            WatchedEnvironment environment, IoThreads threads, OriginPool origins, PeerPool peers) {
        static Sockets open(Limits limits, OriginOptions options, PeerOptions peerOptions) {
            int count = limits.getInt(Limit.IO_THREADS);
            IoThreads threads =
                    IoThreads.start(
                            IoThreads.Transport.BEST,
                            count == 0 ? Runtime.getRuntime().availableProcessors() : count);
            var tcp = new ReflectiveChannelFactory<>(threads.clientChannel());
            var udp = new ReflectiveChannelFactory<>(threads.datagramChannel());
            var origins =
                    new OriginPool(
                            threads.group(), tcp, OpenFiles.ofProcess().originSockets(), options);
            var peers =
                    new PeerPool(
                            threads.group(),
                            new PeerSockets(udp, tcp, origins.freeSockets()),
                            peerOptions,
                            EdgeEnvironment.real().clock());
            return new Sockets(
                    new WatchedEnvironment(EdgeEnvironment.real()), threads, origins, peers);
        }

        Outside outside() {
            return new Outside(environment, threads.group(), origins, peers);
        }

        void close() {
            origins.close();
            peers.close();
            threads.close();
        }
    }

    /**
     * Binds the node's own port and starts serving. This method may be called only once.
     *
     * @param routes the routes that map requests to origins
     * @param certificate the certificate presented to TLS and QUIC clients
     * @param operations the handler for health checks, metrics, events, the dashboard and the admin
     *     API
     * @throws IOException if the port cannot be bound or the CA certificates for origins cannot be
     *     read
     */
    public void listen(Routes routes, ServerCertificate certificate, ExchangeHandler operations)
            throws IOException {
        Check.state(server == null, "the edge is already listening");
        replaceRoutes(routes);

        var own = new Listener(config.listen(), Listener.Scheme.HTTPS, 0, List.of(), true);
        ServerOptions options =
                serverOptions(own, ServerCertificates.of(certificate), ChallengeSource.NONE);
        server =
                HttpServer.start(
                        options, sockets.threads(), serve(certificate.peerKey(), operations));
        certificates = ServerCertificates.of(certificate);
        listensAt(address().getPort());
    }

    private ServerOptions serverOptions(
            Listener listener, @Nullable ServerCertificates tls, ChallengeSource challenges) {
        return new ServerOptions(
                listener,
                tls,
                ServerLimits.of(config.limits()),
                ServerTimeouts.of(config.limits()),
                traffic(),
                challenges,
                System::nanoTime);
    }

    /**
     * Replaces the routes and the certificates, opens the listeners of the new sites, and closes
     * all others. These listeners pass every path to the sites, so the operator endpoints are
     * available only at {@link #address()}. Call {@link #listen} first.
     *
     * @param challenges supplies the responses to ACME challenges on new listeners
     * @return the listeners that could not be opened. {@link #maintainListeners} tries them again.
     * @throws IOException if a certificate cannot be used, in which case the old routes,
     *     certificates and listeners remain in effect
     */
    public Map<Listener, ListenException> serveSites(
            Routes routes, ServerCertificates certificates, ChallengeSource challenges)
            throws IOException {
        this.challenges = challenges;
        var next = new SiteServers.Plan(routes, certificates);
        Map<Listener, ListenException> failures;
        try {
            failures = siteServers.bind(next);
            servesSitesAt(next.listeners(), siteServers.ports());
            replace(next);
        } catch (IOException | RuntimeException e) {
            open(Objects.requireNonNullElse(plan, new SiteServers.Plan(Routes.NONE, certificates)));
            throw e;
        }
        siteServers.start(next);
        plan = next;
        return failures;
    }

    /** Returns the site listeners that are open. */
    public Set<Listener> openListeners() {
        return sitePorts().bound().keySet();
    }

    /**
     * Tries again to open the listeners that have failed, and releases the closed ones whose
     * requests have finished. Call this method every few seconds, from the thread that calls {@link
     * #serveSites}.
     *
     * @return the listeners that still cannot be opened
     * @throws IOException if a certificate cannot be used
     */
    public Map<Listener, ListenException> maintainListeners() throws IOException {
        SiteServers.Plan current = plan;
        return current == null ? Map.of() : open(current);
    }

    private Map<Listener, ListenException> open(SiteServers.Plan wanted) throws IOException {
        try {
            return siteServers.bind(wanted);
        } finally {
            servesSitesAt(wanted.listeners(), siteServers.ports());
            siteServers.start(wanted);
        }
    }

    private HttpServer bindForSites(
            Listener listener, @Nullable ServerCertificates tls, List<HttpServer> overlapping)
            throws IOException {
        EdgeHandler pages = sitePages;
        if (pages == null) {
            // Do not trust loopback clients here, because a TCP proxy on this host would make every
            // client look local.
            pages =
                    handler(
                            accessControl().withoutLoopback(),
                            exchange -> exchange.abort("the path is not served on this port"));
            sitePages = pages;
        }
        var handler = new SiteHandler(pages, listener, this::sitePorts, challenges);
        return server().bindAnother(serverOptions(listener, tls, challenges), handler, overlapping);
    }

    /** Returns the sites' open addresses, such as {@code https://0.0.0.0:443}, with HTTPS first. */
    public List<String> siteAddresses() {
        return siteServers.urls();
    }

    /**
     * Returns the URL at which visitors reach a host's home page, which is also the page's cache
     * key.
     *
     * @param prefersHttp whether to choose HTTP if the site has listeners for both HTTP and HTTPS
     */
    public String homePage(String host, boolean prefersHttp) {
        List<Listener> listeners = listenersOf(host);
        if (listeners.isEmpty()) {
            return SitePorts.homePage("http", host, address().getPort());
        }
        Listener chosen =
                listeners.stream()
                        .filter(each -> each.isHttps() != prefersHttp)
                        .findFirst()
                        .orElse(listeners.getFirst());
        return sitePorts().homePage(host, chosen);
    }

    private HttpServer server() {
        HttpServer running = server;
        if (running == null) {
            throw new IllegalStateException("the edge is not listening yet");
        }
        return running;
    }

    /** Returns the bound address. TCP and UDP use the same port. */
    public InetSocketAddress address() {
        return server().address();
    }

    /**
     * Replaces the routes for new requests.
     *
     * @throws IOException if the CA certificates for origins cannot be read, in which case the old
     *     routes remain in effect
     */
    public void replaceRoutes(Routes routes) throws IOException {
        sockets.origins().prepareTls(routes.tlsSettings());
        activate(routes);
    }

    /**
     * Replaces the routes for new requests and the certificates for new connections, without
     * opening or closing any listener.
     *
     * @throws IOException if a certificate cannot be used, in which case the old routes and
     *     certificates remain in effect
     */
    public void replace(Routes routes, ServerCertificates certificates) throws IOException {
        replace(new SiteServers.Plan(routes, certificates));
    }

    private void replace(SiteServers.Plan next) throws IOException {
        ServerCertificate own = next.certificates().own();
        sockets.origins().prepareTls(next.routes().tlsSettings());
        siteServers.replaceCertificates(next);
        server().replaceCertificates(ServerCertificates.of(own));
        replaceKey(own.peerKey());
        certificates = next.certificates();
        activate(next.routes());
    }

    /** Replaces the set of peers and opens connections to them. */
    @Override
    public void replacePeers(PeerSet peerSet) {
        super.replacePeers(peerSet);
        sockets.peers().connect(peerSet.others().stream().map(PeerSet.Peer::address).toList());
    }

    /** Returns statistics about the calls to one origin address. */
    public OriginStats originStats(OriginAddress address) {
        return sockets.origins().stats(address);
    }

    /** Returns the number of calls to an origin that have started and have not ended. */
    public int activeOriginCalls(OriginAddress address) {
        return sockets.origins().activeCalls(address);
    }

    /** Returns the state of the queue for an origin's {@code max-requests}. */
    public QueueReport originQueue(OriginAddress address) {
        return sockets.origins().queue(address);
    }

    /**
     * Returns the number of requests with the given purpose that have reached any origin, including
     * origins that are no longer configured.
     */
    public long originRequests(Purpose purpose) {
        return sockets.origins().requests(purpose);
    }

    /**
     * Passes each site's name and origin request totals to {@code sink}, and resets the totals.
     * Each request is reported exactly once, even if several threads call this method.
     */
    public void drainOriginWork(BiConsumer<String, OriginWork> sink) {
        sockets.origins().drainWork(sink);
    }

    /**
     * Returns the heartbeats of the event loops and worker threads, which reveal whether a thread
     * has stalled.
     */
    public List<Heartbeat> heartbeats() {
        List<Heartbeat> all = new ArrayList<>(sockets.threads().heartbeats());
        all.addAll(sockets.environment().heartbeats());
        return all;
    }

    /** Asks each event loop to show that it is still responsive. See {@link IoThreads#ping}. */
    public void pingLoops() {
        sockets.threads().ping();
    }

    public PoolCounters originCounters() {
        return sockets.origins().counters();
    }

    public PoolCounters peerCounters() {
        return sockets.peers().counters();
    }

    public ServerCounters serverCounters() {
        return server().counters();
    }

    public MemoryBudget memory() {
        return server().memory();
    }

    /** Returns the certificates for new connections. The edge must be listening. */
    public ServerCertificates certificates() {
        return Objects.requireNonNull(certificates, "the edge is not listening yet");
    }

    /**
     * Tells clients to disconnect after their next response. See {@link HttpServer#announceDrain}.
     */
    public void announceDrain() {
        servers().forEach(HttpServer::announceDrain);
    }

    /** Ends the event streams that are open now, so that their clients reconnect. */
    public void endEventStreams() {
        servers().forEach(HttpServer::endEventStreams);
    }

    /** Returns the requests in progress on all ports. See {@link HttpServer#openRequests}. */
    public List<OpenRequest> openRequests() {
        return servers().flatMap(each -> each.openRequests().stream()).toList();
    }

    /** Closes the TCP ports, and continues to serve the connections that are already open. */
    public void closePorts() {
        endLocalCredentials();
        servers().forEach(HttpServer::closePort);
    }

    private Stream<HttpServer> servers() {
        return Stream.concat(Stream.of(server()), siteServers.all().stream());
    }

    /**
     * Stops accepting connections and requests, and waits for the requests in progress to finish.
     *
     * @param deadline the maximum time to wait
     * @return whether all requests finished in time
     */
    public boolean drain(Duration deadline) {
        endLocalCredentials();
        long endNanos = System.nanoTime() + deadline.toNanos();
        siteServers.all().forEach(HttpServer::startDraining);
        boolean isDrained = server().drain(deadline);
        for (HttpServer each : siteServers.all()) {
            isDrained &= each.awaitDrained(Duration.ofNanos(endNanos - System.nanoTime()));
        }
        return isDrained;
    }

    /**
     * Revokes the local credentials, which clients on this host send without first verifying the
     * node's identity. This must happen before the port is released, because any user on the host
     * could bind the free port and collect the credentials.
     */
    private void endLocalCredentials() {
        accessControl().endLocalCredentials();
    }

    /** Stops serving immediately and flushes the slab to disk. */
    @Override
    public void close() throws IOException {
        endLocalCredentials();
        siteServers.all().forEach(HttpServer::close);
        HttpServer running = server;
        if (running != null) {
            running.close();
        }
        stopRepairs();
        sockets.close();
        super.close();
    }
}
