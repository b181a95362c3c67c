/**
 * Fetches responses before visitors ask for them. {@link Refresher} and {@link ReadAhead} are the
 * entry points, and are thread-safe.
 */
package io.neurocache.edge.cache.prefetch;
