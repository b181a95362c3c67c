/**
 * What an edge gets from the node around it. Apart from its sockets, it has no other access to
 * time, threads and randomness, so that a test can run it in one thread and in simulated time.
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
@NullMarked
package io.neurocache.edge.model.environment;

import org.jspecify.annotations.NullMarked;
