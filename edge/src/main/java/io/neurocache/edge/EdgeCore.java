package io.neurocache.edge;

import io.netty.channel.EventLoopGroup;
import io.neurocache.edge.access.AccessControl;
import io.neurocache.edge.cache.Cache;
import io.neurocache.edge.cache.Invalidator;
import io.neurocache.edge.cache.MissHandler;
import io.neurocache.edge.cache.ObserverNotifier;
import io.neurocache.edge.cache.PassThrough;
import io.neurocache.edge.cache.Prefetcher;
import io.neurocache.edge.cache.Responder;
import io.neurocache.edge.cache.StoredObjectInspector;
import io.neurocache.edge.cache.SyntheticResponses;
import io.neurocache.edge.cache.UrlExplainer;
import io.neurocache.edge.catalog.ObjectCatalog;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.PeerClient;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.compression.Compressor;
import io.neurocache.edge.config.Limits;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.exchange.ExchangeHandler;
import io.neurocache.edge.explain.RequestHistory;
import io.neurocache.edge.fill.ActiveFills;
import io.neurocache.edge.insight.CacheObserver;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.upstream.UpstreamRequestBuilder;
import io.neurocache.edge.upstream.UpstreamSelector;
import io.neurocache.edge.write.ObjectApi;
import java.time.Clock;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The request handling of an edge, without its sockets.
 *
 * <p>Safe from any thread.
 */
final class EdgeCore implements AutoCloseable {
    private final AtomicReference<Routes> routes = new AtomicReference<>(Routes.NONE);
    private final SyntheticResponses responses;
    private final RouteGate gate;
    private final UpstreamRequestBuilder upstreamRequests;
    private final UpstreamSelector upstreams;
    private final Compressor compressor;
    private final ActiveFills activeFills;
    private final PassThrough passThrough;
    private final Cache cache;
    private final StoredObjectInspector inspector;
    private final Prefetcher prefetcher;
    private final UrlExplainer explainer;
    private final ObjectApi objectApi;

    /**
     * Assembles the parts. The caller keeps ownership of what it passes.
     *
     * @param loops run prefetches
     * @param cluster provides purges and the lease
     * @param objectCatalog lists the cluster's cached objects
     * @param clock the wall clock for ages and dates
     */
    EdgeCore(
            StoredObjects objects,
            OriginClient origins,
            PeerClient peers,
            EventLoopGroup loops,
            Cluster cluster,
            ObjectCatalog objectCatalog,
            CacheObserver observer,
            EdgeCounters counters,
            Limits limits,
            Clock clock) {
        responses = new SyntheticResponses(clock);
        gate = new RouteGate(responses);
        upstreams = new UpstreamSelector(origins, peers, objectCatalog, cluster, counters);
        upstreamRequests = new UpstreamRequestBuilder(upstreams::pseudonym);
        compressor = new Compressor(objects, cluster, counters);
        RequestHistory history = new RequestHistory();
        explainer = new UrlExplainer(objects, cluster, routes::get, history, clock);
        activeFills =
                new ActiveFills(
                        objects.store(),
                        objects.variants(),
                        cluster,
                        upstreams,
                        upstreamRequests,
                        observer,
                        history,
                        compressor,
                        counters,
                        limits,
                        clock);
        ObserverNotifier notifier = new ObserverNotifier(observer, history, clock);
        Responder responder = new Responder(clock, counters, upstreams::self);
        passThrough =
                new PassThrough(
                        origins,
                        upstreamRequests,
                        activeFills,
                        new Invalidator(objects.variants(), cluster, objectCatalog, routes::get),
                        responses,
                        notifier,
                        counters,
                        clock,
                        upstreams::self);
        MissHandler missHandler =
                new MissHandler(
                        activeFills,
                        passThrough,
                        responder,
                        responses,
                        notifier,
                        objects.store(),
                        cluster,
                        counters,
                        clock);
        cache =
                new Cache(
                        objects,
                        cluster,
                        upstreams,
                        activeFills,
                        missHandler,
                        passThrough,
                        responder,
                        responses,
                        notifier,
                        compressor,
                        counters,
                        clock);
        inspector = new StoredObjectInspector(objects, cluster, activeFills, routes::get, clock);
        prefetcher =
                new Prefetcher(
                        activeFills, upstreams, inspector, routes::get, observer, counters, loops);
        objectApi =
                new ObjectApi(
                        objects,
                        cluster,
                        objectCatalog,
                        routes::get,
                        responses,
                        observer,
                        counters,
                        limits,
                        clock);
    }

    /**
     * Returns a handler for all requests.
     *
     * @param operations handles health, metrics, events, the dashboard and its API
     */
    EdgeHandler handler(AccessControl accessControl, ExchangeHandler operations) {
        return new EdgeHandler(
                routes::get,
                gate,
                cache,
                activeFills,
                passThrough,
                objectApi,
                upstreamRequests,
                upstreams,
                responses,
                accessControl,
                operations);
    }

    /** Returns the active routes. */
    Routes routes() {
        return routes.get();
    }

    /** Replaces the routes for new requests. */
    void replaceRoutes(Routes newRoutes) {
        routes.updateAndGet(newRoutes::after);
    }

    UpstreamSelector upstreams() {
        return upstreams;
    }

    ActiveFills activeFills() {
        return activeFills;
    }

    StoredObjectInspector inspector() {
        return inspector;
    }

    UrlExplainer explainer() {
        return explainer;
    }

    Prefetcher prefetcher() {
        return prefetcher;
    }

    /** Stops checking passwords and, in the background, compression and checksums. */
    @Override
    public void close() {
        gate.close();
        compressor.close();
        cache.close();
    }
}
