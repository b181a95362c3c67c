/**
 * Parses request heads and encodes response heads, for all HTTP versions.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to its event loop, unless it says otherwise.
 */
package io.neurocache.edge.server.codec;
