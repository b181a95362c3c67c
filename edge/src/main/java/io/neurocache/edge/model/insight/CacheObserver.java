package io.neurocache.edge.model.insight;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Visitor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Receives an event for each stored object and each miss. Called on event loops during requests:
 * implementations must return immediately, must not throw, and should not allocate.
 *
 * <p>An object is named by its {@linkplain io.neurocache.edge.http.rules.CacheKey key}.
 */
public interface CacheObserver {

    int NO_ID = -1;

    /**
     * How an object was stored.
     *
     * @param bytes of its body
     * @param peer the ID of the edge that sent it; {@link #ORIGIN} or {@link #CLIENT} otherwise
     * @param tookMicros from the request to the last byte
     */
    record FillInfo(long bytes, int peer, long tookMicros) {
        public static final int ORIGIN = 0;

        /** PUT by a client. */
        public static final int CLIENT = -1;
    }

    /**
     * A response has been stored.
     *
     * @param id in the slab, reused after the object has left; {@link #NO_ID} for a PUT
     */
    void stored(String key, int id, FillInfo how);

    /**
     * A visitor's request cannot be served from the cache, and starts to wait.
     *
     * @param route null if no route matches
     */
    default void missed(String key, @Nullable Route route, RequestHead request, Visitor visitor) {}

    /**
     * This edge has caused a request to an origin, also through peers, for its own visitor or to
     * validate a response in the background. Called once for each such fill, when its response
     * begins or it ends without one, even if no client is left. Prefetches are not reported.
     *
     * @param tookMillis the time since it was sent
     * @param isCacheable whether the response may be stored, or has validated a stored one
     */
    default void forwarded(String key, Route route, long tookMillis, boolean isCacheable) {}

    /** The same for a visitor of another edge, which reports it as {@link #forwarded}. */
    default void forwardedForPeer(String key) {}

    /** A purge of keys that this edge was asked for has removed something. Called on any thread. */
    default void purgedKeys(List<String> keys, long index) {}
}
