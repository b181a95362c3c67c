package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Listing;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * One search for stored objects on all nodes at once. A slab has no order, so each node goes
 * through all of it, page by page, and the search keeps the lowest keys. Once it has enough, nodes
 * send only those that would displace one.
 */
final class ObjectSearch {

    /** The limit that matters if keys are long. */
    private static final int MAX_CHARS = 2 << 20;

    private final String after;
    private final int limit;

    /** Guarded by this, like the next two. */
    private final NavigableMap<String, CachedObject> found = new TreeMap<>();

    private int chars;

    /** The lowest key that was displaced; empty if none was. */
    private String before = "";

    /** Some objects of a node, and where to continue: 0 at the end. */
    record Page(List<CachedObject> objects, int next) {}

    /** Reads the pages of one node, the first from 1. */
    interface Source {
        /**
         * Returns a page. It may leave out the keys from {@code before} on, unless that is empty.
         */
        Page read(int from, String before) throws IOException, InterruptedException;
    }

    /** Creates a search for the first keys after one, which is empty for all. */
    ObjectSearch(String after, int limit) {
        this.after = after;
        this.limit = limit;
    }

    /** Blocks until all nodes have finished, or for the timeout. */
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

    /** Returns whether a key is between two others, of which the second may be empty. */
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

    /** Returns the copy that expires last, with the edges of both. */
    private static CachedObject merge(CachedObject one, CachedObject other) {
        CachedObject latest = one.expiresMs() >= other.expiresMs() ? one : other;
        List<Integer> edges =
                Stream.concat(one.edges().stream(), other.edges().stream())
                        .distinct()
                        .sorted()
                        .toList();
        return new CachedObject(
                latest.key(), latest.size(), latest.hash(), latest.expiresMs(), 0, edges);
    }
}
