package io.neurocache.edge.testing;

import io.neurocache.edge.model.coherence.Purge;
import java.util.List;

/** Purges for tests. */
public final class Purges {
    private Purges() {}

    /** Returns a hard purge of one key. */
    public static Purge key(String key) {
        return new Purge(Purge.Target.KEYS, List.of(key), false);
    }
}
