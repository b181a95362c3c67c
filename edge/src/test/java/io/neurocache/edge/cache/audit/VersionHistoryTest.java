package io.neurocache.edge.cache.audit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class VersionHistoryTest {
    @Test
    void aPageStaysEditedForAsLongAsItsOldCopyIsServed() {
        var history = new VersionHistory();
        for (int visitor = 10; visitor < 200; visitor++) {
            history.addCopy(1);
            history.add(visitor, 2);
        }
        assertThat(history.isEdited()).isTrue();
    }
}
