/**
 * Keeps a cache warm by deciding which objects to fetch before clients request them. Each origin
 * has a budget that limits the extra requests and traffic that this prefetching may cause.
 *
 * <pre>{@code
 * Warmer warmer = new Warmer(cache, histories, forecaster, .25);
 * warmer.requested(request, now); // when a request arrives
 * warmer.served(request, response, now); // when its response starts
 * warmer.fetched(key, response, bodyBytes, now); // when a prefetch completes
 * warmer.advance(now); // at warmer.nextTimer()
 * }</pre>
 *
 * <p>This package never starts a thread or reads a clock, so real nodes and offline replays can run
 * the same code. Callers pass in the time, in seconds since an arbitrary starting point. All
 * objects are confined to the thread that owns the visit histories.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.warm;
