/**
 * Responses in the slab: their keys, heads and bodies, and the eviction that frees space.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.store;
