package io.neurocache.neurod.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Counts the hits per cache key that a node has not yet reported to the catalog. In a cluster, the
 * {@link CatalogReporter} empties this table with each report. A node without peers reports no
 * hits, so its table keeps counting until another node joins.
 *
 * <p>The table holds at most {@value #MAX_KEYS} keys. When it overflows, it keeps the 2,000 most
 * popular keys and the 2,000 most recently hit. It keeps the recent ones so that a new key can
 * overtake keys with old, large counts.
 *
 * <p>This class is thread-safe.
 */
public final class UnreportedHits {
    static final int MAX_KEYS = 8_000;

    /** The counts, from the least to the most recently hit key. */
    private final SequencedMap<String, Integer> counts = new LinkedHashMap<>();

    /** Adds a positive number of hits to a key. A key's count stops at the largest int. */
    synchronized void add(String key, int hits) {
        counts.putLast(key, Math.clamp((long) count(key) + hits, 0, Integer.MAX_VALUE));
        if (counts.size() > MAX_KEYS) {
            Set<String> popular = mostHit(MAX_KEYS / 4, _ -> true).keySet();
            for (String old : List.copyOf(counts.keySet()).subList(0, MAX_KEYS * 3 / 4)) {
                if (!popular.contains(old)) {
                    counts.remove(old);
                }
            }
        }
    }

    /** Adds all counts of another table to this one. */
    public void addAll(UnreportedHits other) {
        other.mostHit(MAX_KEYS, _ -> true).forEach(this::add);
    }

    synchronized void remove(String key) {
        counts.remove(key);
    }

    /** Returns the number of unreported hits of a key, which is 0 for an unknown key. */
    public synchronized int count(String key) {
        return counts.getOrDefault(key, 0);
    }

    /**
     * Returns up to {@code limit} matching keys and their counts, starting with the most popular.
     * This takes O(n log n) time in the size of the table.
     */
    public synchronized SequencedMap<String, Integer> mostHit(int limit, Predicate<String> keys) {
        SequencedMap<String, Integer> most = new LinkedHashMap<>();
        counts.entrySet().stream()
                .filter(each -> keys.test(each.getKey()))
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(limit)
                .forEach(each -> most.put(each.getKey(), each.getValue()));
        return most;
    }

    /** Returns up to {@code limit} of the most popular keys, and empties the table. */
    synchronized SequencedMap<String, Integer> takeMostHit(int limit) {
        SequencedMap<String, Integer> most = mostHit(limit, _ -> true);
        counts.clear();
        return most;
    }

    synchronized boolean isEmpty() {
        return counts.isEmpty();
    }
}
