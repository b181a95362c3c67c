package io.neurocache.predict.replay;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.eviction.ShadowCache;
import io.neurocache.predict.trace.Trace;
import io.neurocache.testing.TestSize;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Under changing workloads the learned policy may lose some requests while it adapts, but never
 * does much worse.
 */
@Tag("long")
class LearnedPolicyRegretTest {
    private static final int REQUESTS = TestSize.of(25_000, 60_000);
    private static final int CAPACITY = 300;
    private static final int WINDOW = 5_000;

    private static final PolicyKind[] HEURISTICS = {
        PolicyKind.LRU, PolicyKind.S3FIFO, PolicyKind.GDSF
    };

    @ParameterizedTest
    @EnumSource(names = {"SCANS", "LOOPS", "FLASH_CROWDS", "DRIFT", "ONE_HIT_WONDERS", "SWITCHES"})
    void staysCloseToTheBestHeuristicInEveryWindow(SyntheticLoad load) {
        Trace trace = load.trace(REQUESTS, 11);
        long[] learned = hits(trace, PolicyKind.LEARNED);
        for (PolicyKind kind : HEURISTICS) {
            long[] hits = hits(trace, kind);
            long behind = sum(hits) - sum(learned);
            assertTrue(behind <= REQUESTS / 100, kind + " is ahead by " + behind);
            for (int window = 0; window < hits.length; window++) {
                long lost = hits[window] - learned[window];
                assertTrue(
                        lost <= WINDOW / 10,
                        kind + " is ahead by " + lost + " in window " + window);
            }
        }
    }

    /** Returns the hits per window of the trace. */
    private static long[] hits(Trace trace, PolicyKind kind) {
        PolicyConfig config = new PolicyConfig(CAPACITY, 1);
        Simulation simulation =
                new PolicySimulation(
                        trace,
                        new ShadowCache(kind.create(config), CAPACITY),
                        FetchCost.DEFAULT,
                        0);
        long[] hits = new long[REQUESTS / WINDOW];
        for (int i = 0; i < REQUESTS; i++) {
            hits[i / WINDOW] += simulation.request(trace.key(i)) ? 1 : 0;
        }
        return hits;
    }

    private static long sum(long[] values) {
        long sum = 0;
        for (long value : values) {
            sum += value;
        }
        return sum;
    }
}
