package io.neurocache.neurod.monitoring.events;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.edge.Edge;
import io.neurocache.edge.EdgeConfig;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.testing.LocalCatalog;
import io.neurocache.edge.testing.StandaloneCluster;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.neurod.prediction.eviction.EvictionManager;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import tools.jackson.databind.node.ObjectNode;

/** Creates test fixtures: a small edge without listeners, and a prediction status. */
final class TestEdge {
    static final long SLAB_BYTES = SlabConfig.MIN_SIZE_BYTES;

    private TestEdge() {}

    static Edge open(Path folder, EvictionManager eviction) throws IOException {
        EdgeConfig config =
                new EdgeConfig(
                        HostPort.parse("127.0.0.1:0"),
                        true,
                        AccessToken.of("a-token-of-more-than-22-characters"),
                        Limits.DEFAULTS);
        SlabConfig slab = SlabConfig.of(folder.resolve("slab"), SLAB_BYTES);
        Cluster cluster = new StandaloneCluster((_, _) -> 0, 0);
        return Edge.open(
                config,
                slab,
                eviction::open,
                OriginOptions.defaults(),
                PeerOptions.defaults(),
                cluster,
                new LocalCatalog(cluster),
                Unobserved.EDGE);
    }

    static ObjectNode metrics(String json) {
        try {
            return AdminJson.read(json, ObjectNode.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
