package io.neurocache.edge.insight;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the stored objects: nothing is counted, fetched or validated.
 *
 * <p>An object is named by its key under /cache/, or as {@code https://host/path?query} if it
 * belongs to a site. If it has variants, any of them represents it. Purged objects are left out.
 */
public interface CacheInspector {

    /** Returns how an object is stored, fresh or not; null if it is not. */
    @Nullable StoredObject find(String name);

    /**
     * Visits some objects in no particular order, one with variants more than once. Starting with 1
     * and repeating until the result is 0 visits every object that is stored all the time.
     *
     * @param count the maximum number of objects to examine
     * @param wanted selects them by key
     * @return where to continue, or 0 at the end
     */
    int visit(int from, int count, Predicate<String> wanted, Consumer<StoredObject> visitor);

    /** Returns whether the catalog may list an upload of a key that is staged here. */
    boolean isStaged(String key);

    /** Passes the key of each upload that is stored or removed from now on, on any thread. */
    void watchUploads(Consumer<String> listener);

    /**
     * How an object is stored. Times are in milliseconds since 1970.
     *
     * @param bytes of its body
     * @param checksum the CRC-32C of its body
     * @param isUpload whether a client has stored it with a PUT
     * @param isFresh whether it may be served without validation
     */
    record StoredObject(
            String key,
            long bytes,
            int checksum,
            boolean isUpload,
            boolean isFresh,
            long storedAtMillis,
            long expiresMillis) {}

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
