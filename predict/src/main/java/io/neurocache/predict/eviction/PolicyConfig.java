package io.neurocache.predict.eviction;

import io.neurocache.base.Check;

/**
 * Configuration of a policy.
 *
 * @param capacity of the cache in bytes, or in objects if all have a size of 1
 * @param objective what to maximize
 * @param seed of all random choices: the same seed and calls give the same result
 * @param weights of groups of objects; the creator may change them at any time, on the thread of
 *     the policy
 */
public record PolicyConfig(long capacity, Objective objective, long seed, GroupWeights weights) {
    public PolicyConfig {
        Check.argument(capacity > 0, "capacity must be positive", capacity);
    }

    /** Creates the configuration of a cache whose objects all weigh the same. */
    public PolicyConfig(long capacity, Objective objective, long seed) {
        this(capacity, objective, seed, new GroupWeights());
    }
}
