/**
 * The {@code neurod} daemon: reads the configuration, locks the data directory, runs the edge and
 * the Raft server, and shuts down gracefully.
 *
 * <p>Records, enums and classes without state are safe from any thread. Any other class is confined
 * to the main thread, unless it says otherwise.
 */
@NullMarked
package io.neurocache.neurod;

import org.jspecify.annotations.NullMarked;
