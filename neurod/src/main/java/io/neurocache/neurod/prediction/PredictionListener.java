package io.neurocache.neurod.prediction;

import io.neurocache.predict.warm.WarmedCache.Reason;

/**
 * Observes the requests that the prediction thread processes and the prefetches that it starts. The
 * methods are called on that thread and must not block.
 */
public interface PredictionListener {
    /**
     * Called for each client GET request that is answered with an object on a route with caching
     * enabled.
     */
    void served(String key, boolean isHit);

    /**
     * Called when a prefetch starts.
     *
     * @param chance the probability that a client requests the object before it expires again
     */
    void prefetchStarted(String key, Reason reason, double chance);
}
