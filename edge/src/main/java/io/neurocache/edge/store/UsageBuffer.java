package io.neurocache.edge.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * A lossy buffer of hits for usage statistics. Recording a hit costs two plain stores and no lock.
 * If it is drained in time, nearly all hits are counted. After that each ring has only its last
 * ones, and each of them counts for those that were overwritten.
 *
 * <p>{@link #record} is safe from any thread; one thread drains. Threads that share a ring race for
 * its slots. A lost race loses a hit, or sets the ring back by some, and has no other effect. All
 * accesses are opaque: each int is read whole, the compiler does not cache it, and no order is
 * guaranteed. A slot that is read before its hit has arrived has an older one, which is harmless in
 * statistics. An ID may belong to another object by the time it is drained.
 */
public final class UsageBuffer {
    /** A power of two. Four rings hold the hits of 250 ms at 60,000 hits per second. */
    private static final int RING_NOTES = 4096;

    /** The cursor has the cache lines before the hits to itself. */
    private static final int CURSOR = 16;

    private static final int FIRST_NOTE = 32;

    private static final int RINGS =
            Integer.highestOneBit(Math.max(1, Runtime.getRuntime().availableProcessors())) * 2;

    private static final VarHandle INT = MethodHandles.arrayElementVarHandle(int[].class);

    private final int[][] rings = new int[RINGS][FIRST_NOTE + RING_NOTES];

    /** How far each ring has been drained. Used by the draining thread only. */
    private final int[] drained = new int[RINGS];

    public UsageBuffer() {}

    public interface Visitor {
        /**
         * Receives the hits of an object.
         *
         * @param times the number of hits, at least 1
         */
        void visit(int id, long times);
    }

    public void record(int id) {
        int[] ring = rings[(int) Thread.currentThread().threadId() & (RINGS - 1)];
        int at = (int) INT.getOpaque(ring, CURSOR);
        INT.setOpaque(ring, FIRST_NOTE + (at & (RING_NOTES - 1)), id);
        INT.setOpaque(ring, CURSOR, at + 1);
    }

    /** Visits the hits since the last call. One thread only. */
    public void drain(Visitor visitor) {
        for (int i = 0; i < RINGS; i++) {
            int[] ring = rings[i];
            int end = (int) INT.getOpaque(ring, CURSOR);
            int noted = end - drained[i];
            drained[i] = end;
            int kept = Math.min(noted, RING_NOTES);
            for (int at = end - kept; at != end && kept > 0; at++) {
                int id = (int) INT.getOpaque(ring, FIRST_NOTE + (at & (RING_NOTES - 1)));
                if (id != 0) {
                    visitor.visit(id, noted / kept);
                }
            }
        }
    }
}
