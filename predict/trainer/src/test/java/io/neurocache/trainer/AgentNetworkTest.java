package io.neurocache.trainer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ai.djl.ndarray.NDManager;
import ai.djl.training.optimizer.Optimizer;
import ai.djl.training.tracker.Tracker;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.agent.Batch;
import io.neurocache.predict.agent.Observation;
import io.neurocache.predict.agent.OnlineAgent;
import io.neurocache.predict.agent.Ppo;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the node's hand-written PPO update against DJL's automatic differentiation. */
class AgentNetworkTest {
    private final SplittableRandom random = new SplittableRandom(1);
    private final AgentWeights start = AgentWeights.shipped();

    @BeforeEach
    void requireTorch() {
        assumeTrue(Torch.isAvailable(), Torch.absence());
    }

    private Batch randomBatch() {
        var batch = new Batch();
        for (int row = 0; row < Batch.ROWS; row++) {
            float[] observation = batch.observations[row];
            for (int i = 0; i < observation.length; i++) {
                observation[i] = random.nextFloat(-1, 1);
            }
            observation[Observation.COST] = random.nextFloat(1, 10);
            batch.rewards[row] =
                    Math.min(0, random.nextFloat(-1, 1)) * observation[Observation.COST];
        }
        return batch;
    }

    /** The further the weights have moved, the more of the actions are clipped. */
    @ParameterizedTest
    @ValueSource(floats = {0, .05f, .3f})
    void gradientsAgree(float distance) throws IOException {
        Batch batch = randomBatch();
        float[] values = start.values();
        for (int i = 0; i < values.length; i++) {
            values[i] += distance * random.nextFloat(-1, 1);
        }
        var moved = new AgentWeights(values, 0);

        float[] gradient = new Ppo(start).lossGradient(start, moved, batch);

        try (NDManager manager = Torch.start().newBaseManager()) {
            // Plain gradient descent with a rate of 1 subtracts exactly the gradient.
            var network = new AgentNetwork(manager, moved);
            network.step(
                    Optimizer.sgd().setLearningRateTracker(Tracker.fixed(1)).build(),
                    start,
                    List.of(batch));
            float[] stepped = network.weights().values();
            for (int i = 0; i < values.length; i++) {
                assertEquals(values[i] - stepped[i], gradient[i], 1e-4, "weight " + i);
            }
            assertThat(stepped).isNotEqualTo(values);
        }
    }

    /** The tolerance covers the node's weight decay, and is a fiftieth of one Adam step. */
    @Test
    void wholeUpdatesAgree() throws IOException {
        var agent = new OnlineAgent(start, Runnable::run);
        try (NDManager manager = Torch.start().newBaseManager()) {
            var network = new AgentNetwork(manager, start);
            Optimizer adam = AgentNetwork.adam(Tracker.fixed(Ppo.LEARNING_RATE));
            for (int i = 0; i < 2; i++) {
                Batch batch = randomBatch();
                agent.learn(batch);
                network.update(adam, List.of(batch));
            }

            assertArrayEquals(network.weights().values(), agent.weights().values(), 4e-4f);
        }
    }
}
