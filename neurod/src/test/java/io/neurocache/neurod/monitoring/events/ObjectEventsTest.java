package io.neurocache.neurod.monitoring.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.insight.CacheObserver.FillInfo;
import io.neurocache.edge.testing.Purges;
import io.neurocache.predict.warm.WarmedCache.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectEventsTest {
    private final EventRecorder recorder = new EventRecorder();
    private final ObjectEvents events = new ObjectEvents("lru", recorder, (_, _) -> {}, () -> 0);

    @ParameterizedTest
    @CsvSource({"0, origin, null", "-1, put, null", "3, peer, 3"})
    void publishesTheSourceOfAnObject(int peer, String from, String peerField) {
        events.stored("a", 7, new FillInfo(100, peer, 1_500));
        EventRecorder.Event event = recorder.drainOne();
        assertEquals("fill", event.type());
        assertEquals(from, event.get("from"));
        assertEquals(peerField, String.valueOf(event.get("peer")));
        assertEquals(1.5, event.get("ms"));
        assertEquals(100L, event.get("bytes"));
        assertEquals("a", event.get("key"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<img src=x onerror=1>",
                "\"},{\"type\":\"leader\"",
                "a\\",
                "a\nevent: leader\ndata: {}\n\n",
                "a\rb\u0000\u0001\u001f\u007f\t",
                "\u2028\u2029</script>",
                "größer €𝄞"
            })
    void escapesHostileKeys(String key) {
        events.stored(key, 7, new FillInfo(1, 0, 1));
        events.isWanted();
        events.evicted(key, 5);
        events.prefetchStarted(key, Reason.PURGE, .5);
        events.purged(9, Purges.key(key), 1);
        List<EventRecorder.Event> all = recorder.drain();
        assertEquals(4, all.size());
        for (EventRecorder.Event event : all) {
            Object found =
                    event.type().equals("purge")
                            ? assertInstanceOf(List.class, event.get("names")).getFirst()
                            : event.get("key");
            assertEquals(key, found, event.type());
            assertThat(event.members()).doesNotContain("\n");
            assertThat(event.members()).doesNotContain("\r");
        }
    }

    @Test
    void shortensLongKeys() {
        events.stored("k".repeat(10_000), 7, new FillInfo(1, 0, 1));
        assertEquals("k".repeat(255) + "…", recorder.drainOne().get("key"));
        events.stored("k".repeat(256), 7, new FillInfo(1, 0, 1));
        assertEquals("k".repeat(256), recorder.drainOne().get("key"));
    }

    @Test
    void publishesFiftyEventsPerSecondAndCountsTheRest() {
        long represented = 0;
        int count = 0;
        for (int i = 0; i < 500; i++) {
            events.stored("a" + i, 7, new FillInfo(1, 0, 1));
        }
        for (EventRecorder.Event event : recorder.drain()) {
            represented += (long) event.get("sample");
            count++;
        }
        assertThat(count).isEqualTo(50);
        assertTrue(represented <= 500, "represented: " + represented);
    }

    @Test
    void publishesEvictionsWithThePolicy() {
        assertTrue(events.isWanted());
        events.evicted("a", 5);
        assertEquals(
                "\"key\":\"a\",\"bytes\":5,\"policy\":\"lru\",\"sample\":1",
                recorder.drainOne().members());
        int wanted = 0;
        for (int i = 0; i < 300; i++) {
            wanted += events.isWanted() ? 1 : 0;
        }
        assertTrue(wanted <= 100, "wanted: " + wanted);
    }

    @Test
    void publishesPrefetchValueAndReason() {
        events.prefetchStarted("a", Reason.EXPIRY, .25);
        assertEquals(
                "\"key\":\"a\",\"score\":0.25,\"reason\":\"expiry\",\"sample\":1",
                recorder.drainOne().members());
    }

    @Test
    void publishesAPurgeWithItsFirstNames() {
        List<String> tags = List.of("a", "b", "c", "d", "e");
        events.purged(42, new Purge(Purge.Target.TAGS, tags, true), 3);
        assertEquals(
                "\"scope\":\"tags\",\"names\":[\"a\",\"b\",\"c\",\"d\"],\"soft\":true,\"count\":3,"
                        + "\"index\":42,\"by\":0",
                recorder.drainOne().members());
        events.purged(43, new Purge(Purge.Target.ALL, List.of(), false), 0);
        assertEquals("all", recorder.drainOne().get("scope"));
        events.purged(44, new Purge(Purge.Target.PREFIX, List.of("p"), false), 0);
        assertEquals("prefix", recorder.drainOne().get("scope"));
    }

    @Test
    void doesNotPublishAPurgeOfKeysThatRemovedNothing() {
        events.purged(42, Purges.key("a"), 0);
        assertEquals(List.of(), recorder.drainText());
        events.purged(43, Purges.key("a"), 1);
        assertEquals("keys", recorder.drainOne().get("scope"));
    }
}
