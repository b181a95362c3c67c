package io.neurocache.predict.forecast;

import java.util.List;

/**
 * Estimates the worth of objects, in batches. Results are finite, at least 0, and in the order of
 * the batch. Each history must have a visit.
 *
 * <p>Confined to the thread that owns the histories.
 */
public interface Agent {
    /**
     * An object that has just expired.
     *
     * @param lifetime the seconds for which a refresh would make it fresh, above 0
     */
    record Expiry(History history, double lifetime) {}

    /**
     * Returns the highest price at which each object should be refreshed, in visits during its next
     * lifetime.
     */
    float[] refreshWorth(List<Expiry> batch, double now);

    /**
     * Returns the highest rent at which each object should stay in the cache, in hits per second.
     *
     * @param horizon the seconds for which an object stays without a visit, above 0
     */
    float[] keepWorth(List<History> batch, double now, double horizon);

    /** Returns the probability of a visit within some seconds from now. */
    double chance(History history, double now, double seconds);
}
