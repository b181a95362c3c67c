package io.neurocache.neurod.common.config;

import io.neurocache.base.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which files the configuration of the cluster may name. That configuration arrives over
 * the network, and the node opens its files with its own rights. So its author may choose only
 * among files that the operator of this host has set aside for that.
 *
 * @param directories absolute and normalized
 */
public record SharedFiles(List<Path> directories) {
    static final SharedFiles DEFAULT = new SharedFiles(List.of(Path.of("/etc/neurocache")));

    /** Parses directories that are separated by commas. */
    static SharedFiles parse(String text) {
        return new SharedFiles(
                Stream.of(text.split(",", -1))
                        .map(each -> Values.path(each.strip()).toAbsolutePath().normalize())
                        .toList());
    }

    /**
     * Returns a path without dot segments. The file need not exist, but if it does, it must also be
     * in one of the directories after all symbolic links have been followed.
     *
     * @throws IllegalArgumentException if the configuration may not name it
     */
    Path check(Path named) {
        Path path = named.normalize();
        // This comes first, so that errors say nothing about the files in other directories.
        Check.argument(
                directories.stream().anyMatch(path::startsWith),
                "must be in "
                        + this
                        + ", because all nodes use this configuration; move the file there, or"
                        + " restart neurod with its directory in --file-dirs");
        Path target = real(path);
        Check.argument(
                directories.stream().map(SharedFiles::real).anyMatch(target::startsWith),
                "is a link to a file outside "
                        + this
                        + "; copy the file, or restart neurod with that directory in --file-dirs");
        return path;
    }

    /** Follows the symbolic links in the part of an absolute path that exists. */
    static Path real(Path path) {
        Path existing = path;
        while (!Files.exists(existing)) {
            existing = existing.resolve("..").normalize();
        }
        try {
            return existing.toRealPath().resolve(existing.relativize(path));
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot follow the links in " + path, e);
        }
    }

    @Override
    public String toString() {
        return directories.stream().map(Path::toString).collect(Collectors.joining(" or "));
    }
}
