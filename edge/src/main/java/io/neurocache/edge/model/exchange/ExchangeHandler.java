package io.neurocache.edge.model.exchange;

import io.neurocache.edge.http.RequestHead;

/**
 * Handles the requests that the server receives. A handler is shared by all event loops, and each
 * call is made on the loop that owns the exchange.
 */
@FunctionalInterface
public interface ExchangeHandler {
    /**
     * Starts handling an exchange. The handler may respond immediately or later, but must do so on
     * the exchange's event loop.
     */
    void handle(Exchange exchange);

    /**
     * Removes any headers that the client is not allowed to send, and any tokens that are meant
     * only for this node. This is called before the exchange begins, and the result becomes {@link
     * Exchange#request}.
     */
    default RequestHead received(RequestHead request) {
        return request;
    }

    /**
     * Determines the original client of a request. This is called once, before the exchange begins.
     *
     * @param request the request returned by {@link #received}
     * @param connected the other end of the connection, which may be a proxy or a peer
     */
    default Visitor identify(RequestHead request, Visitor connected) {
        return connected;
    }
}
