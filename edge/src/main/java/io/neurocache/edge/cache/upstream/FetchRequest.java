package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.Caller;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginGroup;
import org.jspecify.annotations.Nullable;

/**
 * A request for an object from an upstream.
 *
 * @param key the cache key
 * @param routeIdentity that of its route, so that edges can check whether their routes agree
 * @param path the peers to ask
 * @param toPeers the request for peers: with the path and site that the client requested, without
 *     preconditions and ranges; null if no peer may be used
 * @param toOrigin the request for the origin
 * @param origins the origin; null if the key has no origin
 * @param caller the client whose request has caused the fetch
 */
public record FetchRequest(
        String key,
        long routeIdentity,
        FetchPath path,
        @Nullable RequestHead toPeers,
        RequestHead toOrigin,
        @Nullable OriginGroup origins,
        Caller caller) {}
