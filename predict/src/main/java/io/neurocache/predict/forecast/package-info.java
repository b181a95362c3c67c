/**
 * Estimates what an object is worth, from the times of its past visits.
 *
 * <pre>{@code
 * Histories histories = new Histories(50_000);
 * History history = histories.of(keyHash);
 * history.request(now, client, isCrawler);
 * // When the object expires:
 * float[] worth = agent.refreshWorth(List.of(new Expiry(history, lifetime)), now);
 * }</pre>
 *
 * <p>Times are seconds on any clock that does not go back.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.forecast;
