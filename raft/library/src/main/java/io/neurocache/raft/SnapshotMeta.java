package io.neurocache.raft;

import java.util.Objects;

/**
 * The position and the configuration of a snapshot (§7).
 *
 * @param lastIncludedIndex the index of the last entry that the snapshot replaces; 0 if there is no
 *     snapshot
 * @param lastIncludedTerm the term of that entry
 * @param configuration the latest configuration up to that entry
 */
public record SnapshotMeta(
        long lastIncludedIndex, long lastIncludedTerm, Configuration configuration) {

    /** Represents a missing snapshot. */
    public static final SnapshotMeta NONE = new SnapshotMeta(0, 0, Configuration.EMPTY);

    public SnapshotMeta {
        if (lastIncludedIndex < 0 || lastIncludedTerm < 0) {
            throw new IllegalArgumentException("an index and a term must not be negative");
        }
        Objects.requireNonNull(configuration);
    }
}
