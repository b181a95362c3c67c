package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.model.insight.CacheObserver;
import org.jspecify.annotations.Nullable;

/**
 * Where a response comes from.
 *
 * @param detail for {@code Cache-Status}; may be empty
 * @param peer the ID of the edge that sent it, or {@link CacheObserver.FillInfo#ORIGIN}
 * @param address that of the edge or origin, as {@code host:port}
 */
public record ResponseSource(String detail, int peer, String address) {
    private static final String FROM_CACHE = "peer-";

    /** Returns the source of a response with this peer field; null for one from the origin. */
    static ResponseSource of(@Nullable PeerResponseInfo info, String address) {
        return info == null
                ? new ResponseSource("", CacheObserver.FillInfo.ORIGIN, address)
                : new ResponseSource(
                        (info.isFetched() ? "fill-" : FROM_CACHE) + info.member(),
                        info.member(),
                        address);
    }

    /** Returns whether another edge had it in its cache. */
    public boolean isPeerCache() {
        return detail.startsWith(FROM_CACHE);
    }
}
