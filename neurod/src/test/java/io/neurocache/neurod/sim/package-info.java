/**
 * Extends both Raft simulators with an edge on every server. Combines the real code for leases and
 * purges ({@code edge.model.coherence}, {@code neurod.cluster}) with a model of the slab, and
 * checks what readers get. See docs/internals/edge-simulation.md.
 */
package io.neurocache.neurod.sim;
