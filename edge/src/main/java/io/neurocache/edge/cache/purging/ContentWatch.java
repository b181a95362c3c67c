package io.neurocache.edge.cache.purging;

import io.netty.channel.EventLoop;
import io.neurocache.base.Pace;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.AbsoluteUrl;
import io.neurocache.edge.http.rules.CacheGroups;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.BuildMarker;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.OriginSample;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls one application on one host, and expires the host's pages when the application's content
 * has changed.
 *
 * <p>A poll requests the <i>source</i>, such as a feed, and reads a <i>version</i> from it. A new
 * version counts only if a second request confirms it, so a feed that differs in every response
 * expires nothing. Errors and HTML pages have no version, which keeps a firewall's page from being
 * taken for a change. If the source shows no version, the watch <i>searches</i> the marker's paths
 * for another one, because a site may lack pretty URLs, be in a folder, or have no feeds.
 *
 * <p>Every expiration costs a render of each warm page, so a change should expire the pages only
 * once. When they have been expired by an edit or by another node, the watch therefore polls at
 * once, and accepts the version that it finds. Any page that is fetched from then on is at least as
 * new as that version, apart from the moment that the poll takes.
 *
 * <p>Except where noted, this class is confined to the worker.
 */
final class ContentWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ContentWatch.class);

    /** The number of polls between two searches while no source works. */
    private static final int POLLS_PER_SEARCH = 12;

    /** The number of polls after which a search looks for a better source than the current one. */
    private static final int POLLS_PER_REVIEW = 288;

    /**
     * The longest time from an expiration to a response whose version is accepted. Pages may be
     * fetched during this time, so a later response could hide a change that they lack.
     */
    private static final Duration MAX_ACCEPTANCE_DELAY = Duration.ofSeconds(5);

    private static final int EXTRA_POLL_BURST = 20;
    private static final Duration EXTRA_POLL_INTERVAL = Duration.ofSeconds(30);

    /** The time after which an expiration has usually been committed. */
    private static final Duration SAVE_DELAY = Duration.ofSeconds(5);

    /** The saved version of an application whose version is not known. */
    private static final String UNKNOWN = "unknown";

    private static final Pattern FOLDER = Pattern.compile("/[^/?]++(?=/)");

    /** The parts of the node that all watches use. */
    record Parts(
            EdgeContext context,
            Supplier<Routes> routes,
            Invalidator invalidator,
            UpstreamSelector upstreams,
            Worker worker,
            SavedVersions saved) {}

    /** The part of a new version that an expiration has already dealt with. */
    private enum Covered {
        NOTHING,
        /**
         * An order changes a product's date, and with it the headers of a feed, but not the posts
         * in its body. The old pages may be served once more after an order, which is not good
         * enough for a new post.
         */
        HEADERS,
        EVERYTHING
    }

    private final Parts parts;
    private final EventLoop loop;
    private final Poller poller;
    private final Pace extraPolls;
    private final String host;
    private final String tag;

    private Route route;
    private BuildMarker marker;

    /** The URL of the page that was fetched last. Any thread may write this field. */
    private volatile String page;

    /** When that page was fetched. Any thread may write this field. */
    private volatile long fetchNanos;

    private String source;

    /** The version that the cached pages come from, or null if it is not known. */
    private @Nullable String version;

    /** Whether pages may have been cached for a while before the first version was read. */
    private boolean isLate;

    private long polls;

    /** The number of consecutive polls that have found no version. */
    private long misses;

    /** The running poll. The responses to any other poll are ignored. */
    private @Nullable Poll running;

    private final RetriedPurge expiration = new RetriedPurge(this::expire);

    /**
     * Creates a watch on any thread.
     *
     * @param route a route whose marker expires pages
     * @param page the URL of a page that was fetched through the route
     */
    ContentWatch(Parts parts, EventLoop loop, Route route, String page) {
        this.parts = parts;
        this.loop = loop;
        this.poller =
                new Poller(
                        parts.upstreams,
                        loop,
                        parts.worker,
                        Purpose.POLL,
                        sample -> versionOf(sample) != null);
        this.fetchNanos = parts.context.clock().nanoTime();
        this.extraPolls = new Pace(EXTRA_POLL_BURST, EXTRA_POLL_INTERVAL, fetchNanos);
        this.host = HostMap.normalized(CacheKey.authority(page));
        this.tag = CacheGroups.tag(host, CacheGroups.PAGES);
        this.route = route;
        this.marker = Objects.requireNonNull(route.contentMarker());
        this.page = page;
        this.source = page;
    }

    /** Returns the route through which a URL is requested, or null if it is not polled. */
    static @Nullable Route routeOf(Routes routes, String url) {
        if (!CacheKey.isPage(url)) {
            return null;
        }
        String authority = CacheKey.authority(url);
        String target = CacheKey.target(url);
        var request = new RequestHead("GET", CacheKey.scheme(url), authority, target, Fields.EMPTY);
        Route route = routes.match(authority, UrlPath.of(target), request);
        return route == null || route.contentMarker() == null ? null : route;
    }

    /** Records that a page has been fetched. This method may be called from any thread. */
    void fetched(String url) {
        page = url;
        fetchNanos = parts.context.clock().nanoTime();
    }

    Duration sinceLastFetch() {
        return Duration.ofNanos(parts.context.clock().nanoTime() - fetchNanos);
    }

    Duration interval() {
        return poller.inCluster(marker.interval());
    }

    /**
     * Runs a task on the worker after a delay. The event loop keeps the time, because under
     * libfaketime, with which people try hours of traffic in minutes, a worker may never wake up.
     */
    void later(Duration delay, Runnable task) {
        try {
            var _ =
                    loop.schedule(
                            () -> parts.worker.execute(task),
                            delay.toNanos(),
                            TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            LOG.debug("stopped polling because the node is stopping");
        }
    }

    /** Chooses the source for a host that is new, and returns whether the routes allow any. */
    boolean findFirstSource() {
        Optional<String> first = candidates().stream().findFirst();
        source = first.orElse(source);
        return first.isPresent();
    }

    /** Continues with a source and its version that were saved before a restart. */
    void resume(String savedSource) {
        String saved = parts.saved.get(savedSource);
        source = savedSource;
        version = UNKNOWN.equals(saved) ? null : saved;
        isLate = true;
    }

    /** Makes the first version expire the pages, because some of them may be older than it. */
    void markLate() {
        isLate = true;
    }

    void stop() {
        running = null;
        parts.saved.remove(source);
    }

    /** Adopts the current routes, and returns whether they still poll this application. */
    boolean updateRoute() {
        Route current = routeOf(parts.routes.get(), source);
        if (current == null || !current.origins().equals(route.origins())) {
            return false;
        }
        BuildMarker next = Objects.requireNonNull(current.contentMarker());
        if (!next.paths().equals(marker.paths())) {
            polls = POLLS_PER_REVIEW - 1;
        }
        route = current;
        marker = next;
        return true;
    }

    /** Starts a regular poll, unless the last one is still running. */
    void poll() {
        followExpiration();
        if (running != null) {
            return;
        }
        polls++;
        long nowNanos = parts.context.clock().nanoTime();
        if (misses % POLLS_PER_SEARCH == 1 || polls % POLLS_PER_REVIEW == 0) {
            Set<String> urls = candidates();
            urls.add(source);
            new Poll(urls, Covered.NOTHING, nowNanos).start();
        } else if (version != null || misses == 0) {
            new Poll(Set.of(source), Covered.NOTHING, nowNanos).start();
        } else {
            // A firewall may ban a client that keeps requesting missing pages.
            misses++;
        }
    }

    /**
     * Returns the URLs that may show a version, with the best one first. Each path is also tried in
     * the folder of the latest page, because the application may be installed there.
     */
    private Set<String> candidates() {
        String latest = page;
        Matcher folder = FOLDER.matcher(CacheKey.target(latest));
        List<String> folders = folder.lookingAt() ? List.of("", folder.group()) : List.of("");
        String base = CacheKey.scheme(latest) + "://" + CacheKey.authority(latest);
        Set<String> urls = new LinkedHashSet<>();
        for (String path : marker.paths()) {
            folders.stream().map(each -> base + each + path).filter(this::isOwn).forEach(urls::add);
        }
        return urls;
    }

    private boolean isOwn(String url) {
        Route other = routeOf(parts.routes.get(), url);
        return other != null && other.origins().equals(route.origins());
    }

    /**
     * Returns whether a purge expires or removes all pages of the host. This method may be called
     * from any thread.
     */
    boolean isCoveredBy(Purge purge) {
        return switch (purge.target()) {
            case TAGS -> purge.names().contains(tag);
            case PREFIX -> purge.names().contains("//" + host + "/");
            case ALL -> true;
            case KEYS -> false;
        };
    }

    /** Reads the version that the pages will have after a purge that covers them. */
    void expired(Purge.Mode mode, long purgeNanos) {
        followExpiration();
        if (version != null && expiration.trySettle() && extraPolls.tryTake(purgeNanos)) {
            boolean isStrict = mode == Purge.Mode.HARD || mode == Purge.Mode.INVALIDATE;
            Covered covered = isStrict ? Covered.EVERYTHING : Covered.HEADERS;
            new Poll(Set.of(source), covered, purgeNanos).start();
        }
    }

    /**
     * Returns the version that a response shows, or null if it shows none. A redirect can show one,
     * because WordPress sets a feed's headers before a plugin redirects it.
     */
    private @Nullable String versionOf(OriginSample sample) {
        Fields fields = sample.head().fields();
        boolean isUsable = sample.head().status() == 200 || AbsoluteUrl.isRedirect(sample.head());
        if (!isUsable || MediaTypes.of(fields).equals("text/html")) {
            return null;
        }
        String ofHeaders = marker.buildOf(fields, "");
        String ofBody = marker.buildOf(Fields.EMPTY, sample.body());
        return ofHeaders == null && ofBody == null ? null : ofHeaders + "/" + ofBody;
    }

    private static String bodyPart(String version) {
        return version.substring(version.indexOf('/') + 1);
    }

    private PurgeTicket expire() {
        var change =
                new Invalidator.Change(
                        Purge.Target.TAGS, tag, Purge.Mode.INVALIDATE, Invalidator.Cause.EDITOR);
        return parts.invalidator.purge(loop, tag, change);
    }

    /** Saves the version once the older pages have been expired, and retries a failed purge. */
    private void followExpiration() {
        if (expiration.trySettle()) {
            parts.saved.put(source, Objects.requireNonNullElse(version, UNKNOWN));
        }
    }

    /** One attempt to read a version from the first of some URLs that shows one. */
    private final class Poll {
        private final Iterator<String> urls;
        private final Covered covered;
        private final long startNanos;

        Poll(Set<String> urls, Covered covered, long startNanos) {
            this.urls = urls.iterator();
            this.covered = covered;
            this.startNanos = startNanos;
        }

        void start() {
            running = this;
            request(urls.next(), null);
        }

        private void request(String url, @Nullable String unconfirmed) {
            if (equals(running)) {
                poller.send(route, url, response -> received(url, response, unconfirmed));
            }
        }

        private void received(
                String url, Optional<OriginSample> response, @Nullable String unconfirmed) {
            if (!equals(running)) {
                return;
            }
            String found = response.map(ContentWatch.this::versionOf).orElse(null);
            if (found != null && needsNoExpiration(found)) {
                finish(url, found);
            } else if (found != null && unconfirmed == null) {
                later(Poller.CONFIRMATION_DELAY, () -> request(url, found));
            } else if (found != null && found.equals(unconfirmed)) {
                LOG.info("found a change at {}; expiring the pages of {}", UrlText.of(url), host);
                expiration.submit();
                finish(url, found);
                later(SAVE_DELAY, ContentWatch.this::followExpiration);
            } else if (response.isPresent() && urls.hasNext()) {
                request(urls.next(), null);
            } else {
                miss(response.map(sample -> sample.head().status()).orElse(0));
            }
        }

        private boolean needsNoExpiration(String found) {
            if (version == null) {
                return !isLate;
            }
            long delayNanos = parts.context.clock().nanoTime() - startNanos;
            return switch (delayNanos > MAX_ACCEPTANCE_DELAY.toNanos()
                    ? Covered.NOTHING
                    : covered) {
                case NOTHING -> found.equals(version);
                case HEADERS -> bodyPart(found).equals(bodyPart(version));
                case EVERYTHING -> true;
            };
        }

        private void finish(String url, String found) {
            running = null;
            if (!url.equals(source)) {
                parts.saved.remove(source);
                source = url;
            }
            version = found;
            misses = 0;
            followExpiration();
        }

        private void miss(int status) {
            running = null;
            isLate = true;
            if (++misses == 2) {
                LOG.warn(
                        "cannot read a version from {} or the other paths of \"purge-on-build\", so"
                                + " changes that do not pass through this node may appear late",
                        UrlText.of(source));
            } else if (misses > 2 && status == 404) {
                version = null;
            }
            followExpiration();
        }
    }
}
