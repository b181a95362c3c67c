package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.neurod.prediction.EventRing.Event;
import java.util.List;
import java.util.Objects;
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
        assertEquals(64, Objects.requireNonNull(ring.claim()).number());
        assertEquals(1, ring.dropped());
    }

    @Test
    void unpublishedEventHidesLaterOnes() {
        Event first = Objects.requireNonNull(ring.claim());
        ring.publish(Objects.requireNonNull(ring.claim()));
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
        while (producers.stream().anyMatch(Thread::isAlive) || ring.peek() != null) {
            Event event = ring.peek();
            if (event != null) {
                int id = (int) event.freshMillis;
                assertEquals(-event.nanos, event.waitedNanos);
                assertEquals(event.nanos, Math.max(event.nanos, last[id] + 1));
                last[id] = event.nanos;
                ring.remove();
            } else {
                Thread.onSpinWait();
            }
        }
        assertEquals(3 * EVENTS, ring.removed() + ring.dropped());
    }

    private void produce(int id) {
        for (int i = 0; i < EVENTS; i++) {
            Event event = ring.claim();
            if (event != null) {
                event.freshMillis = id;
                event.nanos = i;
                event.waitedNanos = -i;
                ring.publish(event);
            }
        }
    }
}
