package io.neurocache.predict.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.eviction.ShadowCache;
import io.neurocache.predict.eviction.ValueTables;
import io.neurocache.predict.model.ValueTablesFile;
import io.neurocache.predict.trace.Trace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a policy that starts with saved tables. */
@Tag("long")
class WarmRestartTest {
    private static final int CAPACITY = 300;
    private static final int REQUESTS = 20_000;

    @TempDir Path folder = Path.of("");

    private static Policy policy() {
        PolicyConfig config = new PolicyConfig(CAPACITY, 1);
        return PolicyKind.LEARNED.create(config);
    }

    private static BitSet hits(Policy policy, Trace trace) {
        Simulation cache =
                new PolicySimulation(
                        trace, new ShadowCache(policy, CAPACITY), FetchCost.DEFAULT, 0);
        BitSet hits = new BitSet();
        for (int i = 0; i < trace.requests(); i++) {
            hits.set(i, cache.request(trace.key(i)));
        }
        return hits;
    }

    private static ValueTables learned(SyntheticLoad load) {
        Policy policy = policy();
        hits(policy, load.trace(100_000, 1));
        return policy.learned().orElseThrow().tables().orElseThrow();
    }

    @Test
    void tablesFromAFileGiveTheSameHits() throws IOException {
        ValueTables tables = learned(SyntheticLoad.DRIFT);
        Path file = folder.resolve("values");
        ValueTablesFile.write(file, tables);
        Policy before = policy();
        before.learned().orElseThrow().restore(tables);
        Policy after = policy();
        after.learned().orElseThrow().restore(ValueTablesFile.read(file));
        Trace trace = SyntheticLoad.BROKEN_PROMISES.trace(REQUESTS, 2);
        BitSet hits = hits(after, trace);
        assertEquals(hits(before, trace), hits);
        assertNotEquals(hits(policy(), trace), hits, "the tables have an effect");
        assertEquals(
                100_000 + REQUESTS,
                after.learned().orElseThrow().tables().orElseThrow().requests());
    }

    @Test
    void aWarmStartHitsMoreThanAColdOne() {
        // The keys are new, but of the same two kinds. Out of 20,000 requests, a warm start had
        // 19,070 hits and a cold start 18,274.
        Trace trace = SyntheticLoad.DECOYS.trace(REQUESTS, 2);
        Policy warm = policy();
        warm.learned().orElseThrow().restore(learned(SyntheticLoad.DECOYS));
        int gained = hits(warm, trace).cardinality() - hits(policy(), trace).cardinality();
        assertTrue(gained >= 600, "gained " + gained);
    }
}
