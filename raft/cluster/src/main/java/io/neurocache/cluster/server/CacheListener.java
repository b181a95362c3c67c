package io.neurocache.cluster.server;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.raft.ByteString;
import java.util.List;

/**
 * The interface through which a server controls its local HTTP cache, also called its edge. The
 * cache receives purges in log order, as well as leases, which are time-limited permissions to
 * serve cached content (see docs/internals/design.md).
 *
 * <p>All methods are called on the server's event loop and must not block. {@link #opened} and
 * {@link #restored} are called before the server starts listening.
 */
public interface CacheListener {

    /**
     * Called once at startup, after the server has opened its Raft directory.
     *
     * @param directoryId the ID of the Raft directory; this ID also identifies the log that all
     *     indexes refer to
     * @param lastIndex the index of the last entry in that log
     */
    default void opened(long directoryId, long lastIndex) {}

    /**
     * Called at startup and after a snapshot from the leader has been loaded. The cache must catch
     * up on any purges that it has missed.
     *
     * @param appliedIndex the last applied index
     * @param purges the history of recent purges up to that index; the history is valid only during
     *     the call
     */
    void restored(long appliedIndex, PurgeHistory purges);

    /**
     * Returns whether the cache could apply a purge without blocking. While this method returns
     * false, the leader rejects the purge if it comes from a client. A purge that has been
     * committed is always applied.
     */
    default boolean hasRoomFor(EdgeRequest.Purge purge) {
        return true;
    }

    /** Applies a committed purge to the cache, and returns whether it matched a stored object. */
    boolean purged(KvPurge purge);

    /**
     * Called with the addresses and public keys of the cluster's nodes, after {@link #restored} and
     * whenever they change. The local node is included once it has announced itself.
     */
    void edgesChanged(List<KnownEdge> edges);

    /** Suggests objects for the cache to prefetch. The cache is free to ignore the suggestion. */
    void prefetch(List<ByteString> keys);

    /**
     * Called when the log has been applied up to the given index and all purges up to that index
     * have been delivered.
     */
    void applied(long index);

    /**
     * Returns whether the node has activated all configuration changes up to the given log index.
     * The server does not use a newly granted lease until this method returns true.
     *
     * @param index the log index of the lease, which the server has already applied
     */
    default boolean isConfigured(long index) {
        return true;
    }

    /**
     * Called after each batch of entries has been applied, with the index of the latest entry that
     * may have changed the node's configuration.
     */
    default void configChanged(long index) {}

    /**
     * Called once if the server has peers and finds that its data is an older copy. It may find
     * that out at startup, or from a peer.
     */
    default void rolledBack() {}

    /**
     * Called with true when this node learns that it is no longer a member, and with false whenever
     * it is granted a lease.
     */
    default void removed(boolean isRemoved) {}

    /**
     * Returns how long the cache should keep serving cached origin responses after its lease has
     * expired.
     */
    long staleNanos();

    /**
     * Called with the new lease whenever the lease is renewed, shortened, or restored after a
     * restart.
     */
    void leaseChanged(Lease lease);
}
