package io.neurocache.neurod.advice;

import static java.util.stream.Collectors.groupingBy;

import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.Fix;
import io.neurocache.cluster.admin.AdminReply.TopEntry;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.traffic.SampledRequest;
import io.neurocache.neurod.traffic.SampledRequest.Kind;
import io.neurocache.neurod.traffic.Traffic;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the main causes of a site's origin requests and suggests settings that would avoid those
 * requests.
 *
 * <p>Visitors control the traffic, so an attacker can trigger any finding. For that reason, a
 * suggested fix never lifts an existing rule or shares a response that depends on a cookie, and it
 * always describes what it could break. The only visitor-supplied values that can appear in a
 * setting are IP addresses and paths without special characters.
 *
 * <p>Findings are about load. {@link PageViews} reports what keeps pages out of the cache.
 */
public final class Findings {
    private static final int MAX_FINDINGS = 5;
    private static final int MAX_PATHS = 10;
    private static final int MIN_REQUESTS = 30;
    private static final int MIN_PERCENT = 5;
    private static final Set<String> READS = Set.of("GET", "HEAD", "OPTIONS");

    /**
     * The number of origin requests that a client must cause before it is reported. The threshold
     * is higher than what a browser with an empty cache would cause.
     */
    private static final int MIN_CLIENT_REQUESTS = 200;

    private static final int MIN_CLIENT_PERCENT = 25;

    /**
     * The number of distinct user agents at which an address is assumed to be shared by many
     * people.
     */
    private static final int SHARED_AGENTS = 4;

    /**
     * Matches paths that need no escaping in YAML, in a route pattern or in a shell. It does not
     * match truncated paths, which end in dots.
     */
    private static final Pattern PLAIN_PATH = Pattern.compile("(/[\\w-][\\w.-]*+(?<!\\.))*+/?");

    private static final String PROXY =
            " Many people may share this address. If it is your proxy, list it in trusted-proxies.";

    private final Site site;
    private final long seconds;
    private final List<SampledRequest> all;
    private final List<SampledRequest> fetched;
    private final List<Finding> found = new ArrayList<>();

    /**
     * A kind of fix. In its settings and risk description, {@code %s} is a placeholder for the
     * affected paths or address.
     */
    private enum Relief {
        LIMIT(
                "Limit to 1/s",
                "rate-limit=60/1m",
                """
                Every address, not only this one, gets 429 after 60 requests a minute for %s and \
                the paths below it, including cache hits. The limit applies per node.\
                """),
        BLOCK(
                "Block",
                "deny+=%s",
                """
                Everyone at %s gets 403 on the whole site. The address may belong to a search \
                engine, an office or a mobile network.\
                """),
        KEEP(
                "Keep 1 h",
                "min-ttl=1h",
                """
                Visitors may see a version of %s that is up to an hour old. If it shows \
                prices or stock levels, you must purge it whenever they change.\
                """);

        final String label;
        final String settings;
        final String risk;

        Relief(String label, String settings, String risk) {
            this.label = label;
            this.settings = settings;
            this.risk = risk;
        }
    }

    private Findings(Site site, List<SampledRequest> all, long seconds) {
        this.site = site;
        this.seconds = Math.max(1, seconds);
        this.all = all;
        this.fetched = where(all, each -> each.kind() == Kind.ORIGIN || each.originMicros() > 0);
    }

    /**
     * Returns the findings that account for the most origin requests, in descending order. The
     * sampled requests must already be labeled with their {@link Causes}.
     */
    public static List<Finding> in(Traffic traffic, Routes routes, Causes causes) {
        var bySite = traffic.requests().stream().collect(groupingBy(SampledRequest::site));
        List<Finding> found = new ArrayList<>();
        for (Site site : routes.sites().values()) {
            var requests = bySite.getOrDefault(site.hosts().getFirst(), List.of());
            Findings of = new Findings(site, requests, traffic.seconds());
            // The owner and other signed-in visitors cannot avoid the origin, so they are not
            // blamed.
            of.groups(
                            each -> each.isPrivate() ? "" : each.client(),
                            MIN_CLIENT_REQUESTS,
                            MIN_CLIENT_PERCENT)
                    .forEach(own -> of.client(own, routes, causes));
            of.groups(Findings::cause, MIN_REQUESTS, MIN_PERCENT).forEach(of::shortLifetime);
            found.addAll(of.found);
        }
        found.sort(Comparator.comparingLong(Finding::requests).reversed());

        return found.stream().limit(MAX_FINDINGS).toList();
    }

    /**
     * Groups the origin requests by a key, and returns the groups that reach both the minimum count
     * and the minimum percentage. Requests with an empty key are ignored.
     */
    private Stream<List<SampledRequest>> groups(
            Function<SampledRequest, String> by, int min, int minPercent) {
        long least = Math.max(min, count(fetched) * minPercent / 100);
        var groups = fetched.stream().collect(groupingBy(by));
        groups.remove("");
        return groups.values().stream().filter(group -> count(group) >= least);
    }

    /**
     * Returns a grouping key that is the same for requests with the same fix, or an empty string if
     * the request has no fix.
     */
    private static String cause(SampledRequest request) {

        boolean hasFix = !request.reason().isEmpty() && isPlain(path(request.url()));

        return hasFix ? request.reason() + " " + folder(request) : "";
    }

    private void client(List<SampledRequest> own, Routes routes, Causes causes) {
        String client = own.getFirst().client();
        InetAddress address = AddressRange.parse(client).first();
        boolean isLocal = isLocal(address, client);
        boolean isAlone = all.stream().allMatch(each -> each.client().equals(client));
        String url = top(own, SampledRequest::url, 1).getFirst();
        Route route = causes.report(url).map(UrlReport::route).orElse(null);
        boolean isBlocked = route != null && !route.access().permits(address);
        if ((isLocal && isAlone) || routes.trusts(address) || isBlocked) {
            return;
        }
        List<String> agents = top(own, SampledRequest::agent, SHARED_AGENTS);
        boolean isShared = isAlone || agents.size() == SHARED_AGENTS;
        boolean isLimited = route != null && !route.access().rateLimits().isEmpty();
        List<SampledRequest> ofPage = where(own, each -> each.url().equals(url));
        String warning = isShared ? PROXY : "";
        List<Fix> fixes = new ArrayList<>();
        // Offer no fix for an address that is both private and shared. It is most likely a proxy,
        // so limiting or blocking it would lock out legitimate visitors.
        if (!isLocal || !isShared) {
            if (canLimit(route, path(url)) && percent(ofPage, own) >= 50) {
                fixes.add(fix(Relief.LIMIT, ofPage, List.of(path(url)), warning));
            }
            fixes.add(fix(Relief.BLOCK, own, List.of(client), warning));
        }
        String title =
                percent(own, fetched)
                        + " % of origin requests for "
                        + HostMap.inWords(name())
                        + " come from ";
        String text =
                "It mostly requests " + path(url) + (isLimited ? ", which has a rate limit," : "");
        text +=
                " and identifies itself as \""
                        + agents.getFirst().replace('"', '\'')
                        + "\"."
                        + warning;
        add(client, title + client, text, own, fixes);
    }

    /** Returns whether a rate limit can be added for this path without side effects. */
    private static boolean canLimit(@Nullable Route route, String path) {
        // If the route is unknown or lifts a rate limit, the new limit might replace a stricter
        // one.
        return route != null
                && route.applied().stream()
                        .noneMatch(each -> each.rule().lifts(RouteKey.RATE_LIMIT))
                && route.access().rateLimits().isEmpty()
                && isPlain(path)
                // A limit for the home page would cover the whole site.
                && !path.equals("/");
    }

    private static boolean isLocal(InetAddress address, String text) {
        return address.isLoopbackAddress() || address.isSiteLocalAddress() || text.startsWith("fd");
    }

    private void shortLifetime(List<SampledRequest> some) {
        String folder = folder(some.getFirst());
        // A page that receives writes probably contains a form, whose token must not be
        // cached for longer.
        Set<String> written =
                all.stream()
                        .filter(each -> !READS.contains(each.method()))
                        .map(each -> path(each.url()))
                        .collect(Collectors.toSet());
        var readOnly = where(some, each -> !written.contains(path(each.url())));
        List<String> paths = top(readOnly, each -> path(each.url()), MAX_PATHS);
        List<Fix> fixes = new ArrayList<>();
        if (!paths.isEmpty()) {
            var listed = where(some, each -> paths.contains(path(each.url())));
            fixes.add(fix(Relief.KEEP, listed, paths.stream().sorted().toList(), ""));
        }
        // A longer lifetime can safely be applied to pages outside the sample, because it does
        // not make any additional responses cacheable.
        if (paths.size() > 1
                && !folder.equals("/")
                && written.stream().noneMatch(path -> path.startsWith(folder))) {
            String warning = " The change also affects pages in the folder that were not analyzed.";
            fixes.add(fix(Relief.KEEP, some, List.of(folder + "**"), warning));
        }
        List<String> named = top(some, each -> path(each.url()), 2);
        String host = name().equals(HostMap.ANY) ? "" : name();
        String place = host + (named.size() == 1 ? named.getFirst() : folder + "*");
        add(
                cause(some.getFirst()),
                "A short lifetime causes needless revalidation of " + place,
                "The content is revalidated repeatedly but has not changed.",
                some,
                fixes);
    }

    private void add(
            String id, String title, String cause, List<SampledRequest> some, List<Fix> fixes) {
        String url = topPath(some).example();
        String text = cause + " That caused " + cost(some);
        found.add(
                new Finding(
                        name() + " " + id,
                        name(),
                        "",
                        false,
                        title,
                        text,
                        url,
                        count(some),
                        fixes));
    }

    /**
     * Builds a fix. The subjects replace any placeholder in the remedy's setting. If it has no
     * placeholder, the subjects are the paths to which the setting applies.
     */
    private Fix fix(
            Relief relief, List<SampledRequest> saved, List<String> subjects, String warning) {
        boolean areValues = relief.settings.contains("%s");
        List<String> paths = areValues ? List.of() : subjects;
        List<String> settings =
                areValues
                        ? subjects.stream().map(relief.settings::formatted).toList()
                        : List.of(relief.settings.split(" "));

        String scope = paths.size() > 1 ? " for " + paths.size() + " URLs" : "";
        return new Fix(
                relief.label + (subjects.getFirst().endsWith("**") ? " for the folder" : scope),
                "This change would have saved up to " + cost(saved),
                relief.risk.formatted(String.join(", ", subjects)) + warning,
                paths,
                settings,
                Advice.command(name(), settings, paths));
    }

    private String cost(List<SampledRequest> some) {
        long millis =
                SampledRequest.top(some, _ -> "", TopEntry::requests, 1).getFirst().originMs();
        return "%d origin requests (%d %%) and %s of waiting in the last %s."
                .formatted(
                        count(some),
                        percent(some, fetched),
                        Diagnosis.duration(millis),
                        Diagnosis.duration(seconds * 1000));
    }

    private String name() {
        return site.hosts().getFirst();
    }

    static TopEntry topPath(List<SampledRequest> some) {
        return SampledRequest.topPaths(some, TopEntry::requests, 1).getFirst();
    }

    static List<String> top(
            List<SampledRequest> some, Function<SampledRequest, String> by, int limit) {
        return SampledRequest.top(some, by, TopEntry::requests, limit).stream()
                .map(TopEntry::name)
                .toList();
    }

    private static List<SampledRequest> where(
            List<SampledRequest> some, Predicate<SampledRequest> test) {
        return some.stream().filter(test).toList();
    }

    static long count(List<SampledRequest> some) {
        return Math.round(some.stream().mapToDouble(SampledRequest::weight).sum());
    }

    private static long percent(List<SampledRequest> part, List<SampledRequest> whole) {
        return 100 * count(part) / count(whole);
    }

    static String path(String url) {
        return url.replaceFirst("^\\w+://[^/]*", "");
    }

    private static boolean isPlain(String path) {
        return !path.isEmpty() && PLAIN_PATH.matcher(path).matches();
    }

    /**
     * Returns the top-level directory of a request's path, such as "/img/", or "/" if the path has
     * only one segment.
     */
    private static String folder(SampledRequest request) {
        String path = path(request.url());
        return path.substring(0, Math.max(path.indexOf('/', 1), 0) + 1);
    }
}
