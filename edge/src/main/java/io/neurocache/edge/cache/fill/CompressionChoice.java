package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CompressionRules;
import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.store.CompressedCopies;
import io.neurocache.edge.store.StoredHead;

/**
 * Whether a response will be compressed after it was stored, and what that changes in its head.
 *
 * @param selecting the fields that decide which requests it is for
 */
record CompressionChoice(ResponseHead head, Fields selecting, CompressedCopies copies) {
    /**
     * Decides.
     *
     * @param bodyLength -1 if it is unknown
     */
    static CompressionChoice of(
            FillRequest request,
            Storability.Store store,
            StoredHead.Provenance provenance,
            long bodyLength) {
        ResponseHead head = store.head();
        if (Slice.isKey(request.key())) {
            // Its head selects it.
            return new CompressionChoice(head, Fields.EMPTY, CompressedCopies.NONE);
        }
        boolean isCompressed =
                request.storePolicy().compresses()
                        && provenance == StoredHead.Provenance.ORIGIN
                        && CompressionRules.isCompressible(head)
                        && (bodyLength < 0 || CompressionRules.isWorthwhile(bodyLength));
        return isCompressed
                ? new CompressionChoice(
                        DictionaryRules.advertise(request.key(), head, store.freshness()),
                        CompressionRules.selecting(head.fields(), request.head().fields()),
                        CompressedCopies.PENDING)
                : new CompressionChoice(head, head.fields(), CompressedCopies.NONE);
    }
}
