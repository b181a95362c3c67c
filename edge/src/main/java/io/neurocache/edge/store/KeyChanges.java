package io.neurocache.edge.store;

import io.neurocache.base.Check;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts PUTs and removals of the keys whose objects are being fetched. A response that was
 * requested before such a change must not be found after it.
 *
 * <p>Has one entry for each key that is being fetched.
 */
final class KeyChanges {
    private final ConcurrentHashMap<String, Count> counts = new ConcurrentHashMap<>();

    /** The number of changes to one key. They are counted only while the map's entry is locked. */
    static final class Count {
        private int fetches;
        private volatile long changes;
        private volatile long startIndex = Long.MAX_VALUE;

        /** Records the applied log index at which a fetch has started. */
        synchronized void startedAt(long index) {
            startIndex = Math.min(startIndex, index);
        }

        long changes() {
            return changes;
        }
    }

    /** Starts to count the changes of a key, until {@link #end}. */
    Count begin(String key) {
        return counts.compute(
                key,
                (_, old) -> {
                    Count count = old == null ? new Count() : old;
                    count.fetches++;
                    return count;
                });
    }

    /**
     * Returns a log index at or before the start of all running fetches, or {@link Long#MAX_VALUE}
     * if none is running.
     */
    long oldestStartIndex() {
        return counts.values().stream()
                .mapToLong(count -> count.startIndex)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Ends one {@link #begin}. */
    void end(String key) {
        counts.compute(
                key,
                (_, count) -> {
                    Check.invariant(count != null, "a fetch ended that had not started");
                    return count == null || --count.fetches == 0 ? null : count;
                });
    }

    /** Records that an object was PUT or removed under a key. Returns whether that is counted. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // The map locks the entry.
    boolean changed(String key) {
        return null
                != counts.computeIfPresent(
                        key,
                        (_, count) -> {
                            count.changes++;
                            return count;
                        });
    }
}
