package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.LocalCache;
import io.neurocache.edge.coherence.Purge;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.ToIntBiFunction;

/**
 * Assembles the real {@link RaftCluster} and {@link CacheUpdates} for a simulation. Confined to one
 * thread.
 */
public final class ClusterRig {
    private final RaftCluster cluster;
    private final CacheUpdates updates;

    /** Keeps a slab's checkpoint across restarts of the process and the machine. */
    public static final class MemoryStorage {}

    /**
     * Creates the cluster of an edge that starts.
     *
     * @param member the id of its member
     * @param storage the slab's checkpoint
     * @param bootId identifies the current boot of the machine
     * @param leader sends requests to the leader
     * @param edge applies purges to the slab
     */
    public ClusterRig(
            int member,
            MemoryStorage storage,
            String bootId,
            LongSupplier nanoClock,
            BiConsumer<LongFunction<Request>, Consumer<Reply>> leader,
            ToIntBiFunction<Long, Purge> edge) {

        ClusterAccess access =
                new FakeClusterAccess() {
                    @Override
                    public void sendToLeader(
                            LongFunction<Request> request, Consumer<Reply> callback) {
                        leader.accept(request, callback);
                    }
                };
        cluster = new RaftCluster(access, nanoClock);
        updates =
                new CacheUpdates(
                        cluster,
                        new EdgeMembership(access, member, _ -> {}),
                        new PurgedCache(edge, cluster),
                        (_, _, _) -> {});
    }

    private record PurgedCache(ToIntBiFunction<Long, Purge> edge, Cluster cluster)
            implements LocalCache {
        @Override
        public long attach(long owner, long appliedIndex, long lastIndex) {
            return 0;
        }

        @Override
        public void applied(long index) {}

        @Override
        public long objectCount() {
            return 1;
        }

        @Override
        public void discardBefore(long index) {
            cluster.activePurges().apply(index, new Purge(Purge.Target.ALL, List.of(), false));
        }

        @Override
        public int apply(long index, Purge purge) {
            return edge.applyAsInt(index, purge);
        }

        @Override
        public void prefetch(List<String> names) {}

        @Override
        public void requestComparison() {}
    }

    /** Returns the interface for the edge. */
    public Cluster cluster() {
        return cluster;
    }

    /** Returns the interface for Raft. */
    public CacheListener listener() {
        return updates;
    }
}
