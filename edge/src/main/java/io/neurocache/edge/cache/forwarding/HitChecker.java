package io.neurocache.edge.cache.forwarding;

import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.ObjectRef;

/**
 * Takes over the requests whose responses are compared with the cache. These are a sample of the
 * hits, and all requests of a site with {@code observe: on}.
 *
 * <p>Implementations must be thread-safe. Each method is called on the exchange's event loop, and
 * takes ownership of any {@link ObjectRef} unless it says otherwise.
 */
public interface HitChecker {
    /** Returns whether a hit is due for a check. The caller keeps its reference. */
    boolean isDue(Exchange exchange, CacheRequest request, ObjectRef copy);

    /** Claims the budget for checking a hit that is due, and returns false if it is used up. */
    boolean tryClaim(Exchange exchange, CacheRequest request);

    /**
     * Forwards a hit that has been claimed for a check.
     *
     * @param fallback serves the request if the origin fails or is slow to respond
     */
    void check(Exchange exchange, CacheRequest request, ObjectRef copy, Runnable fallback);

    /** Forwards an observed request that would have been a hit. */
    void hit(Exchange exchange, CacheRequest request, ObjectRef copy);

    /** Works like {@link #hit} for a stale hit that would have started a revalidation. */
    void staleHit(Exchange exchange, CacheRequest request, ObjectRef copy);

    /** Forwards an observed request that would have missed the cache. */
    void miss(Exchange exchange, CacheRequest request);

    /** Forwards an observed request that is not cacheable. */
    void bypassed(Exchange exchange, CacheRequest request, CacheStatus.Reason reason);

    /** Forgets what has been learned under the previous routes. */
    void routesReplaced();
}
