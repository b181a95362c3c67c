package io.neurocache.edge.cache;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.exchange.Visitor;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.rules.ResponseTimes;
import io.neurocache.edge.rules.Slice;
import io.neurocache.edge.rules.Storability;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the origin whether it still has the version of a slice. Any field of a client can change
 * what the origin sends to it, so only this request, which is the edge's own, may cost others their
 * slices. Only if the origin demands a credential does the response to the client count.
 *
 * <p>Confined to the exchange's event loop. It continues if the client leaves.
 */
final class VersionCheck implements OriginListener {
    /** For a range of a replaced file. Not 404: some origins send that to unwelcome clients. */
    private static final Set<Integer> OF_OTHER_VERSIONS = Set.of(200, 206, 416);

    /** These and server errors refuse nobody for long, and a client can cause them. */
    private static final Set<Integer> BUSY = Set.of(408, 429);

    private final Cache cache;
    private final CacheRequest request;
    private final CacheRequest ofClient;
    private final @Nullable ResponseHead toClient;
    private final Slice slice;
    private final Consumer<Boolean> whenDone;
    private @Nullable OriginCall call;

    /**
     * Creates a check that the caller starts.
     *
     * @param stored the fields of the head
     * @param toClient what the origin has sent instead of the slice; null if it proves nothing
     * @param whenDone gets whether the origin has sent another version, or not the range
     */
    VersionCheck(
            Cache cache,
            CacheRequest ofClient,
            Fields stored,
            Slice slice,
            @Nullable ResponseHead toClient,
            Consumer<Boolean> whenDone) {
        this.cache = cache;
        this.request = ofClient.ofEdge(stored);
        this.ofClient = ofClient;
        this.toClient = toClient;
        this.slice = slice;
        this.whenDone = whenDone;
    }

    /** Returns whether a response to the request for a slice is a reason for a check. */
    static boolean isSuspect(Slice slice, ResponseHead received) {
        return !slice.isIn(received) && OF_OTHER_VERSIONS.contains(received.status());
    }

    /** Sends the request, at the cost of the client that has caused it. */
    void start(Exchange exchange) {
        call =
                cache.askOrigin(
                        exchange, request, slice, Visitor.none(request.head().scheme()), this);
    }

    @Override
    public void head(ResponseHead response, long bodyLength) {
        Objects.requireNonNull(call).cancel();
        int status = response.status();
        // A 200 that may not be stored is a page for this request, such as a login form.
        boolean isRefused =
                status == 200
                        ? !slice.isIn(response) && !isStorable(request, response)
                        : status >= 300 && status < 500 && status != 416 && !BUSY.contains(status);
        whenDone.accept(
                isRefused
                        ? toClient != null && isStorable(ofClient, toClient)
                        : isSuspect(slice, response));
    }

    private boolean isStorable(CacheRequest sent, ResponseHead response) {
        long now = cache.clock.millis();
        return Storability.decide(
                        sent.ofSlice(slice).head(),
                        new ResponseHead(200, response.fields()),
                        new ResponseTimes(now, now),
                        request.storePolicy())
                instanceof Storability.Store;
    }

    @Override
    public void data(ByteBuf data) {
        data.release();
    }

    @Override
    public void end(Fields trailers) {}

    @Override
    public void failed(OriginFailure failure) {
        whenDone.accept(false);
    }
}
