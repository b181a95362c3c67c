package io.neurocache.edge.cache;

import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.ObjectRef;
import java.util.function.BiConsumer;

/**
 * Lets a feature take over a request after the cache has decided what to do with it, but before the
 * cache acts. Each request is offered at most once. If a method returns true, the feature must
 * respond to the request.
 *
 * <p>Implementations must be thread-safe, and are called on the exchange's event loop. Every hit is
 * offered, so declining a request must not allocate memory.
 */
public interface Interceptor {
    /**
     * Offers a request for which a stored response was found.
     *
     * @param action what the cache will do if the offer is declined
     * @param copy the stored response. Returning true takes ownership of the reference.
     * @param giveBack returns a request that was taken over to the cache, which repeats the lookup
     *     because the response may have been purged in the meantime
     */
    boolean takesOver(
            Exchange exchange,
            CacheRequest request,
            Action action,
            ObjectRef copy,
            BiConsumer<Exchange, CacheRequest> giveBack);

    /**
     * Offers a request that has no stored response.
     *
     * @param reason {@link CacheStatus.Reason#URI_MISS} if the lookup found nothing that the sender
     *     may get, and otherwise the reason why the request bypasses the cache
     */
    boolean takesOver(Exchange exchange, CacheRequest request, CacheStatus.Reason reason);
}
