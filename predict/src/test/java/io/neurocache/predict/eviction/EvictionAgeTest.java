package io.neurocache.predict.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class EvictionAgeTest {
    @Test
    void equalsTheCapacityForUniqueKeys() {
        EvictionAge evictionAge = new EvictionAge(100);
        request(evictionAge, 1_000, 1);
        assertEquals(100, evictionAge.requests(), 1);
    }

    @Test
    void isMeasuredInRequestsNotInBytes() {
        EvictionAge evictionAge = new EvictionAge(1_000);
        request(evictionAge, 1_000, 20);
        assertEquals(50, evictionAge.requests(), 1);
    }

    @Test
    void aSampleGivesAlmostTheSameResult() {
        EvictionAge evictionAge = new EvictionAge(50_000);
        request(evictionAge, 400_000, 1);
        assertEquals(50_000, evictionAge.requests(), 2_500);
    }

    @Test
    void equalsTheRequestCountUntilTheCacheIsFull() {
        EvictionAge evictionAge = new EvictionAge(1_000);
        request(evictionAge, 300, 1);
        assertEquals(300, evictionAge.requests());
    }

    @Test
    @Tag("long")
    void followsChangesOfTheCapacity() {
        for (int[] capacities : new int[][] {{50_000, 500}, {500, 50_000}, {50_000, 49_000}}) {
            EvictionAge evictionAge = new EvictionAge(capacities[0]);
            SplittableRandom random = new SplittableRandom(1);
            int now = 0;
            while (now < 200_000) {
                evictionAge.request(random.nextLong(), 1, ++now);
            }
            evictionAge.capacity(capacities[1], now);
            while (now < 600_000) {
                evictionAge.request(random.nextLong(), 1, ++now);
            }
            assertEquals(capacities[1], evictionAge.requests(), capacities[1] * 0.05);
        }
    }

    private static void request(EvictionAge evictionAge, int requests, long bytes) {
        SplittableRandom random = new SplittableRandom(1);
        for (int now = 1; now <= requests; now++) {
            evictionAge.request(random.nextLong(), bytes, now);
        }
    }
}
