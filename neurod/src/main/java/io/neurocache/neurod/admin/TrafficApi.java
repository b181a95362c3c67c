package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.admin.AdminReply.SiteTraffic;
import io.neurocache.cluster.admin.AdminReply.TopEntry;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.advice.Audits;
import io.neurocache.neurod.advice.Causes;
import io.neurocache.neurod.advice.Findings;
import io.neurocache.neurod.advice.ImageAdvice;
import io.neurocache.neurod.advice.PageViews;
import io.neurocache.neurod.common.http.NodeReplies;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.monitoring.metrics.NodeMetrics;
import io.neurocache.neurod.monitoring.metrics.SiteHistory;
import io.neurocache.neurod.monitoring.metrics.SiteHistory.Period;
import io.neurocache.neurod.traffic.SampledRequest;
import io.neurocache.neurod.traffic.SiteCounts;
import io.neurocache.neurod.traffic.Traffic;
import io.neurocache.neurod.traffic.TrafficSampler.Window;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves traffic statistics and findings for the sites by combining the histories and request
 * samples of all nodes. Its methods block, and are called on worker threads after the client has
 * been authorized.
 */
record TrafficApi(
        NodeMetrics.Parts node,
        Supplier<SiteHistory> history,
        RelayApi relay,
        Supplier<Origins> origins) {
    /**
     * The number of sampled requests to collect across the cluster. Each node is asked for an equal
     * share, but never for fewer than {@link #MIN_SAMPLE} requests.
     */
    private static final int MAX_SAMPLE = 4_096;

    private static final int MIN_SAMPLE = 128;
    private static final int DEFAULT_LIMIT = 10;
    private static final int MAX_LIMIT = 100;
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int MAX_TIMEOUT_MILLIS = 60_000;

    /** The maximum number of sites whose history is included in one response. */
    private static final int MAX_HISTORIES = 12;

    private static final Map<String, Period> PERIODS =
            Arrays.stream(Period.values())
                    .collect(Collectors.toMap(each -> each.text, each -> each));

    private static final Map<String, ToLongFunction<TopEntry>> MEASURES =
            Map.of(
                    "requests", TopEntry::requests,
                    "origin", TopEntry::origin,
                    "errors", TopEntry::errors,
                    "bytes", TopEntry::bytes,
                    "time", TopEntry::originMs);

    private static final Map<String, Function<SampledRequest, String>> FILTERS =
            Map.of(
                    "url", SampledRequest::url,
                    "client", SampledRequest::client,
                    "agent", SampledRequest::agent,
                    "status", TrafficApi::status,
                    "reason", SampledRequest::reason);

    AdminReply.Traffic lists(Query query, boolean isAdmin)
            throws RequestException, IOException, InterruptedException {
        ToLongFunction<TopEntry> by = query.choice("by", MEASURES, "requests");
        int limit = query.count("limit", DEFAULT_LIMIT, MAX_LIMIT);
        String site = siteOf(query.text("site"));
        NodeReplies<Traffic> replies = collect(query, window(query), false);
        Traffic traffic = sum(replies, isAdmin);
        SortedSet<Integer> missing = new TreeSet<>(replies.missingNodes());
        List<SiteTraffic> sites = sites(query, hostsBySite(site), traffic, missing);
        List<SampledRequest> all = new ArrayList<>(traffic.requests());
        FILTERS.forEach((name, value) -> {
            if (query.values().containsKey(name)) {
                all.removeIf(each -> !value.apply(each).equals(query.text(name)));
            }
        });
        var misses = all.stream().filter(each -> !each.reason().isEmpty()).toList();
        return new AdminReply.Traffic(
                traffic.seconds(),
                traffic.isEstimated(),
                List.copyOf(missing),
                sites,
                SampledRequest.topPaths(all, by, limit),
                SampledRequest.top(all, SampledRequest::client, by, limit),
                SampledRequest.top(all, SampledRequest::agent, by, limit),
                SampledRequest.top(all, TrafficApi::status, by, limit),
                SampledRequest.top(misses, SampledRequest::reason, by, limit));
    }

    private static Traffic sum(NodeReplies<Traffic> replies, boolean isAdmin) {
        Traffic all = Traffic.sum(replies.values());
        return isAdmin ? all : all.withoutPersonalQueries();
    }

    private static Window window(Query query) throws RequestException {
        return period(query).sampled;
    }

    private static Period period(Query query) throws RequestException {
        return query.choice("window", PERIODS, Period.HOUR.text);
    }

    private static String status(SampledRequest request) {
        return Integer.toString(request.status());
    }

    /**
     * Returns the hosts of the given site, or of all sites if {@code only} is empty. Routes that
     * belong to no site are reported together as one site.
     */
    private Map<String, List<String>> hostsBySite(String only) {
        Routes routes = origins.get().routes();
        Map<String, List<String>> hosts = new TreeMap<>();
        if (!routes.list().isEmpty()) {
            hosts.put(HostMap.ANY, List.of());
        }
        routes.sites().values().forEach(site -> hosts.put(site.hosts().getFirst(), site.hosts()));
        hosts.keySet().removeIf(site -> !only.isEmpty() && !only.equals(site));
        return hosts;
    }

    /**
     * Returns the totals for the given sites, with the busiest first. If the query asks for
     * histories, they are fetched in a second round and only for the busiest sites, so that the
     * responses stay small even with thousands of sites.
     *
     * @param missing the nodes that have failed to respond, to which this method may add
     */
    private List<SiteTraffic> sites(
            Query query, Map<String, List<String>> hosts, Traffic traffic, Set<Integer> missing)
            throws RequestException, IOException, InterruptedException {
        ClusterCounts totals = collectCounts(query, List.of(), missing);
        List<String> names = new ArrayList<>(hosts.keySet());
        names.sort(Comparator.comparingLong(name -> -totals.total(name).requests()));
        List<String> charted =
                names.stream()
                        .limit(query.text("history").equals("true") ? MAX_HISTORIES : 0)
                        .toList();
        ClusterCounts details = charted.isEmpty() ? totals : collectCounts(query, charted, missing);
        Period period = period(query);
        long now = System.currentTimeMillis() / 1_000;
        var samples =
                traffic.requests().stream().collect(Collectors.groupingBy(SampledRequest::site));
        Map<String, Site> configured = new HashMap<>();
        origins.get()
                .routes()
                .sites()
                .values()
                .forEach(site -> configured.put(site.hosts().getFirst(), site));
        boolean isOnlySite = origins.get().routes().hasOneSite();
        List<SiteTraffic> sites = new ArrayList<>();
        for (String name : names) {
            boolean isCharted = charted.contains(name);
            SiteCounts total = (isCharted ? details : totals).total(name);
            Site site = configured.get(name);
            List<SampledRequest> sample = samples.getOrDefault(name, List.of());
            sites.add(
                    new SiteTraffic(
                            name,
                            PageViews.of(site, isOnlySite, total.pages(), sample, causes()),
                            total.requests(),
                            total.cached(),
                            total.misses(),
                            total.origin().requests(),
                            total.errors(),
                            total.bytes(),
                            total.savedRequests(),
                            total.cachedBytes(),
                            traffic.savedMillis(name, Math.max(0, total.savedRequests())),
                            total.savings(),
                            ImageAdvice.of(site, isOnlySite, sample, causes()),
                            describe(hosts.getOrDefault(name, List.of())),
                            isCharted ? details.points(name, period, now) : List.of()));
        }
        return sites;
    }

    private List<AdminReply.Site> describe(List<String> hosts) {
        Origins current = origins.get();
        return hosts.stream()
                // The site may have been removed while the other nodes were reporting.
                .filter(current.routes().sites().hosts()::contains)
                .map(host ->
                        OriginsJson.site(
                                current, node.edge(), host, node.certificates().failure(host)))
                .toList();
    }

    /**
     * Collects the {@link #counts} of all nodes. Nodes that are already {@code missing} are
     * skipped, so that an unresponsive node delays the result only once.
     */
    private ClusterCounts collectCounts(Query query, List<String> sites, Set<Integer> missing)
            throws RequestException, IOException, InterruptedException {
        String names = URLEncoder.encode(String.join(",", sites), UTF_8);
        String path = "/admin/counts?window=" + period(query).text + "&sites=" + names;
        SortedMap<Integer, Callable<ClusterCounts.OfNode>> nodes = new TreeMap<>();
        for (Reply.Member member : relay.members()) {
            nodes.put(member.id(), () -> relay.get(member, path, ClusterCounts.OfNode.class));
        }
        nodes.put(node.raft().status().node(), () -> counts(Query.of(path)));
        nodes.keySet().removeAll(missing);
        int millis = query.count("timeout", TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS);
        var replies = NodeReplies.of(nodes, Duration.ofMillis(millis));
        missing.addAll(replies.missingNodes());
        return new ClusterCounts(replies.values());
    }

    /**
     * Returns this node's history for the comma-separated sites in the {@code sites} parameter. If
     * that parameter is empty, the result contains a single total for every site instead.
     */
    ClusterCounts.OfNode counts(Query query) throws RequestException {
        Period period = period(query);
        SiteHistory own = history.get();
        long now = System.currentTimeMillis() / 1_000;
        String sites = query.text("sites");
        Stream<SiteHistory.Interval> intervals =
                sites.isEmpty()
                        ? own.sites().stream().map(site -> own.total(site, period, now))
                        : Stream.of(sites.split(","))
                                .limit(MAX_HISTORIES)
                                .flatMap(site -> own.intervals(site, period, now).stream());
        return new ClusterCounts.OfNode(intervals.toList());
    }

    AdminReply.Findings findings(Query query, boolean isAdmin)
            throws RequestException, IOException, InterruptedException {
        NodeReplies<Traffic> replies = collect(query, Window.MINUTES, true);
        var found = Findings.in(sum(replies, isAdmin), origins.get().routes(), causes());
        return new AdminReply.Findings(found, replies.missingNodes());
    }

    /**
     * Combines all nodes' checks of cached responses, for the site in the {@code site} parameter or
     * for all sites.
     */
    AdminReply.Audit audit(Query query) throws RequestException, IOException, InterruptedException {
        Set<String> sites = hostsBySite(siteOf(query.text("site"))).keySet();
        SortedMap<Integer, Callable<Audits>> nodes = new TreeMap<>();
        relay.members()
                .forEach(each ->
                        nodes.put(each.id(), () -> relay.get(each, "/admin/checks", Audits.class)));
        nodes.put(node.raft().status().node(), () -> Audits.of(node.edge()));
        var replies =
                NodeReplies.of(
                        nodes,
                        Duration.ofMillis(
                                query.count("timeout", TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS)));
        return Audits.combine(sites, replies);
    }

    /** Returns this node's sample of the last day's requests to a URL's site. */
    List<SampledRequest> sampleOfSite(UrlReport report) {
        Site site = report.site();
        return site == null
                ? List.of()
                : read(site.hosts().getFirst(), Window.DAY, MAX_SAMPLE, false).requests();
    }

    private Causes causes() {
        RequestHead none = new RequestHead("GET", "https", "", "/", Fields.EMPTY);
        return new Causes(url -> node.edge().explain(node.traffic().inFull(url), none));
    }

    private Traffic read(String site, Window window, int size, boolean hasCauses) {
        Traffic traffic = node.traffic().read(site, window, size).under(node.edge().routes());
        return hasCauses ? traffic.withReasons(causes()::of) : traffic;
    }

    /** Collects traffic samples from all nodes for the site in the {@code site} parameter. */
    private NodeReplies<Traffic> collect(Query query, Window window, boolean hasCauses)
            throws RequestException, IOException, InterruptedException {
        String site = siteOf(query.text("site"));
        int millis = query.count("timeout", TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS);
        List<Reply.Member> members = relay.members();
        int size = Math.max(MIN_SAMPLE, MAX_SAMPLE / Math.max(1, members.size()));
        String path =
                "/admin/sample?site=%s&window=%s&size=%d&causes=%b"
                        .formatted(URLEncoder.encode(site, UTF_8), window.text, size, hasCauses);
        SortedMap<Integer, Callable<Traffic>> nodes = new TreeMap<>();
        members.forEach(each -> nodes.put(each.id(), () -> relay.get(each, path, Traffic.class)));
        nodes.put(node.raft().status().node(), () -> read(site, window, size, hasCauses));
        return NodeReplies.of(nodes, Duration.ofMillis(millis));
    }

    private String siteOf(String host) throws RequestException {
        if (host.isEmpty() || host.equals(HostMap.ANY)) {
            return host;
        }
        Site site = origins.get().routes().sites().find(host);
        if (site == null) {
            throw new RequestException(404, "No site is configured for this host.");
        }
        return site.hosts().getFirst();
    }

    /** Returns this node's traffic sample in response to a request from another node. */
    Traffic sample(Query query) throws RequestException {
        int size = query.count("size", MAX_SAMPLE, MAX_SAMPLE);
        return read(query.text("site"), window(query), size, query.text("causes").equals("true"));
    }
}
