package io.neurocache.edge.model.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.testing.Rules;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RoutesTest {
    private static final RequestHead ANY = new RequestHead("GET", "https", "", "/", Fields.EMPTY);
    private static final List<OriginAddress> ORIGIN =
            List.of(OriginAddress.parse("http://127.0.0.1:9000"));

    @Test
    void theFirstRuleThatMatchesComesFirst() {
        Rule scripts = Rules.of(Glob.of("*.js"), ORIGIN);
        Rule rest = Rules.of(Glob.of("**"), ORIGIN);
        Routes routes = new Routes(List.of(scripts, rest));

        assertSame(scripts, first(routes, "any", "a/b.js"));
        assertSame(rest, first(routes, "any", "a/b.css"));
    }

    @Test
    void aSingleHttpsOriginNeedsTls() {
        Rule plain = Rules.of(Glob.of("*.js"), ORIGIN);
        OriginAddress secure = OriginAddress.parse("https://a.example");
        Rule mixed = Rules.of(Glob.of("**"), List.of(ORIGIN.getFirst(), secure));

        assertEquals(Set.of(), Routes.NONE.tlsSettings());
        assertEquals(Set.of(), new Routes(List.of(plain)).tlsSettings());
        assertEquals(Set.of(TlsSettings.DEFAULT), new Routes(List.of(plain, mixed)).tlsSettings());
    }

    @Test
    void returnsNullWithoutAMatchingRoute() {
        assertNull(first(new Routes(List.of(Rules.of(Glob.of("*.js"), ORIGIN))), "", "a.css"));
        assertNull(first(Routes.NONE, "a", "b"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.example", "A.EXAMPLE", "a.example:8080", "a.example."})
    void theHostMatchesWithoutPortAndCase(String host) {
        Rule route = forHost("A.example");

        assertSame(route, first(new Routes(List.of(route)), host, "x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "b.example", "a.example.org", "www.a.example", ":80", "["})
    void otherHostsDoNotMatch(String host) {
        assertNull(first(new Routes(List.of(forHost("a.example"))), host, "x"));
    }

    @Test
    void anIpv6HostMatchesWithItsBrackets() {
        Rule route = forHost("::1");

        assertSame(route, first(new Routes(List.of(route)), "[::1]:8080", "x"));
    }

    private static Rule of(String path) {
        return Rules.of(Glob.of(path), ORIGIN);
    }

    private static Routes sites(Site... sites) {
        Map<String, Site> byHost = new LinkedHashMap<>();
        for (Site site : sites) {
            site.hosts().forEach(host -> byHost.put(host, site));
        }
        return new Routes(new HostMap<>(byHost), List.of(of("**")), List.of());
    }

    @Test
    void theHostsOfASiteUseOnlyItsRoutes() {
        Site shop =
                new Site(List.of("shop.example", "::1"), false, false, List.of(of("a"), of("**")));
        Site others = new Site(List.of("*.example"), false, false, List.of(of("**")));
        Routes routes = sites(others, shop);

        assertSame(shop.rules().getFirst(), first(routes, "shop.example", "a"));
        assertSame(shop.rules().getLast(), first(routes, "Shop.Example.:81", "b"));
        assertSame(shop.rules().getLast(), first(routes, "[::1]:8080", "b"));
        assertSame(others.rules().getFirst(), first(routes, "blog.example", "a"));
        for (String host :
                List.of("example", "a.b.example", ".example", "", "evilshop.example.org")) {
            assertSame(routes.list().getFirst(), first(routes, host, "a"), host);
        }
        assertEquals(
                List.of("*.example", "shop.example, ::1", "shop.example, ::1", ""),
                routes.all().stream().map(Routes.Listed::hosts).toList());
    }

    private static Rule forHost(String host) {
        return of("**").when(Conditions.ofHost(host));
    }

    /** Returns the first rule that applies to a request; null if it has no route. */
    private static @Nullable Rule first(Routes routes, String host, String path) {
        Route route = routes.match(host, UrlPath.of(path), ANY);
        return route == null ? null : route.applied().getFirst().rule();
    }
}
