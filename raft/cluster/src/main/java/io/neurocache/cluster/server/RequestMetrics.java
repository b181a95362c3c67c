package io.neurocache.cluster.server;

import io.neurocache.base.Histogram;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Request;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts completed requests to the key-value store, including failed requests, and measures their
 * latency. This class is thread-safe, and recording a request does not allocate memory.
 */
public final class RequestMetrics {
    private static final List<String> OPERATIONS = List.of("get", "put", "del", "cas", "scan");

    private final AtomicLongArray counts = new AtomicLongArray(OPERATIONS.size());
    private final Histogram latencies = new Histogram();

    RequestMetrics() {}

    /**
     * Records a completed request and its latency, measured from the moment the request was read.
     */
    void record(Request request, long nanos) {
        if (request instanceof KvRequest operation) {
            counts.getAndIncrement(
                    switch (operation) {
                        case KvRequest.Get _ -> 0;
                        case KvRequest.Put _ -> 1;
                        case KvRequest.Del _ -> 2;
                        case KvRequest.Cas _ -> 3;
                        case KvRequest.Scan _, KvRequest.CountWrites _ -> 4;
                    });
            latencies.record(nanos);
        }
    }

    /** Returns the number of requests completed since startup, keyed by operation name. */
    public Map<String, Long> operations() {
        Map<String, Long> byName = new LinkedHashMap<>();
        for (int i = 0; i < OPERATIONS.size(); i++) {
            byName.put(OPERATIONS.get(i), counts.get(i));
        }
        return byName;
    }

    /** Returns a copy of the latency histogram, which covers all requests since startup. */
    public Histogram latencies() {
        return latencies.copy();
    }
}
