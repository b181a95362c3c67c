package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.common.http.NodeReplies;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.monitoring.metrics.HistoryPeriod;
import io.neurocache.neurod.monitoring.metrics.MetricsHistory;
import io.neurocache.neurod.monitoring.metrics.NodeMetrics;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/**
 * Serves {@code /metrics/history}. Every node records the traffic of its peers too, so the peers
 * are asked for the times at which this node was down, and for what it lost in a crash. The methods
 * block, and are called on worker threads.
 */
record HistoryApi(NodeMetrics metrics, RelayApi relay) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Returns whether a request is for this node's records only, as those of peers are. */
    static boolean isLocal(Query query) throws RequestException {
        return query.choice("local", Map.of("true", true, "false", false), "false");
    }

    byte[] json(Query query) throws RequestException, InterruptedException {
        long now = System.currentTimeMillis();
        MetricsHistory.Range range = MetricsHistory.Range.of(query, now);
        HistoryPeriod period = metrics.history().period(range, now);
        int self = metrics.parts().raft().status().node();
        if (!isLocal(query) && period.hasGaps(self, range.fromSecond(), range.toSecond())) {
            period = filled(period, range, self);
        }
        return AdminJson.write(period).getBytes(UTF_8);
    }

    private HistoryPeriod filled(HistoryPeriod own, MetricsHistory.Range range, int self)
            throws InterruptedException {
        String path =
                "/metrics/history?local=true&from=%d&to=%d&step=%d"
                        .formatted(
                                range.fromSecond() * 1_000, range.toSecond() * 1_000, own.step());
        SortedMap<Integer, Callable<Map.Entry<Integer, HistoryPeriod>>> calls = new TreeMap<>();
        for (Reply.Member peer : metrics.parts().events().members()) {
            calls.put(
                    peer.id(),
                    () -> Map.entry(peer.id(), relay.get(peer, path, HistoryPeriod.class)));
        }
        calls.remove(self);
        var replies = NodeReplies.of(calls, TIMEOUT);
        Map<Integer, HistoryPeriod> peers = new TreeMap<>();
        replies.values().forEach(each -> peers.put(each.getKey(), each.getValue()));
        return own.filledFrom(self, peers, replies.missingNodes());
    }
}
