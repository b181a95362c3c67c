package io.neurocache.neurod.prediction;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.insight.CacheRefresher;
import io.neurocache.neurod.config.PrefetchBudget;
import io.neurocache.raft.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/**
 * Finds the objects that the cluster's visitors request most, for a node that starts with an empty
 * cache. They fill at most a quarter of its slab. It reads the catalog a page at a time, and is
 * confined to Raft's event loop.
 */
public final class PopularObjects {
    private static final int MAX_OBJECTS = 1_000;
    private static final int PAGE = 1_000;
    private static final int MAX_PAGES = 100;
    private static final int SLAB_PART = 4;
    private static final Comparator<CacheEntry> BY_USE =
            Comparator.comparingLong(CacheEntry::accessCount);

    private final ClusterAccess cluster;
    private final long maxBytes;
    private final Consumer<List<String>> callback;
    private final PriorityQueue<CacheEntry> best = new PriorityQueue<>(BY_USE);

    private PopularObjects(ClusterAccess cluster, long maxBytes, Consumer<List<String>> callback) {
        this.cluster = cluster;
        this.maxBytes = maxBytes;
        this.callback = callback;
    }

    /**
     * Starts the search, unless prefetching is off. Does not block.
     *
     * @param budget the one that the node was started with
     * @param callback gets the keys, the most requested first; no uploads
     */
    public static void find(
            ClusterAccess cluster,
            PrefetchBudget budget,
            long slabBytes,
            Consumer<List<String>> callback) {
        cluster.readValue(
                ModelNames.PREFETCHING_KEY,
                known -> {
                    if (known.isPresent()
                            && PredictionService.switched(budget, known.get()).share() > 0) {
                        new PopularObjects(cluster, slabBytes / SLAB_PART, callback)
                                .read(ByteString.EMPTY, 1);
                    }
                });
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
                        callback.accept(keysThatFit());
                    }
                });
    }

    private List<String> keysThatFit() {
        List<String> keys = new ArrayList<>();
        long left = maxBytes;
        for (CacheEntry entry : best.stream().sorted(BY_USE.reversed()).toList()) {
            if (entry.object().size() <= left) {
                left -= entry.object().size();
                keys.add(entry.key().text());
            }
        }
        return keys;
    }

    private void add(CacheEntry entry) {
        if (entry.accessCount() > 1
                && entry.putIndex() == 0
                && entry.object().size() <= CacheRefresher.MAX_BODY_BYTES) {
            best.add(entry);
        }
        if (best.size() > MAX_OBJECTS) {
            best.remove();
        }
    }
}
