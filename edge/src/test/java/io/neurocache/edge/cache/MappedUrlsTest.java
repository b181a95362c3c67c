package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.KeyNormalizer.Parameters;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.UrlChange;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that URLs in headers are rewritten on every path through the edge. */
class MappedUrlsTest {
    private static final Glob API = Glob.of("api/**");

    @TempDir Path folder;

    /**
     * Creates an origin that redirects to the same path with a trailing slash, using the request's
     * Host header.
     */
    private static FakeOrigin redirecting(String cacheControl) {
        return FakeOrigin.inMemory(
                FakeOrigin.each((request, with) ->
                        with.send(
                                "HTTP/1.1 301 Moved\r\nContent-Length: 0\r\nCache-Control: "
                                        + cacheControl
                                        + "\r\nLocation: http://"
                                        + request.field("Host")
                                        + request.target().replaceFirst("\\?|$", "/$0")
                                        + "\r\n\r\n")));
    }

    private static Rule api(FakeOrigin origin) {
        return Rules.of(API, List.of(origin.address()))
                .with(RouteKey.REWRITE, UrlChange.of(API, "/v2/**"));
    }

    private static void assertLocation(String url, String response) {
        assertThat(response).contains("\r\nLocation: " + url + "\r\n");
    }

    @ParameterizedTest
    @CsvSource({"max-age=60, true, 3", "max-age=60, false, 3", "no-store, true, 5"})
    void eachVisitorKeepsTheirOwnHostAndParameters(
            String cacheControl, boolean preservesHost, int fetches) throws Exception {
        try (FakeOrigin origin = redirecting(cacheControl)) {
            Rule rule =
                    api(origin)
                            .with(RouteKey.PRESERVE_HOST, preservesHost)
                            .with(RouteKey.SHARE_HOSTS, "a")
                            .with(RouteKey.IGNORE_QUERY, List.of(Parameters.parse("gclid")));
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(rule)))) {
                assertLocation("http://b/api/p/?gclid=0", rig.ask("HEAD", "b", "/api/p?gclid=0"));
                assertLocation("http://b/api/p/?gclid=1", rig.ask("GET", "b", "/api/p?gclid=1"));
                assertLocation("http://a/api/p/", rig.ask("GET", "a", "/api/p"));
                assertLocation("http://c/api/p/?gclid=2", rig.ask("GET", "c", "/api/p?gclid=2"));
                assertLocation("http://b/api/p/?gclid=3", rig.ask("POST", "b", "/api/p?gclid=3"));
                assertEquals(fetches, origin.requests().size());
            }
        }
    }

    @Test
    void anObjectRedirectsToAnObject() throws Exception {
        try (FakeOrigin origin = redirecting("max-age=60");
                VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(api(origin))))) {
            assertLocation("/cache/api/p/", rig.ask("GET", "a", "/cache/api/p"));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, http://a/v2/q, http://a/api/p/", "false, https://a/api/q, http://a/v2/p/"})
    void mapsMoveInBothDirectionsUnlessDisabled(boolean maps, String destination, String location)
            throws Exception {
        try (FakeOrigin origin = redirecting("no-store")) {
            Rule rule = api(origin).with(RouteKey.MAP_URLS, maps);
            try (VirtualEdge rig = VirtualEdge.start(folder, new Routes(List.of(rule)))) {
                assertLocation(
                        location, rig.ask("MOVE", "a", "/api/p", "Destination: https://a/api/q"));
                assertEquals(destination, origin.requests().getFirst().field("Destination"));
            }
        }
    }
}
