package io.neurocache.edge.cache.fill;

import io.neurocache.edge.store.ObjectRef;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Counts how often each expired copy has been served under {@code stale-while-revalidate: auto},
 * until a revalidation shows whether those responses were outdated.
 *
 * <p>An expired copy is served only until its first revalidation ends. If the copy is still in the
 * cache afterward, the origin has failed or has sent something that could not be stored, such as a
 * login page. Later requests must then wait for the origin, so that they see its response.
 *
 * <p>This class is thread-safe.
 */
final class UncheckedResponses {
    /**
     * The maximum number of copies to track. The least recently used copy is forgotten first. A
     * forgotten copy may be served during one more revalidation.
     */
    private static final int MAX_COPIES = 16_384;

    /**
     * The tallies by {@linkplain ObjectRef#sequence sequence number}, least recently used first.
     */
    private final SequencedMap<Long, Tally> tallies = new LinkedHashMap<>(16, .75f, true);

    /** The unchecked responses from one copy, and whether more may be added. */
    private static final class Tally {
        long responses;
        boolean isClosed;
    }

    /** Counts a stale response, or returns false if the copy must no longer be served. */
    synchronized boolean tryAdd(ObjectRef copy) {
        // If the copy has just been replaced, no revalidation would ever check this response.
        if (isClosed(copy) || !copy.isCurrent()) {
            return false;
        }
        tallyOf(copy).responses++;
        return true;
    }

    private Tally tallyOf(ObjectRef copy) {
        Tally tally = tallies.computeIfAbsent(copy.sequence(), _ -> new Tally());
        if (tallies.size() > MAX_COPIES) {
            tallies.pollFirstEntry();
        }
        return tally;
    }

    synchronized boolean isClosed(ObjectRef copy) {
        Tally tally = tallies.get(copy.sequence());
        return tally != null && tally.isClosed;
    }

    /**
     * Stops serving a copy that has been served stale, but keeps its count for a later check.
     *
     * @param isInDoubt whether the origin failed to confirm the copy, which rules the copy out even
     *     if it has not been served stale yet
     */
    synchronized void close(ObjectRef copy, boolean isInDoubt) {
        Tally tally = isInDoubt && copy.isCurrent() ? tallyOf(copy) : tallies.get(copy.sequence());
        if (tally != null) {
            tally.isClosed = true;
        }
    }

    /** Returns and resets the number of unchecked responses from a copy. */
    synchronized long take(ObjectRef copy) {
        long sequence = copy.sequence();
        Tally tally = copy.isCurrent() ? tallies.get(sequence) : tallies.remove(sequence);
        if (tally == null) {
            return 0;
        }
        long responses = tally.responses;
        tally.responses = 0;
        return responses;
    }
}
