package io.neurocache.neurod.prediction;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.Edge;
import io.neurocache.raft.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives {@link ModelSync} access to the cluster and the cache. */
record EdgeModels(Edge edge, ClusterAccess cluster) implements ModelSync.Cluster {
    @Override
    public void activeModel(Consumer<Optional<String>> callback) {
        cluster.readValue(
                ModelNames.ACTIVE_KEY,
                // If the value is unknown, the current model stays active.
                known -> known.ifPresent(content -> callback.accept(name(content))));
    }

    private static Optional<String> name(Content content) {
        return content instanceof Content.Value(ByteString byteString)
                ? Optional.of(byteString.text())
                : Optional.empty();
    }

    @Override
    public byte @Nullable [] object(String key, int maxBytes) {
        return edge.inspector().body(key, maxBytes);
    }

    @Override
    public void fetch(String key) {
        edge.prefetch(List.of(key));
    }

    @Override
    public void purge(String key) {
        List<ByteString> names = List.of(ByteString.utf8(key));
        cluster.sendToLeader(
                id -> new EdgeRequest.Purge(id, EdgeRequest.Purge.Target.KEYS, names, false),
                _ -> {});
    }
}
