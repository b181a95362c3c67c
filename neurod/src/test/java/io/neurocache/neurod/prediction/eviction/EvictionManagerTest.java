package io.neurocache.neurod.prediction.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.model.insight.EvictionPolicy;
import io.neurocache.neurod.common.config.Eviction;
import io.neurocache.predict.eviction.ValueTables;
import io.neurocache.predict.model.ValueTablesFile;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the learned state survives restarts, and how origin prices affect eviction. */
class EvictionManagerTest {
    private static final long SLAB_BYTES = 10_000;

    @TempDir Path folder = Path.of("");

    private EvictionManager manager(Eviction eviction) {
        return new EvictionManager(eviction, SLAB_BYTES, folder.resolve("values"));
    }

    private static void load(EvictionPolicy policy, int requests) {
        for (int i = 0; i < requests; i++) {
            policy.admit(hash(i % 50), 100, FetchCost.DEFAULT);
        }
    }

    private static long hash(int key) {
        return key * 0x9E3779B97F4A7C15L;
    }

    private ValueTables saved() throws IOException {
        return ValueTablesFile.read(folder.resolve("values"));
    }

    @Test
    void continuesWithTheSavedStateAfterARestart() throws IOException {
        EvictionManager first = manager(Eviction.PPO);
        load(first.open(new MapWords()), 3_000);
        first.save();
        ValueTables learned = saved();
        assertEquals(3_000, learned.requests());
        EvictionManager second = manager(Eviction.PPO);
        EvictionPolicy policy = second.open(new MapWords());
        second.save();
        assertArrayEquals(learned.numbers(), saved().numbers());
        load(policy, 10);
        second.save();
        assertEquals(3_010, saved().requests());
    }

    @Test
    void startsUntrainedIfTheFileIsCorrupt() throws IOException {
        Files.writeString(folder.resolve("values"), "NEUROMDL, or what is left of it by now");
        EvictionManager manager = manager(Eviction.PPO);
        load(manager.open(new MapWords()), 100);
        manager.save();
        assertEquals(100, saved().requests());
    }

    /**
     * Of 200 objects that are equally popular, 100 fit. The odd and the even objects come from
     * different origins.
     */
    @Test
    void keepsTheObjectsOfTheMoreExpensiveOrigin() {
        assertThat(oddObjectsKept(new FetchCost(.09, 20))).isGreaterThan(90);
        assertThat(oddObjectsKept(FetchCost.DEFAULT)).isBetween(31, 69);
        assertThat(oddObjectsKept(new FetchCost(.09, .25))).isLessThan(10);
    }

    private int oddObjectsKept(FetchCost odd) {
        EvictionPolicy policy = manager(Eviction.PPO).open(new MapWords());
        BitSet cached = new BitSet();
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < TestSize.of(12_000, 40_000); i++) {
            int key = 1 + random.nextInt(200);
            boolean isOdd = key % 2 == 1;

            FetchCost cost = isOdd ? odd : FetchCost.DEFAULT;
            if (cached.get(key)) {
                policy.hit(key);
            } else if (policy.admit(hash(key), 100, cost)) {
                while (cached.cardinality() >= 100) {
                    int victim = policy.victim();
                    cached.clear(victim);
                    policy.removed(victim);
                }
                cached.set(key);
                policy.added(key, hash(key), 100);
            }
        }
        return (int) cached.stream().filter(key -> key % 2 == 1).count();
    }

    @Test
    void savesNothingForAFixedPolicy() {
        for (Eviction eviction : new Eviction[] {Eviction.LRU, Eviction.S3FIFO}) {
            EvictionManager manager = manager(eviction);
            manager.save();
            manager.open(new MapWords());
            manager.save();
        }
        assertFalse(Files.exists(folder.resolve("values")));
    }

    @Test
    void keepsWorkingIfTheStateCannotBeSaved() {
        EvictionManager manager =
                new EvictionManager(Eviction.PPO, SLAB_BYTES, folder.resolve("none/values"));
        EvictionPolicy policy = manager.open(new MapWords());
        manager.save();
        load(policy, 100);
    }
}
