package io.neurocache.neurod.prediction;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.raft.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * Finds the objects that the cluster's visitors request most, for a node that starts with an empty
 * cache. It reads the catalog a page at a time, and is confined to Raft's event loop.
 */
public final class PopularObjects {
    private static final int MAX_OBJECTS = 1_000;
    private static final int PAGE = 1_000;
    private static final int MAX_PAGES = 100;
    private static final Comparator<CacheEntry> BY_USE =
            Comparator.comparingLong(CacheEntry::accessCount);

    private final ClusterAccess cluster;
    private final Consumer<List<String>> callback;
    private final PriorityQueue<CacheEntry> best = new PriorityQueue<>(BY_USE);

    private PopularObjects(ClusterAccess cluster, Consumer<List<String>> callback) {
        this.cluster = cluster;
        this.callback = callback;
    }

    /**
     * Starts the search. Does not block.
     *
     * @param callback gets the keys, the most requested first; no uploads
     */
    public static void find(ClusterAccess cluster, Consumer<List<String>> callback) {
        new PopularObjects(cluster, callback).read(ByteString.EMPTY, 1);
    }

    private void read(ByteString after, int page) {
        cluster.listCacheEntries(
                ByteString.EMPTY,
                after,
                PAGE,
                entries -> {
                    entries.forEach(this::add);
                    if (entries.size() == PAGE && page < MAX_PAGES) {
                        read(entries.getLast().key(), page + 1);
                    } else {
                        callback.accept(
                                best.stream()
                                        .sorted(BY_USE.reversed())
                                        .map(entry -> entry.key().text())
                                        .toList());
                    }
                });
    }

    private void add(CacheEntry entry) {
        if (entry.accessCount() > 1 && entry.putIndex() == 0) {
            best.add(entry);
        }
        if (best.size() > MAX_OBJECTS) {
            best.remove();
        }
    }
}
