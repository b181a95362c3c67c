package io.neurocache.neurod.prediction.eviction;

import io.neurocache.edge.model.eviction.ObjectWords;
import java.util.HashMap;
import java.util.Map;

/** Stores the policy's per-object data on the heap. */
public final class MapWords implements ObjectWords {
    private final Map<Integer, long[]> words = new HashMap<>();

    @Override
    public long word(int id, int n) {
        return words.computeIfAbsent(id, _ -> new long[PER_OBJECT])[n];
    }

    @Override
    public void word(int id, int n, long value) {
        words.computeIfAbsent(id, _ -> new long[PER_OBJECT])[n] = value;
    }
}
