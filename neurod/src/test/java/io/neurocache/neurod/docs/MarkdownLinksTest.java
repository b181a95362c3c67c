package io.neurocache.neurod.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that relative links between Markdown files lead to files and headings that exist. */
@Tag("long")
class MarkdownLinksTest {
    private static final Pattern LINK =
            Pattern.compile("]\\(([^)\\s]+)\\)|(?:src|srcset|href)=\"([^\"]+)\"");
    private static final Pattern ABSOLUTE = Pattern.compile("[a-z]+:.*");
    private static final Pattern LINK_TEXT = Pattern.compile("\\[([^]]*)]\\([^)]*\\)");
    private static final Pattern NOT_IN_ANCHORS = Pattern.compile("[^\\p{L}\\p{N}_ -]");

    @Test
    void relativeLinksLeadToFilesAndHeadings() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : MarkdownFiles.all()) {
            for (String link : links(file)) {
                if (!leadsSomewhere(file, link)) {
                    broken.add(MarkdownFiles.PROJECT.relativize(file) + ": " + link);
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    private static List<String> links(Path file) throws IOException {
        return LINK.matcher(withoutCode(file))
                .results()
                .map(link -> link.group(1) == null ? link.group(2) : link.group(1))
                .filter(link -> !ABSOLUTE.matcher(link).matches())
                .toList();
    }

    private static boolean leadsSomewhere(Path file, String link) throws IOException {
        int hash = link.indexOf('#');
        String path = hash < 0 ? link : link.substring(0, hash);
        Path target = path.isEmpty() ? file : file.resolveSibling(path).normalize();
        if (!Files.exists(target)) {
            return false;
        }
        return hash < 0
                || !target.toString().endsWith(".md")
                || anchors(target).contains(link.substring(hash + 1));
    }

    private static String withoutCode(Path file) throws IOException {
        StringBuilder text = new StringBuilder();
        boolean isCode = false;
        for (String line : Files.readAllLines(file)) {
            if (MarkdownFiles.isFence(line)) {
                isCode = !isCode;
            } else if (!isCode) {
                text.append(line).append('\n');
            }
        }
        return text.toString();
    }

    /** Returns the anchors that GitHub gives to the headings of a file. */
    private static Set<String> anchors(Path file) throws IOException {
        Set<String> anchors = new HashSet<>();
        Map<String, Integer> repeated = new HashMap<>();
        for (String line : withoutCode(file).split("\n", -1)) {
            if (line.matches("#{1,6} .*")) {
                String heading = line.substring(line.indexOf(' ') + 1).strip();
                String plain = LINK_TEXT.matcher(heading).replaceAll("$1").toLowerCase(Locale.ROOT);
                String anchor = NOT_IN_ANCHORS.matcher(plain).replaceAll("").replace(' ', '-');
                int before = repeated.merge(anchor, 1, Integer::sum) - 1;
                anchors.add(before == 0 ? anchor : anchor + "-" + before);
            }
        }
        return anchors;
    }
}
