package io.neurocache.predict.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.predict.record.AccessRecord.ResponseKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class EventRingTest {
    private final List<String> seen = new ArrayList<>();
    private final Events recorder =
            new Events() {
                @Override
                public void responseSent(
                        long client,
                        long millis,
                        String key,
                        ResponseKind how,
                        long bytes,
                        int secondsFresh,
                        int waitedMicros) {
                    seen.add(
                            String.join(
                                    " ",
                                    List.of(
                                            "" + client,
                                            "" + millis,
                                            key,
                                            "" + how,
                                            "" + bytes,
                                            "" + secondsFresh,
                                            "" + waitedMicros)));
                }

                @Override
                public void stored(String key, int id, long bytes) {
                    seen.add("stored " + key + " " + id + " " + bytes);
                }

                @Override
                public void prefetchArrived(String key) {
                    seen.add("arrived " + key);
                }

                @Override
                public void prefetchFailed(String key) {
                    seen.add("failed " + key);
                }

                @Override
                public void rankAgain(long client) {
                    seen.add("reconsider " + client);
                }
            };

    @Test
    void anEventWakesTheConsumer() throws InterruptedException {
        EventRing ring = new EventRing(8);
        Thread consumer = Thread.startVirtualThread(() -> ring.sleep(Long.MAX_VALUE));
        ring.prefetchArrived("/a");
        assertTrue(consumer.join(Duration.ofSeconds(10)), "it is still sleeping");
    }

    @Test
    void eventsArriveCompleteAndInOrder() {
        EventRing ring = new EventRing(8);
        ring.responseSent(7, 8, "a", ResponseKind.FETCHED, 9, 10, 11);
        ring.prefetchArrived("b");
        ring.stored("c", 12, 13);
        ring.prefetchFailed("d");
        ring.rankAgain(14);
        assertEquals(5, ring.drain(recorder, 10));
        assertEquals(
                List.of(
                        "7 8 a FETCHED 9 10 11",
                        "arrived b",
                        "stored c 12 13",
                        "failed d",
                        "reconsider 14"),
                seen);
        assertEquals(0, ring.drain(recorder, 10));
    }

    @Test
    void eventsAreDroppedAndCountedWhenTheRingIsFull() {
        EventRing ring = new EventRing(2);
        for (String key : List.of("a", "b", "c", "d")) {
            ring.prefetchArrived(key);
        }
        assertEquals(2, ring.dropped());
        ring.drain(recorder, 1);
        ring.prefetchArrived("e");
        ring.drain(recorder, 10);
        assertEquals(List.of("arrived a", "arrived b", "arrived e"), seen);
        assertEquals(2, ring.dropped());
    }

    @Test
    void theRingCanWrapManyTimes() {
        EventRing ring = new EventRing(4);
        for (int i = 0; i < 1_000; i++) {
            ring.prefetchArrived("" + i);
            assertEquals(1, ring.drain(recorder, 10));
        }
        assertEquals("arrived 999", seen.getLast());
        assertEquals(0, ring.dropped());
    }

    @Test
    @Timeout(20)
    void eventsOfManyThreadsAreCompleteCountedAndInOrder() throws InterruptedException {
        int producers = 3;
        int each = 20_000;
        EventRing ring = new EventRing(64);
        InOrder inOrder = new InOrder();
        EventConsumer eventConsumer = new EventConsumer(ring, inOrder);
        Thread consumer = Thread.ofPlatform().name("predict").start(eventConsumer);
        List<Thread> threads = new ArrayList<>();
        for (int p = 0; p < producers; p++) {
            long client = p;
            threads.add(
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int i = 1; i <= each; i++) {
                                    ring.responseSent(
                                            client, i, "k" + i, ResponseKind.HIT, i, i, i);
                                }
                            }));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        eventConsumer.close();
        assertTrue(consumer.join(Duration.ofSeconds(10)));
        ring.drain(inOrder, Integer.MAX_VALUE);
        assertEquals((long) producers * each, inOrder.count + ring.dropped());
        assertEquals(List.of(), inOrder.errors);
    }

    /** Checks that events are consistent, and those of each producer in order. */
    private static final class InOrder implements Events {
        private final Map<Long, Long> last = new HashMap<>();
        private final List<String> errors = new ArrayList<>();
        private long count;

        @Override
        public void responseSent(
                long client,
                long millis,
                String key,
                ResponseKind how,
                long bytes,
                int secondsFresh,
                int waitedMicros) {
            count++;
            Long before = last.put(client, millis);
            if ((before != null && before >= millis)
                    || bytes != millis
                    || secondsFresh != millis
                    || waitedMicros != millis
                    || !key.equals("k" + millis)) {
                errors.add(client + " " + millis + " " + key + " after " + before);
            }
        }

        @Override
        public void stored(String key, int id, long bytes) {
            errors.add(key);
        }

        @Override
        public void prefetchArrived(String key) {
            errors.add(key);
        }

        @Override
        public void prefetchFailed(String key) {
            errors.add(key);
        }

        @Override
        public void rankAgain(long client) {
            errors.add("" + client);
        }
    }

    @Test
    void eventsWithLongKeysAreIgnored() {
        EventRing ring = new EventRing(8);
        String longest = "k".repeat(EventRing.MAX_KEY_CHARS);
        ring.responseSent(1, 2, longest + "k", ResponseKind.HIT, 3, 4, 5);
        ring.stored(longest + "k", 1, 2);
        ring.prefetchArrived(longest + "k");
        ring.prefetchFailed(longest);
        ring.drain(recorder, 8);
        assertEquals(List.of("failed " + longest), seen);
    }
}
