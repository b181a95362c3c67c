package io.neurocache.neurod.monitoring.events.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutboxTest {
    private static final int LINE_CHARS = 1_024;

    private final Outbox outbox = new Outbox();
    private long newest;

    /** Adds an event a second after the last one. Its text is its id. */
    private void add(String type) {
        newest++;
        String text = ("%" + LINE_CHARS + "d").formatted(newest);
        outbox.add(new Line(newest, type, 1_000 * (100 + newest), 1, text));
    }

    /** Polls until there are no more events. */
    private List<Long> ids(boolean isWatched) {
        List<Long> ids = new ArrayList<>();
        for (long after = 0; after < newest; ) {
            EventBus.EventBatch batch = outbox.after(after, isWatched, newest);
            assertThat(batch.lines().size() * LINE_CHARS).isLessThanOrEqualTo(Outbox.BATCH_CHARS);
            assertThat(batch.reached()).isGreaterThan(after);
            batch.lines().forEach(line -> ids.add(Long.parseLong(line.strip())));
            after = batch.reached();
        }
        return ids;
    }

    @ParameterizedTest
    @ValueSource(strings = {"hit", "miss", "fill", "evict", "prefetch", "slab"})
    void trafficGoesOnlyToAWatchedNode(String type) {
        List.of("alert", type, "commit", type, "purge", type).forEach(this::add);
        assertEquals(List.of(1L, 3L, 5L), ids(false));
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L), ids(true));
    }

    @Test
    void otherNodesGetMetricsEveryTenSeconds() {
        for (int i = 0; i < 25; i++) {
            add("stats");
        }
        assertEquals(List.of(1L, 11L, 21L), ids(false));
        assertEquals(25, ids(true).size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"fill", "append"})
    void frequentEventsDisplaceOnlyTheirOwnKind(String type) {
        add("annotation");
        int kept = Outbox.MAX_CHARS / LINE_CHARS;
        for (int i = 0; i < 2 * kept; i++) {
            add(type);
        }
        LongStream latest = LongStream.rangeClosed(newest - kept + 1, newest);
        assertEquals(LongStream.concat(LongStream.of(1), latest).boxed().toList(), ids(true));
    }
}
