package io.neurocache.predict.replay;

import io.neurocache.predict.eviction.GroupWeights;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.ShadowCache;
import io.neurocache.predict.trace.Trace;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntUnaryOperator;

/**
 * A cache with one of our policies.
 *
 * @param missCost returns the cost of a key's miss
 * @param groupOf returns the group of a key, see {@link GroupWeights}
 */
record PolicySimulation(
        Trace trace, ShadowCache cache, IntToDoubleFunction missCost, IntUnaryOperator groupOf)
        implements Simulation {
    /** Creates an empty cache without groups. */
    PolicySimulation(Trace trace, Policy policy, long capacity, IntToDoubleFunction missCost) {
        this(trace, new ShadowCache(policy, capacity), missCost, _ -> GroupWeights.NONE);
    }

    @Override
    public boolean request(int key) {
        float cost = (float) missCost.applyAsDouble(key);
        return cache.request(trace.keyHash(key), trace.size(key), cost, groupOf.applyAsInt(key));
    }

    /** Returns whether a key's object is cached. */
    boolean holds(int key) {
        return cache.holds(trace.keyHash(key));
    }
}
