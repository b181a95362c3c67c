/**
 * Compares cached responses with the responses that the origin sends to individual visitors, and
 * works out why they differ. Start with {@link io.neurocache.edge.cache.audit.CheckedPage}.
 *
 * <p>Unless documented otherwise, the classes in this package are confined to one background
 * worker.
 */
package io.neurocache.edge.cache.audit;
