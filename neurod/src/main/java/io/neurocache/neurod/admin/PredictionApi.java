package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.PredictionReport;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neurod.common.http.NodeReplies;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.monitoring.metrics.NodeMetrics;
import io.neurocache.neurod.prediction.ClusterPrediction;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import tools.jackson.databind.JsonNode;

/** Serves {@code /admin/prediction}. Its method blocks, and is called on a worker thread. */
record PredictionApi(NodeMetrics metrics, RelayApi relay) {
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int MAX_TIMEOUT_MILLIS = 60_000;

    PredictionReport report(Query query) throws RequestException, InterruptedException {
        int millis = query.count("timeout", TIMEOUT_MILLIS, MAX_TIMEOUT_MILLIS);
        SortedMap<Integer, Callable<JsonNode>> nodes = new TreeMap<>();
        for (Reply.Member member : metrics.parts().events().members()) {
            nodes.put(member.id(), () -> relay.get(member, "/metrics.json", JsonNode.class));
        }
        nodes.put(
                metrics.parts().raft().status().node(),
                () -> AdminJson.read(new String(metrics.json(), UTF_8), JsonNode.class));
        var replies = NodeReplies.of(nodes, Duration.ofMillis(millis));
        return ClusterPrediction.of(replies.values(), replies.missingNodes());
    }
}
