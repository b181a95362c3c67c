package io.neurocache.predict.eviction;

import io.neurocache.base.FetchCost;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the learned policy in a {@link Guard} that limits the damage when the model performs
 * poorly. S3-FIFO and LRU run in {@linkplain ShadowCache shadow caches}, which simulate those
 * policies on a sample of the keys. If either policy clearly outperforms the real cache on the same
 * keys, that policy takes over eviction. The learned policy then moves to a shadow cache and keeps
 * training until it is clearly ahead again.
 *
 * <p>Switching is cheap because the new policy inherits the cached objects (see {@link
 * TakeoverPolicy}). Initially every key is sampled, and the sampling rate is halved each time the
 * shadow LRU cache exceeds 2,048 objects. The S3-FIFO and LRU shadow caches use 0.1 MB each, and
 * the learned policy's shadow cache uses 4 MB.
 */
final class GuardedPolicy implements Policy {
    private final PolicyConfig config;
    private final LearnedPolicy learned;
    private final Guard guard;
    private final ShadowCache s3fifo;
    private long capacity;
    private int sampledBits;

    /**
     * The IDs of the victims that have been neither removed nor hit since they were chosen. There
     * can be several, because threads remove their victims concurrently.
     */
    private final BitSet chosen = new BitSet();

    /**
     * The fallback policy that currently chooses victims, or null while the learned policy is in
     * control.
     */
    private @Nullable TakeoverPolicy takeoverPolicy;

    private @Nullable ShadowCache learnedShadow;

    GuardedPolicy(PolicyConfig config) {
        this.config = config;
        guard = new Guard();
        capacity = config.capacity();
        learned = new LearnedPolicy(config);
        s3fifo = new ShadowCache(new S3FifoPolicy(capacity), capacity);
    }

    @Override
    public boolean admit(long hash, long bytes, float priceFactor) {
        boolean admitted;
        if (takeoverPolicy == null) {
            admitted = learned.admit(hash, bytes, priceFactor);
            compare(hash, bytes, priceFactor, false);
        } else {
            learned.miss(hash, bytes, priceFactor);
            // Update the shadow caches first, because a ShadowMirror copies its shadow cache's
            // decision.
            compare(hash, bytes, priceFactor, false);
            admitted = takeoverPolicy.admit(hash, bytes, priceFactor);
        }
        decide();
        return admitted;
    }

    @Override
    public void added(int id, long hash, long bytes) {
        learned.added(id, hash, bytes);
        if (takeoverPolicy != null) {
            takeoverPolicy.added(id, hash, bytes);
        }
    }

    @Override
    public void hit(int id) {
        int node = learned.objects.nodeOf(id);
        if (node == NONE) {
            return;
        }
        chosen.clear(id);
        learned.hit(id);
        long hash = learned.objects.hash(node);
        long bytes = learned.objects.bytes(node);
        if (takeoverPolicy != null) {
            if (takeoverPolicy.knows(id)) {
                takeoverPolicy.hit(id);
            } else {
                takeoverPolicy.adopt(id, hash, bytes);
            }
        }
        AccessHistories histories = learned.objects.histories;
        compare(hash, bytes, histories.priceFactor(node), true);
        decide();
    }

    @Override
    public void removed(int id) {
        int node = learned.objects.nodeOf(id);
        if (id >= 0 && chosen.get(id)) {
            chosen.clear(id);
        } else if (node != NONE) {
            removeFromShadows(learned.objects.hash(node));
        }
        learned.removed(id);
        if (takeoverPolicy != null) {
            takeoverPolicy.removed(id);
        }
    }

    /**
     * Keeps the comparison fair when an object is removed regardless of the policy, as by a purge.
     */
    private void removeFromShadows(long hash) {
        learned.objects.evictionAge.forget(hash);
        s3fifo.forget(hash);
        if (learnedShadow != null) {
            learnedShadow.forget(hash);
        }
    }

    @Override
    public int victim() {
        int victim = chooseVictim();
        if (victim != NONE) {
            chosen.set(victim);
        }
        return victim;
    }

    private int chooseVictim() {
        TakeoverPolicy other = takeoverPolicy;
        if (other == null) {
            return learned.victim();
        }
        long unknown = learned.objects.cachedBytes() - other.knownBytes();
        int victim = NONE;
        if (unknown > 0 && !other.sparesUnknown(unknown)) {
            // To find an object that is unknown to the fallback policy, it is enough to check the
            // oldest object in each class. All known objects are newer, because they were requested
            // after the takeover.
            victim = oldest(id -> !other.knows(id));
        }
        victim = victim == NONE ? other.victim() : victim;
        return victim == NONE ? oldest(_ -> true) : victim;
    }

    @Override
    public void setCapacity(long bytes) {
        if (bytes == capacity) {
            return;
        }
        capacity = bytes;
        learned.setCapacity(bytes);
        if (takeoverPolicy != null) {
            takeoverPolicy.setCapacity(bytes);
        }
        resample();
    }

    @Override
    public Optional<GuardStats> guardStats() {
        return Optional.of(guard.stats(config.agent().weights().updates()));
    }

    /**
     * Examines the oldest object in each class and returns the ID of the least recently used
     * eligible object, or {@code NONE} if no candidate is eligible.
     */
    private int oldest(IntPredicate eligible) {
        ObjectTable objects = learned.objects;
        int found = NONE;
        int age = -1;
        for (int index = 0; index < ObjectTable.CLASSES; index++) {
            int node = objects.oldest(index);
            if (node != NONE && eligible.test(objects.idOf(node))) {
                int candidateAge = objects.age(node);
                if (candidateAge > age) {
                    age = candidateAge;
                    found = objects.idOf(node);
                }
            }
        }
        return found;
    }

    private void compare(long hash, long bytes, float priceFactor, boolean hit) {
        EvictionAge lru = learned.objects.evictionAge;
        if (!lru.wasSampled()) {
            return;
        }
        double weight =
                FetchCost.DEFAULT.of(1, (double) bytes) * Math.max(priceFactor, Float.MIN_NORMAL);
        guard.request(weight, hit);
        boolean s3fifoHit = s3fifo.request(hash, bytes, priceFactor);
        boolean learnedHit =
                learnedShadow != null && learnedShadow.request(hash, bytes, priceFactor);
        if (!hit && learned.objects.isCached(learned.objects.find(hash))) {
            // The cached response has expired, so no other policy could have served it either.
            return;
        }
        if (lru.wasHit()) {
            guard.hit(Expert.LRU, weight);
        }
        if (s3fifoHit) {
            guard.hit(Expert.S3FIFO, weight);
        }
        if (learnedHit) {
            guard.hit(Expert.LEARNED, weight);
        }
    }

    private void decide() {
        EvictionAge lru = learned.objects.evictionAge;
        if (lru.sampledBits() != sampledBits) {
            resample();
            guard.restart();
        }
        Expert before = guard.live();
        Expert now = guard.decide(lru.requests() / (1L << sampledBits));
        if (now != before) {
            switchTo(now);
        }
    }

    /** Hands control to the given strategy without evicting any objects. */
    void switchTo(Expert to) {
        s3fifo.onEviction(null);
        takeoverPolicy =
                switch (to) {
                    case LEARNED -> null;
                    case S3FIFO ->
                            sampledBits == 0
                                    ? new ShadowMirror(s3fifo, learned.objects)
                                    : new S3FifoPolicy(capacity);
                    case LRU -> new LruPolicy();
                };
        if (to == Expert.LEARNED) {
            learnedShadow = null;
        } else if (learnedShadow == null) {
            long share = Math.max(1, capacity >> sampledBits);
            var small = new PolicyConfig(share, config.seed(), config.agent());
            learnedShadow = new ShadowCache(new LearnedPolicy(small), share);
        }
    }

    /**
     * Adjusts the other shadow caches to match the shadow LRU cache's sampling rate and capacity.
     */
    private void resample() {
        sampledBits = learned.objects.evictionAge.sampledBits();
        long mask = (1L << sampledBits) - 1;
        s3fifo.thin(mask, capacity >> sampledBits);
        if (learnedShadow != null) {
            learnedShadow.thin(mask, capacity >> sampledBits);
        }
        if (takeoverPolicy instanceof ShadowMirror && sampledBits > 0) {
            switchTo(Expert.S3FIFO);
        }
    }

    /**
     * A policy that mirrors a shadow cache. The shadow cache must receive the requests for every
     * key, not just a sample. The policy admits whatever the shadow cache admits, and evicts
     * objects that are not in the shadow cache. The two caches soon have the same contents, after
     * which the real cache performs as if the shadow's policy had always been in control. A fresh
     * instance of that policy would start from different contents and might never reach the same
     * state.
     */
    private static final class ShadowMirror implements TakeoverPolicy {
        private static final int MIN_QUEUE = 64;

        private final ShadowCache shadow;
        private final ObjectTable objects;

        /** A ring buffer with the hashes of objects that the shadow cache has evicted. */
        private long[] victims = new long[MIN_QUEUE];

        private int from;
        private int count;

        ShadowMirror(ShadowCache shadow, ObjectTable objects) {
            this.shadow = shadow;
            this.objects = objects;
            queueUnshadowed();
            shadow.onEviction(this::queue);
        }

        @Override
        public boolean admit(long hash, long bytes, float priceFactor) {
            return shadow.holds(hash);
        }

        @Override
        public void added(int id, long hash, long bytes) {
            if (!shadow.holds(hash)) {
                queue(hash);
            }
        }

        @Override
        public void hit(int id) {
            // Nothing to do, because the shadow cache already receives every request.
        }

        @Override
        public void removed(int id) {
            // Nothing to do, because victim() skips objects that are no longer cached.
        }

        @Override
        public int victim() {
            for (; count > 0; from = (from + 1) % victims.length, count--) {
                int node = objects.find(victims[from]);
                if (node != ObjectTable.NONE
                        && objects.isCached(node)
                        && !shadow.holds(victims[from])) {
                    return objects.idOf(node);
                }
            }
            return NONE;
        }

        @Override
        public boolean knows(int id) {
            return true;
        }

        @Override
        public long knownBytes() {
            return objects.cachedBytes();
        }

        private void queue(long hash) {
            if (count >= MIN_QUEUE + 2 * objects.cached()) {
                // Rebuild the queue, because most of its entries refer to objects that have already
                // left the cache.
                queueUnshadowed();
            }
            if (count == victims.length) {
                // Copy the ring into both halves of the new array, so that the queue becomes
                // contiguous from its current start.
                victims = Arrays.copyOf(victims, count * 2);
                System.arraycopy(victims, 0, victims, count, count);
            }
            victims[(from + count++) % victims.length] = hash;
        }

        private void queueUnshadowed() {
            count = 0;
            for (int index = 0; index < ObjectTable.CLASSES; index++) {
                for (int node = objects.oldest(index);
                        node != Policy.NONE;
                        node = objects.newer(node)) {
                    if (!shadow.holds(objects.hash(node))) {
                        queue(objects.hash(node));
                    }
                }
            }
        }
    }
}
