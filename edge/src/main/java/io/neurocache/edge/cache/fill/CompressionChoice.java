package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.StoredHead;

/**
 * The decision whether to compress a response after storing it, along with the resulting changes to
 * its headers.
 *
 * @param selecting the response headers that determine which requests the stored response matches
 */
record CompressionChoice(ResponseHead head, Fields selecting, CompressedCopies copies) {
    /**
     * Decides whether a response should be compressed.
     *
     * @param bodyLength the length of the body in bytes, or -1 if it is unknown
     */
    static CompressionChoice of(
            FillRequest request,
            Storability.Store store,
            StoredHead.Provenance provenance,
            long bodyLength) {
        ResponseHead head = store.head();
        boolean isSliced = head.fields().contains(Slices.FIELD);
        boolean isCompressed =
                request.storePolicy().compresses()
                        && provenance == StoredHead.Provenance.ORIGIN
                        && getsCopies(request.key(), head, bodyLength);
        CompressedCopies copies = isCompressed ? CompressedCopies.PENDING : CompressedCopies.NONE;
        if (Slice.isKey(request.key())) {
            // A slice needs no Vary headers, because it is found through the response that it
            // belongs to.
            return new CompressionChoice(head, Fields.EMPTY, copies);
        }
        boolean mayBeDictionary =
                isCompressed && !isSliced && bodyLength <= CompressionRules.MAX_SMALL_BYTES;
        return new CompressionChoice(
                mayBeDictionary
                        ? DictionaryRules.advertise(request.key(), head, store.freshness())
                        : head,
                CompressionRules.selecting(head.fields(), request.head().fields()),
                copies);
    }

    /** A slice of a body in gzip cannot be decoded on its own, so only unencoded slices qualify. */
    private static boolean getsCopies(String key, ResponseHead head, long bodyLength) {
        if (head.fields().contains(Slices.FIELD)) {
            return CompressionRules.isCompressible(head);
        }
        return CompressionRules.getsCopies(head, bodyLength)
                && (!Slice.isKey(key) || CompressionRules.isCompressible(head));
    }
}
