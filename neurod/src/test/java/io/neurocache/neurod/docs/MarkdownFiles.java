package io.neurocache.neurod.docs;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The project's Markdown files and the examples in them. This class is stateless and thread-safe.
 */
public final class MarkdownFiles {
    /** The root of the repository. */
    public static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();

    private static final Set<String> SKIPPED_FOLDERS = Set.of("target", "node_modules", "dist");

    private MarkdownFiles() {}

    /** Returns every Markdown file of the project, without those of builds and hidden folders. */
    public static List<Path> all() throws IOException {
        return endingWith(".md");
    }

    /** Returns the files with the given suffix, except in build output and hidden folders. */
    static List<Path> endingWith(String suffix) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(
                PROJECT,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path folder, BasicFileAttributes attributes) {
                        String name = folder.getFileName().toString();
                        boolean isSkipped = SKIPPED_FOLDERS.contains(name) || name.startsWith(".");
                        return isSkipped && !folder.equals(PROJECT)
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                        if (file.toString().endsWith(suffix)) {
                            files.add(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
        return files;
    }

    /** Returns the fenced code blocks of a language, such as {@code yaml}, each with its lines. */
    public static List<List<String>> blocks(Path file, String language) throws IOException {
        List<List<String>> blocks = new ArrayList<>();
        int indent = -1;
        for (String line : Files.readAllLines(file)) {
            if (isFence(line)) {
                boolean isWanted = line.strip().equals("```" + language);
                indent = isWanted ? line.indexOf('`') : -1;
                if (isWanted) {
                    blocks.add(new ArrayList<>());
                }
            } else if (indent >= 0) {
                // Inside a list item, a block is indented as a whole.
                blocks.getLast().add(line.substring(Math.min(indent, line.length())));
            }
        }
        return blocks;
    }

    /** Returns whether a line begins or ends a fenced code block. */
    static boolean isFence(String line) {
        return line.strip().startsWith("```");
    }
}
