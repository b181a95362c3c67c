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
     * Called when a purge by key that was submitted to this node has removed at least one object.
     * This method may be called on any thread.
     */
    default void purgedKeys(List<String> keys, long index) {}
}
