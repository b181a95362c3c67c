package io.neurocache.predict.replay;

import io.neurocache.base.Check;
import io.neurocache.predict.eviction.GroupWeights;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.trace.Trace;
import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntUnaryOperator;

/** A cache with one of our policies. Ids are reused, as in the slab. */
final class PolicySimulation implements Simulation {
    private static final int ABSENT = -1;

    private final Trace trace;
    private final Policy policy;
    private final long capacity;
    private final IntToDoubleFunction missCost;
    private final IntUnaryOperator groupOf;
    private final int[] idOfKey;
    private int[] keyOfId = new int[1 << 10];
    private int[] freeIds = new int[1 << 10];
    private int free;
    private int ids;
    private long used;

    /** Creates a cache whose misses have a cost that depends on the key. */
    PolicySimulation(Trace trace, Policy policy, long capacity, IntToDoubleFunction missCost) {
        this(trace, policy, capacity, missCost, _ -> GroupWeights.NONE);
    }

    /** Creates a cache whose keys also belong to groups, see {@link GroupWeights}. */
    PolicySimulation(
            Trace trace,
            Policy policy,
            long capacity,
            IntToDoubleFunction missCost,
            IntUnaryOperator groupOf) {
        this.trace = trace;
        this.policy = policy;
        this.capacity = capacity;
        this.missCost = missCost;
        this.groupOf = groupOf;
        idOfKey = new int[trace.keys()];
        Arrays.fill(idOfKey, ABSENT);
    }

    @Override
    public boolean request(int key) {
        int id = idOfKey[key];
        if (id != ABSENT) {
            policy.hit(id);
            return true;
        }
        long bytes = trace.size(key);
        long hash = trace.keyHash(key);
        float cost = (float) missCost.applyAsDouble(key);
        if (bytes <= capacity && policy.admit(hash, bytes, cost, groupOf.applyAsInt(key))) {
            makeRoom(bytes);
            int added = takeId();
            idOfKey[key] = added;
            keyOfId[added] = key;
            used += bytes;
            policy.added(added, hash, bytes);
        }
        return false;
    }

    /** Returns whether a key's object is cached. */
    boolean holds(int key) {
        return idOfKey[key] != ABSENT;
    }

    private void makeRoom(long bytes) {
        while (used + bytes > capacity) {
            int victim = policy.victim();
            Check.invariant(victim != Policy.NONE, "no victim in a full cache");
            int key = keyOfId[victim];
            Check.invariant(idOfKey[key] == victim, "the victim is not cached: id", victim);
            idOfKey[key] = ABSENT;
            used -= trace.size(key);
            freeIds[free++] = victim;
            policy.removed(victim);
        }
    }

    private int takeId() {
        if (free > 0) {
            return freeIds[--free];
        }
        if (ids == keyOfId.length) {
            keyOfId = Arrays.copyOf(keyOfId, ids * 2);
            freeIds = Arrays.copyOf(freeIds, ids * 2);
        }
        return ids++;
    }
}
