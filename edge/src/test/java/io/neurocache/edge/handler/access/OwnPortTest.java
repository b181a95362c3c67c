package io.neurocache.edge.handler.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Listener;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a client without a token can access on the node's own port. */
class OwnPortTest {
    private static final String PAGE = "of the origin";
    private static final String HOST = "www.example.com";
    private static final String TOKEN = "Authorization: Bearer " + EdgeRig.TOKEN;

    @TempDir Path folder;

    private static Routes site(String host, boolean servesHttp, FakeOrigin origin) {
        Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
        Site site = new Site(List.of(host), servesHttp, false, List.of(rule));
        return new Routes(new HostMap<>(Map.of(host, site)), List.of(), List.of());
    }

    private static Routes withListeners(Routes routes) {
        return routes.withSites(site ->
                        new Site(
                                site.hosts(),
                                site.servesHttp(),
                                false,
                                site.rules(),
                                Listener.DEFAULTS))
                .withSiteListeners();
    }

    @ParameterizedTest
    @ValueSource(strings = {HOST, HostMap.ANY})
    void aSiteWithListenersIsServedOnlyToPeersAndOperators(String host) throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(PAGE));
                VirtualEdge rig =
                        VirtualEdge.start(folder, withListeners(site(host, true, origin)))) {
            assertThat(rig.ask("GET", HOST, "/a", TOKEN)).contains(PAGE);
            var request = new RequestHead("GET", "http", HOST, "/a", Fields.EMPTY);
            long route = rig.edge().routes().match(HOST, UrlPath.of("/a"), request).identity();
            String peer = rig.expectPeer(route);
            assertThat(rig.ask("GET", HOST, "/a", peer)).contains(PAGE);

            String forgedPeer = peer.replaceFirst("key=:.{4}", "key=:AAAA");
            String forgedToken = "Authorization: Bearer nc_" + "a".repeat(43);
            for (String field : List.of("X-Forwarded-Proto: https", forgedPeer, forgedToken)) {
                for (String method : List.of("GET", "POST")) {
                    assertThat(rig.ask(method, HOST, "/a", field))
                            .as(field)
                            .startsWith("HTTP/1.1 421");
                }
            }
            assertThat(rig.ask("GET", HOST, "/")).doesNotContain(PAGE);
            assertThat(rig.ask("GET", "", "/a")).doesNotContain(PAGE);
        }
    }

    @Test
    void neverServesAnHttpsSiteInCleartext() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(PAGE));
                VirtualEdge rig =
                        VirtualEdge.start(folder, withListeners(site(HOST, false, origin)))) {
            assertThat(rig.ask("GET", HOST, "/a", TOKEN)).startsWith("HTTP/1.1 421");
        }
    }

    @Test
    void anonymousKeyAccessReachesOnlyUploads() throws Exception {
        String fresh = "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: 13\r\n\r\n";
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(fresh + PAGE));
                VirtualEdge rig = VirtualEdge.start(folder, site(HostMap.ANY, true, origin))) {
            assertEquals(404, rig.get("/cache/a").statusCode());
            assertEquals(List.of(), origin.requests());

            assertThat(rig.ask("GET", HOST, "/cache/a", TOKEN)).contains(PAGE);
            assertThat(rig.ask("GET", HOST, "/cache/a", TOKEN)).contains("; hit");
            assertEquals(404, rig.get("/cache/a").statusCode(), "nor its stored copy");

            assertEquals(201, rig.send("PUT", "/cache/b", "upload").statusCode());
            assertEquals("upload", rig.get("/cache/b").body());
            assertEquals(PAGE, rig.get("/b").body());
        }
    }

    @Test
    void uploadedObjectCannotRunScripts() throws Exception {
        try (VirtualEdge rig = VirtualEdge.start(folder, Routes.NONE)) {
            String policy = "Content-Security-Policy";
            rig.send("PUT", "/cache/a.html", "<script>1</script>", policy, "script-src *");

            assertEquals(List.of("sandbox"), rig.get("/cache/a.html").headers().allValues(policy));
            assertEquals(
                    List.of("sandbox"),
                    rig.get("/cache/a.html", "Range", "bytes=0-").headers().allValues(policy));
        }
    }

    @Test
    void privateUploadsAreServedOnlyToTokensAndPeers() throws Exception {
        String password =
                "Authorization: Basic "
                        + Base64.getEncoder()
                                .encodeToString(
                                        (":" + EdgeRig.TOKEN).getBytes(StandardCharsets.UTF_8));
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(PAGE));
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                withListeners(site(HostMap.ANY, true, origin))
                                        .withPrivateUploads())) {
            assertEquals(201, rig.send("PUT", "/cache/a", "secret").statusCode());
            String peer = rig.expectPeer(0).replace("page, ", "");
            for (String field : List.of(TOKEN, password, peer)) {
                assertThat(rig.ask("GET", HOST, "/cache/a", field)).as(field).contains("secret");
            }
            assertThat(rig.ask("GET", HOST, "/cache/missing", password)).startsWith("HTTP/1.1 404");
            assertThat(origin.requests()).isEmpty();

            String forgedPeer = peer.replaceFirst("key=:.{4}", "key=:AAAA");
            assertThat(rig.ask("GET", HOST, "/cache/a", forgedPeer)).startsWith("HTTP/1.1 401");
            assertThat(rig.ask("HEAD", HOST, "/cache/missing")).startsWith("HTTP/1.1 401");
            assertEquals(401, rig.get("/cache/a").statusCode(), "even on loopback");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Cache-Control", "CDN-Cache-Control"})
    void aCacheInFrontOfTheNodeMustNotStoreAPrivateUpload(String name) throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(PAGE));
                VirtualEdge rig =
                        VirtualEdge.start(folder, site(HOST, true, origin).withPrivateUploads())) {
            rig.send("PUT", "/cache/a", "secret", name, "public, max-age=60");

            assertThat(rig.ask("GET", HOST, "/cache/a", TOKEN))
                    .contains("secret", "Cache-Control: private, no-store")
                    .doesNotContain("max-age");
            String peer = rig.expectPeer(0).replace("page, ", "");
            assertThat(rig.ask("GET", HOST, "/cache/a", peer)).contains("max-age=60");
        }
    }
}
