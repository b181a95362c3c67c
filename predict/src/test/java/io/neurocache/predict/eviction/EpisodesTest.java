package io.neurocache.predict.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.predict.agent.Agent;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.agent.Batch;
import io.neurocache.predict.agent.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EpisodesTest {
    private final List<Float> rewards = new ArrayList<>();
    private final Episodes episodes =
            new Episodes(
                    new Agent() {
                        @Override
                        public AgentWeights weights() {
                            return AgentWeights.untrained(1);
                        }

                        @Override
                        public void learn(Batch batch) {
                            for (float reward : batch.rewards) {
                                rewards.add(reward);
                            }
                        }
                    });

    /** The ring wraps several times, and many episodes wait for the same objects. */
    @ParameterizedTest
    @ValueSource(ints = {10, 2_046, 5_000})
    void eachRewardDependsOnTheCandidatesNextRequest(int evictionAge) {
        var random = new SplittableRandom(1);
        int[] requests = random.ints(6 * evictionAge + 2_000, 0, evictionAge).toArray();
        List<Double> expected = new ArrayList<>();
        float[] observation = new float[Observation.LENGTH];
        for (int now = 0; now < requests.length; now++) {
            episodes.request(requests[now], now, evictionAge);
            int candidates = episodes.hasRoom(now, evictionAge) ? Batch.CANDIDATES : 0;
            for (int i = 0; i < candidates; i++) {
                int key = random.nextInt(evictionAge);
                observation[Observation.COST] = 1 + i;
                episodes.add(key, observation, now);
                expected.add(-(1 + i) * discount(requests, now, key, evictionAge));
            }
        }

        assertThat(rewards.size()).isGreaterThan(Episodes.MAX_OPEN * Batch.CANDIDATES);
        for (int i = 0; i < rewards.size(); i++) {
            assertEquals(expected.get(i), rewards.get(i), .02);
        }
    }

    private static double discount(int[] requests, int now, int key, int evictionAge) {
        for (int delay = 1; delay <= evictionAge / 2 && now + delay < requests.length; delay++) {
            if (requests[now + delay] == key) {
                return Math.pow(.5, delay / (.6 * evictionAge));
            }
        }
        return 0;
    }

    @Test
    void theNumberOfOpenEpisodesIsLimited() {
        int open = 0;
        for (; open <= Episodes.MAX_OPEN && episodes.hasRoom(open, 1); open++) {
            for (int i = 0; i < Batch.CANDIDATES; i++) {
                episodes.add(i, new float[Observation.LENGTH], open);
            }
        }

        assertEquals(Episodes.MAX_OPEN, open);
    }
}
