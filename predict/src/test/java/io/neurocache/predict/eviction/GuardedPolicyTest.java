package io.neurocache.predict.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class GuardedPolicyTest {
    @Test
    void anExpiredResponseIsAMissUnderEveryPolicy() {
        var policy = new GuardedPolicy(new PolicyConfig(1_000, /* seed= */ 1));
        for (int id = 1; id <= 10 * Guard.WINDOW; id++) {
            policy.admit(/* hash= */ 7, /* bytes= */ 10, /* priceFactor= */ 1);
            policy.added(id, /* hash= */ 7, /* bytes= */ 10);
            policy.removed(id - 1);
            policy.hit(id);
        }

        GuardStats stats = policy.guardStats().orElseThrow();
        assertEquals(0, stats.fallbacks());
        assertEquals(stats.savedCost(), stats.lruSavedCost());
    }

    @Test
    void aPurgedResponseIsAMissUnderEveryPolicy() {
        var policy = new GuardedPolicy(new PolicyConfig(1_000, /* seed= */ 1));
        for (int i = 0; i < 10 * Guard.WINDOW; i++) {
            policy.admit(/* hash= */ 7, /* bytes= */ 10, /* priceFactor= */ 1);
            policy.added(/* id= */ 1, /* hash= */ 7, /* bytes= */ 10);
            policy.hit(1);
            policy.removed(1);
        }

        GuardStats stats = policy.guardStats().orElseThrow();
        assertEquals(0, stats.fallbacks());
        assertEquals(stats.savedCost(), stats.lruSavedCost());
        assertEquals(2 * stats.savedCost(), stats.plus(stats).savedCost());
    }
}
