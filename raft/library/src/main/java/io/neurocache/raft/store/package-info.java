/**
 * The persistent state of a Raft node: its log in segments, its hard state and its snapshot.
 *
 * <p>{@link io.neurocache.raft.store.RaftStorage} is the entry point. The thread that drives the
 * core passes on what to write, one writer thread writes and syncs it, and a {@link
 * io.neurocache.raft.store.StorageListener} receives the results:
 *
 * <pre>{@code
 * RaftStorage storage = RaftStorage.open(directory, StorageConfig.of(1), listener, System::nanoTime);
 * RaftNode node = new RaftNode(1, RaftConfig.DEFAULT, storage.hardState(), storage.log(), ...);
 * ...
 * case Effect.Persist persist -> storage.persist(persist);
 * case Effect.Compact(long upTo) -> storage.compact(upTo);
 * ...
 * // listener.persisted(ticket), passed to the core's thread:
 * storage.settle(ticket);
 * node.step(new Event.Persisted(ticket));
 * }</pre>
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.raft.store;
