package io.neurocache.edge.cache.purging;

import io.netty.channel.EventLoopGroup;
import io.neurocache.edge.cache.upstream.FetchRequest;
import io.neurocache.edge.cache.upstream.SamplingListener;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.Worker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Notices the changes that do not pass through the node, such as scheduled posts, on the routes
 * whose {@code purge-on-build} says {@code then: expire}. This class decides which hosts are
 * polled, and a {@link ContentWatch} polls each of them.
 *
 * <p>A host is polled from the moment that this node fetches one of its pages. The polls therefore
 * use a host that the application accepts, and a node with nothing cached sends none. Every node
 * polls, so that no node depends on another.
 *
 * <p>Any client can invent a host that matches a wildcard. Such hosts are limited in number, and
 * are polled only while their pages are being fetched. All but a site's first two need two
 * different pages, because scanners usually request only the home page.
 *
 * <p>This class is thread-safe.
 */
public final class ContentWatcher implements AutoCloseable {
    private static final int MAX_WILDCARD_HOSTS_PER_SITE = 8;

    /**
     * The number of a site's wildcard hosts that are polled from their first page. One of them may
     * be localhost, whose home page the node requests when it starts.
     */
    private static final int FIRST_WILDCARD_HOSTS = 2;

    private static final int MAX_NEWCOMERS = 256;

    /** How long a host that matches a wildcard is polled after its last page was fetched. */
    private static final Duration MAX_IDLE_TIME = Duration.ofDays(1);

    /** The application that some origins serve on a host. */
    private record Application(String site, String host, List<OriginAddress> origins) {
        static Application of(Route route, String url) {
            String host = HostMap.normalized(CacheKey.authority(url));
            return new Application(route.site(), host, route.origins());
        }
    }

    private final EdgeContext context;
    private final Supplier<Routes> routes;
    private final EventLoopGroup loops;
    private final Worker worker;
    private final SavedVersions saved;
    private final ContentWatch.Parts parts;

    private final Map<Application, ContentWatch> watches = new ConcurrentHashMap<>();

    /** The hash of the only page so far of each host that is not polled yet. Guarded by this. */
    private final Map<Application, Integer> newcomers = new HashMap<>();

    /**
     * Creates a watcher that runs until it is closed.
     *
     * @param file the file in which the current versions are saved, which does not have to exist
     */
    public ContentWatcher(
            EdgeContext context,
            Supplier<Routes> routes,
            Invalidator invalidator,
            UpstreamSelector upstreams,
            EventLoopGroup loops,
            Path file) {
        this.context = context;
        this.routes = routes;
        this.loops = loops;
        this.worker = context.environment().worker("edge-polls");
        this.saved = new SavedVersions(file);
        this.parts = new ContentWatch.Parts(context, routes, invalidator, upstreams, worker, saved);
    }

    /**
     * Resumes polling the hosts that were polled before a restart, unless their routes have stopped
     * using polls.
     */
    public void routesReplaced() {
        if (routes.get().all().stream().anyMatch(each -> each.route().contentMarker() != null)) {
            worker.execute(this::resume);
        }
    }

    private void resume() {
        for (String source : saved.names()) {
            Route route = ContentWatch.routeOf(routes.get(), source);
            if (route != null) {
                start(Application.of(route, source), route, source);
            } else if (saved.names().size() > Routes.MAX_ROUTES) {
                saved.remove(source);
            }
        }
    }

    /** Returns the listener for a fetch, which passes the response on to {@code next}. */
    public OriginListener observe(FetchRequest fetch, OriginListener next) {
        Route route = fetch.route();
        if (route == null || route.contentMarker() == null || !CacheKey.isPage(fetch.key())) {
            return next;
        }
        return new SamplingListener(
                route.originGroup(),
                (_, head) -> {
                    if (head.status() == 200 && MediaTypes.of(head.fields()).equals("text/html")) {
                        fetched(route, CacheKey.unconditional(fetch.key()));
                    }
                    return null;
                },
                next,
                0);
    }

    private void fetched(Route route, String page) {
        Application application = Application.of(route, page);
        ContentWatch watch = watches.get(application);
        if (watch != null) {
            watch.fetched(page);
        } else {
            admit(application, route, page);
        }
    }

    private synchronized void admit(Application application, Route route, String page) {
        if (isNamed(application) || admitsWildcardHost(application, page)) {
            start(application, route, page);
        }
    }

    private boolean isNamed(Application application) {
        Site site = routes.get().sites().find(application.host);
        return site != null && site.namedHosts().contains(application.host);
    }

    private boolean admitsWildcardHost(Application application, String page) {
        long polled =
                watches.keySet().stream()
                        .filter(each -> each.site.equals(application.site) && !isNamed(each))
                        .count();
        if (polled < FIRST_WILDCARD_HOSTS || polled >= MAX_WILDCARD_HOSTS_PER_SITE) {
            return polled < FIRST_WILDCARD_HOSTS;
        }
        if (newcomers.size() == MAX_NEWCOMERS) {
            newcomers.clear();
        }
        int hash = CacheKey.target(page).hashCode();
        return newcomers.computeIfAbsent(application, _ -> hash) != hash;
    }

    /** Returns whether a page of the application was fetched before its polls started. */
    private synchronized boolean removeNewcomer(Application application) {
        return newcomers.remove(application) != null;
    }

    private void start(Application application, Route route, String page) {
        var watch = new ContentWatch(parts, loops.next(), route, page);
        if (watch.findFirstSource() && watches.putIfAbsent(application, watch) == null) {
            worker.execute(() -> pollFirst(application, watch));
        }
    }

    private void pollFirst(Application application, ContentWatch watch) {
        for (String source : saved.names()) {
            Route route = ContentWatch.routeOf(routes.get(), source);
            if (route != null && Application.of(route, source).equals(application)) {
                watch.resume(source);
            }
        }
        if (removeNewcomer(application)) {
            watch.markLate();
        }
        // Nodes often fetch their first page together. If they also polled together, each of them
        // would expire the pages before it has heard from the others.
        poll(application, watch, context.environment().random().nextDouble(0.5, 1));
    }

    /** Polls an application, and schedules its next poll after the given share of the interval. */
    private void poll(Application application, ContentWatch watch, double share) {
        boolean isIdle =
                !isNamed(application) && watch.sinceLastFetch().compareTo(MAX_IDLE_TIME) > 0;
        if (isIdle || !watch.updateRoute()) {
            watches.remove(application);
            watch.stop();
        } else {
            watch.poll();
            Duration delay = Duration.ofNanos((long) (share * watch.interval().toNanos()));
            watch.later(delay, () -> poll(application, watch, 1));
        }
    }

    /**
     * Tells the watches whose pages a purge has just expired. A node without a lease may be
     * catching up on old purges, which say nothing about the changes that followed them.
     */
    public void applied(Purge purge) {
        if (purge.target() == Purge.Target.KEYS || watches.isEmpty()) {
            return;
        }
        long nowNanos = context.clock().nanoTime();
        for (ContentWatch watch : watches.values()) {
            if (watch.isCoveredBy(purge) && context.cluster().lostForNanos() == 0) {
                worker.execute(() -> watch.expired(purge.mode(), nowNanos));
            }
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
