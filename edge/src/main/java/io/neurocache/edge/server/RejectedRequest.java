package io.neurocache.edge.server;

import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.Outcome;
import io.neurocache.edge.exchange.RequestRecord;
import io.neurocache.edge.exchange.Visitor;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.insight.MissReason;
import org.jspecify.annotations.Nullable;

/**
 * The end of a request that the server rejected before there was an exchange. Immutable.
 *
 * @param request what is known of it; the method and the target may be empty
 * @param nanos the time since its first byte, if known
 */
record RejectedRequest(
        RequestHead request, HttpVersion protocol, Visitor visitor, int status, long nanos)
        implements RequestRecord {
    /** Represents a request whose header section could not be read. */
    static final RequestHead UNKNOWN = new RequestHead("", "", "", "", Fields.EMPTY);

    @Override
    public long bodyBytes() {
        return 0;
    }

    @Override
    public long firstByteNanos() {
        return nanos;
    }

    @Override
    public boolean isComplete() {
        return false;
    }

    @Override
    public Outcome source() {
        return Outcome.LOCAL;
    }

    @Override
    public @Nullable MissReason missReason() {
        return null;
    }

    @Override
    public @Nullable Route route() {
        return null;
    }

    @Override
    public String upstream() {
        return "";
    }
}
