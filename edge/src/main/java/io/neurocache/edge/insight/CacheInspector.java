package io.neurocache.edge.insight;

import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the stored objects: nothing is counted, fetched or validated.
 *
 * <p>An object is named by its key under /cache/, or as {@code https://host/path?query} if it
 * belongs to a site. If it has variants, the name means the one for a request without fields.
 */
public interface CacheInspector {

    /** Returns how an object is stored, fresh or not; null if it is not. */
    @Nullable StoredObject find(String name);

    /**
     * How an object is stored.
     *
     * @param isFresh whether it may be served without validation
     * @param storedAtMillis when it was stored, in milliseconds since 1970
     * @param bytes of its body
     */
    record StoredObject(boolean isFresh, long storedAtMillis, long bytes) {}

    /** Returns what requests use now. Without requests anything else than nothing is a leak. */
    InUse inUse();

    /**
     * What requests use.
     *
     * @param fills the number of fetches in progress
     * @param unattended what those without an initiator use of {@code max-fills}
     * @param waiting the number of requests that wait for them
     * @param objects the number of objects in the slab that are being read or written
     * @param pinnedBytes the size of those for which clients are charged
     */
    record InUse(int fills, int unattended, int waiting, int objects, long pinnedBytes) {
        public static final InUse NOTHING = new InUse(0, 0, 0, 0, 0);
    }
}
