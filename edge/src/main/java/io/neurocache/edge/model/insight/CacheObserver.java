package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Visitor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives an event for each stored object and each cache miss. The methods are called on event
 * loops while requests are being handled, so implementations must return quickly and should avoid
 * allocating.
 *
 * <p>Objects are identified by their {@linkplain io.neurocache.edge.http.rules.CacheKey cache
 * keys}.
 */
public interface CacheObserver {

    int NO_ID = -1;

    /**
     * Describes the transfer that brought an object into the cache.
     *
     * @param bytes the size of the body
     * @param peer the ID of the node that sent the object, or {@link #ORIGIN} or {@link #CLIENT} if
     *     it did not come from a peer
     * @param tookMicros the time from the start of the request to the last byte of the body
     */
    record FillInfo(long bytes, int peer, long tookMicros) {
        public static final int ORIGIN = 0;

        /** The {@code peer} value for an object that a client uploaded with PUT. */
        public static final int CLIENT = -1;
    }

    /**
     * Called when a response has been stored.
     *
     * @param id the object's storage ID, or {@link #NO_ID} for an uploaded object. An ID is reused
     *     after its object has been removed.
     */
    void stored(String key, int id, FillInfo how);

    /**
     * Called when a client's request cannot be served from the cache and starts waiting for a
     * fetch.
     *
     * @param route the request's route, or null if no route matches
     */
    default void missed(String key, @Nullable Route route, RequestHead request, Visitor visitor) {}

    /**
     * Called when this node has caused an origin request, either directly or through peers, to
     * serve one of its clients or to revalidate a response in the background. The call is made once
     * per fetch, when the response starts or the fetch fails, even if all clients have
     * disconnected. Prefetches are not reported.
     *
     * @param tookMillis the time since the request was sent
     * @param isCacheable whether the response may be stored or has revalidated a stored response
     */
    default void forwarded(String key, Route route, long tookMillis, boolean isCacheable) {}

    /**
     * Called at the end of a fetch that was reported to {@link #forwarded} as cacheable, unless the
     * response had no body.
     *
     * @param bodyBytes the number of body bytes that arrived, even if the transfer was cut short
     */
    default void transferred(String key, Route route, long bodyBytes) {}

    /**
     * Called when this node has caused an origin request on behalf of another node's client. The
     * other node reports the same request through {@link #forwarded}.
     */
    default void forwardedForPeer(String key) {}

    /**
     * Called when a purge by key that was submitted to this node has removed at least one object.
     * This method may be called on any thread.
     */
    default void purgedKeys(List<String> keys, long index) {}
}
