package io.neurocache.edge.testing;

import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.coherence.Purge;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The catalog of a node without peers: it lists only an upload that is the last entry of a {@link
 * FakeCluster}. This class is thread-safe.
 */
public final class LocalCatalog implements ObjectCatalog {
    private final Cluster cluster;
    private final Map<Purge, LongFunction<Known>> uploads =
            Collections.synchronizedMap(new IdentityHashMap<>());

    /** By default, nothing is listed, so that no repair moves the copies that a test has placed. */
    private volatile Supplier<List<Known>> listing = List::of;

    /** Creates a catalog that submits purges to a cluster. */
    public LocalCatalog(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void locate(List<String> keys, Consumer<List<Known>> callback) {
        LongFunction<Known> last =
                cluster instanceof FakeCluster fake ? uploads.get(fake.lastPurge()) : null;
        Known known = last == null ? null : last.apply(cluster.lastPurgeIndex());
        callback.accept(known != null && keys.contains(known.key()) ? List.of(known) : List.of());
    }

    /** Makes {@link #list} return the batch that the supplier provides. */
    public void listWith(Supplier<List<Known>> batch) {
        listing = batch;
    }

    @Override
    public void list(String after, Consumer<List<Known>> callback) {
        callback.accept(listing.get());
    }

    @Override
    public void supersede(
            Held held, long version, List<Integer> others, Consumer<Cluster.Outcome> callback) {
        Purge purge = Purges.key(held.key());
        uploads.put(
                purge,
                index -> new Known(held.key(), held.size(), List.of(1), index, version, false));

        cluster.purge(purge, callback);
    }
}
