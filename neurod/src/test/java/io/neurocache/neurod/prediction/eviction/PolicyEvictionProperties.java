package io.neurocache.neurod.prediction.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/** Tests every policy behind its lock, with ids like those of a slab: sparse and reused. */
class PolicyEvictionProperties {
    private static PolicyEviction eviction(PolicyKind kind, long bytes, int shards) {
        return new PolicyEviction(
                new MapWords(),
                bytes,
                shards,
                capacity -> kind.create(new PolicyConfig(capacity, 1)));
    }

    @Property(tries = 200)
    void everyVictimIsACachedObject(
            @ForAll PolicyKind kind,
            @ForAll @IntRange(min = 1, max = 5) int shards,
            @ForAll @Size(max = 300) List<@IntRange(min = 0, max = 59) Integer> steps) {
        PolicyEviction eviction = eviction(kind, 1_000, shards);
        Set<Integer> cached = new HashSet<>();
        long keys = 0;
        for (int step : steps) {
            int id = 1 + (step / 3) * 100_003;
            switch (step % 3) {
                case 0 -> {
                    // An ID is reused for a different key, often in a different shard.
                    eviction.added(id, ++keys * 0x9E3779B97F4A7C15L, 10 + step);
                    cached.add(id);
                }
                case 1 -> eviction.hit(id);
                default -> {
                    eviction.removed(id);
                    cached.remove(id);
                }
            }
        }
        while (!cached.isEmpty()) {
            int victim = eviction.victim();
            assertTrue(cached.remove(victim), kind + " chose " + victim + ", which is not cached");
            eviction.removed(victim);
        }
        assertEquals(EvictionPolicy.NONE, eviction.victim());
    }

    @Test
    void ignoresABufferedHitOfARemovedObject() {
        PolicyEviction eviction = eviction(PolicyKind.LRU, 1_000, 1);
        eviction.added(1, 1, 10);
        eviction.added(2, 2, 10);
        eviction.hit(1);
        eviction.hit(2);
        eviction.removed(2);
        eviction.hit(2);
        assertEquals(1, eviction.victim());
    }

    @Property(tries = 50)
    void evictsBeforeTheSlabIsFull(
            @ForAll PolicyKind kind, @ForAll @IntRange(min = 1, max = 3) int shards) {
        PolicyEviction eviction = eviction(kind, 10_000, shards);
        Map<Integer, Long> cached = new HashMap<>();
        long largest = 0;
        for (int i = 1; i <= 1_000; i++) {
            if (!eviction.admit(i * 0x9E3779B97F4A7C15L, 30, FetchCost.DEFAULT)) {
                continue;
            }
            for (int victim = eviction.surplus(i * 0x9E3779B97F4A7C15L, 30);
                    victim != EvictionPolicy.NONE;
                    victim = eviction.surplus(i * 0x9E3779B97F4A7C15L, 30)) {
                assertTrue(cached.remove(victim) != null, kind + " chose " + victim);
                eviction.removed(victim);
            }
            eviction.added(i, i * 0x9E3779B97F4A7C15L, 30);
            cached.put(i, 30L);
            largest = Math.max(largest, cached.size() * 30L);
        }
        assertTrue(largest <= 9_700, kind + " holds " + largest + " of 10,000 bytes");
        assertTrue(largest >= 9_600, kind + " holds " + largest + " of 10,000 bytes");
    }
}
