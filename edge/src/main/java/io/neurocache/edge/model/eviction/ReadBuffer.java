package io.neurocache.edge.model.eviction;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntConsumer;

/**
 * A lossy buffer that collects cache hits so that an eviction policy can process them in batches
 * under its lock. Threads are striped across several small ring buffers, so recording a hit never
 * blocks.
 *
 * <p>Hits are dropped when a ring is full. This is acceptable because other hits on a popular
 * object will still be recorded. A hit may also be drained after its object has been removed and
 * the ID has been reused.
 *
 * <p>{@link #record} is thread-safe and does not allocate. Only one thread at a time may drain the
 * buffer, which the policy ensures by holding its lock.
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

    /**
     * Records a hit, unless the ring is full or contended. Returns true if the caller should now
     * {@linkplain #drainOwn drain} its ring.
     */
    public boolean record(int id) {
        return own().note(id);
    }

    /**
     * Passes the hits in the current thread's ring to the policy, in the order in which they were
     * recorded.
     */
    public void drainOwn(IntConsumer policy) {
        own().drain(policy);
    }

    /** Passes all buffered hits to the policy, one ring at a time. */
    public void drain(IntConsumer policy) {
        for (Ring ring : rings) {
            ring.drain(policy);
        }
    }

    private Ring own() {
        return rings[(int) Thread.currentThread().threadId() & (STRIPES - 1)];
    }

    /** A bounded ring buffer with multiple producers and a single consumer. */
    private static final class Ring {
        /** The value of an empty slot. An occupied slot contains the object's ID plus 1. */
        private static final int EMPTY = 0;

        private final AtomicIntegerArray slots = new AtomicIntegerArray(RING_SLOTS);
        private final AtomicInteger tail = new AtomicInteger();

        /**
         * The position of the next hit to drain. Only the draining thread writes it, and producers
         * use it only as a hint.
         */
        private volatile int head;

        boolean note(int id) {
            int at = tail.get();
            if (at - head >= RING_SLOTS) {
                return true;
            }
            // If another thread claims the slot first, drop this hit instead of retrying.
            if (tail.compareAndSet(at, at + 1)) {
                slots.set(at & (RING_SLOTS - 1), id + 1);
            }
            return at - head >= DRAIN_EVERY;
        }

        void drain(IntConsumer policy) {
            int at = head;
            // Even if the producers have overtaken the consumer, the ring holds at most RING_SLOTS
            // hits.
            int end = tail.get();
            if (at == end) {
                // Return without writing to head, which would invalidate the producer's cache line.
                return;
            }
            for (int n = Math.min(end - at, RING_SLOTS); n > 0; n--) {
                // The slot is still empty if a producer has claimed it but has not written to it
                // yet.
                int noted = slots.getAndSet(at++ & (RING_SLOTS - 1), EMPTY);
                if (noted != EMPTY) {
                    policy.accept(noted - 1);
                }
            }
            head = end;
        }
    }
}
