/**
 * Compares cached responses with the responses that the origin sends to individual visitors, and
 * works out why they differ. {@link Observer} forwards the requests of trials and checks, {@link
 * Auditor} collects the responses, and {@link CheckedPage} judges them.
 *
 * <p>Unless documented otherwise, the classes in this package are confined to one background
 * worker.
 */
package io.neurocache.edge.cache.audit;
