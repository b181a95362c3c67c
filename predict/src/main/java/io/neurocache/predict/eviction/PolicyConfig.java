package io.neurocache.predict.eviction;

import io.neurocache.base.Check;
import io.neurocache.predict.agent.Agent;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.agent.OnlineAgent;

/**
 * The settings for creating an eviction policy.
 *
 * @param capacity the cache capacity in bytes, or in objects if every object has a size of 1; must
 *     be positive
 * @param seed the random seed. Given the same seed and the same sequence of calls, a policy always
 *     makes the same decisions.
 * @param agent makes the decisions of the learned policy, and is ignored by the other policies
 */
public record PolicyConfig(long capacity, long seed, Agent agent) {
    public PolicyConfig {
        Check.argument(capacity > 0, "capacity must be positive", capacity);
    }

    /** Uses a new agent that starts with the bundled weights and learns on the caller's thread. */
    public PolicyConfig(long capacity, long seed) {
        this(capacity, seed, new OnlineAgent(AgentWeights.shipped(), Runnable::run));
    }
}
