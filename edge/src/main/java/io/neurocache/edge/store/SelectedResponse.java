package io.neurocache.edge.store;

import io.neurocache.edge.http.Fields;

/**
 * The response selected for a request (RFC 9111 §4.1): published, or still being received.
 *
 * @param head its head; valid until the body is released
 * @param body its bytes; the owner of this record must release them
 * @param length of the body in bytes; -1 if unknown
 */
public record SelectedResponse(StoredHead head, BodyReader body, long length) {

    /**
     * Creates one for a published response, or for the compressed copy that suits a request best.
     * Takes over a reference to it. The head may be newer than the one in the slab.
     */
    public static SelectedResponse published(
            ResponseStore store, long handle, StoredHead head, Fields request) {
        StoredHead chosen = CompressedCopies.choose(head, request);
        StoredBody body = new StoredBody(store, handle, chosen);
        return new SelectedResponse(chosen, body, body.available());
    }

    /** Releases an unused response. */
    public void release() {
        body.release();
    }
}
