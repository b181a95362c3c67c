package io.neurocache.edge.testing;

import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.model.eviction.EvictionListener;
import io.neurocache.edge.model.exchange.ResponseListener;
import io.neurocache.edge.model.insight.CacheObserver;

/** Observers of an edge that ignore everything. */
public final class Unobserved {
    public static final CacheObserver CACHE = (_, _, _) -> {};
    public static final ResponseListener RESPONSES = _ -> {};
    public static final EvictionListener EVICTIONS =
            new EvictionListener() {
                @Override
                public boolean isWanted() {
                    return false;
                }

                @Override
                public void evicted(String key, long bytes) {}
            };
    public static final EdgeObservers EDGE =
            new EdgeObservers(CACHE, EVICTIONS, _ -> {}, RESPONSES);

    private Unobserved() {}
}
