package io.neurocache.neurod.config;

import io.neurocache.neurod.docs.MarkdownFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Reads what the reference says about the keys of a configuration file. A key is described either
 * by the first paragraph under its heading, or by the last cell of its row in a table of keys.
 */
final class DocumentedKeys {
    private static final Pattern KEY = Pattern.compile("`([\\w-]+)`");

    private final Map<String, String> meanings = new LinkedHashMap<>();

    private DocumentedKeys() {}

    /** Returns the description of each key of origins.yaml or nodes.yaml. */
    static Map<String, String> of(String file) throws IOException {
        DocumentedKeys keys = new DocumentedKeys();
        if (file.equals("nodes.yaml")) {
            keys.read(page("neurod.md").split("\n## nodes.yaml\n", 2)[1].split("\n## ", 2)[0]);
        } else {
            keys.read(page("settings.md"));
        }
        return keys.meanings;
    }

    /** Returns the text of a page in docs/reference. */
    static String page(String name) throws IOException {
        return Files.readString(MarkdownFiles.PROJECT.resolve("docs/reference").resolve(name));
    }

    /** Returns the keys that a heading or a table cell names. */
    private static List<String> keysIn(String text) {
        return KEY.matcher(text).results().map(key -> key.group(1)).toList();
    }

    private void read(String text) {
        String[] blocks = text.split("\n\n", -1);
        for (int i = 0; i < blocks.length; i++) {
            if (blocks[i].startsWith("### `")) {
                add(blocks[i], blocks[i + 1].strip().replace('\n', ' '));
            } else if (blocks[i].startsWith("| key |")) {
                blocks[i].lines().filter(line -> line.startsWith("| `")).forEach(this::addRow);
            }
        }
    }

    private void addRow(String row) {
        String[] cells = row.replaceFirst(" \\|$", "").split(" \\| ", -1);
        add(cells[0], cells[cells.length - 1]);
    }

    private void add(String names, String description) {
        String meaning = description.replaceAll("\\[([^]]+)]\\([^)]+\\)", "$1");
        keysIn(names).forEach(key -> meanings.merge(key, meaning, (a, b) -> a + "\n\nOr: " + b));
    }
}
