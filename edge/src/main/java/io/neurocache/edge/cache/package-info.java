/**
 * Looks up requests in the cache, and decides whether to serve a stored response, fetch a new one,
 * or forward the request.
 *
 * <p>{@link Cache} is the entry point, and its documentation explains why a hit never returns
 * purged content. {@link Lookup} finds the stored response, and {@link RequestRules} decides what
 * to do with it. A request that cannot be served immediately becomes a {@link Miss}, which waits
 * for a fill (a shared upstream fetch) or for {@link Uploads} to locate an uploaded object. Each of
 * the cache's other jobs has a package below this one.
 *
 * <p>Classes in this package are thread-safe unless noted otherwise. Each exchange is handled on
 * its own event loop.
 */
package io.neurocache.edge.cache;
