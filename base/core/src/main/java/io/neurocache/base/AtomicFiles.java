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
 * Writes small files atomically: readers see the old or the new content, even after a crash. Needs
 * a POSIX file system.
 *
 * <p>Safe from any thread, but one file must not be written by two threads at once.
 */
public final class AtomicFiles {
    private AtomicFiles() {}

    /** Returns a mode for new files and directories, such as "rw-------". */
    public static FileAttribute<?> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    /** Writes a file that only its owner can read: it has mode 0600 from the start. */
    public static void writeSecret(Path file, byte[] content) throws IOException {
        write(file, content, mode("rw-------"));
    }

    /** Writes a file that all users can read, subject to the umask. */
    public static void writePublic(Path file, byte[] content) throws IOException {
        write(file, content, mode("rw-r--r--"));
    }

    private static void write(Path file, byte[] content, FileAttribute<?> mode) throws IOException {
        Path directory = file.resolveSibling(".");
        Path partial = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(partial);

        Set<StandardOpenOption> options =
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(partial, options, mode)) {
            Channels.newOutputStream(channel).write(content);
            channel.force(true);
        }
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(directory);
    }

    /** Syncs the directory, without which the new name could be lost in a crash. */
    private static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
