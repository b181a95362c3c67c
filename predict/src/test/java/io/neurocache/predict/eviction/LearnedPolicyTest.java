package io.neurocache.predict.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the policy treats individual objects. Other tests measure whole traces. */
class LearnedPolicyTest {
    private static final int CAPACITY = 200;

    private final SplittableRandom random = new SplittableRandom(4);

    @Test
    @Tag("long")
    void objectsRequestedOnceDisplaceOnlyEachOther() {
        Cache cache = new Cache(policy());
        for (int i = 0; i < 20_000; i++) {
            cache.request(i % 2 == 0 ? random.nextInt(150) : 1_000 + i, 1);
        }
        for (int i = 0; i < 1_000; i++) {
            cache.request(100_000 + i, 1);
        }
        int kept = 0;
        for (long key = 0; key < 150; key++) {
            kept += cache.holds(key) ? 1 : 0;
        }
        assertTrue(kept >= 145, "kept " + kept);
    }

    /** Eight popular downloads fill half of the cache, and compete with thousands of thumbnails. */
    @Test
    @Tag("long")
    void popularDownloadsAreNotSacrificedForThumbnails() {
        assertThat(fetchedBytes(PolicyKind.LEARNED)).isLessThan(1.1 * fetchedBytes(PolicyKind.LRU));
    }

    /** The new objects compete with established ones, which may go on being requested. */
    @ParameterizedTest
    @CsvSource({
        "40, 100000, 0",
        "40, 100000, 3",
        "2, 1500000, 20",
        "300, 10000, 0",
        "60, 100000, 0"
    })
    void aNewlyPopularObjectIsFetchedAtMostThreeTimes(int count, int bytes, int oldPerNew) {
        var cache =
                new ShadowCache(
                        PolicyKind.LEARNED.create(new PolicyConfig(8_000_000, 1)), 8_000_000);
        requestOldObjects(cache, 20_000);

        int[] fetches = new int[count];
        for (int i = 0; i < 12 * count; i++) {
            fetches[i % count] += cache.request(hash(~(i % count)), bytes, 1) ? 0 : 1;
            requestOldObjects(cache, oldPerNew);
        }

        assertThat(Arrays.stream(fetches).max().orElseThrow()).isLessThanOrEqualTo(3);
    }

    /** Visitors arrive at random, so two requests in quick succession may precede a long pause. */
    @Test
    void aNewlyPopularObjectSurvivesAnIrregularPause() {
        var cache =
                new ShadowCache(
                        PolicyKind.LEARNED.create(new PolicyConfig(8_000_000, 1)), 8_000_000);
        requestOldObjects(cache, 20_000);

        for (int key = 0; key < 20; key++) {
            for (int pause : new int[] {200, 5, 700}) {
                cache.request(hash(~key), 400_000, 1);
                requestOldObjects(cache, pause);
            }
            assertThat(cache.request(hash(~key), 400_000, 1)).as("object %d", key).isTrue();
        }
    }

    /**
     * Each segment of a live stream is newly popular for a moment, and is never requested again.
     */
    @Test
    void aLiveStreamDoesNotDisplaceSteadyPages() {
        var cache =
                new ShadowCache(
                        PolicyKind.UNGUARDED.create(new PolicyConfig(8_000_000, 1)), 8_000_000);
        int pages = 50;
        int pageFetches = 0;
        for (int i = 0; i < 20_000; i++) {
            cache.request(hash(~(i / 5)), 500_000, 1);
            pageFetches += cache.request(hash(random.nextInt(pages)), 20_000, 1) ? 0 : 1;
        }

        assertThat(pageFetches).isEqualTo(pages);
    }

    private void requestOldObjects(ShadowCache cache, int requests) {
        for (int i = 0; i < requests; i++) {
            int key = (int) (3_000 * Math.pow(random.nextDouble(), 3));
            cache.request(hash(key), 1_000L << (key % 6), 1);
        }
    }

    private static double fetchedBytes(PolicyKind kind) {
        ShadowCache cache = new ShadowCache(kind.create(new PolicyConfig(8_000_000, 1)), 8_000_000);
        SplittableRandom requests = new SplittableRandom(1);
        double fetched = 0;
        for (int i = 0; i < 10_000; i++) {
            boolean isDownload = requests.nextInt(10) == 0;
            int key =
                    isDownload
                            ? ~requests.nextInt(8)
                            : (int) (3_000 * Math.pow(requests.nextDouble(), 2));
            int bytes = isDownload ? 500_000 : 10_000;
            fetched += cache.request(hash(key), bytes, 1) ? 0 : bytes;
        }
        return fetched;
    }

    /** Requests are equally likely, and the cache has space for half of the objects. */
    @Test
    void expensiveObjectsStay() {
        Cache cache = new Cache(policy());
        for (int i = 0; i < 40_000; i++) {
            int key = random.nextInt(2 * CAPACITY);
            cache.request(key, 1, key < CAPACITY / 2 ? 1000 : 10);
        }
        int kept = 0;
        for (long key = 0; key < CAPACITY / 2; key++) {
            kept += cache.holds(key) ? 1 : 0;
        }
        assertTrue(kept >= CAPACITY / 2 - 5, "kept " + kept);
    }

    @Test
    void aNewResponseMayAlwaysReplaceAnExpiredOne() {
        Policy policy = policy();
        Cache cache = new Cache(policy);
        for (int key = 0; key < CAPACITY; key++) {
            cache.request(key, 1, 1_000);
        }

        assertFalse(policy.admit(hash(CAPACITY), 1, .001f));
        assertTrue(policy.admit(hash(7), 1, .001f));
    }

    @Test
    void theHistoryOfARemovedObjectIsKept() {
        Policy policy = policy();
        Cache cache = new Cache(policy);
        for (int i = 0; i < 20_000; i++) {
            cache.request(i % 2 == 0 ? random.nextInt(150) : 1_000 + i, 1);
        }
        int id = cache.idOf(7);
        policy.removed(id);
        assertTrue(policy.admit(hash(7), 1, 1), "requested often before it was purged");
    }

    @Test
    @Tag("long")
    void admitsNewObjectsSoonAfterTheCapacityShrinks() {
        Policy policy = policy();
        Cache cache = new Cache(policy);
        for (int i = 0; i < 20_000; i++) {
            cache.request(i % 2 == 0 ? random.nextInt(150) : 1_000 + i, 1);
        }
        policy.setCapacity(CAPACITY / 2);
        int requests = 1;
        while (!policy.admit(hash(500_000), 1, 1)) {
            requests++;
        }
        assertTrue(requests <= 3, "admitted after " + requests + " requests");
    }

    @Test
    void allPlannedVictimsAreEvictedForALargeObject() {
        Policy policy = policy();
        for (int id = 0; id < CAPACITY; id++) {
            policy.admit(hash(id), 1, 1);
            policy.added(id, hash(id), 1);
        }
        Set<Integer> gone = new HashSet<>();
        while (gone.size() < CAPACITY) {
            int victim = policy.victim();
            assertTrue(gone.add(victim), "twice: " + victim);
            policy.removed(victim);
        }
        assertEquals(Policy.NONE, policy.victim());
    }

    /** Two billion requests would take an hour, so the test sets the counter directly. */
    @Test
    @Tag("long")
    void objectsNoLongerRequestedAreEvictedAtAnyAge() throws ReflectiveOperationException {
        LearnedPolicy policy = new LearnedPolicy(new PolicyConfig(CAPACITY, 1));
        Cache cache = new Cache(policy);
        for (int i = 0; i < 20_000; i++) {
            cache.request(i % 2 == 0 ? random.nextInt(150) : 1_000 + i, 1);
        }
        Field now = ObjectTable.class.getDeclaredField("now");
        now.setAccessible(true);
        for (int i = 0; i < 10; i++) {
            now.setLong(policy.objects, policy.objects.now() + (1 << 28));
            for (int hit = 0; hit < 10_000; hit++) {
                cache.request(0, 1);
            }
        }
        for (int i = 0; i < 20_000; i++) {
            cache.request(i % 2 == 0 ? 200 + random.nextInt(150) : 100_000 + i, 1);
        }
        int kept = 0;
        for (long key = 1; key < 150; key++) {
            kept += cache.holds(key) ? 1 : 0;
        }
        assertTrue(kept <= 10, "kept " + kept);
    }

    /** A refreshed object is requested and added before its older copy is removed. */
    @Test
    void sizesAddUpAfterResponsesAreReplacedByLargerOnes() {
        LearnedPolicy policy = new LearnedPolicy(new PolicyConfig(1_000, 1));
        for (int id = 0; id < 100; id++) {
            policy.admit(hash(7), 1 + id, 1);
            policy.added(id, hash(7), 1 + id);
            policy.removed(id - 1);
            assertEquals(1 + id, policy.objects.cachedBytes());
        }
    }

    private static Policy policy() {
        return PolicyKind.LEARNED.create(new PolicyConfig(CAPACITY, 1));
    }

    private static long hash(long key) {
        return new SplittableRandom(key).nextLong();
    }

    /** A cache of objects of one size, by key. */
    private static final class Cache {
        private final Policy policy;
        private final Map<Long, Integer> idOf = new HashMap<>();
        private final long[] keyOf = new long[CAPACITY];

        Cache(Policy policy) {
            this.policy = policy;
        }

        int idOf(long key) {
            return Objects.requireNonNull(idOf.get(key));
        }

        boolean holds(long key) {
            return idOf.containsKey(key);
        }

        void request(long key, long bytes) {
            request(key, bytes, 1);
        }

        void request(long key, long bytes, float priceFactor) {
            Integer id = idOf.get(key);
            if (id != null) {
                policy.hit(id);
            } else if (policy.admit(hash(key), bytes, priceFactor)) {
                int free = idOf.size();
                if (free == CAPACITY) {
                    free = policy.victim();
                    policy.removed(free);
                    idOf.remove(keyOf[free]);
                }
                keyOf[free] = key;
                idOf.put(key, free);
                policy.added(free, hash(key), bytes);
            }
        }
    }
}
