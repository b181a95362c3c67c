package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.exchange.ClientCertificate;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.server.limits.MemoryBudget.Share;
import io.neurocache.edge.server.limits.RejectReason;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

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

    /** Returns the other end as the visitor of a new request, with a new ID. */
    Visitor visitor(String scheme, HttpVersion protocol) {
        ClientCertificate certificate = ServerNameHandler.certificate(channel);
        long id = ThreadLocalRandom.current().nextLong();
        return new Visitor(address.getAddress(), List.of(), scheme, protocol, certificate, id);
    }

    /** Counts a request or a connection that the server rejects or ends. */
    void count(RejectReason reason) {
        server.counters.rejected.count(reason);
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
        var connected = new Visitor(address.getAddress(), List.of(), request.scheme(), protocol);
        var record = RequestRecord.ofRejected(server.handler, request, connected, status, nanos);
        server.options.responses().responseEnded(record);
    }
}
