/**
 * The key-value store as a state machine: the same commands in the same order produce the same
 * tables, sessions and replies on every server.
 *
 * <p>It uses no clock, threads or randomness. {@link io.neurocache.cluster.state.KvStateMachine} is
 * the entry point.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the thread that applies entries, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.cluster.state;
