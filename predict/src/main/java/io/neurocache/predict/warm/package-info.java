/**
 * Keeps a cache warm by deciding which URLs to refresh before clients request them. A daily
 * allowance limits the time that this takes from each origin.
 *
 * <pre>{@code
 * Warmer warmer = new Warmer(cache, forecaster);
 * warmer.setAllowance(3_600);
 * warmer.served(visit, response, now); // when a response starts
 * warmer.advance(now); // at warmer.nextTimer()
 * warmer.refreshed(key, result, now); // when a refresh has ended
 * }</pre>
 *
 * <p>This package never starts a thread or reads a clock, so real nodes and offline replays can run
 * the same code. Callers pass in the time, in seconds since an arbitrary starting point. All
 * objects are confined to one thread.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.warm;
