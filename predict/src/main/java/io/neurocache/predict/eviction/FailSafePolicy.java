package io.neurocache.predict.eviction;

import io.neurocache.base.Check;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs another policy, and permanently replaces it with LRU if it throws or chooses a victim that
 * is not cached. A policy only improves the hit ratio, so a bug in it must not stop the cache.
 *
 * <p>A failed policy is never called again, because its tables may be inconsistent. This class
 * therefore keeps its own record of the cached objects, which takes one bit for each ID. LRU takes
 * them over in the order of their IDs, in time proportional to their number, and learns their real
 * order from later hits. This class is not thread-safe.
 */
@SuppressWarnings("CatchingUnchecked") // Containing bugs is the purpose of this class.
public final class FailSafePolicy implements Policy {
    private final BitSet cached = new BitSet();
    private final Consumer<Throwable> onFailure;
    private Policy policy;

    /**
     * Wraps a policy that does not contain any objects yet.
     *
     * @param onFailure receives the error after LRU has taken over
     */
    public FailSafePolicy(Policy policy, Consumer<Throwable> onFailure) {
        this.policy = policy;
        this.onFailure = onFailure;
    }

    @Override
    public boolean admit(long hash, long bytes, float priceFactor) {
        try {
            return policy.admit(hash, bytes, priceFactor);
        } catch (RuntimeException | Error e) {
            fallBack(e);
            return true;
        }
    }

    @Override
    public void added(int id, long hash, long bytes) {
        cached.set(id);
        try {
            policy.added(id, hash, bytes);
        } catch (RuntimeException | Error e) {
            fallBack(e);
        }
    }

    @Override
    public void hit(int id) {
        try {
            policy.hit(id);
        } catch (RuntimeException | Error e) {
            fallBack(e);
        }
    }

    @Override
    public void removed(int id) {
        cached.clear(id);
        try {
            policy.removed(id);
        } catch (RuntimeException | Error e) {
            fallBack(e);
        }
    }

    @Override
    public void setCapacity(long bytes) {
        try {
            policy.setCapacity(bytes);
        } catch (RuntimeException | Error e) {
            fallBack(e);
        }
    }

    @Override
    public int victim() {
        try {
            int victim = policy.victim();
            Check.invariant(
                    victim == NONE || cached.get(victim),
                    "the policy chose a victim that is not cached",
                    victim);
            return victim;
        } catch (RuntimeException | Error e) {
            fallBack(e);
            return policy.victim();
        }
    }

    @Override
    public Optional<GuardStats> guardStats() {
        return policy.guardStats();
    }

    private void fallBack(Throwable cause) {
        var lru = new LruPolicy();
        // Neither the hash nor the size of an object affects the decisions of LRU.
        cached.stream().forEach(id -> lru.added(id, /* hash= */ 0, /* bytes= */ 1));
        policy = lru;
        onFailure.accept(cause);
    }
}
