package io.neurocache.predict.replay;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.trace.Trace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Under adversarial workloads the guarded policy is never much worse than S3-FIFO. */
class HostileLoadSlowIT {
    /** The maximum loss of hits, as a fraction of all requests. */
    static final double MAX_LOSS = 0.005;

    @ParameterizedTest
    @EnumSource
    void keepsUpWithS3FifoOnSyntheticLoads(SyntheticLoad load) {
        // This length covers every phase of each workload. A longer trace would hide the cost of
        // adapting.
        Trace trace = load.trace(60_000, 7);
        for (long room : new long[] {100, 300}) {
            long capacity = trace.sized() ? room * 5_000 : room;
            double learned = hitRatio(trace, PolicyKind.LEARNED, capacity);
            double reference = hitRatio(trace, PolicyKind.S3FIFO, capacity);
            assertTrue(
                    learned >= reference - MAX_LOSS,
                    load.label() + " at " + room + ": " + learned + ", S3-FIFO " + reference);
        }
    }

    @Test
    void anAttackOnTheModelCostsTheGuardedPolicyLittle() {
        AdversarialLoad.Attack attack =
                AdversarialLoad.against(PolicyKind.UNGUARDED, 100, 120_000, 0);
        double reference = attack.reference();
        double ruined = attack.attacked();
        double guarded = hitRatio(attack.trace(), PolicyKind.LEARNED, 100);
        assertTrue(ruined < reference / 2, "the attack has little effect: " + ruined);
        assertTrue(guarded >= reference - MAX_LOSS, guarded + ", S3-FIFO " + reference);
    }

    private static double hitRatio(Trace trace, PolicyKind kind, long capacity) {
        Simulation simulation = AdversarialLoad.simulation(trace, kind, capacity);
        int hits = 0;
        for (int i = 0; i < trace.requests(); i++) {
            hits += simulation.request(trace.key(i)) ? 1 : 0;
        }
        return (double) hits / trace.requests();
    }
}
