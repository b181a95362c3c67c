/**
 * The format of the Raft port: frames that contain a length and a JSON object.
 *
 * <p>It works on byte arrays and does not depend on sockets. {@link io.neurocache.raft.wire.Frames}
 * splits the stream, {@link io.neurocache.raft.wire.PeerReader} reads what servers exchange.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to one thread, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.raft.wire;
