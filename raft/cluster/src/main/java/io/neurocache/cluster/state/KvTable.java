package io.neurocache.cluster.state;

import io.neurocache.raft.ByteString;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The storage of the state machine's keys.
 *
 * <p>Keys are ordered by their unsigned bytes. The table keeps references to the arrays it gets,
 * which must not be modified afterwards. A change throws {@link java.io.UncheckedIOException} if
 * the disk is full; nothing has changed then.
 */
public interface KvTable {

    /**
     * The frozen content of a table.
     *
     * @param scan visits the entries in order until the visitor returns false; on any single thread
     * @param close runs on the thread that applies entries, after the last scan
     */
    record View(long size, Consumer<Predicate<KvEntry>> scan, Runnable close) {}

    /** Returns the entry of a key, or null. */
    @Nullable KvEntry get(ByteString key);

    void put(KvEntry entry);

    /** Removes a key; returns whether it existed. */
    boolean remove(ByteString key);

    /**
     * Visits entries in key order, restricted to keys with the prefix and after {@code after},
     * until the visitor returns false. Both may be empty, which includes all keys.
     */
    void scan(ByteString prefix, ByteString after, Predicate<KvEntry> visitor);

    long size();

    View view();
}
