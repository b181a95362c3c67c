package io.neurocache.predict.agent;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An agent that keeps learning with {@link Ppo} while the cache runs. It trains on one batch at a
 * time and ignores batches that arrive meanwhile, so training can neither delay a request nor build
 * up a backlog. If an update throws, the agent keeps its last weights and stops learning.
 *
 * <p>This class is thread-safe, so all shards of a cache can share one agent.
 */
public final class OnlineAgent implements Agent {
    private final Executor executor;
    private volatile AgentWeights weights;

    // Whoever sets the flag owns the batch and the optimizer until the flag is cleared.
    private final AtomicBoolean isTraining = new AtomicBoolean();
    private final Batch batch = new Batch();
    private final Ppo ppo;

    /**
     * Creates an agent that starts with the given weights.
     *
     * @param executor runs the updates, of which at most one is pending. With {@code
     *     Runnable::run}, the agent learns from every batch and is deterministic.
     */
    public OnlineAgent(AgentWeights weights, Executor executor) {
        this.weights = weights;
        this.executor = executor;
        ppo = new Ppo(weights);
    }

    @Override
    public AgentWeights weights() {
        return weights;
    }

    @Override
    public void learn(Batch offered) {
        if (isTraining.compareAndSet(false, true)) {
            batch.copyFrom(offered);
            executor.execute(this::update);
        }
    }

    private void update() {
        weights = ppo.update(weights, batch);
        isTraining.set(false);
    }
}
