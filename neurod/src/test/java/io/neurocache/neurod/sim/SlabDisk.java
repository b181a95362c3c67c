package io.neurocache.neurod.sim;

import io.neurocache.base.Check;
import io.neurocache.edge.EdgeCore;
import io.neurocache.raft.sim.SimRandom;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * The files of a host's slab, which outlive its processes, and what a kill and a power failure do
 * to them. Single-threaded.
 */
final class SlabDisk {
    private static final int BLOCK_BYTES = 4096;

    /** The slab fills its file from the start, and a run stores little. */
    private static final int USED_BYTES = 2 << 20;

    private final Path directory;
    private final SimRandom random;

    /** The start of the file as it is on the disk; null if that is the same as in memory. */
    private byte @Nullable [] synced;

    private boolean isAbandoned;

    SlabDisk(Path directory, SimRandom random) {
        this.directory = directory;
        this.random = random;
    }

    Path file() {
        return directory.resolve("slab");
    }

    /** Called after the slab was opened. */
    void opened() throws IOException {
        if (synced == null) {
            writeBack();
        }
    }

    /** Lets the kernel write what has changed. */
    void writeBack() throws IOException {
        synced = read(USED_BYTES);
    }

    /** Writes the start of the mapped file, or all of it, to disk. */
    void sync(MemorySegment start) {
        if (synced != null && !isAbandoned) {
            MemorySegment.copy(
                    start,
                    0,
                    MemorySegment.ofArray(synced),
                    0,
                    Math.min(start.byteSize(), USED_BYTES));
        }
    }

    /** Releases the slab of a process that was killed, and leaves it without a sign of a close. */
    void abandon(EdgeCore edge) throws IOException {
        byte[] superblock = read(BLOCK_BYTES);
        isAbandoned = true;
        edge.close();
        isAbandoned = false;
        try (FileChannel file = FileChannel.open(file(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(superblock), 0);
        }
    }

    /** Undoes the latest changes to all blocks, to some or to none. */
    void losePower() throws IOException {

        if (synced == null) {
            return;
        }
        int lostPermille = Math.clamp(random.between(-300, 1_500), 0, 1_000);
        byte[] blocks = read(USED_BYTES);
        for (int at = 0; at < USED_BYTES; at += BLOCK_BYTES) {
            if (random.chance(lostPermille)) {
                System.arraycopy(synced, at, blocks, at, BLOCK_BYTES);
            }
        }
        try (FileChannel file = FileChannel.open(file(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(blocks), 0);
        }
        synced = null;
    }

    private byte[] read(int bytes) throws IOException {
        byte[] start = new byte[bytes];
        try (FileChannel file = FileChannel.open(file())) {
            Check.state(file.read(ByteBuffer.wrap(start), 0) == bytes, "short read");
        }
        return start;
    }
}
