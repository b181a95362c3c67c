package io.neurocache.edge.cache.fill;

import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.store.ResponseStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The components that all {@linkplain Fill fills} of a node share. They are thread-safe.
 *
 * @param observers the observers that learn the outcome of each fill, in this order
 * @param waitingRequests the number of requests that are waiting for any fill
 */
record FillServices(
        EdgeContext context,
        UpstreamSelector upstreams,
        ResponseStore store,
        FillStore fillStore,
        Slicing slicing,
        FailedRefreshes failedRefreshes,
        KeyHints hints,
        FillBudget budget,
        OriginAllowance allowance,
        List<FillOutcome.Observer> observers,
        AtomicInteger waitingRequests) {}
