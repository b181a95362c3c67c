package io.neurocache.edge.handler.write;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.neurocache.edge.model.coherence.Cluster;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON response body for a purge, or for a write that is not confirmed yet.
 *
 * @param index the index of the operation in the Raft log
 * @param found whether any of the keys was cached, or null unless this is a confirmed purge by key
 * @param pending the nodes that may still serve the old content
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record PurgeReply(long index, @Nullable Boolean found, @Nullable List<Node> pending) {
    /** A node that may serve the old content until the given ISO 8601 time. */
    record Node(int node, String until) {
        static Node of(Cluster.PendingNode node, long nowMillis) {
            long until = Math.ceilDiv(nowMillis + node.leaseMillis() + node.staleMillis(), 1000);
            return new Node(node.node(), Instant.ofEpochSecond(until).toString());
        }
    }

    String toJson() {
        return PurgeBody.JSON.writeValueAsString(this);
    }
}
