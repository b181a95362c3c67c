package io.neurocache.predict.replay;

import io.neurocache.predict.trace.Trace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Evicts the object with the largest product of size and time until its next request, and does not
 * store an object for which that would be itself. This is Belady's rule for objects of different
 * sizes. It is good but not optimal, since the optimum is NP-hard (Berger, Beckmann,
 * Harchol-Balter, "Practical bounds on optimal caching with variable object sizes", SIGMETRICS
 * 2018).
 *
 * <p>Each eviction compares all cached objects, or a sample if there are many.
 */
final class BeladySizeSimulation implements Simulation {
    private static final int ABSENT = -1;
    private static final int ALL = 6_000;
    private static final int SAMPLE = 512;

    private final Trace trace;
    private final int[] nextUses;
    private final long capacity;
    private final SplittableRandom random;
    private final int[] nextOf;
    private final int[] indexOf;
    private final int[] cached;
    private int count;

    private long used;
    private int now = -1;

    BeladySizeSimulation(Trace trace, long capacity, long seed) {
        this.trace = trace;
        this.nextUses = BeladySimulation.nextUses(trace);
        this.capacity = capacity;
        random = new SplittableRandom(seed);
        nextOf = new int[trace.keys()];
        indexOf = new int[trace.keys()];
        cached = new int[trace.keys()];
        Arrays.fill(indexOf, ABSENT);
    }

    @Override
    public boolean request(int key) {
        nextOf[key] = nextUses[++now];
        boolean hit = indexOf[key] != ABSENT;
        if (nextOf[key] == BeladySimulation.NEVER) {
            if (hit) {
                remove(key);
            }
        } else if (!hit && trace.size(key) <= capacity) {
            store(key);
        }
        return hit;
    }

    @Override
    public boolean holds(int key) {
        return indexOf[key] != ABSENT;
    }

    /** Stores an object in place of worse ones, unless it would be evicted itself. */
    private void store(int key) {
        add(key);
        List<Integer> victims = new ArrayList<>();
        while (used > capacity) {
            int worst = worst();
            remove(worst);
            if (worst == key) {
                victims.forEach(this::add);
                return;
            }
            victims.add(worst);
        }
    }

    private int worst() {
        double most = -1;
        int worst = cached[0];
        boolean all = count <= ALL;
        for (int i = 0; i < (all ? count : SAMPLE); i++) {
            int key = cached[all ? i : random.nextInt(count)];
            double cost = (double) (nextOf[key] - now) * trace.size(key);
            if (cost > most) {
                most = cost;
                worst = key;
            }
        }
        return worst;
    }

    private void add(int key) {
        indexOf[key] = count;
        cached[count++] = key;
        used += trace.size(key);
    }

    private void remove(int key) {
        int last = cached[--count];
        cached[indexOf[key]] = last;
        indexOf[last] = indexOf[key];
        indexOf[key] = ABSENT;
        used -= trace.size(key);
    }
}
