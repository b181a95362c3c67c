package io.neurocache.edge.cache.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.cache.upstream.ClientRequest;
import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.StaleIfError;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.SharedCatalog;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuestChecksTest {
    @Test
    void detectsABlockPageEvenIfThePagesSizeHasBeenForgotten(@TempDir Path folder)
            throws IOException {
        var environment =
                new LoopEnvironment(
                        new EmbeddedChannel().eventLoop(), Instant.EPOCH, new Random(0));
        var clock = new SteadyClock(environment, List.of());
        var cluster = new FakeCluster((_, _) -> 0);
        var counters = new EdgeCounters();
        var context =
                new EdgeContext(
                        environment,
                        clock,
                        Limits.DEFAULTS,
                        cluster,
                        new SharedCatalog().of(1, cluster),
                        counters,
                        Unobserved.CACHE);
        SlabConfig config = SlabConfig.of(folder.resolve("slab"), 16 << 20);
        try (var store =
                        ResponseStore.open(config, LruPolicy::new, Unobserved.EVICTIONS, counters);
                var objects =
                        new StoredObjects(
                                store, cluster.activePurges(), counters, 8, environment)) {
            var checks =
                    new GuestChecks(
                            context,
                            store,
                            objects.variants(),
                            new KeyHints(clock, store),
                            new OriginAllowance(environment),
                            new AtomicInteger(),
                            (_, _, _, _, _) -> {});
            // With this many pages, some of the recorded sizes are overwritten.
            List<FillRequest> pages =
                    IntStream.range(0, 10_000).mapToObj(i -> request("/" + i)).toList();
            pages.forEach(page -> checks.markOpenToStrangers(page, 50_000));

            List<FillRequest> open = pages.stream().filter(checks::isOpenToStrangers).toList();
            assertThat(open).isNotEmpty();
            assertThat(open.stream().filter(page -> !checks.mayBeResized(page, 100)).count())
                    .isZero();
        }
    }

    private static FillRequest request(String path) {
        var head = new RequestHead("GET", "https", "example.com", path, Fields.EMPTY);
        return new FillRequest(
                new ClientRequest(
                        head, "https://example.com" + path, path, null, Visitor.none("https")),
                null,
                0,
                Hop.OWNER,
                StorePolicy.DEFAULT,
                StaleIfError.NONE,
                Duration.ofSeconds(1));
    }
}
