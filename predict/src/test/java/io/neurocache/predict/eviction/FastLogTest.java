package io.neurocache.predict.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** Accuracy of the approximations. */
class FastLogTest {
    @Test
    void logarithmsAreAccurateToAThousandth() {
        for (float x = 1e-6f; x < 1e9f; x *= 1.0137f) {
            assertEquals(Math.log(x) / Math.log(2), FastLog.log2(x), 0.001, "x " + x);
        }
    }

    @Test
    void powersAreAccurateToAThousandth() {
        for (float x = -40; x < 40; x += 0.0137f) {
            double exact = Math.pow(2, x);
            assertEquals(exact, FastLog.exp2(x), exact * 0.001, "x " + x);
        }
    }

    @Test
    void powersAreBounded() {
        assertEquals(FastLog.exp2(-120), FastLog.exp2(-1e6f));
        assertEquals(FastLog.exp2(120), FastLog.exp2(1e6f));
    }

    @Test
    void floorRoundsNegativeNumbersDown() {
        assertEquals(-1, FastLog.floor(-0.25f));
        assertEquals(0, FastLog.floor(0.25f));
        assertEquals(-3, FastLog.floor(-3));
    }
}
