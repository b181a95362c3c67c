package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The configurations in a log. The last one is active, whether it is committed or not (§6).
 *
 * <p>Holds those that a truncation can restore or a snapshot can need, starting with the one at the
 * latest snapshot.
 */
final class Configurations {
    private record At(long term, long index, Configuration configuration) {}

    private final Deque<At> byIndex = new ArrayDeque<>();

    Configurations(long term, long index, Configuration base) {
        byIndex.add(new At(term, index, base));
    }

    /** Returns the active configuration. */
    Configuration latest() {
        return byIndex.getLast().configuration();
    }

    /** Returns the index of its entry; 0 for the bootstrap configuration. */
    long latestIndex() {
        return byIndex.getLast().index();
    }

    /** Returns the term of its entry; 0 for the bootstrap configuration. */
    long latestTerm() {
        return byIndex.getLast().term();
    }

    /** Returns the configuration at an index, which must not be before the latest snapshot. */
    Configuration at(long index) {
        Configuration found = byIndex.getFirst().configuration();
        for (At at : byIndex) {
            if (at.index() <= index) {
                found = at.configuration();
            }
        }
        return found;
    }

    /** Returns whether a server has a vote in the configuration at an index, or in a later one. */
    boolean isVoterFrom(long index, int id) {
        boolean isVoter = at(index).isVoter(id);
        for (At at : byIndex) {
            isVoter |= at.index() > index && at.configuration().isVoter(id);
        }
        return isVoter;
    }

    void append(Entry entry) {
        if (entry.payload() instanceof Payload.Reconfigure(Configuration configuration)) {
            byIndex.add(new At(entry.term(), entry.index(), configuration));
        }
    }

    /** Restores the configuration that preceded the entries from this index on. */
    void truncateFrom(long index) {
        while (latestIndex() >= index) {
            byIndex.removeLast();
            Check.invariant(!byIndex.isEmpty(), "the oldest configuration was truncated at", index);
        }
    }

    /** Drops the configurations that had been replaced by this index. */
    void dropBefore(long index) {
        At oldest = byIndex.removeFirst();
        while (!byIndex.isEmpty() && byIndex.getFirst().index() <= index) {
            oldest = byIndex.removeFirst();
        }
        byIndex.addFirst(oldest);
    }
}
