/**
 * Simulates clusters of whole servers: the production {@link
 * io.neurocache.cluster.server.ClusterServer} with all its components, in one thread and in virtual
 * time.
 *
 * <p>{@link io.neurocache.cluster.sim.ServerSimulation} is one run. The simulation of the core
 * alone is in {@link io.neurocache.raft.sim}.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.cluster.sim;
