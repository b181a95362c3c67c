package io.neurocache.neurod.config;

import io.neurocache.edge.http.address.Directory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restricts the files that the cluster's shared configuration may refer to. That configuration
 * arrives over the network, and the node opens the files with its own privileges. The configuration
 * is therefore limited to directories that this host's operator has set aside for this purpose.
 *
 * @param directories the permitted directories, as absolute and normalized paths
 * @param arguments the paths of the directories and sockets that the command line has named as
 *     origins
 */
public record SharedFiles(List<Path> directories, List<String> arguments) {
    static final SharedFiles DEFAULT = new SharedFiles(List.of(Path.of("/etc/neurocache")));

    SharedFiles(List<Path> directories) {
        this(directories, List.of());
    }

    /** Parses a comma-separated list of directories. */
    static SharedFiles parse(String text) {
        return new SharedFiles(
                Stream.of(text.split(",", -1))
                        .map(each -> Values.path(each.strip()).toAbsolutePath().normalize())
                        .toList());
    }

    /**
     * Checks that a path is in a permitted directory, and returns it in normalized form. The file
     * system is not accessed, so errors reveal nothing about files in other directories.
     *
     * @throws IllegalArgumentException if the path is not permitted
     */
    Path check(Path named) {
        Path path = named.normalize();
        if (directories.stream().noneMatch(path::startsWith)) {
            throw new MissingOnNode(
                    path.toString(),
                    "must be in "
                            + this
                            + ", because all nodes use this configuration; move the file there, or"
                            + " add its directory to --file-dirs (NEURO_FILE_DIRS) and restart the"
                            + " node");
        }
        return path;
    }

    /**
     * Checks that a path is still in a permitted directory after all symbolic links are resolved.
     * The file need not exist.
     *
     * @throws IOException if a link leads elsewhere or cannot be followed
     */
    void checkLinks(Path path) throws IOException {
        Path target = real(path);
        for (Path directory : directories) {
            if (target.startsWith(real(directory))) {
                return;
            }
        }
        throw new IOException(
                path
                        + " is a link to a file outside "
                        + this
                        + "; copy the file, or add that directory to --file-dirs (NEURO_FILE_DIRS)"
                        + " and restart the node");
    }

    /**
     * Returns a directory that may be served to visitors. The permitted directories in /etc hold
     * keys, so only their subdirectory {@code www} qualifies.
     *
     * @throws IllegalArgumentException if the directory is not permitted
     */
    Directory origin(Path named) {
        var own = new Directory(named.normalize().toString(), List.of());
        if (arguments.contains(own.path())) {
            return own;
        }
        List<Path> bounds =
                directories.stream()
                        .map(each ->
                                each.startsWith("/etc") && !each.endsWith("www")
                                        ? each.resolve("www")
                                        : each)
                        .toList();
        if (!named.isAbsolute()) {
            throw new MissingOnNode(
                    own.path(),
                    "must be an absolute path in "
                            + new SharedFiles(bounds)
                            + " (see --file-dirs), because all nodes use this configuration");
        }
        return new Directory(
                new SharedFiles(bounds).check(named).toString(),
                bounds.stream().map(Path::toString).toList());
    }

    /** Resolves the symbolic links in the longest existing prefix of an absolute path. */
    static Path real(Path path) throws IOException {
        Path existing = path;
        while (!Files.exists(existing)) {
            existing = existing.resolve("..").normalize();
        }
        return existing.toRealPath().resolve(existing.relativize(path));
    }

    @Override
    public String toString() {
        return directories.stream().map(Path::toString).collect(Collectors.joining(" or "));
    }
}
