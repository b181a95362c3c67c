package io.neurocache.neurod;

import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.edge.Edge;
import io.neurocache.edge.EdgeConfig;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.neurod.cluster.RaftCatalog;
import io.neurocache.neurod.cluster.RaftCluster;
import io.neurocache.neurod.cluster.RaftSettings;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.StartException;
import io.neurocache.neurod.eviction.EvictionManager;
import io.neurocache.slab.RecoveryReport;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes the edge of a node, and its slab. Main thread only. */
final class EdgeLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(EdgeLifecycle.class);

    /** An election takes at most a second if a majority is up. */
    private static final Duration LEASE_WAIT = Duration.ofSeconds(2);

    /** A new node without peers needs only its own disk for a lease, and serves nothing before. */
    private static final Duration FIRST_LEASE_WAIT = Duration.ofSeconds(30);

    private EdgeLifecycle() {}

    static Edge open(
            Settings settings,
            EdgeConfig config,
            DataDirectory data,
            EvictionManager eviction,
            RaftCluster cluster,
            RaftCatalog catalog,
            EdgeObservers observers)
            throws StartException {
        SlabConfig slab = SlabConfig.of(data.slabFile(), settings.slabBytes());
        String authorities = System.getenv().getOrDefault("SSL_CERT_FILE", ""); // as OpenSSL
        OriginOptions origins =
                OriginOptions.defaults()
                        .withAuthorities(
                                authorities.isEmpty() ? List.of() : List.of(Path.of(authorities)));
        try {

            Edge edge =
                    Edge.open(config, slab, eviction::open, origins, cluster, catalog, observers);
            report(edge.recovery());
            return edge;

        } catch (IOException e) {
            throw new StartException(
                    "cannot open the slab: " + DataDirectory.reason(e),
                    "see --slab-size and --data-dir",
                    e);
        }
    }

    private static void report(RecoveryReport found) {
        switch (found.outcome()) {
            case CREATED -> LOG.info("created a new slab");
            case RECREATED -> LOG.warn("starting with an empty slab: {}", found.detail());
            case RECOVERED ->
                    LOG.info(
                            "recovered {} objects from the slab in {} ms; dropped {} torn, {}"
                                    + " superseded, {} overlapping",
                            found.objects(),
                            found.duration().toMillis(),
                            found.torn(),
                            found.superseded(),
                            found.overlapping());
        }
    }

    static void close(Edge edge, EvictionManager eviction) throws IOException {

        edge.close();
        eviction.save();
    }

    /**
     * Waits briefly for a lease if one is likely, so that the first requests get the latest
     * configuration and can be served from the cache.
     */
    static void awaitLease(Edge edge, RaftCluster cluster, Sites sites, Settings settings) {
        if (!sites.wasConfigured() && !RaftSettings.isAlone(settings)) {
            return;
        }
        if (!cluster.awaitLease(sites.wasConfigured() ? LEASE_WAIT : FIRST_LEASE_WAIT)) {
            LOG.info(
                    cluster.mayServe(cluster.appliedIndex(), Long.MAX_VALUE)
                            ? "no lease yet: cached responses are served for stale-when-partitioned"
                            : "no lease yet: cached responses are fetched again");
        }
    }

    /** Returns the lease of a node that stops, so that no purge waits for it. */
    static void returnLease(ClusterServer raft) {
        try {
            raft.returnLease().get(LEASE_WAIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException _) {
            LOG.warn(
                    "the leader did not confirm the return of the lease: purges may be pending"
                            + " until this node is back or fenced");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
