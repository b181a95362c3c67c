package io.neurocache.base;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;
import java.util.function.Function;

/**
 * A lock against other processes and against a second user in this one. The operating system
 * releases it when the process ends for any reason. The file stays: otherwise a process could hold
 * a lock on a deleted file, which the next one would not see.
 */
public final class LockFile {
    private LockFile() {}

    /**
     * Takes the lock until the returned channel is closed.
     *
     * @param inUse creates the exception for a lock that "this process" or "another process" holds
     */
    public static <E extends Exception> FileChannel take(
            Path file, Function<String, E> inUse, FileAttribute<?>... mode) throws IOException, E {
        FileChannel channel = FileChannel.open(file, Set.of(WRITE, CREATE), mode);
        FileLock lock = null;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException _) {
            throw inUse.apply("this process");
        } finally {
            if (lock == null) {
                channel.close();
            }
        }
        if (lock == null) {
            throw inUse.apply("another process");
        }
        return channel;
    }
}
