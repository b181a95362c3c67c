package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.ObjectCatalog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A report to the catalog: the latest state of some keys. Limited in the number and total length of
 * its keys.
 */
final class Batch {
    /** Limits the size of a log entry if keys are long. */
    static final int MAX_CHARS = 256 << 10;

    private final Map<String, ObjectCatalog.Content> placed = new LinkedHashMap<>();
    private final Set<String> removed = new LinkedHashSet<>();
    private final long seenIndex;
    private int chars;

    /** Creates an empty batch. The index must be read before any of its keys is looked up. */
    Batch(long seenIndex) {
        this.seenIndex = seenIndex;
    }

    long seenIndex() {
        return seenIndex;
    }

    boolean isEmpty() {
        return placed.isEmpty() && removed.isEmpty();
    }

    boolean isFull() {
        return placed.size() + removed.size() >= ObjectCatalog.MAX_BATCH || chars >= MAX_CHARS;
    }

    /** Adds a stored object. */
    void place(String key, ObjectCatalog.Content content) {
        removed.remove(key);
        placed.put(key, content);
        chars += key.length();
    }

    /** Adds a key without an object. */
    void remove(String key) {
        placed.remove(key);
        removed.add(key);
        chars += key.length();
    }

    List<ObjectCatalog.Held> placed() {
        List<ObjectCatalog.Held> held = new ArrayList<>(placed.size());
        placed.forEach((key, content) -> held.add(new ObjectCatalog.Held(key, content)));
        return held;
    }

    List<String> removed() {
        return List.copyOf(removed);
    }
}
