package io.neurocache.edge.store;

import io.neurocache.edge.http.rules.ContentCoding;
import java.util.List;
import java.util.Objects;
import io.neurocache.edge.http.Fields;

/**
 * The response selected for a request (RFC 9111 §4.1). It may be fully stored or still arriving
 * from the upstream.
 *
 * @param head the response's metadata, which remains valid until the body is released
 * @param body the reader for the body, which the owner of this record must release
 * @param length the length of the body in bytes, or -1 if it is unknown
 */
public record SelectedResponse(StoredHead head, BodyReader body, long length) {

    /**
     * Selects the stored response or one of its compressed copies, whichever best matches the
     * request headers. Takes ownership of the reference.
     */
    public static SelectedResponse published(ObjectRef object, Fields request) {
        StoredHead chosen = CompressedCopies.choose(object.head(), request);
        StoredBody body = new StoredBody(object, chosen);
        return new SelectedResponse(chosen, body, body.available());
    }

    /**
     * Returns the AVIF copy in place of this response, which must be a stored image that {@linkplain
     * StoredHead#hasImageCopy has one}. The result takes over the reference to the object.
     */
    public SelectedResponse asImageCopy() {
        StoredHead copy = head.copy(0);
        var reader = new StoredBody(Objects.requireNonNull(body.stored()), copy);
        return new SelectedResponse(copy, reader, reader.available());
    }

    /**
     * Returns a response whose body is a delta that is not stored yet. It does not depend on the
     * object, of which the caller retains ownership.
     */
    public static SelectedResponse ofDelta(ObjectRef object, long dictionary, byte[] delta) {
        var copy = new CompressedCopies.Copy(ContentCoding.DICTIONARY, delta.length, dictionary);
        var copies = new CompressedCopies(CompressedCopies.Stage.DONE, List.of(copy), 0);
        StoredHead head = StoredHead.of(object.head().withCopies(copies)).copy(0);
        return new SelectedResponse(head, new HeapBody(delta), delta.length);
    }

    /** Releases a response that will not be sent. */
    public void release() {
        body.release();
    }
}
