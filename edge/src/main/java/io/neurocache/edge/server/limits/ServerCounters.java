package io.neurocache.edge.server.limits;

import io.neurocache.base.Tally;
import io.neurocache.edge.http.HttpVersion;
import java.util.concurrent.atomic.LongAdder;

/** The counters of a server. Thread-safe; sums are exact while nothing is being counted. */
public final class ServerCounters {
    /** Open connections, TCP and QUIC. */
    public final LongAdder connectionsOpen = new LongAdder();

    /** Connections accepted since the start. */
    public final LongAdder connectionsTotal = new LongAdder();

    /** Bytes of response bodies passed to the transport. */
    public final LongAdder bodyBytesSent = new LongAdder();

    /** Bytes of request bodies. */
    public final LongAdder bodyBytesReceived = new LongAdder();

    /** Requests that reached the handler. */
    public final Tally<HttpVersion> requests = new Tally<>(HttpVersion.class);

    /** Requests and connections that the server has rejected or ended. */
    public final Tally<RejectReason> rejected = new Tally<>(RejectReason.class);

    public ServerCounters() {}

    public void opened() {
        connectionsOpen.increment();
        connectionsTotal.increment();
    }
}
