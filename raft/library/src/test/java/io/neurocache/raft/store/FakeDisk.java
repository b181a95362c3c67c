package io.neurocache.raft.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/** A {@link MemoryDisk} for tests outside this package. This class is thread-safe. */
public final class FakeDisk {
    private final MemoryDisk disk = new MemoryDisk();

    /** Opens storage on this disk. Only the lock is in the real directory. */
    public RaftStorage open(
            Path directory, StorageConfig config, StorageListener listener, LongSupplier nanoClock)
            throws IOException {
        return RaftStorage.open(disk, directory, config, _ -> false, listener, nanoClock);
    }

    /** Fills the disk. */
    public void fill() {
        leave(0);
    }

    /** Fills the disk except for some space. */
    public void leave(long bytes) {
        disk.setCapacity(disk.usedBytes() + bytes);
    }

    /** Returns the size of all files. */
    public long usedBytes() {
        return disk.usedBytes();
    }

    /** Frees space again. */
    public void empty() {
        disk.setCapacity(Long.MAX_VALUE);
    }

    /** Blocks or unblocks writes. */
    public void setSilent(boolean silent) {
        disk.setSilent(silent);
    }
}
