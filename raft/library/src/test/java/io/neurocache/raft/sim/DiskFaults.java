package io.neurocache.raft.sim;

/**
 * Damages data that a {@link SimStorage} has synced. It spares records whose damage recovery could
 * not distinguish from a torn write. Single-threaded.
 *
 * @param image what the disk holds now
 * @param isIdle whether no write is queued
 */
record DiskFaults(DiskImage image, boolean isIdle) {
    /**
     * Flips a bit in the snapshot.
     *
     * @return false if no snapshot exists
     */
    boolean flipSnapshotBit() {
        image.isSnapshotBad |= image.snapshot.lastIncludedIndex() > 0;
        return image.isSnapshotBad;
    }

    /**
     * Flips a bit in a synced record.
     *
     * @return false if no record is older than the last write
     */
    boolean flipBit(SimRandom random) {
        long last = lastSealed();
        if (last < image.firstIndex) {
            return false;
        }
        image.bad[random.between((int) image.firstIndex, (int) last)] = true;
        return true;
    }

    /**
     * Simulates a misdirected write: the record that it hit is lost, and its own place stays empty.
     * The server does not notice.
     *
     * @return false if fewer than two records can be damaged without looking like a torn write
     */
    boolean misdirect(SimRandom random) {
        long last = lastSealed();
        if (last <= image.firstIndex) {
            return false;
        }
        int meant = random.between((int) image.firstIndex + 1, (int) last);
        int hit = random.between((int) image.firstIndex, meant - 1);
        image.bad[meant] = true;
        image.bad[hit] = true;
        return true;
    }

    /** Seals the log if it is idle. Returns the last record that no crash can have torn. */
    private long lastSealed() {
        if (!isIdle) {
            return lastBeforeTheLastWrite();
        }
        image.sealedIndex = image.lastIndex;
        return image.lastIndex;
    }

    private long lastBeforeTheLastWrite() {
        long index = image.lastIndex;
        if (index < image.firstIndex) {
            return 0;
        }
        int lastWrite = image.writes[(int) image.lastIndex];
        while (index >= image.firstIndex && image.writes[(int) index] == lastWrite) {
            index--;
        }
        return index;
    }
}
