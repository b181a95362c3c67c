package io.neurocache.neurod.prediction.eviction;

import io.neurocache.base.FetchCost;
import io.neurocache.base.OffHeapTable;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.eviction.ReadBuffer;
import io.neurocache.predict.eviction.FailSafePolicy;
import io.neurocache.predict.eviction.GuardStats;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.SlabPolicy;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts a single-threaded eviction {@link Policy} for concurrent use by the edge. Keys are divided
 * into shards by their hash. Each shard has its own policy instance, its own lock and an equal
 * share of the slab (the cache's storage), so threads that store objects in different shards never
 * wait for each other.
 *
 * <p>Recording a hit never blocks. The hit is added to the shard's {@link ReadBuffer}, which the
 * next thread to acquire the lock drains, so the policy sees events in nearly their original order.
 *
 * <p>This class keeps two {@linkplain ObjectWords words} of data per object. The first word holds
 * the object's size. The second holds its <em>place</em>, which consists of the shard index and the
 * object's number within that shard. The place is cleared when the object is removed, so that any
 * hits still in the buffer are ignored.
 *
 * <p>If a shard's policy fails, that shard continues with LRU; see {@link FailSafePolicy}.
 *
 * <p>This class is thread-safe.
 */
public final class PolicyEviction implements EvictionPolicy {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyEviction.class);

    private static final int BYTES = 0;
    private static final int PLACE = 1;

    /**
     * The maximum number of objects that a victim search skips because they were lost in a disk
     * failure. This limits the search to about a millisecond.
     */
    private static final int MAX_LOST_PER_CALL = 1024;

    /**
     * The number of cores that share a shard. A thread that fetches and stores objects holds the
     * shard's lock only about 2% of the time, so a few cores rarely contend for it.
     */
    private static final int CORES_PER_SHARD = 4;

    /**
     * The minimum size of a shard. A shard must be much larger than most objects, and must receive
     * enough requests for its policy to learn from.
     */
    private static final long MIN_SHARD_BYTES = 1L << 30;

    private static final int MAX_SHARDS = 16;

    /**
     * An object is charged to its shard at full size if it is no larger than the shard's size
     * divided by this value.
     */
    private static final int WHOLE_SIZE_PART = 16;

    private final ObjectWords words;

    private final Shard[] shards;
    private final long maxWholeBytes;
    private volatile boolean hasFailed;

    /**
     * A random offset that is added to every stored place. The words may be kept in a file, so the
     * offset prevents values from an earlier process from being mistaken for valid places.
     */
    private final long salt = ThreadLocalRandom.current().nextLong(1L << 48, 1L << 62);

    /**
     * Divides the slab's capacity evenly among {@code shardCount} shards.
     *
     * @param policies creates an empty policy for each shard, given its capacity in bytes
     */
    public PolicyEviction(
            ObjectWords words, long slabBytes, int shardCount, LongFunction<Policy> policies) {
        this.words = words;

        this.shards = new Shard[shardCount];
        this.maxWholeBytes = slabBytes / shardCount / WHOLE_SIZE_PART;
        Arrays.setAll(shards, index -> new Shard(index, slabBytes / shardCount, policies));
    }

    static int shardsFor(int cores, long slabBytes) {
        return Math.clamp(
                Math.min(cores / CORES_PER_SHARD, slabBytes / MIN_SHARD_BYTES), 1, MAX_SHARDS);
    }

    /**
     * Returns the shard for a key. The hash is remixed first, so that the choice is independent of
     * the hash bits that the policies and the slab use.
     */
    private Shard shardOfKey(long keyHash) {
        return shards[
                (int) Math.unsignedMultiplyHigh(keyHash * 0x9E3779B97F4A7C15L, shards.length)];
    }

    /**
     * Returns the number of bytes that an object counts against its shard's capacity. A large
     * object might never fit at full size, so its size is scaled down until the object takes the
     * same fraction of the shard as it takes of the whole slab. When the slab fills up, evictions
     * from all shards make up the difference.
     */
    private long inShard(long bytes) {
        return Math.max(Math.min(bytes, maxWholeBytes), bytes / shards.length);
    }

    private @Nullable Shard shardOf(int id) {
        long index = place(id) >>> Integer.SIZE;
        return index < shards.length ? shards[(int) index] : null;
    }

    private long place(int id) {
        return words.word(id, PLACE) - salt;
    }

    @Override
    public boolean admit(long keyHash, long bytes, FetchCost cost) {
        float priceFactor = cost.priceFactor(bytes);
        Shard shard = shardOfKey(keyHash);
        return shard.locked(() -> shard.inSlab.admit(keyHash, inShard(bytes), priceFactor));
    }

    @Override
    public void added(int id, long keyHash, long bytes) {
        removed(id);
        Shard shard = shardOfKey(keyHash);
        shard.run(() -> shard.add(id, keyHash, inShard(bytes)));
    }

    @Override
    public void hit(int id) {
        Shard shard = shardOf(id);
        if (shard != null && shard.hits.record(id) && shard.lock.tryLock()) {
            try {
                shard.hits.drainOwn(shard.applyHit);
            } finally {
                shard.lock.unlock();
            }
        }
    }

    @Override
    public void removed(int id) {
        Shard shard = shardOf(id);
        if (shard != null) {
            shard.run(() -> shard.remove(id));
        }
    }

    /**
     * Returns a victim from the fullest shard that can provide one. This method is rarely needed,
     * because each shard keeps some space free.
     */
    @Override
    public int victim() {
        return Arrays.stream(shards)
                .map(shard -> Map.entry(shard, shard.locked(shard.inSlab::usedBytes)))
                .sorted(Map.Entry.<Shard, Long>comparingByValue().reversed())
                .mapToInt(entry -> entry.getKey().victim())
                .filter(id -> id != NONE)
                .findFirst()
                .orElse(NONE);
    }

    @Override
    public void reserve(long keyHash, long bytes) {
        Shard shard = shardOfKey(keyHash);
        shard.run(() -> shard.inSlab.reserve(Long.signum(bytes) * inShard(Math.abs(bytes))));
    }

    @Override
    public int surplus(long keyHash, long bytes) {
        Shard shard = shardOfKey(keyHash);
        return shard.locked(() -> shard.skipLost(() -> shard.inSlab.surplus(inShard(bytes))));
    }

    /**
     * Returns statistics that compare the learned policy with the fixed policies, for all shards.
     */
    public Optional<GuardStats> guardStats() {
        return Arrays.stream(shards)
                .flatMap(shard -> shard.locked(shard.policy::guardStats).stream())
                .reduce(GuardStats::plus);
    }

    /** Returns whether LRU has replaced the policy of any shard because of an internal error. */
    boolean hasFailed() {
        return hasFailed;
    }

    private void failed(Throwable cause) {
        hasFailed = true;
        LOG.error("internal error in the eviction policy; using LRU until the next restart", cause);
    }

    /**
     * One partition of the keys, with its own policy. All mutable state except the hit buffer is
     * guarded by the shard's lock.
     */
    private final class Shard {
        final ReentrantLock lock = new ReentrantLock();
        final ReadBuffer hits = new ReadBuffer();
        final IntConsumer applyHit = this::applyHit;
        final FailSafePolicy policy;
        final SlabPolicy inSlab;
        private final long firstPlace;

        /**
         * Maps each shard-local number to its object ID, or to the next free number if the number
         * is unused. Local numbers keep the policy's tables small, whereas global IDs would force
         * every shard to size its tables for all objects. This mapping is not used if there is only
         * one shard.
         */
        private final OffHeapTable ids = new OffHeapTable(Integer.BYTES);

        private int firstFree = 1;

        Shard(int index, long bytes, LongFunction<Policy> policies) {
            policy = new FailSafePolicy(policies.apply(bytes), PolicyEviction.this::failed);
            inSlab = new SlabPolicy(policy, bytes);
            firstPlace = (long) index << Integer.SIZE;
        }

        <T> T locked(Supplier<T> work) {
            lock.lock();
            try {
                hits.drain(applyHit);
                return work.get();
            } finally {
                lock.unlock();
            }
        }

        void run(Runnable work) {
            locked(() -> {
                work.run();
                return true;
            });
        }

        private void applyHit(int id) {
            long place = place(id);
            if (isHere(place)) {
                inSlab.hit((int) place);
            }
        }

        private boolean isHere(long place) {
            return (place - firstPlace) >>> Integer.SIZE == 0;
        }

        void add(int id, long keyHash, long bytes) {
            int number = shards.length == 1 ? id : takeNumber(id);
            words.word(id, BYTES, bytes);
            words.word(id, PLACE, salt + firstPlace + number);
            inSlab.added(number, keyHash, bytes);
        }

        private int takeNumber(int id) {
            int number = firstFree;
            int next = ids.getInt(number, 0);
            firstFree = next == 0 ? number + 1 : next;
            ids.putInt(number, 0, id);
            return number;
        }

        private void releaseNumber(int number) {
            if (shards.length > 1) {
                ids.putInt(number, 0, firstFree);
                firstFree = number;
            }
        }

        void remove(int id) {
            long place = place(id);
            if (isHere(place)) {
                inSlab.removed((int) place, words.word(id, BYTES));
                words.word(id, PLACE, 0);
                releaseNumber((int) place);
            }
        }

        int victim() {
            return locked(() -> skipLost(inSlab::victim));
        }

        /**
         * Takes victims' numbers from the supplier and returns the object ID of the first valid
         * victim, or {@code NONE}. Objects whose words were lost in a disk failure are removed from
         * the policy and skipped.
         */
        int skipLost(IntSupplier named) {
            for (int i = 0; i < MAX_LOST_PER_CALL; i++) {
                int number = named.getAsInt();
                int id = shards.length == 1 || number == NONE ? number : ids.getInt(number, 0);
                if (id == NONE || place(id) == firstPlace + number) {
                    return id;
                }
                inSlab.lost(number);
                releaseNumber(number);
            }
            return NONE;
        }
    }
}
