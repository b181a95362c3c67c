/**
 * Keeps a cache warm: decides which objects to fetch before visitors request them, within a budget
 * of extra requests for each origin.
 *
 * <pre>{@code
 * Warmer warmer = new Warmer(cache, histories, agent, .25);
 * warmer.requested(request, now); // when a request arrives
 * warmer.served(request, response, now); // when its response starts
 * warmer.fetched(key, response, now); // when a fetch that the warmer started has ended
 * warmer.advance(now); // at warmer.nextTimer()
 * }</pre>
 *
 * <p>The package has no threads and no clock, so that a node and a replay run the same code. Times
 * are seconds on any clock. Everything is confined to the thread that owns the histories.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.warm;
