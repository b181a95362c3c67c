package io.neurocache.neurod.prediction.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.FetchCost;
import io.neurocache.base.Hashes;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import java.lang.reflect.Proxy;
import java.util.BitSet;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ShardsTest {
    private static final int KEYS = 100_000;
    private static final int REQUESTS = 100_000;
    private static final int OBJECT_BYTES = 1_000;

    @ParameterizedTest
    @CsvSource({"2, 100, 1", "7, 100, 1", "8, 100, 2", "32, 1, 1", "32, 3, 3", "256, 100, 16"})
    void shardsLargeCachesOnManyCores(int cores, long gibibytes, int shards) {
        assertEquals(shards, PolicyEviction.shardsFor(cores, gibibytes << 30));
    }

    /** With a single global lock, this test would hang. */
    @Test
    @Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void fillsLockOneShardAndHitsNeverBlock() throws InterruptedException {
        Semaphore entered = new Semaphore(0);
        Semaphore leave = new Semaphore(0);
        AtomicInteger created = new AtomicInteger();
        EvictionPolicy policy =
                new PolicyEviction(
                        new MapWords(),
                        1 << 20,
                        2,
                        capacity -> {
                            Policy lru = PolicyKind.LRU.create(new PolicyConfig(capacity, 1));
                            return created.getAndIncrement() == 0
                                    ? stuck(lru, entered, leave)
                                    : lru;
                        });
        // The hashes 0 and 1 are in different shards.
        policy.added(1, 0, OBJECT_BYTES);
        Thread stuck = Thread.ofPlatform().daemon().start(() -> admit(policy, 0));
        entered.acquire();

        IntStream.range(0, 1_000).forEach(_ -> policy.hit(1));
        assertTrue(admit(policy, 1));
        policy.added(2, 1, 1 << 20);
        assertEquals(2, policy.surplus(1, OBJECT_BYTES));
        policy.removed(2);

        leave.release();
        stuck.join();
    }

    private static Policy stuck(Policy policy, Semaphore entered, Semaphore leave) {
        return (Policy)
                Proxy.newProxyInstance(
                        Policy.class.getClassLoader(),
                        new Class<?>[] {Policy.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("admit")) {
                                entered.release();
                                leave.acquire();
                            }
                            return method.invoke(policy, arguments);
                        });
    }

    private static boolean admit(EvictionPolicy policy, long hash) {
        return policy.admit(hash, OBJECT_BYTES, FetchCost.DEFAULT);
    }

    @ParameterizedTest
    @EnumSource(names = {"LRU", "S3FIFO", "LEARNED"})
    @Tag("long")
    void shardingDoesNotReduceHits(PolicyKind kind) {
        double one = hitRatio(kind, 1);
        double four = hitRatio(kind, 4);
        assertTrue(four > one - .002, four + " with four shards, " + one + " with one");
    }

    /** The largest object is a quarter of the slab, and for S3-FIFO a tenth. */
    @ParameterizedTest
    @CsvSource({"LRU, 4", "S3FIFO, 11", "LEARNED, 4"})
    void keepsAnObjectLargerThanAShardIfThereIsRoom(PolicyKind kind, int part) {
        long slabBytes = 16L << 30;
        long bytes = slabBytes / part;
        EvictionPolicy policy =
                new PolicyEviction(
                        new MapWords(),
                        slabBytes,
                        16,
                        capacity -> kind.create(new PolicyConfig(capacity, 1)));
        for (int id = 1; id <= 200; id++) {
            long hash = Hashes.mix(id);
            long size = id == 100 ? bytes : OBJECT_BYTES;
            assertTrue(policy.admit(hash, size, FetchCost.DEFAULT), "object " + id);
            assertEquals(EvictionPolicy.NONE, policy.surplus(hash, size), "object " + id);
            policy.added(id, hash, size);
        }
    }

    /** Popularity follows Zipf's law. An object's id is its key. */
    private static double hitRatio(PolicyKind kind, int shards) {
        EvictionPolicy policy =
                new PolicyEviction(
                        new MapWords(),
                        5_000L * OBJECT_BYTES,
                        shards,
                        capacity -> kind.create(new PolicyConfig(capacity, 1)));
        SplittableRandom random = new SplittableRandom(1);
        BitSet cached = new BitSet();
        int hits = 0;
        for (int request = 0; request < REQUESTS; request++) {
            int id = (int) Math.pow(KEYS, random.nextDouble());
            long hash = Hashes.mix(id);
            if (cached.get(id)) {
                policy.hit(id);
                hits++;
            } else if (admit(policy, hash)) {
                for (int victim;
                        (victim = policy.surplus(hash, OBJECT_BYTES)) != EvictionPolicy.NONE; ) {
                    cached.clear(victim);
                    policy.removed(victim);
                }
                cached.set(id);
                policy.added(id, hash, OBJECT_BYTES);
            }
        }
        return (double) hits / REQUESTS;
    }
}
