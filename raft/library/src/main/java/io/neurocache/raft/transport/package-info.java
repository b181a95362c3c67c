/**
 * Frames over TCP: incoming connections of the Raft port, and connections to other servers.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the event loop, unless it says otherwise.
 */
package io.neurocache.raft.transport;
