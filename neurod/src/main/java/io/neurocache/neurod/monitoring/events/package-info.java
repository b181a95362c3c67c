/**
 * Publishes what happens on this node as events on {@code /wire} and replicates the events of other
 * nodes. {@link io.neurocache.neurod.monitoring.events.PeerEventSync} fetches those, and {@link
 * io.neurocache.neurod.monitoring.events.ClusterProjection} builds the state of the cluster from
 * all events.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.neurod.monitoring.events;

import org.jspecify.annotations.NullMarked;
