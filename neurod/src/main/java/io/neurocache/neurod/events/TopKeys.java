package io.neurocache.neurod.events;

import io.neurocache.neurod.events.journal.EventBody.KeyCount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;

/**
 * Counts the most requested keys between two calls of {@link #drain}. Tracks at most {@value
 * #MAX_KEYS} keys, which covers nearly all keys of a quarter of a second; frequent ones appear
 * early.
 */
final class TopKeys {
    private static final int MAX_KEYS = 1_024;

    /** The limit that matters if keys are long. */
    private static final int MAX_CHARS = 256 << 10;

    private Map<String, int[]> counts = new HashMap<>();
    private int chars;

    /** Counts a request for a key. */
    synchronized void add(String key) {
        int[] count = counts.get(key);
        if (count == null && counts.size() < MAX_KEYS && chars < MAX_CHARS) {
            chars += key.length();
            count = new int[1];
            counts.put(key, count);
        }
        if (count != null) {
            count[0]++;
        }
    }

    /**
     * Returns the most requested keys and starts over.
     *
     * @param consumer gets the counts of all keys
     */
    List<KeyCount> drain(int max, ObjIntConsumer<String> consumer) {
        List<KeyCount> all = new ArrayList<>();
        swap().forEach((key, count) -> {
            all.add(new KeyCount(key, count[0]));
            consumer.accept(key, count[0]);
        });
        all.sort(Comparator.comparingInt(KeyCount::count).reversed().thenComparing(KeyCount::key));
        return all.subList(0, Math.min(max, all.size()));
    }

    private synchronized Map<String, int[]> swap() {
        Map<String, int[]> taken = counts;
        chars = 0;
        counts = new HashMap<>();
        return taken;
    }
}
