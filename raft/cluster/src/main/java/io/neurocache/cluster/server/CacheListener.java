package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.raft.ByteString;
import java.util.List;

/**
 * The local cache of a server. It receives purges in log order, and the leases that allow it to
 * serve (docs/internals/decisions/0009).
 *
 * <p>Called on the server's event loop, so it must return at once. The first calls are {@link
 * #opened} and {@link #restored}, before the server listens.
 */
public interface CacheListener {

    /**
     * Called once at startup, with the Raft directory that the server has found.
     *
     * @param directoryId identifies the directory, and with it the log that indexes refer to
     * @param lastIndex the index of the last entry in its log
     */
    default void opened(long directoryId, long lastIndex) {}

    /**
     * Called at startup and after a leader's snapshot was loaded. Purges may have been skipped.
     *
     * @param appliedIndex the last applied index
     * @param purges the latest purges up to that index; valid during the call
     */
    void restored(long appliedIndex, PurgeHistory purges);

    /** Carries out a purge that was applied. Returns whether it covered a stored object. */
    boolean purged(KvPurge purge);

    /**
     * Called with the addresses and public keys of the cluster's edges: after {@link #restored} and
     * after each change. The local edge is included once it has announced itself.
     */
    void edgesChanged(List<KnownEdge> edges);

    /** Suggests objects to prefetch. */
    void prefetch(List<ByteString> keys);

    /** Called when the log has been applied up to this index, after the purges in it. */
    void applied(long index);

    /**
     * Called before a granted lease is used, and again until it returns true.
     *
     * @param index the index of the lease, which has been applied
     * @return whether the node's configuration up to that index is active
     */
    default boolean isConfigured(long index) {
        return true;
    }

    /**
     * Called after each applied batch, with the last index that may have changed the configuration.
     */
    default void configChanged(long index) {}

    /** Called when the leader has said that this node is no member, and with each lease. */
    default void removed(boolean isRemoved) {}

    /** Returns for how long the cache wants to serve responses of origins after a lease. */
    long staleNanos();

    /** Replaces the lease: it was renewed, shortened, or taken over from the last process. */
    void leaseChanged(Lease lease);
}
