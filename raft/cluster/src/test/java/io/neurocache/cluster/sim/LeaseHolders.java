package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.raft.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Edges without a cache. Each knows up to which index it has applied purges, and when its lease
 * ends. The simulation of whole nodes in {@code neurod} has the real ones. Single-threaded.
 */
final class LeaseHolders implements Edges {
    private final ServerLife life;
    private final Map<Integer, Holder> holders = new HashMap<>();

    LeaseHolders(ServerLife life) {
        this.life = life;
    }

    @Override
    public CacheListener started(int id, SimulatedServer server) {
        Holder holder = new Holder();
        holders.put(id, holder);
        return holder;
    }

    @Override
    public void ended(int id, boolean isClean) {
        holders.remove(id);
    }

    @Override
    public boolean isLeasedBefore(int id, long index) {
        Holder holder = holders.get(id);
        return holder != null
                && holder.leaseEnd - life.host(id).nanoTime() > 0
                && holder.appliedIndex >= holder.grantedIndex
                && holder.appliedIndex < index;
    }

    private final class Holder implements CacheListener {
        private long appliedIndex;
        private long grantedIndex = Long.MAX_VALUE;
        private long leaseEnd;

        @Override
        public void restored(long index, PurgeHistory purges) {
            appliedIndex = index;
        }

        @Override
        public boolean purged(KvPurge purge) {
            return true;
        }

        @Override
        public void edgesChanged(List<KnownEdge> edges) {
            life.world().note(edges.size());
        }

        @Override
        public void prefetch(List<ByteString> keys) {
            life.world().note(keys.size());
        }

        @Override
        public void applied(long index) {
            appliedIndex = index;
        }

        @Override
        public void granted(long requestedNanos, long index) {
            leaseEnd = requestedNanos + ClusterServerConfig.LEASE.toNanos();
            grantedIndex = index;
        }
    }
}
