package io.neurocache.edge.model.exchange;

import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.Route;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All that is reported of a request. The access log, the metrics, the events, {@code explain} and
 * prediction read nothing else, so they agree. The exchange itself extends it, so that a hit
 * allocates nothing for it. Valid only while a {@link ResponseListener} is called with it.
 */
public class RequestRecord {
    private final RequestHead sent;
    private final RequestHead request;
    private final HttpVersion protocol;
    private final Visitor visitor;

    /** At most 999. As an int, it would make each HTTP/1.1 exchange eight bytes larger. */
    protected short status;

    protected long bodyBytes;
    protected long nanos;
    protected long firstByteNanos;
    protected boolean isComplete;
    protected Outcome source = Outcome.LOCAL;
    protected @Nullable MissReason missReason;
    protected @Nullable Route route;
    protected String upstream = "";
    protected String key = "";
    protected long freshMillis;
    protected long lifetimeMillis;
    protected long staleMillis;
    protected Supplier<SelectedVariant> variant = () -> SelectedVariant.NONE;

    /** Starts the record of a request, as a handler sees it and the other end of its connection. */
    protected RequestRecord(ExchangeHandler handler, RequestHead sent, Visitor connected) {
        this.sent = sent;
        this.request = handler.received(sent);
        this.protocol = connected.version();
        this.visitor = handler.identify(request, connected);
    }

    /** Returns the record of a request that the server rejects before the handler gets it. */
    public static RequestRecord ofRejected(
            ExchangeHandler handler, RequestHead sent, Visitor connected, int status, long nanos) {
        var record = new RequestRecord(handler, sent, connected);
        record.status = (short) status;
        record.nanos = nanos;
        record.firstByteNanos = nanos;
        return record;
    }

    /** Returns the request. If it violates HTTP, its method and target may be empty. */
    public final RequestHead request() {
        return request;
    }

    /** Returns the request before the handler removed anything. It may contain a token. */
    public final RequestHead sent() {
        return sent;
    }

    public final HttpVersion protocol() {
        return protocol;
    }

    public final Visitor visitor() {
        return visitor;
    }

    /** Returns the status, or 0 if the client left before there was one. */
    public final int status() {
        return status;
    }

    /** Returns the number of body bytes passed to the transport. */
    public final long bodyBytes() {
        return bodyBytes;
    }

    /** Returns the time from the request head to the end of the response, in nanoseconds. */
    public final long nanos() {
        return nanos;
    }

    /** Returns the time from the request head to the response head; 0 if there was none. */
    public final long firstByteNanos() {
        return firstByteNanos;
    }

    /** Returns whether the whole response was passed to the transport. */
    public final boolean isComplete() {
        return isComplete;
    }

    /** Returns what produced the response, whatever its status. Listeners use {@link #outcome}. */
    public final Outcome source() {
        return source;
    }

    public final Outcome outcome() {
        // Port scanners get these two all day.
        boolean isUnsupported = source == Outcome.LOCAL && (status == 501 || status == 505);
        return status >= 500 && source.isOfVisitor() && !isUnsupported ? Outcome.ERROR : source;
    }

    /** Returns whether a visitor's GET got content: what prediction learns from. */
    public final boolean isObjectServed() {
        return status < 400
                && source.isOfVisitor()
                && source != Outcome.LOCAL
                && request.method().equals("GET");
    }

    /** Returns why the cache could not serve the request; null if it did or was not asked. */
    public final @Nullable MissReason missReason() {
        return missReason;
    }

    /** Returns the route of the request; null if no route matches. */
    public final @Nullable Route route() {
        return route;
    }

    /** Returns the upstream that was asked last, as {@code host:port}; empty for none. */
    public final String upstream() {
        return upstream;
    }

    /** Returns the cache key; empty if the request is not for content. */
    public final String key() {
        return key;
    }

    /** Returns for how long the response will be served without a wait; 0 if it is not stored. */
    public final long freshMillis() {
        return freshMillis;
    }

    /** Returns the same for the time right after a refresh; 0 if it is not refreshed. */
    public final long lifetimeMillis() {
        return lifetimeMillis;
    }

    /** Returns the last part of these times, in which a request starts a validation. */
    public final long staleMillis() {
        return staleMillis;
    }

    /** Returns the variant that was served. It costs a lookup in the slab. */
    public final SelectedVariant variant() {
        return variant.get();
    }
}
