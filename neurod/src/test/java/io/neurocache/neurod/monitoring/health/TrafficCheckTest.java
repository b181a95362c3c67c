package io.neurocache.neurod.monitoring.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.insight.PersonalizedPage;
import io.neurocache.edge.testing.EdgeRig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the problems that are derived from an edge's traffic. */
class TrafficCheckTest {
    @Test
    void personalizedPagesRaiseOneProblemForTheirSite(@TempDir Path folder) throws IOException {
        String notices =
                """
                neurocache/unshared/1-1-1/example.com/https://example.com/account?token=hunter2
                neurocache/unshared/1-2f-c0ffee00/example.com/https://example.com/cart
                """;
        List<Finding> findings = new ArrayList<>();
        try (EdgeRig rig = EdgeRig.start(folder, Routes.NONE)) {
            rig.edge().apply(1, new Purge(Purge.Target.KEYS, notices.lines().toList(), false));
            new TrafficCheck(rig.edge()).run(findings, new HashSet<>());
        }
        assertThat(findings)
                .extracting(Finding::kind)
                .containsExactly(Finding.Kind.PAGE_PERSONALIZED);
        assertThat(findings.getFirst().message())
                .contains("https://example.com/account", "no longer shares it", "Other pages")
                .doesNotContain("hunter2");
    }

    @Test
    void canceledCallsDoNotHideAFailingOrigin(@TempDir Path folder) throws IOException {
        OriginAddress origin = OriginAddress.parse("http://127.0.0.1:1");
        try (EdgeRig rig = EdgeRig.start(folder, EdgeRig.routes(origin))) {
            OriginStats stats = rig.edge().originStats(origin);
            var check = new TrafficCheck(rig.edge());
            check.run(new ArrayList<>(), new HashSet<>());

            // The errors first raise the error ratio, and later count only as the last three calls.
            for (int second = 0; second < 20; second++) {
                if (second < 3) {
                    stats.ended(OriginStats.Result.SERVER_ERROR);
                }
                stats.ended(OriginStats.Result.CANCELED);
                stats.ended(OriginStats.Result.CANCELED);
                List<Finding> findings = new ArrayList<>();
                check.run(findings, new HashSet<>());
                assertThat(findings)
                        .extracting(Finding::kind)
                        .containsExactly(Finding.Kind.ORIGIN_FAILING);
            }
        }
    }

    @Test
    void aPageThatCanStillLeakIsNamedWithoutPromisingABypass() {
        var unshared = new PersonalizedPage("*", "https://example.com/account", false, true);
        var shared = new PersonalizedPage("*", "https://example.com/cart", true, true);
        Finding finding = TrafficCheck.personalized("*", List.of(unshared, shared));
        assertThat(finding.message())
                .startsWith(shared.url())
                .contains("visitors may still get someone else's version from the cache")
                .doesNotContain("bypass", "no longer");
        assertThat(finding.hint()).contains("purge the pages");
    }
}
