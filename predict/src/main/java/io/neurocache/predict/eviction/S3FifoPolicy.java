package io.neurocache.predict.eviction;

import io.neurocache.base.OffHeapTable;

/**
 * The S3-FIFO policy (Yang, Zhang, Qiu, Yue, Rashmi, "FIFO queues are all you need for cache
 * eviction", SOSP 2023, section 4). It uses a small queue for new objects, a main queue for objects
 * that have proven popular, and a ghost queue that remembers recently evicted keys.
 *
 * <p>As in the authors' simulator, the small queue gets 10% of the capacity in bytes, and new
 * objects that are larger than that are rejected. The ghost queue remembers objects whose sizes add
 * up to 90% of the capacity.
 */
final class S3FifoPolicy implements TakeoverPolicy {
    private static final int SMALL = 0;
    private static final int MAIN = 1;

    /**
     * The number of hits that an object needs in the small queue to be promoted to the main queue.
     */
    private static final int PROMOTED = 2;

    private static final int MAX_FREQUENCY = 3;

    private final Lists queues = new Lists(2);
    private final Ghosts ghosts = new Ghosts();
    private long smallBytes;
    private long mainBytes;
    private final OffHeapTable frequency = new OffHeapTable(1);
    private final OffHeapTable hashes = new OffHeapTable(Long.BYTES);

    S3FifoPolicy(long capacity) {
        setCapacity(capacity);
    }

    @Override
    public boolean admit(long hash, long bytes, float priceFactor) {
        int ghost = ghosts.find(hash);
        if (ghost == Ghosts.NONE) {
            return bytes <= smallBytes;
        }
        // Refresh the ghost so that it is not dropped by the evictions that make room for this
        // object.
        ghosts.touch(ghost);
        return true;
    }

    @Override
    public void added(int id, long hash, long bytes) {
        remember(id, hash);
        int ghost = ghosts.find(hash);
        if (ghost == Ghosts.NONE) {
            queues.add(SMALL, id, bytes);
        } else {
            ghosts.remove(ghost);
            queues.add(MAIN, id, bytes);
        }
    }

    private void remember(int id, long hash) {
        hashes.putLong(id, 0, hash);
        frequency(id, 0);
    }

    @Override
    public void hit(int id) {
        if (queues.contains(id) && frequency(id) < MAX_FREQUENCY) {
            frequency(id, frequency(id) + 1);
        }
    }

    private int frequency(int id) {
        return frequency.getByte(id, 0);
    }

    private void frequency(int id, int count) {
        frequency.putByte(id, 0, (byte) count);
    }

    @Override
    public void removed(int id) {
        int queue = queues.listOf(id);
        if (queue == NONE) {
            return;
        }
        if (queue == SMALL) {
            ghosts.add(hashes.getLong(id, 0), queues.bytesOf(id));
            ghosts.shrink(mainBytes);
        }
        queues.remove(id);
    }

    @Override
    public int victim() {
        while (queues.bytes(MAIN) <= mainBytes && queues.count(SMALL) > 0) {
            int id = queues.oldest(SMALL);
            if (frequency(id) < PROMOTED) {
                return id;
            }
            frequency(id, 0);
            queues.move(MAIN, id);
        }
        return mainVictim();
    }

    @Override
    public boolean knows(int id) {
        return queues.contains(id);
    }

    @Override
    public void adopt(int id, long hash, long bytes) {
        remember(id, hash);
        queues.add(MAIN, id, bytes);
    }

    @Override
    public long knownBytes() {
        return queues.bytes(SMALL) + queues.bytes(MAIN);
    }

    @Override
    public boolean sparesUnknown(long unknownBytes) {
        return queues.bytes(MAIN) + unknownBytes <= mainBytes && queues.count(SMALL) > 0;
    }

    @Override
    public void setCapacity(long bytes) {
        smallBytes = Math.max(1, bytes / 10);
        mainBytes = Math.max(1, bytes - smallBytes);
        ghosts.shrink(mainBytes);
    }

    /**
     * Returns the oldest object in the main queue whose frequency is 0. Objects ahead of it are
     * reinserted with their frequency decremented.
     */
    private int mainVictim() {
        int id = queues.oldest(MAIN);
        while (id != NONE && frequency(id) > 0) {
            frequency(id, frequency(id) - 1);
            queues.move(MAIN, id);
            id = queues.oldest(MAIN);
        }
        return id;
    }
}
