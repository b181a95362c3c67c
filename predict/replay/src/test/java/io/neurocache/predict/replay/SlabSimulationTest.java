package io.neurocache.predict.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceBuilder;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SlabSimulationTest {
    /** If the slab runs full before the policy does, the agent has no decisions to learn from. */
    @Test
    void theAgentLearnsInASlabThatHoldsFewObjects() throws IOException {
        var requests = new TraceBuilder("files");
        new SplittableRandom(1)
                .ints(3_000, 0, 1_000)
                .forEach(key -> SyntheticRequests.add(requests, "/" + key, 30_000 << key % 4));
        Trace trace = requests.build();
        var config = new PolicyConfig(8 << 20, /* seed= */ 1);

        try (var cache =
                new SlabSimulation(
                        trace,
                        PolicyKind.LEARNED.create(config),
                        config.capacity(),
                        FetchCost.DEFAULT)) {
            for (int i = 0; i < trace.requests(); i++) {
                cache.request(trace.key(i));
            }
        }

        assertThat(config.agent().weights().updates()).isGreaterThan(15);
    }

    @Test
    void anObjectIsAHitUntilTheSlabEvictsIt() throws IOException {
        var requests = new TraceBuilder("files");
        for (int key = 0; key < 200; key++) {
            SyntheticRequests.add(requests, "/" + key, 100_000);
        }
        Trace trace = requests.build();
        var config = new PolicyConfig(8 << 20, /* seed= */ 1);

        try (var cache =
                new SlabSimulation(
                        trace, PolicyKind.LRU.create(config), 8 << 20, FetchCost.DEFAULT)) {
            cache.request(trace.key(0));
            for (int i = 1; i < trace.requests(); i++) {
                assertThat(cache.request(trace.key(i))).isFalse();
                assertThat(cache.request(trace.key(0))).isTrue();
            }

            assertThat(cache.holds(trace.key(1))).isFalse();
            assertThat(cache.holds(trace.key(199))).isTrue();
        }
    }
}
