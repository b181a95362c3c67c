package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.ResponseHead;
import org.jspecify.annotations.Nullable;

/**
 * The stored response that a fetch is to validate or replace. It may be used on the fetch's event
 * loop until the fetch has ended or has been canceled.
 */
public interface StaleCopy {
    /** Returns the stored status and headers. */
    ResponseHead stored();

    /** Returns the length of the encoded body in bytes. */
    long contentLength();

    /**
     * Returns at most the first {@code maxBytes} of the encoded body. Returns null if reading them
     * would wait for the disk, or if the body is stored in slices.
     */
    byte @Nullable [] startIfLoaded(int maxBytes);
}
