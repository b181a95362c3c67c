/**
 * Describes a request as the cache sees it. A {@link CacheRequest} combines an HTTP request with
 * its cache key and route, {@link StoredResponses} finds its stored response, and {@link
 * FetchPlanner} chooses what to send upstream after a miss.
 *
 * <p>The classes in this package are thread-safe.
 */
package io.neurocache.edge.cache.request;
