package io.neurocache.predict.pipeline;

import io.neurocache.base.LruTable;
import io.neurocache.predict.nextkey.ResourceKind;
import io.neurocache.predict.prefetch.PrefetchPlanner;
import org.jspecify.annotations.Nullable;

/** What is known about the objects requested last. Confined to one thread. */
final class KnownObjects {
    /** About 16,000 objects with keys of usual length. */
    private static final int MAX_BYTES = 4 << 20;

    private static final int KNOWN_BYTES = 72;

    private final LruTable<Known> byKey = new LruTable<>(MAX_BYTES);

    /** What is known about one object. */
    static final class Known {
        /**
         * Size in bytes, or {@link PrefetchPlanner#UNKNOWN} or {@link PrefetchPlanner#NOT_STORED}.
         */
        long bytes = PrefetchPlanner.UNKNOWN;

        /** Freshness lifetime in seconds when fetched; 0 if never fresh, -1 if unknown. */
        int lifetimeSeconds = -1;

        /** Hits since it was last fetched. */
        int hits;

        /** Whether a refresh has been started before the object becomes stale. */
        boolean isRefreshed;

        /** The client whose request fetched it, until the object has been stored. */
        @Nullable Long firstClient;

        /** Whether a page needs it for display, and its name is that of a file. */
        boolean isPartOfPage;

        private @Nullable Long requestedBy;
        private boolean isShared;

        /** From its Content-Type, or guessed from its key. */
        ResourceKind resourceKind;

        private Known(ResourceKind resourceKind) {
            this.resourceKind = resourceKind;
        }

        /** Records a request by a client. */
        void requested(long client) {
            if (requestedBy == null) {
                requestedBy = client;
            } else if (requestedBy != client) {
                isShared = true;
            }
        }

        /**
         * Returns whether the object may be prefetched. A GET can have side effects, so it must be
         * one that several clients have made, or that every browser makes to display a page. The
         * response must also be reusable.
         */
        boolean mayPrefetch() {
            return (isShared || isPartOfPage) && lifetimeSeconds != 0;
        }
    }

    /** Returns what is known about a key, and starts to track the key if it is new. */
    Known of(String key) {
        Known known = byKey.get(key);
        if (known == null) {
            known = new Known(ResourceKind.ofKey(key));
            byKey.put(key, known, KNOWN_BYTES);
        }
        return known;
    }

    /**
     * Returns the size of an object that may be prefetched, else {@link
     * PrefetchPlanner#NOT_STORED}.
     */
    long expectedBytes(String key) {
        Known known = byKey.get(key);
        return known != null && known.mayPrefetch() ? known.bytes : PrefetchPlanner.NOT_STORED;
    }
}
