package io.neurocache.edge.model.config;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.glob.GlobIndex;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.model.config.Combination.Matched;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ordered list of rules that finds the route for a request. Each site has its own list, and one
 * more list holds the rules that do not belong to a site.
 *
 * <p>A request is matched against the rules that the {@link GlobIndex} finds for its path.
 * Combining the matching rules costs far more than serving a cache hit, so the resulting routes are
 * cached in a tree in which each matching rule leads to a child node. Clients could create
 * exponentially many nodes, so the tree is discarded when it reaches its size limit.
 *
 * <p>This class is thread-safe, and looking up a cached route takes no lock.
 */
final class RuleList {
    private static final List<RouteKey<?>> OF_CACHE_KEY =
            List.of(
                    RouteKey.IGNORE_QUERY,
                    RouteKey.SORT_QUERY,
                    RouteKey.SHARE_HOSTS,
                    RouteKey.LIFT);

    /** The maximum number of tree nodes per rule. Ordinary traffic needs only one or two. */
    private static final int MAX_NODES_PER_RULE = 16;

    private static final int MAX_NODES = 16_000;

    /**
     * The number of a site's redirects up to which each has its own traffic counters. More of them
     * would use up the node's counters, and leave none for other routes.
     */
    private static final int MAX_COUNTED_REDIRECTS = 100;

    /**
     * The rule that rejects a request whose path cannot be safely substituted into a rewrite or
     * redirect target.
     */
    private static final Rule UNSAFE_PATH =
            new Rule(Glob.of("**"), Conditions.NONE, Rule.Source.NONE)
                    .with(RouteKey.RESPOND, FixedResponse.parse("400 This path is not valid."));

    final List<Rule> rules;
    final RuleIndex index;
    private final List<String> hosts;
    private final LocalState local;

    /** The result of {@link #listed}, which merely checking a file does not need. */
    private volatile @Nullable List<Routes.Listed> listed;

    private volatile Node root = new Node(null, null, null);

    /** The number of nodes in the tree, guarded by {@code this}. */
    private int nodeCount;

    /**
     * A tree node that represents a sequence of matched rules, consisting of its parent's rules
     * followed by {@code last}.
     */
    private static final class Node {
        final @Nullable Node parent;
        final @Nullable Matched last;

        /** The parent's child for the same rule and another certainty, if there is one. */
        final @Nullable Node sibling;

        final Map<Rule, Node> children = new ConcurrentHashMap<>();
        volatile @Nullable Route route;
        volatile @Nullable Route routeForFiles;

        Node(@Nullable Node parent, @Nullable Matched last, @Nullable Node sibling) {
            this.sibling = sibling;
            this.parent = parent;
            this.last = last;
        }
    }

    /**
     * Creates the rule list for a site. If the rules do not belong to a site, {@code hosts} is
     * empty.
     */
    RuleList(List<Rule> rules, List<String> hosts, LocalState local) {
        this(new RuleIndex(rules), hosts, local);
    }

    private RuleList(RuleIndex index, List<String> hosts, LocalState local) {
        this.rules = index.rules;
        this.index = index;
        this.hosts = hosts;
        this.local = local;
    }

    /** Returns a list of the same rules for use by the node that has the given state. */
    RuleList withLocalState(LocalState state) {
        return new RuleList(index, hosts, state);
    }

    /**
     * Returns the route for a request, or null if no matching rule provides an origin, redirect or
     * fixed response.
     */
    @Nullable Route match(
            String requested, UrlPath path, RequestHead request, @Nullable InetAddress client) {
        String authority = index.namesHosts ? HostMap.normalized(requested) : requested;
        Route route = matchWithRewrite(authority, path, request, client);
        if (route == null || !route.staticSite().isOn() || !mayGetPage(route, path, request)) {
            return route;
        }
        String alias = StaticSite.alias(path);
        Route direct =
                matchWithRewrite(authority, UrlPath.of(alias), request.withTarget(alias), client);
        return withRestrictionsOf(direct, route, authority, path, request, client);
    }

    /**
     * Returns whether a static site may answer a request with an HTML file. A route that changes
     * the deciding headers can turn any request into a navigation.
     */
    private static boolean mayGetPage(Route route, UrlPath path, RequestHead request) {
        return StaticSite.mayBePage(path.target())
                || StaticSite.wantsPage(request.fields(), path.target())
                || route.changesDestination();
    }

    private @Nullable Route matchWithRewrite(
            String authority, UrlPath path, RequestHead request, @Nullable InetAddress client) {
        Route route = match(authority, path, request, client, List.of());
        if (route == null) {
            return null;
        }
        Redirect redirect = route.redirect();
        UrlChange change = redirect == null ? route.rewrite() : redirect.change();
        boolean isAlias =
                change != null && !Collections.disjoint(route.origins(), index.directOrigins);
        if (change == null || (!isAlias && change.template() == null)) {
            return route;
        }
        String target = change.apply(path.target());
        if (target == null) {
            return routeOf(child(root, UNSAFE_PATH, Match.CERTAIN));
        }
        Route direct =
                isAlias
                        ? match(
                                authority,
                                UrlPath.of(target),
                                request.withTarget(target),
                                client,
                                List.of())
                        : null;
        return withRestrictionsOf(direct, route, authority, path, request, client);
    }

    /**
     * Adds the restrictions of a resource's direct route to another route, because a rewrite or a
     * static site makes that resource reachable under a second URL.
     */
    private @Nullable Route withRestrictionsOf(
            @Nullable Route direct,
            Route route,
            String authority,
            UrlPath path,
            RequestHead request,
            @Nullable InetAddress client) {
        if (direct == null || direct.restrictions().isEmpty()) {
            return route;
        }
        // If a rule rejects the rewritten path but not the original path, the rewrite must not
        // bypass that rule.
        Rule refusal = direct.refusal();
        return refusal != null && refusal.match(authority, path, request, client) == Match.NONE
                ? direct
                : match(
                        authority,
                        path,
                        request,
                        client,
                        Stream.concat(direct.restrictions().stream(), route.restrictions().stream())
                                .toList());
    }

    /**
     * Matches a request against all rules. The rules in {@code possible} are treated as possible
     * matches even if they do not match.
     */
    private @Nullable Route match(
            String authority,
            UrlPath path,
            RequestHead request,
            @Nullable InetAddress client,
            List<Rule> possible) {
        int[] always = index.patterns.unindexed();
        int[] found = index.patterns.find(path);
        found = possible.isEmpty() ? found : GlobIndex.union(found, index.positionsOf(possible));
        Node node = root;
        // Merge the two arrays in place, because their union would be allocated for each request.
        int left = 0;
        int right = 0;
        while (left < always.length || right < found.length) {
            int position = Math.min(GlobIndex.at(always, left), GlobIndex.at(found, right));
            left += GlobIndex.at(always, left) == position ? 1 : 0;
            right += GlobIndex.at(found, right) == position ? 1 : 0;
            Rule rule = rules.get(position);
            Match match = rule.match(authority, path, request, client);
            if (match != Match.NONE) {
                node = child(node, rule, match);
            } else if (possible.contains(rule)) {
                node = child(node, rule, Match.POSSIBLE);
            }
        }
        Route route = routeOf(node);
        boolean hasKeyCookies = route != null && !route.cookieFilter().keyed().isEmpty();
        return hasKeyCookies && StaticFiles.hasExtension(path.target())
                ? routeForFiles(node)
                : route;
    }

    private @Nullable Route routeOf(Node node) {
        Route route = node.route;
        if (route == null) {
            route = newRoute(combination(node));
            node.route = route;
        }
        return route.hasDestination() ? route : null;
    }

    private Route routeForFiles(Node node) {
        Route route = node.routeForFiles;
        if (route == null) {
            route = newRoute(combination(node).forFiles());
            node.routeForFiles = route;
        }
        return route;
    }

    private Route newRoute(Combination combination) {
        List<Rule> literal = combination.literal();
        boolean sharesCounters =
                index.redirectCount > MAX_COUNTED_REDIRECTS
                        && !literal.isEmpty()
                        && !isListed(literal.getFirst());
        LocalState state =
                sharesCounters ? local.countingAs(hosts.getFirst() + " redirects") : local;
        return new Route(combination, null, hosts, index.revision, state);
    }

    private Combination combination(Node node) {
        List<Matched> matched = new ArrayList<>();
        for (Node each = node; each != null && each.last != null; each = each.parent) {
            matched.add(each.last);
        }
        return Combination.of(matched.reversed(), index.identityFields);
    }

    private Node child(Node parent, Rule rule, Match match) {
        for (Node child = parent.children.get(rule); child != null; child = child.sibling) {
            Matched last = child.last;
            if (last != null && last.match() == match) {
                return child;
            }
        }
        return add(parent, new Matched(rule, match));
    }

    /**
     * Adds a node to the tree. If two threads race to add the same node, the duplicate is harmless
     * because lookups always find the later node.
     */
    private synchronized Node add(Node parent, Matched last) {
        if (++nodeCount > Math.min(MAX_NODES, MAX_NODES_PER_RULE * rules.size())) {
            root = new Node(null, null, null);
            nodeCount = 0;
        }
        Node child = new Node(parent, last, parent.children.get(last.rule()));
        parent.children.put(last.rule(), child);
        return child;
    }

    /**
     * Returns every key normalizer that could apply to a URL, depending on the request's headers.
     */
    List<KeyNormalizer> normalizers(String authority, UrlPath path) {
        return combinations(List.of(index.matchingLiterally(authority, path)));
    }

    /**
     * Returns a key rule for every normalizer that these rules can produce, except for the
     * normalizer that leaves URLs unchanged. The key rules have an empty host.
     */
    List<KeyRule> keyRules() {
        StringBuilder text = new StringBuilder();
        for (Rule rule : rules) {
            List<RouteKey<?>> keys = OF_CACHE_KEY.stream().filter(rule::has).toList();
            text.append(keys.isEmpty() && !rule.hasFileOrigin() ? "" : rule.describe(keys));
        }
        String version = HexFormat.of().formatHex(Sha256.of(text.toString()), 0, Long.BYTES);
        return combinations(rules.stream().map(List::of).toList()).stream()
                .filter(each -> !each.equals(KeyNormalizer.NONE))
                .map(each -> new KeyRule("", version, each))
                .toList();
    }

    /**
     * Returns a normalizer for each combination of {@code ignore-query}, {@code sort-query} and
     * {@code share-hosts} values that the given rule lists can produce.
     */
    private static List<KeyNormalizer> combinations(List<List<Rule>> lists) {
        List<KeyNormalizer> normalizers = new ArrayList<>();
        var ignored = new LinkedHashSet<>(allValues(lists, RouteKey.IGNORE_QUERY));
        if (ignored.contains(List.of())
                && lists.stream().flatMap(List::stream).anyMatch(rule -> rule.hasFileOrigin())) {
            ignored.add(KeyNormalizer.TRACKING);
        }
        for (var parameters : ignored) {
            for (boolean isSorted : allValues(lists, RouteKey.SORT_QUERY)) {
                for (String host : allValues(lists, RouteKey.SHARE_HOSTS)) {
                    normalizers.add(new KeyNormalizer(parameters, isSorted, host));
                }
            }
        }
        return normalizers;
    }

    private static <T> List<T> allValues(List<List<Rule>> lists, RouteKey<T> key) {
        return lists.stream().flatMap(rules -> values(rules, key).stream()).distinct().toList();
    }

    /**
     * Returns all values that a key could have, given that each conditional rule may or may not
     * match.
     */
    private static <T> Set<T> values(List<Rule> rules, RouteKey<T> key) {
        Set<T> values = new LinkedHashSet<>();
        for (Rule rule : rules) {
            T value = rule.find(key);
            if (value != null) {
                values.add(value);
                if (!rule.conditions().dependOnRequest()) {
                    return values;
                }
            } else if (rule.lifts(key)) {
                values.add(key.defaultValue());
            }
        }
        values.add(key.defaultValue());
        return values;
    }

    /** Returns this list's part of {@link Routes#all}. */
    List<Routes.Listed> listed() {
        List<Routes.Listed> known = listed;
        if (known == null) {
            var broader = new BroaderRules(rules);
            known =
                    rules.stream()
                            .filter(this::isListed)
                            .map(rule -> listed(rule, broader.of(rule)))
                            .toList();
            listed = known;
        }
        return known;
    }

    private boolean isListed(Rule rule) {
        return hosts.isEmpty() || !rule.onlyRedirects();
    }

    /**
     * Pairs a rule with the route for a request that matches only that rule and the broader rules
     * that include it.
     */
    private Routes.Listed listed(Rule rule, List<Rule> covering) {
        List<Matched> matched =
                covering.stream().map(other -> new Matched(other, Match.CERTAIN)).toList();
        // Recognizing an application must not add route names to the metrics.
        Rule named = rule.source().isRecognized() ? null : rule;
        Route route =
                new Route(
                        Combination.of(matched, index.identityFields),
                        named,
                        hosts,
                        index.revision,
                        local);
        String names = hosts.isEmpty() ? rule.conditions().host() : String.join(", ", hosts);
        return new Routes.Listed(names, rule, route);
    }
}
