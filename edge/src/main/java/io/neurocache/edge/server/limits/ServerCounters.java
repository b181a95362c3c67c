package io.neurocache.edge.server.limits;

import io.neurocache.edge.http.HttpVersion;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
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

    private final Map<HttpVersion, LongAdder> requests = new EnumMap<>(HttpVersion.class);
    private final Map<RejectReason, LongAdder> rejected = new EnumMap<>(RejectReason.class);

    public ServerCounters() {
        for (HttpVersion protocol : HttpVersion.values()) {
            requests.put(protocol, new LongAdder());
        }
        for (RejectReason rejectReason : RejectReason.values()) {
            rejected.put(rejectReason, new LongAdder());
        }
    }

    /** Returns the number of requests of an HTTP version that reached the handler. */
    public long requests(HttpVersion protocol) {
        return adder(requests, protocol).sum();
    }

    /** Returns the number of requests and connections rejected for a reason. */
    public long rejected(RejectReason rejectReason) {
        return adder(rejected, rejectReason).sum();
    }

    public void opened() {
        connectionsOpen.increment();
        connectionsTotal.increment();
    }

    public void request(HttpVersion protocol) {
        adder(requests, protocol).increment();
    }

    public void countRejection(RejectReason rejectReason) {
        adder(rejected, rejectReason).increment();
    }

    private static <K> LongAdder adder(Map<K, LongAdder> adders, K key) {
        return Objects.requireNonNull(adders.get(key));
    }
}
