package io.neurocache.predict.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.testing.TestSize;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Properties of every policy when its capacity changes. */
class PolicyCapacityProperties {
    /**
     * This capacity exceeds the size of every object, although some policies still reject the
     * largest ones.
     */
    private static final int MAX_CAPACITY = 400;

    private static final int KEYS = TestSize.of(600, 2_000);

    @Property(tries = 100)
    void victimsAreCachedAndFreeEnoughAfterCapacityChanges(
            @ForAll PolicyKind kind, @ForAll long seed) {
        PolicyDriver driver = new PolicyDriver(kind, 60, seed, true);
        SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 800; i++) {
            if (random.nextInt(20) == 0) {
                int room = 1 + random.nextInt(random.nextBoolean() ? 20 : MAX_CAPACITY);
                driver.resize(room);
                if (random.nextBoolean()) {
                    driver.evictFor(0);
                    assertTrue(driver.used <= room, kind + " uses " + driver.used);
                }
            }
            driver.step();
        }
        while (!driver.cached.isEmpty()) {
            int victim = driver.policy.victim();
            assertTrue(driver.cached.containsValue(victim), kind + " names " + victim);
            driver.remove(victim);
        }
        assertEquals(Policy.NONE, driver.policy.victim());
    }

    @Property(tries = 60)
    void resizingAnEmptyCacheEqualsCreatingItWithThatSize(
            @ForAll PolicyKind kind,
            @ForAll long seed,
            @ForAll @IntRange(min = 1, max = 9_000) int before,
            @ForAll @IntRange(min = 1, max = MAX_CAPACITY) int room) {
        PolicyDriver made = new PolicyDriver(kind, room, seed, true);
        PolicyDriver resized = new PolicyDriver(kind, before, seed, true);
        resized.resize(room);
        for (int i = 0; i < 1_000; i++) {
            made.step();
            resized.step();
        }
        assertEquals(made.log, resized.log, kind.name());
    }

    @Property(tries = 40)
    void settingTheSameCapacityHasNoEffect(@ForAll PolicyKind kind, @ForAll long seed) {
        PolicyDriver resized = new PolicyDriver(kind, 40, seed, true);
        PolicyDriver reference = new PolicyDriver(kind, 40, seed, true);
        for (int i = 0; i < 1_000; i++) {
            resized.resize(40);
            resized.step();
            reference.step();
        }
        assertEquals(reference.log, resized.log, kind.name());
    }

    @ParameterizedTest
    @EnumSource
    void theHitRatioAdaptsToANewCapacity(PolicyKind kind) {
        for (int[] sizes : new int[][] {{KEYS, KEYS / 5}, {KEYS / 5, KEYS}}) {
            double resized = finalHitRatio(kind, sizes[0], sizes[1]);
            double always = finalHitRatio(kind, sizes[1], sizes[1]);
            assertEquals(always, resized, 0.03, kind + " from " + sizes[0] + " to " + sizes[1]);
        }
    }

    private static double finalHitRatio(PolicyKind kind, int before, int after) {
        PolicyDriver driver = new PolicyDriver(kind, before, 3, false);
        driver.keys = KEYS;
        for (int i = 0; i < 20 * KEYS; i++) {
            if (i == 5 * KEYS) {
                driver.resize(after);
                driver.evictFor(0);
            }
            if (i == 15 * KEYS) {
                driver.hits = 0;
            }
            driver.step();
        }
        return driver.hits / (5.0 * KEYS);
    }
}
