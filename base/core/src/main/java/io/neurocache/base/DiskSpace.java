package io.neurocache.base;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The space on a file system. Use this instead of {@code Files.getFileStore}, which fails in a
 * chroot because the mount table does not list the root directory there.
 *
 * @param usableBytes the free space that an unprivileged process can use
 * @param totalBytes the size of the file system
 */
public record DiskSpace(long usableBytes, long totalBytes) {
    /**
     * Measures the file system that contains the given file or directory.
     *
     * @throws IOException if the path does not exist or is inaccessible
     */
    public static DiskSpace of(Path path) throws IOException {
        // Resolving the path reveals errors, which java.io.File would report as a size of zero.
        File file = path.toRealPath().toFile();
        return new DiskSpace(file.getUsableSpace(), file.getTotalSpace());
    }
}
