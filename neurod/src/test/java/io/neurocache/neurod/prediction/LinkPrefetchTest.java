package io.neurocache.neurod.prediction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.rules.SpeculationRules;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.Mechanism;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.neurod.common.config.OriginsFile;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code prefetch: links}. The browser's side is tested in web/e2e/prefetch.spec.mjs. */
class LinkPrefetchTest {
    private static final String TAGS = "Sec-Speculation-Tags";
    private static final String RULES = '"' + SpeculationRules.PATH + '"';
    private static final String PAGE = "200 OK\r\nContent-Type: text/html; charset=utf-8";

    @TempDir Path folder;

    private volatile String head = PAGE;
    private volatile String cacheControl = "max-age=60";
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((_, with) ->
                            with.send(
                                    FakeOrigin.lines(
                                            "HTTP/1.1 " + head,
                                            "Cache-Control: " + cacheControl,
                                            "ETag: \"1\"",
                                            "Content-Length: 4",
                                            "",
                                            "page"))));

    @SuppressWarnings("NullAway.Init") // Each test starts it with its own settings.
    private VirtualEdge rig;

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    private Routes site(String keys) throws Exception {
        String text =
                ("sites: [{ hosts: '*', origin: 'ORIGIN', " + keys + " }]")
                        .replace("ORIGIN", origin.address().toString());
        return OriginsFile.read(Files.writeString(folder.resolve("origins.yaml"), text)).routes();
    }

    private void start(String keys) throws Exception {
        rig =
                VirtualEdge.start(
                        folder,
                        site("prefetch: links, " + keys),
                        edge -> new FakeCluster(edge::apply));
    }

    private List<String> rules(String... headers) throws IOException {
        return rig.get("/p", headers).headers().allValues(SpeculationRules.NAME);
    }

    /** Sends the request for a pressed link, and checks that the origin notices nothing. */
    private HttpResponse<String> press(String... headers) throws IOException {
        rig.settle();
        int before = origin.requests().size();
        Stream<String> own = Stream.of("Sec-Purpose", "prefetch", TAGS, "\"neurocache\"");
        HttpResponse<String> response =
                rig.get("/p", Stream.concat(own, Stream.of(headers)).toArray(String[]::new));
        rig.settle();
        assertEquals(before, origin.requests().size());
        return response;
    }

    private void assertDeclined(String... headers) throws IOException {
        HttpResponse<String> response = press(headers);
        assertEquals(412, response.statusCode());
        assertEquals(List.of("no-store"), response.headers().allValues("Cache-Control"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "cache: off", "headers: { X-A: b }"})
    void pagesPointToRulesThatTheNodeServes(String keys) throws Exception {
        start(keys);
        assertEquals(SpeculationRules.JSON, rig.get(SpeculationRules.PATH).body());
        assertThat(origin.requests()).isEmpty();
        assertEquals(List.of(RULES), rules());
        assertEquals(List.of(RULES), rules("Sec-Fetch-Dest", "document"));
        assertThat(rules("Sec-Fetch-Dest", "empty")).isEmpty();
    }

    @Test
    void aSiteWithoutTheSettingKeepsItsPathsButDeclinesPressesOnOpenPages() throws Exception {
        start("");
        rig.edge().activate(site("prefetch: on"));
        assertDeclined();
        assertThat(rules()).isEmpty();
        assertEquals("page", rig.get(SpeculationRules.PATH).body());
    }

    @Test
    void theApplicationsHeaderIsKeptEvenAcrossA304() throws Exception {
        head = PAGE + "\r\nspeculation-rules: \"/own\"";
        start("");
        assertEquals(List.of("\"/own\""), rules());
        assertEquals(List.of("\"/own\""), rules());
        assertThat(rules("If-None-Match", "\"1\"")).doesNotContain(RULES);
    }

    @Test
    void theOperatorsHeaderIsKept() throws Exception {
        start("headers: { Speculation-Rules: '\"/own\"' }");
        assertEquals(List.of("\"/own\""), rules());
    }

    @Test
    void aPeerDoesNotGetTheHeaderBecauseItWouldStoreIt() throws Exception {
        start("");
        String peer = rig.expectPeer(rig.edge().routes().all().getFirst().route().identity());
        HttpResponse<String> response = rig.get("/p", peer.split(": ", 2));
        assertEquals("page", response.body());
        assertThat(response.headers().allValues(SpeculationRules.NAME)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "\"shop\"", "null, \"neurocache\"", "\"neurocache\", \"shop\""})
    void theApplicationsPrefetchesReachTheOrigin(String tags) throws Exception {
        start("");
        assertEquals("page", rig.get("/p", "Sec-Purpose", "prefetch", TAGS, tags).body());
    }

    @Test
    void aFreshPageIsServedWithItsHeadersAndIsNeverChecked() throws Exception {
        start("check-hits: on, headers: { X-A: b }");
        rig.get("/p");
        for (int i = 0; i < 1_000; i++) {
            assertEquals("page", press().body());
        }
        assertEquals(1_000, rig.edge().counters().mechanisms.waitsAvoided(Mechanism.LINKS));
        assertEquals(List.of("b"), press().headers().allValues("X-A"));
        assertEquals(List.of(RULES), press().headers().allValues(SpeculationRules.NAME));
    }

    @Test
    void onlyServedPagesCountInTheMetricsAndTheRateLimit() throws Exception {
        start("rate-limit: 2/m, headers: { 4xx: { Cache-Control: max-age=60 } }");
        for (int i = 0; i < 10; i++) {
            assertDeclined();
        }
        assertEquals(0, rig.edge().traffic().firstBytes(List.of(Outcome.values())).count());
        assertEquals(0, rig.edge().counters().mechanisms.waitsAvoided(Mechanism.LINKS));
        assertEquals("page", rig.get("/p").body());
        assertEquals("page", press().body());
        assertDeclined();
        assertEquals(429, rig.get("/p").statusCode());
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "auto", "1h"})
    void aStalePageIsLeftToTheClickWhichRefreshesIt(String window) throws Exception {
        start("stale-while-revalidate: " + window);
        rig.get("/p");
        rig.pass(Duration.ofSeconds(61));
        assertDeclined();
        rig.get("/p");
        assertEquals("page", press().body());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"all\":true}", "{\"all\":true,\"soft\":true}"})
    void aPurgedPageIsDeclinedBeforeItIsSwept(String purge) throws Exception {
        start("");
        rig.get("/p");
        rig.holdWorkers("");
        assertEquals(200, rig.send("POST", "/purge", purge).statusCode());
        assertDeclined();
        rig.releaseWorkers();
    }

    @Test
    void aNodeThatMayHaveMissedAPurgeDeclines() throws Exception {
        start("");
        rig.get("/p");
        rig.cluster().loseLease(1);
        assertDeclined();
    }

    @Test
    void aSignedInVisitorGetsNeitherTheRulesNorAnAnonymousPage() throws Exception {
        start("");
        rig.get("/p");
        assertDeclined("Cookie", "session=1");
        assertThat(rules("Cookie", "session=1")).isEmpty();
    }

    @Test
    void aPageThatDependsOnCookiesIsLeftToTheClickWhichMayChangeThem() throws Exception {
        head = PAGE + "\r\nVary: Accept-Encoding, cookie";
        start("");
        rig.get("/p");
        assertDeclined();
        assertThat(rules()).isEmpty();
        assertThat(origin.requests()).hasSize(1);
    }

    @Test
    void aSignedInVisitorPrefetchesPublicPages() throws Exception {
        cacheControl = "public, max-age=60";
        start("sharing: as-stated");
        rig.get("/p");
        assertEquals(List.of(RULES), rules("Cookie", "session=1"));
        assertEquals("page", press("Cookie", "session=1").body());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "200 OK\r\nContent-Type: application/zip",
                "301 Moved\r\nContent-Type: text/html\r\nLocation: https://example.com/logout"
            })
    void onlyPagesTakePart(String other) throws Exception {
        head = other;
        start("");
        assertThat(rules()).isEmpty();
        assertDeclined();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "observe: on",
                "forward-auth: 'ORIGIN/auth'",
                "allow: 127.0.0.1",
                "deny: 127.0.0.1",
                "routes: [{ path: /p, prefetch: off }]",
                "routes: [{ path: /p, redirect: /logout }]"
            })
    void anExcludedRouteDeclinesAPageThatIsAlreadyCached(String keys) throws Exception {
        start("");
        rig.get("/p");
        rig.edge().activate(site("prefetch: links, " + keys));
        assertThat(rules()).isEmpty();
        assertDeclined();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache: off", "request-headers: { X-User: $http_x_name }"})
    void aRequestThatWouldBypassTheCacheIsDeclined(String keys) throws Exception {
        start(keys);
        rig.get("/p");
        assertDeclined("X-Name", "ali");
    }
}
