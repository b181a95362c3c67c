package io.neurocache.edge.store.compression;

import io.neurocache.base.LruTable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the most recent copies by the content that they were made from, so that identical bytes
 * are worked on once. Such bytes arrive under invented queries, and whenever a response is fetched
 * or revalidated again. The arrays must not be modified.
 *
 * <p>This class is thread-safe.
 */
final class FinishedWork {
    /** The result of work that has produced no useful copy. */
    static final byte[] NOTHING = {};

    private final int maxBytes;
    private final LruTable<byte[]> results;

    /** Makes a copy, or returns {@link #NOTHING}. */
    interface Work {
        byte[] run() throws IOException;
    }

    FinishedWork(int maxBytes) {
        this.maxBytes = maxBytes;
        this.results = new LruTable<>(maxBytes);
    }

    /**
     * Returns the remembered result, or does the work and remembers its result.
     *
     * @param name identifies both the {@linkplain Content#name content} and the kind of copy
     * @throws IOException if the work fails, in which case nothing is remembered
     */
    byte[] get(String name, Work work) throws IOException {
        byte[] result = find(name);
        if (result == null) {
            result = work.run();
            put(name, result);
        }
        return result;
    }

    synchronized byte @Nullable [] find(String name) {
        return results.get(name);
    }

    synchronized void put(String name, byte[] result) {
        if (result.length < maxBytes) {
            results.put(name, result, result.length);
        }
    }
}
