package io.neurocache.slab;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.LockFile;
import io.neurocache.base.Preallocation;
import io.neurocache.slab.RecoveryReport.Outcome;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Function;

/**
 * The file of a slab. It is locked against other processes, and has disk blocks for every byte
 * unless it is sparse.
 *
 * <p>The lock is on {@code <file>.lock}, because a process loses its POSIX locks on a file as soon
 * as it closes any descriptor of that file. Confined to the thread that opens or closes the slab.
 */
final class SlabFile implements AutoCloseable {
    private final Path path;
    private final FileChannel lockChannel;
    private final FileChannel channel;
    private final boolean created;
    private final MapMode mode;

    // It lives as long as the slab, which closes this file.
    @SuppressWarnings("MustBeClosedChecker")
    private final Arena arena = Arena.ofShared();

    private SlabFile(
            Path path,
            FileChannel lockChannel,
            FileChannel channel,
            boolean created,
            MapMode mode) {
        this.mode = mode;
        this.path = path;
        this.lockChannel = lockChannel;
        this.channel = channel;
        this.created = created;
    }

    static SlabFile open(Path path) throws IOException {
        Path absolute = path.toAbsolutePath();
        try {
            Path directory = absolute.getParent();
            if (directory != null && !Files.isDirectory(directory)) {
                throw new SlabException("the directory " + directory + " does not exist");
            }
            FileChannel lock =
                    LockFile.take(
                            absolute.resolveSibling(absolute.getFileName() + ".lock"),
                            user ->
                                    new SlabException(
                                            "the slab file " + absolute + " is in use by " + user));
            try {
                boolean created = !Files.exists(absolute);
                FileChannel channel =
                        FileChannel.open(
                                absolute,
                                Set.of(READ, WRITE, CREATE),
                                AtomicFiles.mode("rw-------"));
                return new SlabFile(absolute, lock, channel, created, MapMode.READ_WRITE);
            } catch (IOException e) {
                lock.close();
                throw e;
            }
        } catch (AccessDeniedException e) {
            throw new SlabException("no permission to read and write the slab file " + absolute, e);
        }
    }

    /** Creates a file that is deleted when it is closed. Its mapping is never written back. */
    static SlabFile temporary() throws IOException {
        Path path = Files.createTempFile("neurocache-", ".slab");
        FileChannel channel = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
        return new SlabFile(path, channel, channel, true, MapMode.PRIVATE);
    }

    /** A mapped file whose objects have not been recovered yet, and why it was recreated, if so. */
    record Mapped(ObjectStore store, Outcome outcome, String detail) {}

    /**
     * Gives the file its size and maps it. Recreates it unless it has a valid superblock whose
     * layout suits the size. Recovery drops the objects that reach beyond a new end.
     *
     * @param number of the volume in its slab
     */
    Mapped map(
            SlabConfig.Disk disk,
            int number,
            SlabConfig config,
            Function<MemorySegment, MappedMemory> memoryOf)
            throws IOException {
        Superblock superblock;
        Outcome outcome = Outcome.RECOVERED;
        String detail = "";
        try {
            superblock = Superblock.read(this, disk.sizeBytes());
        } catch (Superblock.UnusableException e) {
            detail = DiskAccess.reason(e);
            outcome = detail.isEmpty() ? Outcome.CREATED : Outcome.RECREATED;
            superblock = Superblock.create(Geometry.of(disk.sizeBytes()));
            // So that it reads as zeros once it is allocated again.
            channel.truncate(0);
        }
        Geometry geometry = superblock.geometry();
        boolean isChanged = channel.size() != geometry.sizeBytes;
        channel.truncate(geometry.sizeBytes);
        if (!disk.isSparse() && !isPrivate()) {
            allocate(geometry.sizeBytes);
        }
        MappedMemory tables = memoryOf.apply(VirtualMemory.zeros(geometry.tablesBytes, arena));
        MappedMemory memory = memoryOf.apply(channel.map(mode, 0, geometry.sizeBytes, arena));
        DiskAccess access = new DiskAccess(this, memory, config);
        if (!isPrivate()) {
            memory.writeTo(access);
        }
        if (isChanged) {
            superblock.write(memory);
        }
        return new Mapped(
                new ObjectStore(memory, tables, access, superblock, number), outcome, detail);
    }

    /** Returns whether changes of the mapping do not reach the file. */
    boolean isPrivate() {
        return mode.equals(MapMode.PRIVATE);
    }

    Path path() {
        return path;
    }

    FileChannel channel() {
        return channel;
    }

    /** Allocates disk blocks for the whole file. If that fails, the file is as before. */
    private void allocate(long bytes) throws IOException {
        long before = channel.size();
        boolean grows = before < bytes;
        try {
            if (grows && Files.getFileStore(path).getUsableSpace() < bytes - channel.size()) {
                // This is known to fail, so do not take the last free blocks from other programs.
                throw noSpace(bytes, Preallocation.NO_SPACE);
            }
            int error = Preallocation.allocate(path, channel, bytes);
            if (error != 0) {
                throw noSpace(bytes, error);
            }
        } catch (IOException e) {
            if (grows) {
                channel.truncate(before);
                if (created) {
                    Files.deleteIfExists(path);
                }
            }
            throw e;
        }
    }

    private SlabException noSpace(long bytes, int error) throws IOException {
        long available = Files.getFileStore(path).getUsableSpace();
        String cause = error == Preallocation.NO_SPACE ? "" : " (error " + error + ")";
        return new SlabException(
                "cannot allocate the slab file %s: it needs %s bytes, but only %s are available%s"
                        .formatted(path, bytes, available, cause));
    }

    /**
     * Unmaps the file, closes it and releases the lock last.
     *
     * @throws IllegalStateException if native code is reading the mapping; the file then stays open
     */
    @Override
    public void close() throws IOException {
        if (arena.scope().isAlive()) {
            arena.close();
        }
        try (lockChannel) {
            channel.close();
        }
    }
}
