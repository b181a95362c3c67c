/**
 * Compares cached responses with the responses that the origin sends to individual visitors, and
 * keeps track of the pages that turn out to differ between visitors. Start with {@link
 * io.neurocache.edge.cache.audit.Comparisons}.
 *
 * <p>Unless documented otherwise, the classes in this package are confined to one background
 * worker.
 */
package io.neurocache.edge.cache.audit;
