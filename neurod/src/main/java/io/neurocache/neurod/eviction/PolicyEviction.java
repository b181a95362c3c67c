package io.neurocache.neurod.eviction;

import io.neurocache.edge.config.OriginCost;
import io.neurocache.edge.insight.EvictionPolicy;
import io.neurocache.edge.insight.ObjectWords;
import io.neurocache.edge.insight.ReadBuffer;
import io.neurocache.neurod.config.CacheObjective;
import io.neurocache.predict.eviction.GuardStats;
import io.neurocache.predict.eviction.LearningPolicy;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.Reviewable;
import io.neurocache.predict.eviction.SlabPolicy;
import io.neurocache.predict.eviction.ValueTables;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Runs a single-threaded policy behind a lock that hits never wait for. Hits go to a {@link
 * ReadBuffer}, which the next holder of the lock drains. It is also drained before an object is
 * added, removed or chosen as victim, so the policy sees events almost in their actual order.
 *
 * <p>Each object's two words hold its size and whether the policy knows it, because a buffered hit
 * may be processed after its object was removed. Safe from any thread.
 */
public final class PolicyEviction implements EvictionPolicy {
    private static final int BYTES = 0;
    private static final int MEMBER = 1;

    /** Takes about a millisecond. */
    private static final int MAX_LOST_A_CALL = 1024;

    private final ObjectWords words;
    private final CacheObjective objective;
    private final ReentrantLock lock = new ReentrantLock();
    private final ReadBuffer readBuffer = new ReadBuffer();
    private final IntConsumer hitConsumer = this::applyHit;

    /** Differs in each process, as the words may be in a file that outlives it. */
    private final long member = ThreadLocalRandom.current().nextLong() | 1;

    // Guarded by the lock.
    private final Policy policy;
    private final SlabPolicy inSlab;
    private final OriginWeights originWeights;

    /**
     * Creates the adapter for an empty policy, which must not be used elsewhere.
     *
     * @param objective that the policy was created for
     * @param originWeights with the weights that the policy was created with
     * @param slabBytes the size of the slab
     */
    public PolicyEviction(
            ObjectWords words,
            Policy policy,
            CacheObjective objective,
            OriginWeights originWeights,
            long slabBytes) {
        this.words = words;
        this.objective = objective;
        this.policy = policy;
        this.originWeights = originWeights;
        this.inSlab = new SlabPolicy(policy, slabBytes);
    }

    @Override
    public boolean admit(long keyHash, long bytes, long fetchNanos, OriginCost cost) {
        lock.lock();
        try {
            readBuffer.drain(hitConsumer);
            return inSlab.admit(
                    keyHash,
                    bytes,
                    objective.missCost(fetchNanos, cost.priceOfMillionFetches(bytes)),
                    originWeights.group(cost.busyHours()));
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void added(int id, long keyHash, long bytes) {
        lock.lock();
        try {
            readBuffer.drain(hitConsumer);
            remove(id);
            words.word(id, BYTES, bytes);
            words.word(id, MEMBER, member);
            inSlab.added(id, keyHash, bytes);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void hit(int id) {
        if (readBuffer.record(id) && lock.tryLock()) {
            try {
                readBuffer.drainOwn(hitConsumer);
            } finally {
                lock.unlock();
            }
        }
    }

    private void applyHit(int id) {
        if (isMember(id)) {
            inSlab.hit(id);
        }
    }

    @Override
    public void removed(int id) {
        lock.lock();
        try {
            readBuffer.drain(hitConsumer);
            remove(id);
        } finally {
            lock.unlock();
        }
    }

    private void remove(int id) {
        if (isMember(id)) {
            words.word(id, MEMBER, 0);
            inSlab.removed(id, words.word(id, BYTES));
        }
    }

    @Override
    public int victim() {
        lock.lock();
        try {
            readBuffer.drain(hitConsumer);
            return skipLost(inSlab::victim);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public int surplus(long bytes) {
        lock.lock();
        try {
            return skipLost(() -> inSlab.surplus(bytes));
        } finally {
            lock.unlock();
        }
    }

    /** Drops the named objects whose disk has failed. Their words are lost with it. */
    private int skipLost(IntSupplier named) {
        for (int i = 0; i < MAX_LOST_A_CALL; i++) {
            int victim = named.getAsInt();
            if (victim == NONE || isMember(victim)) {
                return victim;
            }
            inSlab.lost(victim);
        }
        return NONE;
    }

    /** Returns the comparison with the fixed policies, if the policy is guarded by them. */
    public Optional<GuardStats> guardStats() {
        return locked(policy::guardStats);
    }

    /**
     * Returns the learned state; empty if the policy does not learn or its state is not worth
     * saving.
     */
    Optional<ValueTables> tables() {
        return policy instanceof LearningPolicy learning
                ? locked(learning::tables)
                : Optional.empty();
    }

    /** Returns the part that an agent corrects, for any thread; empty for a fixed policy. */
    Optional<Reviewable> corrections() {
        return policy instanceof LearningPolicy learning
                ? Optional.of(new LockedCorrections(learning.corrections()))
                : Optional.empty();
    }

    private <T> T locked(Supplier<T> work) {
        lock.lock();
        try {
            return work.get();
        } finally {
            lock.unlock();
        }
    }

    private final class LockedCorrections implements Reviewable {
        private final Reviewable corrections;

        LockedCorrections(Reviewable corrections) {
            this.corrections = corrections;
        }

        @Override
        public boolean needsReview() {
            return locked(corrections::needsReview);
        }

        @Override
        public Review review(int max) {
            return locked(() -> corrections.review(max));
        }

        @Override
        public void correct(long hash, float hitsPerEvictionAge) {
            lock.lock();
            try {
                readBuffer.drain(hitConsumer);
                corrections.correct(hash, hitsPerEvictionAge);
            } finally {
                lock.unlock();
            }
        }
    }

    private boolean isMember(int id) {
        return words.word(id, MEMBER) == member;
    }
}
