package io.neurocache.predict.prefetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class PrefetchPlannerTest {
    private static final PrefetchRule ANY = new PrefetchRule(.2f, Float.POSITIVE_INFINITY);

    private final FakePrefetchCache cache = new FakePrefetchCache();

    @Test
    void smallObjectsNeedALowerProbabilityThanLargeOnes() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(new PrefetchRule(.2f, 4)), cache, cache::expectedBytes);
        prefetchPlanner.requested("seen", 1_000);
        cache.sizes.put("small", 900L);
        cache.sizes.put("large", 30_000L);
        prefetchPlanner.consider("small", .2f);
        prefetchPlanner.consider("large", .8f);
        assertEquals(List.of("small"), cache.prefetched);
        prefetchPlanner.consider("large", .9f);
        assertEquals(List.of("small", "large"), cache.prefetched);
    }

    @Test
    void nothingBelowTheFloorIsPrefetched() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(new PrefetchRule(.2f, 4)), cache, cache::expectedBytes);
        prefetchPlanner.requested("seen", 1_000);
        cache.sizes.put("tiny", 1L);
        prefetchPlanner.consider("tiny", .19f);
        assertEquals(List.of(), cache.prefetched);
    }

    @Test
    void cachedObjectsAreTouchedNotPrefetched() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        cache.held.add("cached");
        prefetchPlanner.consider("cached", .5f);
        prefetchPlanner.consider("cached", .01f);
        assertEquals(List.of("cached"), cache.touched);
        assertEquals(List.of(), cache.prefetched);
    }

    @Test
    void objectsThatCannotBeStoredAreNotPrefetched() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        cache.sizes.put("huge", PrefetchPlanner.NOT_STORED);
        prefetchPlanner.consider("huge", .99f);
        assertEquals(List.of(), cache.prefetched);
    }

    @Test
    void aRunningPrefetchIsNotRepeated() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        prefetchPlanner.consider("a", .5f);
        prefetchPlanner.consider("a", .5f);
        assertEquals(1, prefetchPlanner.stats().prefetches());
    }

    @Test
    void everyOutcomeIsCountedOnce() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        for (String key : List.of("used", "late", "evicted", "failed")) {
            prefetchPlanner.consider(key, .5f);
        }
        prefetchPlanner.arrived("used");
        prefetchPlanner.arrived("evicted");
        prefetchPlanner.requested("used", 1);
        prefetchPlanner.requested("late", 1);
        prefetchPlanner.evicted("evicted");
        prefetchPlanner.failed("failed");
        for (String key : List.of("used", "late", "evicted", "failed")) {
            prefetchPlanner.requested(key, 1);
            prefetchPlanner.evicted(key);
        }
        PrefetchStats stats = prefetchPlanner.stats();
        assertEquals(1, stats.used());
        assertEquals(1, stats.late());
        assertEquals(2, stats.unused());
        assertEquals(.5, stats.precision());
    }

    @Test
    void evictingTheReplacedStaleObjectDoesNotEndAPrefetch() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        prefetchPlanner.consider("a", .5f);
        prefetchPlanner.evicted("a");
        prefetchPlanner.arrived("a");
        prefetchPlanner.requested("a", 1);
        assertEquals(1, prefetchPlanner.stats().used());
        assertEquals(0, prefetchPlanner.stats().unused());
    }

    @Test
    void anExpiredUnusedPrefetchMayBeRepeated() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        prefetchPlanner.consider("a", .5f);
        prefetchPlanner.arrived("a");
        prefetchPlanner.consider("a", .5f);
        assertEquals(2, prefetchPlanner.stats().prefetches());
        assertEquals(1, prefetchPlanner.stats().unused());
    }

    @Test
    void theBudgetIsAShareOfTheBytesSent() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(new PrefetchConfig(ANY, 2, .5, 0), cache, cache::expectedBytes);
        prefetchPlanner.requested("seen", 1_000);
        cache.sizes.put("a", 300L);
        cache.sizes.put("b", 300L);
        prefetchPlanner.consider("a", .9f);
        prefetchPlanner.consider("b", .9f);
        assertEquals(List.of("a"), cache.prefetched);
        assertEquals(1, prefetchPlanner.stats().overBudget());
        prefetchPlanner.requested("seen", 1_000);
        prefetchPlanner.consider("b", .9f);
        assertEquals(List.of("a", "b"), cache.prefetched);
    }

    @Test
    void lowPrecisionPausesPrefetchingForAWhile() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        for (int i = 0; i < PrefetchPrecision.MIN_OUTCOMES; i++) {
            assertFalse(prefetchPlanner.stats().isPaused());
            prefetchPlanner.consider("wrong " + i, .9f);
            prefetchPlanner.failed("wrong " + i);
        }
        assertTrue(prefetchPlanner.stats().isPaused());
        prefetchPlanner.consider("more", .9f);
        assertEquals(PrefetchPrecision.MIN_OUTCOMES, prefetchPlanner.stats().prefetches());
        for (int i = 0; i < 10_000; i++) {
            prefetchPlanner.requested("any", 1);
        }
        prefetchPlanner.consider("more", .9f);
        assertEquals(PrefetchPrecision.MIN_OUTCOMES + 1, prefetchPlanner.stats().prefetches());
        assertEquals(1, prefetchPlanner.stats().pauses());
    }

    @Test
    void precisionCoversRecentOutcomesOnly() {
        PrefetchPrecision prefetchPrecision = new PrefetchPrecision();
        for (int i = 0; i < PrefetchPrecision.WINDOW; i++) {
            prefetchPrecision.add(false);
        }
        for (int i = 0; i < PrefetchPrecision.WINDOW / 2; i++) {
            prefetchPrecision.add(true);
        }
        assertEquals(.5, prefetchPrecision.precision());
    }

    @Test
    void observersAreNotifiedOfEachPrefetchAndItsOutcome() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        for (String key : List.of("used", "late", "evicted", "failed")) {
            prefetchPlanner.consider(key, .5f);
        }
        prefetchPlanner.arrived("used");
        prefetchPlanner.arrived("evicted");
        prefetchPlanner.requested("used", 1);
        prefetchPlanner.requested("late", 1);
        prefetchPlanner.evicted("evicted");
        prefetchPlanner.failed("failed");
        for (String key : List.of("used", "late", "evicted", "failed")) {
            prefetchPlanner.requested(key, 1);
            prefetchPlanner.evicted(key);
            prefetchPlanner.failed(key);
        }
        assertEquals(
                List.of(
                        "started used 0.5",
                        "started late 0.5",
                        "started evicted 0.5",
                        "started failed 0.5",
                        "ended used USED",
                        "ended late LATE",
                        "ended evicted UNUSED",
                        "ended failed UNUSED"),
                cache.notifications);
    }

    @Test
    void aRefreshHasNoProbabilityAndIsNeverLate() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        assertTrue(prefetchPlanner.refresh("a", 10));
        prefetchPlanner.requested("a", 10);
        assertEquals(List.of("started a NaN"), cache.notifications);
        prefetchPlanner.arrived("a");
        prefetchPlanner.requested("a", 10);
        assertEquals(List.of("started a NaN", "ended a USED"), cache.notifications);
    }

    @Test
    void observersAreNotNotifiedOfRejectedCandidates() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        cache.held.add("cached");
        cache.sizes.put("huge", PrefetchPlanner.NOT_STORED);
        prefetchPlanner.consider("cached", .5f);
        prefetchPlanner.consider("huge", .99f);
        prefetchPlanner.consider("unlikely", .01f);
        prefetchPlanner.pause();
        prefetchPlanner.consider("paused", .9f);
        assertFalse(prefetchPlanner.refresh("paused", 1));
        assertEquals(List.of(), cache.notifications);
    }

    @Test
    void anExpiredPrefetchEndsBeforeItIsRepeated() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        prefetchPlanner.consider("a", .5f);
        prefetchPlanner.arrived("a");
        prefetchPlanner.consider("a", .75f);
        assertEquals(
                List.of("started a 0.5", "ended a UNUSED", "started a 0.75"), cache.notifications);
    }

    @Test
    void checkingEvictionsEndsEvictedPrefetches() {
        PrefetchPlanner prefetchPlanner =
                new PrefetchPlanner(config(ANY), cache, cache::expectedBytes);
        for (String key : List.of("left", "held", "onItsWay")) {
            prefetchPlanner.consider(key, .5f);
        }
        prefetchPlanner.arrived("left");
        prefetchPlanner.arrived("held");
        cache.held.add("held");
        cache.notifications.clear();
        prefetchPlanner.checkEvictions();
        assertEquals(List.of("ended left UNUSED"), cache.notifications);
    }

    private static PrefetchConfig config(PrefetchRule rule) {
        return new PrefetchConfig(rule, PrefetchConfig.TOUCH_FLOOR, PrefetchConfig.NO_BUDGET, .5);
    }
}
