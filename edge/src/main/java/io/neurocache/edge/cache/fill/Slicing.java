package io.neurocache.edge.cache.fill;

import io.neurocache.edge.cache.fill.KeyHints.Hint;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.store.ResponseStore;

/**
 * Decides which origin responses are split into separately fetched {@link Slices} instead of being
 * stored in one piece. This class is thread-safe.
 */
final class Slicing {
    private final SteadyClock clock;
    private final EdgeEnvironment environment;
    private final Limits limits;
    private final ResponseStore store;
    private final KeyHints hints;

    Slicing(EdgeContext context, ResponseStore store, KeyHints hints) {
        this.clock = context.clock();
        this.environment = context.environment();
        this.limits = context.limits();
        this.store = store;
        this.hints = hints;
    }

    /** Returns whether to store only the response's metadata and fetch its body in slices. */
    boolean suits(FillRequest request, Storability.Store response, long length) {
        if (length <= store.maxBodyBytes(limits) && isBetterWhole(response, length)) {
            return false;
        }
        // Do not slice if the URL may contain a single-use token, because each slice needs a
        // separate request.
        boolean mayHaveToken =
                request.key().contains("?") && !Storability.hasStatedLifetime(response.freshness());
        return !mayHaveToken
                && !hints.has(request.key(), Hint.UNSLICED)
                && Slices.areSupported(response.head(), clock.millis());
    }

    /**
     * Returns whether a response is better stored in one piece. This applies to small bodies, and
     * to bodies that will be verified against a digest, which does not work on slices.
     */
    private static boolean isBetterWhole(Storability.Store response, long length) {
        return length <= Slices.MAX_WHOLE_BYTES
                || response.head().fields().contains(ReprDigest.NAME);
    }

    /**
     * Returns the metadata to store for a sliced response. The metadata contains a new random
     * generation ID, so slices from earlier fetches are not reused.
     */
    Storability.Store headOf(Storability.Store response, long length) {
        ResponseHead head = response.head();
        long maxBytes = Math.min(store.maxBodyBytes(limits), store.slab().maxBodyBytes() / 4);
        int sliceBytes = (int) Math.min(Slices.MAX_SLICE_BYTES, maxBytes);
        Slices slices =
                Slices.of(head.fields(), length, sliceBytes, environment.random().nextLong());
        Fields fields = head.fields().toBuilder().set(Slices.FIELD, slices.fieldValue()).build();
        return new Storability.Store(head.withFields(fields), response.freshness());
    }

    /**
     * Removes the internal slice header from an origin's response, because only edges may set that
     * header.
     */
    static ResponseHead withoutField(ResponseHead head) {
        return head.fields().contains(Slices.FIELD)
                ? head.withFields(head.fields().toBuilder().remove(Slices.FIELD).build())
                : head;
    }
}
