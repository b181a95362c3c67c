package io.neurocache.edge.model.environment;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class UptimeTest {
    private long awake;
    private long suspended;
    private long wallError;
    private long pause;
    private int readings;
    private final Uptime uptime =
            new Uptime(() -> awake, () -> awake + suspended + wallError, this::read);

    private long read() {
        readings++;
        long value = awake + suspended;
        awake += pause;
        pause = 0;
        return value;
    }

    @Test
    void readsTheSourceOnlyOnceWhileTheClocksAgree() {
        for (; awake < 100_000; awake += 1_000) {
            assertThat(uptime.millis()).isEqualTo(awake);
        }
        assertThat(readings).isOne();
    }

    @Test
    void countsASuspendButNotAClockAdjustment() {
        assertThat(uptime.millis()).isZero();
        wallError = 5_000;
        assertThat(uptime.millis()).isZero();
        suspended = 700;
        assertThat(uptime.millis()).isEqualTo(700);
    }

    @Test
    void eventuallyFindsASuspendThatTheWallClockDoesNotReveal() {
        assertThat(uptime.millis()).isZero();
        suspended = 700;
        wallError = -700;
        awake = 120_000;
        assertThat(uptime.millis()).isEqualTo(120_700);
    }

    @Test
    void discardsAReadingThatWasInterruptedByAPause() {
        pause = 500;
        assertThat(uptime.millis()).isZero();
        assertThat(uptime.millis()).isEqualTo(500);
    }
}
