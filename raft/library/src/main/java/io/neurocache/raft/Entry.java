package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.List;
import java.util.Objects;

/**
 * An entry of the replicated log (§5.3).
 *
 * @param term the term in which the leader appended the entry, from 1
 * @param index the position in the log, from 1
 */
public record Entry(long term, long index, Payload payload) {

    private static final int OVERHEAD_BYTES = 32;

    public Entry {
        Check.argument(
                term >= 1 && index >= 1, "the term and index of an entry must be at least 1");
        Objects.requireNonNull(payload);
    }

    /** Returns the size that counts towards limits: the payload plus a fixed overhead. */
    public int sizeBytes() {
        return payload.sizeBytes() + OVERHEAD_BYTES;
    }

    /** Returns the size of some entries together. */
    public static long sizeBytes(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.sizeBytes();
        }
        return bytes;
    }
}
