/**
 * The Raft core, which implements the consensus algorithm as a deterministic function from events
 * to effects. Its entry point is {@link io.neurocache.raft.RaftNode}. The core has no direct access
 * to clocks, threads, sockets, files or randomness. It leaves all I/O to the <em>driver</em>, the
 * code that feeds it events and carries out the resulting effects.
 *
 * <p>Section and figure numbers refer to the extended Raft paper, unless a comment mentions
 * Ongaro's dissertation.
 *
 * <p>The records in this package are immutable and thread-safe. Unless documented otherwise, all
 * other classes are confined to the thread that drives the core.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.raft;
