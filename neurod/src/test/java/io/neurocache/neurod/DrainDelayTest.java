package io.neurocache.neurod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DrainDelayTest {
    @ParameterizedTest(name = "a delay of {0} s and requests for {1} s make {2} s")
    @CsvSource({"7, 0, 7", "7, 6, 13", "7, 100, 21", "0, 100, 0"})
    void waitsUntilRequestsHaveStoppedOrTheLimitIsReached(int delay, int busy, int expected) {
        DrainDelay wait = new DrainDelay(Duration.ofSeconds(delay), 40);
        int second = 0;
        while (!wait.isOver(Duration.ofSeconds(second), 40L + Math.min(second, busy))) {
            second++;
        }
        assertEquals(expected, second);
    }
}
