package io.neurocache.neurod.admin;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Computes a line-by-line diff, which is used to preview configuration changes and to offer them as
 * patches.
 */
final class LineDiff {
    /**
     * The maximum number of lines to compare in full, which can take quadratic time. A larger
     * change is split at the lines that occur once in each text, as in a patience diff.
     */
    private static final int MAX_COMPARED_LINES = 500;

    /** Stands for the position of a line that occurs several times. */
    private static final int REPEATED = -1;

    private static final int CONTEXT = 3;

    private LineDiff() {}

    /**
     * Returns the differences between two texts, with removed lines prefixed by "- " and added
     * lines by "+ ". The first change is preceded by a few lines of context, indented by two
     * spaces.
     */
    static List<String> between(String before, String after) {
        List<String> old = before.lines().toList();
        List<String> next = after.lines().toList();
        List<String> lines = new ArrayList<>();
        for (AbstractDelta<String> delta : diff(old, next).getDeltas()) {
            if (lines.isEmpty()) {
                int start = delta.getSource().getPosition();
                old.subList(Math.max(0, start - CONTEXT), start)
                        .forEach(line -> lines.add("  " + line));
            }
            delta.getSource().getLines().forEach(line -> lines.add("- " + line));
            delta.getTarget().getLines().forEach(line -> lines.add("+ " + line));
        }
        return lines;
    }

    /**
     * Returns a unified diff for {@code patch} and {@code git apply}, or an empty string if the
     * texts are equal.
     *
     * @param name the file's name without its directory
     */
    static String patch(String name, String before, String after) {
        List<String> old = exactLines(before);
        return UnifiedDiffUtils.generateUnifiedDiff(
                        "a/" + name, "b/" + name, old, diff(old, exactLines(after)), CONTEXT)
                .stream()
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    /**
     * Splits text into lines for a patch. Carriage returns are preserved, and a missing final
     * newline is marked.
     */
    private static List<String> exactLines(String text) {
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        String rest = lines.removeLast();
        if (!rest.isEmpty()) {
            lines.add(rest + "\n\\ No newline at end of file");
        }
        return lines;
    }

    private static Patch<String> diff(List<String> old, List<String> next) {
        List<Anchor> anchors = new ArrayList<>();
        if (old.size() + next.size() > MAX_COMPARED_LINES) {
            anchors.addAll(inSameOrder(uniqueLines(old, next)));
        }
        anchors.add(new Anchor(old.size(), next.size()));
        Patch<String> patch = new Patch<>();
        Anchor from = new Anchor(0, 0);
        for (Anchor to : anchors) {
            addChanges(
                    patch, old.subList(from.old, to.old), next.subList(from.next, to.next), from);
            from = new Anchor(to.old + 1, to.next + 1);
        }
        return patch;
    }

    /** A place in the old text, and the corresponding place in the new text. */
    private record Anchor(int old, int next) {}

    /** Returns the lines that occur exactly once in each text, in the order of the old text. */
    private static List<Anchor> uniqueLines(List<String> old, List<String> next) {
        Map<String, Integer> inOld = positions(old);
        Map<String, Integer> inNext = positions(next);
        return old.stream()
                .map(line ->
                        new Anchor(
                                inOld.getOrDefault(line, REPEATED),
                                inNext.getOrDefault(line, REPEATED)))
                .filter(line -> line.old != REPEATED && line.next != REPEATED)
                .toList();
    }

    private static Map<String, Integer> positions(List<String> lines) {
        Map<String, Integer> positions = new HashMap<>();
        for (int position = 0; position < lines.size(); position++) {
            positions.merge(lines.get(position), position, (_, _) -> REPEATED);
        }
        return positions;
    }

    /** Returns the longest sequence of the given lines that keeps its order in the new text. */
    private static List<Anchor> inSameOrder(List<Anchor> lines) {
        // The map holds the best end of a sequence of each length, keyed by its new position.
        NavigableMap<Integer, Anchor> ends = new TreeMap<>();
        Map<Anchor, Anchor> predecessors = new HashMap<>();
        for (Anchor line : lines) {
            var lower = ends.lowerEntry(line.next);
            if (lower != null) {
                predecessors.put(line, lower.getValue());
            }
            ends.tailMap(line.next, false).pollFirstEntry();
            ends.put(line.next, line);
        }
        List<Anchor> longest = new ArrayList<>();
        Anchor line = ends.isEmpty() ? null : ends.lastEntry().getValue();
        while (line != null) {
            longest.add(line);
            line = predecessors.get(line);
        }
        return longest.reversed();
    }

    /**
     * Adds the changes between two parts of the texts. If too many lines differ, they are shown as
     * one replaced block.
     *
     * @param at the place where the parts begin
     */
    private static void addChanges(
            Patch<String> patch, List<String> old, List<String> next, Anchor at) {
        int shorter = Math.min(old.size(), next.size());
        int start = 0;
        while (start < shorter && old.get(start).equals(next.get(start))) {
            start++;
        }
        int same = 0;
        while (same < shorter - start
                && old.get(old.size() - 1 - same).equals(next.get(next.size() - 1 - same))) {
            same++;
        }
        List<String> removed = old.subList(start, old.size() - same);
        List<String> added = next.subList(start, next.size() - same);
        if (removed.size() + added.size() > MAX_COMPARED_LINES) {
            patch.addDelta(change(new Chunk<>(start, removed), new Chunk<>(start, added), at));
        } else if (!removed.isEmpty() || !added.isEmpty()) {
            for (AbstractDelta<String> delta : DiffUtils.diff(old, next).getDeltas()) {
                patch.addDelta(change(delta.getSource(), delta.getTarget(), at));
            }
        }
    }

    private static ChangeDelta<String> change(Chunk<String> old, Chunk<String> next, Anchor at) {
        return new ChangeDelta<>(
                new Chunk<>(at.old + old.getPosition(), old.getLines()),
                new Chunk<>(at.next + next.getPosition(), next.getLines()));
    }
}
