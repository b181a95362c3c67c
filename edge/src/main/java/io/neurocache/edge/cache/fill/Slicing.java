package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.store.StoredHead;
import org.jspecify.annotations.Nullable;

/** Decides which responses of origins are stored in {@link Slices}. */
final class Slicing {
    private Slicing() {}

    /** Returns the head to store if the body is to be fetched in slices, and otherwise null. */
    static Storability.@Nullable Store headOf(
            ActiveFills fills, FillRequest request, Storability.Store store, long length) {
        ResponseHead head = store.head();
        long slabMax = fills.store.slab().maxBodyBytes();
        long max = Math.min(slabMax, fills.context.limits().get(Limit.MAX_BODY));
        // Only a whole body can be compressed, or compared with its digest.
        boolean isBetterWhole =
                length <= Slices.MAX_WHOLE_BYTES
                        || head.fields().contains(ReprDigest.NAME)
                        || CompressionChoice.of(
                                        request, store, StoredHead.Provenance.ORIGIN, length)
                                .copies()
                                .isPending();
        if ((length <= max && isBetterWhole)
                // A link with a token may work only once.
                || (request.key().contains("?")
                        && !Storability.hasStatedLifetime(store.freshness()))
                || fills.isKeptWhole(request.key())
                || !Slices.areSupported(head, fills.clock.millis())) {
            return null;
        }
        int sliceBytes = (int) Math.min(Slices.MAX_SLICE_BYTES, Math.min(max, slabMax / 4));
        long generation = fills.context.environment().random().nextLong();
        Slices slices = Slices.of(head.fields(), length, sliceBytes, generation);
        Fields fields = head.fields().toBuilder().set(Slices.FIELD, slices.fieldValue()).build();
        return new Storability.Store(head.withFields(fields), store.freshness());
    }

    /** Returns an origin's response without the field that names slices, which only edges set. */
    static ResponseHead withoutField(ResponseHead head) {
        return head.fields().contains(Slices.FIELD)
                ? head.withFields(head.fields().toBuilder().remove(Slices.FIELD).build())
                : head;
    }
}
