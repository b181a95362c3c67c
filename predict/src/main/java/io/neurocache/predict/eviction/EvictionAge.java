package io.neurocache.predict.eviction;

import io.neurocache.base.OffHeapTable;

/**
 * Estimates the eviction age, which is the number of requests that an LRU cache of the same
 * capacity would serve before evicting an unused object. The learned policy uses the eviction age
 * as its unit of time.
 *
 * <p>The estimate is a moving average of the ages at which objects are evicted from a shadow cache,
 * a simulated LRU cache that stores no content. The shadow cache tracks at most 2,048 objects of
 * about 50 bytes each, sampled by hash. The sampling rate is halved whenever that limit is
 * exceeded, and is raised again if a capacity change leaves too few objects in the sample.
 */
final class EvictionAge {
    private static final int MAX_OBJECTS = 2_048;
    private static final int MIN_OBJECTS = MAX_OBJECTS / 4;
    private static final double WEIGHT = 0.01;
    private static final double MIN_AGE = 4;
    private static final double INITIAL_AGE = 8;

    private final Ghosts shadow = new Ghosts();
    private long capacity;
    private final OffHeapTable lastOf = new OffHeapTable(Long.BYTES);

    /** The number of low-order hash bits that must be zero for an object to be sampled. */
    private int sampledBits;

    private boolean sampled;
    private boolean hit;
    private double requests;
    private boolean known;

    EvictionAge(long capacity) {
        this.capacity = capacity;
    }

    void request(long hash, long bytes, long now) {
        if (!known) {
            requests = Math.max(INITIAL_AGE, (double) now);
        }
        sampled = (hash & mask()) == 0 && bytes <= sampledCapacity();
        hit = false;
        if (!sampled) {
            return;
        }
        int node = shadow.find(hash);
        hit = node != Ghosts.NONE;
        if (node == Ghosts.NONE) {
            while (shadow.bytes() + bytes > sampledCapacity()) {
                evictOldest(now);
            }
            node = shadow.add(hash, bytes);
            if (shadow.count() > MAX_OBJECTS) {
                thin();
            }
        } else {
            shadow.touch(node);
        }
        lastOf.putLong(node, 0, now);
    }

    /**
     * Changes the capacity. Shrinking causes evictions that lower the estimate immediately, whereas
     * growing affects the estimate only after the shadow cache has filled up again.
     */
    void capacity(long bytes, long now) {
        capacity = bytes;
        while (shadow.bytes() > sampledCapacity()) {
            evictOldest(now);
        }
        while (sampledBits > 0 && shadow.count() < MIN_OBJECTS) {
            sampledBits--;
        }
    }

    /**
     * Returns whether the last requested object is in the sample. An object that is too large for
     * the shadow cache is not, because a real LRU cache might have held it.
     */
    boolean wasSampled() {
        return sampled;
    }

    /** Returns whether the last request was a hit in the shadow cache. */
    boolean wasHit() {
        return hit;
    }

    /** Returns the number of low bits that are 0 in every sampled hash. */
    int sampledBits() {
        return sampledBits;
    }

    /** Returns the eviction age in requests. */
    float requests() {
        return (float) Math.min(AccessHistories.MAX_AGE, requests);
    }

    /** Removes an object from the shadow cache, if it is there. */
    void forget(long hash) {
        int node = shadow.find(hash);
        if (node != Ghosts.NONE) {
            shadow.remove(node);
        }
    }

    private void evictOldest(long now) {
        int node = shadow.oldest();
        double age = (double) (now - lastOf.getLong(node, 0));
        double mean = known ? requests + WEIGHT * (age - requests) : age;
        requests = Math.max(MIN_AGE, mean);
        known = true;
        shadow.remove(node);
    }

    private void thin() {
        sampledBits++;
        for (int node = shadow.oldest(); node != Ghosts.NONE; ) {
            int next = shadow.newer(node);
            if ((shadow.hash(node) & mask()) != 0) {
                shadow.remove(node);
            }
            node = next;
        }
    }

    private long sampledCapacity() {
        return capacity >> sampledBits;
    }

    private long mask() {
        return (1L << sampledBits) - 1;
    }
}
