package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.Caller;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.Route;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is needed to fetch an object from a peer or an origin.
 *
 * @param key the cache key
 * @param route the route that matches the key, or null if there is none
 * @param path the peers to try
 * @param toPeers the request to send to peers, or null if peers must not be used. This request has
 *     the client's site and path, but not its preconditions or ranges.
 * @param toOrigin the request to send to the origin
 * @param origins the origin servers, or null if the key has no origin
 * @param caller the client whose request caused the fetch
 * @param isProbe whether the requests have the range of a {@link RangeProbe}
 * @param copy the stored response that the fetch validates, or null if there is none
 */
public record FetchRequest(
        String key,
        @Nullable Route route,
        FetchPath path,
        @Nullable RequestHead toPeers,
        RequestHead toOrigin,
        @Nullable OriginGroup origins,
        Caller caller,
        boolean isProbe,
        @Nullable StaleCopy copy) {
    /** Returns the hash of the route's settings, with which nodes check that their routes agree. */
    long routeHash() {
        return route == null ? 0 : route.identity();
    }

    FetchRequest asProbe() {
        return new FetchRequest(key, route, path, toPeers, toOrigin, origins, caller, true, copy);
    }

    /** Returns the same fetch as the validation of a stored response. */
    public FetchRequest validating(StaleCopy stored) {
        return new FetchRequest(
                key, route, path, toPeers, toOrigin, origins, caller, isProbe, stored);
    }

    /** Returns the same fetch with changed requests. Peers remain unused if they were before. */
    public FetchRequest withRequests(
            UnaryOperator<RequestHead> changeForPeers, RequestHead newToOrigin) {
        RequestHead newToPeers = toPeers == null ? null : changeForPeers.apply(toPeers);
        return new FetchRequest(
                key, route, path, newToPeers, newToOrigin, origins, caller, isProbe, copy);
    }
}
