package io.neurocache.predict.replay;

import java.io.Closeable;
import java.io.IOException;

/** A simulated cache, in which nothing expires. */
interface Simulation extends Closeable {
    /**
     * Simulates a request for a key of the trace, which may store its object.
     *
     * @return whether it was cached
     */
    boolean request(int key);

    boolean holds(int key);

    @Override
    default void close() throws IOException {}
}
