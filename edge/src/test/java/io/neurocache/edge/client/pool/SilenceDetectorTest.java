package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.client.transport.SilenceDetector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests on virtual time when a silent server is probed, and when it is considered dead. */
class SilenceDetectorTest implements SilenceDetector.Target {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<String> events = new ArrayList<>();
    private final SilenceDetector detector =
            new SilenceDetector(
                    channel.eventLoop(),
                    TimeUnit.SECONDS.toNanos(1),
                    SilenceDetector.PEER_PERIODS,
                    this);

    @BeforeEach
    void start() {
        channel.freezeTime();
        detector.start();
    }

    @Test
    void givesUpTwoPeriodsAfterTheFirstProbe() {
        pass(1, 1, 1);
        assertThat(events).containsExactly("probe", "probe", "give up");
    }

    @Test
    void aRequestCanServeAsTheFirstProbe() {
        detector.probed();
        pass(1, 1);
        assertThat(events).containsExactly("probe", "give up");
    }

    @Test
    void waitsForAServerThatReactsToProbes() {
        for (int i = 0; i < 10; i++) {
            pass(1, 1);
            detector.received();
        }
        assertThat(events).containsOnly("probe");
    }

    @Test
    void doesNotBlameTheServerForAPauseOfThisProcess() {
        pass(60, 1);
        assertThat(events).containsExactly("probe");
    }

    @Test
    void sendsNoProbesWithoutRequests() {
        detector.stop();
        pass(1, 1, 1);
        assertThat(events).isEmpty();
    }

    private void pass(int... seconds) {
        for (int each : seconds) {
            channel.advanceTimeBy(each, TimeUnit.SECONDS);
            channel.runPendingTasks();
        }
    }

    @Override
    public void probe() {
        events.add("probe");
    }

    @Override
    public void giveUp(long silentNanos) {
        events.add("give up");
    }
}
