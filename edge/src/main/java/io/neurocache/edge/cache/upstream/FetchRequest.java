package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.Caller;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginGroup;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is needed to fetch an object from a peer or an origin.
 *
 * @param key the cache key
 * @param routeHash the hash of the route's settings, which lets edges check that their routes agree
 * @param path the peers to try
 * @param toPeers the request to send to peers, or null if peers must not be used. This request has
 *     the client's site and path, but not its preconditions or ranges.
 * @param toOrigin the request to send to the origin
 * @param origins the origin servers, or null if the key has no origin
 * @param caller the client whose request caused the fetch
 */
public record FetchRequest(
        String key,
        long routeHash,
        FetchPath path,
        @Nullable RequestHead toPeers,
        RequestHead toOrigin,
        @Nullable OriginGroup origins,
        Caller caller) {
    /** Returns the same fetch with changed requests. Peers remain unused if they were before. */
    public FetchRequest withRequests(
            UnaryOperator<RequestHead> changeForPeers, RequestHead newToOrigin) {
        RequestHead newToPeers = toPeers == null ? null : changeForPeers.apply(toPeers);
        return new FetchRequest(key, routeHash, path, newToPeers, newToOrigin, origins, caller);
    }
}
