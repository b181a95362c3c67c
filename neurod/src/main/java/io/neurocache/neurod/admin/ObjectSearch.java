package io.neurocache.neurod.admin;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Listing;
import io.neurocache.edge.http.UrlText;
import io.neurocache.neurod.common.http.NodeReplies;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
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

    /** Returns the text by which a key is sorted. */
    private final UnaryOperator<String> position;

    /**
     * The results so far, by position. This field, {@link #chars} and {@link #before} are guarded
     * by {@code this}.
     */
    private final NavigableMap<String, CachedObject> found = new TreeMap<>();

    private int chars;

    /**
     * The lowest position that has been dropped from the results, or an empty string if no key has
     * been dropped.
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
         * objects at this position or a later one may be omitted.
         */
        Page read(int from, String before) throws IOException, InterruptedException;

        /** Returns a source that leaves out the objects whose keys do not meet a condition. */
        default Source only(Predicate<String> keys) {
            return (from, before) -> {
                Page page = read(from, before);
                return new Page(
                        page.objects().stream().filter(each -> keys.test(each.key())).toList(),
                        page.next());
            };
        }
    }

    /**
     * Creates a search for the first {@code limit} keys that sort after {@code after}. Pass an
     * empty string to start from the beginning.
     */
    ObjectSearch(String after, int limit) {
        this(after, limit, key -> key);
    }

    private ObjectSearch(String after, int limit, UnaryOperator<String> position) {
        this.after = after;
        this.limit = limit;
        this.position = position;
    }

    /**
     * Creates a search that sorts keys as they are shown, and at random where only their secrets
     * differ. Otherwise, a client could find a secret by visiting URLs that sort around it.
     */
    static ObjectSearch hidingSecrets(int limit) {
        String salt = UUID.randomUUID().toString();
        return new ObjectSearch(
                "",
                limit,
                key -> {
                    String shown = UrlText.of(key);
                    return shown.equals(key) ? key : shown + " " + Sha256.hex(salt + key);
                });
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
        String at = position.apply(copy.key());
        if (!isBetween(after, at, before)) {
            return;
        }
        chars += found.containsKey(at) ? 0 : copy.key().length();
        found.merge(at, copy, ObjectSearch::merge);
        while (found.size() > limit || chars > MAX_CHARS) {
            Map.Entry<String, CachedObject> last = found.pollLastEntry();
            before = last.getKey();
            chars -= last.getValue().key().length();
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
