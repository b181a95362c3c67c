package io.neurocache.base;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Writes small files atomically, so that readers see either the old content or the new content,
 * even after a crash. Requires a POSIX file system.
 *
 * <p>The methods are thread-safe, but two threads must not write the same file concurrently.
 */
public final class AtomicFiles {
    private AtomicFiles() {}

    /**
     * Returns an attribute that gives a new file or directory the specified POSIX permissions, such
     * as {@code rw-------}.
     */
    public static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    /**
     * Atomically creates or replaces a file that only its owner can read. The file is created with
     * mode 0600, so its content is never exposed to other users.
     *
     * @throws IOException if the file cannot be written, synced or renamed into place
     */
    public static void writeSecret(Path file, byte[] content) throws IOException {
        write(file, content, mode("rw-------"));
    }

    /**
     * Atomically creates or replaces a file that all users can read, subject to the umask.
     *
     * @throws IOException if the file cannot be written, synced or renamed into place
     */
    public static void writePublic(Path file, byte[] content) throws IOException {
        write(file, content, mode("rw-r--r--"));
    }

    private static void write(Path file, byte[] content, FileAttribute<?> mode) throws IOException {
        Path partial = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(partial);

        Set<StandardOpenOption> options =
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(partial, options, mode)) {
            Channels.newOutputStream(channel).write(content);
            channel.force(true);
        }
        rename(partial, file);
    }

    /**
     * Atomically renames a file or directory, and syncs the target's parent directory so that the
     * new name survives a power failure. The caller must have synced the content.
     *
     * @throws IOException if the rename or the sync fails
     */
    public static void rename(Path source, Path target) throws IOException {
        Files.move(source, target, StandardCopyOption.ATOMIC_MOVE);
        Path directory = target.resolveSibling(".");
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
