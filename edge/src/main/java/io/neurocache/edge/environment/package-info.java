/**
 * Time, background threads and randomness. Apart from its sockets, the edge has no other access to
 * them, so that a test can run it in one thread and in simulated time.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.edge.environment;

import org.jspecify.annotations.NullMarked;
