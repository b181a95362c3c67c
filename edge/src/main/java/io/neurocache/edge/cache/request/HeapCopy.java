package io.neurocache.edge.cache.request;

import io.neurocache.edge.cache.upstream.RecordedResponse;
import io.neurocache.edge.store.ObjectRef;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Copies stored responses to the heap, so that their bodies can be examined. */
public final class HeapCopy {
    private HeapCopy() {}

    /**
     * Copies a stored response, which must not be sliced or larger than {@link
     * RecordedResponse#MAX_BYTES}. This method may block on disk I/O.
     *
     * @throws IOException if the body cannot be read
     */
    public static RecordedResponse of(ObjectRef stored) throws IOException {
        var body = new ByteArrayOutputStream((int) stored.bodyLength());
        stored.copyBody(body::write);
        return new RecordedResponse(stored.head().response(), body.toByteArray());
    }
}
