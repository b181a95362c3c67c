package io.neurocache.predict.replay;

import io.neurocache.predict.trace.Trace;
import java.util.Arrays;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Evicts the object whose next request is furthest in the future, and does not store an object for
 * which that would be itself (Belady, "A study of replacement algorithms for a virtual-storage
 * computer", IBM Systems Journal 1966). Optimal if all objects have the same size.
 */
final class BeladySimulation implements Simulation {
    /** The next use of a key that is not requested again. */
    static final int NEVER = Integer.MAX_VALUE;

    private final Trace trace;
    private final int[] nextUses;
    private final long capacity;

    /** The cached objects, each as the number of its next request. */
    private final NavigableSet<Integer> cached = new TreeSet<>();

    /** By key: the number of its next request. */
    private final int[] nextOf;

    private long used;
    private int now = -1;

    BeladySimulation(Trace trace, long capacity) {
        this.trace = trace;
        this.nextUses = nextUses(trace);
        this.capacity = capacity;
        this.nextOf = new int[trace.keys()];
    }

    /** Returns, for each request of a trace, the next request for the same key. */
    static int[] nextUses(Trace trace) {
        int[] next = new int[trace.requests()];
        int[] later = new int[trace.keys()];
        Arrays.fill(later, NEVER);
        for (int i = trace.requests() - 1; i >= 0; i--) {
            next[i] = later[trace.key(i)];
            later[trace.key(i)] = i;
        }
        return next;
    }

    @Override
    public boolean request(int key) {
        int next = nextUses[++now];
        nextOf[key] = next;
        boolean isHit = cached.remove(now);
        used -= isHit ? trace.size(key) : 0;
        if (next != NEVER && trace.size(key) <= capacity) {
            cached.add(next);
            used += trace.size(key);
        }
        while (used > capacity) {
            used -= trace.size(trace.key(cached.removeLast()));
        }
        return isHit;
    }

    @Override
    public boolean holds(int key) {
        return cached.contains(nextOf[key]);
    }
}
