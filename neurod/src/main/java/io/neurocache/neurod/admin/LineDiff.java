package io.neurocache.neurod.admin;

import java.util.ArrayList;
import java.util.List;

/** Compares two texts by line. Stateless. */
final class LineDiff {
    /** Larger changes are shown as a replacement; the table would take too much memory. */
    private static final long MAX_CELLS = 4_000_000;

    private static final int CONTEXT = 3;

    private LineDiff() {}

    /**
     * Returns the removed lines after "- " and the added ones after "+ ", in order. A few unchanged
     * lines come first, after two spaces, to show the place.
     */
    static List<String> between(String before, String after) {
        List<String> old = before.lines().toList();
        List<String> next = after.lines().toList();
        int start = 0;
        while (start < Math.min(old.size(), next.size())
                && old.get(start).equals(next.get(start))) {
            start++;
        }
        int same = 0;
        while (same < Math.min(old.size(), next.size()) - start
                && old.get(old.size() - 1 - same).equals(next.get(next.size() - 1 - same))) {
            same++;
        }
        List<String> lines =
                changes(
                        old.subList(start, old.size() - same),
                        next.subList(start, next.size() - same));
        for (int i = start - 1; !lines.isEmpty() && i >= Math.max(0, start - CONTEXT); i--) {
            lines.addFirst("  " + old.get(i));
        }
        return lines;
    }

    /** Keeps the longest common subsequence. */
    private static List<String> changes(List<String> old, List<String> next) {
        boolean isSmall = (old.size() + 1L) * (next.size() + 1L) <= MAX_CELLS;
        int[][] common = new int[isSmall ? old.size() + 1 : 0][next.size() + 1];
        for (int i = old.size() - 1; isSmall && i >= 0; i--) {
            for (int j = next.size() - 1; j >= 0; j--) {
                common[i][j] =
                        old.get(i).equals(next.get(j))
                                ? common[i + 1][j + 1] + 1
                                : Math.max(common[i + 1][j], common[i][j + 1]);
            }
        }
        List<String> changes = new ArrayList<>();
        int i = 0;
        int j = 0;
        while (i < old.size() || j < next.size()) {
            if (isSmall && i < old.size() && j < next.size() && old.get(i).equals(next.get(j))) {
                i++;
                j++;
            } else if (j == next.size()
                    || (i < old.size() && (!isSmall || common[i + 1][j] >= common[i][j + 1]))) {
                changes.add("- " + old.get(i++));
            } else {
                changes.add("+ " + next.get(j++));
            }
        }
        return changes;
    }
}
