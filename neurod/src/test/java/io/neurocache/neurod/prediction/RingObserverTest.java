package io.neurocache.neurod.prediction;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Unobserved;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RingObserverTest {
    @Test
    void anEventEndsAPauseThatHasLastedTooLong() throws InterruptedException {
        var clock = new AtomicLong();
        var requests = new RingObserver(Unobserved.CACHE, clock::get);
        long hour = Duration.ofHours(1).toNanos();
        Thread consumer = Thread.ofPlatform().daemon().unstarted(() -> requests.pause(hour));
        requests.setConsumer(consumer);
        consumer.start();
        Await.until(
                () -> consumer.getState() == Thread.State.TIMED_WAITING,
                () -> consumer.getState().toString());

        clock.set(3 * hour);
        requests.forwardedForPeer("/page");

        assertThat(consumer.join(Duration.ofSeconds(30))).isTrue();
    }
}
