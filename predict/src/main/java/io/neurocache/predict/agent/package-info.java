/**
 * The reinforcement learning agent that chooses which objects leave the cache.
 *
 * <p>The cache describes each candidate for eviction with an {@link
 * io.neurocache.predict.agent.Observation}, and {@link io.neurocache.predict.agent.AgentWeights}
 * turn that into a score. Later, the cache reports in a {@link io.neurocache.predict.agent.Batch}
 * which candidates were requested again, and {@link io.neurocache.predict.agent.Ppo} improves the
 * weights. Everything in this package is plain Java, so a node needs no native library to learn.
 */
@NullMarked
package io.neurocache.predict.agent;

import org.jspecify.annotations.NullMarked;
