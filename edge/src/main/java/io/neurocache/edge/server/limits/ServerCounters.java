package io.neurocache.edge.server.limits;

import io.neurocache.edge.http.HttpVersion;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** The counters of a server. Thread-safe; sums are exact while nothing is being counted. */
public final class ServerCounters {
    private final LongAdder connectionsOpen = new LongAdder();
    private final LongAdder connectionsTotal = new LongAdder();
    private final LongAdder bodyBytesSent = new LongAdder();
    private final LongAdder bodyBytesReceived = new LongAdder();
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

    /** Returns the number of open connections, TCP and QUIC. */
    public long connectionsOpen() {
        return connectionsOpen.sum();
    }

    /** Returns the number of connections accepted since the start. */
    public long connectionsTotal() {
        return connectionsTotal.sum();
    }

    /** Returns the number of response body bytes passed to the transport. */
    public long bodyBytesSent() {
        return bodyBytesSent.sum();
    }

    /** Returns the number of request body bytes received. */
    public long bodyBytesReceived() {
        return bodyBytesReceived.sum();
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

    public void closed() {
        connectionsOpen.decrement();
    }

    public void sent(long bytes) {
        bodyBytesSent.add(bytes);
    }

    public void received(long bytes) {
        bodyBytesReceived.add(bytes);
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
