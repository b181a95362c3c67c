package io.neurocache.edge.client;

import java.util.concurrent.atomic.LongAdder;

/** The counters of a {@link PeerPool}. Safe from any thread. */
public final class PeerCounters {
    private final LongAdder connects = new LongAdder();
    private final LongAdder failedConnects = new LongAdder();
    private final LongAdder repeats = new LongAdder();

    PeerCounters() {}

    /** Returns the number of connections opened, including TLS handshakes. */
    public long connects() {
        return connects.sum();
    }

    /** Returns the number of connections that could not be opened. */
    public long failedConnects() {
        return failedConnects.sum();
    }

    /** Returns the number of requests that were retried because the peer had not processed them. */
    public long repeats() {
        return repeats.sum();
    }

    void connected() {
        connects.increment();
    }

    void connectFailed() {
        failedConnects.increment();
    }

    void repeated() {
        repeats.increment();
    }
}
