package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.http.UrlText;
import io.neurocache.raft.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/**
 * A single-use search for the highest-ranked entries in this node's replica of the catalog, the
 * table that records which nodes hold which objects. The search runs on Raft's event loop and reads
 * only one page of entries per iteration, so that it does not delay other work.
 */
public final class TopEntries {
    private static final int PAGE = 1_000;
    private static final int MAX_PAGES = 100;

    private final ClusterAccess cluster;
    private final int limit;
    private final Comparator<CacheEntry> order;
    private final PriorityQueue<CacheEntry> best;
    private Predicate<CacheEntry> filter = _ -> true;
    private int pages;

    /**
     * Creates a search.
     *
     * @param limit the maximum number of entries to return
     * @param rank computes the rank of an entry
     */
    public TopEntries(ClusterAccess cluster, int limit, ToDoubleFunction<CacheEntry> rank) {
        this.cluster = cluster;
        this.limit = limit;
        // Ties must not keep the catalog's order, which would reveal the secrets in its keys.
        this.order =
                Comparator.comparingDouble(rank)
                        .thenComparingLong(entry -> entry.object().expires())
                        .thenComparing(entry -> entry.object().hash())
                        .thenComparing(
                                entry -> UrlText.of(entry.key().text()), Comparator.reverseOrder());
        this.best = new PriorityQueue<>(order);
    }

    /** Restricts this search to the entries that meet a condition. */
    public TopEntries matching(Predicate<CacheEntry> condition) {
        filter = condition;
        return this;
    }

    /**
     * Starts the search and returns immediately.
     *
     * @param callback receives the entries in descending order of rank, and a flag that is true if
     *     the whole catalog was read
     */
    public void find(BiConsumer<List<CacheEntry>, Boolean> callback) {
        read(ByteString.EMPTY, callback);
    }

    /**
     * Tests whether any entry with at least one holder matches a condition. Unlike {@link #find},
     * which stops after 100,000 entries, this method reads the whole catalog if necessary.
     */
    public static CompletableFuture<Boolean> anyMatch(
            ClusterAccess cluster, Predicate<CacheEntry> condition) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        search(
                cluster,
                ByteString.EMPTY,
                entry -> !entry.edges().isEmpty() && condition.test(entry),
                result);
        return result;
    }

    private static void search(
            ClusterAccess cluster,
            ByteString after,
            Predicate<CacheEntry> condition,
            CompletableFuture<Boolean> result) {
        cluster.listCacheEntries(
                after,
                PAGE,
                page -> {
                    boolean isFound = page.stream().anyMatch(condition);
                    if (isFound || page.size() < PAGE) {
                        result.complete(isFound);
                    } else {
                        search(cluster, page.getLast().key(), condition, result);
                    }
                });
    }

    private void read(ByteString after, BiConsumer<List<CacheEntry>, Boolean> callback) {
        cluster.listCacheEntries(
                after,
                PAGE,
                page -> {
                    page.forEach(this::add);
                    if (page.size() == PAGE && ++pages < MAX_PAGES) {
                        read(page.getLast().key(), callback);
                    } else {
                        callback.accept(
                                best.stream().sorted(order.reversed()).toList(),
                                page.size() < PAGE);
                    }
                });
    }

    private void add(CacheEntry entry) {
        if (!entry.edges().isEmpty() && filter.test(entry)) {
            best.add(entry);
        }
        if (best.size() > limit) {
            best.remove();
        }
    }
}
