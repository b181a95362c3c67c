package io.neurocache.edge.exchange;

import io.neurocache.edge.config.Route;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import org.jspecify.annotations.Nullable;

/**
 * All that is reported of a request. The access log, the metrics, the events, {@code explain} and
 * prediction read nothing else, so they agree. The exchange itself implements it, so that a hit
 * allocates nothing for it. Valid only while a {@link ResponseListener} is called with it.
 */
public interface RequestRecord {
    /** Returns the request. If it violates HTTP, its method and target may be empty. */
    RequestHead request();

    HttpVersion protocol();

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

    /** Returns what produced the response, whatever its status. Listeners use {@link #outcome}. */
    Outcome source();

    default Outcome outcome() {
        return status() >= 500 && source().isOfVisitor() ? Outcome.ERROR : source();
    }

    /** Returns whether a visitor's GET got content: what prediction learns from. */
    default boolean isObjectServed() {
        Outcome source = source();
        return status() < 400
                && source.isOfVisitor()
                && source != Outcome.LOCAL
                && request().method().equals("GET");
    }

    /** Returns why the cache could not serve the request; null if it did or was not asked. */
    @Nullable MissReason missReason();

    /** Returns the route of the request; null if no route matches. */
    @Nullable Route route();

    /** Returns the upstream that was asked last, as {@code host:port}; empty for none. */
    String upstream();

    /** Returns the cache key; empty if the request is not for content. */
    default String key() {
        return "";
    }

    /** Returns for how long the response will be served without a wait; 0 if it is not stored. */
    default long freshMillis() {
        return 0;
    }

    /** Returns the same for the time right after a refresh; 0 if it is not refreshed. */
    default long lifetimeMillis() {
        return 0;
    }

    /** Returns the last part of these times, in which a request starts a validation. */
    default long staleMillis() {
        return 0;
    }

    /** Returns the variant that was served. It costs a lookup in the slab. */
    default SelectedVariant variant() {
        return SelectedVariant.NONE;
    }
}
