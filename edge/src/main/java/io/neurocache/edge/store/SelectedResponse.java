package io.neurocache.edge.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.http.Fields;

/**
 * The response selected for a request (RFC 9111 §4.1): published, or still being received.
 *
 * @param head its head
 * @param block its field lines in HTTP/1.1 syntax; the owner of this record must release them
 * @param body its bytes; the owner of this record must release them
 * @param length of the body in bytes; -1 if unknown
 */
public record SelectedResponse(StoredHead head, ByteBuf block, BodyReader body, long length) {
    static final long UNKNOWN_LENGTH = -1;

    /**
     * Creates one for a published response, or for the compressed copy that suits a request best.
     * Takes over a reference to it.
     */
    public static SelectedResponse published(
            ResponseStore store, long handle, StoredHead head, Fields request) {
        StoredHead chosen = CompressedCopies.choose(head, request);
        ByteBuf block = store.fieldBlock(handle, chosen);
        return new SelectedResponse(chosen, block, new StoredBody(store, handle, chosen));
    }

    /** Does the same for a published body with a newer head. */
    public static SelectedResponse published(
            ResponseStore store, long handle, StoredHead head, byte[] meta, Fields request) {
        StoredHead chosen = CompressedCopies.choose(head, request);
        return new SelectedResponse(
                chosen, block(chosen, meta), new StoredBody(store, handle, chosen));
    }

    private SelectedResponse(StoredHead head, ByteBuf block, StoredBody body) {
        this(head, block, body, body.available());
    }

    /** Creates one for a response that is still being received. Takes over the reader. */
    public static SelectedResponse growing(
            StoredHead head, byte[] meta, BodyReader reader, long length) {
        return new SelectedResponse(head, block(head, meta), reader, length);
    }

    private static ByteBuf block(StoredHead head, byte[] meta) {
        return Unpooled.wrappedBuffer(meta, head.blockOffset(), head.blockLength());
    }

    /** Releases an unused response. */
    public void release() {
        block.release();
        body.release();
    }
}
