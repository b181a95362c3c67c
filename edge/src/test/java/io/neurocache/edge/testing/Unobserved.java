package io.neurocache.edge.testing;

import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.ResponseListener;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.model.insight.CacheObserver.FillInfo;
import io.neurocache.edge.model.insight.EvictionListener;
import java.util.function.BooleanSupplier;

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

    /**
     * Returns observers that let an edge check its hits, and that run an action for each request
     * that a check sends.
     */
    public static EdgeObservers checking(Runnable onRequest) {
        return checking(onRequest, () -> true);
    }

    /** Works like {@link #checking(Runnable)} for an origin whose budget may be exhausted. */
    public static EdgeObservers checking(Runnable onRequest, BooleanSupplier hasBudget) {
        CacheObserver budget =
                new CacheObserver() {
                    @Override
                    public void stored(String key, int id, FillInfo how) {}

                    @Override
                    public boolean allowsChecks() {
                        return true;
                    }

                    @Override
                    public boolean hasBudget(Route route) {
                        return hasBudget.getAsBoolean();
                    }

                    @Override
                    public void checked(Route route, long bodyBytes) {
                        onRequest.run();
                    }
                };
        return new EdgeObservers(budget, EVICTIONS, _ -> {}, RESPONSES);
    }
}
