package io.neurocache.edge.model.config;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.StaticFiles;
import io.neurocache.edge.model.config.Combination.Matched;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ordered list of rules that finds the route for a request. Each site has its own list, and one
 * more list holds the rules that do not belong to a site.
 *
 * <p>A request is matched against every rule. Combining the matching rules costs far more than
 * serving a cache hit, so the resulting routes are cached in a tree in which each matching rule
 * leads to a child node. Clients could create exponentially many nodes, so the tree is discarded
 * when it reaches its size limit.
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

    /**
     * The rule that rejects a request whose path cannot be safely substituted into a rewrite or
     * redirect target.
     */
    private static final Rule UNSAFE_PATH =
            new Rule(Glob.of("**"), Conditions.NONE, Rule.Source.NONE)
                    .with(RouteKey.RESPOND, FixedResponse.parse("400 This path is not valid."));

    final List<Rule> rules;

    /** The {@linkplain Routes#revision revision} of these rules. */
    final int revision;

    private final List<String> hosts;
    private final boolean namesHosts;

    /**
     * The origins that receive some requests without a rewrite. For these origins, the rules'
     * patterns refer directly to the origin's own paths.
     */
    private final List<OriginAddress> directOrigins;

    /**
     * The headers that any {@code forward-auth} setting copies to the origin. They are removed from
     * client requests on all paths, because the origin trusts them everywhere. Authorization and
     * Cookie are excluded, because the origin verifies those headers itself.
     */
    private final List<String> identityFields;

    private final LocalState local;
    private volatile Node root = new Node(null, null);

    /** The number of nodes in the tree, guarded by {@code this}. */
    private int nodeCount;

    /**
     * A tree node that represents a sequence of matched rules, consisting of its parent's rules
     * followed by {@code last}.
     */
    private static final class Node {
        final @Nullable Node parent;
        final @Nullable Matched last;
        volatile Node[] children = {};
        volatile @Nullable Route route;
        volatile @Nullable Route routeForFiles;

        Node(@Nullable Node parent, @Nullable Matched last) {
            this.parent = parent;
            this.last = last;
        }
    }

    /**
     * Creates the rule list for a site. If the rules do not belong to a site, {@code hosts} is
     * empty.
     */
    RuleList(List<Rule> rules, List<String> hosts, LocalState local) {
        this.rules = rules;
        this.revision = rules.stream().map(rule -> rule.describe(rule.keys())).toList().hashCode();
        this.hosts = hosts;
        this.namesHosts = rules.stream().anyMatch(rule -> !rule.conditions().host().isEmpty());
        this.local = local;
        this.identityFields =
                rules.stream()
                        .map(rule -> rule.find(RouteKey.FORWARD_AUTH))
                        .filter(Objects::nonNull)
                        .flatMap(service -> service.copied().stream())
                        .filter(name -> !name.matches("(?i)Authorization|Cookie"))
                        .distinct()
                        .toList();
        this.directOrigins =
                rules.stream()
                        .filter(rule -> !rule.has(RouteKey.REWRITE))
                        .flatMap(rule -> rule.get(RouteKey.ORIGIN, List.of()).stream())
                        .distinct()
                        .toList();
    }

    /**
     * Returns the route for a request, or null if no matching rule provides an origin, redirect or
     * fixed response.
     */
    @Nullable Route match(
            String requested, UrlPath path, RequestHead request, @Nullable InetAddress client) {
        String authority = namesHosts ? HostMap.normalized(requested) : requested;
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
        boolean isAlias = change != null && !Collections.disjoint(route.origins(), directOrigins);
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
        Node node = root;
        for (int index = 0; index < rules.size(); index++) {
            Rule rule = rules.get(index);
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
            route = new Route(combination(node), null, hosts, revision, local);
            node.route = route;
        }
        return route.hasDestination() ? route : null;
    }

    private Route routeForFiles(Node node) {
        Route route = node.routeForFiles;
        if (route == null) {
            route = new Route(combination(node).forFiles(), null, hosts, revision, local);
            node.routeForFiles = route;
        }
        return route;
    }

    private Combination combination(Node node) {
        List<Matched> matched = new ArrayList<>();
        for (Node each = node; each != null && each.last != null; each = each.parent) {
            matched.add(each.last);
        }
        return Combination.of(matched.reversed(), identityFields);
    }

    private Node child(Node parent, Rule rule, Match match) {
        for (Node child : parent.children) {
            Matched last = child.last;
            if (last != null && last.rule().equals(rule) && last.match() == match) {
                return child;
            }
        }
        return add(new Node(parent, new Matched(rule, match)), parent);
    }

    /**
     * Adds a node to the tree. If two threads race to add the same node, the duplicate is harmless
     * because lookups always find the first node.
     */
    private synchronized Node add(Node child, Node parent) {
        if (++nodeCount > MAX_NODES_PER_RULE * rules.size()) {
            root = new Node(null, null);
            nodeCount = 0;
        }
        Node[] children = Arrays.copyOf(parent.children, parent.children.length + 1);
        children[children.length - 1] = child;
        parent.children = children;
        return child;
    }

    /**
     * Returns every key normalizer that could apply to a URL, depending on the request's headers.
     */
    List<KeyNormalizer> normalizers(String authority, UrlPath path) {
        List<Rule> matching =
                rules.stream()
                        .filter(rule ->
                                rule.conditions().allowHost(authority)
                                        && rule.pattern().matches(path.literal()))
                        .toList();
        return combinations(List.of(matching));
    }

    /**
     * Returns a key rule for every normalizer that these rules can produce, except for the
     * normalizer that leaves URLs unchanged.
     */
    List<KeyRule> keyRules(String host) {
        StringBuilder text = new StringBuilder();
        for (Rule rule : rules) {
            List<RouteKey<?>> keys = OF_CACHE_KEY.stream().filter(rule::has).toList();
            text.append(keys.isEmpty() && !rule.hasFileOrigin() ? "" : rule.describe(keys));
        }
        String version = HexFormat.of().formatHex(Sha256.of(text.toString()), 0, Long.BYTES);
        return combinations(rules.stream().map(List::of).toList()).stream()
                .filter(each -> !each.equals(KeyNormalizer.NONE))
                .map(each -> new KeyRule(host, version, each))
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

    List<Routes.Listed> listed() {
        return rules.stream().map(this::listed).toList();
    }

    /**
     * Pairs a rule with the route for a request that matches only that rule and the broader rules
     * that include it.
     */
    private Routes.Listed listed(Rule rule) {
        List<Matched> matched =
                rules.stream()
                        .filter(other -> other.covers(rule))
                        .map(other -> new Matched(other, Match.CERTAIN))
                        .toList();
        // Recognizing an application must not add route names to the metrics.
        Rule named = rule.source().isRecognized() ? null : rule;
        Route route =
                new Route(Combination.of(matched, identityFields), named, hosts, revision, local);
        String names = hosts.isEmpty() ? rule.conditions().host() : String.join(", ", hosts);
        return new Routes.Listed(names, rule, route);
    }
}
