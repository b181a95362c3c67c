package io.neurocache.neurod.prediction.eviction;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures the default policy's memory per object, in a process with the daemon's heap size. */
class EvictionMemoryIT {
    private static final int OBJECTS = 3_000_000;
    private static final double GHOSTS = 16e6 / OBJECTS;

    @Test
    @Tag("long")
    void millionsOfObjectsFitWithoutMoreHeap() throws IOException, InterruptedException {
        double bytes = FullCache.bytesPerObject("ppo", OBJECTS);
        assertTrue(bytes <= 40 + GHOSTS, bytes + " bytes per object");
    }
}
