package io.neurocache.base;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Measures the free space on a file system. Use this instead of {@code Files.getFileStore}, which
 * fails in a chroot because the mount table does not list the root directory there.
 */
public final class DiskSpace {
    private DiskSpace() {}

    /**
     * Returns the space that an unprivileged process can use on the file system that contains the
     * given file or directory.
     *
     * @throws IOException if the path does not exist or is inaccessible
     */
    public static long usableBytes(Path path) throws IOException {
        // Resolving the path reveals errors, which java.io.File would report as a size of zero.
        return path.toRealPath().toFile().getUsableSpace();
    }
}
