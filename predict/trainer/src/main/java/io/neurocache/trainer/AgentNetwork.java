package io.neurocache.trainer;

import ai.djl.ndarray.NDArray;
import ai.djl.ndarray.NDManager;
import ai.djl.ndarray.types.Shape;
import ai.djl.nn.Activation;
import ai.djl.training.optimizer.Optimizer;
import ai.djl.training.tracker.Tracker;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.agent.Batch;
import io.neurocache.predict.agent.Observation;
import io.neurocache.predict.agent.Ppo;
import io.neurocache.predict.gpt.Weights.Parameter;
import java.nio.FloatBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * The eviction agent's network and its PPO loss in DJL. A node computes the same loss and its
 * gradient by hand, in {@link Ppo}, which also explains the method.
 */
final class AgentNetwork {
    private static final List<Parameter> PARAMETERS =
            List.of(
                    new Parameter(
                            "hidden", new long[] {AgentWeights.HIDDEN, Observation.INPUTS}, 0),
                    new Parameter("output", new long[] {AgentWeights.HIDDEN}, AgentWeights.OUTPUT));
    private static final int[] CANDIDATE_AXIS = {1};

    private final Network network;

    AgentNetwork(NDManager manager, AgentWeights weights) {
        network = new Network(manager, PARAMETERS, weights.values());
    }

    static Optimizer adam(Tracker learningRate) {
        return Optimizer.adam()
                .optLearningRateTracker(learningRate)
                .optBeta1(Ppo.BETA1)
                .optBeta2(Ppo.BETA2)
                .optEpsilon(Ppo.EPSILON)
                .build();
    }

    AgentWeights weights() {
        return new AgentWeights(network.weights(), 0);
    }

    /** Performs one PPO update on the episodes of all the batches together. */
    void update(Optimizer optimizer, List<Batch> batches) {
        AgentWeights old = weights();
        for (int epoch = 0; epoch < Ppo.EPOCHS; epoch++) {
            step(optimizer, old, batches);
        }
    }

    /** Performs one optimizer step of an update that began with the {@code old} weights. */
    void step(Optimizer optimizer, AgentWeights old, List<Batch> batches) {
        FloatBuffer observations =
                FloatBuffer.allocate(batches.size() * Batch.ROWS * Observation.LENGTH);
        FloatBuffer rewards = FloatBuffer.allocate(batches.size() * Batch.ROWS);
        for (Batch batch : batches) {
            Stream.of(batch.observations).forEach(observations::put);
            rewards.put(batch.rewards);
        }
        Shape shape = new Shape((long) batches.size() * Batch.EPISODES, Batch.CANDIDATES);
        network.minimize(
                optimizer,
                manager ->
                        loss(
                                new Network(manager, PARAMETERS, old.values()),
                                manager.create(observations.array(), shape.add(Observation.LENGTH)),
                                manager.create(rewards.array(), shape)));
    }

    private NDArray loss(Network old, NDArray observations, NDArray rewards) {
        NDArray oldPolicy = logPolicy(old, observations).exp().stopGradient();
        NDArray cost = expected(oldPolicy, column(observations, Observation.COST));
        NDArray baseline = expected(oldPolicy, rewards);
        NDArray advantages = rewards.sub(baseline).div(cost);

        NDArray logPolicy = logPolicy(network, observations);
        // Each term is the usual probability ratio times the action's old probability.
        NDArray policy = logPolicy.exp();
        NDArray clipped =
                policy.maximum(oldPolicy.mul(1 - Ppo.CLIP)).minimum(oldPolicy.mul(1 + Ppo.CLIP));
        NDArray objective = policy.mul(advantages).minimum(clipped.mul(advantages)).sum();

        NDArray logReference =
                column(observations, Observation.RULE).mul(Ppo.RULE_SCALE).logSoftmax(1);
        NDArray divergence = logReference.exp().mul(logReference.sub(logPolicy)).sum();
        NDArray penalty = baseline.div(cost).mean().mul(-Ppo.PENALTY);
        return divergence.mul(penalty).sub(objective);
    }

    private static NDArray logPolicy(Network network, NDArray observations) {
        NDArray inputs = observations.get(":, :, :{}", Observation.INPUTS);
        NDArray hidden =
                Activation.leakyRelu(
                        inputs.matMul(network.get("hidden").transpose()), AgentWeights.LEAK);
        NDArray scores =
                hidden.matMul(network.get("output")).add(column(observations, Observation.RULE));
        return scores.mul(Ppo.POLICY_SCALE).logSoftmax(1);
    }

    private static NDArray expected(NDArray policy, NDArray values) {
        return policy.mul(values).sum(CANDIDATE_AXIS, /* keepDims= */ true);
    }

    private static NDArray column(NDArray observations, int index) {
        return observations.get(":, :, {}", index);
    }
}
