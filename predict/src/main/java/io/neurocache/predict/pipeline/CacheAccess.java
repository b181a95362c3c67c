package io.neurocache.predict.pipeline;

import io.neurocache.predict.links.StoredText;
import io.neurocache.predict.prefetch.PrefetchCache;
import org.jspecify.annotations.Nullable;

/**
 * The cache as seen by the prediction pipeline. Called on the pipeline's thread; implementations
 * may read memory but must not block.
 */
public interface CacheAccess extends PrefetchCache {

    /**
     * Returns the first bytes of a stored page or style sheet, or null if it is neither or gone.
     */
    @Nullable StoredText text(String key, int id, int maxBytes);

    /** Returns the total size of all stored objects in bytes. */
    long usedBytes();

    /** Starts the prefetches that have been deferred, if any. */
    void flush();
}
