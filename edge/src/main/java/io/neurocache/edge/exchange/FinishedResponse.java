package io.neurocache.edge.exchange;

import io.neurocache.edge.config.Route;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.insight.MissReason;
import org.jspecify.annotations.Nullable;

/**
 * A response that has ended, completely or not. Valid only while a {@link ResponseListener} is
 * called with it.
 */
public interface FinishedResponse {
    /** Returns the request. If it violates HTTP, its method and target may be empty. */
    RequestHead request();

    /** Returns the HTTP version of the request. */
    HttpVersion protocol();

    /** Returns the client of the request. */
    Visitor visitor();

    /** Returns the status, or 0 if the client left before there was one. */
    int status();

    /** Returns the number of body bytes passed to the transport. */
    long bodyBytes();

    /** Returns the time from the request head to the end of the response, in nanoseconds. */
    long nanos();

    /** Returns the time from the request head to the response head; 0 if there was none. */
    long firstByteNanos();

    /** Returns whether the whole response was passed to the transport. */
    boolean isComplete();

    /** Returns how the request was served. */
    ResponseOutcome outcome();

    /** Returns why the cache could not serve the request; null if it did or was not asked. */
    @Nullable MissReason missReason();

    /** Returns the route of the request; null if there is none. */
    @Nullable Route route();

    /** Returns the upstream that was asked last, as {@code host:port}; empty for none. */
    String upstream();
}
