package io.neurocache.edge;

import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.ResponseListener;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.model.insight.EvictionListener;
import java.util.function.Consumer;

/**
 * What an edge notifies.
 *
 * @param starts of the start of each response, as {@link ResponseListener#responseStarted}
 * @param responses of the end of each response
 */
public record EdgeObservers(
        CacheObserver cache,
        EvictionListener evictions,
        Consumer<RequestRecord> starts,
        ResponseListener responses) {}
