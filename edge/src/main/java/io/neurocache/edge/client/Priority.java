package io.neurocache.edge.client;

import io.neurocache.base.Crawlers;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.exchange.Purpose;

/** The order in which queued requests are sent to a busy origin, from first to last. */
public enum Priority {
    /** A visitor is waiting for the response. Health checks have this priority too. */
    VISITOR,
    /** Nobody is waiting for the response. */
    BACKGROUND,
    /** A client that identifies itself as a crawler is waiting for the response. */
    CRAWLER;

    /** Returns the priority of a request that is sent for the given purpose. */
    public static Priority of(Purpose purpose, RequestHead request) {
        String userAgent = request.fields().first("User-Agent");
        return switch (purpose) {
            case VISITOR, REPLACEMENT, SLICE ->
                    userAgent != null && Crawlers.matches(userAgent) ? CRAWLER : VISITOR;
            case HEALTH -> VISITOR;
            default -> BACKGROUND;
        };
    }

    /** Returns whether requests with this priority are sent before those with the other. */
    public boolean precedes(Priority other) {
        return compareTo(other) < 0;
    }
}
