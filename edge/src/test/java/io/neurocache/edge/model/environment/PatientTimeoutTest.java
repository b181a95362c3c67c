package io.neurocache.edge.model.environment;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class PatientTimeoutTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private boolean hasExpired;

    private PatientTimeout start() {
        channel.freezeTime();
        return new PatientTimeout(
                channel.eventLoop(), SECONDS.toNanos(30), () -> hasExpired = true);
    }

    private boolean expiresAfter(int seconds) {
        channel.advanceTimeBy(seconds, SECONDS);
        channel.runPendingTasks();
        return hasExpired;
    }

    @Test
    void aTimeoutThatIsOnTimeIsNotExtended() {
        start();
        assertThat(expiresAfter(29)).isFalse();
        assertThat(expiresAfter(1)).isTrue();
    }

    @Test
    void afterAPauseTheServerGetsTenMoreSeconds() {
        start();
        assertThat(expiresAfter(300)).isFalse();
        assertThat(expiresAfter(9)).isFalse();
        assertThat(expiresAfter(1)).isTrue();
    }

    @Test
    void anExtendedTimeoutCanBeCanceled() {
        PatientTimeout timeout = start();
        assertThat(expiresAfter(300)).isFalse();
        timeout.cancel();
        assertThat(expiresAfter(10)).isFalse();
    }

    @Test
    void theWaitEndsEvenIfEveryTimerIsLate() {
        start();
        for (int i = 0; i < PatientTimeout.MAX_EXTENSIONS; i++) {
            assertThat(expiresAfter(300)).isFalse();
        }
        assertThat(expiresAfter(300)).isTrue();
    }
}
