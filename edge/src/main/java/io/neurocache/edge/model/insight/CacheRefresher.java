package io.neurocache.edge.model.insight;

import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.exchange.SelectedVariant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * Refreshes cached objects that clients are expected to request soon. Objects are identified by
 * their cache keys. Implementations must be thread-safe.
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
         * The object cannot be refreshed, because its route or response does not allow it, or its
         * origin is failing.
         */
        FORBIDDEN
    }

    /**
     * What the cache knows about an object.
     *
     * @param freshMillis how much longer the object can be served without waiting for the origin
     * @param warmFromSeconds the shortest time for which a page must be servable in order to be
     *     kept warm, or infinity if the route does not have {@code prefetch: warm}
     * @param isOriginBusy whether a refresh would take a slot that is meant for visitors
     */
    record Copy(State state, long freshMillis, double warmFromSeconds, boolean isOriginBusy) {}

    /**
     * The result of a refresh.
     *
     * @param source {@link Outcome#MISS} if the origin was contacted, {@link Outcome#PEER} if the
     *     object came from a peer's cache, or {@link Outcome#HIT} if no request was sent
     * @param freshMillis how much longer the object can be served without waiting for the origin
     * @param lifetimeMillis how long a newly fetched response can be served without waiting, or 0
     *     if the refresh failed
     * @param status the status of the response, or 0 if none has arrived
     */
    record Result(Outcome source, long freshMillis, long lifetimeMillis, int status) {}

    /** Returns whether the node has lost contact with its peers, and so refreshes nothing. */
    boolean isPartitioned();

    /**
     * Returns whether this node would fetch an object from its origin, rather than through a peer.
     */
    boolean fetchesFromOrigin(String key, String variant);

    /**
     * Looks up an object. This method may block on disk I/O.
     *
     * @param variant the {@linkplain SelectedVariant#headers headers} of the variant to check. If
     *     they are empty, the newest variant is used.
     */
    Copy inspect(String key, String variant);

    /**
     * Revalidates or fetches an object, unless it will stay fresh for a while or must not be
     * refreshed. The caller is responsible for limiting the number of concurrent refreshes.
     *
     * @param variant the variant to refresh, as described for {@link #inspect}
     * @param purpose {@link Purpose#REFRESH}, or {@link Purpose#PREFETCH} for an operator
     * @param whenDone a callback that runs once on an event loop, unless the edge has been closed
     */
    void refresh(String key, String variant, Purpose purpose, Consumer<Result> whenDone);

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
