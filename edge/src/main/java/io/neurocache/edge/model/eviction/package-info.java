/**
 * Defines how the store asks an {@link io.neurocache.edge.model.eviction.EvictionPolicy} what to
 * keep. Each type documents the threads that may use it.
 */
package io.neurocache.edge.model.eviction;
