package io.neurocache.slab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.base.InvariantViolation;
import org.junit.jupiter.api.Test;

class DenseIdsTest {
    private static final long SLAB_BYTES = 1 << 30;

    private final DenseIds ids = new DenseIds(SLAB_BYTES);

    @Test
    void numbersAreDense() {
        int largest = 0;
        for (int page = 0; page < 10; page++) {
            for (int i = 0; i < 4_096; i++) {
                int slabId = (page * 70 + 3) * 4_096 + i;
                int number = ids.allocate(slabId);
                assertEquals(number, ids.of(slabId));
                assertEquals(slabId, ids.slabId(number));
                largest = Math.max(largest, number);
            }
        }
        assertEquals(10 * 4_096 - 1, largest);
    }

    @Test
    void reusesTheNumbersOfAnEmptyBlock() {
        int first = ids.allocate(5_000_000);
        int second = ids.allocate(5_000_001);
        int other = ids.allocate(1_000_000);
        ids.release(5_000_000);
        assertEquals(second, ids.of(5_000_001));
        ids.release(5_000_001);
        assertEquals(first >>> 9, ids.allocate(7_000_000) >>> 9);
        assertEquals(1_000_000, ids.slabId(other));
    }

    @Test
    void supportsTheLargestSlab() {
        DenseIds large = new DenseIds(256L << 30);
        int number = large.allocate(Integer.MAX_VALUE);
        assertEquals(Integer.MAX_VALUE, large.slabId(number));
        assertEquals(0, number >>> 15);
    }

    @Test
    void rejectsUnusedNumbers() {
        int number = ids.allocate(5);
        ids.release(5);
        assertThrows(InvariantViolation.class, () -> ids.release(5));
        assertThrows(InvariantViolation.class, () -> ids.slabId(number));
    }
}
