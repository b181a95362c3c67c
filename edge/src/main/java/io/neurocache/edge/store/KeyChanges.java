package io.neurocache.edge.store;

import io.neurocache.base.Check;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the PUTs, removals and invalidations of keys that are currently being fetched. {@link
 * PurgeGuard} uses the counts to ensure that a response requested before such a change is not
 * published after the change.
 *
 * <p>The table holds one entry for each key that is being fetched. This class is thread-safe.
 */
final class KeyChanges {
    private final ConcurrentHashMap<String, Count> counts = new ConcurrentHashMap<>();

    /** The change counter for one key. It is incremented only while its map entry is locked. */
    static final class Count {
        private int fetches;
        private volatile long changes;
        private volatile long invalidations;
        private volatile long startIndex = Long.MAX_VALUE;

        /** Records the applied log index at the start of a fetch. */
        synchronized void startedAt(long index) {
            startIndex = Math.min(startIndex, index);
        }

        long changes() {
            return changes;
        }

        long invalidations() {
            return invalidations;
        }
    }

    /**
     * Starts counting the changes to a key. Each call must be paired with a call to {@link #end}.
     */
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
     * Returns a lower bound for the log indexes at which the running fetches started, or {@link
     * Long#MAX_VALUE} if no fetch is running.
     */
    long oldestStartIndex() {
        return counts.values().stream()
                .mapToLong(count -> count.startIndex)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Balances a call to {@link #begin}, and stops tracking the key if no other fetch needs it. */
    void end(String key) {
        counts.compute(
                key,
                (_, count) -> {
                    Check.invariant(count != null, "end() was called without a matching begin()");
                    return count == null || --count.fetches == 0 ? null : count;
                });
    }

    /**
     * Records that a key's object was uploaded, removed or invalidated. Returns whether the key is
     * currently being tracked.
     *
     * @param isHard false if the object was only invalidated
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // The map locks the entry.
    boolean changed(String key, boolean isHard) {
        return null
                != counts.computeIfPresent(
                        key,
                        (_, count) -> {
                            if (isHard) {
                                count.changes++;
                            } else {
                                count.invalidations++;
                            }
                            return count;
                        });
    }
}
