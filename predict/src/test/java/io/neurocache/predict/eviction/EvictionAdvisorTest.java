package io.neurocache.predict.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.Hashes;
import io.neurocache.predict.forecast.Agent;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Of 1,000 objects, the first 100 get more than half of the requests. */
@Tag("long")
class EvictionAdvisorTest {
    private static final int REQUESTS = 20_000;

    /** NaN estimates are ignored, so this is the hit ratio of the policy alone. */
    private static final double WITHOUT_AGENT = hitRatio(new FakeAgent(_ -> Double.NaN), 100, 10);

    /** Values objects by their keys. */
    private static final class FakeAgent implements Agent {
        final IdentityHashMap<History, Integer> keys = new IdentityHashMap<>();
        final IntToDoubleFunction worthOfKey;
        int judged;

        FakeAgent(IntToDoubleFunction worthOfKey) {
            this.worthOfKey = worthOfKey;
        }

        @Override
        public float[] expectedVisitsIfKept(List<History> batch, double now, double horizon) {
            assertTrue(horizon > 0 && Double.isFinite(horizon), "horizon " + horizon);
            judged += batch.size();
            float[] worth = new float[batch.size()];
            for (int i = 0; i < worth.length; i++) {
                worth[i] = (float) worthOfKey.applyAsDouble(keys.getOrDefault(batch.get(i), -1));
            }
            return worth;
        }

        @Override
        public float[] expectedVisitsIfRefreshed(List<Expiry> batch, double now) {
            throw new AssertionError("eviction refreshes nothing");
        }

        @Override
        public double chance(History history, double now, double seconds) {
            throw new AssertionError("eviction shows nothing");
        }
    }

    private static double hitRatio(FakeAgent agent, int capacity, double secondsPerRequest) {
        LearnedPolicy policy = new LearnedPolicy(new PolicyConfig(capacity, 1));
        ShadowCache cache = new ShadowCache(policy, capacity);
        EvictionAdvisor advisor = new EvictionAdvisor(policy, Runnable::run);
        Histories histories = new Histories(1_000);
        SplittableRandom random = new SplittableRandom(1);
        int hits = 0;
        for (int i = 0; i < REQUESTS; i++) {
            int key = random.nextInt(random.nextBoolean() ? 100 : 1_000);
            long hash = Hashes.mix(key + 1);
            hits += cache.request(hash, 1, 1) ? 1 : 0;
            histories.of(hash).request(i * secondsPerRequest, i, false);
            agent.keys.put(histories.of(hash), key);
            advisor.advise(histories, agent, i * secondsPerRequest);
        }
        return (double) hits / REQUESTS;
    }

    @Test
    void anAgentThatIsRightAddsHits() {
        double advised = hitRatio(new FakeAgent(key -> key < 100 ? 5e-4 : 5e-5), 100, 10);
        assertThat(advised).isGreaterThan(WITHOUT_AGENT + .005);
    }

    @Test
    void anAgentThatIsWrongCostsFewHits() {
        double advised = hitRatio(new FakeAgent(key -> key < 100 ? 0 : 1e9), 100, 10);
        assertThat(advised).isGreaterThan(WITHOUT_AGENT - .01);
    }

    @Test
    void theAgentJudgesAtMostTwoObjectsPerSecond() {
        FakeAgent agent = new FakeAgent(_ -> 1);
        hitRatio(agent, 100, .002);
        assertTrue(agent.judged > 0 && agent.judged <= 2 * 40, agent.judged + " in 40 s");
    }

    @Test
    void theAgentIsNotUsedWhileNothingIsEvicted() {
        FakeAgent agent = new FakeAgent(_ -> 1);
        hitRatio(agent, 1_000, 10);
        assertEquals(0, agent.judged);
    }
}
