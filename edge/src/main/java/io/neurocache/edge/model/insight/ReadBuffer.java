package io.neurocache.edge.model.insight;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntConsumer;

/**
 * A lossy buffer of hits for a policy that applies them under its lock. Each stripe of threads has
 * its own small ring, so that a hit never waits.
 *
 * <p>A full ring drops hits; an object hot enough to fill a ring has other hits. A hit may be
 * drained after its object left and the ID was reused.
 *
 * <p>{@link #record} is safe from any thread and does not allocate. Draining is for one thread at a
 * time, which the policy's lock ensures.
 */
public final class ReadBuffer {
    private static final int RING_SLOTS = 128;
    private static final int DRAIN_EVERY = 32;
    private static final int STRIPES =
            Integer.highestOneBit(Math.max(1, Runtime.getRuntime().availableProcessors())) * 2;

    private final Ring[] rings = new Ring[STRIPES];

    public ReadBuffer() {
        Arrays.setAll(rings, _ -> new Ring());
    }

    /** Records a hit, or drops it. Returns true if it is time to {@linkplain #drainOwn drain}. */
    public boolean record(int id) {
        return own().note(id);
    }

    /** Drains the ring of this thread's stripe, in order. */
    public void drainOwn(IntConsumer policy) {
        own().drain(policy);
    }

    /** Drains all rings, one after the other. */
    public void drain(IntConsumer policy) {
        for (Ring ring : rings) {
            ring.drain(policy);
        }
    }

    private Ring own() {
        return rings[(int) Thread.currentThread().threadId() & (STRIPES - 1)];
    }

    private static final class Ring {
        /** Marks an empty slot. Others contain an ID plus 1. */
        private static final int EMPTY = 0;

        private final AtomicIntegerArray slots = new AtomicIntegerArray(RING_SLOTS);
        private final AtomicInteger tail = new AtomicInteger();

        /** The next hit to drain. Written by the draining thread; only a hint for the others. */
        private volatile int head;

        boolean note(int id) {
            int at = tail.get();
            if (at - head >= RING_SLOTS) {
                return true;
            }
            // If another thread wins the slot, this hit is dropped, as with a full ring.
            if (tail.compareAndSet(at, at + 1)) {
                slots.set(at & (RING_SLOTS - 1), id + 1);
            }
            return at - head >= DRAIN_EVERY;
        }

        void drain(IntConsumer policy) {
            int at = head;
            // A ring that overtook its reader still has its last RING_SLOTS hits at most.
            int end = tail.get();
            if (at == end) {
                // A write would take the cache line from the ring's own core.
                return;
            }
            for (int n = Math.min(end - at, RING_SLOTS); n > 0; n--) {
                // Empty if its thread has not written it yet.
                int noted = slots.getAndSet(at++ & (RING_SLOTS - 1), EMPTY);
                if (noted != EMPTY) {
                    policy.accept(noted - 1);
                }
            }
            head = end;
        }
    }
}
