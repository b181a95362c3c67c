package io.neurocache.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.junit.jupiter.api.Test;

class LruTableTest {
    private final LruTable<Integer> table = new LruTable<>(3000);

    @Test
    void aLongKeyDisplacesTheLeastRecentlyUsedOnes() {
        table.put("a", 1, 500);
        table.put("b", 2, 500);
        table.put("c", 3, 500);
        table.get("a");
        table.put("d".repeat(2000), 4, 0);

        assertEquals(1, table.get("a"));
        assertNull(table.get("b"));
        assertNull(table.get("c"));
        assertEquals(List.of(4, 1), table.values());
    }

    @Test
    void replacedAndRemovedValuesFreeTheirBytes() {
        table.put("a", 1, 1000);
        for (int i = 0; i < 10; i++) {
            table.put("b", i, 1000);
        }
        assertEquals(9, table.remove("b"));
        table.put("c", 3, 1000);

        assertEquals(1, table.get("a"));
    }

    @Test
    void anEntryLargerThanTheTableIsNotKept() {
        table.put("a", 1, 3000);
        assertNull(table.get("a"));
    }
}
