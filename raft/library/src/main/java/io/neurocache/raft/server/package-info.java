/**
 * The Raft server: gives the core time, network and disk, and replicates a {@link
 * io.neurocache.raft.server.StateMachine}.
 *
 * <pre>{@code
 * try (RaftServer server = new RaftServer(config, Environment.real(), machine)) {
 *     server.start(driver -> new Application(driver, machine));
 * }
 * }</pre>
 *
 * <p>The application gets the frames of clients, proposes commands with {@link
 * io.neurocache.raft.server.Driver#propose}, and replies when the state machine applies them.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the event loop, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.raft.server;
