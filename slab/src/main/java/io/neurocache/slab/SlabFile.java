package io.neurocache.slab;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.DiskSpace;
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
 * Opens, locks, sizes and maps one file of a {@link Slab}. Unless the file is sparse, all of its
 * disk blocks are allocated in advance.
 *
 * <p>Other processes are kept out by a lock on a separate {@code <file>.lock} file, because a
 * process loses its POSIX locks on a file as soon as it closes any descriptor for that file. This
 * class is confined to the thread that opens or closes the slab.
 */
final class SlabFile implements AutoCloseable {
    private final Path path;
    private final FileChannel lockChannel;
    private final FileChannel channel;
    private final boolean created;
    private final MapMode mode;

    // The arena lives as long as the slab and is closed in close().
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

    /**
     * Creates a temporary file that is deleted when it is closed. It is mapped privately, so
     * changes are never written to disk.
     */
    static SlabFile temporary() throws IOException {
        Path path = Files.createTempFile("neurocache-", ".slab");
        FileChannel channel = FileChannel.open(path, READ, WRITE, DELETE_ON_CLOSE);
        return new SlabFile(path, channel, channel, true, MapMode.PRIVATE);
    }

    /**
     * A mapped file whose objects have not been recovered yet.
     *
     * @param detail the reason why the file was recreated, or an empty string if it was not
     */
    record Mapped(ObjectStore store, Outcome outcome, String detail) {}

    /**
     * Resizes the file to its configured size and maps it. The file is recreated if its superblock
     * is invalid or its layout is unsuitable for the new size. If the file shrinks, recovery later
     * drops the objects that extend past the new end.
     *
     * <p>The file grows before the superblock is updated and shrinks afterward. A crash therefore
     * never leaves the file shorter than its superblock says, which would make it unusable.
     *
     * @param number the index of the volume within its slab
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
            Superblock stored = Superblock.read(this);
            // Remove any excess that an interrupted resize has left at the end of the file.
            channel.truncate(stored.geometry().sizeBytes);
            superblock = stored.resizedTo(disk.sizeBytes());
        } catch (Superblock.UnusableException e) {
            detail = DiskAccess.reason(e);
            outcome = detail.isEmpty() ? Outcome.CREATED : Outcome.RECREATED;
            superblock = Superblock.create(Geometry.of(disk.sizeBytes()));
            // Discard the old contents, so that the file reads as zeros once it is allocated again.
            channel.truncate(0);
        }
        Geometry geometry = superblock.geometry();
        long previousBytes = channel.size();
        boolean shrinks = previousBytes > geometry.sizeBytes;
        boolean allocates = !disk.isSparse() && !isPrivate();
        if (allocates && !shrinks) {
            allocate(geometry.sizeBytes);
        }
        MappedMemory tables = memoryOf.apply(VirtualMemory.zeros(geometry.tablesBytes, arena));
        MappedMemory memory = memoryOf.apply(channel.map(mode, 0, geometry.sizeBytes, arena));
        DiskAccess access = new DiskAccess(this, memory, config);
        if (!isPrivate()) {
            memory.writeTo(access);
        }
        if (previousBytes != geometry.sizeBytes) {
            if (previousBytes > 0) {
                // The new length must reach the disk before the superblock that refers to it.
                channel.force(true);
            }
            superblock.write(memory);
            channel.truncate(geometry.sizeBytes);
        }
        if (allocates && shrinks) {
            // A file that used to be sparse may need the blocks that were just freed.
            allocate(geometry.sizeBytes);
        }
        return new Mapped(
                new ObjectStore(memory, tables, access, superblock, number), outcome, detail);
    }

    /**
     * Returns whether the mapping is private, which means that changes to it are not written to the
     * file.
     */
    boolean isPrivate() {
        return mode.equals(MapMode.PRIVATE);
    }

    Path path() {
        return path;
    }

    FileChannel channel() {
        return channel;
    }

    /**
     * Allocates disk blocks for the whole file. If the allocation fails, the file is restored to
     * its previous size.
     */
    private void allocate(long bytes) throws IOException {
        long before = channel.size();
        boolean grows = before < bytes;
        try {
            if (grows && DiskSpace.usableBytes(path) < bytes - channel.size()) {
                // Fail early, because the allocation could not succeed and would temporarily take
                // the last free blocks away from other programs.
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
        long available = DiskSpace.usableBytes(path);
        String cause = error == Preallocation.NO_SPACE ? "" : " (error " + error + ")";
        return new SlabException(
                "cannot allocate the slab file %s: it needs %s bytes, but only %s are available%s"
                        .formatted(path, bytes, available, cause));
    }

    /**
     * Unmaps and closes the file, and then releases the lock.
     *
     * @throws IllegalStateException if native code is still reading the mapping, in which case the
     *     file stays open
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
