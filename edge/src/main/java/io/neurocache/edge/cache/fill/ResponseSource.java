package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.model.insight.CacheObserver;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the peer or origin that sent a response.
 *
 * @param detail the detail to report in {@code Cache-Status}, which may be empty
 * @param peer the ID of the node that sent the response, or {@link CacheObserver.FillInfo#ORIGIN}
 * @param address the address of the node or origin, as {@code host:port}
 * @param headNanos when the response's headers arrived, according to the monotonic clock
 */
public record ResponseSource(String detail, int peer, String address, long headNanos) {
    private static final String FROM_CACHE = "peer-";

    /**
     * Returns the source of a response.
     *
     * @param info the information supplied by the sending peer, or null if the response came from
     *     the origin
     */
    static ResponseSource of(@Nullable PeerResponseInfo info, String address, long headNanos) {
        return info == null
                ? new ResponseSource("", CacheObserver.FillInfo.ORIGIN, address, headNanos)
                : new ResponseSource(
                        (info.isFetched() ? "fill-" : FROM_CACHE) + info.member(),
                        info.member(),
                        address,
                        headNanos);
    }

    /** Returns whether the response was served from another node's cache. */
    public boolean isPeerCache() {
        return detail.startsWith(FROM_CACHE);
    }
}
