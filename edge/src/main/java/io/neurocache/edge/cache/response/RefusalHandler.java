package io.neurocache.edge.cache.response;

import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.model.exchange.Exchange;

/**
 * Lets a feature take over a request that is about to get an error because no origin has answered
 * it. Implementations must be thread-safe, and are called on the exchange's event loop.
 */
public interface RefusalHandler {
    /**
     * Offers a request for which the cache has no usable stale response. If this method returns
     * true, the feature must either respond or run {@code again}.
     *
     * @param again tries once more to obtain a response, with the standing that the exchange then
     *     has. It must run on the exchange's event loop, and only if the request has no body.
     */
    boolean takesOver(Exchange exchange, OriginFailure failure, Runnable again);
}
