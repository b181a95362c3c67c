package io.neurocache.edge.testing;

import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.Purge;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;

/**
 * A cluster of one node, without a log: purges take effect immediately and the lease never expires.
 * This class is thread-safe.
 */
public final class StandaloneCluster implements Cluster {
    private static final int MAX_NAMES = 65_536;

    private final ActivePurges activePurges = new ActivePurges(MAX_NAMES);
    private final ReentrantLock lock = new ReentrantLock();
    private final ToIntBiFunction<Long, Purge> executor;
    private volatile long index;

    /**
     * Creates a cluster.
     *
     * @param executor applies a purge at an index and returns the number of removed objects
     * @param index the index of the last purge, which must not be lower than in an earlier run that
     *     used the same slab
     */
    public StandaloneCluster(ToIntBiFunction<Long, Purge> executor, long index) {
        this.executor = executor;
        this.index = index;
    }

    @Override
    public boolean mayServe(long seenIndex, long staleNanos) {
        return true;
    }

    @Override
    public long lostForNanos() {
        return 0;
    }

    @Override
    public long appliedIndex() {
        return index;
    }

    @Override
    public long lastPurgeIndex() {
        return index;
    }

    @Override
    public ActivePurges activePurges() {
        return activePurges;
    }

    @Override
    public void purge(Purge purge, Consumer<Outcome> callback) {
        callback.accept(apply(purge));
    }

    private Outcome.Committed apply(Purge purge) {
        lock.lock();
        try {
            long next = index + 1;

            int removed = executor.applyAsInt(next, purge);
            index = next;
            return new Outcome.Committed(next, removed > 0, List.of());
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void findPending(long asked, Consumer<Outcome> callback) {
        callback.accept(new Outcome.Committed(asked, false, List.of()));
    }
}
