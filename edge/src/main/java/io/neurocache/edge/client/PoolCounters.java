package io.neurocache.edge.client;

import java.util.concurrent.atomic.LongAdder;

/** The connections of a pool. {@link OriginStats} has the results of calls. */
public final class PoolCounters {
    /** Connections opened, including TLS handshakes. */
    public final LongAdder connects = new LongAdder();

    public final LongAdder failedConnects = new LongAdder();

    /** Requests sent again because a peer had not processed them. */
    public final LongAdder repeats = new LongAdder();

    /** Calls that have a connection or wait for one now, without probes. */
    public final LongAdder holding = new LongAdder();

    public PoolCounters() {}
}
