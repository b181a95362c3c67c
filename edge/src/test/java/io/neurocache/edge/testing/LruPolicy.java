package io.neurocache.edge.testing;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.eviction.ReadBuffer;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;

/**
 * An LRU eviction policy for the edge's tests, which cannot depend on the module with the
 * production policies. It stores a doubly linked list in two off-heap words of each object.
 *
 * <p>A lock guards the list, but a hit never waits for it. Hits go to a {@link ReadBuffer}, and the
 * next thread that has the lock applies them. All are applied before an object is added and before
 * a victim is chosen, so the order is exact except for lost hits.
 *
 * <p>A hit may be applied after its object was removed and the ID was reused. The new object is
 * then promoted once without reason, which is harmless.
 *
 * <p>This class is thread-safe.
 */
public final class LruPolicy implements EvictionPolicy {
    /**
     * Word 0 has both links, the older object in the high half. Word 1 marks objects in the list.
     */
    private static final int LINKS = 0;

    private static final int MEMBER = 1;

    private final ObjectWords words;

    /**
     * Marks the objects that this process has added. The value is random because the file may
     * contain marks from earlier processes.
     */
    private final long member = ThreadLocalRandom.current().nextLong() | 1;

    private final ReentrantLock lock = new ReentrantLock();
    private final ReadBuffer rings = new ReadBuffer();

    // Guarded by the lock.
    private int newest = NONE;
    private int oldest = NONE;

    /** Creates an empty list in the given words, whatever they contain. */
    public LruPolicy(ObjectWords words) {
        this.words = words;
    }

    @Override
    public boolean admit(long keyHash, long bytes, FetchCost cost) {
        return true;
    }

    @Override
    public void added(int id, long keyHash, long bytes) {
        lock.lock();
        try {
            rings.drain(this::promote);
            if (isMember(id)) {
                unlink(id);
            }
            words.word(id, MEMBER, member);
            linkNewest(id);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void hit(int id) {
        if (rings.record(id) && lock.tryLock()) {
            try {
                rings.drainOwn(this::promote);
            } finally {
                lock.unlock();
            }
        }
    }

    @Override
    public void removed(int id) {
        lock.lock();
        try {
            if (isMember(id)) {
                unlink(id);
                words.word(id, MEMBER, 0);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public int victim() {
        lock.lock();
        try {
            rings.drain(this::promote);
            return oldest;
        } finally {
            lock.unlock();
        }
    }

    private void promote(int id) {
        if (isMember(id) && id != newest) {
            unlink(id);
            linkNewest(id);
        }
    }

    private boolean isMember(int id) {
        return words.word(id, MEMBER) == member;
    }

    private void linkNewest(int id) {
        link(id, newest, NONE);
        if (newest == NONE) {
            oldest = id;
        } else {
            link(newest, older(newest), id);
        }
        newest = id;
    }

    private void unlink(int id) {
        int older = older(id);
        int newer = newer(id);
        if (newer == NONE) {
            newest = older;
        } else {
            link(newer, older, newer(newer));
        }
        if (older == NONE) {
            oldest = newer;
        } else {
            link(older, older(older), newer);
        }
    }

    private void link(int id, int older, int newer) {
        words.word(id, LINKS, ((long) older << 32) | (newer & 0xFFFF_FFFFL));
    }

    private int older(int id) {
        return (int) (words.word(id, LINKS) >> 32);
    }

    private int newer(int id) {
        return (int) words.word(id, LINKS);
    }
}
