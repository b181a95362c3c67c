package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Tracks the cluster configurations in a {@link RaftLog}. The latest configuration is active
 * whether or not it has been committed (Raft paper, §6).
 *
 * <p>Earlier configurations are kept as far back as the latest snapshot, because truncating the log
 * may reactivate them and a new snapshot may have to record them.
 */
final class Configurations {
    /**
     * A configuration, together with the term and index of the entry or snapshot that contains it.
     */
    private record At(long term, long index, Configuration configuration) {}

    private final Deque<At> byIndex = new ArrayDeque<>();

    Configurations(long term, long index, Configuration base) {
        byIndex.add(new At(term, index, base));
    }

    /** Returns the active configuration. */
    Configuration latest() {
        return byIndex.getLast().configuration();
    }

    /** Returns the log index of the active configuration, or 0 for the bootstrap configuration. */
    long latestIndex() {
        return byIndex.getLast().index();
    }

    /** Returns the term of the active configuration, or 0 for the bootstrap configuration. */
    long latestTerm() {
        return byIndex.getLast().term();
    }

    /**
     * Returns the configuration that was active at {@code index}, which must not precede the latest
     * snapshot.
     */
    Configuration at(long index) {
        Configuration found = byIndex.getFirst().configuration();
        for (At at : byIndex) {
            if (at.index() <= index) {
                found = at.configuration();
            }
        }
        return found;
    }

    /**
     * Returns whether a server is a voter in the configuration at {@code index} or in any later
     * configuration.
     */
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

    /**
     * Removes the configurations at or after {@code index}, which reactivates the preceding
     * configuration.
     */
    void truncateFrom(long index) {
        while (latestIndex() >= index) {
            byIndex.removeLast();
            Check.invariant(
                    !byIndex.isEmpty(),
                    "no configuration is left after truncating the log at index",
                    index);
        }
    }

    /**
     * Drops every configuration that is older than the configuration in effect at {@code index}.
     */
    void dropBefore(long index) {
        At oldest = byIndex.removeFirst();
        while (!byIndex.isEmpty() && byIndex.getFirst().index() <= index) {
            oldest = byIndex.removeFirst();
        }
        byIndex.addFirst(oldest);
    }
}
