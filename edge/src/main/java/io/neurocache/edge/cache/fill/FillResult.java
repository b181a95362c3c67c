package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.http.rules.VaryKey;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.store.SelectedResponse;
import org.jspecify.annotations.Nullable;

/**
 * A response for a request that waited for a fill.
 *
 * @param response owned by the request, which must send or release it
 * @param status how the request was handled
 * @param outcome how the request counts
 * @param source where the upstream's response came from
 * @param startNanos when the fill started, by the monotonic clock
 * @param vary what selects the response; null if it was stored before
 */
public record FillResult(
        SelectedResponse response,
        CacheStatus status,
        Outcome outcome,
        ResponseSource source,
        long startNanos,
        @Nullable VaryKey vary) {}
