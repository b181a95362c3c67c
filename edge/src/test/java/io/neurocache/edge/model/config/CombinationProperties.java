package io.neurocache.edge.model.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.AccessRules.RateLimit;
import io.neurocache.edge.model.config.NamedPattern.Place;
import io.neurocache.edge.testing.Rules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;

/** Checks that neither an additional rule nor an equivalent URL can bypass a restriction. */
class CombinationProperties {
    private static final Rule SITE =
            new Rule(Glob.of("**"), Conditions.NONE, new Rule.Source(1, "", true))
                    .with(RouteKey.ORIGIN, origin("a"));

    private static final List<Glob> PATTERNS =
            List.of("**", "/admin{,/**}", "/admin/users", "/*/users", "*.csv", "/shop/**", "/login")
                    .stream()
                    .map(Glob::of)
                    .toList();

    private static final List<Conditions> CONDITIONS =
            List.of(
                    Conditions.NONE,
                    Conditions.ofHost("example.com"),
                    Conditions.ofMethods(List.of("GET")),
                    Conditions.of(Place.COOKIE, "my_session*"),
                    Conditions.of(Place.QUERY, "preview=on"),
                    Conditions.of(Place.HEADER, "X-Role=guest"));

    private static final List<UnaryOperator<Rule>> KEYS =
            List.of(
                    rule -> rule.with(RouteKey.ALLOW, List.of(AddressRange.parse("10.0.0.0/8"))),
                    rule -> rule.with(RouteKey.ALLOW, List.of(AddressRange.parse("0.0.0.0/0"))),
                    rule -> rule.with(RouteKey.DENY, List.of(AddressRange.parse("192.0.2.1"))),
                    rule -> rule.with(RouteKey.BASIC_AUTH, Map.of("ann", "hash")),
                    rule -> rule.with(RouteKey.BASIC_AUTH, Map.of("bo", "hash")),
                    rule -> rule.with(RouteKey.RATE_LIMIT, limit(1)),
                    rule -> rule.with(RouteKey.RATE_LIMIT, limit(1000)),
                    rule -> rule.with(RouteKey.CACHE, false),
                    rule -> rule.with(RouteKey.PREFETCH, Prefetch.OFF),
                    rule -> rule.with(RouteKey.REQUEST_HEADERS, Rules.fields(Map.of("X-User", ""))),
                    rule -> rule.with(RouteKey.TTL, Duration.ofHours(1)),
                    rule -> rule.with(RouteKey.DEFAULT_TTL, Duration.ofHours(1)),
                    rule -> rule.with(RouteKey.HEADERS, Rules.fields(Map.of("X-A", "b"))),
                    rule -> rule.with(RouteKey.ORIGIN, origin("b")));

    private static final List<UnaryOperator<Rule>> LIFTS =
            List.of(
                    rule -> rule.with(RouteKey.CACHE, true),
                    rule -> rule.with(RouteKey.LIFT, List.of("allow")),
                    rule -> rule.with(RouteKey.LIFT, List.of("basic-auth", "rate-limit")));

    /** Alternative spellings of a path, each of which some common server treats as equivalent. */
    private static final List<UnaryOperator<String>> PATH_SPELLINGS =
            List.of(
                    path -> path.toUpperCase(Locale.ROOT),
                    path -> path.replace("s", "%73"),
                    path -> path.replace("s", "%2573"),
                    path -> path.replace("/", "//"),
                    path -> path.replace("/", "/;a/"),
                    path -> path.replaceAll("(?<=\\w)/", "%2F"),
                    path -> path.replaceAll("(?<=\\w)/", "%5C"),
                    path -> path.replaceAll("(?<=\\w)/", "./"),
                    path -> "/index.php" + path,
                    path -> path + "/",
                    path -> path + ";.csv",
                    path -> path + "%3F.csv");

    private static List<OriginAddress> origin(String name) {
        return List.of(OriginAddress.parse("http://" + name + ".example.com"));
    }

    private static RateLimit limit(int requests) {
        return new RateLimit(requests, Duration.ofMinutes(1), requests);
    }

    private static Arbitrary<Rule> rules(List<UnaryOperator<Rule>> keys) {
        return Combinators.combine(
                        Arbitraries.of(PATTERNS),
                        Arbitraries.of(CONDITIONS),
                        Arbitraries.of(keys).list().ofMaxSize(3))
                .as((pattern, conditions, chosen) -> {
                    Rule rule = new Rule(pattern, conditions, Rule.Source.NONE);
                    for (UnaryOperator<Rule> key : chosen) {
                        rule = key.apply(rule);
                    }
                    return rule;
                });
    }

    @Provide
    Arbitrary<Rule> ruleWithoutLifts() {
        return rules(KEYS);
    }

    @Provide
    Arbitrary<List<Rule>> lists() {
        List<UnaryOperator<Rule>> all = new ArrayList<>(KEYS);
        all.addAll(LIFTS);
        return rules(all).list().ofMaxSize(6);
    }

    @Provide
    Arbitrary<List<Rule>> listsWithoutLifts() {
        return rules(KEYS).list().ofMaxSize(6);
    }

    @Provide
    Arbitrary<String> paths() {
        return Arbitraries.of(
                "/admin", "/admin/users", "/admin/users.csv", "/shop/users", "/login");
    }

    @Provide
    Arbitrary<UnaryOperator<String>> spellings() {
        return Arbitraries.of(PATH_SPELLINGS);
    }

    /** Returns a request that literally matches the conditions selected by the given bits. */
    private static RequestHead request(String path, int bits) {
        return new RequestHead(
                (bits & 1) == 0 ? "GET" : "POST",
                "https",
                "example.com",
                (bits & 2) == 0 ? path : path + "?preview=on",
                Fields.of(
                        "Cookie",
                        (bits & 4) == 0 ? "a=b" : "my_session=1",
                        "X-Role",
                        (bits & 8) == 0 ? "none" : "guest"));
    }

    /** Returns an equivalent request in which everything except the path is spelled differently. */
    private static RequestHead respelled(String path, int bits) {
        return new RequestHead(
                (bits & 1) == 0 ? "HEAD" : "post",
                "https",
                "Example.COM.:8443",
                (bits & 2) == 0 ? path : path + "?a;%70review=ON",
                Fields.of(
                        "Cookie",
                        (bits & 4) == 0 ? "a=b" : "a=b;\tmy.session=1",
                        "x_role",
                        (bits & 8) == 0 ? "none" : "a, Guest"));
    }

    private static Route route(Routes routes, RequestHead request) {
        return Objects.requireNonNull(
                routes.match(request.authority(), UrlPath.of(request.target()), request));
    }

    /** Returns the restrictions that the given rules and the site impose on a request. */
    private static Set<Object> restrictions(List<Rule> rules, RequestHead request) {
        List<Rule> all = new ArrayList<>(rules);
        all.add(SITE);
        Route route = route(new Routes(all), request);
        Set<Object> found = new HashSet<>(route.access().rateLimits());
        found.addAll(route.access().users());
        route.access().allow().forEach(list -> found.add("allow " + list));
        route.access().deny().forEach(list -> found.add("deny " + list));
        found.addAll(route.requestFields().names());
        if (!route.isCached()) {
            found.add("not cached");
        }
        if (!route.mayPrefetch()) {
            found.add("not prefetched");
        }
        return found;
    }

    private static void assertKept(Set<Object> before, Set<Object> after) {
        assertThat(after).as(() -> before + " became " + after).containsAll(before);
    }

    @Property(tries = 100)
    void addingARouteNeverBypassesARestriction(
            @ForAll("lists") List<Rule> rules,
            @ForAll("ruleWithoutLifts") Rule added,
            @ForAll @IntRange(max = 6) int position,
            @ForAll("paths") String path,
            @ForAll("spellings") UnaryOperator<String> spelling,
            @ForAll @IntRange(max = 15) int bits) {
        List<Rule> more = new ArrayList<>(rules);
        more.add(Math.min(position, rules.size()), added);

        for (RequestHead request :
                List.of(request(path, bits), respelled(spelling.apply(path), bits))) {
            assertKept(restrictions(rules, request), restrictions(more, request));
        }
    }

    @Property(tries = 100)
    void equivalentUrlNeverBypassesARestriction(
            @ForAll("lists") List<Rule> rules,
            @ForAll("paths") String path,
            @ForAll("spellings") UnaryOperator<String> spelling,
            @ForAll @IntRange(max = 15) int bits) {
        assertKept(
                restrictions(rules, request(path, bits)),
                restrictions(rules, respelled(spelling.apply(path), bits)));
    }

    @Property(tries = 200)
    void rewriteNeverBypassesARestriction(
            @ForAll("listsWithoutLifts") List<Rule> rules,
            @ForAll("paths") String path,
            @ForAll @IntRange(max = 15) int bits) {
        Glob alias = Glob.of("/alias/**");
        List<Rule> more = new ArrayList<>(rules);
        more.addFirst(
                new Rule(alias, Conditions.NONE, Rule.Source.NONE)
                        .with(RouteKey.REWRITE, UrlChange.of(alias, "/**"))
                        .with(RouteKey.ORIGIN, origin("a")));

        assertKept(
                restrictions(rules, request(path, bits)),
                restrictions(more, request("/alias" + path, bits)));
    }

    @Example
    void combinationsAreRememberedUpToALimit() {
        List<Rule> rules = new ArrayList<>();
        for (int bit = 0; bit < 10; bit++) {
            rules.add(
                    new Rule(Glob.of("**"), Conditions.of(Place.QUERY, "p" + bit), Rule.Source.NONE)
                            .with(RouteKey.RATE_LIMIT, limit(bit + 1)));
        }
        rules.add(SITE);
        Routes routes = new Routes(rules);
        Route plain = route(routes, request("/a", 0));
        assertSame(plain, route(routes, request("/b", 0)));

        for (int bits = 0; bits < 1 << 10; bits++) {
            int chosen = bits;
            String query =
                    IntStream.range(0, 10)
                            .filter(bit -> (chosen >> bit & 1) != 0)
                            .mapToObj(bit -> "p" + bit)
                            .collect(Collectors.joining("&"));
            Route route = route(routes, request("/a?" + query, 0));
            assertEquals(Integer.bitCount(bits), route.access().rateLimits().size());
            assertFalse(route.isConditional());
        }
        assertNotSame(plain, route(routes, request("/a", 0)));
    }
}
