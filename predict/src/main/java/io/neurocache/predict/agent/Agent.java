package io.neurocache.predict.agent;

/** Supplies the weights that a cache evicts by, and receives the outcomes of its decisions. */
@FunctionalInterface
public interface Agent {
    /** Returns the current weights, without blocking. */
    AgentWeights weights();

    /**
     * Offers experience to learn from, which by default is ignored. The caller may overwrite the
     * batch as soon as this method returns.
     */
    default void learn(Batch batch) {}
}
