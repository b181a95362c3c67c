package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how the requests that an origin receives are labeled, counted and documented. */
class PurposesTest {
    @TempDir Path folder;

    @Test
    void theReferenceHasARowForEachPurpose() throws IOException {
        List<String> rows =
                Files.readAllLines(Path.of("../docs/reference/origin-requests.md")).stream()
                        .dropWhile(line -> !line.startsWith("| purpose |"))
                        .skip(2)
                        .takeWhile(line -> line.startsWith("|"))
                        .map(line -> line.replaceAll("\\| `(\\S+)` .* (\\w+) \\|", "$1 $2"))
                        .toList();
        assertEquals(
                Stream.of(Purpose.values())
                        .map(purpose ->
                                purpose.label() + " " + Tokens.lower(purpose.limit().name()))
                        .toList(),
                rows);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "VISITOR")
    void theNodeNamesItself(Purpose purpose) {
        assertThat(OwnRequest.fields(purpose, "/").first("User-Agent")).contains("NeuroCache");
    }

    @Test
    void theCountsAddUpToTheOriginsLog() throws Exception {
        String response =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=1, stale-while-revalidate=600\r\n"
                        + "Content-Type: text/css\r\nContent-Length: 2\r\n\r\nok";
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(FakeOrigin.each((_, with) -> with.send(response)));
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                new Routes(
                                        List.of(
                                                Rules.of(Glob.of("**"), List.of(origin.address()))
                                                        .with(RouteKey.HEALTH, "/up"))))) {
            rig.visitTwice("/a.css", "Cookie", "session=1");
            rig.pass(Duration.ofSeconds(60));
            rig.get("/a.css");
            var sample = rig.edge().probe("http://shop.example/", List.of(origin.address()));
            rig.passUntil(sample::isDone, () -> "the probe is still running");

            OriginStats stats = rig.originStats(origin.address());
            for (Purpose purpose :
                    List.of(
                            Purpose.VISITOR,
                            Purpose.REPLACEMENT,
                            Purpose.REVALIDATION,
                            Purpose.RECOGNITION)) {
                assertEquals(1, stats.requests(purpose), purpose.label());
            }
            assertThat(stats.requests(Purpose.HEALTH)).isPositive();
            assertEquals(
                    origin.requests().size(),
                    Stream.of(Purpose.values()).mapToLong(stats::requests).sum());
        }
    }
}
