package io.neurocache.predict.eviction;

import io.neurocache.base.Check;

/**
 * The settings for creating an eviction policy.
 *
 * @param capacity the cache capacity in bytes, or in objects if every object has a size of 1; must
 *     be positive
 * @param seed the random seed. Given the same seed and the same sequence of calls, a policy always
 *     makes the same decisions.
 */
public record PolicyConfig(long capacity, long seed) {
    public PolicyConfig {
        Check.argument(capacity > 0, "capacity must be positive", capacity);
    }
}
