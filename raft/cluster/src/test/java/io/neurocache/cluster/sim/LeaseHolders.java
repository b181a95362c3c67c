package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.Lease;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.sim.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Nodes without a cache. Each knows up to which index it has applied purges, and when its lease
 * ends. The simulation of whole nodes in {@code neurod} has the real ones. Single-threaded.
 */
final class LeaseHolders implements Edges {
    private static final int STREAM = 30;

    private final ServerSimulation simulation;
    private final SimRandom random;
    private boolean isCalm;
    private boolean isConfigured = true;
    private final Map<Integer, Holder> holders = new HashMap<>();

    /** Each host's stale-when-partitioned period, if a test has set it. */
    private final Map<Integer, Long> chosenStaleNanos = new HashMap<>();

    /** For each host, the purges that its edges have applied from the log. */
    private final Map<Integer, List<EdgeRequest.Purge>> purged = new HashMap<>();

    LeaseHolders(ServerSimulation simulation) {
        this.simulation = simulation;
        this.random = SimRandom.of(simulation.plan().seed(), STREAM);
    }

    /** Sets how long a node wants to keep serving after its lease expires. */
    void setStale(int id, Duration time) {
        chosenStaleNanos.put(id, time.toNanos());
    }

    List<EdgeRequest.Purge> purgesOf(int id) {
        return purged.getOrDefault(id, List.of());
    }

    /** Sets whether the nodes have applied the configuration. */
    void setConfigured(boolean configured) {
        isConfigured = configured;
    }

    @Override
    public void stopClients() {
        isCalm = true;
    }

    @Override
    public CacheListener started(int id, SimulatedServer server) {
        Holder holder = new Holder(id);
        holders.put(id, holder);
        return holder;
    }

    @Override
    public void ended(int id, boolean isClean) {
        holders.remove(id);
    }

    @Override
    public boolean isLeasedBefore(int id, long index) {
        return covers(id, index, 0);
    }

    @Override
    public boolean mayServeBefore(int id, long index) {
        return covers(id, index, Long.MAX_VALUE);
    }

    private boolean covers(int id, long index, long staleNanos) {
        Holder holder = holders.get(id);
        return holder != null
                && holder.appliedIndex < index
                && holder.lease.covers(
                        simulation.host(id).nanoTime(), holder.appliedIndex, staleNanos);
    }

    private final class Holder implements CacheListener {
        private final int id;
        private long appliedIndex;
        private Lease lease;
        private long staleNanos = anyStaleNanos();

        Holder(int id) {
            this.id = id;
            this.lease = Lease.none(simulation.host(id).nanoTime());
        }

        @Override
        public void restored(long index, PurgeHistory purges) {
            appliedIndex = index;
        }

        @Override
        public boolean purged(KvPurge purge) {
            purged.computeIfAbsent(id, _ -> new ArrayList<>()).add(purge.purge());
            return true;
        }

        @Override
        public void edgesChanged(List<KnownEdge> edges) {
            simulation.world().note(edges.size());
        }

        @Override
        public void prefetch(List<ByteString> keys) {
            simulation.world().note(keys.size());
        }

        @Override
        public void applied(long index) {
            appliedIndex = index;
            simulation.checkPurges(id);
        }

        @Override
        public long staleNanos() {
            if (!isCalm && random.chance(50)) {
                staleNanos = anyStaleNanos();
            }
            return chosenStaleNanos.getOrDefault(id, staleNanos);
        }

        @Override
        public boolean isConfigured(long index) {
            return isConfigured;
        }

        @Override
        public void leaseChanged(Lease next) {
            lease = next;
            simulation.checkPurges(id);
        }
    }

    /** Returns a random stale-when-partitioned period: zero, up to three seconds, or an hour. */
    private long anyStaleNanos() {
        return switch (random.nextInt(3)) {
            case 0 -> 0;
            case 1 -> random.between(100, 3_000) * 1_000_000L;
            default -> Duration.ofHours(1).toNanos();
        };
    }
}
