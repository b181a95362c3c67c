package io.neurocache.edge.cache.purging;

import io.netty.channel.EventLoopGroup;
import io.neurocache.edge.cache.upstream.CallWrapper;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.MediaTypes;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.PollRule;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.StateFile;
import io.neurocache.edge.model.environment.Worker;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Notices the changes that do not pass through the node, such as deployments and scheduled posts,
 * as configured by {@code purge-on-build}. It has to poll, because a fully cached site sends no
 * other requests to its origin. This class decides what is polled, and a {@link VersionWatch} polls
 * each source. Every node polls, so that no node depends on another.
 *
 * <p>A build belongs to the whole site, and is polled as soon as its route exists. Content belongs
 * to a host, and is polled from the moment that this node fetches one of the host's pages, so that
 * the polls use a host that the application accepts.
 *
 * <p>Any client can invent a host that matches a wildcard. Such hosts are limited in number, and
 * are polled only while their pages are being fetched. All but a site's first two need two
 * different pages, because scanners usually request only the home page.
 *
 * <p>The versions are saved in a file, because the cache survives a restart and an application may
 * change while the node is down.
 *
 * <p>This class is thread-safe.
 */
public final class Poller implements CallWrapper, AutoCloseable {
    private static final int MAX_WILDCARD_HOSTS_PER_SITE = 8;

    /**
     * The number of a site's wildcard hosts that are polled from their first page. One of them may
     * be localhost, whose home page the node requests when it starts.
     */
    private static final int FIRST_WILDCARD_HOSTS = 2;

    private static final int MAX_NEWCOMERS = 256;

    /** How long a host that matches a wildcard is polled after its last page was fetched. */
    private static final Duration MAX_IDLE_TIME = Duration.ofDays(1);

    private static final Pattern FOLDER = Pattern.compile("/[^/?]++(?=/)");

    /**
     * The state of a watch that survives a restart. Neither value contains a space.
     *
     * @param version the version that the cached pages come from
     * @param source the URL from which the version is read
     */
    record Saved(String version, String source) {}

    final EdgeContext context;
    final Invalidator invalidator;
    final UpstreamSelector upstreams;
    final EventLoopGroup loops;
    final Worker worker;
    private final Supplier<Routes> routes;
    private final StateFile file;

    /** The running watches by name. */
    private final Map<String, VersionWatch> watches = new ConcurrentHashMap<>();

    /** The targets of the current routes that identify a build, by name. */
    private volatile Map<String, PollTarget> builds = Map.of();

    /** The hash of the only page so far of each host that is not polled yet. Guarded by this. */
    private final Map<String, Integer> newcomers = new HashMap<>();

    /** The saved state of each watch by name. It is confined to the worker. */
    private final Map<String, Saved> saved = new TreeMap<>();

    /**
     * Creates a poller that runs until it is closed. This constructor blocks on disk I/O.
     *
     * @param path the file in which the versions are saved, which does not have to exist
     */
    public Poller(
            EdgeContext context,
            Supplier<Routes> routes,
            Invalidator invalidator,
            UpstreamSelector upstreams,
            EventLoopGroup loops,
            Path path) {
        this.context = context;
        this.routes = routes;
        this.invalidator = invalidator;
        this.upstreams = upstreams;
        this.loops = loops;
        this.worker = context.environment().worker("edge-polls");
        this.file =
                new StateFile(path, "if a site changes while this node is down, purge it manually");
        file.read(existing -> {
            for (String line : Files.readAllLines(existing)) {
                String[] words = line.split(" ", 3);
                if (words.length > 1) {
                    saved.put(words[words.length - 1], new Saved(words[0], words[1]));
                }
            }
        });
    }

    /** Starts and stops watches to match the routes, including those from before a restart. */
    public void routesReplaced() {
        if (!watches.isEmpty()
                || routes.get().all().stream().anyMatch(each -> !each.route().polls().isEmpty())) {
            worker.execute(this::followRoutes);
        }
    }

    private void followRoutes() {
        Routes current = routes.get();
        Map<String, PollTarget> found = new TreeMap<>();
        for (Routes.Listed listed : current.all()) {
            for (PollRule rule : listed.route().polls()) {
                if (rule.isForBuild() && listed.rule().has(RouteKey.PURGE_ON_BUILD)) {
                    var target = new PollTarget(listed.route(), rule, homeOf(current, listed));
                    found.putIfAbsent(target.name(), target);
                }
            }
        }
        builds = found;
        found.values().forEach(target -> watch(target, /* isLate= */ false));
        for (Saved each : saved.values()) {
            contentTargets(each.source).forEach(target -> watch(target, /* isLate= */ true));
        }
        // The state of other watches is kept, because their routes may come back.
        if (saved.size() > Routes.MAX_SITES) {
            saved.keySet().retainAll(watches.keySet());
        }
    }

    private static String homeOf(Routes routes, Routes.Listed listed) {
        OriginAddress origin = listed.route().origins().getFirst();
        String host =
                Tokens.list(listed.hosts()).stream()
                        .filter(name -> !name.startsWith("*"))
                        .findFirst()
                        .orElse(origin.isSocket() ? "localhost" : origin.hostAndPort());
        Site site = routes.sites().find(listed.route().site());
        return (site == null || site.servesHttp() ? "http://" : "https://") + host + "/";
    }

    /** Returns the current target with a name, or null if the routes do not let it poll the URL. */
    @Nullable PollTarget find(String name, String url) {
        return contentTargets(url).stream()
                .filter(target -> target.name().equals(name))
                .findAny()
                .orElse(builds.get(name));
    }

    private List<PollTarget> contentTargets(String url) {
        String authority = CacheKey.authority(url);
        String target = CacheKey.target(url);
        var request = new RequestHead("GET", CacheKey.scheme(url), authority, target, Fields.EMPTY);
        Route route = routes.get().match(authority, UrlPath.of(target), request);
        return route == null ? List.of() : contentTargets(route, url);
    }

    private static List<PollTarget> contentTargets(Route route, String url) {
        return route.polls().stream()
                .filter(rule -> !rule.isForBuild())
                .map(rule -> new PollTarget(route, rule, url))
                .toList();
    }

    @Override
    public OriginCall start(
            Request request,
            OriginListener listener,
            BiFunction<RequestHead, OriginListener, OriginCall> send) {
        Route route = request.caller().route();
        if (route == null
                || route.polls().isEmpty()
                || !request.isForCache()
                || !CacheKey.isPage(request.key())) {
            return send.apply(request.head(), listener);
        }
        return send.apply(
                request.head(),
                ForwardingListener.observingHead(
                        listener,
                        head -> {
                            if (head.status() == 200
                                    && MediaTypes.of(head.fields()).equals("text/html")) {
                                fetched(
                                        contentTargets(
                                                route, CacheKey.unconditional(request.key())));
                            }
                        }));
    }

    private void fetched(List<PollTarget> targets) {
        boolean isNew = false;
        for (PollTarget target : targets) {
            VersionWatch watch = watches.get(target.name());
            if (watch == null) {
                isNew = true;
            } else {
                watch.fetched(target);
            }
        }
        if (isNew) {
            admit(targets);
        }
    }

    private synchronized void admit(List<PollTarget> targets) {
        PollTarget first = targets.getFirst();
        if (!isWildcard(first) || admitsWildcardHost(first)) {
            boolean isLate = newcomers.remove(first.host()) != null;
            targets.forEach(target -> watch(target, isLate));
        }
    }

    /**
     * Returns whether a client has chosen a target's host, which the configuration does not name.
     */
    private boolean isWildcard(PollTarget target) {
        Site site = routes.get().sites().find(target.host());
        return !target.rule().isForBuild()
                && (site == null || !site.namedHosts().contains(target.host()));
    }

    private boolean admitsWildcardHost(PollTarget target) {
        long others =
                watches.values().stream()
                        .map(VersionWatch::target)
                        .filter(each -> each.route().site().equals(target.route().site()))
                        .filter(each -> isWildcard(each) && !each.host().equals(target.host()))
                        .map(PollTarget::host)
                        .distinct()
                        .count();
        if (others < FIRST_WILDCARD_HOSTS || others >= MAX_WILDCARD_HOSTS_PER_SITE) {
            return others < FIRST_WILDCARD_HOSTS;
        }
        if (newcomers.size() == MAX_NEWCOMERS) {
            newcomers.clear();
        }
        int hash = CacheKey.target(target.page()).hashCode();
        return newcomers.computeIfAbsent(target.host(), _ -> hash) != hash;
    }

    /** Starts a watch, unless there already is one or the routes allow none of its sources. */
    private void watch(PollTarget target, boolean isLate) {
        List<String> sources = sourcesOf(target);
        if (!sources.isEmpty()) {
            var watch = new VersionWatch(this, target, sources.getFirst(), isLate);
            if (watches.putIfAbsent(target.name(), watch) == null) {
                worker.execute(() -> watch.start(saved.get(target.name())));
            }
        }
    }

    /**
     * Returns the URLs that may show a target's version, with the best one first. Each path is also
     * tried in the folder of the target's page, because the application may be installed there.
     */
    List<String> sourcesOf(PollTarget target) {
        Matcher folder = FOLDER.matcher(CacheKey.target(target.page()));
        List<String> folders = folder.lookingAt() ? List.of("", folder.group()) : List.of("");
        String base = CacheKey.scheme(target.page()) + "://" + CacheKey.authority(target.page());
        return target.rule().paths().stream()
                .flatMap(path -> folders.stream().map(each -> base + each + path))
                .filter(url -> find(target.name(), url) != null)
                .toList();
    }

    /**
     * Returns the current form of a watch's target, or removes the watch and returns null. This
     * method must be called on the worker.
     *
     * @param idleNanos the time since one of the target's pages was fetched
     */
    @Nullable PollTarget renew(PollTarget target, String source, long idleNanos) {
        PollTarget current = find(target.name(), source);
        if (isWildcard(target) && idleNanos > MAX_IDLE_TIME.toNanos()) {
            saved.values().removeIf(each -> each.source.equals(source));
            write();
        } else if (current != null) {
            return new PollTarget(current.route(), current.rule(), target.page());
        }
        watches.remove(target.name());
        return null;
    }

    /** Saves the state of a watch. This method must be called on the worker. */
    void save(PollTarget target, Saved state) {
        if (!state.equals(saved.put(target.name(), state))) {
            write();
        }
    }

    private void write() {
        StringBuilder text = new StringBuilder();
        saved.forEach((name, each) ->
                text.append(String.join(" ", each.version, each.source, name)).append('\n'));
        file.write(() -> text.toString().getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Notifies the watches whose pages a purge has just reached. A node without a lease may be
     * catching up on old purges, which say nothing about the changes that followed them.
     */
    public void applied(Purge purge) {
        if (purge.target() == Purge.Target.KEYS) {
            return;
        }
        long nowNanos = context.clock().nanoTime();
        for (VersionWatch watch : watches.values()) {
            if (watch.target().isCoveredBy(purge) && context.cluster().lostForNanos() == 0) {
                worker.execute(() -> watch.purged(purge.mode(), nowNanos));
            }
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
