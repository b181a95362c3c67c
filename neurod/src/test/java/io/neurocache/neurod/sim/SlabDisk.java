package io.neurocache.neurod.sim;

import io.neurocache.base.Check;
import io.neurocache.base.Crc32c;
import io.neurocache.edge.EdgeCore;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.slab.Reclaimer;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds a host's slab files across restarts, and simulates how kills and power failures affect
 * them. Single-threaded.
 */
final class SlabDisk {
    private static final int BLOCK_BYTES = 4096;
    private static final int SEED_OFFSET = 24;
    private static final int CHECKSUM_OFFSET = 44;

    /** The slab fills its file from the start, and most simulations store less than this. */
    private static final int TYPICAL_BYTES = 2 << 20;

    private static final int FILE_BYTES = Math.toIntExact(SlabConfig.MIN_SIZE_BYTES);

    private static final MemorySegment UNUSED = MemorySegment.ofArray(new byte[BLOCK_BYTES]);

    /** The contents of an empty slab. */
    private static byte @Nullable [] empty;

    private final Path directory;
    private final SimRandom random;
    private final int simulatedBytes;

    /** The start of the file as it is on the disk; null if that is the same as in memory. */
    private byte @Nullable [] synced;

    /** The start of the file at an earlier time. */
    private byte @Nullable [] backup;

    private boolean isAbandoned;

    /**
     * Creates an empty slab. It overwrites that of an earlier run, which is faster than a new file.
     *
     * @param isWhole whether to simulate the whole file, which is slower than simulating its start
     */
    SlabDisk(Path directory, SimRandom random, boolean isWhole) throws IOException {
        this.directory = directory;
        this.random = random;
        this.simulatedBytes = isWhole ? FILE_BYTES : TYPICAL_BYTES;
        if (!Files.exists(file())) {
            Slab.open(SlabConfig.of(file(), SlabConfig.MIN_SIZE_BYTES), Reclaimer.NEVER).close();
        }
        write(empty(this));

        Files.deleteIfExists(Path.of(file() + ".marks"));
    }

    private static byte[] empty(SlabDisk created) throws IOException {
        if (empty == null) {
            empty = created.read(FILE_BYTES);
            clearHashSeed(empty);
        }
        return empty;
    }

    /**
     * Replaces the superblock's random seed, because the eviction policy's decisions depend on the
     * hashes of the keys.
     */
    private static void clearHashSeed(byte[] slab) {
        Arrays.fill(slab, SEED_OFFSET, SEED_OFFSET + 2 * Long.BYTES, (byte) 0);
        ByteBuffer superblock = ByteBuffer.wrap(slab).order(ByteOrder.LITTLE_ENDIAN);
        superblock.putInt(CHECKSUM_OFFSET, Crc32c.of(superblock.slice(0, CHECKSUM_OFFSET)));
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

    /** Simulates the kernel writing dirty pages to disk. */
    void writeBack() throws IOException {
        synced = read(simulatedBytes);
    }

    /** Writes the start of the mapped file, or all of it, to disk. */
    void sync(MemorySegment start) {
        Check.state(
                start.byteSize() <= simulatedBytes
                        || start.asSlice(simulatedBytes, BLOCK_BYTES).mismatch(UNUSED) < 0,
                "the slab uses more of its file than is simulated");
        if (synced != null && !isAbandoned) {
            MemorySegment.copy(
                    start,
                    0,
                    MemorySegment.ofArray(synced),
                    0,
                    Math.min(start.byteSize(), simulatedBytes));
        }
    }

    /** Releases the slab of a killed process without marking it as cleanly closed. */
    void abandon(EdgeCore edge) throws IOException {
        byte[] superblock = read(BLOCK_BYTES);
        isAbandoned = true;
        edge.close();
        isAbandoned = false;
        write(superblock);
    }

    /** Copies the file, whether it is open or not. */
    void backUp() throws IOException {
        backup = read(simulatedBytes);
    }

    boolean hasBackup() {
        return backup != null;
    }

    /** Replaces the closed file by its last copy. */
    void restoreBackup() throws IOException {
        write(Objects.requireNonNull(backup));
        synced = null;
    }

    /** Reverts the unsynced changes in all, some or none of the blocks. */
    void losePower() throws IOException {

        if (synced == null) {
            return;
        }
        int lostPermille = Math.clamp(random.between(-300, 1_500), 0, 1_000);
        byte[] blocks = read(simulatedBytes);
        for (int at = 0; at < simulatedBytes; at += BLOCK_BYTES) {
            if (random.chance(lostPermille)) {
                System.arraycopy(synced, at, blocks, at, BLOCK_BYTES);
            }
        }
        write(blocks);
        synced = null;
    }

    private void write(byte[] start) throws IOException {
        try (FileChannel file = FileChannel.open(file(), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(start), 0);
        }
    }

    private byte[] read(int bytes) throws IOException {
        byte[] start = new byte[bytes];
        try (FileChannel file = FileChannel.open(file())) {
            Check.state(file.read(ByteBuffer.wrap(start), 0) == bytes, "short read");
        }
        return start;
    }
}
