package io.neurocache.edge.client;

import io.netty.channel.EventLoop;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginGroup;
import java.util.List;

/** Sends requests to origins: an {@code OriginPool}, or in tests the origins themselves. */
public interface OriginClient {
    /**
     * Sends a request to the first address of a group that accepts it. Must be called on {@code
     * loop}, where the listener is called later, but never before this method has returned.
     *
     * @param head the request without connection-specific fields. Framing and connection handling
     *     are added here. {@code Host} is its authority, or the address that gets the request if
     *     that is empty
     * @param bodyLength length of the body in bytes; 0 if the request has no body, -1 for a chunked
     *     body
     * @param caller whose share of the connections the request uses
     * @throws IllegalArgumentException when the request contains a character that could split a
     *     line or the request line, or when {@code loop} does not belong to the client or is not
     *     the current thread
     */
    OriginCall send(
            EventLoop loop,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener);

    /** Returns whether all servers of a group are down. A failed request alone does not show it. */
    boolean isFailing(OriginGroup group);

    /** Returns whether a group has max-requests, or an address of it recently had for another. */
    default boolean isLimited(OriginGroup group) {
        return group.rules().maxRequests() > 0;
    }

    /**
     * Returns true if the caller should check whether a failing group has recovered. Returns true
     * for one caller at a time, and less often the longer the group fails.
     */
    boolean takeRetry(OriginGroup group);

    /** Names the groups whose outages are followed to their end, also without requests. */
    default void configure(List<OriginGroup> groups) {}
}
