package io.neurocache.raft.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.neurocache.base.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The {@link Disk} implementation that uses the real file system. Its only state is a background
 * thread, which exits when it is idle.
 */
final class RealDisk implements Disk {
    private static final long IDLE_SECONDS = 1;

    /**
     * The maximum number of queued background tasks. When the queue is full, the caller runs the
     * task itself.
     */
    private static final int MAX_WAITING = 64;

    static final RealDisk INSTANCE = new RealDisk();

    private final Executor background =
            new ThreadPoolExecutor(
                    0,
                    1,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(MAX_WAITING),
                    Thread.ofPlatform().daemon().name("raft-spare").factory(),
                    new ThreadPoolExecutor.CallerRunsPolicy());

    private RealDisk() {}

    @Override
    public Executor background() {
        return background;
    }

    @Override
    public DiskFile open(Path file, Access access) throws IOException {
        Set<StandardOpenOption> options =
                switch (access) {
                    case READ -> Set.of(READ);
                    case WRITE -> Set.of(READ, WRITE, CREATE);
                    case WRITE_SYNCED -> Set.of(READ, WRITE, CREATE, DSYNC);
                };
        try {
            return new RealFile(file, FileChannel.open(file, options));
        } catch (IOException e) {
            throw translated(e, file, 0);
        }
    }

    @Override
    public long fileId(Path file) throws IOException {
        boolean hasInodes = file.getFileSystem().supportedFileAttributeViews().contains("unix");
        return hasInodes ? (Long) Files.getAttribute(file, "unix:ino") : 0;
    }

    @Override
    public boolean exists(Path file) {
        return Files.exists(file);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw translated(e, to, 0);
        }
    }

    @Override
    public void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, READ)) {
            channel.force(true);
        }
    }

    @Override
    public List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public long usableBytes(Path directory) throws IOException {
        return DiskSpace.usableBytes(directory);
    }

    /**
     * Converts an exception into a DISK_FULL error if the disk has run out of space, and returns
     * other exceptions unchanged. The free space is checked in addition to the error message,
     * because the message comes from the C library and may be localized.
     */
    private static IOException translated(IOException cause, Path file, long wantedBytes)
            throws IOException {
        String message = String.valueOf(cause.getMessage());
        Path directory = file.toAbsolutePath().getParent();
        boolean isFull =
                message.contains("No space left")
                        || message.contains("quota exceeded")
                        || (directory != null && INSTANCE.usableBytes(directory) < wantedBytes);
        return isFull
                ? (IOException) StorageException.diskFull(file, wantedBytes).initCause(cause)
                : cause;
    }

    /** An open file that is backed by a {@link FileChannel}. */
    private record RealFile(Path path, FileChannel channel) implements DiskFile {
        @Override
        public void read(ByteBuffer target, long position) throws IOException {
            long at = position;
            while (target.hasRemaining()) {
                int read = channel.read(target, at);
                if (read < 0) {
                    return;
                }
                at += read;
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long at = position;
            while (source.hasRemaining()) {
                try {
                    at += channel.write(source, at);
                } catch (IOException e) {
                    throw translated(e, path, source.remaining());
                }
            }
        }

        @Override
        public void sync() throws IOException {
            channel.force(false);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
