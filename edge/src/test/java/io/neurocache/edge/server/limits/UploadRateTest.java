package io.neurocache.edge.server.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.TestOptions;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/** Uses the default limits: 500 bytes a second, and a grace period of a minute. */
final class UploadRateTest {
    private static final long SECOND = 1_000_000_000;
    private static final int HOUR = 3_600;

    private final UploadRate rate =
            new UploadRate(
                    TestOptions.TIMEOUTS.uploadGrace().toNanos(),
                    TestOptions.LIMITS.uploadBytesPerSecond());

    /** Returns how many seconds a client may keep uploading, up to an hour. */
    private int secondsAllowed(IntUnaryOperator bytesInSecond) {
        for (int second = 0; second <= HOUR; second++) {
            rate.received(bytesInSecond.applyAsInt(second));
            if (rate.tooSlow(second * SECOND)) {
                return second - 1;
            }
        }
        return HOUR;
    }

    @Test
    void allowsRepeatedOneMinutePauses() {
        assertThat(secondsAllowed(second -> second % 61 == 0 ? 32_000 : 0)).isEqualTo(HOUR);
    }

    @Test
    void theMinimumRateSufficesAfterAPause() {
        assertThat(secondsAllowed(second -> second <= 60 ? 0 : 500)).isEqualTo(HOUR);
    }

    @Test
    void tricklingDoesNotExtendTheTimeout() {
        assertThat(secondsAllowed(_ -> 5)).isEqualTo(60);
    }

    @Test
    void aBurstDoesNotCompensateForALaterStall() {
        assertThat(secondsAllowed(second -> second == 5 ? 1_000_000 : 0)).isEqualTo(65);
    }

    @Test
    void timeWithoutReadingDoesNotCount() {
        assertThat(rate.tooSlow(0)).isFalse();
        rate.pause();
        assertThat(rate.tooSlow(100 * SECOND)).isFalse();
        assertThat(rate.tooSlow(160 * SECOND)).isFalse();
        assertThat(rate.tooSlow(161 * SECOND)).isTrue();
    }
}
