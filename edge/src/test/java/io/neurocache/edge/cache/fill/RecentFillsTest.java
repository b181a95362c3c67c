package io.neurocache.edge.cache.fill;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class RecentFillsTest {
    private final RecentFills recentFills = new RecentFills();

    @Test
    void aFillValidatesForRequestsThatArrivedBeforeIt() {
        recentFills.record(70, 5);

        assertTrue(recentFills.isNewerThan(70, 4));
        assertFalse(recentFills.isNewerThan(70, 5), "it had begun when they came");
        assertFalse(recentFills.isNewerThan(71, 4), "another object");
    }

    @Test
    void anOverwrittenEntryIsLost() {
        recentFills.record(70, 5);
        recentFills.record(70 + 4096, 6);

        assertFalse(recentFills.isNewerThan(70, 4));
        assertTrue(recentFills.isNewerThan(70 + 4096, 4));
    }

    @Test
    void anEmptyTableHasNoEntries() {
        assertFalse(recentFills.isNewerThan(0, -1));
    }
}
