package io.neurocache.edge.cache.purging;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.neurocache.edge.cache.upstream.FetchRequest;
import io.neurocache.edge.cache.upstream.SamplingListener;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.Purpose;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.NameHashes;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.BuildMarker;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.OriginSample;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purges an application's pages when a new build is deployed, as configured by {@code
 * purge-on-build} with {@code then: purge}. The watcher polls the origin, because a fully cached
 * site sends no other requests there. {@link BuildHistory} decides when to purge.
 *
 * <p>Every node polls, so that no node depends on another, but a node skips its purge if a peer has
 * just made the same purge. The current builds are saved in a file, because the cache survives a
 * restart and a deployment may happen while the node is down.
 *
 * <p>A node without peers does not poll a home page until it has fetched something from the
 * application, because there is nothing to purge before then. That first response takes the place
 * of the first check.
 *
 * <p>This class is thread-safe. Its watches are confined to its worker.
 */
public final class BuildWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(BuildWatcher.class);

    /** The longest time between the first response from an application and the first check. */
    private static final Duration FIRST_CHECK_DELAY = Duration.ofSeconds(5);

    /** The placeholder that is used when a response does not identify its build. */
    private static final String UNKNOWN_BUILD = "unknown";

    private static final int FAILURES_BEFORE_WARNING = 12;

    private final Cluster cluster;
    private final Invalidator invalidator;
    private final UpstreamSelector upstreams;
    private final EventLoopGroup loops;
    private final Worker worker;
    private final Map<String, Watch> watches = new HashMap<>();
    private final SavedVersions savedBuilds;
    private volatile boolean isUsed;

    /** The build tags of the applications from which this node has fetched a response. */
    private final Set<String> fetchedTags = ConcurrentHashMap.newKeySet();

    /** A route with {@code purge-on-build}, and the URL to request through that route. */
    private record Application(Route route, BuildMarker marker, String tag, String url) {}

    /**
     * Creates a watcher that runs until the worker is closed.
     *
     * @param file the file in which the current builds are saved, which does not have to exist
     */
    public BuildWatcher(
            Cluster cluster,
            Invalidator invalidator,
            UpstreamSelector upstreams,
            EventLoopGroup loops,
            Worker worker,
            Path file) {
        this.cluster = cluster;
        this.invalidator = invalidator;
        this.upstreams = upstreams;
        this.loops = loops;
        this.worker = worker;
        this.savedBuilds = new SavedVersions(file);
    }

    /** Watches the applications of the given routes, and stops watching all others. */
    public void watch(Routes routes) {
        Map<String, Application> applications = new TreeMap<>();
        for (Routes.Listed listed : routes.all()) {
            Route route = listed.route();
            BuildMarker marker = route.find(RouteKey.PURGE_ON_BUILD);
            String tag = route.buildTag();
            if (marker != null && tag != null && listed.rule().has(RouteKey.PURGE_ON_BUILD)) {
                String url = baseUrl(routes, listed) + marker.paths().getFirst();
                applications.putIfAbsent(
                        tag + " " + route.origins() + " " + UrlText.of(url),
                        new Application(route, marker, tag, url));
            }
        }
        fetchedTags.retainAll(
                applications.values().stream().map(Application::tag).collect(Collectors.toSet()));
        if (isUsed || !applications.isEmpty()) {
            isUsed = true;
            worker.execute(() -> replace(applications));
        }
    }

    /**
     * Returns the listener for a fetch, which passes the response on to {@code next}. If it is the
     * application's first response, it also starts the checks.
     */
    public OriginListener observe(FetchRequest fetch, OriginListener next) {
        Route route = fetch.route();
        String tag = route == null ? null : route.buildTag();
        if (route == null || tag == null || fetchedTags.contains(tag)) {
            return next;
        }
        return new SamplingListener(
                route.originGroup(),
                (_, head) -> fetchedTags.add(tag) ? firstResponse(tag, head) : null,
                next,
                Poller.MAX_BODY_BYTES);
    }

    private @Nullable Consumer<OriginSample> firstResponse(String tag, ResponseHead head) {
        if (head.fields().contains("Content-Encoding")) {
            // The build cannot be read from a compressed body.
            forEachWatch(tag, Watch::start);
            return null;
        }
        forEachWatch(tag, Watch::startLater);
        return sample -> forEachWatch(tag, watch -> watch.learnFrom(sample));
    }

    private void forEachWatch(String tag, Consumer<Watch> action) {
        worker.execute(() ->
                watches.values().stream()
                        .filter(watch -> watch.application.tag.equals(tag))
                        .forEach(action));
    }

    /** Starts any checks that were postponed because the node had no peers. */
    public void peersReplaced() {
        if (isUsed && upstreams.peerCount() > 0) {
            worker.execute(() -> watches.values().forEach(Watch::start));
        }
    }

    /**
     * Returns the scheme and first host of a site, or the origin's host if the site has no host
     * names.
     */
    private static String baseUrl(Routes routes, Routes.Listed listed) {
        OriginAddress origin = listed.route().origins().getFirst();
        String host =
                Tokens.list(listed.hosts()).stream()
                        .filter(name -> !name.startsWith("*"))
                        .findFirst()
                        .orElse(origin.isSocket() ? "localhost" : origin.hostAndPort());
        Site site = routes.sites().find(listed.route().site());
        return (site == null || site.servesHttp() ? "http://" : "https://") + host;
    }

    private void replace(Map<String, Application> applications) {
        watches.keySet().retainAll(applications.keySet());
        applications.forEach((name, application) -> {
            Watch watch = watches.computeIfAbsent(name, _ -> new Watch(name, application));
            watch.application = application;
            if (!canWaitForFirstResponse(application)) {
                watch.start();
            }
        });
    }

    /**
     * Returns whether the checks can be postponed until the application's first response. This is
     * safe if none of the application's pages can be in the cache yet, and its ordinary pages are
     * likely to identify the build.
     */
    private boolean canWaitForFirstResponse(Application application) {
        return application.marker.paths().equals(List.of("/"))
                && upstreams.peerCount() == 0
                && !fetchedTags.contains(application.tag)
                && savedBuilds.names().stream()
                        .noneMatch(name -> name.startsWith(application.tag + " "));
    }

    private void save(String name, String build) {
        savedBuilds.put(name, build);
        if (savedBuilds.names().size() > Routes.MAX_ROUTES) {
            savedBuilds.names().stream()
                    .filter(each -> !watches.containsKey(each))
                    .forEach(savedBuilds::remove);
        }
    }

    /** The periodic check of one application. */
    private final class Watch {
        private final String name;
        private final BuildHistory history;
        private final EventLoop loop = loops.next();

        /** Follows all redirects, because a home page often redirects to a localized version. */
        private final Poller poller =
                new Poller(upstreams, loop, worker, Purpose.BUILD_CHECK, _ -> false);

        /**
         * Slows the checks down if new builds keep appearing, because visitors may be able to
         * change the checked page, for example by posting a comment.
         */
        private final PurgeBackoff backoff = PurgeBackoff.forAnonymous(loop.ticker().nanoTime());

        private Application application;
        private long failures;
        private boolean isConfirming;
        private boolean isStarted;

        /**
         * The build that the application's first response identified. It is kept only until a check
         * finds a build.
         */
        private @Nullable String firstBuild;

        /** The Raft log index that this node had applied when a check last found no change. */
        private long quietIndex = Long.MAX_VALUE;

        private final RetriedPurge pagePurge = new RetriedPurge(this::submit);

        /** The build to save once the pages of all other builds have been purged. */
        private @Nullable String unsaved;

        Watch(String name, Application application) {
            this.name = name;
            this.application = application;
            this.history = new BuildHistory(savedBuilds.get(name));
        }

        void start() {
            if (!isStarted) {
                isStarted = true;
                check();
            }
        }

        void startLater() {
            if (!isStarted) {
                isStarted = true;
                rememberFirst(UNKNOWN_BUILD);
                long intervalNanos = application.marker.interval().toNanos();
                var _ =
                        worker.schedule(
                                this::check, Math.min(intervalNanos, FIRST_CHECK_DELAY.toNanos()));
            }
        }

        void learnFrom(OriginSample first) {
            if (firstBuild != null) {
                String build = application.marker.buildOf(first.head().fields(), first.body());
                if (build != null) {
                    rememberFirst(build);
                }
            }
        }

        private void rememberFirst(String build) {
            firstBuild = build;
            save(name, build);
        }

        private void check() {
            if (!equals(watches.get(name))) {
                return;
            }
            poller.send(
                    application.route,
                    application.url,
                    response -> response.ifPresentOrElse(this::received, () -> checked(null)));
        }

        /**
         * Examines a response. Status 404 is accepted because an application without a home page
         * reveals its build on its error page.
         */
        private void received(OriginSample sample) {
            // On a fully cached site, nothing else would reveal that the application was replaced.
            upstreams.offerSample(application.route.originGroup(), sample);
            int status = sample.head().status();
            if (status == 200 || status == 404) {
                checked(application.marker.buildOf(sample.head().fields(), sample.body()));
            } else {
                checked(null);
            }
        }

        private void checked(@Nullable String build) {
            boolean isUnconfirmed = false;
            long backoffNanos = 0;
            if (build != null) {
                BuildHistory.Finding finding = history.add(build);
                act(finding, build);
                if (finding == BuildHistory.Finding.NEW_BUILD) {
                    backoffNanos = backoff.reserve(loop.ticker().nanoTime());
                }
                failures = 0;
                isUnconfirmed = finding == BuildHistory.Finding.UNCONFIRMED;
            } else if (++failures == FAILURES_BEFORE_WARNING) {
                LOG.warn(
                        "cannot identify the application's build at {}, so deployments will not"
                                + " purge the cache; check the origin and \"purge-on-build\"",
                        UrlText.of(application.url));
            }
            followPurge();
            isConfirming = isUnconfirmed && !isConfirming;
            Duration interval = poller.inCluster(application.marker.interval());
            Duration delay = isConfirming ? Poller.CONFIRMATION_DELAY : interval;
            var _ = worker.schedule(this::check, Math.max(delay.toNanos(), backoffNanos));
        }

        private void act(BuildHistory.Finding finding, String build) {
            switch (finding) {
                case BASELINE -> {
                    unsaved = build;
                    if (failures > 0 || (firstBuild != null && !firstBuild.equals(build))) {
                        // The pages that were cached before this check may be from an older build.
                        purge();
                    }
                    firstBuild = null;
                }
                case NOTHING -> quietIndex = cluster.appliedIndex();
                case UNCONFIRMED -> {}
                case NEW_BUILD -> {
                    LOG.info(
                            "found a new build at {}; purging the application's cached pages",
                            UrlText.of(application.url));
                    purge();
                }
                case SETTLED -> {
                    unsaved = build;
                    purge();
                }
            }
        }

        private void purge() {
            long[] tags = {NameHashes.tag(application.tag)};
            if (cluster.activePurges().verdict(quietIndex, "", tags)
                    != ActivePurges.Verdict.PURGED) {
                pagePurge.submit();
            }
            quietIndex = Long.MAX_VALUE;
        }

        private PurgeTicket submit() {
            return invalidator.purge(
                    loop,
                    name,
                    new Invalidator.Change(
                            Purge.Target.TAGS,
                            application.tag,
                            Purge.Mode.HARD,
                            Invalidator.Cause.EDITOR));
        }

        private void followPurge() {
            if (pagePurge.trySettle() && unsaved != null) {
                save(name, unsaved);
                unsaved = null;
            }
        }
    }
}
