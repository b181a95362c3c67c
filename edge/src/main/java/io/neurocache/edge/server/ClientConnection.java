package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.MissReason;
import io.neurocache.edge.exchange.Outcome;
import io.neurocache.edge.exchange.RequestRecord;
import io.neurocache.edge.exchange.Visitor;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.server.limits.MemoryBudget.Share;
import io.neurocache.edge.server.limits.RejectReason;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the requests of a connection have in common, in any HTTP version.
 *
 * @param address that of the other end, or the one that a TCP proxy has reported
 * @param share of the connection itself
 */
record ClientConnection(
        ServerContext server,
        Channel channel,
        InetSocketAddress address,
        boolean isSecure,
        Share share) {
    /** Represents a request whose header section could not be read. */
    static final RequestHead UNKNOWN_REQUEST = new RequestHead("", "", "", "", Fields.EMPTY);

    /** Counts a request or a connection that the server rejects or ends. */
    void count(RejectReason reason) {
        server.counters.countRejection(reason);
    }

    /** Counts and records a request that the HTTP/2 codec rejects before it has a stream. */
    void countUnreadable(int status) {
        count(RejectReason.of(status));
        recordRejection(UNKNOWN_REQUEST, HttpVersion.HTTP_2, status, 0);
    }

    /**
     * Passes a request that does not reach the handler to the response listener.
     *
     * @param request what is known of it; the method and the target may be empty
     * @param nanos the time since its first byte, if known
     */
    void recordRejection(RequestHead request, HttpVersion protocol, int status, long nanos) {
        RequestHead known = server.handler.received(request);
        var connected = new Visitor(address.getAddress(), List.of(), known.scheme(), protocol, "");
        Visitor visitor = server.handler.identify(known, connected);
        server.options
                .responses()
                .responseEnded(new RejectedRequest(known, protocol, visitor, status, nanos));
    }

    private record RejectedRequest(
            RequestHead request, HttpVersion protocol, Visitor visitor, int status, long nanos)
            implements RequestRecord {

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
}
