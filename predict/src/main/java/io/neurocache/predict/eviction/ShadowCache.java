package io.neurocache.predict.eviction;

import io.neurocache.base.Check;
import io.neurocache.slab.OffHeapTable;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A cache simulation without contents. It shows how many hits a policy would have had, also for a
 * sample of the keys and a proportional share of the capacity (Waldspurger, Garthwaite,
 * Saemundsson, Ahmad, "Cache modeling and optimization using miniature simulations", USENIX ATC
 * 2017). An object larger than the shadow's capacity is always a miss.
 */
public final class ShadowCache {
    private final Policy policy;
    private final HashIndex index = new HashIndex();
    private final OffHeapTable bytesOf = new OffHeapTable(Long.BYTES);

    /** Free ids, linked by their number + 1; 0 ends the list. */
    private final OffHeapTable nextFree = new OffHeapTable(Integer.BYTES);

    private @Nullable LongConsumer onEviction;
    private int firstFree;
    private int ids;
    private long used;
    private long capacity;

    /** Creates an empty cache, with a policy of the same capacity. */
    public ShadowCache(Policy policy, long capacity) {
        this.policy = policy;
        this.capacity = capacity;
    }

    /** Simulates a request whose miss costs 1, without a group. */
    boolean request(long hash, long bytes) {
        return request(hash, bytes, 1, GroupWeights.NONE);
    }

    /** Simulates a request and returns whether it is a hit. */
    public boolean request(long hash, long bytes, float cost, int group) {
        int id = index.find(hash);
        if (id != HashIndex.NONE) {
            policy.hit(id);
            return true;
        }
        if (bytes <= capacity && policy.admit(hash, bytes, cost, group)) {
            makeRoom(bytes);
            int added = allocate();
            index.put(hash, added);
            bytesOf.putLong(added, 0, bytes);
            used += bytes;
            policy.added(added, hash, bytes);
        }
        return false;
    }

    /** Returns whether an object is cached. */
    public boolean holds(long hash) {
        return index.find(hash) != HashIndex.NONE;
    }

    /** Sets the listener that receives the hash of each evicted object, or removes it. */
    void onEviction(@Nullable LongConsumer listener) {
        onEviction = listener;
    }

    /** Changes the capacity. */
    void capacity(long bytes) {
        capacity = Math.max(1, bytes);
        policy.setCapacity(capacity);
        makeRoom(0);
    }

    /** Drops objects whose hash has a bit of the mask set, and changes the capacity. */
    void thin(long mask, long bytes) {
        for (int id = 0; id < ids; id++) {
            if (bytesOf.getLong(id, 0) > 0 && (index.hash(id) & mask) != 0) {
                remove(id);
            }
        }
        capacity(bytes);
    }

    private void makeRoom(long bytes) {
        while (used + bytes > capacity) {
            int victim = policy.victim();
            Check.invariant(bytesOf.getLong(victim, 0) > 0, "the victim is not cached: id", victim);
            remove(victim);
        }
    }

    private void remove(int id) {
        index.remove(id);
        used -= bytesOf.getLong(id, 0);
        bytesOf.putLong(id, 0, 0);
        nextFree.putInt(id, 0, firstFree);
        firstFree = id + 1;
        policy.removed(id);
        if (onEviction != null) {
            onEviction.accept(index.hash(id));
        }
    }

    private int allocate() {
        if (firstFree == 0) {
            return ids++;
        }
        int id = firstFree - 1;
        firstFree = nextFree.getInt(id, 0);
        return id;
    }
}
