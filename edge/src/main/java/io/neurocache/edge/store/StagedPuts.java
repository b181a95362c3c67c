package io.neurocache.edge.store;

import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks <i>staged</i> uploads, which are fully stored but not yet visible to lookups. Each upload
 * has a random version number that also appears in its Raft log entry.
 *
 * <pre>
 * staged --its entry is confirmed-------------------------------> published
 *    |-----its entry is confirmed, but a later purge matches it-> dropped
 *    '-----its entry is rejected or never appears---------------> dropped
 * </pre>
 *
 * <p>An entry is confirmed once every node has either applied it or lost its lease (its permission
 * to serve from the cache). Until then, some node may still serve the old version, so no node may
 * serve the new version.
 *
 * <p>This class is thread-safe.
 */
public final class StagedPuts {
    /** The maximum number of staged uploads. Additional uploads are rejected. */
    static final int MAX_STAGED = 4096;

    private final ResponseStore store;
    private final Variants variants;

    /** The staged versions of each key, as immutable lists. Updates are guarded by {@code this}. */
    private final Map<String, List<Staged>> byKey = new ConcurrentHashMap<>();

    private int count;

    /** The task that is waiting for an upload to be staged. Guarded by {@code this}. */
    private @Nullable Runnable waiter;

    /** A single staged upload. Its monitor is held while it is being published or dropped. */
    public static final class Staged {
        final String key;
        final long version;

        /**
         * Whether the upload was recovered at startup. If so, only the catalog (the cluster's
         * record of current uploads) can tell whether the upload has been purged since it was
         * staged.
         */
        final boolean isRecovered;

        /**
         * The log index of the last hard purge of the key since this upload was staged, or 0 if
         * there has been none.
         */
        private volatile long lastPurge;

        /**
         * Whether the upload has been read since the last purge. For a recovered upload, this is
         * the only local evidence that it was committed.
         */
        private volatile boolean wasRead;

        /**
         * An applied log index at which the catalog did not list this upload, or -1 if no such
         * index is known.
         */
        volatile long unlistedIndex = -1;

        /**
         * Whether the confirmed upload has been handed to a lookup, which discards it if it has
         * been purged or has expired.
         */
        private volatile boolean wasVisible;

        volatile boolean isAttended;
        private Result result = Result.STAGED;

        private Staged(String key, long version, boolean isRecovered) {
            this.key = key;
            this.version = version;
            this.isRecovered = isRecovered;
        }

        /**
         * Sets whether a running PUT may still submit the log entry for this upload. While this is
         * true, the upload does not time out.
         */
        public void setAttended(boolean attended) {
            isAttended = attended;
        }

        private byte[] slabKey() {
            return StoredKey.ofPut(CacheKey.bytes(key), version);
        }
    }

    /** The outcome of an upload. */
    public enum Result {
        /**
         * The upload is still staged. If it could not be published for lack of space, the staged
         * copy is served.
         */
        STAGED,
        PUBLISHED,
        /**
         * The upload was superseded by a later purge or upload, or was removed after it had become
         * visible.
         */
        SUPERSEDED,
        /** The upload was dropped or is corrupt. */
        LOST
    }

    StagedPuts(ResponseStore store, Variants variants) {
        this.store = store;
        this.variants = variants;
        for (byte[] slabKey : store.stagedKeys()) {
            add(new Staged(StoredKey.cacheKey(slabKey), StoredKey.number(slabKey), true));
        }
    }

    /**
     * Stages a fully written body, and either commits or aborts its writer. This method blocks.
     *
     * @param meta the encoded metadata, which carries the currently applied log index
     * @return the staged upload, or null if there is no space or too many uploads are staged
     */
    public @Nullable Staged stage(String key, long version, SlabWriter writer, byte[] meta) {
        Staged same = find(key, version);
        if (same != null) {
            // Keep the existing copy. Restaging it for a retried request could give it a higher log
            // index than that of its own entry.
            writer.abort();
            return same;
        }
        Staged staged = new Staged(key, version, false);
        boolean fits = store.fits(staged.slabKey(), meta, writer.written()) && hasRoom();
        writer.keep();
        long handle = fits ? writer.commit(staged.slabKey(), meta) : Slab.NONE;
        if (handle == Slab.NONE) {
            writer.abort();
            return null;
        }
        store.slab().stage(handle);
        store.slab().release(handle);
        return add(staged);
    }

    private synchronized boolean hasRoom() {
        return count < MAX_STAGED;
    }

    private synchronized Staged add(Staged staged) {
        Staged same = find(staged.key, staged.version);
        if (same != null) {
            return same;
        }
        byKey.put(staged.key, Stream.concat(of(staged.key).stream(), Stream.of(staged)).toList());
        count++;
        if (waiter != null) {
            waiter.run();
            waiter = null;
        }
        return staged;
    }

    /**
     * Runs a task once, as soon as at least one upload is staged. The task must not block, and only
     * one task may wait at a time.
     */
    synchronized void whenNotEmpty(Runnable task) {
        if (count > 0) {
            task.run();
        } else {
            waiter = task;
        }
    }

    private synchronized void remove(Staged staged) {
        List<Staged> rest = new ArrayList<>(of(staged.key));
        rest.remove(staged);
        byKey.compute(staged.key, (_, _) -> rest.isEmpty() ? null : List.copyOf(rest));
        count--;
    }

    private List<Staged> of(String key) {
        return byKey.getOrDefault(key, List.of());
    }

    List<Staged> all() {
        return byKey.values().stream().flatMap(List::stream).toList();
    }

    /** Returns whether any version of the key is staged on this node. */
    public boolean isStaged(String key) {
        return byKey.containsKey(key);
    }

    /**
     * Returns whether the catalog might currently list one of the key's staged uploads. An upload's
     * log entry also purges its key, so an upload that was missing from the catalog can appear
     * there only after another purge of that key.
     */
    public boolean mayBeListed(String key) {
        return of(key).stream().anyMatch(each -> each.lastPurge > each.unlistedIndex);
    }

    /** Returns the staged upload with the given key and version, or null if there is none. */
    public @Nullable Staged find(String key, long version) {
        return of(key).stream().filter(each -> each.version == version).findAny().orElse(null);
    }

    /**
     * Opens a staged upload for reading. Returns a reference that the caller must close, or null if
     * that version is not staged.
     */
    public @Nullable ObjectRef acquire(String key, long version) {
        Staged staged = find(key, version);
        if (staged == null) {
            return null;
        }
        staged.wasRead = true;
        return store.adopt(store.acquireIntact(staged.slabKey()));
    }

    /**
     * Records that a lookup is about to use a confirmed upload that has not been published yet. The
     * upload has then taken effect, so it does not count as lost if it disappears afterward.
     */
    public void markVisible(String key, long version) {
        Staged staged = find(key, version);
        if (staged != null) {
            staged.wasVisible = true;
        }
    }

    /**
     * Records a hard purge of a key. Call this before removing the key's published objects.
     *
     * @return whether the purge probably matches a committed upload. An upload is assumed to be
     *     committed if an earlier purge (normally its own log entry) has been recorded for it, or
     *     if it was recovered at startup and has since been read.
     */
    boolean purged(String key, long index) {
        boolean isFound = false;
        for (Staged staged : of(key)) {
            isFound |= staged.isRecovered ? staged.wasRead : staged.lastPurge > 0;
            staged.wasRead = false;
            staged.lastPurge = index;
        }
        return isFound;
    }

    /**
     * Publishes an upload whose log entry has been confirmed at the given index. This blocking
     * method is idempotent.
     */
    Result publish(Staged staged, long index, ActivePurges activePurges) {
        synchronized (staged) {
            long handle =
                    staged.result == Result.STAGED
                            ? store.acquireIntact(staged.slabKey())
                            : Slab.NONE;
            if (handle == Slab.NONE) {
                return end(staged, staged.wasVisible ? Result.SUPERSEDED : Result.LOST);
            }
            try {
                StoredHead head = store.head(handle);
                if (head == null) {
                    return end(staged, Result.LOST);
                }
                if (index < head.asOfIndex()) {
                    // The sweeper raised the upload's index because a purge later in the log may
                    // match the upload.
                    return end(staged, Result.SUPERSEDED);
                }
                // Give the object the index of its own log entry, so that only later purges apply
                // to it.
                byte[] meta = head.withIndex(head.freshness(), index);
                return end(
                        staged,
                        variants.put(
                                handle,
                                meta,
                                staged.key,
                                () ->
                                        staged.lastPurge <= index
                                                && StoredHead.of(meta)
                                                                .verdict(activePurges, staged.key)
                                                        == Verdict.CURRENT));
            } finally {
                store.slab().release(handle);
            }
        }
    }

    /** Drops an upload asynchronously, unless it has already been published. */
    public void drop(Staged staged) {
        soon(
                staged,
                () -> {
                    synchronized (staged) {
                        end(staged, Result.LOST);
                    }
                });
    }

    /**
     * Submits a change to a disk thread. If the queue is full, the change is skipped and {@link
     * StagedPutResolver} retries it later.
     */
    void soon(Staged staged, Runnable change) {
        store.writers(staged.slabKey()).offer(change);
    }

    private Result end(Staged staged, Result result) {
        if (staged.result == Result.STAGED && result != Result.STAGED) {
            staged.result = result;
            remove(staged);
            store.slab().remove(staged.slabKey());
        }
        return staged.result;
    }
}
