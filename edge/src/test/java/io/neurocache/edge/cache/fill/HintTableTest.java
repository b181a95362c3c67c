package io.neurocache.edge.cache.fill;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HintTableTest {
    /** A time shortly before the clock overflows. */
    private static final long NOW = Long.MAX_VALUE - 5;

    private final HintTable table = new HintTable();

    private static long after(long nanos) {
        return NOW + nanos;
    }

    @Test
    void anEntryLastsUntilItsLatestExpiry() {
        table.put(1, "old", after(100));
        table.put(1, "new", after(10));
        assertThat(table.get(1, after(9))).isEqualTo("new");
        assertThat(table.get(1, after(10))).isNull();
        assertThat(table.get(2, NOW)).isNull();
    }

    @Test
    void entriesCanBeRemoved() {
        table.put(1, "a", after(10));
        table.put(2, "b", after(10));
        table.remove(1);
        assertThat(table.get(1, NOW)).isNull();
        assertThat(table.get(2, NOW)).isEqualTo("b");
        table.clear();
        assertThat(table.get(2, NOW)).isNull();
    }

    @Test
    void theEntryThatExpiresFirstMakesRoom() {
        for (long expiry : List.of(30L, 10L, 40L, 20L, 5L)) {
            table.put(expiry << 32, expiry, after(expiry));
        }
        assertThat(
                        LongStream.of(5, 10, 20, 30, 40)
                                .filter(each -> table.get(each << 32, NOW) == null))
                .containsExactly(10L);
    }
}
