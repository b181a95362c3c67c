package io.neurocache.neurod.sim;

import io.neurocache.edge.coherence.ActivePurges;
import java.util.Iterator;

/**
 * Sweeps over the slab of one process like the edge's sweeper: one object at a time, while purges
 * arrive and objects change. Confined to one thread.
 */
final class Walks {
    private final EdgeCluster edges;
    private final int id;
    private final Slab slab;
    private final ActivePurges purges;

    /** Purges up to this index are applied to all objects. */
    private long sweptIndex;

    Walks(EdgeCluster edges, int id, ActivePurges purges) {
        this.edges = edges;
        this.id = id;
        this.slab = edges.slab(id);
        this.purges = purges;
    }

    /** Starts the next sweep. */
    void walk() {
        // Later purges may cover objects that this sweep has already passed.
        long last = purges.last();
        walk(slab.names().iterator(), last);
    }

    private void walk(Iterator<String> names, long last) {
        if (names.hasNext()) {
            String name = names.next();
            slab.settle(name, stored -> purges.verdict(stored.asOfIndex(), name, stored.tags()));
            edges.hosts.after(id, 1 + edges.plan.leaseMicros() / 50, () -> walk(names, last));
        } else {
            sweptIndex = last;
            edges.hosts.after(id, 1 + edges.plan.leaseMicros() / 2, this::walk);
        }
    }

    /**
     * Returns the index for the purge checkpoint.
     *
     * @param appliedIndex the applied index, read before this call
     */
    long settledIndex(long appliedIndex) {
        return purges.last() <= sweptIndex ? Math.max(sweptIndex, appliedIndex) : sweptIndex;
    }
}
