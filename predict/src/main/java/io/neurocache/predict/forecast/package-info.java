/**
 * Estimates how likely an object is to be visited, based on when it was visited in the past.
 *
 * <pre>{@code
 * History history = new Histories().create();
 * history.request(now, client, isCrawler);
 * // When the object expires:
 * float[] chances = forecaster.chances(List.of(new Expiry(history, lifetime)), now);
 * }</pre>
 *
 * <p>All times are in seconds and may come from any monotonic clock.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.forecast;
