package io.neurocache.bench.jmh;

import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;

/**
 * Measures the cost of an eviction policy per miss, including the hits between misses. Popularity
 * follows Zipf's law, and the cache holds a tenth of the keys. To measure hit ratios, use {@code
 * neurod replay}.
 */
public class EvictionBenchmark extends Measured {
    private static final int OBJECT_BYTES = 10_000;

    @Param({"LRU", "S3FIFO", "GDSF", "LEARNED"})
    public PolicyKind kind;

    @Param("100000")
    public int objects;

    private final SplittableRandom random = new SplittableRandom(1);
    private Policy policy;
    private long[] hashOfKey;
    private int[] idOfKey;
    private int[] keyOfId;

    @Setup
    public void fill() {
        policy = kind.create(new PolicyConfig((long) objects * OBJECT_BYTES, 1));
        hashOfKey = random.longs(10L * objects).toArray();
        idOfKey = new int[hashOfKey.length];
        Arrays.fill(idOfKey, Policy.NONE);
        keyOfId = new int[objects];
        for (int id = 0; id < objects; id++) {
            add(id, id);
        }
    }

    /** Serves requests up to the next miss. The time includes the agent's training. */
    @Benchmark
    public void untilMiss() {
        int key = randomKey();
        for (; idOfKey[key] != Policy.NONE; key = randomKey()) {
            policy.hit(idOfKey[key]);
        }
        if (policy.admit(hashOfKey[key], OBJECT_BYTES, 1)) {
            int victim = policy.victim();
            policy.removed(victim);
            idOfKey[keyOfId[victim]] = Policy.NONE;
            add(victim, key);
        }
    }

    private int randomKey() {
        return (int) Math.pow(hashOfKey.length, random.nextDouble()) - 1;
    }

    private void add(int id, int key) {
        idOfKey[key] = id;
        keyOfId[id] = key;
        policy.added(id, hashOfKey[key], OBJECT_BYTES);
    }
}
