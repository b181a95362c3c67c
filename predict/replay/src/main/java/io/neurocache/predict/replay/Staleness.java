package io.neurocache.predict.replay;

/** A replay's {@code stale-while-revalidate} setting. */
sealed interface Staleness {
    Staleness OFF = new Fixed(0);

    /** Serves every expired response for a fixed time. */
    record Fixed(long seconds) implements Staleness {}

    /**
     * Serves an expired response if it has probably not changed.
     *
     * @param tolerance the share of stale responses that may be outdated, from 0 to 1
     * @param hasPreset whether to limit the age of pages and data, as a node does under an
     *     application's preset
     */
    record Auto(double tolerance, boolean hasPreset) implements Staleness {}
}
