package io.neurocache.neurod.prediction;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.Unobserved;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RingObserverTest {
    private static final Route ROUTE =
            Objects.requireNonNull(
                    new Routes(
                                    new HostMap<>(Map.of()),
                                    List.of(
                                            Rules.of(
                                                    Glob.of("**"),
                                                    List.of(
                                                            OriginAddress.parse(
                                                                    "http://localhost")))),
                                    List.of())
                            .match(
                                    "",
                                    UrlPath.of("/"),
                                    new RequestHead("GET", "http", "", "/", Fields.EMPTY),
                                    null));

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
        missed(requests, "/page");

        assertThat(consumer.join(Duration.ofSeconds(30))).isTrue();
    }

    /** Queues an event for the given key. */
    static void missed(RingObserver requests, String key) {
        var head = new RequestHead("GET", "http", "", "/", Fields.EMPTY);
        requests.missed(key, ROUTE, head, Visitor.none("http"));
    }
}
