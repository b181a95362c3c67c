package io.neurocache.predict.replay;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.neurocache.predict.trace.Trace;

/**
 * The Caffeine library, whose policy is W-TinyLFU. Its random generator cannot be seeded, so its
 * results vary slightly between runs.
 */
record CaffeineSimulation(Trace trace, Cache<Integer, Integer> cache) implements Simulation {
    CaffeineSimulation(Trace trace, long capacity) {
        this(
                trace,
                Caffeine.newBuilder()
                        .executor(Runnable::run)
                        .maximumWeight(capacity)
                        .weigher((Integer _, Integer bytes) -> bytes)
                        .build());
    }

    @Override
    public boolean request(int key) {
        boolean isHit = cache.getIfPresent(key) != null;
        if (!isHit) {
            cache.put(key, (int) Math.min(trace.size(key), Integer.MAX_VALUE));
        }
        return isHit;
    }

    @Override
    public boolean holds(int key) {
        return cache.asMap().containsKey(key);
    }
}
