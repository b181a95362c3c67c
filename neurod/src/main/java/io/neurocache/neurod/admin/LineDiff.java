package io.neurocache.neurod.admin;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Computes a line-by-line diff, which is used to preview configuration changes and to offer them as
 * patches.
 */
final class LineDiff {
    /**
     * The maximum number of lines to compare. A larger change is shown as one replaced block,
     * because the comparison can take quadratic time.
     */
    private static final int MAX_COMPARED_LINES = 4_000;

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
        if (removed.size() + added.size() <= MAX_COMPARED_LINES) {
            return DiffUtils.diff(old, next);
        }
        Patch<String> block = new Patch<>();
        block.addDelta(new ChangeDelta<>(new Chunk<>(start, removed), new Chunk<>(start, added)));
        return block;
    }
}
