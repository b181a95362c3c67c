package io.neurocache.edge.cache;

import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.ObjectRef;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cache's interface to uploaded objects, which clients store with PUT.
 *
 * <p>Once published, an uploaded object is found by an ordinary lookup. This interface is needed
 * for objects that are <i>staged</i> (stored but not yet published), and for objects that only
 * other nodes hold.
 */
public interface Uploads {
    /** Returns whether this node has a staged version of the key. */
    boolean isStaged(String key);

    /**
     * Opens a staged version so that a peer can replicate it. Returns a reference that the caller
     * must close, or null if that version is not staged.
     */
    @Nullable ObjectRef openStaged(String key, long version);

    /**
     * Locates the current version of an uploaded object. If a write to the key is still
     * unconfirmed, the search waits, because another node may still be serving the old version.
     *
     * <p>The search registers itself as the exchange's listener. If the exchange ends first, the
     * search releases its resources without reporting a result.
     *
     * @param result receives the location asynchronously, at most once, on the exchange's event
     *     loop
     */
    void locate(Exchange exchange, CacheRequest request, Consumer<Location> result);

    /** The result of searching for an uploaded object. */
    sealed interface Location {
        /**
         * The object is staged on this node, and its write is confirmed. The object must still pass
         * the usual lookup checks before it is served.
         *
         * @param object a reference that the receiver must close
         * @param seenIndex the applied log index, read before the search began
         */
        record Here(ObjectRef object, long seenIndex) implements Location {}

        /**
         * According to the catalog (the cluster's record of which nodes hold which objects), other
         * nodes hold the object.
         */
        record OnPeers() implements Location {}

        /** No uploaded object exists for the key. */
        record Absent() implements Location {}

        /** The last write was not confirmed in time. */
        record Unconfirmed() implements Location {}

        /**
         * The catalog does not list the object, but may be out of date because this node has lost
         * contact with the leader.
         */
        record Partitioned() implements Location {}
    }
}
