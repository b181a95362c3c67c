package io.neurocache.trainer;

import ai.djl.ndarray.NDManager;
import ai.djl.training.optimizer.Optimizer;
import ai.djl.training.tracker.Tracker;
import io.neurocache.base.FetchCost;
import io.neurocache.predict.agent.Agent;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.agent.Batch;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.eviction.ShadowCache;
import io.neurocache.predict.trace.Trace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.DoubleConsumer;

/**
 * Trains the weights that the eviction agent starts with. Each round runs the node's eviction
 * policy on the traces with the current weights, and DJL then trains on a sample of its decisions.
 */
final class AgentTraining {
    /** The cache sizes for training and evaluation, as fractions of a trace's footprint. */
    private static final List<Double> SIZES = List.of(.01, .05);

    private static final int ROUNDS = 4;

    /** The number of batches that are kept from each run, which bounds the memory. */
    private static final int MAX_BATCHES = 128;

    private static final int BATCHES_PER_STEP = 8;
    private static final float LEARNING_RATE = .003f;

    private final long seed;
    private final SplittableRandom random;

    /** The requests of a trace from index {@code from} up to, but excluding, index {@code to}. */
    record Part(Trace trace, int from, int to) {}

    AgentTraining(long seed) {
        this.seed = seed;
        random = new SplittableRandom(seed);
    }

    /**
     * Returns the weights after the given number of PPO updates.
     *
     * @throws IOException if PyTorch cannot be loaded or the traces are too short
     */
    AgentWeights run(AgentWeights start, List<Part> parts, int steps, DoubleConsumer progress)
            throws IOException {
        try (NDManager manager = Torch.start().newBaseManager()) {
            var network = new AgentNetwork(manager, start);
            Optimizer optimizer = AgentNetwork.adam(Tracker.fixed(LEARNING_RATE));
            // Earlier rounds stay in the sample, so that the agent remembers its mistakes.
            List<Batch> sample = new ArrayList<>();
            for (int step = 0; step < steps; step++) {
                if (step % Math.ceilDiv(steps, ROUNDS) == 0) {
                    sample.addAll(experience(network.weights(), parts));
                }
                if (sample.isEmpty()) {
                    throw new IOException("the logs cause too few evictions to learn from");
                }
                network.update(
                        optimizer,
                        random.ints(BATCHES_PER_STEP, 0, sample.size())
                                .mapToObj(sample::get)
                                .toList());
                progress.accept((step + 1.0) / steps);
            }
            return network.weights();
        }
    }

    /** Returns the average fraction of the origin cost that the weights save without learning. */
    double saved(AgentWeights weights, List<Part> parts) {
        double sum = 0;
        for (Part part : parts) {
            for (double size : SIZES) {
                sum += replay(() -> weights, part, size);
            }
        }
        return sum / parts.size() / SIZES.size();
    }

    private List<Batch> experience(AgentWeights weights, List<Part> parts) {
        List<Batch> all = new ArrayList<>();
        for (Part part : parts) {
            for (double size : SIZES) {
                var recorder = new Recorder(weights);
                replay(recorder, part, size);
                all.addAll(recorder.batches);
            }
        }
        return all;
    }

    /** Returns the fraction of the part's cost that is saved. Earlier requests warm the cache. */
    private double replay(Agent agent, Part part, double size) {
        Trace trace = part.trace();
        long capacity = Math.max(1, (long) (size * trace.footprint() * trace.sampling()));
        var cache =
                new ShadowCache(
                        PolicyKind.UNGUARDED.create(new PolicyConfig(capacity, seed, agent)),
                        capacity);
        double saved = 0;
        double all = 0;
        for (int i = 0; i < part.to(); i++) {
            int key = trace.key(i);
            double cost = i < part.from() ? 0 : FetchCost.DEFAULT.of(1, (double) trace.size(key));
            saved += cache.request(trace.keyHash(key), trace.size(key), 1) ? cost : 0;
            all += cost;
        }
        return saved / all;
    }

    /** An agent with fixed weights that keeps a uniform sample of its batches. */
    private final class Recorder implements Agent {
        final List<Batch> batches = new ArrayList<>();
        private final AgentWeights weights;
        private int offered;

        Recorder(AgentWeights weights) {
            this.weights = weights;
        }

        @Override
        public AgentWeights weights() {
            return weights;
        }

        @Override
        public void learn(Batch batch) {
            int index = random.nextInt(++offered);
            if (offered <= MAX_BATCHES) {
                batches.add(new Batch());
                batches.getLast().copyFrom(batch);
            } else if (index < MAX_BATCHES) {
                batches.get(index).copyFrom(batch);
            }
        }
    }
}
