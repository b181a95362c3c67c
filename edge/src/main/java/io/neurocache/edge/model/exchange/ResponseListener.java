package io.neurocache.edge.model.exchange;

/**
 * Receives the record of each request, of all HTTP versions and whatever ended it. Called on the
 * request's event loop; must return immediately, must not throw and must not keep the record.
 */
@FunctionalInterface
public interface ResponseListener {

    /** Called before the head of a handler's response is sent. Bytes and duration are not known. */
    default void responseStarted(RequestRecord response) {}

    /** Called once for each request, when its response has ended. */
    void responseEnded(RequestRecord response);
}
