package io.neurocache.edge.model.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.KeyNormalizer.Parameters;
import io.neurocache.edge.testing.Rules;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the cache keys that routes produce for URLs. */
final class RouteKeysTest {
    private static final List<OriginAddress> ORIGIN =
            List.of(OriginAddress.parse("http://127.0.0.1:9000"));

    private static Rule rule(Conditions conditions, KeyNormalizer normalizer) {
        return Rules.of(Glob.of("**"), ORIGIN)
                .when(conditions)
                .with(RouteKey.IGNORE_QUERY, normalizer.parameters())
                .with(RouteKey.SORT_QUERY, normalizer.sortsQuery())
                .with(RouteKey.SHARE_HOSTS, normalizer.host());
    }

    private static Route route(Conditions conditions, KeyNormalizer normalizer) {
        return new Routes(List.of(rule(conditions, normalizer))).all().getFirst().route();
    }

    private static KeyNormalizer ignoring(boolean sorts, String... patterns) {
        return new KeyNormalizer(
                Arrays.stream(patterns).map(Parameters::parse).toList(), sorts, "");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/p|/p",
                "/p?|/p",
                "/p?utm_source=mail|/p",
                "/p?a=1&utm_source=mail&utm_x=y&b|/p?a=1&b",
                "/p?fbclid=/x/y&a=1|/p?a=1",
                "/p?a=utm_source&UTM_source=1|/p?a=utm_source&UTM_source=1",
                "/p?&&a&&|/p?a",
                "/p?utm_source|/p",
                "/p?utm%5Fsource=1&utm_%E2%82%AC%0A|/p",
                "/p?utm%255Fsource=1|/p?utm%255Fsource=1",
                "/p?a=1;utm_source=2|/p?a=1;utm_source=2",
                "/p?utm_source=1;admin=2|/p",
            })
    void ignoredParametersAreNotPartOfTheKey(String target, String kept) {
        Route route = route(Conditions.NONE, ignoring(false, "utm_*", "fbclid"));

        assertEquals("https://a.example" + kept, route.pageKey("https", "a.example", target));
        assertEquals("http://a.example" + kept, route.pageKey("http", "a.example", kept));
    }

    @Test
    void lastMatchingParameterPatternWins() {
        Route route = route(Conditions.NONE, ignoring(false, "*", "!{page,p*}", "print"));

        assertEquals(
                "https://a/?p=1&page=2", route.pageKey("https", "a", "/?x=/&p=1&page=2&print"));
    }

    @Test
    void anEncodedParameterCanBeKeptByEitherSpelling() {
        Route route = route(Conditions.NONE, ignoring(false, "*", "!$top", "!page%5B*"));

        assertEquals(
                "https://a/?%24top=5&page%5Bsize%5D=9",
                route.pageKey("https", "a", "/?%24top=5&x&page%5Bsize%5D=9"));
    }

    @Test
    void parameterSortIsStable() {
        Route route = route(Conditions.NONE, ignoring(true));

        assertEquals(
                "https://a/?a=2&a=1&a-b=3&b=0", route.pageKey("https", "a", "/?b=0&a=2&a-b=3&a=1"));
    }

    @ParameterizedTest
    @CsvSource({"a b", "a+b"})
    void aPatternMatchesEverySpellingOfASpace(String pattern) {
        String target = "/p?a%20b=1&a+b=2&a%2Bb=3";

        assertEquals("/p?ab", ignoring(false, pattern).target(target + "&ab"));
        assertEquals(target, ignoring(false, "*", "!" + pattern).target(target + "&ab"));
    }

    @ParameterizedTest
    @CsvSource({
        "page%5B*, page[a]=1&page%5Ba%5D=2&page%5ba%5d=3",
        "a b+c, a+b+c=1&a%20b%20c=2&a%20b%2Bc=3",
        "%C3%A4, %C3%A4=1&%c3%a4=2",
        "%2A, *=1&%2a=2",
        "?, a=1&%61=2",
    })
    void aPatternTreatsAllEncodingsOfANameAlike(String pattern, String query) {
        String target = "/p?" + query;

        assertEquals("/p?ab", ignoring(false, pattern).target(target + "&ab"));
        assertEquals(target, ignoring(false, "*", "!" + pattern).target(target + "&ab"));
    }

    @Test
    void aWildcardDoesNotMatchPartOfAnEscape() {
        assertEquals("/p?%61=1", ignoring(false, "*1").target("/p?%61=1&%31=2"));
    }

    @Test
    void aRouteWithConditionsHasItsOwnCopies() {
        Conditions beta = Conditions.of(NamedPattern.Place.COOKIE, "beta=a b");
        Route route = route(beta, KeyNormalizer.NONE);

        assertEquals("https://a/p#conditional", route.pageKey("https", "a", "/p"));
        assertEquals("a.js#conditional", route.variantOf("a.js"));
    }

    @Test
    void aPurgeOfAUrlNamesTheKeysOfAllRoutes() {
        Conditions beta = Conditions.of(NamedPattern.Place.COOKIE, "beta");
        KeyNormalizer shared =
                new KeyNormalizer(List.of(Parameters.parse("utm_*")), false, "a.example");
        Site site =
                new Site(
                        List.of("a.example", "www.a.example"),
                        false,
                        false,
                        List.of(
                                Rules.of(Glob.of("img/**"), ORIGIN),
                                rule(beta, shared),
                                rule(Conditions.NONE, shared),
                                rule(Conditions.NONE, shared)));
        Routes routes =
                new Routes(
                        new HostMap<>(Map.of("a.example", site, "www.a.example", site)),
                        List.of(rule(beta, KeyNormalizer.NONE)),
                        List.of());

        assertEquals(
                List.of("//www.a.example/p?utm_x=1&a", "//a.example/p?a"),
                routes.keysOf("https://WWW.a.example/p?utm_x=1&a"));
        assertEquals(List.of("//a.example/img/a"), routes.keysOf("http://a.example/img/a"));
        assertEquals(List.of("a.js"), routes.keysOf("a.js"));
        assertEquals(
                List.of("//a.example/x/", "//www.a.example/x/"),
                routes.prefixesOf("//www.a.example/x/"));
        assertEquals(List.of("//b.example/x/"), routes.prefixesOf("//b.example/x/"));
    }

    @Test
    void liftingStaleWhenPartitionedRestoresTheDefault() {
        Rule all =
                Rules.of(Glob.of("**"), ORIGIN)
                        .with(RouteKey.STALE_WHEN_PARTITIONED, Duration.ZERO);
        Rule images =
                new Rule(Glob.of("img/**"), Conditions.NONE, Rule.Source.NONE)
                        .with(RouteKey.LIFT, List.of("stale-when-partitioned"));

        assertEquals(0, new Routes(List.of(all)).longestStaleNanos());
        assertEquals(
                Duration.ofHours(1).toNanos(),
                new Routes(List.of(images, all)).longestStaleNanos());
    }

    @Test
    void purgeMatchesKeysOfShadowedRules() {
        Site exact =
                new Site(
                        List.of("www.example.com"),
                        false,
                        false,
                        List.of(rule(Conditions.NONE, KeyNormalizer.NONE)));
        Site wildcard =
                new Site(
                        List.of("*.example.com"),
                        false,
                        false,
                        List.of(rule(Conditions.NONE, ignoring(false, "z"))));
        Routes routes =
                new Routes(
                        new HostMap<>(Map.of("www.example.com", exact, "*.example.com", wildcard)),
                        List.of(rule(Conditions.NONE, ignoring(true))),
                        List.of());

        assertEquals(
                List.of("//www.example.com/?z&a", "//www.example.com/?a", "//www.example.com/?a&z"),
                routes.keysOf("//www.example.com/?z&a"));
    }

    @Test
    void differentKeyRulesDoNotShareResponses() {
        long plain = route(Conditions.NONE, KeyNormalizer.NONE).identity();
        long ignoring = route(Conditions.NONE, ignoring(false, "utm_*")).identity();

        assertNotEquals(plain, ignoring);
        assertEquals(ignoring, route(Conditions.NONE, ignoring(false, "utm_*")).identity());
    }

    @Test
    void differentHostGroupsDoNotShareResponses() {
        assertNotEquals(
                sharedBy("example.com", "www.example.com"),
                sharedBy("example.com", "m.example.com"));
    }

    private static long sharedBy(String... hosts) {
        Rule shared = rule(Conditions.NONE, new KeyNormalizer(List.of(), false, hosts[0]));
        Site site = new Site(List.of(hosts), false, false, List.of(shared));
        return new Routes(new HostMap<>(Map.of(hosts[0], site)), List.of(), List.of())
                .all()
                .getFirst()
                .route()
                .identity();
    }

    @Test
    void limitsTheNumberOfPatterns() {
        List<Parameters> many = Collections.nCopies(65, Parameters.parse("a"));

        assertThrows(IllegalArgumentException.class, () -> new KeyNormalizer(many, false, ""));
    }
}
