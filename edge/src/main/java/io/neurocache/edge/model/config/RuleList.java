package io.neurocache.edge.model.config;

import io.neurocache.base.Sha256;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Combination.Matched;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a site, or the general ones. Finds the route of a request.
 *
 * <p>A request is matched against every rule. Combining those that match costs far more than a hit,
 * so the results are kept in a tree: each matching rule leads one node down. Clients can reach
 * exponentially many nodes, so the tree is dropped when it is full.
 *
 * <p>Safe from any thread; takes no lock once a combination is known.
 */
final class RuleList {
    private static final List<RouteKey<?>> OF_CACHE_KEY =
            List.of(
                    RouteKey.IGNORE_QUERY,
                    RouteKey.SORT_QUERY,
                    RouteKey.SHARE_HOSTS,
                    RouteKey.LIFT);

    /** The maximum number of nodes for each rule. Ordinary requests need one or two. */
    private static final int MAX_NODES_PER_RULE = 16;

    final List<Rule> rules;
    private final List<String> hosts;
    private final boolean namesHosts;

    /** The origins that get some paths as they are, so that the rules speak of their pages. */
    private final List<OriginAddress> directOrigins;

    /**
     * The fields that any forward-auth copies. The origin trusts them on all paths. Credentials are
     * not among them, because it checks those itself.
     */
    private final List<String> identityFields;

    private final ToIntFunction<String> series;
    private volatile Node root = new Node(null, null);

    /** Guarded by this. */
    private int nodeCount;

    /** The rules that have matched so far: those of its parent, and one more. */
    private static final class Node {
        final @Nullable Node parent;
        final @Nullable Matched last;
        volatile Node[] children = {};
        volatile @Nullable Route route;

        Node(@Nullable Node parent, @Nullable Matched last) {
            this.parent = parent;
            this.last = last;
        }
    }

    /** Creates the rules for the hosts of a site, or the general ones for none. */
    RuleList(List<Rule> rules, List<String> hosts, ToIntFunction<String> series) {
        this.rules = rules;
        this.hosts = hosts;
        this.namesHosts = rules.stream().anyMatch(rule -> !rule.conditions().host().isEmpty());
        this.series = series;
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

    /** Returns the route of a request, or null if no rule gives it an origin or a redirect. */
    @Nullable Route match(String requested, UrlPath path, RequestHead request) {
        String authority = namesHosts ? HostMap.normalized(requested) : requested;
        Route route = match(authority, path, request, List.of());
        UrlChange rewrite = route == null ? null : route.rewrite();
        if (route == null
                || rewrite == null
                || Collections.disjoint(route.origins(), directOrigins)) {
            return route;
        }
        // A rewrite gives a page of the origin a second URL. The restrictions of the first apply.
        String target = rewrite.apply(path.target());
        RequestHead rewritten = request.withTarget(target);
        Route direct = match(authority, UrlPath.of(target), rewritten, List.of());
        if (direct == null || direct.restrictions().isEmpty()) {
            return route;
        }
        // The route is no exception from an error that is only for the new path.
        Rule refusal = direct.refusal();
        return refusal != null && refusal.match(authority, path, request) == Match.NONE
                ? direct
                : match(authority, path, request, direct.restrictions());
    }

    /** Matches all rules. Those that are given count as possible matches at least. */
    private @Nullable Route match(
            String authority, UrlPath path, RequestHead request, List<Rule> possible) {
        Node node = root;
        for (int index = 0; index < rules.size(); index++) {
            Rule rule = rules.get(index);
            Match match = rule.match(authority, path, request);
            if (match != Match.NONE) {
                node = child(node, rule, match);
            } else if (possible.contains(rule)) {
                node = child(node, rule, Match.POSSIBLE);
            }
        }
        Route route = node.route;
        if (route == null) {
            List<Matched> matched = new ArrayList<>();
            for (Node each = node; each != null && each.last != null; each = each.parent) {
                matched.add(each.last);
            }
            var combination = new Combination(matched.reversed(), identityFields);
            route = new Route(combination, null, hosts, series);
            node.route = route;
        }
        return route.hasDestination() ? route : null;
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

    /** Adds a node. Two threads may add equal ones, of which the second is never found again. */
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

    /** Returns the normalizers that requests for a URL may have, whatever their fields are. */
    List<KeyNormalizer> normalizers(String authority, UrlPath path) {
        List<Rule> matching =
                rules.stream()
                        .filter(rule ->
                                rule.conditions().allowHost(authority)
                                        && rule.pattern().matches(path.literal()))
                        .toList();
        return combinations(List.of(matching));
    }

    /** Returns the normalizers that any URL may have, except the one that changes nothing. */
    List<KeyRule> keyRules(String host) {
        StringBuilder text = new StringBuilder();
        for (Rule rule : rules) {
            List<RouteKey<?>> keys = OF_CACHE_KEY.stream().filter(rule::has).toList();
            text.append(keys.isEmpty() ? "" : rule.describe(keys));
        }
        String version = HexFormat.of().formatHex(Sha256.of(text.toString()), 0, Long.BYTES);
        return combinations(rules.stream().map(List::of).toList()).stream()
                .filter(each -> !each.equals(KeyNormalizer.NONE))
                .map(each -> new KeyRule(host, version, each))
                .toList();
    }

    /** Returns each combination of the values that any of some lists of rules may give the keys. */
    private static List<KeyNormalizer> combinations(List<List<Rule>> lists) {
        List<KeyNormalizer> normalizers = new ArrayList<>();
        for (var parameters : allValues(lists, RouteKey.IGNORE_QUERY)) {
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

    /** Returns the values that a key may have, if any of the rules with conditions may match. */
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

    /** Returns a rule with the route of requests that only match it and those that cover it. */
    private Routes.Listed listed(Rule rule) {
        List<Matched> matched =
                rules.stream()
                        .filter(other -> other.covers(rule))
                        .map(other -> new Matched(other, Match.CERTAIN))
                        .toList();
        Route route = new Route(new Combination(matched, identityFields), rule, hosts, series);
        String names = hosts.isEmpty() ? rule.conditions().host() : String.join(", ", hosts);
        return new Routes.Listed(names, rule, route);
    }
}
