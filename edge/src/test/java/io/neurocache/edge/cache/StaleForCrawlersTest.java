package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests stale responses for crawlers. */
class StaleForCrawlersTest {
    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    60 | max-age=10                  | ExampleBot/1.0 | 30 | none | 1
                    0  | max-age=10                  | ExampleBot/1.0 | 30 | none | 2
                    60 | max-age=10                  | Mozilla/5.0    | 30 | none | 2
                    60 | max-age=10                  | ExampleBot/1.0 | 70 | none | 2
                    60 | max-age=10, must-revalidate | ExampleBot/1.0 | 30 | none | 2
                    60 | max-age=10, no-cache        | ExampleBot/1.0 | 30 | none | 2
                    60 | s-maxage=10                 | ExampleBot/1.0 | 30 | none | 1
                    60 | max-age=10                  | ExampleBot/1.0 | 30 | hard | 2
                    60 | max-age=10                  | ExampleBot/1.0 | 30 | soft | 2
                    """)
    void onlyEligibleCrawlersGetStaleResponses(
            int limit, String directives, String agent, int age, String purge, int requests)
            throws IOException {
        String response =
                "HTTP/1.1 200 OK\r\nETag: \"1\"\r\nCache-Control: %s\r\nContent-Length: 0\r\n\r\n"
                        .formatted(directives);
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response))) {
            Rule rule =
                    Rules.of(Glob.of("**"), List.of(origin.address()))
                            .with(RouteKey.STALE_FOR_CRAWLERS, Duration.ofSeconds(limit));
            try (VirtualEdge rig =
                    VirtualEdge.start(
                            folder,
                            new Routes(List.of(rule)),
                            edge -> new FakeCluster(edge::apply))) {
                rig.pass(Duration.ofSeconds(1));
                rig.get("/");
                if (!purge.equals("none")) {
                    rig.cluster()
                            .apply(new Purge(Purge.Target.ALL, List.of(), purge.equals("soft")));
                }
                rig.pass(Duration.ofSeconds(age));
                assertEquals(200, rig.get("/", "User-Agent", agent).statusCode());
                assertEquals(requests, origin.requests().size());
            }
        }
    }
}
