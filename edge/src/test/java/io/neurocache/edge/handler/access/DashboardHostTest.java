package io.neurocache.edge.handler.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the dashboard is isolated from origins and their pages. */
class DashboardHostTest {
    private static final String HOST = "neurocache-ui.localhost";
    private static final String PAGE = "of the origin";

    @TempDir Path folder;

    @Test
    void neverForwardsTheSessionCookie() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(PAGE));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            for (String method : List.of("GET", "POST")) {
                rig.ask(method, "localhost", "/a", "Cookie: a=1; neurocache-session-1=x; b=2");
                assertEquals("a=1; b=2", origin.requests().getLast().field("Cookie"));
                rig.ask(method, "localhost", "/b", "Cookie: neurocache-session-2=x");
                assertNull(origin.requests().getLast().field("Cookie"));
            }
        }
    }

    @Test
    void neverForwardsNodeTokensOrSessionKeys() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(PAGE));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            String token = "Authorization: Bearer " + EdgeRig.TOKEN;
            for (String target : List.of("/cache/a", "/metric")) {
                assertThat(rig.ask("GET", "localhost", target, token, "NeuroCache-Session: k"))
                        .contains(PAGE);
                assertNull(origin.requests().getLast().field("Authorization"));
                assertNull(origin.requests().getLast().field("NeuroCache-Session"));
            }
            rig.ask("GET", "localhost", "/b", "Authorization: Bearer other");
            assertEquals("Bearer other", origin.requests().getLast().field("Authorization"));
        }
    }

    @Test
    void neverForwardsOperatorRequestsOnARoutedHost() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(PAGE));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
            rig.edge().activate(new Routes(List.of(rule.when(Conditions.ofHost("a.example")))));
            rig.ask("PUT", "a.example", "/admin/config", "Authorization: Bearer " + EdgeRig.TOKEN);
            assertEquals(List.of(), origin.requests());
            assertThat(rig.ask("GET", "a.example", "/admin/config")).contains(PAGE);
        }
    }

    @Test
    void defaultSiteExcludesTheDashboardHost() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(PAGE));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
            Site site = new Site(List.of(HostMap.ANY), true, false, List.of(rule));
            rig.edge()
                    .activate(
                            new Routes(
                                    new HostMap<>(Map.of(HostMap.ANY, site)),
                                    List.of(),
                                    List.of()));
            assertThat(rig.ask("GET", "localhost", "/a.html")).contains(PAGE);
            assertThat(rig.ask("GET", HOST, "/a.html")).doesNotContain(PAGE);
        }
    }

    @Test
    void dashboardHostServesOriginContentOnlyToItsScript() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(PAGE));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            String own = "Sec-Fetch-Site: same-origin";
            for (String target : List.of("/", "/a.html", "/cache/a.html", "//ui/", "/%75i/")) {
                assertThat(rig.ask("GET", HOST, target)).as(target).doesNotContain(PAGE);
                assertThat(rig.ask("POST", HOST, target)).as(target).doesNotContain(PAGE);
                assertThat(rig.ask("GET", HOST, target, own, "Sec-Fetch-Dest: document"))
                        .as(target)
                        .doesNotContain(PAGE);
            }
            assertEquals(List.of(), origin.requests());
            assertThat(rig.ask("GET", HOST, "/", own, "Sec-Fetch-Dest: empty")).contains(PAGE);
        }
    }
}
