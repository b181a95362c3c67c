/**
 * Connects the eviction policies of {@code predict} to the edge.
 *
 * <pre>{@code
 * EvictionManager eviction = new EvictionManager(Eviction.PPO, slabBytes, file);
 * Edge edge = Edge.open(config, slab, eviction::open, origins, peers, cluster, catalog, observers);
 * }</pre>
 */
@NullMarked
package io.neurocache.neurod.prediction.eviction;

import org.jspecify.annotations.NullMarked;
