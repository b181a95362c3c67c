package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Visitor;
import org.jspecify.annotations.Nullable;

/**
 * What an upstream may learn of a request.
 *
 * @param head the request of the client; if the response may be shared, without the fields that its
 *     route sets or removes
 * @param key its cache key
 * @param target the path and query to request from the origin if the response is for one client
 * @param route its route, which changes what the origin gets; null if no route matches
 * @param visitor its client
 */
public record ClientRequest(
        RequestHead head, String key, String target, @Nullable Route route, Visitor visitor) {}
