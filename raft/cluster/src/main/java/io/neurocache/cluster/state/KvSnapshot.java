package io.neurocache.cluster.state;

import io.neurocache.cluster.protocol.LeaseHolder;
import io.neurocache.raft.ByteString;
import java.util.List;

/**
 * The frozen state of a state machine at one log index. A snapshot file is written from it while
 * the state machine continues.
 *
 * <p>Created on the thread that applies entries, then confined to the thread that writes the file.
 * Close it when the file is written.
 */
public final class KvSnapshot implements AutoCloseable {
    private final long index;
    private final KvTable.View view;
    private final SessionTable sessions;
    private final long lastDroppedPurge;

    private final long cacheEntries;
    private final ByteString catalogHand;
    private final long catalogClearedAt;
    private final List<EdgeTable.Announcement> edges;
    private final List<LeaseHolder> holders;

    KvSnapshot(
            long index,
            KvTable.View view,
            SessionTable sessions,
            PurgeHistory purges,
            Catalog catalog,
            EdgeTable edges) {
        this.index = index;
        this.view = view;
        this.sessions = sessions;
        this.lastDroppedPurge = purges.lastDropped();

        this.cacheEntries = catalog.count();
        this.catalogHand = catalog.hand();
        this.catalogClearedAt = catalog.clearedAt();
        this.edges = edges.list();
        this.holders = edges.holders();
    }

    /** Returns the index of the last entry in the snapshot. */
    public long index() {
        return index;
    }

    KvTable.View view() {
        return view;
    }

    SessionTable sessions() {
        return sessions;
    }

    long lastDroppedPurge() {
        return lastDroppedPurge;
    }

    long cacheEntries() {
        return cacheEntries;
    }

    ByteString catalogHand() {
        return catalogHand;
    }

    long catalogClearedAt() {
        return catalogClearedAt;
    }

    List<EdgeTable.Announcement> edges() {
        return edges;
    }

    List<LeaseHolder> holders() {
        return holders;
    }

    @Override
    public void close() {
        view.close();
    }
}
