package io.neurocache.neurod.prediction;

import io.neurocache.predict.warm.WarmedCache.Reason;

/**
 * Observes the input and the actions of prediction. Called on the prediction thread; must return
 * immediately.
 */
public interface PredictionListener {
    /** Called for each GET of a visitor that got content on a cached route. */
    void served(String key, boolean isHit);

    /**
     * Called when an object is prefetched.
     *
     * @param worth the visits that are expected during its next lifetime
     */
    void prefetchStarted(String key, Reason reason, double worth);
}
