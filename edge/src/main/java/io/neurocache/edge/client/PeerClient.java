package io.neurocache.edge.client;

import io.netty.channel.EventLoop;
import io.neurocache.edge.http.RequestHead;
import java.util.Collection;
import java.util.List;

/** Fetches objects from peers: a {@code PeerPool}, or in tests the peers themselves. */
public interface PeerClient {
    /**
     * Sends a GET or HEAD request without a body to a peer. Must be called on {@code loop}, where
     * the listener is called later, but never before this method has returned. The head that it
     * gets has no connection-specific fields.
     *
     * @param request its authority is that of the site, or if empty the address of the peer
     * @param client as in {@link Caller}; clients share the streams to a peer fairly
     * @throws IllegalArgumentException when the method is another one, the request contains a
     *     character that could split a line or the request line, or {@code loop} does not belong to
     *     the client or is not the current thread
     */
    OriginCall fetch(
            EventLoop loop,
            PeerAddress peer,
            RequestHead request,
            Object client,
            OriginListener listener);

    /**
     * Returns peers in the order to try them: lowest recent latency first, those backing off after
     * a failure last.
     */
    List<PeerAddress> order(Collection<PeerAddress> peers);

    /**
     * Returns whether a call to this peer would fail at once because it is backing off after a
     * failure.
     */
    boolean isBackingOff(PeerAddress peer);

    /**
     * Removes all other peers, when the cluster or its keys have changed. Their connections accept
     * no more calls and close after the current ones.
     */
    void retain(Collection<PeerAddress> members);
}
