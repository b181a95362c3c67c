package io.neurocache.edge.http.rules;

/**
 * A route's settings for how long an expired response is served while it is refreshed, if the
 * origin has not said so. {@link Freshness} applies them.
 *
 * @param seconds the value of {@code stale-while-revalidate}, or 0 if it is off or not set
 * @param isFromPreset whether a preset has chosen that value. It then applies only to guessed
 *     lifetimes, because a preset must not extend a lifetime that somebody chose.
 * @param coversEstimates whether a response other than HTML gets a window of several lifetimes if
 *     its lifetime is an estimate
 * @param maxPageAgeSeconds the age at which the window ends for everything but static files
 */
public record StaleWindow(
        long seconds, boolean isFromPreset, boolean coversEstimates, long maxPageAgeSeconds) {
    public static final StaleWindow OFF = new StaleWindow(0, false, false, StorePolicy.UNLIMITED);
}
