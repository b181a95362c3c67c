package io.neurocache.edge.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryBudgetTest {
    /** The limit on open files may allow fewer connections. */
    @ParameterizedTest
    @CsvSource({"64, 16, 307", "256, 96, 1843", "1024, 480, 9216", "2048, 992, 19046"})
    void theBudgetAndTheConnectionsFollowFromTheHeap(long heapMib, long budgetMib, int most) {
        long budget = MemoryBudget.forHeap(heapMib << 20);
        assertEquals(budgetMib << 20, budget);
        int connections = MemoryBudget.connectionsFor(budget);
        assertTrue(connections >= 128 && connections <= most, connections + " connections");
    }
}
