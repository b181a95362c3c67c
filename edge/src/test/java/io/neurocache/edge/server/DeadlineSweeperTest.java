package io.neurocache.edge.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.server.DeadlineSweeper.DeadlineCheck;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeadlineSweeperTest {
    @Test
    void aCheckThatThrowsIsRemovedAndTheOthersContinue() {
        DeadlineSweeper sweeper = new DeadlineSweeper();
        List<String> checked = new ArrayList<>();
        sweeper.add(DeadlineCheck.of(_ -> checked.add("good")));
        sweeper.add(
                DeadlineCheck.of(_ -> {
                    checked.add("bad");
                    throw new IllegalStateException("planted");
                }));

        sweeper.run();
        sweeper.run();

        assertEquals(List.of("bad", "good", "good"), checked);
    }
}
