package io.neurocache.predict.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Properties of every policy. */
class PolicyProperties {
    @Property(tries = 60)
    void aVictimIsAlwaysCachedAndAllCanBeEvicted(
            @ForAll PolicyKind kind,
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 60) int room) {
        PolicyDriver driver = new PolicyDriver(kind, room, seed, true);
        for (int i = 0; i < 600; i++) {
            driver.step();
        }
        while (!driver.cached.isEmpty()) {
            int victim = driver.policy.victim();
            assertEquals(victim, driver.policy.victim(), "repeated calls return the same victim");
            assertTrue(driver.cached.containsValue(victim), "victim " + victim);
            driver.remove(victim);
        }
        assertEquals(Policy.NONE, driver.policy.victim());
    }

    @Property(tries = 30)
    void theSameCallsGiveTheSameVictims(@ForAll PolicyKind kind, @ForAll long seed) {
        PolicyDriver one = new PolicyDriver(kind, 40, seed, true);
        PolicyDriver other = new PolicyDriver(kind, 40, seed, true);
        for (int i = 0; i < 1_000; i++) {
            one.step();
            other.step();
        }
        assertEquals(one.log, other.log);
    }

    @Property(tries = 40)
    void lruMatchesItsNaiveVersion(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 30) int room) {
        PolicyDriver real = new PolicyDriver(PolicyKind.LRU, room, seed, false);
        PolicyDriver naive = new PolicyDriver(new NaiveLru(), room, seed, false);
        for (int i = 0; i < 1_000; i++) {
            real.step();
            naive.step();
        }
        assertEquals(naive.log, real.log);
    }

    @Property(tries = 20)
    void unknownIdsAreIgnored(@ForAll PolicyKind kind, @ForAll @IntRange(min = 0) int id) {
        Policy policy = kind.create(new PolicyConfig(100, 1));
        policy.hit(id);
        policy.removed(id);
        assertEquals(Policy.NONE, policy.victim());
        policy.added(3, 77, 1);
        policy.removed(3);
        policy.removed(3);
        policy.hit(3);
        assertEquals(Policy.NONE, policy.victim());
    }

    @Property(tries = 20)
    void aNewResponseMayBeAddedBeforeTheOldOneIsRemoved(@ForAll PolicyKind kind) {
        Policy policy = kind.create(new PolicyConfig(1_000, 1));
        for (int id = 0; id < 20; id++) {
            policy.added(id, 77, 1);
            policy.removed(id - 1);
            policy.hit(id);
        }
        policy.added(20, 78, 1);
        policy.removed(policy.victim());
        policy.removed(policy.victim());
        assertEquals(Policy.NONE, policy.victim());
    }

    /** An obviously correct LRU. */
    private static final class NaiveLru implements Policy {
        private final SequencedSet<Integer> oldestFirst = new LinkedHashSet<>();

        @Override
        public boolean admit(long hash, long bytes, float priceFactor) {
            return true;
        }

        @Override
        public void added(int id, long hash, long bytes) {
            oldestFirst.addLast(id);
        }

        @Override
        public void hit(int id) {
            oldestFirst.addLast(id);
        }

        @Override
        public void removed(int id) {
            oldestFirst.remove(id);
        }

        @Override
        public int victim() {
            return oldestFirst.isEmpty() ? NONE : oldestFirst.getFirst();
        }

        @Override
        public void setCapacity(long bytes) {
            // The order does not depend on the capacity.
        }
    }
}
