package io.neurocache.edge.cache.slices;

import io.neurocache.edge.cache.fill.ActiveFills;
import io.neurocache.edge.cache.fill.KeyHints;
import io.neurocache.edge.cache.fill.KeyHints.Hint;
import io.neurocache.edge.cache.purging.Invalidator;
import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.cache.request.StoredResponses;
import io.neurocache.edge.cache.request.Throttle;
import io.neurocache.edge.cache.upstream.ClientRequest;
import io.neurocache.edge.cache.upstream.SliceTranslator;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.VariantName;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.Scrubber;
import io.neurocache.edge.store.Variants;
import io.neurocache.edge.store.compression.Compressor;
import org.jspecify.annotations.Nullable;

/**
 * Provides the {@linkplain Slices slices} of large responses, either from the cache or from an
 * upstream. It also removes a response's stored metadata when the origin no longer sends matching
 * slices.
 *
 * <p>Each method takes the request for the whole response, rather than for a slice.
 */
public final class SliceSource {
    private final StoredResponses stored;
    private final Variants variants;
    private final Scrubber scrubber;
    private final Compressor compressor;
    private final ActiveFills fills;
    private final Throttle throttle;
    private final Invalidator invalidator;
    private final KeyHints hints;
    private final UpstreamSelector upstreams;

    /** Creates a source that finds slices in the store and fetches missing ones through fills. */
    public SliceSource(
            StoredResponses stored,
            Variants variants,
            Scrubber scrubber,
            Compressor compressor,
            ActiveFills fills,
            Throttle throttle,
            Invalidator invalidator,
            KeyHints hints,
            UpstreamSelector upstreams) {
        this.stored = stored;
        this.variants = variants;
        this.scrubber = scrubber;
        this.compressor = compressor;
        this.fills = fills;
        this.throttle = throttle;
        this.invalidator = invalidator;
        this.hints = hints;
        this.upstreams = upstreams;
    }

    /**
     * Returns the largest slice that contains the given one and is either stored or being fetched.
     * Returns null if there is none.
     */
    public @Nullable Slice findCovering(CacheRequest request, Slice wanted) {
        return wanted.largestCovering(
                slice -> isPresent(slice.key(request.key()), request.routeIdentity()));
    }

    private boolean isPresent(String key, long routeIdentity) {
        // A fill stores its slice before it ends, so checking in this order cannot miss both.
        return fills.isRunning(key, routeIdentity) || fills.isSliceStored(key, routeIdentity);
    }

    /** Creates a lookup for a slice. The caller must start the lookup and eventually close it. */
    public SliceLookup lookup(Exchange exchange, CacheRequest request, Slice slice) {
        // Mark the metadata as recently used so that it is not evicted during a long download. The
        // slices cannot be found without the metadata.
        if (stored.tryAcquire(request) instanceof ObjectRef head) {
            try (head) {
                head.recordUse();
            }
        }

        return new SliceLookup(
                variants,
                scrubber,
                compressor,
                fills,
                throttle,
                invalidator,
                exchange,
                request,
                slice);
    }

    /**
     * Requests a slice directly from the origin without storing it. The request counts toward the
     * limits of the exchange's client.
     */
    OriginCall askOrigin(
            Exchange exchange, CacheRequest request, Slice slice, OriginListener listener) {

        Visitor visitor =
                request.own() == null ? exchange.visitor() : exchange.visitor().asStranger();
        // The response is not stored, so it answers the visitor's request with all of its cookies.
        ClientRequest complete = request.unfiltered(exchange.request(), visitor);
        RequestHead shared =
                upstreams
                        .requests()
                        .shared(
                                complete == null
                                        ? request.ofSlice(slice).client(visitor)
                                        : complete);
        SliceTranslator translator = new SliceTranslator(slice, shared, listener);
        RequestHead head = translator.toOrigin();
        Caller caller =
                Caller.of(
                        exchange.visitor().client(),
                        null,
                        request.purpose(),
                        request.urls(),
                        request.route());
        return upstreams.askOrigin(
                exchange.eventLoop(), request.group(), head, 0, caller, translator);
    }

    /**
     * Invalidates the response's metadata on all nodes, so that peers cannot supply it again. Other
     * variants are kept because they may still be current.
     */
    void invalidate(Exchange exchange, CacheRequest request, Slices slices) {
        if (isHeadStored(request, slices)) {
            invalidator.invalidate(exchange, headName(request), Purge.Mode.INVALIDATE);
        }
    }

    /**
     * Removes the response's metadata from this node, and temporarily disables slicing for the
     * object.
     */
    void stopSlicing(CacheRequest request, Slices slices) {
        hints.add(request.key(), Hint.UNSLICED);
        if (isHeadStored(request, slices)) {
            CacheKey.keysMatchedBy(headName(request)).forEach(variants::remove);
        }
    }

    private String headName(CacheRequest request) {
        String key = request.key();
        long route = request.routeIdentity();
        return VariantName.of(key, route, variants.vary(key, route, request.head().fields()));
    }

    /**
     * Returns whether the stored metadata still refers to these slices. Another request may already
     * have removed or replaced it.
     */
    private boolean isHeadStored(CacheRequest request, Slices slices) {
        return slices.equals(stored.slices(request));
    }
}
