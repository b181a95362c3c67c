package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.neurod.prediction.EventRing.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventRingTest {
    private static final int EVENTS = 20_000;

    private final EventRing ring = new EventRing(64);

    @Test
    void dropsAndCountsEventsWhenFull() {
        for (int i = 0; i < 64; i++) {
            ring.publish(Objects.requireNonNull(ring.claim()));
        }
        assertNull(ring.claim());
        ring.remove();
        assertNotNull(ring.claim());
        assertEquals(1, ring.dropped());
    }

    @Test
    void unpublishedEventHidesLaterOnes() {
        Event first = Objects.requireNonNull(ring.claim());
        ring.publish(Objects.requireNonNull(ring.claim()));
        ring.startBatch();
        assertNull(ring.peek());
        ring.publish(first);
        assertEquals(first, ring.peek());
    }

    @Test
    void eventsOfEachProducerArriveWholeAndInOrder() {
        List<Thread> producers =
                IntStream.range(0, 3)
                        .mapToObj(id -> Thread.ofPlatform().start(() -> produce(id)))
                        .toList();
        long[] last = {-1, -1, -1};
        int removed = 0;
        while (producers.stream().anyMatch(Thread::isAlive) || !ring.isEmpty()) {
            ring.startBatch();
            Event event = ring.peek();
            if (event != null) {
                int id = (int) event.freshMillis;
                assertEquals(-event.nanos, event.lifetimeMillis);
                assertEquals(event.nanos, Math.max(event.nanos, last[id] + 1));
                last[id] = event.nanos;
                ring.remove();
                removed++;
            } else {
                Thread.onSpinWait();
            }
        }
        assertEquals(3 * EVENTS, removed + ring.dropped());
    }

    @Test
    void mergesPerThreadRingsInTimeOrder() throws InterruptedException {
        AtomicLong nanos = new AtomicLong();
        RingObserver requests = new RingObserver((_, _, _) -> {}, nanos::incrementAndGet);
        List<String> sent = new ArrayList<>();
        // These events do not fit in one ring. Threads with odd and even IDs use different rings.
        while (sent.size() < 6_000) {
            Thread thread =
                    Thread.ofPlatform()
                            .unstarted(() -> {
                                for (int i = 0; i < 1_000; i++) {
                                    sent.add("/" + sent.size());
                                    RingObserverTest.missed(requests, sent.getLast());
                                }
                            });
            if (thread.threadId() % 2 == sent.size() / 1_000 % 2) {
                thread.start();
                thread.join();
            }
        }
        List<String> received = new ArrayList<>();
        assertEquals(6_000, requests.takeBatch(event -> received.add(event.key)));
        assertEquals(sent, received);
    }

    private void produce(int id) {
        for (int i = 0; i < EVENTS; i++) {
            Event event = ring.claim();
            if (event != null) {
                event.freshMillis = id;
                event.nanos = i;
                event.lifetimeMillis = -i;
                ring.publish(event);
            }
        }
    }
}
