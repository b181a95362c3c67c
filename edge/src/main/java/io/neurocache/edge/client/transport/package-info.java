/**
 * What lies below HTTP on connections to origins and peers: TLS, and the detection of silence.
 *
 * <p>A class is confined to the event loop of its connection, unless it says otherwise.
 */
@org.jspecify.annotations.NullMarked
package io.neurocache.edge.client.transport;
