package io.neurocache.neurod.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.edge.coherence.ActivePurges;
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
    private final ActivePurges activePurges;
    private final EdgeMembership edgeMembership;
    private final LocalCache cache;
    private final long reconciledIndex;
    private final PurgeListener purgeListener;

    /** Whether the state machine has been restored once. */
    private boolean isStarted;

    /** Observes purges. Called on Raft's event loop. */
    @FunctionalInterface
    public interface PurgeListener {
        /** Called after a purge was applied and removed {@code found} objects immediately. */
        void purged(long index, Purge purge, int found);
    }

    /**
     * Creates the listener for a Raft server that starts.
     *
     * @param cluster gets leases and active purges
     * @param edgeMembership gets the edges of the cluster
     * @param cache gets purges and prefetches
     * @param reconciledIndex purges up to this index are already applied to the slab
     */
    public CacheUpdates(
            RaftCluster cluster,
            EdgeMembership edgeMembership,
            LocalCache cache,
            long reconciledIndex,
            PurgeListener purgeListener) {
        this.cluster = cluster;
        this.activePurges = cluster.activePurges();
        this.edgeMembership = edgeMembership;
        this.cache = cache;
        this.reconciledIndex = reconciledIndex;
        this.purgeListener = purgeListener;
    }

    @Override
    public void restored(long appliedIndex, List<KvPurge> purges, long unknownIndex) {
        long appliedBefore = Math.max(cluster.appliedIndex(), 0);
        // Only the first restore may skip purges that an earlier process applied. Later the slab
        // may contain older objects again, fetched from a peer that lagged behind.
        long settledIndex = isStarted ? appliedBefore : Math.max(appliedBefore, reconciledIndex);
        if (isStarted) {
            cache.requestComparison();
        }
        isStarted = true;
        if (unknownIndex > settledIndex) {
            LOG.info(
                    "purges up to index {} are unknown: older cached responses are purged",
                    unknownIndex);
            activePurges.markMissed(unknownIndex);
        }
        int missed = 0;
        int removed = 0;
        for (KvPurge entry : purges) {
            if (entry.index() > appliedBefore) {
                Purge purge = purge(entry.purge());
                activePurges.apply(entry.index(), purge);
                if (entry.index() > settledIndex) {
                    removed += cache.apply(entry.index(), purge);
                    missed++;
                }
            }
        }
        if (missed > 0) {
            LOG.info("applied {} missed purges, removed {} objects", missed, removed);
        }
        cluster.purgedUpTo(appliedIndex);
        cluster.applied(appliedIndex);
    }

    @Override
    public boolean purged(KvPurge entry) {
        Purge purge = purge(entry.purge());
        activePurges.apply(entry.index(), purge);
        // Entries since the last snapshot are replayed after a restart. Applying a purge again is
        // harmless, because it only removes objects that are older.
        int found = cache.apply(entry.index(), purge);
        cluster.purgedUpTo(entry.index());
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
        return names.stream()
                .map(name -> new String(name.backing(), name.offset(), name.length(), UTF_8))
                .toList();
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
        cluster.applied(index);
    }

    @Override
    public void granted(long askedNanos, long index) {
        cluster.granted(askedNanos, index);
        edgeMembership.leaseGranted();
    }
}
