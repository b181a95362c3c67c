package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.LeaseHolder;
import java.util.List;

/**
 * The frozen state of a state machine at one log index. A snapshot file is written from it while
 * the state machine continues.
 *
 * <p>Created on the thread that applies entries, then confined to the thread that writes the file.
 * Close it when the file is written.
 */
public final class KvSnapshot implements AutoCloseable {
    final KvTable.View view;
    final SessionTable sessions;
    final long lastDroppedPurge;
    final Catalog.Position catalog;
    final List<EdgeTable.Announcement> edges;
    final List<LeaseHolder> holders;
    final int clusterVersion;
    private final long index;

    KvSnapshot(
            long index,
            KvTable.View view,
            SessionTable sessions,
            PurgeHistory purges,
            Catalog catalog,
            EdgeTable edges,
            int clusterVersion) {
        this.clusterVersion = clusterVersion;
        this.index = index;
        this.view = view;
        this.sessions = sessions;
        this.lastDroppedPurge = purges.lastDropped();
        this.catalog = catalog.position();
        this.edges = edges.list();
        this.holders = edges.holders();
    }

    /** Returns the index of the last entry in the snapshot. */
    public long index() {
        return index;
    }

    @Override
    public void close() {
        view.close();
    }
}
