package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Listing;
import io.neurocache.neurod.common.http.NodeReplies;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * A search for cached objects that runs on all nodes concurrently. Objects are not stored in key
 * order, so each node scans its entire cache and returns the results in pages. The search keeps
 * only a limited number of keys: those that sort first. Once it has that many, nodes send only keys
 * that are low enough to displace a current result.
 */
final class ObjectSearch {

    /**
     * The maximum total length of the keys in the result, which bounds memory use when keys are
     * long.
     */
    private static final int MAX_CHARS = 2 << 20;

    private final String after;
    private final int limit;

    /**
     * The results so far, by key. This field, {@link #chars} and {@link #before} are guarded by
     * {@code this}.
     */
    private final NavigableMap<String, CachedObject> found = new TreeMap<>();

    private int chars;

    /**
     * The lowest key that has been dropped from the results, or an empty string if no key has been
     * dropped.
     */
    private String before = "";

    /**
     * One page of a node's objects.
     *
     * @param next the position at which the scan continues, or 0 if it is complete
     */
    record Page(List<CachedObject> objects, int next) {}

    /** Reads one node's objects page by page, starting at position 1. */
    interface Source {
        /**
         * Returns the page that starts at position {@code from}. If {@code before} is not empty,
         * keys greater than or equal to it may be omitted.
         */
        Page read(int from, String before) throws IOException, InterruptedException;
    }

    /**
     * Creates a search for the first {@code limit} keys that sort after {@code after}. Pass an
     * empty string to start from the beginning.
     */
    ObjectSearch(String after, int limit) {
        this.after = after;
        this.limit = limit;
    }

    /** Runs the search, and blocks until all nodes have finished or the timeout expires. */
    Listing run(SortedMap<Integer, Source> nodes, Duration timeout) throws InterruptedException {
        SortedMap<Integer, Callable<Integer>> readers = new TreeMap<>();
        nodes.forEach((id, source) ->
                readers.put(
                        id,
                        () -> {
                            for (int from = 1; from != 0; ) {
                                Page page = source.read(from, before());
                                page.objects().forEach(this::add);
                                from = page.next();
                            }
                            return id;
                        }));
        List<Integer> missing = NodeReplies.of(readers, timeout).missingNodes();
        synchronized (this) {
            return new Listing(
                    List.copyOf(found.values()), !before.isEmpty(), List.copyOf(missing));
        }
    }

    private synchronized String before() {
        return before;
    }

    /**
     * Returns whether a key sorts strictly between two bounds. An empty {@code before} means that
     * there is no upper bound.
     */
    static boolean isBetween(String after, String key, String before) {
        return key.compareTo(after) > 0 && (before.isEmpty() || key.compareTo(before) < 0);
    }

    private synchronized void add(CachedObject copy) {
        if (!isBetween(after, copy.key(), before)) {
            return;
        }
        chars += found.containsKey(copy.key()) ? 0 : copy.key().length();
        found.merge(copy.key(), copy, ObjectSearch::merge);
        while (found.size() > limit || chars > MAX_CHARS) {
            before = found.pollLastEntry().getKey();
            chars -= before.length();
        }
    }

    /**
     * Merges two entries for the same key. The result describes the copy that expires last, and
     * lists the nodes from both entries.
     */
    private static CachedObject merge(CachedObject one, CachedObject other) {
        CachedObject latest = one.expiresMs() >= other.expiresMs() ? one : other;
        List<Integer> edges =
                Stream.concat(one.edges().stream(), other.edges().stream())
                        .distinct()
                        .sorted()
                        .toList();
        return new CachedObject(
                latest.key(),
                latest.size(),
                latest.hash(),
                latest.expiresMs(),
                0,
                edges,
                latest.upload());
    }
}
