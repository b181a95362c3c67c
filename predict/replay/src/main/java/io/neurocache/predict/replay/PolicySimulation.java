package io.neurocache.predict.replay;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.eviction.ShadowCache;
import io.neurocache.predict.trace.Trace;

/**
 * Simulates a cache that uses one of NeuroCache's eviction policies, without modeling how objects
 * are laid out in storage.
 *
 * @param fetchCost the cost of a miss
 * @param overheadBytes the number of bytes that each object occupies in addition to its body
 */
record PolicySimulation(Trace trace, ShadowCache cache, FetchCost fetchCost, int overheadBytes)
        implements Simulation {

    @Override
    public boolean request(int key) {
        float priceFactor = fetchCost.priceFactor(trace.size(key));
        return cache.request(trace.keyHash(key), trace.size(key) + overheadBytes, priceFactor);
    }

    @Override
    public boolean holds(int key) {
        return cache.holds(trace.keyHash(key));
    }
}
