package io.neurocache.edge.client;

import io.netty.channel.EventLoop;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import java.util.List;
import java.util.function.Consumer;

/**
 * Sends requests to origins on behalf of the cache. The production implementation is {@code
 * OriginPool}, and tests substitute simulated origins.
 */
public interface OriginClient {
    /**
     * Sends a request to a group of addresses, using the first address that accepts the request.
     * This method must be called on {@code loop}. The listener is invoked on the same event loop,
     * but never before this method returns.
     *
     * @param head the request, without connection-specific headers. This client adds the headers
     *     for framing and connection management. It sets {@code Host} to the request's authority
     *     or, if the authority is empty, to the address that receives the request.
     * @param bodyLength the length of the body in bytes, 0 if there is no body, or -1 for a chunked
     *     body
     * @param caller the client whose share of the connections the request counts against
     * @throws IllegalArgumentException if the request contains a character that could split a
     *     header line or the request line, or if {@code loop} does not belong to this client or is
     *     not the current thread
     */
    OriginCall send(
            EventLoop loop,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener);

    /**
     * Finds out whether a directory would still send the file with an entity tag for a target. The
     * result is false in case of doubt, and is passed on like the response to {@link #send}.
     */
    default void checkFile(
            EventLoop loop, OriginGroup group, String target, String tag, Consumer<Boolean> then) {
        loop.execute(() -> then.accept(false));
    }

    /**
     * Returns whether all servers in a group are down. A failure that the request itself could have
     * caused does not mark a server as down.
     */
    boolean isFailing(OriginGroup group);

    /**
     * Returns whether a group has a {@code max-requests} limit, or shares an address with another
     * group that recently sent requests under such a limit.
     */
    default boolean isLimited(OriginGroup group) {
        return group.rules().maxRequests() > 0;
    }

    /**
     * Returns whether a request to a group would get a slot under {@code max-requests} at once, and
     * would leave another one free if the limit allows several.
     */
    default boolean hasSpareSlot(OriginGroup group) {
        return true;
    }

    /**
     * Returns true if the caller should send a request to find out whether a failing group has
     * recovered. Only one caller at a time gets permission, and the interval between retries grows
     * as the outage continues.
     */
    boolean takeRetry(OriginGroup group);

    /**
     * Sets the currently configured groups. Even if it receives no requests, a configured group is
     * monitored for as long as it has a health path or an outage.
     */
    default void configure(List<OriginGroup> groups) {}

    /** Logs a failure that the caller has found in a response, at a limited rate. */
    default void log(OriginFailure failure) {}

    /** Returns the live statistics of an address. By default, they are not kept. */
    default OriginStats stats(OriginAddress address) {
        return new OriginStats();
    }
}
