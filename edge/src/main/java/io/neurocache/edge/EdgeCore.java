package io.neurocache.edge;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.neurocache.base.Check;
import io.neurocache.edge.cache.Cache;
import io.neurocache.edge.cache.Uploads;
import io.neurocache.edge.cache.audit.Auditor;
import io.neurocache.edge.cache.audit.Observer;
import io.neurocache.edge.cache.fill.ActiveFills;
import io.neurocache.edge.cache.fill.FailedRefreshes;
import io.neurocache.edge.cache.fill.FillReports;
import io.neurocache.edge.cache.fill.HintLearner;
import io.neurocache.edge.cache.fill.KeyHints;
import io.neurocache.edge.cache.fill.OriginAllowance;
import io.neurocache.edge.cache.inspection.PageInspector;
import io.neurocache.edge.cache.prefetch.ReadAhead;
import io.neurocache.edge.cache.prefetch.Refresher;
import io.neurocache.edge.cache.purging.Invalidator;
import io.neurocache.edge.cache.purging.Poller;
import io.neurocache.edge.cache.purging.VanishedFiles;
import io.neurocache.edge.cache.purging.WritePurges;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.request.StoredResponses;
import io.neurocache.edge.cache.standing.CrowdControl;
import io.neurocache.edge.cache.standing.Standings;
import io.neurocache.edge.cache.upstream.DelayWatcher;
import io.neurocache.edge.cache.upstream.OriginProbe;
import io.neurocache.edge.cache.upstream.OriginSampler;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerClient;
import io.neurocache.edge.client.files.DirectoryClient;
import io.neurocache.edge.handler.EdgeHandler;
import io.neurocache.edge.handler.RouteGate;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.handler.access.AccessTokens;
import io.neurocache.edge.handler.write.ApplicationPurges;
import io.neurocache.edge.handler.write.ObjectApi;
import io.neurocache.edge.handler.write.UploadLocator;
import io.neurocache.edge.handler.write.UploadRepair;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.LocalCache;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.SiteTags;
import io.neurocache.edge.model.config.LearnedCookies;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.LocalState;
import io.neurocache.edge.model.config.NameParser;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.config.SitePorts;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.ImageConverter;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.edge.model.insight.OriginRefusals;
import io.neurocache.edge.model.insight.OriginSample;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.model.insight.PersonalizedPage;
import io.neurocache.edge.model.insight.RefusedPurges;
import io.neurocache.edge.model.insight.RequestHistory;
import io.neurocache.edge.model.insight.TrafficRecorder;
import io.neurocache.edge.model.insight.UploadStatus;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.edge.model.tls.PeerKey;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StagedPutResolver;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.compression.Compressor;
import io.neurocache.slab.RecoveryReport;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabMap;
import io.neurocache.slab.SlabStats;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The parts of an edge that do not depend on sockets: the cache, its memory-mapped storage (the
 * slab), the request handlers and the background tasks.
 *
 * <p>In production, {@link Edge} adds real servers and clients. A simulation runs the same code by
 * supplying its own {@link Outside}.
 */
public sealed class EdgeCore implements LocalCache, AutoCloseable permits Edge {

    private final EdgeCounters counters = new EdgeCounters();

    private final ResponseStore store;
    private final StoredObjects objects;
    private final AccessControl accessControl;
    private final TrafficRecorder traffic;
    private final AtomicReference<Routes> routes = new AtomicReference<>(Routes.NONE);

    private final RouteGate gate;

    private final UpstreamSelector upstreams;
    private final Compressor compressor;

    private final StagedPutResolver resolver;
    private final RequestHistory history;
    private final SyntheticResponses responses;
    private final ActiveFills fills;
    private final Cache cache;
    private final CacheInspector inspector;
    private final Worker inspections;
    private final Refresher refresher;
    private final ReadAhead readAhead;
    private final Auditor auditor;
    private final Poller poller;
    private final VanishedFiles vanishedFiles;
    private final ObjectApi objectApi;
    private final RefusedPurges refusedPurges;
    private final OriginRefusals originRefusals;
    private final DelayWatcher delays;
    private final Standings standings;
    private final CrowdControl crowds;
    private final PageProblems pageProblems;
    private final PageInspector pageInspector;
    private final Invalidator invalidator;
    private final UploadRepair repair;
    private final KeyRuleFile keyRules;

    private final Outside outside;
    private volatile SitePorts sitePorts = SitePorts.NONE;

    /** The ports at which visitors reach the sites that have listeners. */
    private volatile List<Integer> publicPorts = List.of();

    private volatile boolean hasSiteWithoutListeners;

    private volatile List<Integer> ownPort = List.of();
    private volatile boolean isServing;

    /**
     * The configuration of an edge's storage.
     *
     * @param policy creates the eviction policy, given the per-object memory that the slab reserves
     *     for the policy's data
     */
    public record Storage(SlabConfig slab, Function<ObjectWords, EvictionPolicy> policy) {}

    /**
     * The dependencies that differ between production and a simulation. The caller is responsible
     * for closing them.
     *
     * @param loops the event loops that run background requests, such as prefetches
     */
    public record Outside(
            EdgeEnvironment environment,
            EventLoopGroup loops,
            OriginClient origins,
            PeerClient peers) {}

    /**
     * Opens the slab and recovers the objects in it. Purges may be passed to {@link #apply} as soon
     * as this constructor returns.
     *
     * @param cluster coordinates purges with the other nodes. The caller must pass the cluster's
     *     purges to {@link #apply}, and must close the cluster before closing the edge.
     * @param objectCatalog records which nodes hold each uploaded object
     * @throws IOException if the slab cannot be opened
     */
    public EdgeCore(
            EdgeConfig config,
            Storage storage,
            Outside outside,
            Cluster cluster,
            ObjectCatalog objectCatalog,
            EdgeObservers observers)
            throws IOException {
        EdgeEnvironment environment = outside.environment();

        this.outside = outside;
        Limits limits = config.limits();
        EdgeClock clock = environment.clock();
        var barrier = new ErrorBarrier("recording the cache's activity", clock::nanoTime);
        EdgeObservers safeObservers = observers.behind(barrier);
        history = new RequestHistory(barrier);

        accessControl =
                new AccessControl(new AccessTokens(config.token()), config.isLoopbackOnly(), clock);
        store =
                ResponseStore.open(
                        storage.slab(), storage.policy(), safeObservers.evictions(), counters);
        objects =
                new StoredObjects(
                        store,
                        cluster.activePurges(),
                        counters,
                        limits.getInt(Limit.MAX_VARIANTS),
                        environment);
        EdgeContext context =
                new EdgeContext(
                        environment,
                        objects.clock(),
                        limits,
                        cluster,
                        objectCatalog,
                        counters,
                        safeObservers.cache());
        keyRules = new KeyRuleFile(Path.of(storage.slab().home() + ".keys"));
        responses = new SyntheticResponses(clock::millis);
        upstreams =
                new UpstreamSelector(
                        context,
                        new DirectoryClient(outside.origins(), environment),
                        outside.peers());
        pageProblems = new PageProblems(clock::nanoTime);
        store.limitCopies(upstreams::isOwnedByPeer);

        compressor = new Compressor(context, objects);
        resolver = new StagedPutResolver(objects.stagedPuts(), cluster, objectCatalog, environment);
        Uploads uploads =
                new UploadLocator(context, objects.stagedPuts(), resolver, upstreams::peerSet);
        originRefusals = new OriginRefusals(objects.clock()::nanoTime);
        var hints = new KeyHints(objects.clock(), store, originRefusals);
        var allowance = new OriginAllowance(clock);
        inspections = environment.worker("edge-catalog");
        upstreams.exchangeSitePorts(
                keyRules::knownPortOf, port -> keyRules.addPort(port, inspections));

        Path marksFile = Path.of(storage.slab().home() + ".marks");
        ToLongFunction<String> hashOf = key -> store.slab().keyHash(CacheKey.bytes(key));
        pageInspector =
                new PageInspector(context.clock(), pageProblems, hashOf, marksFile, inspections);
        upstreams.addWrapper(pageInspector);
        // The watcher is closer to the origin than the inspector, which holds responses back.
        delays = new DelayWatcher(context.clock(), originRefusals, hashOf);
        upstreams.addWrapper(delays);

        var stored = new StoredResponses(store, objects.variants());
        auditor = new Auditor(context, stored, upstreams, inspections);
        var failedRefreshes = new FailedRefreshes(context.clock());
        fills =
                new ActiveFills(
                        context, objects, upstreams, compressor, failedRefreshes, hints, allowance);
        fills.observe(new FillReports(context, history));
        fills.observe(new HintLearner(hints));

        invalidator = new Invalidator(context, objects.variants(), upstreams);

        refresher =
                new Refresher(
                        context,
                        store,
                        objects.variants(),
                        fills,
                        hints,
                        failedRefreshes,
                        invalidator,
                        upstreams,
                        routes::get,
                        outside.loops());
        fills.observe(refresher);
        readAhead =
                new ReadAhead(
                        context,
                        store,
                        refresher,
                        hints,
                        allowance,
                        upstreams.origins(),
                        routes::get);
        standings = new Standings(context.clock(), () -> environment.random().nextLong());
        crowds = new CrowdControl(standings, responses);
        var features =
                new Cache.Features(
                        new WritePurges(context.clock(), invalidator, routes::get),
                        forwarder ->
                                new Observer(
                                        context,
                                        stored,
                                        fills,
                                        hints,
                                        invalidator,
                                        forwarder,
                                        auditor),
                        List.of(readAhead::requested),
                        crowds);
        cache =
                new Cache(
                        context,
                        objects,
                        compressor,
                        upstreams,
                        fills,
                        failedRefreshes,
                        hints,
                        allowance,
                        invalidator,
                        uploads,
                        history,
                        responses,
                        features,
                        routes::get);
        gate = new RouteGate(responses, upstreams, cache::trust, environment);
        // The history must see a stale hit before the observer does. Otherwise, the observer's
        // thread could report it through addHits first, and it would also count as a fresh hit.
        Consumer<RequestRecord> addToHistory = barrier.around(history::add);
        traffic =
                new TrafficRecorder(
                        addToHistory
                                .andThen(barrier.around(standings::responseStarted))
                                .andThen(safeObservers.starts()),
                        safeObservers.responses(),
                        counters.bytesToPeers);
        inspector =
                new CacheInspector(context, objects, fills, failedRefreshes, history, pageProblems);

        Path pollFile = Path.of(storage.slab().home() + ".polls");
        poller =
                new Poller(context, routes::get, invalidator, upstreams, outside.loops(), pollFile);
        upstreams.addWrapper(poller);
        Path seenFile = Path.of(storage.slab().home() + ".files");
        vanishedFiles = new VanishedFiles(context, routes::get, invalidator, seenFile);
        upstreams.addWrapper(vanishedFiles);
        refusedPurges = new RefusedPurges(objects.clock()::nanoTime);
        objectApi =
                new ObjectApi(
                        context, objects, resolver, upstreams, invalidator, this::names, responses);
        repair = new UploadRepair(context, store, objects.variants(), upstreams, outside.loops());
    }

    /**
     * Starts the background tasks and returns the handler for all requests. This method may be
     * called only once.
     *
     * @param key the key that identifies this node to its peers
     * @param operations the handler for health checks, metrics, events, the dashboard and the admin
     *     API
     */
    public ExchangeHandler serve(PeerKey key, ExchangeHandler operations) {
        Check.state(!isServing, "the edge is already serving");
        upstreams.replaceKey(key);

        objects.scrubber().start();
        resolver.start();
        repair.start();
        isServing = true;
        return handler(accessControl, operations);
    }

    EdgeHandler handler(AccessControl accessControl, ExchangeHandler operations) {
        return new EdgeHandler(
                routes::get,
                gate,
                cache,
                fills,
                upstreams,
                standings,
                crowds,
                responses,
                objectApi,
                new ApplicationPurges(
                        objectApi,
                        accessControl,
                        responses,
                        refusedPurges,
                        objects.clock()::nanoTime),
                accessControl,
                operations,
                counters);
    }

    @Override
    public long attach(long owner, long appliedIndex, long lastIndex, long droppedIndex) {

        return objects.attach(owner, appliedIndex, lastIndex, droppedIndex);
    }

    @Override
    public void applied(long index) {
        objects.applied(index);
    }

    @Override
    public long objectCount() {
        return storage().objects();
    }

    @Override
    public void discardBefore(long index) {
        objects.discardBefore(index);
    }

    /**
     * Applies a purge to the cache. This method may be called before the edge has started serving.
     */
    @Override
    public int apply(long index, Purge purge) {
        int found = objects.apply(index, keyRules.asStored(purge));
        poller.applied(purge);
        return found;
    }

    /** Replaces the routes for new requests. */
    public void activate(Routes next) {
        // Update access control first. The node must stop trusting browsers on a host before a new
        // route starts serving an origin's pages there.
        accessControl.replaceRoutes(next);
        hasSiteWithoutListeners =
                next.sites().values().stream().anyMatch(site -> site.listeners().isEmpty());
        learnedCookies().configure(next);
        var local = new LocalState(traffic::series, learnedCookies());
        Routes previous =
                routes.getAndSet(
                        next.equals(Routes.PENDING)
                                ? next
                                : keyRules.remember(next.withLocalState(local)));
        purgeNewTrials(previous, next);
        accessControl.setAwaitingConfiguration(next.equals(Routes.PENDING));
        cache.routesReplaced();
        auditor.routesReplaced();
        counters.audit.routesReplaced(routes.get());
        history.forget(host -> previous.revision(host) != next.revision(host));
        refusedPurges.clear();
        originRefusals.clear();
        delays.routesReplaced();
        pageInspector.routesReplaced();
        standings.routesReplaced(next);
        upstreams.origins().configure(next.originGroups());
        poller.routesReplaced();
    }

    /**
     * Purges the hosts that enter observe mode, because a trial neither checks nor replaces their
     * earlier copies. The trial's own copies have another {@linkplain Route#identity identity}, so
     * the cache is cold when the trial ends.
     */
    private void purgeNewTrials(Routes previous, Routes next) {
        Set<String> before = previous.observedHosts();
        for (String host : next.observedHosts()) {
            if (!before.contains(host)) {
                Purge purge =
                        host.startsWith("*")
                                ? new Purge(
                                        Purge.Target.TAGS,
                                        List.of(SiteTags.ofWildcard(host)),
                                        false)
                                : new Purge(
                                        Purge.Target.PREFIX,
                                        List.of("//" + HostMap.normalized(host) + "/"),
                                        false);
                invalidator.retry(outside.loops().next(), this, purge);
            }
        }
    }

    /** Prefetches the named objects, or does nothing if the edge is not serving yet. */
    @Override
    public void prefetch(List<String> names) {
        if (isServing) {
            refresher.prefetch(names);
        }
    }

    /**
     * Returns the component that refreshes cached objects. It may be used only once the edge is
     * serving.
     */
    public CacheRefresher refresher() {
        return refresher;
    }

    /** Sets whether {@code prefetch: read-ahead} has any effect, which it initially has. */
    public void setReadAheadEnabled(boolean isEnabled) {
        readAhead.setEnabled(isEnabled);
    }

    public CacheInspector inspector() {
        return inspector;
    }

    /**
     * Returns the worker on which calls to the {@link #inspector} should run. The worker is stopped
     * before the slab is closed.
     */
    public Worker inspections() {
        return inspections;
    }

    /**
     * Reports what this node knows about a URL, without contacting the origin.
     *
     * @param url a URL as typed into a browser's address bar, or just its path
     * @param question the operator's request, which supplies the host for a bare path if no other
     *     host is known
     * @throws IllegalArgumentException if {@code url} is not valid, with a message that explains
     *     what to enter
     */
    public UrlReport explain(String url, RequestHead question) {
        return inspector.explain(names(), url, question, this::hasListener);
    }

    /**
     * Returns whether a URL has the scheme and port of a listener that serves its site. The node's
     * own port counts as HTTP, because clients do not normally trust its certificate.
     */
    private boolean hasListener(String url) {
        String host = HostMap.normalized(CacheKey.authority(url));
        List<Listener> listeners = listenersOf(host);
        Stream<String> homePages =
                listeners.isEmpty()
                        ? ownPort.stream().map(port -> SitePorts.homePage("http", host, port))
                        : listeners.stream().map(each -> sitePorts.homePage(host, each));
        return homePages.anyMatch(url::startsWith);
    }

    /** Returns the listeners of a host's site, or none if the node's own port serves the host. */
    List<Listener> listenersOf(String host) {
        Site site = routes().sites().find(host);
        return site == null || publicPorts.isEmpty() ? List.of() : site.listeners();
    }

    /**
     * Adds to the hit count that {@link #explain} reports for a key. This method is meant to be
     * called a few times per second by a component that already counts hits.
     */
    public void addHits(String key, int count) {
        history.addHits(key, count);
    }

    /** Returns the number of other nodes that this one may fetch from. */
    public int peerCount() {
        return upstreams.peerCount();
    }

    /** Returns this node's current view of the nodes in the cluster. */
    public PeerSet peers() {
        return upstreams.peerSet();
    }

    /** Returns how many uploaded objects in the cluster have too few copies. */
    public UploadStatus uploads() {
        return repair.status();
    }

    /**
     * Returns the pages that are currently known to differ between visitors, except for those that
     * are no longer cached or that the operator shares on purpose with {@code check-hits: off}.
     */
    public List<PersonalizedPage> personalizedPages() {
        return counters.audit.personalizedPages(objects.clock().millis(), this::checksHits);
    }

    private boolean checksHits(String url) {
        Route route = CacheRequest.ofUrl(routes(), url, Fields.EMPTY).route();
        return route != null && route.isCached() && route.get(RouteKey.CHECK_HITS);
    }

    public LearnedCookies learnedCookies() {
        return upstreams.learnedCookies();
    }

    public EdgeCounters counters() {
        return counters;
    }

    /** Returns the sites whose origin has recently refused the node, but served its visitors. */
    public List<OriginRefusals.Refusal> originRefusals() {
        return originRefusals.recent();
    }

    /** Returns the problems that the node has found in the pages that it has read. */
    public List<PageProblems.Problem> pageProblems() {
        return pageProblems.current();
    }

    /** Returns the purge requests that were recently refused under the current routes. */
    public List<RefusedPurges.Refusal> refusedPurges() {
        return refusedPurges.recent();
    }

    /**
     * Returns a parser that uses the active routes to resolve the object names that operators
     * enter.
     */
    public NameParser names() {
        // If a site has no dedicated listeners, clients connect to the nodes' own ports.
        // Include every node's port, because any node may cache a page that was requested from
        // another node.
        boolean servesAtOwnPort = publicPorts.isEmpty() || hasSiteWithoutListeners;
        List<Integer> ports =
                servesAtOwnPort
                        ? Stream.of(publicPorts, ownPort, upstreams.peerPorts())
                                .flatMap(Collection::stream)
                                .distinct()
                                .toList()
                        : publicPorts;
        return new NameParser(routes(), ports, !servesAtOwnPort);
    }

    /** Sets the port of the node's own listener. */
    void listensAt(int port) {
        ownPort = List.of(port);
        keyRules.rememberPorts(ownPort);
    }

    /** Sets the sites' listeners and their ports. */
    void servesSitesAt(List<Listener> listeners, SitePorts ports) {
        sitePorts = ports;
        // A name without a scheme is completed with the first port that fits, so HTTPS goes first.
        List<Integer> current =
                listeners.stream()
                        .sorted(Comparator.comparing(Listener::scheme).reversed())
                        .map(ports::of)
                        .distinct()
                        .toList();
        if (!current.equals(publicPorts)) {
            publicPorts = current;
            keyRules.rememberPorts(current);
        }
    }

    SitePorts sitePorts() {
        return sitePorts;
    }

    public Routes routes() {
        return routes.get();
    }

    /** Returns the recorder that counts requests by outcome. */
    public TrafficRecorder traffic() {
        return traffic;
    }

    public int activeFills() {
        return fills.running();
    }

    public SlabStats storage() {
        return store.slab().stats();
    }

    /**
     * Saves the state of the cache's clock and starts an asynchronous check for failed disks. Call
     * this method every ten seconds, always from the same thread.
     */
    public void checkDisks() {
        objects.checkDisks();
    }

    /** Returns the slab files that are out of service, each mapped to the reason. */
    public Map<Path, String> diskFailures() {
        return store.slab().failures();
    }

    /**
     * Sets the listener that runs on the {@link #inspections} worker whenever a slab file goes out
     * of service.
     */
    public void onDiskFailure(Runnable listener) {
        store.onDiskFailure(() -> inspections.execute(listener));
    }

    /**
     * Returns the slab files that are still in service even though I/O on their disk has been
     * stalled for 20 seconds.
     */
    public List<Path> stalledDisks() {
        return objects.stalledDisks();
    }

    /**
     * Returns the reason why Brotli compression is unavailable, or an empty string if it works or
     * has not been needed yet.
     */
    public String brotliFailure() {
        return compressor.brotliFailure();
    }

    /**
     * Sets the converter for the routes that have {@code images} turned on. The caller must close
     * it before this edge, so that a running conversion ends.
     */
    public void convertImagesWith(ImageConverter converter) {
        compressor.convertImagesWith(converter);
    }

    /**
     * Sends a GET request to a peer over the same connections that are used to fetch objects. This
     * method may be called from any thread.
     *
     * @param listener receives the response asynchronously, on an event loop
     */
    public void askPeer(PeerAddress peer, RequestHead request, OriginListener listener) {
        EventLoop loop = (EventLoop) outside.loops().iterator().next();
        loop.execute(() -> {
            var _ = outside.peers().fetch(loop, peer, request, Caller.EDGE, listener);
        });
    }

    /** Adds a selector that decides which origin responses are sampled. */
    public void sampleOrigins(OriginSample.Selector selector) {
        upstreams.addWrapper(new OriginSampler(selector));
    }

    /** Requests a URL directly from the given origins, as described in {@link OriginProbe#send}. */
    public CompletableFuture<Optional<OriginSample>> probe(
            String url, List<OriginAddress> origins) {
        return OriginProbe.send(upstreams, outside.loops().next(), routes(), url, origins);
    }

    public AccessControl accessControl() {
        return accessControl;
    }

    /**
     * Returns a map that shows how the slab's space is used, divided into at most {@code maxCells}
     * cells.
     */
    public SlabMap storageMap(int maxCells) {
        return store.slab().map(maxCells);
    }

    /** Returns the results of recovering the slab's contents at startup. */
    public RecoveryReport recovery() {
        return store.slab().recovery();
    }

    /** Replaces the set of peers that this node may fetch from on a cache miss. */
    public void replacePeers(PeerSet peerSet) {
        upstreams.replacePeers(peerSet);
        if (!routes().sitesHaveListeners() || hasSiteWithoutListeners) {
            // A page that this node fetches for a peer is stored under that peer's port, so purges
            // must match the peers' ports too.
            keyRules.rememberPorts(names().ports(), inspections);
        }
    }

    /**
     * Stops replacing lost copies of uploaded objects. Call this method before shutting down the
     * event loops, because the transfers run on them.
     */
    void stopRepairs() {
        repair.close();
    }

    void replaceKey(PeerKey key) {
        upstreams.replaceKey(key);
    }

    /**
     * Stops the background tasks and flushes the slab to disk. All requests must have finished
     * before this method is called.
     */
    @Override
    public void close() throws IOException {
        invalidator.warnOfLostRetries();
        gate.close();
        compressor.close();
        resolver.close();
        repair.close();

        poller.close();
        vanishedFiles.close();
        inspections.close();

        objects.close();
        store.close();
    }

    /**
     * Writes the cache to disk while it stays in use, so that {@link #close} has little left to
     * write. This method blocks until the disks have finished.
     */
    public void flush() {
        store.flush();
    }

    /** Returns whether the cache holds no objects. */
    public boolean isEmpty() {
        return store.isEmpty();
    }
}
