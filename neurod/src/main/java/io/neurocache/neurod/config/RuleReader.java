package io.neurocache.neurod.config;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.AccessRules.RateLimit;
import io.neurocache.edge.model.config.BroaderRules;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.FixedResponse;
import io.neurocache.edge.model.config.NameKind;
import io.neurocache.edge.model.config.NamedPattern;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.TlsSettings;
import io.neurocache.edge.model.config.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the routes, sites and presets in origins.yaml into {@link Rule}s, and rejects keys that
 * would have no effect. The available keys are defined by {@link RouteKey}.
 */
final class RuleReader {
    static final Glob EVERYTHING = Glob.of("**");

    /// `routes` applies settings to the requests that meet all of a route's conditions:
    ///
    /// | key | meaning |
    /// |---|---|
    /// | `path` | The path matches this [pattern](#patterns), or one in a list of up to 64. |
    /// | `host` | The request is for this host, on any port. |
    /// | `method` | The request uses one of these methods. `GET` also matches `HEAD`. |
    /// | `header`, `cookie`, `query` | The request has this header, cookie or parameter, written as `NAME` or `NAME=VALUE`. |
    /// | `client` | The client has one of up to 1,000 IP addresses or ranges. |
    ///
    /// With only a `NAME`, any value matches. In values, and in the names of cookies and
    /// parameters, `*` matches any text. In GET and HEAD requests, `cookie: "*"` ignores [known
    /// harmless cookies](caching.md#credentials). Requests that match a header, cookie, query or
    /// client condition are cached separately, unless the route sets or lifts only access keys,
    /// `headers` or `name`. The conditions `host`, `header`, `cookie` and `query` take one value
    /// each, so use several routes, or alternatives such as `User-Agent=*{GPTBot,ClaudeBot}*`.
    private static final String ROUTES = "routes";

    /// With `exact: on`, a route's [restrictions](#spellings) do not extend to the paths below its
    /// pattern. By default, they do.
    private static final String EXACT = "exact";

    static final List<String> CONDITION_KEYS =
            List.of("host", "method", "header", "cookie", "query", "client");

    private static final int MAX_PATHS = 64;
    private static final int MAX_CLIENTS = 1000;

    private static final List<RouteKey<?>> BESIDE_ORIGIN =
            RouteKey.all().stream()
                    .filter(key -> key.scope() == RouteKey.Scope.BESIDE_ORIGIN)
                    .toList();
    private static final List<RouteKey<?>> DESTINATIONS =
            RouteKey.all().stream().filter(RouteKey::isDestination).toList();
    private static final List<String> SITE_ROUTE_KEYS = routeKeys("path", EXACT);

    private int rateLimitCount;

    /** Returns the given keys, followed by the keys that every rule accepts. */
    static List<String> keys(String... more) {
        Stream<String> common =
                RouteKey.all().stream()
                        .filter(key ->
                                !key.equals(RouteKey.SHARE_HOSTS) && !key.equals(RouteKey.OBSERVE))
                        .map(RouteKey::name);
        return Stream.concat(Stream.concat(Stream.of(more), common), Stream.of("s3-credentials"))
                .distinct()
                .toList();
    }

    /**
     * Returns the given keys, followed by the condition keys and the keys that every rule accepts.
     */
    static List<String> routeKeys(String... more) {
        return keys(Stream.concat(Stream.of(more), CONDITION_KEYS.stream()).toArray(String[]::new));
    }

    /**
     * Reads the list of routes under a key. Each route must be a mapping that uses only the keys in
     * {@code known}.
     */
    static List<Rule> list(
            YamlMapping parent,
            String key,
            List<String> known,
            Function<YamlMapping, List<Rule>> reader) {
        List<Rule> rules = new ArrayList<>();
        parent.forEach(
                key, "a list of routes", "a route", known, it -> rules.addAll(reader.apply(it)));
        return rules;
    }

    /** Reads the routes of a site or preset. */
    List<Rule> routes(YamlMapping site, Function<YamlMapping, Rule.Source> source) {
        return list(site, ROUTES, SITE_ROUTE_KEYS, each -> siteRoute(each, source.apply(each)));
    }

    private List<Rule> siteRoute(YamlMapping mapping, Rule.Source source) {
        if (!mapping.has("path") && CONDITION_KEYS.stream().noneMatch(mapping::has)) {
            mapping.addAtStart(
                    "a route requires a condition, such as a path or a cookie; put settings for all"
                            + " requests on the site itself");
        }
        return route(mapping, "path", source);
    }

    /**
     * Reads a route and returns one rule for each of its paths. If the route has errors, the result
     * is incomplete.
     */
    List<Rule> route(YamlMapping mapping, String pathKey, Rule.Source source) {
        List<Glob> paths = mapping.list(pathKey, MAX_PATHS, Glob::of, NameKind.PATH);
        Conditions conditions = conditions(mapping);
        boolean isExact = mapping.string(EXACT, Units::parseOnOrOff, false);
        mapping.requireFor(EXACT, pathKey);
        int before = mapping.errors.count();
        int earlierLimits = rateLimitCount;
        List<Rule> rules = new ArrayList<>();
        for (Glob path : paths.isEmpty() ? List.of(EVERYTHING) : paths) {
            if (mapping.errors.count() == before
                    && rules.stream().noneMatch(rule -> rule.pattern().covers(path))) {
                // Reset the counter so that all paths of the route share one rate limit.
                rateLimitCount = earlierLimits;
                Rule empty = new Rule(path, conditions, source);
                rules.add(read(mapping, isExact ? empty.exact() : empty));
            }
        }
        return rules;
    }

    private static Conditions conditions(YamlMapping mapping) {
        String host = mapping.string("host", OriginsFile::host);
        Conditions conditions =
                (host == null ? Conditions.NONE : Conditions.ofHost(host))
                        .and(
                                Conditions.ofMethods(
                                        mapping.strings(
                                                "method", Conditions::method, NameKind.METHOD)))
                        .and(
                                Conditions.ofClients(
                                        mapping.list("client", MAX_CLIENTS, AddressRange::parse)));
        for (NamedPattern.Place place : NamedPattern.Place.values()) {
            Conditions named =
                    mapping.name(Units.label(place), text -> Conditions.of(place, text), place);
            conditions = named == null ? conditions : conditions.and(named);
        }
        return conditions;
    }

    /**
     * Returns a copy of {@code empty} with the settings from the mapping. If the mapping has
     * errors, the result is incomplete.
     */
    Rule read(YamlMapping mapping, Rule empty) {
        int before = mapping.errors.count();
        Rule rule = empty.withKeysOf(mapping);
        List<OriginAddress> origins = rule.get(RouteKey.ORIGIN, List.of());
        List<Integer> weights = rule.find(RouteKey.WEIGHTS);
        if (weights != null
                && !origins.isEmpty()
                && mapping.errors.count() == before
                && weights.size() != origins.size()) {
            mapping.addAtValue(
                    "weights",
                    "\"weights\" must contain one number for each of the %s origins"
                            .formatted(origins.size()));
        }
        rejectIneffectiveKeys(mapping, rule);
        Directories.checkKeys(mapping, rule);
        RateLimit limit = rule.find(RouteKey.RATE_LIMIT);
        if (limit != null) {
            var own = new RateLimit(limit.requests(), limit.period(), ++rateLimitCount);
            rule = rule.with(RouteKey.RATE_LIMIT, own);
        }
        TlsSettings tls = mapping.originTls(origins);
        rule = tls == null ? rule : rule.with(RouteKey.ORIGIN_TLS, tls);
        return Buckets.OF_PROCESS.withAccess(rule, mapping, "origin");
    }

    /** Reports keys that would have no effect because another key is present or missing. */
    private static void rejectIneffectiveKeys(YamlMapping mapping, Rule rule) {
        for (RouteKey<?> key : BESIDE_ORIGIN) {
            if (mapping.has(key.name()) && !mapping.has("origin")) {
                mapping.addAtKey(
                        key.name(),
                        "\""
                                + key.name()
                                + "\" requires \"origin\" to be set in the same route or site");
            }
        }
        if (rule.has(RouteKey.TTL) && rule.has(RouteKey.DEFAULT_TTL)) {
            mapping.addAtKey(
                    "default-ttl",
                    "\"default-ttl\" has no effect when \"ttl\" is set; remove one of them");
        }
        if (mapping.has("ttl") && !rule.get(RouteKey.CACHE, true)) {
            mapping.addAtKey(
                    "ttl", "\"ttl\" has no effect when \"cache\" is off; remove one of them");
        }
        List<RouteKey<?>> destinations = DESTINATIONS.stream().filter(rule::has).toList();
        if (destinations.size() > 1) {
            String first = destinations.getFirst().name();
            String last = destinations.getLast().name();
            String advice =
                    rule.source().isSite() && first.equals("origin")
                            ? "to keep the origin for later, put \"%s\" in a route with path \"/**\"%s"
                                    .formatted(
                                            last,
                                            mapping.isShared()
                                                    ? " (with neuroctl site set, add --path '/**')"
                                                    : "")
                            : "move it to the routes that need it";
            if (rule.find(RouteKey.RESPOND) instanceof FixedResponse(int status, String body)
                    && status >= 400
                    && body.isEmpty()) {
                advice += "; visitors see an empty page unless you also set \"error-page\"";
            }
            mapping.addAtKey(
                    first,
                    "\"%s\" has no effect when combined with \"%s\"; %s"
                            .formatted(first, last, advice));
        }
    }

    /**
     * Checks the rules in combination, and adds an error for each route that is shadowed by another
     * rule or depends on a missing setting.
     */
    static void checkEffects(List<Rule> rules, YamlMapping parent) {
        var broader = new BroaderRules(rules);
        boolean hasErrorPage = rules.stream().anyMatch(rule -> rule.has(RouteKey.ERROR_PAGE));
        // Stop when the list of errors is full, because thousands of copies of one route would all
        // be compared with each other.
        for (int index = 0; index < rules.size() && !parent.errors.isFull(); index++) {
            Rule rule = rules.get(index);
            List<Rule> covering = broader.of(rule);
            String error =
                    rule.get(RouteKey.INTERCEPT_ERRORS, false) && !hasErrorPage
                            ? "\"intercept-errors\" has no effect unless \"error-page\" is set"
                            : missingLocation(rule, covering);
            if (error == null && rule.source().preset().isEmpty() && !rule.source().isSite()) {
                error = error(rule, covering);
            }
            if (error != null) {
                parent.addAtRule(rule, error);
            }
        }
    }

    private static @Nullable String missingLocation(Rule rule, List<Rule> covering) {
        FixedResponse fixed = rule.find(RouteKey.RESPOND);
        return fixed != null && fixed.lacksLocation(covering.stream())
                ? "a response with status "
                        + fixed.status()
                        + " requires a Location header; add one with the \"headers\" setting, or"
                        + " use \"redirect\" instead"
                : null;
    }

    /**
     * Returns the error in one of the operator's routes, or null if it has none.
     *
     * @param covering the rules that cover the route's rule, including that rule, in their order
     */
    private static @Nullable String error(Rule rule, List<Rule> covering) {
        for (Rule first : covering.subList(0, covering.indexOf(rule))) {
            for (RouteKey<?> key : rule.keys()) {
                if (first.hides(rule, key) && !reachesFurther(rule, first, key)) {
                    return ("%s in %s is never used because the route on line %d matches the same"
                                    + " requests and comes first; swap them")
                            .formatted(key.name(), describe(rule), first.source().line());
                }
            }
        }
        if (covering.stream()
                .noneMatch(other -> other.keys().stream().anyMatch(RouteKey::isDestination))) {
            return describe(rule)
                    + " requires an origin because it does not inherit one from a broader route";
        }
        long own = rule.get(RouteKey.MAX_UPLOAD, 0L);
        Rule smaller =
                covering.stream()
                        .filter(other -> other.get(RouteKey.MAX_UPLOAD, own) < own)
                        .findFirst()
                        .orElse(null);
        if (smaller != null
                && covering.stream().noneMatch(other -> other.lifts(RouteKey.MAX_UPLOAD))) {
            return ("max-upload in %s is never reached because line %s sets a lower limit; add"
                            + " \"lift: max-upload\"")
                    .formatted(describe(rule), smaller.source().line());
        }
        Rule decider =
                covering.stream()
                        .filter(other -> other.has(RouteKey.CACHE) || other.lifts(RouteKey.CACHE))
                        .findFirst()
                        .orElse(rule);
        boolean hasLifetime =
                Stream.of(RouteKey.TTL, RouteKey.TTL_BY_STATUS, RouteKey.DEFAULT_TTL)
                        .anyMatch(rule::has);
        return hasLifetime && !decider.equals(rule) && !decider.get(RouteKey.CACHE, true)
                ? ("the lifetime in %s is never used because line %s turns the cache off; add"
                                + " \"cache: on\"")
                        .formatted(describe(rule), decider.source().line())
                : null;
    }

    private static String describe(Rule rule) {
        return "the route for " + ConfigErrors.quoted(rule.pattern().pattern());
    }

    /**
     * Returns whether a restriction still applies to the subpaths of its route, even though an
     * earlier rule overrides it for the path itself.
     */
    private static boolean reachesFurther(Rule rule, Rule first, RouteKey<?> key) {
        return rule.isRestriction(key)
                && !rule.isExact()
                && (first.isExact() || !first.isRestriction(key))
                && !first.pattern().pattern().endsWith("**");
    }
}
