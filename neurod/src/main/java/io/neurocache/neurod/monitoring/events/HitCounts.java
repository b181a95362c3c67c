package io.neurocache.neurod.monitoring.events;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/**
 * Counts the hits of each key between two calls of {@link #drain}. Tracks at most {@value
 * #MAX_KEYS} keys, which covers nearly all keys of a quarter of a second; frequent ones appear
 * early.
 */
final class HitCounts {
    private static final int MAX_KEYS = 1_024;

    /** The limit that matters if keys are long. */
    private static final int MAX_CHARS = 256 << 10;

    private Map<String, Integer> counts = new HashMap<>();
    private int chars;

    synchronized void add(String key) {
        boolean isKnown = counts.containsKey(key);
        if (isKnown || (counts.size() < MAX_KEYS && chars < MAX_CHARS)) {
            chars += isKnown ? 0 : key.length();
            counts.merge(key, 1, Integer::sum);
        }
    }

    /** Passes on the counts and starts over. */
    void drain(ObjIntConsumer<String> consumer) {
        swap().forEach(consumer::accept);
    }

    private synchronized Map<String, Integer> swap() {
        Map<String, Integer> taken = counts;
        chars = 0;
        counts = new HashMap<>();
        return taken;
    }
}
