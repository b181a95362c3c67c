/**
 * Connects the edge to the cluster through this node's Raft server. {@link
 * io.neurocache.neurod.cluster.RaftCluster} and {@link io.neurocache.neurod.cluster.RaftCatalog}
 * are what the edge calls.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.neurod.cluster;

import org.jspecify.annotations.NullMarked;
