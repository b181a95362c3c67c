/**
 * The Raft core: a function from events to effects, without a clock, threads, sockets, files or
 * randomness of its own.
 *
 * <p>Records are immutable, and safe from any thread. Any other class is confined to the thread
 * that drives the core, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.raft;
