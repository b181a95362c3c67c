package io.neurocache.slab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CapacityEstimatorTest {
    @Test
    void reservesAPartForResponsesInTransit() {
        assertEquals(31_000, new CapacityEstimator(32_000).objectBytes());
    }

    @Test
    void startsWithTheBytesInUseWhenTheSlabIsFirstFull() {
        CapacityEstimator capacityEstimator = new CapacityEstimator(32_000);
        assertTrue(capacityEstimator.slabFull(20_000, 1));
        assertEquals(20_000 - 625, capacityEstimator.objectBytes());
    }

    @Test
    void usesMostOfTheSlabWithObjectsOfOneSize() {
        CapacityEstimator capacityEstimator = new CapacityEstimator(64_000_000);
        long fits = 50_000_000;
        capacityEstimator.slabFull(fits, 1);
        long timesFull = 0;
        for (int i = 0; i < 10_000; i++) {
            capacityEstimator.admitted(16_000);
            // Another response with 400 kB is in transit.
            if (capacityEstimator.objectBytes() + 400_000 > fits) {
                capacityEstimator.slabFull(fits, 1);
                timesFull++;
            }
        }
        assertTrue(timesFull < 1_000, "the slab was full " + timesFull + " times");
        assertTrue(
                capacityEstimator.objectBytes() > fits - 700_000,
                "only " + capacityEstimator.objectBytes());
    }

    @Test
    void aLargeResponseInTransitCostsNoMoreThanItsSpace() {
        assertEquals(750_000_000 - 750_000_000 / 32, afterALargeResponse().objectBytes());
    }

    @Test
    void theSpaceOfALargeResponseIsSoonUsedAgain() {
        CapacityEstimator capacityEstimator = afterALargeResponse();
        for (int i = 0; i < 32_000; i++) {
            capacityEstimator.admitted(10_000);
        }
        assertEquals(1_000_000_000 - 1_000_000_000 / 32, capacityEstimator.objectBytes());
    }

    /** A response evicts a quarter of a slab of small objects, and is not stored in the end. */
    private static CapacityEstimator afterALargeResponse() {
        CapacityEstimator capacityEstimator = new CapacityEstimator(1_000_000_000);
        for (long used = 1_000_000_000; used >= 750_000_000; used -= 10_000) {
            capacityEstimator.slabFull(used, 1);
        }
        return capacityEstimator;
    }

    @Test
    void doesNotChangeBeforeTheSlabIsFull() {
        assertFalse(new CapacityEstimator(1_000).admitted(500));
    }

    @Test
    void staysBetweenAQuarterAndTheWholeSlab() {
        CapacityEstimator capacityEstimator = new CapacityEstimator(1_024);
        capacityEstimator.slabFull(1_000, 1);
        for (int i = 0; i < 1_000; i++) {
            capacityEstimator.admitted(1_000);
        }
        assertEquals(992, capacityEstimator.objectBytes());
        for (int i = 0; i < 10_000; i++) {
            capacityEstimator.slabFull(1, 1);
        }
        assertEquals(248, capacityEstimator.objectBytes());
    }
}
