package io.neurocache.neurod.config;

import io.neurocache.predict.prefetch.PrefetchConfig;

/** How aggressively the edge prefetches objects that clients will probably request. */
public enum PrefetchMode {
    /** Prefetches nothing. Predictions are still learned and shown. */
    OFF,
    /** Prefetches only where this hardly increases the bytes fetched. */
    THRIFTY,
    /** Accepts some more bytes and requests for more hits. */
    NORMAL;

    /** Returns the prefetch thresholds and budget of this mode. */
    public PrefetchConfig config() {
        return switch (this) {
            case OFF -> withoutBudget();
            case THRIFTY -> PrefetchConfig.THRIFTY;
            case NORMAL -> PrefetchConfig.NORMAL;
        };
    }

    private static PrefetchConfig withoutBudget() {
        PrefetchConfig thrifty = PrefetchConfig.THRIFTY;
        // A threshold above 1 is never reached, so no object is refreshed either.
        return new PrefetchConfig(thrifty.rule(), 2, 0, thrifty.minPrecision());
    }

    /**
     * Returns the mode of a node that was started with this one after an operator has switched
     * prefetching in the cluster.
     *
     * @param state {@code on}, {@code off}, or empty if it was never set
     */
    public PrefetchMode switched(String state) {
        return switch (state) {
            case "off" -> OFF;
            case "on" -> this == OFF ? THRIFTY : this;
            default -> this;
        };
    }

    /** Returns the name used on the command line. */
    public String label() {
        return Values.label(this);
    }
}
