package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.Lease;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.edge.coherence.LocalCache;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.raft.ByteString;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the log entries that concern this node's cache: purges, prefetches, leases and the list
 * of edges. Called on Raft's event loop.
 */
public final class CacheUpdates implements CacheListener {
    private static final Logger LOG = LoggerFactory.getLogger(CacheUpdates.class);

    private final RaftCluster cluster;

    private final EdgeMembership edgeMembership;
    private final LocalCache cache;

    private final PurgeListener purgeListener;

    /** Whether the state machine has been restored once. */
    private boolean isStarted;

    // The Raft directory at the start.
    private long directoryId;
    private long lastIndex = Long.MAX_VALUE;

    /** Observes purges. Called on Raft's event loop. */
    @FunctionalInterface
    public interface PurgeListener {
        /** Called after a purge was applied and removed {@code found} objects immediately. */
        void purged(long index, Purge purge, int found);
    }

    /**
     * Creates the listener for a Raft server that starts.
     *
     * @param cluster gets leases and log indexes
     * @param edgeMembership gets the edges of the cluster
     * @param cache gets purges and prefetches
     */
    public CacheUpdates(
            RaftCluster cluster,
            EdgeMembership edgeMembership,
            LocalCache cache,
            PurgeListener purgeListener) {
        this.cluster = cluster;

        this.edgeMembership = edgeMembership;
        this.cache = cache;

        this.purgeListener = purgeListener;
    }

    @Override
    public void opened(long directoryId, long lastIndex) {
        this.directoryId = directoryId;
        this.lastIndex = lastIndex;
    }

    @Override
    public void restored(long appliedIndex, PurgeHistory purges) {
        long settledIndex =
                isStarted
                        ? cluster.appliedIndex()
                        : cache.attach(directoryId, appliedIndex, lastIndex, purges.lastDropped());

        isStarted = true;
        long objects = cache.objectCount();
        // An empty slab does not need the history, which may be long.
        long skippedIndex = objects == 0 ? appliedIndex : purges.lastDropped();
        if (skippedIndex > settledIndex) {
            cache.discardBefore(skippedIndex);
            if (objects > 0) {
                LOG.warn(
                        "removed {} of {} cached objects: the slab has missed purges between index"
                                + " {} and {}, which the cluster no longer remembers",
                        objects - cache.objectCount(),
                        objects,
                        settledIndex,
                        skippedIndex);
            }
        }
        cluster.purging(appliedIndex);
        purges.forEachAfter(
                Math.max(settledIndex, skippedIndex),
                entry -> cache.apply(entry.index(), purge(entry.purge())));
        applied(appliedIndex);
    }

    @Override
    public boolean purged(KvPurge entry) {
        Purge purge = purge(entry.purge());
        cluster.purging(entry.index());
        int found = cache.apply(entry.index(), purge);
        purgeListener.purged(entry.index(), purge, found);
        return found > 0;
    }

    private static Purge purge(EdgeRequest.Purge purge) {
        Purge.Target target =
                switch (purge.target()) {
                    case KEYS -> Purge.Target.KEYS;
                    case PREFIX -> Purge.Target.PREFIX;
                    case TAGS -> Purge.Target.TAGS;
                    case ALL -> Purge.Target.ALL;
                };
        return new Purge(target, texts(purge.names()), purge.isSoft());
    }

    private static List<String> texts(List<ByteString> names) {
        return names.stream().map(ByteString::text).toList();
    }

    @Override
    public void edgesChanged(List<KnownEdge> edges) {
        edgeMembership.updateEdges(edges);
    }

    @Override
    public void prefetch(List<ByteString> keys) {
        cache.prefetch(texts(keys));
    }

    @Override
    public void applied(long index) {
        cache.applied(index);
        cluster.applied(index);
    }

    @Override
    public boolean isConfigured(long index) {
        return cluster.configGate().admits(index);
    }

    @Override
    public void configChanged(long index) {
        cluster.configGate().changed(index);
    }

    @Override
    public void removed(boolean isRemoved) {
        cluster.setRemoved(isRemoved);
    }

    @Override
    public long staleNanos() {
        return cluster.staleNanos();
    }

    @Override
    public void leaseChanged(Lease lease) {
        cluster.leaseChanged(lease);
        if (cluster.isLeased(cluster.appliedIndex())) {
            edgeMembership.leaseGranted();
        }
    }
}
