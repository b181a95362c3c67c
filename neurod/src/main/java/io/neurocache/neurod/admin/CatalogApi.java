package io.neurocache.neurod.admin;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.insight.CacheInspector;
import io.neurocache.raft.ByteString;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queries the cluster's catalog of cached objects for the dashboard. Callbacks run on Raft's event
 * loop.
 */
final class CatalogApi {
    /** Entries read in one iteration of Raft's event loop. */
    private static final int PAGE = 1_000;

    /**
     * Maximum number of entries read for one response. Beyond it the response is marked as
     * incomplete.
     */
    private static final int MAX_SCANNED = 100_000;

    private static final long MILLIS_PER_SECOND = 1_000;

    /**
     * Upper bound for the size of one object, so that sums over all edges and entries cannot
     * overflow.
     */
    private static final long MAX_OBJECT_BYTES = 1L << 40;

    private static final Comparator<CacheEntry> LEAST_USED =
            Comparator.comparingLong(CacheEntry::accessCount);

    private final ClusterAccess cluster;

    /** An entry of the catalog. */
    record Entry(
            String key,
            long size,
            long requests,
            long expiresMs,
            String sha256,
            List<Integer> edges) {}

    /** The most requested objects, and whether the whole catalog was read. */
    record Top(List<Entry> objects, boolean complete) {}

    /**
     * One object.
     *
     * @param entry an {@link Entry}, or a {@link Key} if no edge has reported the object
     * @param here null if this edge does not have it
     */
    record Found(@JsonUnwrapped Record entry, @Nullable Copy here) {}

    record Key(String key) {}

    /** The copy on this edge, and when it was stored. */
    record Copy(boolean fresh, long stored, long bytes) {}

    CatalogApi(ClusterAccess cluster) {
        this.cluster = cluster;
    }

    /** Finds the most requested objects. */
    void top(int limit, Consumer<Top> callback) {
        PriorityQueue<CacheEntry> best = new PriorityQueue<>(LEAST_USED);
        Consumer<CacheEntry> rank =
                entry -> {
                    best.add(entry);
                    if (best.size() > limit) {
                        best.poll();
                    }
                };
        Consumer<Boolean> done =
                isComplete -> {
                    Stream<CacheEntry> sorted = best.stream().sorted(LEAST_USED.reversed());
                    callback.accept(new Top(sorted.map(CatalogApi::entry).toList(), isComplete));
                };
        scan(List.of(ByteString.EMPTY), ByteString.EMPTY, 0, rank, done);
    }

    /**
     * Visits the entries of each prefix, page by page.
     *
     * @param after where to continue in the first prefix
     * @param done gets whether all entries were visited
     */
    private void scan(
            List<ByteString> prefixes,
            ByteString after,
            int scanned,
            Consumer<CacheEntry> visitor,
            Consumer<Boolean> done) {
        cluster.listCacheEntries(
                prefixes.getFirst(),
                after,
                PAGE,
                entries -> {
                    entries.forEach(visitor);
                    int total = scanned + entries.size();
                    boolean isEnd = entries.size() < PAGE;
                    if (isEnd && prefixes.size() > 1) {
                        scan(
                                prefixes.subList(1, prefixes.size()),
                                ByteString.EMPTY,
                                total,
                                visitor,
                                done);
                    } else if (isEnd || total >= MAX_SCANNED) {
                        done.accept(isEnd);
                    } else {
                        scan(prefixes, entries.getLast().key(), total, visitor, done);
                    }
                });
    }

    /** Counts what a purge of keys would remove. */
    void countKeys(List<String> keys, Consumer<AdminReply.PurgeCount> callback) {
        cluster.findCacheEntries(
                keys(keys),
                found -> {
                    Count count = new Count();
                    found.forEach(count::add);
                    callback.accept(count.result(true));
                });
    }

    private static List<ByteString> keys(List<String> texts) {
        return texts.stream().map(ByteString::utf8).toList();
    }

    /** Counts what a purge of prefixes, at least one, would remove. */
    void countPrefixes(List<String> prefixes, Consumer<AdminReply.PurgeCount> callback) {
        Count count = new Count();
        scan(
                keys(prefixes),
                ByteString.EMPTY,
                0,
                count::add,
                isComplete -> callback.accept(count.result(isComplete)));
    }

    /** Adds up the copies that edges hold. */
    private static final class Count {
        private final SortedSet<Integer> edges = new TreeSet<>();
        private long objects;
        private long bytes;

        void add(CacheEntry entry) {
            int[] holders = entry.edges();
            if (holders.length == 0) {
                return;
            }
            objects++;
            // The size comes from another member and may be any number.
            bytes += Math.min(entry.object().size(), MAX_OBJECT_BYTES) * holders.length;
            for (int edge : holders) {
                edges.add(edge);
            }
        }

        AdminReply.PurgeCount result(boolean isComplete) {
            return new AdminReply.PurgeCount(objects, bytes, List.copyOf(edges), isComplete);
        }
    }

    /**
     * Finds one object.
     *
     * @param keys under which it may be stored, the most likely first
     * @param onMissing runs instead of the callback if it is not cached anywhere
     */
    void object(
            List<String> keys,
            CacheInspector cacheInspector,
            Consumer<Found> callback,
            Runnable onMissing) {
        cluster.findCacheEntries(
                keys(keys),
                found -> {
                    for (String key : keys) {
                        List<CacheEntry> entries =
                                found.stream()
                                        .filter(entry -> entry.key().equals(ByteString.utf8(key)))
                                        .toList();
                        CacheInspector.StoredObject here = cacheInspector.find(key);
                        if (here != null || !entries.isEmpty()) {
                            Record entry =
                                    entries.isEmpty()
                                            ? new Key(UrlText.of(key))
                                            : entry(entries.getFirst());
                            callback.accept(new Found(entry, here == null ? null : copy(here)));
                            return;
                        }
                    }
                    onMissing.run();
                });
    }

    private static Copy copy(CacheInspector.StoredObject stored) {
        return new Copy(stored.isFresh(), stored.storedAtMillis(), stored.bytes());
    }

    private static Entry entry(CacheEntry entry) {
        // The value comes from another member. This runs on Raft's event loop and must not fail.
        long expires = Math.min(entry.object().expires(), Long.MAX_VALUE / MILLIS_PER_SECOND);
        return new Entry(
                UrlText.of(entry.key().text()),
                entry.object().size(),
                entry.accessCount(),
                expires * MILLIS_PER_SECOND,
                HexFormat.of().formatHex(entry.object().hash().array()),
                Arrays.stream(entry.edges()).boxed().toList());
    }
}
