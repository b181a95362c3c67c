package io.neurocache.predict.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OnlineAgentTest {
    /** Returns a batch in which only the objects with the given input are requested again. */
    private static Batch punishing(int input) {
        var batch = new Batch();
        for (int row = 0; row < Batch.ROWS; row++) {
            batch.observations[row] =
                    observation(row % 2 == 0 ? Observation.ONCE : Observation.TWICE);
            batch.rewards[row] = -batch.observations[row][input];
        }
        return batch;
    }

    private static float[] observation(int input) {
        float[] observation = new float[Observation.LENGTH];
        observation[Observation.BIAS] = 1;
        observation[Observation.COST] = 1;
        observation[input] = 1;
        return observation;
    }

    private static float preferenceForOnce(Agent agent) {
        return agent.weights().score(observation(Observation.ONCE))
                - agent.weights().score(observation(Observation.TWICE));
    }

    private static void teach(Agent agent, Batch batch, int times) {
        for (int i = 0; i < times; i++) {
            agent.learn(batch);
        }
    }

    @Test
    void changesItsMindAfterALongTimeOfCertainty() {
        var agent = new OnlineAgent(AgentWeights.shipped(), Runnable::run);

        teach(agent, punishing(Observation.ONCE), 2_000);
        assertThat(preferenceForOnce(agent)).isGreaterThan(1);

        teach(agent, punishing(Observation.TWICE), 50);
        assertThat(preferenceForOnce(agent)).isLessThan(-1);
    }

    @Test
    void aScanWithoutAnyRepeatedRequestTeachesNothing() {
        var agent = new OnlineAgent(AgentWeights.shipped(), Runnable::run);

        teach(agent, punishing(Observation.SIZE), 100);

        assertThat(agent.weights().values()).isEqualTo(AgentWeights.shipped().values());
    }

    @Test
    void trainsOnlyOnItsExecutorAndKeepsNoBacklog() {
        Queue<Runnable> tasks = new ArrayDeque<>();
        var agent = new OnlineAgent(AgentWeights.untrained(1), tasks::add);
        Batch batch = punishing(Observation.ONCE);

        agent.learn(batch);
        batch.copyFrom(punishing(Observation.TWICE));
        teach(agent, batch, 10);
        assertThat(agent.weights().updates()).isZero();
        assertThat(tasks).hasSize(1);

        tasks.remove().run();
        assertThat(agent.weights().updates()).isOne();
        assertThat(preferenceForOnce(agent)).isPositive();
        agent.learn(batch);
        assertThat(tasks).hasSize(1);
    }

    @Test
    void extremeWeightsAndPricesStayFinite() {
        var random = new SplittableRandom(1);
        float[] values = new float[AgentWeights.COUNT];
        Arrays.fill(values, AgentWeights.MAX_WEIGHT);
        var agent = new OnlineAgent(new AgentWeights(values, 0), Runnable::run);
        var batch = new Batch();
        for (int i = 0; i < 100; i++) {
            for (int row = 0; row < Batch.ROWS; row++) {
                float[] observation = batch.observations[row];
                Arrays.fill(observation, random.nextBoolean() ? 3 : -3);
                observation[Observation.COST] = random.nextBoolean() ? 0x1p-16f : 0x1p31f;
                observation[Observation.RULE] = random.nextBoolean() ? -0x1p25f : 63;
                batch.rewards[row] = random.nextBoolean() ? 0 : -observation[Observation.COST];
            }
            agent.learn(batch);
        }

        assertThat(agent.weights().updates()).isEqualTo(100);
        assertThat(preferenceForOnce(agent)).isFinite();
    }
}
