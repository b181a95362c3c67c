package io.neurocache.edge.model.insight;

import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.SelectedVariant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Refreshes cached objects that clients are expected to request soon. Objects are identified by
 * their cache keys. Implementations must be thread-safe and must not block.
 */
public interface CacheRefresher {
    /** The state of an object, which determines whether it needs a refresh. */
    enum State {
        /** The object can be served without waiting for the origin. */
        FRESH,
        /** The object is stored, but must be revalidated before it is served. */
        STALE,

        /** The object is not stored for the current routes, or has been purged. */
        ABSENT,
        /**
         * The object cannot be refreshed, because its route or response does not allow it, its
         * origin is failing, or the node has lost contact with the cluster.
         */
        FORBIDDEN
    }

    /**
     * The result of a refresh.
     *
     * @param source {@link Outcome#MISS} if the origin was contacted, {@link Outcome#PEER} if the
     *     object came from a peer's cache, or {@link Outcome#HIT} if no request was sent
     * @param freshMillis how much longer the object can be served without waiting for the origin
     * @param lifetimeMillis how long a newly fetched response can be served without waiting, or 0
     *     if the refresh failed
     * @param staleMillis the length of the stale-while-revalidate window, which is included in both
     *     {@code freshMillis} and {@code lifetimeMillis}
     * @param variant the {@linkplain SelectedVariant#id ID} of the variant that was refreshed
     * @param bodyBytes the number of body bytes that were transferred, which is 0 for a 304
     * @param status the status of the response, or 0 if none has arrived
     */
    record Result(
            Outcome source,
            long freshMillis,
            long lifetimeMillis,
            long staleMillis,
            long variant,
            long bodyBytes,
            int status) {}

    /** Returns whether the node has lost contact with its peers, and so refreshes nothing. */
    boolean isPartitioned();

    /**
     * Returns whether this node would fetch an object from its origin, rather than through a peer.
     */
    boolean fetchesFromOrigin(String key);

    /** Returns the hash that the storage layer uses for a key. */
    long keyHash(String key);

    /**
     * Returns the current state of an object.
     *
     * @param variant the {@linkplain SelectedVariant#id ID} of the variant to check. If that
     *     variant is not stored, the newest variant is used.
     */
    State state(String key, long variant);

    /** Returns the size of a variant's body, or 0 if it is not stored or may not be refreshed. */
    long bodyBytes(String key, long variant);

    /**
     * Revalidates or fetches an object, unless it will stay fresh for a while or must not be
     * refreshed. The caller is responsible for limiting the number of concurrent refreshes.
     *
     * @param variant the ID of the variant to refresh, as described for {@link #state}
     * @param mechanism the mechanism under which the fetch is counted, or null if it is made for an
     *     operator
     * @param whenDone a callback that runs once on an event loop, unless the edge has been closed
     */
    void refresh(
            String key, long variant, @Nullable Mechanism mechanism, Consumer<Result> whenDone);

    /**
     * Returns whether an object may be copied from a peer, and a visitor would otherwise have to
     * wait for it. An object that this node has evicted is not wanted back. This method may block
     * on disk I/O.
     */
    boolean wantsCopy(String key);

    /**
     * Copies an object from a peer's cache. Neither this node nor the peer contacts an origin.
     *
     * @param holders the IDs of the nodes that are believed to hold the object
     * @param whenDone a callback that runs once on an event loop, unless the edge has been closed.
     *     It receives {@link Outcome#PEER} if a peer supplied the object, even if it was not
     *     admitted, and the number of body bytes that arrived.
     */
    void copy(String key, List<Integer> holders, ObjLongConsumer<Outcome> whenDone);
}
