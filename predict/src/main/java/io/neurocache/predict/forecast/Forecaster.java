package io.neurocache.predict.forecast;

import java.util.List;

/**
 * Forecasts whether objects will be visited. Every {@link History} that is passed in must contain
 * at least one visit.
 *
 * <p>A forecaster is confined to the thread that owns the histories.
 */
public interface Forecaster {
    /**
     * An expiring object that is a candidate for a refresh.
     *
     * @param lifetime the number of seconds for which the object would be fresh after a refresh;
     *     must be positive
     * @param key the cache key under which a {@link Calibration} checks the forecast, or an empty
     *     string if it is not to be checked
     */
    record Expiry(History history, double lifetime, String key) {
        /** Creates a candidate whose forecast is not checked. */
        public Expiry(History history, double lifetime) {
            this(history, lifetime, "");
        }
    }

    /**
     * Returns the probability that each object is visited during a freshness lifetime that starts
     * now, in the order of the batch.
     *
     * @param now the current time in seconds
     */
    float[] chances(List<Expiry> batch, double now);

    /** Returns the probability that one object is visited within the given number of seconds. */
    default double chance(History history, double now, double seconds) {
        return chances(List.of(new Expiry(history, seconds)), now)[0];
    }
}
