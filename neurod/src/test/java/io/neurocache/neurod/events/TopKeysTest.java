package io.neurocache.neurod.events;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.neurod.events.journal.EventBody;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopKeysTest {
    private final TopKeys counts = new TopKeys();

    private void add(String key, int times) {
        for (int i = 0; i < times; i++) {
            counts.add(key);
        }
    }

    @Test
    void ordersByCountThenByName() {
        add("b", 2);
        add("a", 2);
        add("rare", 1);
        add("often", 9);
        assertEquals(
                List.of(
                        new EventBody.KeyCount("often", 9),
                        new EventBody.KeyCount("a", 2),
                        new EventBody.KeyCount("b", 2)),
                counts.drain(3, (_, _) -> {}));
    }

    @Test
    void drainingStartsOver() {
        add("a", 1);
        counts.drain(8, (_, _) -> {});
        assertEquals(List.of(), counts.drain(8, (_, _) -> {}));
    }

    @Test
    void tracksALimitedNumberOfKeys() {
        add("first", 3);
        for (int i = 0; i < 10_000; i++) {
            counts.add("other " + i);
        }
        add("first", 3);
        add("late", 100);
        List<EventBody.KeyCount> all = counts.drain(Integer.MAX_VALUE, (_, _) -> {});
        assertEquals(1_024, all.size());
        assertEquals(new EventBody.KeyCount("first", 6), all.getFirst());
    }
}
