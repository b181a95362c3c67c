package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class RequestMetricsTest {
    private static final ByteString KEY = ByteString.utf8("a");

    @Test
    void onlyRequestsForTheStoreAreCounted() {
        RequestMetrics metrics = new RequestMetrics();
        for (int i = 0; i < 98; i++) {
            metrics.record(new KvRequest.Put(1, KEY, KEY, WriteId.NONE), 1_000_000);
        }
        metrics.record(new KvRequest.Get(2, KEY, Consistency.STALE), 100_000_000);
        metrics.record(new KvRequest.Del(3, KEY, WriteId.NONE), 100_000_000);
        metrics.record(new LeaseRequest.Pending(4, 1), 9_000_000_000L);

        assertEquals(
                Map.of("get", 1L, "put", 98L, "del", 1L, "cas", 0L, "scan", 0L),
                metrics.operations());
        assertEquals(1, metrics.latencies().quantileMillis(.5), 0.125);
        assertEquals(100, metrics.latencies().quantileMillis(1), 12.5);
    }
}
