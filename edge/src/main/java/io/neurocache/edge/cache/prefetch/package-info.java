/**
 * Fetches responses before visitors ask for them. {@link Refresher} is the entry point, and is
 * thread-safe.
 */
package io.neurocache.edge.cache.prefetch;
