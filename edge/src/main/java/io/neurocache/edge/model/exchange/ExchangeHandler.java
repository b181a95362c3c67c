package io.neurocache.edge.model.exchange;

import io.neurocache.edge.http.RequestHead;

/** Handles requests. Called from any event loop, with each exchange on its own. */
@FunctionalInterface
public interface ExchangeHandler {
    /** Responds to an exchange on its event loop, now or later. */
    void handle(Exchange exchange);

    /**
     * Returns a request without the fields that its client may not send. Called before its exchange
     * begins, which then has only the result.
     */
    default RequestHead received(RequestHead request) {
        return request;
    }

    /**
     * Returns the visitor of a request. Called once, before its exchange begins.
     *
     * @param request the result of {@link #received}
     * @param connected the other end of the connection, which may be a proxy or a peer
     */
    default Visitor identify(RequestHead request, Visitor connected) {
        return connected;
    }
}
