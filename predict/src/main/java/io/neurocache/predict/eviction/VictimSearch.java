package io.neurocache.predict.eviction;

import io.neurocache.base.OffHeapTable;
import java.util.Arrays;

/**
 * Finds the least valuable objects for the learned policy without evaluating the whole cache. The
 * candidates are the oldest object from each of the lowest-valued {@linkplain ObjectTable classes},
 * the runners-up from the previous search, and a few random objects. In a very small cache, every
 * object is a candidate.
 *
 * <p>Two shortcuts reduce the cost further. A computed value is reused until the object is
 * requested again or has aged noticeably. In addition, a new object is rejected without a search if
 * a very recent search found no victim that is less valuable.
 */
final class VictimSearch {
    private static final int NONE = ObjectTable.NONE;

    private static final int RANDOM_OBJECTS = 16;
    private static final int MAX_LEFTOVERS = 16;
    private static final int WORST_CLASSES = 10;

    /** The maximum number of consecutive rejections that may reuse the result of one search. */
    private static final int MAX_REJECTIONS = 7;

    /**
     * A computed value remains valid until the object's age has grown by 1/{@code AGING} of what it
     * was when the value was computed.
     */
    private static final int AGING = 8;

    /**
     * How long a computed value remains valid regardless of the object's age, as a fraction of the
     * {@linkplain EvictionAge eviction age}.
     */
    private static final float MAX_REUSE = 0.02f;

    /**
     * How long a search may keep skipping a high-valued class, as a fraction of the eviction age.
     */
    private static final float MAX_SKIP = 0.5f;

    private final ObjectTable objects;
    private final ValueModelTrainer trainer;
    private final VictimHeap victimHeap = new VictimHeap();

    /**
     * The lowest-valued candidates that the previous search did not evict, in ascending order of
     * value.
     */
    private final VictimHeap leftovers = new VictimHeap();

    // For each class, the oldest object when the class was last examined, that object's value, and
    // the time at which the value was computed.
    private final int[] tail = new int[Features.CLASSES];
    private final float[] tailValue = new float[Features.CLASSES];
    private final long[] tailTime = new long[Features.CLASSES];

    /** Scratch space for the lowest entries in {@code tailValue}, in ascending order. */
    private final float[] worst = new float[WORST_CLASSES];

    /**
     * The lowest candidate value from the previous search if that search ended in a rejection, or
     * negative infinity otherwise.
     */
    private float rejectedBelow = Float.NEGATIVE_INFINITY;

    private long rejectedTime;
    private int rejections;

    private int[] planned = new int[16];
    private int plannedFrom;
    private int plannedTo;

    /** A bit set of the nodes that the current search has already selected for eviction. */
    private final OffHeapTable leaving = new OffHeapTable(1);

    VictimSearch(ObjectTable objects, ValueModelTrainer trainer) {

        this.objects = objects;
        this.trainer = trainer;

        Arrays.fill(tail, NONE);
    }

    /**
     * Selects victims that free at least {@code bytes} bytes for an incoming object.
     *
     * <p>The victims' combined value must be lower than the incoming object's. If each victim had
     * to be worth less per byte, a single small victim could block a large object that accounts for
     * much of the traffic.
     *
     * @param value the incoming object's value, as returned by {@link ValueModelTrainer#value}
     * @return false if the object should be rejected, in which case no victims are selected
     */
    boolean plan(long bytes, float value, long incomingBytes) {
        plannedFrom = 0;
        plannedTo = 0;
        if (bytes <= 0) {
            return true;
        }
        if (wasJustRejected(value)) {
            return false;
        }
        gather();
        float lowest = victimHeap.lowestValue();
        boolean agreed = takeLowest(bytes, value, incomingBytes);
        keepLeftovers();
        for (int i = 0; i < plannedTo; i++) {
            isLeaving(planned[i], false);
        }
        plannedTo = agreed ? plannedTo : 0;
        rejections = 0;
        rejectedBelow = agreed ? Float.NEGATIVE_INFINITY : lowest;
        rejectedTime = trainer.now();
        return agreed;
    }

    /**
     * Returns whether an object can be rejected immediately because a very recent search found no
     * victim with a lower value. A new search is still forced periodically, because each search
     * examines different candidates.
     */
    private boolean wasJustRejected(float value) {
        if (value > rejectedBelow || !isFresh(rejectedTime) || rejections >= MAX_REJECTIONS) {
            return false;
        }
        rejections++;
        return true;
    }

    /**
     * Removes an evicted object from the plan, because its node may soon be reused for another
     * object.
     */
    void removed(int node) {
        if (plannedFrom < plannedTo && planned[plannedFrom] == node) {
            plannedFrom++;
        }
    }

    /**
     * Peeks at the next planned victim that is still cached, or returns {@code NONE} if the plan is
     * exhausted.
     */
    int next() {
        for (; plannedFrom < plannedTo; plannedFrom++) {
            if (objects.isCached(planned[plannedFrom])) {
                return planned[plannedFrom];
            }
        }
        return NONE;
    }

    private boolean takeLowest(long bytes, float value, long incomingBytes) {
        double worth = (double) FastLog.exp2(value) * incomingBytes;
        double lost = 0;
        long missing = bytes;
        while (missing > 0) {
            if (victimHeap.size == 0) {
                gatherMore();
                if (victimHeap.size == 0) {
                    return true;
                }
            }
            int node = victimHeap.lowest();
            float lowest = victimHeap.lowestValue();

            victimHeap.removeLowest();
            if (!isLeaving(node)) {
                lost += (double) FastLog.exp2(lowest) * objects.bytes(node);
                if (lost >= worth) {
                    return false;
                }
                append(node);
                missing -= objects.bytes(node);
            }
        }
        return true;
    }

    private void gather() {
        victimHeap.size = 0;
        if (objects.cached() <= RANDOM_OBJECTS + MAX_LEFTOVERS) {
            gatherAll();
            return;
        }
        gatherLeftovers();
        gatherOldest();
        for (int i = 0; i < RANDOM_OBJECTS; i++) {
            consider(objects.randomCached());
        }
    }

    /**
     * Finds more candidates after the initial candidates have been used up. Tries random objects
     * first, and falls back to all remaining objects.
     */
    private void gatherMore() {
        for (int i = 0; i < RANDOM_OBJECTS; i++) {
            int node = objects.randomCached();
            if (node != NONE && !isLeaving(node)) {
                consider(node);
            }
        }
        if (victimHeap.size == 0) {
            gatherAll();
        }
    }

    private void gatherAll() {
        for (int index = objects.activeClasses() - 1; index >= 0; index--) {
            for (int node = objects.oldest(index); node != NONE; node = objects.newer(node)) {
                if (!isLeaving(node)) {
                    consider(node);
                }
            }
        }
    }

    private void gatherLeftovers() {
        for (int i = 0; i < leftovers.size; i++) {
            int node = leftovers.nodes[i];
            if (!objects.isCached(node)) {
                continue;
            }
            if (isValueValid(node, leftovers.times[i])) {
                victimHeap.add(node, leftovers.values[i], leftovers.times[i]);
            } else {
                consider(node);
            }
        }
    }

    private void gatherOldest() {
        float limit = worstLimit();
        float skipTime = MAX_SKIP * trainer.evictionAge();
        // Iterate backward, because oldest() removes an empty class by moving the last class into
        // its position.
        for (int index = objects.activeClasses() - 1; index >= 0; index--) {
            int objectClass = objects.activeClass(index);
            boolean seen = tail[objectClass] != NONE;
            if (seen
                    && tailValue[objectClass] > limit
                    && trainer.now() - tailTime[objectClass] < skipTime) {
                continue;
            }
            int node = objects.oldest(index);
            if (node == NONE) {
                tail[objectClass] = NONE;
                continue;
            }
            boolean again = tail[objectClass] == node && isValueValid(node, tailTime[objectClass]);
            if (!again) {
                tail[objectClass] = node;
                tailTime[objectClass] = trainer.now();
                tailValue[objectClass] = trainer.value(node);
            }
            victimHeap.add(node, tailValue[objectClass], tailTime[objectClass]);
        }
    }

    /**
     * Returns the value that separates the {@value #WORST_CLASSES} lowest-valued classes from the
     * rest.
     */
    private float worstLimit() {
        int found = 0;
        for (int index = 0; index < objects.activeClasses(); index++) {
            int objectClass = objects.activeClass(index);
            float value = tailValue[objectClass];
            if (tail[objectClass] == NONE
                    || (found == WORST_CLASSES && value >= worst[WORST_CLASSES - 1])) {
                continue;
            }
            int at = found < WORST_CLASSES ? found++ : WORST_CLASSES - 1;
            for (; at > 0 && worst[at - 1] > value; at--) {
                worst[at] = worst[at - 1];
            }
            worst[at] = value;
        }
        return found < WORST_CLASSES ? Float.POSITIVE_INFINITY : worst[WORST_CLASSES - 1];
    }

    private void keepLeftovers() {
        leftovers.size = 0;
        int previous = NONE;
        while (leftovers.size < MAX_LEFTOVERS && victimHeap.size > 0) {
            int node = victimHeap.lowest();
            if (!isLeaving(node) && node != previous) {
                leftovers.add(node, victimHeap.lowestValue(), victimHeap.times[0]);
                previous = node;
            }
            victimHeap.removeLowest();
        }
    }

    private void consider(int node) {
        victimHeap.add(node, trainer.value(node), trainer.now());
    }

    private boolean isFresh(long time) {
        return trainer.now() - time < MAX_REUSE * trainer.evictionAge();
    }

    /**
     * Returns whether a value that was computed at time {@code since} can still be used. Values of
     * older objects stay valid longer, because the model bins ages logarithmically.
     */
    private boolean isValueValid(int node, long since) {
        long age = since - (trainer.now() - trainer.age(node));
        return age >= 0 && (isFresh(since) || (trainer.now() - since) * AGING < age);
    }

    private boolean isLeaving(int node) {
        return (leaving.getByte(node / Byte.SIZE, 0) & 1 << node % Byte.SIZE) != 0;
    }

    private void isLeaving(int node, boolean leaves) {
        int bit = 1 << node % Byte.SIZE;
        int others = leaving.getByte(node / Byte.SIZE, 0) & ~bit;
        leaving.putByte(node / Byte.SIZE, 0, (byte) (leaves ? others | bit : others));
    }

    private void append(int node) {
        isLeaving(node, true);
        if (plannedTo == planned.length) {
            planned = Arrays.copyOf(planned, plannedTo * 2);
        }
        planned[plannedTo++] = node;
    }

    /**
     * A reusable binary min-heap of eviction candidates, ordered by value. Each entry also records
     * when its value was computed.
     */
    private static final class VictimHeap {
        private int[] nodes = new int[128];
        private float[] values = new float[128];
        private long[] times = new long[128];
        private int size;

        void add(int node, float value, long time) {
            if (size == nodes.length) {
                nodes = Arrays.copyOf(nodes, size * 2);
                values = Arrays.copyOf(values, size * 2);
                times = Arrays.copyOf(times, size * 2);
            }
            int at = size++;
            while (at > 0 && values[(at - 1) / 2] > value) {
                move((at - 1) / 2, at);
                at = (at - 1) / 2;
            }
            nodes[at] = node;
            values[at] = value;
            times[at] = time;
        }

        int lowest() {
            return nodes[0];
        }

        float lowestValue() {
            return values[0];
        }

        void removeLowest() {
            float value = values[--size];
            int at = 0;
            while (at * 2 + 1 < size) {
                int child = at * 2 + 1;
                if (child + 1 < size && values[child + 1] < values[child]) {
                    child++;
                }
                if (values[child] >= value) {
                    break;
                }
                move(child, at);
                at = child;
            }
            move(size, at);
        }

        private void move(int from, int to) {
            nodes[to] = nodes[from];
            values[to] = values[from];
            times[to] = times[from];
        }
    }
}
