/**
 * Decides which of the likely next objects to prefetch, and measures whether that is worthwhile.
 *
 * <pre>{@code
 * PrefetchPlanner prefetcher = new PrefetchPlanner(PrefetchConfig.THRIFTY, cache, sizes);
 * for (Request request : requests) {
 *     prefetcher.requested(request.key(), request.size());
 *     ranker.learn(request.client(), request.time(), request.key(), request.kind());
 *     prefetcher.decide(ranker.rank(request.client()));
 * }
 * // From the cache: prefetcher.arrived(key), prefetcher.failed(key), prefetcher.evicted(key).
 * System.out.println(prefetcher.stats());
 * }</pre>
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.predict.prefetch;
