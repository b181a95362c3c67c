/**
 * What other modules see of the cache: request counts, why a URL is or is not cached, and the
 * interfaces for observers and eviction policies.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.model.insight;
