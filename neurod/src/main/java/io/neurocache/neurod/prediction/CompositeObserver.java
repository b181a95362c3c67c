package io.neurocache.neurod.prediction;

import io.neurocache.edge.insight.CacheObserver;

/** Forwards every call to two observers. As thread-safe as they are. */
public record CompositeObserver(CacheObserver first, CacheObserver second)
        implements CacheObserver {

    @Override
    public void stored(String key, int id, FillInfo how) {
        first.stored(key, id, how);
        second.stored(key, id, how);
    }

    @Override
    public void prefetched(String name, boolean isStored) {
        first.prefetched(name, isStored);
        second.prefetched(name, isStored);
    }
}
