package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.testing.FakeOrigin;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OriginPoolTest {
    private static final long NO_TIMER = -1;

    @Test
    void runsATimerOnlyWhileAnOriginIsInUse() throws Exception {
        EmbeddedChannel time = new EmbeddedChannel();
        time.freezeTime();
        try (var origin = FakeOrigin.inMemory(FakeOrigin.each((_, _) -> {}));
                var pool =
                        new OriginPool(
                                time.eventLoop(),
                                EmbeddedChannel::new,
                                1,
                                OriginOptions.defaults())) {
            assertThat(time.runScheduledPendingTasks()).isEqualTo(NO_TIMER);
            for (int use = 0; use < 2; use++) {
                var _ = pool.origins.get(OriginRig.group(origin.address()), origin.address());
                assertThat(time.runScheduledPendingTasks()).isNotEqualTo(NO_TIMER);
                for (int second = 0; second < 600; second++) {
                    time.advanceTimeBy(1, TimeUnit.SECONDS);
                    time.runPendingTasks();
                }
                assertThat(time.runScheduledPendingTasks()).isEqualTo(NO_TIMER);
            }
        }
    }
}
