package io.neurocache.edge.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.config.KeyNormalizer.Parameters;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The conditions of routes, and the cache keys of URLs under them. */
final class RouteKeysTest {
    private static final List<OriginAddress> ORIGIN =
            List.of(OriginAddress.parse("http://127.0.0.1:9000"));

    private static Route route(Conditions conditions, KeyNormalizer normalizer) {
        return Route.of(Glob.of("**"), ORIGIN).with(new RouteOptions(conditions, normalizer));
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
                "/p?utm%5Fsource=1|/p?utm%5Fsource=1",
                "/p?a=1;utm_source=2|/p?a=1;utm_source=2",
                "/p?utm_source=1;admin=2|/p",
            })
    void ignoredParametersAreNotPartOfTheKey(String target, String kept) {
        Route route = route(Conditions.NONE, ignoring(false, "utm_*", "fbclid"));

        assertEquals("https://a.example" + kept, route.pageKey("https", "a.example", target));
        assertEquals("http://a.example" + kept, route.pageKey("http", "a.example", kept));
    }

    @Test
    void theLastPatternThatMatchesAParameterCounts() {
        Route route = route(Conditions.NONE, ignoring(false, "*", "!{page,p*}", "print"));

        assertEquals(
                "https://a/?p=1&page=2", route.pageKey("https", "a", "/?x=/&p=1&page=2&print"));
    }

    @Test
    void sortingKeepsTheOrderOfParametersWithOneName() {
        Route route = route(Conditions.NONE, ignoring(true));

        assertEquals(
                "https://a/?a=2&a=1&a-b=3&b=0", route.pageKey("https", "a", "/?b=0&a=2&a-b=3&a=1"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "beta|beta=1|true",
                "beta|xbeta=1; beta2=1|false",
                "beta=1|a=b; beta=1|true",
                "beta=1|beta=|false",
                "beta=*/x|beta=a/b/x|true",
                "*=1|a=2;b=1|true",
            })
    void aCookieMayBeRequiredWithAValue(String pattern, String cookies, boolean holds) {
        Conditions conditions = new Conditions(List.of(), null, NamedPattern.parse(pattern), null);

        assertEquals(holds, conditions.hold(request("GET", "/", "cookie", cookies)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "v|/a?v|true",
                "v|/a?x=v|false",
                "v|/v|false",
                "v=2|/a?v=1&v=2|true",
                "v=2|/a?v=22|false",
            })
    void aParameterMayBeRequired(String pattern, String target, boolean holds) {
        Conditions conditions = new Conditions(List.of(), null, null, NamedPattern.parse(pattern));

        assertEquals(holds, conditions.hold(request("GET", target)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "user-agent|true",
                "User-Agent=*Bot*|true",
                "User-Agent=Bot*|false",
                "Accept|false",
            })
    void aHeaderFieldMayBeRequired(String pattern, boolean holds) {
        Conditions conditions =
                new Conditions(List.of(), Conditions.Header.parse(pattern), null, null);
        RequestHead request = request("GET", "/", "User-Agent", "Mozilla/5.0 (Bot/1.0)");

        assertEquals(holds, conditions.hold(request));
    }

    @Test
    void allConditionsMustHold() {
        Conditions conditions = new Conditions(List.of("GET"), null, NamedPattern.parse("a"), null);

        assertTrue(conditions.hold(request("HEAD", "/", "Cookie", "a=1")));
        assertFalse(conditions.hold(request("POST", "/", "Cookie", "a=1")));
        assertFalse(conditions.hold(request("GET", "/", "Cookie", "b=1")));
        assertEquals(", method GET, cookie a", conditions.toString());
    }

    private static RequestHead request(String method, String target, String... fields) {
        return new RequestHead(method, "https", "a.example", target, Fields.of(fields));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "=x", "a{"})
    void rejectsAMalformedHeaderCondition(String text) {
        assertThrows(
                IllegalArgumentException.class,
                () -> Conditions.Header.parse(text.equals("a{") ? "a=a{" : text));
    }

    @Test
    void aRouteWithConditionsHasItsOwnCopies() {
        Conditions beta = new Conditions(List.of(), null, NamedPattern.parse("beta=a b"), null);
        Route route = route(beta, KeyNormalizer.NONE);

        assertEquals("https://a/p#conditional", route.pageKey("https", "a", "/p"));
        assertEquals("a.js#conditional", route.variantOf("a.js"));
    }

    @Test
    void aPurgeOfAUrlNamesTheKeysOfAllRoutes() {
        Conditions beta = new Conditions(List.of(), null, NamedPattern.parse("beta"), null);
        KeyNormalizer shared =
                new KeyNormalizer(List.of(Parameters.parse("utm_*")), false, "a.example");
        Site site =
                new Site(
                        List.of("a.example", "www.a.example"),
                        false,
                        List.of(
                                Route.of(Glob.of("img/**"), ORIGIN),
                                route(beta, shared),
                                route(Conditions.NONE, shared),
                                route(Conditions.NONE, shared)));
        Routes routes =
                new Routes(
                        new HostMap<>(Map.of("a.example", site, "www.a.example", site)),
                        List.of(route(beta, KeyNormalizer.NONE)),
                        List.of());

        assertEquals(
                List.of("//www.a.example/p?utm_x=1&a", "//a.example/p?a"),
                routes.keysOf("https://WWW.a.example/p?utm_x=1&a"));
        assertEquals(List.of("//a.example/img/a"), routes.keysOf("http://a.example/img/a"));
        assertEquals(List.of("a.js"), routes.keysOf("a.js"));
        assertEquals("https://a.example/x/", routes.prefixOf("//www.a.example/x/"));
        assertEquals("//b.example/x/", routes.prefixOf("//b.example/x/"));
    }

    @Test
    void limitsTheNumberOfPatterns() {
        List<Parameters> many = Collections.nCopies(65, Parameters.parse("a"));

        assertThrows(IllegalArgumentException.class, () -> new KeyNormalizer(many, false, ""));
    }

    @Test
    void aRouteWithoutAMatchingConditionIsSkipped() {
        Conditions post = new Conditions(List.of("POST"), null, null, null);
        Routes routes = new Routes(List.of(route(post, KeyNormalizer.NONE)));

        assertNotNull(routes.match("a", "p", request("POST", "/p")));
        assertNull(routes.match("a", "p", request("GET", "/p")));
    }
}
