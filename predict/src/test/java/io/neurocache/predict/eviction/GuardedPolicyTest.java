package io.neurocache.predict.eviction;

import static org.assertj.core.api.Assertions.assertThat;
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

    /** Two threads can each be given a victim before either of them has removed it. */
    @Test
    void overlappingEvictionsAreNotMistakenForPurges() {
        var policy = new GuardedPolicy(new PolicyConfig(1_000, /* seed= */ 1));
        policy.admit(/* hash= */ 7, /* bytes= */ 10, /* priceFactor= */ 1);
        policy.added(/* id= */ 1, /* hash= */ 7, /* bytes= */ 10);
        assertEquals(1, policy.victim());
        policy.admit(/* hash= */ 8, /* bytes= */ 900, /* priceFactor= */ .001f);
        policy.added(/* id= */ 2, /* hash= */ 8, /* bytes= */ 900);
        assertEquals(2, policy.victim());
        policy.removed(1);
        policy.removed(2);

        policy.admit(/* hash= */ 7, /* bytes= */ 10, /* priceFactor= */ 1);

        assertThat(policy.guardStats().orElseThrow().lruSavedCost()).isPositive();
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
