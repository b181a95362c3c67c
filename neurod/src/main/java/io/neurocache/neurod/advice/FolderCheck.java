package io.neurocache.neurod.advice;

import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.model.config.StaticSite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the reasons why the visitors of a site's folder would get a 404. */
final class FolderCheck {
    /** Only the start of a large folder is examined, because the operator is waiting. */
    private static final int MAX_FILES = 1_000;

    private FolderCheck() {}

    static List<String> warnings(Directory folder) {
        List<String> warnings = new ArrayList<>();
        Path root = Path.of(folder.path());
        if (!Files.exists(root.resolve(StaticSite.INDEX))) {
            warnings.add(
                    "%s has no %s, so the site's home page would be a 404"
                            .formatted(root, StaticSite.INDEX));
        }
        try {
            List<Path> withheld = withheld(root.toRealPath(), folder.isConfined());
            if (!withheld.isEmpty()) {
                warnings.add(
                        "visitors would get a 404 for %s%s, because a file is served only if %s may read it; run chmod a+r on the files in %s that visitors should get"
                                .formatted(
                                        withheld.getFirst(),
                                        withheld.size() > 1 ? " and others" : "",
                                        folder.isConfined() ? "all users" : "the node",
                                        root));
            }
        } catch (IOException | UncheckedIOException e) {
            warnings.add("the node cannot read all of " + root + ": " + e.getMessage());
        }
        return warnings;
    }

    /** Returns the files whose permissions keep them from being served, relative to the root. */
    private static List<Path> withheld(Path root, boolean mustBePublic) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(root)) {
            files =
                    all.limit(MAX_FILES)
                            .filter(file -> !Directory.isHidden(root.relativize(file).toString()))
                            .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                            .sorted()
                            .toList();
        }
        List<Path> withheld = new ArrayList<>();
        for (Path file : files) {
            boolean isPublic =
                    Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
            if (!Files.isReadable(file) || (mustBePublic && !isPublic)) {
                withheld.add(root.relativize(file));
            }
        }
        return withheld;
    }
}
