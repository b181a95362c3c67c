package io.neurocache.edge.handler.access;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.CacheKey;

/**
 * The rights of a token that can be used only for objects under {@code /cache/}.
 *
 * @param prefix the text that the keys must start with, which may be empty
 * @param mayWrite whether the token may upload and delete the objects, besides reading them
 */
public record ObjectGrant(String prefix, boolean mayWrite) {
    boolean permits(RequestHead request, String key) {
        // A site's pages are excluded, because a DELETE can name them by their URLs.
        return key.startsWith(prefix) && !CacheKey.isPage(key) && (mayWrite || request.isRead());
    }
}
