package io.neurocache.edge.http.glob;

import io.neurocache.edge.http.UrlPath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Narrows a list of path patterns down to those that a path may match, so that the others cost
 * nothing. The results are positions in the list, in ascending order. They include every pattern
 * that matches, and usually few others.
 *
 * <p>Each alternative of a pattern is filed under its literal start. An exact path such as {@code
 * /blog/old} is filed under the whole path, and {@code /blog/*.html} under the directory {@code
 * blog}. A lookup tries the path and each of its directories. Only hashes are compared, and they
 * ignore case, because a false result merely costs the caller one match. A pattern with a wildcard
 * in its first segment cannot be filed, and is listed in {@link #unindexed}.
 *
 * <p>Instances are immutable. Callers must not modify the arrays that they get.
 */
public final class GlobIndex {
    private static final int[] NONE = {};
    private static final long EMPTY_HASH = 1;
    private static final long HASH_FACTOR = 0x9e3779b97f4a7c15L;

    /** Follows a whole path in its hash, to distinguish it from the directory of the same name. */
    private static final int END = Character.MAX_CODE_POINT + 1;

    private final int[] unindexed;

    /** The indexed patterns that match loosely. An ambiguous path may match any of them. */
    private final int[] loose;

    /** The hashes of the paths and directories, in ascending order. */
    private final long[] hashes;

    /** The patterns for each of the {@link #hashes}. */
    private final int[][] filed;

    /**
     * Indexes a list of path patterns.
     *
     * @param isLoose whether the pattern at a position is also matched with {@link
     *     Glob#matchesAnyReading} or {@link Glob#coversAnyReading}, rather than only against the
     *     literal path
     */
    public GlobIndex(List<Glob> patterns, IntPredicate isLoose) {
        List<Integer> others = new ArrayList<>();
        List<Integer> looseOnes = new ArrayList<>();
        SortedMap<Long, List<Integer>> byHash = new TreeMap<>();
        for (int position = 0; position < patterns.size(); position++) {
            boolean coversSubpaths = isLoose.test(position);
            List<Long> keys =
                    patterns.get(position).alternatives().stream()
                            .map(alternative -> key(alternative, coversSubpaths))
                            .distinct()
                            .toList();
            if (keys.contains(EMPTY_HASH)) {
                others.add(position);
                continue;
            }
            if (coversSubpaths) {
                looseOnes.add(position);
            }
            for (long key : keys) {
                byHash.computeIfAbsent(key, _ -> new ArrayList<>()).add(position);
            }
        }
        unindexed = toArray(others);
        loose = toArray(looseOnes);
        hashes = byHash.keySet().stream().mapToLong(Long::longValue).toArray();
        filed = byHash.values().stream().map(GlobIndex::toArray).toArray(int[][]::new);
    }

    /** Returns the hash of the whole path or of the directory under which to file a pattern. */
    private static long key(List<GlobElement> alternative, boolean coversSubpaths) {
        long hash = EMPTY_HASH;
        long directory = EMPTY_HASH;
        for (GlobElement element : alternative) {
            if (element.character == GlobElement.WILDCARD) {
                return directory;
            }
            directory = element == GlobElement.SLASH ? hash : directory;
            hash = extend(hash, element.character);
        }
        if (!coversSubpaths) {
            return extend(hash, END);
        }
        // A loose match does not need the pattern's trailing slash.
        return alternative.isEmpty() || alternative.getLast() == GlobElement.SLASH
                ? directory
                : hash;
    }

    private static long extend(long hash, int character) {
        return hash * HASH_FACTOR + GlobAutomaton.lower(character);
    }

    private static int[] toArray(List<Integer> positions) {
        return positions.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Returns the positions of the patterns that any path may match. */
    public int[] unindexed() {
        return unindexed;
    }

    /**
     * Returns the positions of the other patterns that a path may match. The lookup allocates only
     * if it finds patterns in several places, or if the path has several readings.
     */
    public int[] find(UrlPath path) {
        if (hashes.length == 0) {
            return NONE;
        }
        int[] found = find(path.literal());
        if (loose.length == 0) {
            return found;
        }
        List<String> readings = path.readings();
        for (int index = 0; index < readings.size(); index++) {
            String reading = readings.get(index);
            found = reading.equals(path.literal()) ? found : union(found, find(reading));
        }
        return path.isAmbiguous() ? union(found, loose) : found;
    }

    private int[] find(String path) {
        int[] found = NONE;
        long hash = EMPTY_HASH;
        int at = 0;
        while (at < path.length()) {
            int character = path.codePointAt(at);
            at += Character.charCount(character);
            found = character == '/' ? union(found, filedUnder(hash)) : found;
            hash = extend(hash, character);
        }
        return union(union(found, filedUnder(hash)), filedUnder(extend(hash, END)));
    }

    private int[] filedUnder(long hash) {
        int index = Arrays.binarySearch(hashes, hash);
        return index < 0 ? NONE : filed[index];
    }

    /**
     * Merges two ascending arrays of positions. If one is empty, the other is returned as it is.
     */
    public static int[] union(int[] some, int[] others) {
        if (some.length == 0 || others.length == 0) {
            return some.length == 0 ? others : some;
        }
        int[] merged = new int[some.length + others.length];
        int count = 0;
        int left = 0;
        int right = 0;
        while (left < some.length || right < others.length) {
            int next = Math.min(at(some, left), at(others, right));
            left += at(some, left) == next ? 1 : 0;
            right += at(others, right) == next ? 1 : 0;
            merged[count++] = next;
        }
        return count == merged.length ? merged : Arrays.copyOf(merged, count);
    }

    /** Returns an array's element, or a number above all positions if the array has ended. */
    public static int at(int[] positions, int index) {
        return index < positions.length ? positions[index] : Integer.MAX_VALUE;
    }
}
