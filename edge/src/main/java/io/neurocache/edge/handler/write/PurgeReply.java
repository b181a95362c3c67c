package io.neurocache.edge.handler.write;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.neurocache.edge.model.coherence.Cluster;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON body of the response to a purge, or to a write that is not confirmed yet.
 *
 * @param found whether any key had an object; only for a confirmed purge of keys
 * @param pending the nodes that may still serve what it has replaced
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record PurgeReply(long index, @Nullable Boolean found, @Nullable List<Node> pending) {
    record Node(int node, String until) {
        static Node of(Cluster.PendingNode node, long nowMillis) {
            long until = Math.ceilDiv(nowMillis + node.leaseMillis() + node.staleMillis(), 1000);
            return new Node(node.node(), Instant.ofEpochSecond(until).toString());
        }
    }

    String toJson() {
        try {
            return PurgeBody.JSON.writeValueAsString(this);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a record has no JSON form", e);
        }
    }
}
