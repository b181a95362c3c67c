/**
 * The key-value store as a state machine: the same commands in the same order produce the same
 * tables, sessions and replies on every server.
 *
 * <p>It uses no clock, threads or randomness. The server applies committed entries, reads, and
 * takes snapshots:
 *
 * <pre>{@code
 * KvStateMachine machine = new KvStateMachine(table);
 * KvResult result = machine.apply(index, command);
 * ReplyWriter.write(requestId, result.reply(), sink);
 * try (KvSnapshot snapshot = machine.freeze()) {
 *     SnapshotWriter.write(snapshot, meta, out); // on another thread
 * }
 * }</pre>
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the thread that applies entries, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.cluster.state;
